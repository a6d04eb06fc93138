/** The key `tocsin`, `.Tocsin`, and the link in the default text of every integration. */

import { describe, expect, test } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { inRunes } from '../../../../src/io/base/lib/text/truncate.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import { dataFromJson } from '../../../../src/io/base/template/data-json.ts';
import { Templates } from '../../../../src/io/base/template/templates.ts';
import { composeMail } from '../../../../src/io/connectors/notify/email/mail.ts';
import { emailSchema } from '../../../../src/io/connectors/notify/email/schema.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { cutMessage, cutText } from '../../../../src/io/connectors/notify/text-limits.ts';
import { sendsMessages } from '../../../../src/projections/fold/alerting/notifications/notices.ts';
import type { Notification } from '../../../../src/projections/fold/state/state.ts';
import { patientClock as clock } from '../../../support/patient-clock.ts';
import { CONTEXT } from '../../base/template/sample.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';
import type { SunkRequest } from './sink.ts';

const LINK = `https://tocsin.example.com/ack/${'Tok3n'.repeat(11).slice(1)}`;
const STEP = { escalation: 'ops', round: 1, step: 2, schedule: 'primary', person: 'ana' };
const DIGEST = { digest: { groups: 7, firing: 9, resolved: 2 } };

function paged(others: Partial<Notification> = {}) {
  return { ackUrl: LINK, notification: notification({ onCall: STEP, ...others }) };
}

function textsOf(delivery: Pick<Delivery, 'ackUrl' | 'notification'>) {
  return notificationTexts({ externalUrl: 'http://t', ...delivery }, { clock, zones: timeZones });
}

const HOOK = "{webhook_url: 'https://a.example.com/hook'}";
const ITEMS = Object.entries({
  discord: HOOK,
  incidentio: "{url: 'https://a.example.com/x', alert_source_token: secret}",
  jira: "{api_url: 'https://a.example.com', project: P, issue_type: T}",
  mattermost: HOOK,
  msteams: HOOK,
  msteamsv2: HOOK,
  opsgenie: '{api_key: secret}',
  pagerduty: '{routing_key: secret}',
  pushover: '{user_key: secret, token: secret}',
  rocketchat: '{token: secret, token_id: secret}',
  slack: "{api_url: 'https://a.example.com/hook'}",
  sns: '{phone_number: "+15550100", sigv4: {region: r, access_key: k, secret_key: secret}}',
  telegram: "{bot_token: '1:secret', chat_id: 1}",
  victorops: '{api_key: secret, routing_key: r}',
  webex: '{room_id: r}',
  webhook: "{url: 'https://a.example.com/hook'}",
  wechat: '{api_secret: secret, corp_id: c}',
});

const OK = JSON.stringify({ ok: true, success: true, errcode: 0, access_token: 't', issues: [] });

function decoded({ body, url }: SunkRequest): string {
  if (body.startsWith('{')) return JSON.stringify(JSON.parse(body));
  return [...new URLSearchParams(body || new URL(url).search).values()].join('\n');
}

async function sent(type: string, item: string, delivery: Partial<Delivery>): Promise<string> {
  const { requests } = await sendThrough(type, item, () => ({ status: 200, body: OK }), delivery);
  return decoded(requests.at(-1) as SunkRequest);
}

describe('the key tocsin', () => {
  const body = (delivery: Partial<Delivery>): Promise<string> =>
    sent('webhook', "{url: 'http://a.example.com/'}", delivery);

  test('ends a webhook, without the fields that do not apply', async () => {
    const onCall = { acknowledged: [['0123456789abcdef', 'ben']] as const, ...STEP };
    const tocsin = { ...STEP, ackURL: LINK, acknowledged: { '0123456789abcdef': 'ben' } };
    expect(await body(paged({ onCall }))).toContain(
      `"truncatedAlerts":0,"tocsin":${JSON.stringify(tocsin)}}`,
    );
    expect(await body({ notification: notification({ onCall: DIGEST }) })).toContain(
      `"tocsin":${JSON.stringify(DIGEST)}}`,
    );
    expect(await body({})).toMatch(/"truncatedAlerts":0\}$/);
  });

  test('stays in a body that is made smaller', async () => {
    const alerts = Array.from({ length: 9 }, (_, i) => alert({ alertname: `A${i}` }));
    let count = 0;
    const answer = () => ({ status: count++ === 0 ? 413 : 200, body: '' });
    const item = "{url: 'http://a.example.com/'}";
    const { requests } = await sendThrough('webhook', item, answer, paged({ alerts }));
    expect(JSON.parse(requests[1]?.body ?? '')).toMatchObject({ tocsin: { ackURL: LINK } });
  });
});

