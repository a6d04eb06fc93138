/** A person acknowledges by replying to an SMS with its code. */

import { describe, expect, test } from 'vitest';
import { smsCodeOf } from '../../../../../src/io/base/lib/ack-links.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { NOON } from '../../http/harness.ts';
import { ANA, BEN, PhoneHarness, settled, STRANGER } from './phone-harness.ts';
import { ACCOUNT, AUTH_TOKEN, OUR_NUMBER, TwilioMock } from './twilio-mock.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;

/** The alert A fires, ana has got its code, and the leader polls. */
async function paged() {
  const phone = await PhoneHarness.open();
  await phone.fire('A');
  await phone.lead();
  return {
    phone,
    twilio: phone.twilio,
    clock: phone.harness.clock,
    code: phone.twilio.codeOf(ANA),
  };
}

describe('the SMS', () => {
  test.each([
    ['the default text', '', 'full ', 306],
    ['the default text in another alphabet', '', 'полон ', 268],
    [
      'a text of the user',
      "message: '{{ .CommonAnnotations.summary }} {{ .Tocsin.AckURL }}'",
      'é',
      1_600,
    ],
  ])('keeps its link and ends with its code when %s is cut', async (_, keys, word, max) => {
    const phone = await PhoneHarness.open(keys);
    await phone.fire('A', word.repeat(2_000));
    const [text = ''] = phone.twilio.textsTo(ANA);
    expect(text).toMatch(/\/ack\/\w{54}\n(?:.*\n)*Reply [1-9]\d{5} to acknowledge$/);
    expect(text.length).toBeLessThanOrEqual(max);
  });

  test('of a page expires in the queue after a quarter of an hour', async () => {
    const phone = await PhoneHarness.open();
    let seconds: string | null = null;
    phone.twilio.intercept = (_, form) => void (seconds = form.get('ValidityPeriod'));
    await phone.fire('A');
    expect(seconds).toBe('900');
  });

  test('has no code with interactive: false', async () => {
    const phone = await PhoneHarness.open();
    phone.configure('', (source) => source.replaceAll('interactive: true', 'interactive: false'));
    await phone.fire('A');
    expect(phone.twilio.textsTo(ANA)).toEqual([expect.stringMatching(/\/ack\/\w{54}$/)]);
  });

  test('has its code neither in a preview nor in an error that quotes the request', async () => {
    const phone = await PhoneHarness.open();
    let body = '';
    phone.twilio.intercept = (_, form) => [400, { message: (body = form.get('Body') ?? '') }];
    const [result] = await phone.fire('A');
    const [code = ''] = /\d{6}(?= to acknowledge)/.exec(body) ?? [];
    const [[id] = []] = entries(phone.state.notifications);
    const preview = await phone.harness.get(`/tocsin/v1/notifications/${id}/message`);
    for (const text of [result?.detail, preview.text]) {
      expect(text).toContain('Reply ****** to acknowledge');
      expect(text).not.toContain(code);
    }
  });
});

