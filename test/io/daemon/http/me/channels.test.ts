/** People change and test their own channels, and a new destination needs its code. */

import { writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { ME_OPERATIONS } from '../../../../../src/io/service/api/people/me.ts';
import { withSentences } from '../../../../support/warnings.ts';
import { inProcess } from '../../../../system/blackbox/in-process.ts';
import { scratch } from '../../../../system/blackbox/program.ts';
import { BENS, codeIn, NEW, OLD, openRig, otherThan } from './rig.ts';

const MINUTE = 60_000;
const sms = (to: string, more = {}) => ({ type: 'sms', to, ...more });

describe('a new destination', () => {
  it('gets one code for an SMS and a call, and applies only once that code is verified', async () => {
    const call = { to: OLD, type: 'call', after: '5m', language: 'en-GB' };
    const before = { shift_notice: '12h', twilio_configs: [{ to: OLD }, call] };
    const { codeTo, harness, put, stored, twilio, verify } = await openRig(before);

    const asked = await put({ type: 'call', to: '+1 500 555 0011', after: '2m' }, sms(NEW));

    expect([asked.status, stored()]).toMatchObject([202, before]);
    expect([twilio.messages.length, twilio.calls.length]).toEqual([1, 0]);
    const code = codeTo(NEW);
    const verified = await verify(code);
    expect(verified.json()).toEqual({
      channels: [sms(NEW), { type: 'call', to: NEW, after: '2m' }],
    });
    expect(stored()).toEqual({
      name: 'ana',
      login: 'ana',
      shift_notice: '12h',
      twilio_configs: [{ to: NEW }, { ...call, to: NEW, after: '2m' }],
    });
    expect((await verify(code)).status).toBe(409);
    const everything = [asked.text, harness.logLines, JSON.stringify(harness.node.view().state)];
    expect(everything.join()).not.toMatch(new RegExp(`(?<![\\da-f])${code}(?![\\da-f])`));
  });

  it.each([
    ['ntfy', 'anas-topic', { ntfy_configs: [{ topic: 'anas-topic' }] }],
    ['pushover', 'anaskey', { pushover_configs: [{ user_key: 'anaskey' }] }],
    ['telegram', '4712', { telegram_configs: [{ chat_id: 4712 }] }],
  ])('of the type %s gets its code from the provider in global', async (type, to, expected) => {
    const { harness, pushed, put, stored, verify } = await openRig();

    await put(sms(OLD), { type, to });

    expect(pushed).toEqual([expect.stringContaining(to)]);
    expect(JSON.stringify(harness.node.view().state)).not.toMatch(/anas-topic|anaskey/);
    expect((await verify(codeIn(pushed[0]))).status).toBe(200);
    expect(stored()).toMatchObject(expected);
  });

  it('can be the first channel of a person', async () => {
    const { codeTo, put, stored, verify } = await openRig({});

    await put(sms(NEW));
    await verify(codeTo(NEW));

    expect(stored()).toHaveProperty('twilio_configs', [{ to: NEW }]);
  });

  it('hears its code in a call, if it gets no SMS', async () => {
    const { put, twilio, verify } = await openRig();

    await put({ type: 'call', to: NEW });

    expect((await verify(codeIn(twilio.calls[0]?.twiml))).status).toBe(200);
  });

  it.each([
    [{}, 'high'],
    [{ urgency: null }, undefined],
  ])('of an SMS with %j beside ntfy has the urgency %s', async (given, urgency) => {
    const { codeTo, put, stored, verify } = await openRig({ ntfy_configs: [{ topic: 't' }] });

    await put({ type: 'ntfy', to: '<secret>' }, sms(NEW, given));
    await verify(codeTo(NEW));

    expect(stored()).toHaveProperty('twilio_configs', [{ to: NEW, urgency }]);
  });

  it('says why its code could not be sent, without the code', async () => {
    const { put, twilio } = await openRig();
    twilio.intercept = (_, form) => [400, { code: 21_211, message: `bad: ${form.get('Body')}` }];

    const { status, text } = await put(sms(NEW));

    expect([status, text]).toEqual([502, expect.stringContaining('code is ******')]);
  });

  it.each([
    [{ status: 'undelivered', error_code: 30_034 }, 502, 'not registered for A2P 10DLC'],
    [{ status: 'sent' }, 202, 'has not confirmed that the code has arrived'],
  ])('says so if Twilio queues its code, and then reports %j', async (report, status, words) => {
    const { put, twilio } = await openRig();
    twilio.intercept = (method) => (method === 'GET' ? [200, report] : undefined);

    expect(await put(sms(NEW))).toMatchObject({ status, text: expect.stringContaining(words) });
  });

  it('may be pasted, and gets a warning if a digit is missing', async () => {
    const { put } = await openRig();

    const asked = await put(sms('\u202d+1 (500) 555\u2011012\u202c'));

    expect(asked.json()).toMatchObject({
      pending: { to: '+1500555012' },
      warningParts: withSentences([expect.stringContaining('has 9 digits after +1')]),
    });
  });
});

describe('a code', () => {
  it('has five tries, also if many come at once', async () => {
    const { codeTo, put, verify } = await openRig();
    await put(sms(NEW));

    const wrong = Array.from({ length: 12 }, () => verify(otherThan(codeTo(NEW))));

    const statuses = (await Promise.all(wrong)).map(({ status }) => status);
    expect(statuses.filter((status) => status === 400)).toHaveLength(5);
    expect((await verify(codeTo(NEW))).status).toBe(409);
  });

  it.each([
    [15 * MINUTE - 1, 200],
    [15 * MINUTE, 409],
  ])('after %d ms gets %d', async (waitMs, status) => {
    const { codeTo, harness, put, verify } = await openRig();
    await put(sms(NEW));

    harness.clock.advance(waitMs);

    expect((await verify(codeTo(NEW))).status).toBe(status);
  });

  it('is void after another edit of the person', async () => {
    const { codeTo, defineAna, put, verify } = await openRig();
    await put(sms(NEW));

    await defineAna({ twilio_configs: [{ to: OLD }], shift_notice: '1h' });

    expect((await verify(codeTo(NEW))).text).toContain('your profile has changed');
  });

  it('is sent five times an hour, and its row is gone an hour after the last', async () => {
    const { harness, put, twilio } = await openRig();

    for (let i = 0; i < 4; i++) await put(sms(NEW));
    const answers = await Promise.all(Array.from({ length: 4 }, () => put(sms(NEW))));

    expect(answers.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([
      202, 429, 429, 429,
    ]);
    expect(twilio.messages).toHaveLength(5);
    harness.clock.advance(60 * MINUTE);
    harness.node.fold([]);
    expect(harness.node.view().state.channelCodes.size).toBe(0);
    expect((await put(sms(NEW))).status).toBe(202);
  });
});

describe('a change without a new destination', () => {
  it('applies at once, and keeps the channels that use no provider', async () => {
    const own = { topic: 'own', api_url: 'http://127.0.0.1:1/' };
    const webhook_configs = [{ url: 'http://127.0.0.1:1/' }];
    const ntfy_configs = [{ topic: 'first' }, own, { topic: 'second', priority: '4' }];
    const rig = await openRig({ ntfy_configs, webhook_configs, twilio_configs: [{ to: OLD }] });
    const { text, json } = await rig.send('ana', 'GET', '/me/channels');
    const { channels } = json() as { channels: readonly object[] };

    const answer = await rig.put({ ...channels[2], after: '1m' }, { type: 'call', to: OLD });

    expect(text).not.toMatch(/first|second|own/);
    expect(answer.status).toBe(200);
    expect(rig.stored()).toMatchObject({
      webhook_configs,
      ntfy_configs: [own, { topic: 'second', priority: '4', after: '1m' }],
      twilio_configs: [{ to: OLD, type: 'call' }],
    });
  });
});

it('warns a person who removes their last channel for quiet messages', async () => {
  const twilio_configs = [{ to: OLD, urgency: 'high' }];
  const { put } = await openRig({ ntfy_configs: [{ topic: 't' }], twilio_configs });

  expect((await put(sms(OLD, { urgency: 'high' }))).text).toContain('takes quiet messages');
  expect((await put(sms(OLD))).json()).not.toHaveProperty('warningParts');
});

it.each(['<secret>', 'not a key'])('refuses %s in words for the dialog', async (to) => {
  const { harness } = await openRig();

  const answer = await harness.request('/tocsin/v1/me/channels', {
    method: 'PUT',
    headers: { authorization: `Basic ${btoa('ana:secret')}`, accept: 'application/problem+json' },
    body: JSON.stringify({ channels: [{ type: 'pushover', to }] }),
  });

  expect(answer.json()).toMatchObject({
    detail: expect.stringMatching(/^channels\[0\]\.to: /),
    problems: [{ message: expect.stringMatching(/^This /) }],
  });
});

describe('a refused change sends nothing and changes nothing', () => {
  it.each([
    [[sms(OLD, { api_url: 'http://127.0.0.1:1/' })], 'channels[0]: Unrecognized key'],
    [[sms(OLD), { type: 'webhook', to: 'http://127.0.0.1:1/' }], 'channels[1].type'],
    [[sms('{{ .CommonLabels.phone }}')], 'is not a destination'],
    [[{ type: 'ntfy', to: '{{ .Receiver }}' }], 'is not a destination'],
    [[{ type: 'pushover', to: '<secret>' }], 'stands for none'],
    [[sms(NEW), { type: 'ntfy', to: 'topic' }], 'two new destinations'],
    [[sms(NEW, { after: '5m' })], 'urgent page at once'],
    [[sms(OLD, { urgency: 'low' })], 'urgent page at once'],
    [[], 'urgent page at once'],
    [[sms(OLD), sms(NEW, { after: 'soon' })], 'channels[1].after'],
    [[sms(BENS.replace('+1', '+1 '))], 'belongs to another person'],
    [[{ type: 'telegram', to: 4711 }], 'belongs to another person'],
  ])('%j', async (channels, message) => {
    const { harness, pushed, put, twilio } = await openRig();
    const { index } = harness.node.view();

    const { status, text } = await put(...channels);

    expect([status, text]).toEqual([400, expect.stringContaining(message)]);
    expect([harness.node.view().index, twilio.requests, pushed]).toEqual([index, [], []]);
  });

  it('for a number that another person has got while the code was on its way', async () => {
    const { codeTo, put, send, verify } = await openRig();
    await put(sms(NEW));

    await send('root', 'PUT', '/definitions/people/cy', { twilio_configs: [{ to: NEW }] });

    expect((await verify(codeTo(NEW))).text).toContain('belongs to another person');
  });

  it.each([
    ['ben', 409, 'ask an administrator to change your channels there'],
    ['shared', 403, 'ask an administrator to add your verified address'],
  ])('of %s gets %d', async (user, status, advice) => {
    const { send } = await openRig();

    const answers = await Promise.all([
      send(user, 'GET', '/me/channels'),
      send(user, 'PUT', '/me/channels', { channels: [sms(NEW)] }),
      send(user, 'POST', '/me/channels/verify', { code: '123456' }),
    ]);

    for (const answer of answers)
      expect([answer.status, answer.text]).toEqual([status, expect.stringContaining(advice)]);
  });
});

it('a person of the file tests one of their own channels, ten times an hour', async () => {
  const { harness, pushed, send, twilio } = await openRig();
  const test = (integration: string) => send('ben', 'POST', '/me/channels/test', { integration });

  expect((await test('ana/twilio[0]')).status).toBe(404);
  for (let i = 0; i < 10; i++) expect((await test('ben/ntfy[0]')).text).toContain('"delivered"');

  expect((await test('ben/ntfy[0]')).status).toBe(429);
  expect([pushed[0], twilio.requests]).toEqual([expect.stringContaining('bens-topic'), []]);
  harness.clock.advance(60 * MINUTE);
  expect((await test('ben/ntfy[0]')).status).toBe(200);
});

it('the test of a channel says that it is a test, and never that an alert is firing', async () => {
  const { pushed, send, twilio } = await openRig({
    twilio_configs: [{ to: OLD }, { to: OLD, type: 'call' }],
    ntfy_configs: [{ topic: 't' }],
    pushover_configs: [{ user_key: 'u' }],
    telegram_configs: [{ chat_id: 1 }],
  });
  const texts: string[] = [];
  twilio.intercept = (_, form) => {
    texts.push(form.get('Body') ?? form.get('Twiml') ?? '');
    return [201, { status: 'queued' }];
  };

  await send('ana', 'POST', '/me/channels/test', {});

  const all = [...texts, ...pushed];
  expect(all.filter((text) => text.includes('This is a test of the channels of ana'))).toHaveLength(
    5,
  );
  expect(all.join()).not.toMatch(/firing|\(none\)/i);
});

it('each operation answers as its schema says', async () => {
  const { codeTo, put, send, verify } = await openRig({ ntfy_configs: [{ topic: 't' }] });

  const answers = {
    test: await send('ana', 'POST', '/me/channels/test', {}),
    putChannels: await put({ type: 'ntfy', to: '<secret>' }, sms(NEW, { after: '1m' })),
    overview: await send('ana', 'GET', '/me/overview'),
    verify: await verify(codeTo(NEW)),
    channels: await send('ana', 'GET', '/me/channels'),
  } satisfies Record<keyof typeof ME_OPERATIONS, unknown>;

  for (const [name, { json }] of Object.entries(answers)) {
    const schema = ME_OPERATIONS[name as keyof typeof answers].answer['application/json'];
    expect(schema?.parse(json())).toEqual(json());
  }
  expect(answers.overview.json()).toMatchObject({ pending: { to: NEW, triesLeft: 5 } });
});

it('tocsin me adds, changes, removes and tests channels', async () => {
  const { codeTo, harness, pushed } = await openRig({
    ntfy_configs: [{ topic: 't' }],
    twilio_configs: [{ to: OLD }],
  });
  const file = `${await scratch()}/client.yml`;
  await writeFile(file, 'basic_auth: {username: ana, password: secret}');
  const me = (...args: readonly string[]) =>
    inProcess('me', ...args, '--url', harness.url, '--web-client-config', file, '--timeout', '1m');

  expect((await me('add', 'call', OLD, '--after', '5m')).stdout).toContain('saved');
  expect((await me('set', '2', '--to', NEW)).stdout).toContain('nothing has changed yet');
  expect((await me('verify', codeTo(NEW))).code).toBe(0);
  expect((await me('test', '1')).stdout).toContain('delivered');
  await me('rm', '1');

  expect(pushed).toHaveLength(2);
  expect((await me('ls', '-o', 'csv')).stdout.toLowerCase().trim().split(/\r?\n/)).toEqual([
    'number,channel,to,after,urgency',
    `1,sms,${NEW},0s,all`,
    `2,call,${NEW},5m,all`,
  ]);
  expect(await me('rm', '3')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no channel 3'),
  });
});