describe('.Tocsin', () => {
  const ALL = `{{ with .Tocsin }}{{ .Escalation }}|{{ .Round }}|{{ .Step }}|{{ .Schedule }}|{{ .Person }}|{{ .AckURL }}|{{ len .Acknowledged }}|{{ .FallbackFor }}|{{ .Digest.Groups }}|{{ .Digest.Firing }}|{{ .Digest.Resolved }}{{ end }}`;

  test('has zero values in a plain notification, whose JSON does not have it', () => {
    const { exact } = textsOf({ notification: notification() });
    expect(exact(ALL)).toBe('|0|0||||0||0|0|0');
    expect(exact('{{ toJson . }}{{ printf "%+v" . }}')).not.toMatch(/tocsin/i);
  });

  test('has what the webhook has, also when it is read from a file', () => {
    const { exact } = textsOf(paged({ onCall: { ...STEP, ...DIGEST, fallbackFor: 'a/b[0]' } }));
    const expected = `ops|1|2|primary|ana|${LINK}|0|a/b[0]|7|9|2`;
    expect(exact(ALL)).toBe(expected);
    const data = dataFromJson(exact('{{ toJson . }}'));
    expect(Templates.parse([]).text(ALL, data, CONTEXT)).toBe(expected);
    expect(() => dataFromJson('{"tocsin":{"step":"2"}}')).toThrow('tocsin.step must be a whole');
  });

  test('has the note and who has reassigned the alerts, when it is read from a file', () => {
    const tocsin = { reassignedBy: 'ben', note: { text: 'replica lag', author: 'cem' } };
    const text =
      '{{ with .Tocsin }}{{ .ReassignedBy }}|{{ .Note.Author }}|{{ .Note.Text }}{{ end }}';
    const data = dataFromJson(JSON.stringify({ tocsin }));
    expect(Templates.parse([]).text(text, data, CONTEXT)).toBe('ben|cem|replica lag');
  });
});

describe('the link', () => {
  const annotations = labelsFrom([['summary', 'Der "Pod" <stürzt> ab '.repeat(100)]]);
  const alerts = Array.from({ length: 30 }, (_, i) =>
    alert({ alertname: `Down${i}`, team: 'x'.repeat(2_000) }, { annotations }),
  );

  test.each(ITEMS)(
    'is in the default message of %s, also in one that is cut',
    async (type, item) => {
      const whole = new RegExp(`${LINK}(?![\\w….])`);
      expect(await sent(type, item, paged())).toMatch(whole);
      expect(await sent(type, item, paged({ alerts }))).toMatch(whole);
    },
  );

  test('is whole or absent, wherever a text is cut', () => {
    const texts = textsOf(paged());
    const text = `${'a'.repeat(50)} ${LINK} ${'b'.repeat(400)}`;
    for (let max = 1; max < 400; max++) {
      for (const cut of [cutText, cutMessage]) {
        const rest = cut(texts, 'text', text, inRunes(max));
        expect(rest.length).toBeLessThanOrEqual(max);
        expect(rest.split(/\s/).filter((word) => word.includes('http'))).toEqual(
          max > LINK.length ? [LINK] : [],
        );
      }
    }
  });

  test('is not added to a text of the user, and Slack does not fetch it', async () => {
    const body = await sent('slack', "{api_url: 'https://a.example.com/', text: mine}", paged());
    expect(body).not.toContain(LINK);
    expect(JSON.parse(body)).toMatchObject({ unfurl_links: false, unfurl_media: false });
  });

  test('is in the text that replaces a template that fails', () => {
    expect(textsOf(paged()).text('{{ .Nothing }}')).toContain(LINK);
  });

  test('is in both parts of a mail, in which names stay text', async () => {
    const delivery = paged({ onCall: { ...STEP, escalation: '<b>' } });
    const settings = emailSchema.stored.parse({ from: 'a@example.com', to: 'b@example.com' });
    const whole = { ...delivery, idempotencyKey: 'k' } as Delivery;
    const { bytes } = await composeMail(whole, settings, textsOf(delivery));
    const mail = bytes.toString().replaceAll('=\r\n', '').replaceAll('=3D', '=');
    const [text, html] = mail.split('Content-Type: text/html');
    expect(text).toContain(`Acknowledge: ${LINK}`);
    expect(html).toContain(`<a href="${LINK}"`);
    expect(html).toContain('Escalation &lt;b&gt;, step 2.');
  });
});