describe('a reply', () => {
  test.each(['CODE', ' CODE\n', 'Ack CODE', '"CODE"', 'CODE ok.', 'ackCODE'])(
    '%j acknowledges only the alert of that code',
    async (form) => {
      const { code, phone } = await paged();
      await phone.fire('B');
      expect(await phone.text(ANA, form.replace('CODE', code))).toBe('Acknowledged by ana.');
      expect(await phone.acks()).toEqual(['A by ana']);
      expect((await phone.harness.get('/tocsin/v1/audit')).text).toContain(
        '{"kind":"sms","name":"ana"}',
      );
    },
  );

  test.each([
    'CODE cannot take this, escalate',
    'CODE ask ben',
    'CODE 2h',
    'CODE?',
    'CODE 👎',
    'ok CODE ok',
    'ok',
  ])('%j acknowledges nothing, and is told the words', async (form) => {
    const { code, phone } = await paged();
    expect(await phone.text(ANA, form.replace('CODE', code))).toMatch(
      /^Nothing changed.*: ack, acknowledge, ok/,
    );
    expect(await phone.acks()).toEqual([]);
  });

  test('that only quotes the SMS, or has several codes, acknowledges nothing', async () => {
    const { code, phone, twilio } = await paged();
    expect(await phone.text(ANA, `Questioned “${twilio.textsTo(ANA)[0]}”`)).toMatch(
      /only the code/,
    );
    expect(await phone.text(ANA, `000000 ${code}`)).toMatch(/only the code/);
    expect(await phone.acks()).toEqual([]);
  });

  test('says who has the alert already', async () => {
    const { code, phone } = await paged();
    await phone.harness.post('/tocsin/v1/acks', { filter: '{alertname="A"}', author: 'cem' });
    expect(await phone.text(ANA, code)).toBe(
      'Already acknowledged by cem. To take over, use the link or the web interface.',
    );
  });

  test('is taken once, also after unack and a failover, but a new SMS counts', async () => {
    const { code, phone, twilio } = await paged();
    await phone.text(ANA, code);
    phone.unacknowledge();
    await phone.poll();
    await phone.lead();
    expect(await phone.acks()).toEqual([]);
    await phone.text(ANA, code);
    expect(await phone.acks()).toEqual(['A by ana']);
    expect(twilio.textsTo(ANA)).toHaveLength(3);
  });

  test('from an outage across midnight is found behind many messages of a stranger', async () => {
    const phone = await PhoneHarness.open();
    const { harness, twilio } = phone;
    await phone.fire('A');
    twilio.reply(ANA, twilio.codeOf(ANA));
    harness.clock.advance(13 * HOUR);
    for (let i = 0; i < 120; i++) twilio.reply(STRANGER, twilio.codeOf(ANA));
    const { index } = harness.node.view();
    await phone.lead();
    expect(await phone.acks()).toEqual(['A by ana']);
    expect([harness.node.view().index, twilio.textsTo(STRANGER), phone.logged]).toEqual([
      index + 1,
      [],
      [],
    ]);
  });

  test('that Twilio lists late is found', async () => {
    const { clock, code, phone, twilio } = await paged();
    await phone.poll();
    twilio.reply(ANA, code, clock.now() - 2 * MINUTE);
    await phone.poll();
    expect(await phone.acks()).toEqual(['A by ana']);
  });

  test('works after the person was renamed, and the number is written differently', async () => {
    const { code, phone } = await paged();
    phone.configure('', (source) =>
      source.replaceAll(/\bana\b/g, 'anna').replace(ANA, '+1 500 555-0009'),
    );
    expect(await phone.text(ANA, code)).toMatch(/^Acknowledged by ann?a\.$/);
  });

  test('with the code of another number, or of yesterday, changes nothing', async () => {
    const { clock, code, phone } = await paged();
    expect(await phone.text(BEN, code)).toMatch(/^Nothing changed/);
    clock.advance(24 * HOUR + MINUTE);
    await phone.lead();
    expect(await phone.text(ANA, code)).toMatch(/^Nothing changed/);
    expect(await phone.acks()).toEqual([]);
  });

  test('from before the first message gets no answer', async () => {
    const phone = await PhoneHarness.open();
    phone.twilio.reply(ANA, 'thanks', phone.harness.clock.now() - HOUR);
    await phone.fire('A');
    await phone.lead();
    expect(phone.state.answers.size).toBe(0);
  });

  test('whose code fits two messages acknowledges neither', async () => {
    const pagedAt = async (firstAt: number, secondAt: number) => {
      const phone = await PhoneHarness.open();
      phone.harness.clock.advance(firstAt - NOON);
      await phone.fire('A');
      phone.harness.clock.advance(secondAt - firstAt);
      await phone.fire('B');
      return phone;
    };
    // A trial run gives the ids of the two messages. Then search for two times at which they get the same code.
    const ids = [...entries((await pagedAt(NOON, NOON)).state.messages)].map(([id]) => id);
    const [first = '', second = ''] = ids.sort((a, b) => Number(a) - Number(b));
    const times = Array.from({ length: 1_000 }, (_, i) => NOON + i);
    const timeOfCode = new Map(times.map((at) => [smsCodeOf('the key', first, at), at]));
    let secondAt = NOON + times.length;
    while (!timeOfCode.has(smsCodeOf('the key', second, secondAt))) secondAt++;
    const code = smsCodeOf('the key', second, secondAt);

    const phone = await pagedAt(timeOfCode.get(code) ?? NOON, secondAt);
    await phone.lead();
    expect(await phone.text(ANA, code)).toMatch(/two messages happen to have that code/);
    expect(await phone.acks()).toEqual([]);
  });

  test('waits while the cluster cannot commit, and is confirmed although Twilio fails once', async () => {
    const { clock, code, phone, twilio } = await paged();
    phone.harness.node.refusal = { ok: false, code: 'not-leader', message: 'no leader' };
    twilio.reply(ANA, code);
    await settled(() => (clock.advance(100), phone.problem !== undefined));
    expect(phone.problem).toMatch(/^a reply by SMS cannot be taken/);
    phone.harness.node.refusal = null;
    let failures = 0;
    twilio.intercept = (method) => (method === 'POST' && failures++ === 0 ? [503, {}] : undefined);
    await phone.lead();
    await settled(() => (clock.advance(10), twilio.textsTo(ANA).length > 1));
    expect([twilio.textsTo(ANA)[1], failures]).toEqual(['Acknowledged by ana.', 2]);
  });
});

