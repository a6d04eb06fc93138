/** Twilio and ntfy, against servers that hold requests to the documented limits. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, onTestFinished, test } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { alertmanagerConfig } from '../../../../src/io/config/alertmanager-text.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { redactSecrets } from '../../../../src/io/config/redact.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';
import type { Answer } from './sink.ts';

const SECRET = 'a-planted-secret';
const LINK = `https://tocsin.example.com/ack/${'Tok3n'.repeat(11).slice(1)}`;
const [ACCOUNT, KEY, SERVICE, SID] = ['AC', 'SK', 'MG', 'SM'].map((kind) => kind + 'a1'.repeat(16));

const API = "api_url: 'http://127.0.0.1:9'";
const LOGIN = `${API}, account_sid: ${ACCOUNT}, auth_token: ${SECRET}`;
const SMS = `${LOGIN}, from: '+15005550006', to: '+49 151 1234-5678'`;
const CALL = `${SMS}, type: call`;
const NTFY = `${API}, topic: pager-7Qx2mK, token: ${SECRET}`;

function answer(status: number, body: object): ReturnType<Answer> {
  return { status, body: JSON.stringify(body) };
}

const twilio: Answer = ({ body, headers }) => {
  const form = new URLSearchParams(body);
  const text = form.get('Body');
  const twiml = form.get('Twiml');
  const login = Buffer.from(headers['authorization']?.slice(6) ?? '', 'base64').toString();
  if (![ACCOUNT, KEY].some((user) => login === `${user}:${SECRET}`)) {
    return answer(401, { code: 20_003 });
  }
  if (!/^\+[1-9]\d{1,14}$/.test(form.get('To') ?? '')) return answer(400, { code: 21_211 });
  if (!form.has('From') && !form.has('MessagingServiceSid')) return answer(400, { code: 21_603 });
  if (!text && !twiml) return answer(400, { code: 21_602 });
  if ((text ?? '').length > 1_600) return answer(400, { code: 21_617 });
  if ((twiml ?? '').length > 4_000) return answer(400, { code: 32_018 });
  return answer(201, { body: text, sid: SID, status: 'queued' });
};

function ntfy(bytesMax = 4_096): Answer {
  return ({ body }) => {
    if (Buffer.byteLength(body) > 2 * bytesMax) return answer(413, { code: 41_303 });
    const sent = JSON.parse(body) as { topic: string; message: string; priority: number };
    if (!/^[\w-]{1,64}$/.test(sent.topic)) return answer(400, { code: 40_009 });
    if (![1, 2, 3, 4, 5].includes(sent.priority)) return answer(400, { code: 40_007 });
    if (Buffer.byteLength(sent.message) >= bytesMax) return answer(400, { code: 40_014 });
    return answer(200, sent);
  };
}

function paged(summary: string, count = 1): Partial<Delivery> {
  const annotations = labelsFrom([['summary', summary]]);
  const alerts = Array.from({ length: count }, (_, i) =>
    alert({ alertname: 'DiskFull', host: `db-${i}` }, { annotations }),
  );
  const onCall = { escalation: 'ops', round: 1, step: 1 };
  return { ackUrl: LINK, notification: notification({ alerts, onCall }) };
}

async function viaTwilio(keys: string, delivery: Partial<Delivery>) {
  const { requests, result } = await sendThrough('twilio', `{${keys}}`, twilio, delivery);
  expect(result).toMatchObject({ result: 'accepted', status: 201 });
  const form = Object.fromEntries(new URLSearchParams(requests[0]?.body));
  return { form, result, url: requests[0]?.url };
}

async function viaNtfy(keys: string, delivery: Partial<Delivery>, server = ntfy()) {
  const { requests, result } = await sendThrough('ntfy', `{${keys}}`, server, delivery);
  expect(result).toMatchObject({ result: 'delivered', status: 200 });
  const body = JSON.parse(requests.at(-1)?.body ?? '') as Record<string, unknown>;
  return { body, requests, result };
}

test.for([
  [4_096, true],
  [400, false],
] as const)(
  'a bundle has a button only if ntfy takes all its lines: %i bytes',
  async ([max, hasButton]) => {
    const alerts = 'ABCDE'
      .split('')
      .map((name) => alert({ alertname: name.repeat(80) }, { fingerprint: name }));
    const sets = alerts.map((each) => ({ state: 'open', count: 1, examples: [each.fingerprint] }));
    const counts = { open: 5, held: 0, acknowledged: 0, resolved: 0, ended: 0 };
    const onCall = { person: 'ana', bundle: { sets, counts } };
    const bundle = notification({ alerts, onCall, reason: 'bundle', carries: ['1.0', '1.1'] });
    const { body } = await viaNtfy(NTFY, { ackUrl: LINK, notification: bundle }, ntfy(max));
    expect(String(body['message']).includes('E'.repeat(80))).toBe(hasButton);
    expect('actions' in body).toBe(hasButton);
    expect(body[hasButton ? 'click' : 'message']).toContain(LINK);
  },
);

test('the title of a bundle of resolutions counts the alerts that did not recover', async () => {
  const states = ['resolved', 'ended'];
  const alerts = states.map((state) =>
    alert({ alertname: 'Disk' }, { fingerprint: state, resolved: true }),
  );
  const sets = states.map((state) => ({ state, count: 1, examples: [state] }));
  const counts = { open: 0, held: 0, acknowledged: 0, resolved: 1, ended: 1 };
  const onCall = { person: 'ana', bundle: { sets, counts } };
  const bundle = notification({ alerts, onCall, reason: 'bundle', carries: ['1.0', '1.1'] });
  const { body } = await viaNtfy(NTFY, { notification: bundle });
  expect(body['title']).toBe('[RESOLVED:1] Disk; 1 other alert ended without a recovery');
});

describe('an SMS', () => {
  test('names the alert and has the link, which the outcome does not have', async () => {
    const { form, result, url } = await viaTwilio(SMS, paged('“/var” – 99 %'));
    expect(url).toBe(`http://127.0.0.1:9/2010-04-01/Accounts/${ACCOUNT}/Messages.json`);
    expect(form).toEqual({
      ValidityPeriod: '900',
      To: '+4915112345678',
      From: '+15005550006',
      Body: `FIRING DiskFull on db-0: "/var" - 99 %\nAck: ${LINK}`,
    });
    expect(result.detail).toBe(`queued as ${SID}`);
  });

  test.each([
    ['full ', 306, /^[\n -~]+$/],
    ['[]', 240, /^[\n -~]+$/],
    ['полон 💥', 268, /полон/],
  ])('with a long summary of %j is short and keeps its link', async (word, max, alphabet) => {
    const { Body: body = '' } = (await viaTwilio(SMS, paged(word.repeat(500), 5))).form;
    expect(body).toMatch(/^FIRING \(5\) DiskFull/);
    expect(body).toMatch(alphabet);
    expect(body.length).toBeLessThanOrEqual(max);
    expect(body.split(' ').at(-1)).toBe(LINK);
  });

  test('of the user is cut only at the limit of Twilio', async () => {
    const message = "message: '{{ .CommonAnnotations.summary }} {{ .Tocsin.AckURL }}'";
    const whole = await viaTwilio(`${SMS}, ${message}`, paged('é'.repeat(1_000)));
    expect(whole.form['Body']).toBe(`${'é'.repeat(1_000)} ${LINK}`);
    const cut = await viaTwilio(`${SMS}, ${message}`, paged('💥'.repeat(1_000)));
    expect(cut.form['Body']).toContain(` ${LINK}\n`);
  });

  test('can come from a messaging service, with an API key in a file', async () => {
    const folder = mkdtempSync(`${tmpdir()}/twilio-`);
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(`${folder}/key`, `${SECRET}\n`);
    const keys = `${API}, account_sid: ${ACCOUNT}, api_key_sid: ${KEY}, api_key_secret_file: ${folder}/key`;
    const { form } = await viaTwilio(
      `${keys}, messaging_service_sid: ${SERVICE}, to: +15550100`,
      {},
    );
    expect(form).toMatchObject({ MessagingServiceSid: SERVICE, Body: 'FIRING HighCpu on a' });
  });
});

describe('the status of an accepted message', () => {
  async function polled(keys: string, status: number, body: object) {
    const server: Answer = (request) =>
      request.method === 'POST' ? twilio(request) : answer(status, body);
    const { poll, requests } = await sendThrough('twilio', `{${keys}}`, server);
    return { found: await poll(), request: requests[1] };
  }

  test.each([
    ['sent', 'pending'],
    ['delivered', 'delivered'],
    ['undelivered', 'undelivered'],
    ['failed', 'undelivered'],
    ['ringing', 'pending'],
    ['completed', 'delivered'],
    ['no-answer', 'undelivered'],
    ['busy', 'undelivered'],
  ])('%s means %s', async (status, meaning) => {
    expect((await polled(SMS, 200, { status })).found?.status).toBe(meaning);
  });

  test('is read from the resource of the call, and names the error', async () => {
    const { found, request } = await polled(CALL, 200, { status: 'failed', error_code: 30_003 });
    expect(request?.url).toBe(
      `http://127.0.0.1:9/2010-04-01/Accounts/${ACCOUNT}/Calls/${SID}.json`,
    );
    expect(request?.headers['authorization']).toBe(`Basic ${btoa(`${ACCOUNT}:${SECRET}`)}`);
    expect(found?.detail).toBe(
      `the phone is off or has no signal; Twilio reports failed with error 30003 for ${SID}`,
    );
  });

  test.each([
    [30_003, undefined],
    [30_005, 'unknown-recipient'],
    [30_006, 'unknown-recipient'],
    [30_007, undefined],
    [30_034, 'forbidden'],
  ])('with the error %i is the obstacle %s', async (code, obstacle) => {
    const { found } = await polled(SMS, 200, { status: 'undelivered', error_code: code });
    expect([found?.status, found?.obstacle]).toEqual(['undelivered', obstacle]);
  });

  test.each([
    [404, { code: 20_404, status: 404 }],
    [500, { status: 'failed' }],
    [200, { body: LINK }],
  ])('cannot be read from %d %j, and the answer is not quoted', async (status, body) => {
    const { found } = await polled(SMS, status, body);
    expect(found?.status).toBe('unreadable');
    expect(found?.detail).not.toContain(LINK);
  });

  test('is not polled if the answer that accepted it had no id', async () => {
    const { result } = await sendThrough('twilio', `{${SMS}}`, () => answer(200, {}));
    expect([result.result, result.receipt]).toEqual(['accepted', undefined]);
  });
});

describe('a call', () => {
  test('says labels as text', async () => {
    const delivery = paged('</Say><Dial>+1900</Dial> & \u0007see https://wiki.example.com/a now');
    const { form, url } = await viaTwilio(`${CALL}, voice: Polly.Amy, language: en-GB`, delivery);
    expect(url).toMatch(/\/Calls\.json$/);
    expect(form['Twiml']).toBe(
      '<Response><Say loop="3" language="en-GB" voice="Polly.Amy">This is Tocsin. ' +
        '1 alert is firing. DiskFull on db-0: &#60;/Say&#62;&#60;Dial&#62;+1900&#60;/Dial&#62; &#38; see wiki.example.com/a now.' +
        ' Escalation ops, step 1.</Say></Response>',
    );
  });

  test.each([
    ['https://shop.example.com/checkout', 'shop.example.com/checkout'],
    ['(https://shop.example.com/),', '(shop.example.com),'],
    ['https://ana:secret@shop.example.com:8443/a?key=secret#b:', 'shop.example.com:8443/a:'],
    ['postgres://ana:secret@db-1/shop', 'db-1/shop'],
    ['http://[::1]', '[::1]'],
    [`https://shop.example.com/hooks/${'x'.repeat(24)}`, 'shop.example.com'],
    ['https://shop.example.com/hooks/xx…', 'shop.example.com'],
    ['https://truncated-secret…', ''],
    ['https://ana:sec/ret@shop.example.com', ''],
    ['https://tocsin.example.com/prefix/ack/TOKEN', ''],
  ])('says the URL %s as "%s"', async (url, speech) => {
    const { form } = await viaTwilio(CALL, paged(`see ${url} now`));
    expect(form['Twiml']).toContain(`${`see ${speech}`.trim()} now.`);
  });

  test('is cut between the escapes', async () => {
    const { form } = await viaTwilio(CALL, paged('<💥&'.repeat(2_000)));
    expect(form['Twiml']).toMatch(/^<Response><Say loop="3">(?:[^<&]|&#\d+;)+<\/Say><\/Response>$/);
  });
});

describe('a message of ntfy', () => {
  test('has a button that posts to the link', async () => {
    const { body, requests, result } = await viaNtfy(NTFY, paged('99 %'));
    expect(requests[0]?.headers['authorization']).toBe(`Bearer ${SECRET}`);
    expect(body).toEqual({
      topic: 'pager-7Qx2mK',
      title: '[FIRING:1] DiskFull on db-0',
      message: '99 %\nEscalation ops, step 1.',
      priority: 5,
      tags: ['rotating_light'],
      click: LINK,
      actions: [
        { action: 'http', label: 'Acknowledge', url: LINK, method: 'POST', clear: true },
        { action: 'view', label: 'More actions', url: LINK },
      ],
    });
    expect(result.detail).toBe('published');
  });

  test('a resolution for a person makes no sound, even if a priority is set', async () => {
    const onCall = { escalation: 'ops', round: 1, step: 1, person: 'ana' };
    const some = { notification: notification({ reason: 'some alerts resolved', onCall }) };
    expect((await viaNtfy(NTFY, some)).body).toMatchObject({ priority: 2 });
    expect((await viaNtfy(`${NTFY}, priority: high`, some)).body).toMatchObject({ priority: 2 });
  });

  test('a resolution beside firing alerts has the normal priority, and makes no call', async () => {
    const onCall = { escalation: 'ops', round: 1, step: 1 };
    const some = { notification: notification({ reason: 'some alerts resolved', onCall }) };
    expect((await viaNtfy(NTFY, some)).body).toMatchObject({ priority: 3 });
    const { requests, result } = await sendThrough('twilio', `{${CALL}}`, twilio, some);
    expect([requests.length, result.result]).toEqual([0, 'delivered']);
  });

  test('a resolution beside firing alerts names the resolved alert first, also as an SMS', async () => {
    const alerts = [
      alert({ alertname: 'DiskFull', host: 'a' }),
      alert({ alertname: 'DiskFull', host: 'b' }, { resolved: true }),
    ];
    const some = { notification: notification({ reason: 'some alerts resolved', alerts }) };
    expect((await viaNtfy(NTFY, some)).body['title']).toBe(
      '[UPDATE] DiskFull on b is resolved; 1 other alert remains',
    );
    expect((await viaTwilio(SMS, some)).form['Body']).toBe(
      'UPDATE DiskFull on b is resolved; 1 other alert remains. Still open: a.',
    );
  });

  test('without a link has no button, and takes its keys as templates', async () => {
    const keys = `${API}, topic: 'to-{{ .CommonLabels.host }}', tags: 'a, b,', priority: '{{ .Status }}'`;
    const { body, result } = await viaNtfy(keys, {});
    expect(body).toMatchObject({ topic: 'to-a', tags: ['a', 'b'], priority: 3 });
    expect(body).not.toHaveProperty('actions');
    expect(result.detail).toContain('invalid priority');
  });

  test.each([4_096, 2_000])('fits a server that takes %d bytes, with its link', async (max) => {
    const message = '{{ range .Alerts }}{{ .Annotations.summary }}{{ end }} {{ .Tocsin.AckURL }}';
    const { body } = await viaNtfy(
      `${NTFY}, message: '${message}'`,
      paged('full '.repeat(40), 200),
      ntfy(max),
    );
    expect(body['message']).toContain(` ${LINK}\n`);
    expect(body['message']).toContain('It is about 200 alerts');
  });

  test.each([1_024, 512, 256, 100])('arrives at a server that takes %d bytes', async (max) => {
    const { body } = await viaNtfy(NTFY, paged('full '.repeat(40), 200), ntfy(max));
    expect(body).toMatchObject({ priority: 5, title: expect.stringContaining('FIRING') as string });
    expect(body['message']).not.toBe('');
    expect('actions' in body).toBe(max >= 256);
  });

  test.each<[string, Answer, string]>([
    ['a login page', () => ({ status: 200, body: '<html>Sign in</html>' }), 'retry'],
    ['another service', () => answer(200, { ok: true }), 'retry'],
    [
      'a topic',
      ({ body }) => answer(200, { id: 'a', event: 'message', message: body }),
      'rejected',
    ],
  ])('is not delivered by the 200 of %s', async (_, server, verdict) => {
    const { result } = await sendThrough('ntfy', `{${NTFY}}`, server, paged('99 %'));
    expect(result.result).toBe(verdict);
    expect(result.detail).toContain('api_url');
    expect(result.detail).not.toContain(LINK);
  });
});

test.each([
  ['twilio', 429, 20_429, 'retry'],
  ['twilio', 400, 21_611, 'retry'],
  ['twilio', 503, 20_503, 'retry'],
  ['twilio', 429, 63_038, 'rejected'],
  ['twilio', 400, 21_610, 'rejected'],
  ['twilio', 401, 20_003, 'rejected'],
  ['ntfy', 429, 42_901, 'retry'],
  ['ntfy', 500, 50_001, 'retry'],
  ['ntfy', 429, 42_908, 'rejected'],
  ['ntfy', 403, 40_301, 'rejected'],
])('%s answers %d with the code %d: %s', async (type, status, code, verdict) => {
  const item = `{${type === 'ntfy' ? NTFY : SMS}}`;
  const { result } = await sendThrough(type, item, () => answer(status, { code, error: SECRET }));
  expect(result).toMatchObject({ result: verdict, status });
  expect(result.detail).toContain(String(code));
  expect(result.detail).not.toContain(SECRET);
});

test.each([
  ['twilio', `${LOGIN}, from: Tocsin, to: '{{ .CommonLabels.host }}'`, 'to: is not a phone number'],
  ['ntfy', `${API}, topic: '{{ .CommonLabels.none }}'`, 'topic: must be'],
])('%s gets nothing for an address that a template cannot give', async (type, keys, detail) => {
  const { requests, result } = await sendThrough(type, `{${keys}}`, twilio);
  expect(requests).toEqual([]);
  expect(result.result).toBe('rejected');
  expect(result.detail).toContain(detail);
});

describe('the configuration', () => {
  const sourceOf = (type: string, keys: string): string =>
    `route: {receiver: team}\nreceivers:\n- name: team\n  ${type}_configs: [{${keys}}]\n`;

  test.each([
    ['twilio', SMS.replace('+49 ', '0'), 'is not a phone number'],
    ['twilio', SMS.replace('account_sid: AC', 'account_sid: SK'), 'must be AC and 32'],
    ['twilio', SMS.replace('auth_token', 'api_key_secret'), 'come together'],
    ['twilio', SMS.replace(/auth_token: [\w-]+, /, ''), 'missing auth_token'],
    ['twilio', `${SMS}, auth_token_file: f`, 'at most one of'],
    ['twilio', `${LOGIN}, to: +15550100`, 'missing from or messaging_service_sid'],
    ['twilio', `${LOGIN}, to: +15550100, from: Tocsin, type: call`, 'is not a phone number'],
    ['twilio', `${SMS}, voice: man`, 'needs type: call'],
    ['twilio', `${SMS}, type: fax`, 'must be sms or call'],
    ['ntfy', API, 'one of topic or topic_file'],
    ['ntfy', `${API}, topic: 'example.com/a'`, 'the server belongs in api_url'],
    ['ntfy', `${NTFY}, priority: 6`, 'is not a priority'],
    ['ntfy', `${NTFY}, http_config: {basic_auth: {username: u}}`, 'keep one of them'],
  ])('of %s is refused: %s', (type, keys, message) => {
    const read = readConfig(sourceOf(type, keys), { file: 'c.yml' });
    expect(JSON.stringify(read.ok ? null : read.problems)).toContain(message);
  });

  test.each([
    ['twilio', SMS],
    ['ntfy', NTFY],
  ])('of %s shows no secret, and is not for amtool', (type, keys) => {
    const source = sourceOf(type, keys);
    expect(redactSecrets(source)).not.toMatch(/planted|7Qx2mK/);
    expect(alertmanagerConfig(source)).not.toContain(type);
  });

  test('of ntfy warns of a path in api_url', () => {
    const warns = (url: string): boolean =>
      JSON.stringify(
        readConfig(sourceOf('ntfy', `topic: a, api_url: '${url}'`), { file: 'c.yml' }),
      ).includes('has a path');
    expect(['http://n/a', 'http://n/', 'http://n'].map(warns)).toEqual([true, false, false]);
  });

  test('keeps a word that is also a topic wherever else it stands', () => {
    const source = `${sourceOf('ntfy', 'topic: alerts')}  webhook_configs: [{url_file: alerts, max_alerts: 1}]\n`;
    expect(redactSecrets(source)).toMatch(/topic: <secret>.*max_alerts: 1/s);
    expect(alertmanagerConfig(source)).toContain('url_file: alerts');
  });
});