test.each([
  [1, 'notice', '#2F6FD0'],
  [2, 'firing', 'danger'],
])('a digest of %i firing alerts with one acknowledgement looks like %s', (count, look, color) => {
  const firing = ['a', 'b'].slice(0, count);
  const digest = { groups: count, firing: count, resolved: 0 };
  const onCall = { digest, acknowledged: [['a', 'ana']] } as const;
  const texts = textsOf({ notification: notification({ firing, onCall }) });
  expect([texts.look, texts.exact('{{ template "slack.default.color" . }}')]).toEqual([
    look,
    color,
  ]);
});

test.each<[string, string, Partial<Notification>]>([
  ['[HAND-OVER]', 'Hand-over: you are now', { reason: 'hand-over', onCall: STEP }],
  ['[FALLBACK]', 'Fallback: a/b[0] has not', { onCall: { fallbackFor: 'a/b[0]' } }],
  ['[DIGEST]', 'Digest of 7 groups: 9 firing, 2 resolved.', { onCall: DIGEST }],
])('default texts mark a message as %s', (mark, sentence, others) => {
  const { exact } = textsOf({ notification: notification(others) });
  expect(exact('{{ template "slack.default.title" . }}')).toContain(`${mark} [FIRING:1]`);
  for (const name of ['slack.default.text', 'telegram.default.message', 'msteams.default.text']) {
    expect(exact(`{{ template "${name}" . }}`)).toContain(sentence);
  }
});

describe('a notice', () => {
  const CHANNELS = [
    ...ITEMS.filter(([type]) => sendsMessages(type) && type !== 'webhook'),
    ['ntfy', '{topic: t}'],
    [
      'twilio',
      `{account_sid: AC${'1'.repeat(32)}, auth_token: secret, from: '+15005550006', to: '+15005550009'}`,
    ],
  ] as const;
  const acknowledgedBy = (author: string) => ({
    notification: notification({
      reason: 'acknowledged',
      onCall: { acknowledged: [['0123456789abcdef', author]] },
    }),
  });
  const start = { at: Date.parse('2027-01-04T08:00Z'), offsetMs: 3_600_000 };
  const shift = { kind: 'upcoming', period: { zone: 'CET', start, end: null } } as const;
  const onCall = { person: 'ana', schedule: 'primary', shift };
  const reminder = {
    notification: notification({ reason: 'shift', alerts: [], firing: [], onCall }),
  };
  const LIKE_AN_ALERT = /firing|resolved|danger|"red"|Attention|8C1A1A|10038562|rotating_light/i;

  test.each(CHANNELS)('to %s says what it is, and looks like no alert', async (type, item) => {
    const acknowledged = await sent(type, item, acknowledgedBy('benedict'));
    expect(acknowledged).toMatch(/acknowledged by `?benedict/i);
    expect(acknowledged).not.toMatch(LIKE_AN_ALERT);
    const upcoming = await sent(type, item, reminder);
    expect(upcoming).toContain('ana is on call in primary from Mon 4 Jan 09:00');
    expect(upcoming).not.toMatch(LIKE_AN_ALERT);
  });

  test('of a shift keeps its ISO dates for a webhook', async () => {
    expect(await sent('webhook', HOOK.replace('webhook_url', 'url'), reminder)).toContain(
      'ana is on call in primary from Mon 2027-01-04 09:00',
    );
  });

  test('by e-mail says who has the alert', () => {
    const texts = textsOf(acknowledgedBy('<b>ben'));
    const html = texts.html('{{ template "email.default.html" . }}');
    expect(html).toContain('Acknowledged by &lt;b&gt;ben.');
    expect(html).not.toMatch(/firing|#E6522C/i);
    expect(texts.text('{{ template "email.default.subject" . }}')).toMatch(/^\[ACKNOWLEDGED:1\]/);
  });

  test.each([
    ['slack', 'by &lt;!channel&gt; @all `x.'],
    ['mattermost', 'by `<!channel> @all  x`.'],
    ['telegram', 'by &lt;!channel&gt; @all `x.'],
    ['telegram', '"disable_notification":"true"'],
    ['ntfy', '"priority":2'],
  ])('to %s has %s', async (type, expected) => {
    const item = CHANNELS.find(([each]) => each === type)?.[1] ?? '';
    expect(await sent(type, item, acknowledgedBy('<!channel> @all `x'))).toContain(expected);
  });
});