describe('wrong codes', () => {
  test('nine leave the right code working, and texts without a code do not count', async () => {
    const { code, phone, twilio } = await paged();
    for (let i = 0; i < 9; i++) twilio.reply(ANA, `00000${i}`);
    for (let i = 0; i < 30; i++) twilio.reply(ANA, 'I am driving');
    twilio.reply(ANA, code);
    await phone.poll();
    expect(await phone.acks()).toEqual(['A by ana']);
    expect(phone.state.answers.size).toBe(9 + 10 + 1);
  });

  test('ten lock the number for an hour, across failovers, and a refused code stays refused', async () => {
    const { clock, code, phone, twilio } = await paged();
    for (let i = 0; i < 10; i++) {
      await phone.text(ANA, `00000${i}`);
      if (i % 4 === 0) await phone.lead();
    }
    expect(twilio.textsTo(ANA).at(-1)).toMatch(/Too many wrong codes/);
    await phone.lead();
    expect(await phone.text(ANA, code)).toMatch(/^Too many wrong codes/);
    for (let i = 0; i < 60; i++) twilio.reply(ANA, code);
    await phone.poll();
    expect(phone.state.answers.size).toBe(20);
    await settled(() => twilio.textsTo(ANA).length === 21);

    clock.advance(HOUR);
    await phone.lead();
    expect(await phone.acks()).toEqual([]);
    expect(await phone.text(ANA, code)).toBe('Acknowledged by ana.');
  });
});

describe('the way back', () => {
  test('is one connection for all people, and says why Twilio lists nothing', async () => {
    const { phone, twilio } = await paged();
    const { interactive, settings } = phone;
    const check = () => interactive.check(settings, '', new AbortController().signal);
    expect(await interactive.connectionOf(settings.replace(ANA, BEN))).toBe(
      await interactive.connectionOf(settings),
    );
    expect(await check()).toBeNull();
    twilio.intercept = () => [401, { code: 20_003, message: AUTH_TOKEN }];
    await phone.poll();
    expect(phone.problem).toBe(
      'Twilio does not list the replies: the answer has HTTP status 401 and error 20003 (the credentials are wrong); check the credentials, which must be allowed to list messages',
    );
    twilio.intercept = () => [200, {}];
    expect(await check()).toMatch(/no list of messages; check api_url$/);
  });

  test('waits for as long as Twilio asks, before it lists or confirms again', async () => {
    const { clock, code, phone, twilio } = await paged();
    const times: Record<string, number[]> = { GET: [], POST: [] };
    twilio.intercept = (method) =>
      times[method]?.push(clock.now()) === 1
        ? [429, { code: 20_429 }, { 'retry-after': '8' }]
        : undefined;
    twilio.reply(ANA, code);
    await phone.poll();
    void phone.lead();
    await settled(() => (clock.advance(10), twilio.textsTo(ANA).length > 1));
    for (const [first = 0, second = 0] of Object.values(times))
      expect(second - first).toBeGreaterThanOrEqual(8_000);
  });

  test.each([
    [{ sms_url: '' }, /has no webhook for incoming messages.*<Response\/>/],
    [{ sms_url: 'https://demo.twilio.com/welcome/sms/reply/' }, /demo webhook/],
    [{ sms_url: 'https://handler.twilio.com/twiml/EH1' }, /^null$/],
    [{ sms_url: '', sms_application_sid: 'AP1' }, /^null$/],
    [undefined, /^null$/],
  ])('of a number with the settings %j has the warning %s', async (number, warning) => {
    const { interactive, settings, twilio } = await PhoneHarness.open();
    const listed = { incoming_phone_numbers: [{ phone_number: OUR_NUMBER, ...number }] };
    twilio.intercept = () => (number === undefined ? [401, {}] : [200, listed]);
    const found = await interactive.warning?.(settings, new AbortController().signal);
    expect(String(found)).toMatch(warning);
  });

  test.each([
    [`from: '${OUR_NUMBER}'`, 'from: Tocsin', 'nobody can reply to a name'],
    [`from: '${OUR_NUMBER}'`, `messaging_service_sid: MG${ACCOUNT.slice(2)}`, 'needs from'],
    [ANA, '{{ .CommonLabels.phone }}', 'needs a fixed number'],
    [
      'auth_token:',
      `type: call, api_key_sid: SK${ACCOUNT.slice(2)}, api_key_secret:`,
      'auth token',
    ],
    [`from: '${OUR_NUMBER}'`, "from: '55501'", undefined],
    ['auth_token:', `api_key_sid: SK${ACCOUNT.slice(2)}, api_key_secret:`, undefined],
  ])('with %j replaced by %j has the problem %j', (old, replacement, problem) => {
    const twilio = Object.assign(new TwilioMock(), { origin: 'http://127.0.0.1:9' });
    const item = `${twilio.keys(ANA).replace(old, replacement)}, interactive: true`;
    const source = `route: {receiver: a}\nreceivers: [{name: a, twilio_configs: [{${item}}]}]`;
    const read = readConfig(source, { file: 'c.yml' });
    expect(read.ok ? [] : read.problems.map(({ message }) => message)).toEqual(
      problem === undefined ? [] : [expect.stringContaining(problem)],
    );
  });
});
