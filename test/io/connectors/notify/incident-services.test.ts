/** What SNS, PagerDuty, Opsgenie, VictorOps, incident.io and a webhook get is within their limits. */

import { describe, expect, test } from 'vitest';
import type { Delivery } from '../../../../src/io/base/ports/notifier.ts';
import type { NotifiedAlert } from '../../../../src/projections/fold/state/state.ts';
import { alert, notification } from './notifications.ts';
import { sendThrough } from './send-through.ts';

const ACCEPTED = () => ({ status: 200, body: '{}' });

/** Sends one notification that is accepted; returns its body and the detail of its outcome. */
async function sent(type: string, item: string, others: Partial<Delivery> = {}) {
  const { requests, result } = await sendThrough(type, item, ACCEPTED, others);
  expect(result).toMatchObject({ result: 'delivered' });
  expect(requests).toHaveLength(1);
  return { body: requests[0]?.body ?? '', detail: result.detail, url: requests[0]?.url };
}

function about(alerts: readonly NotifiedAlert[], groupLabels: string[] = []): Partial<Delivery> {
  return { notification: notification({ alerts, groupLabels }) };
}

/** Alerts of one name, and a last one of another. */
function storm(count: number): Partial<Delivery> {
  const annotations = ['description', 'The pod <is> restarting. '.repeat(40)];
  const pods = Array.from({ length: count - 1 }, (_, i) =>
    alert({ alertname: 'CrashLoop', pod: `web-${i}` }, { annotations }),
  );
  return about([...pods, alert({ alertname: 'NodeDown', pod: 'zz' }, { annotations })]);
}

/** The default title has the long label of the group before the name. */
const LONG_TITLE = about(
  [alert({ alertname: 'DiskFull', path: 'é/'.repeat(1_000) })],
  ['path', 'é/'.repeat(1_000)],
);

describe('SNS', () => {
  const item = (keys: string): string =>
    `{sigv4: {region: r, access_key: k, secret_key: secret}, ${keys}}`;
  const published = async (keys: string, others?: Partial<Delivery>) => {
    const { body, detail } = await sent('sns', item(keys), others);
    const form = Object.fromEntries(new URLSearchParams(body));
    const attributes = Object.keys(form)
      .filter((key) => key.endsWith('.Name'))
      .map((key) => [form[key] ?? '', form[key.replace(/Name$/, 'Value.StringValue')] ?? '']);
    return { form, attributes, detail };
  };

  test('gets a subject under 100 characters that has the name of the alert', async () => {
    const { form, detail } = await published('topic_arn: a', LONG_TITLE);
    expect(form['Subject']).toMatch(/^\[FIRING:1\] é\/.*\.\.\. DiskFull$/);
    expect(form['Subject']).toHaveLength(99);
    expect(detail).toContain('adjusted: subject cut');
  });

  test.each([
    ['"a\\r\\nb\\tc\\n"', 'a b c'],
    ["' a'", 'a'],
    ['"\\n"', undefined],
  ])('gets the subject %s as %s', async (subject, expected) => {
    const { form } = await published(`topic_arn: a, subject: ${subject}`);
    expect(form['Subject']).toBe(expected);
  });

  test('gets no empty message', async () => {
    const { form } = await published("topic_arn: a, message: '{{ .CommonLabels.none }}'");
    expect(form['Message']).toBe('[FIRING] HighCpu');
  });

  test.each(['topic_arn', 'target_arn'])(
    'drops only repeats of one notification in a FIFO topic: %s',
    async (key) => {
      const forms = [];
      for (const idempotencyKey of ['c/7.0', 'c/7.0', 'c/8.0']) {
        forms.push((await published(`${key}: a.fifo`, { idempotencyKey })).form);
      }
      const [first, repeat, next] = forms.map((form) => form['MessageDeduplicationId']);
      expect(first).toMatch(/^[!-~]{1,128}$/);
      expect([repeat === first, next === first]).toEqual([true, false]);
      expect(new Set(forms.map((form) => form['MessageGroupId'])).size).toBe(1);
    },
  );

  test('gets attributes with a value and a valid name', async () => {
    const { attributes, detail } = await published(
      `topic_arn: a, attributes: {team: '{{ .CommonLabels.none }}', 'a b..c.': "x\\ty", aws.region: r, AWS.SNS.SMS.SenderID: s}`,
    );
    expect(Object.fromEntries(attributes)).toEqual({
      'a_b_.c_': 'x y',
      aws_region: 'r',
      'AWS.SNS.SMS.SenderID': 's',
    });
    expect(detail).toContain('empty attribute left out');
  });

  test.each([
    ['a small attribute', 'x'],
    ['an attribute with all alerts', '{{ .Alerts | toJson }}'],
  ])('gets 256 KB with %s, and every alert name', async (_, value) => {
    const keys = `topic_arn: a, attributes: {a: '${value}'}`;
    const { form, attributes } = await published(keys, storm(300));
    const counted = [form['Message'], ...attributes.map((each) => each.join('String'))];
    expect(Buffer.byteLength(counted.join(''))).toBeLessThanOrEqual(256 * 1024);
    expect(form['Message']).toContain('NodeDown');
    expect(attributes).toContainEqual(['truncated', 'true']);
  });

  test('gets no eleventh attribute from a cut, and an SMS has every alert name', async () => {
    const ten = Array.from({ length: 10 }, (_, i) => `a${i}: x`).join(', ');
    const message = "message: '{{ range .Alerts }}{{ .Labels.alertname }} {{ end }}'";
    const keys = `phone_number: '+49', ${message}, attributes: {${ten}}`;
    const { form, attributes } = await published(keys, storm(200));
    expect(attributes).toHaveLength(10);
    expect(form['Message']).toMatch(/^[\n -~]{1,1600}$/);
    expect(form['Message']).toContain('NodeDown');
  });

  test.each([
    [400, 'Throttling', 'retry'],
    [400, 'KMSThrottling', 'retry'],
    [400, 'InvalidParameter', 'rejected'],
    [403, 'InvalidClientTokenId', 'rejected'],
  ])('answers %i %s: %s', async (status, code, verdict) => {
    const body = `<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`;
    const { result } = await sendThrough('sns', item('topic_arn: a'), () => ({ status, body }));
    expect(result).toMatchObject({ result: verdict, status });
  });
});

describe('PagerDuty', () => {
  const event = async (keys: string, others?: Partial<Delivery>) => {
    const { body, detail } = await sent('pagerduty', `{routing_key: r, ${keys}}`, others);
    const { payload } = JSON.parse(body) as { payload: Readonly<Record<string, unknown>> };
    return { payload, detail, bytes: Buffer.byteLength(body) };
  };

  test.each([
    ["'{{ .CommonLabels.none }}'", 'error'],
    ['page', 'error'],
    ['"Critical\\n"', 'critical'],
  ])('gets the severity %s as %s', async (severity, expected) => {
    const { payload, detail } = await event(`severity: ${severity}`);
    expect(payload['severity']).toBe(expected);
    expect(detail).toMatch(/^adjusted: .*severity/);
  });

  test('gets no blank summary or source', async () => {
    const blank = "' {{ .CommonLabels.none }}'";
    const { payload } = await event(`description: ${blank}, source: ${blank}`);
    expect(payload).toMatchObject({ summary: '[FIRING] HighCpu', source: 'Alertmanager' });
    const { body } = await sent('pagerduty', `{service_key: s, description: ${blank}}`);
    expect(JSON.parse(body)).toMatchObject({ description: '[FIRING] HighCpu' });
  });

  test('gets a summary of 1,024 characters that has the name of the alert', async () => {
    const { payload } = await event('class: c', LONG_TITLE);
    expect(payload['summary']).toMatch(/^.{1014}… DiskFull$/);
  });

  test('gets 512 KB with the small details and every alert name', async () => {
    const long = `'{{ range .Alerts }}${'<'.repeat(250)}{{ end }}'`;
    const keys = `details: {runbook: here}, class: ${long}, group: ${long}`;
    const { payload, detail, bytes } = await event(keys, storm(200));
    expect(bytes).toBeLessThanOrEqual(512_000);
    expect(payload['custom_details']).toMatchObject({
      runbook: 'here',
      num_firing: 200,
      alerts: expect.stringMatching(/web-198.*NodeDown/s),
    });
    expect(detail).toContain('large details replaced');
  });
});

describe('Opsgenie', () => {
  const created = async (keys: string, others?: Partial<Delivery>) => {
    const { body, detail } = await sent('opsgenie', `{api_key: key, ${keys}}`, others);
    return { fields: JSON.parse(body) as Readonly<Record<string, unknown>>, detail };
  };

  test.each([
    ['critical', undefined],
    ['"p2\\n"', 'P2'],
  ])('gets the priority %s as %s', async (priority, expected) => {
    const { fields, detail } = await created(`priority: ${priority}`);
    expect(fields['priority']).toBe(expected);
    expect(detail).toMatch(/^adjusted: .*priority/);
  });

  test('gets a message, and responders with a name and a type', async () => {
    const none = "'{{ .CommonLabels.none }}'";
    const responders = `[{name: 'a,,b', type: teams}, {username: u, type: ${none}}]`;
    const { fields } = await created(`message: ${none}, responders: ${responders}`);
    expect(fields['message']).toBe('[FIRING] HighCpu');
    expect(fields['responders']).toEqual([
      { name: 'a', type: 'team' },
      { name: 'b', type: 'team' },
      { username: 'u', type: 'user' },
    ]);
  });

  test('gets each field within its length and its count', async () => {
    const all = "'{{ .Alerts | toJson }}'";
    const pods = `'{{ range .Alerts }}{{ .Labels.pod }}${'x'.repeat(50)},{{ end }}'`;
    const { fields } = await created(
      `source: ${all}, entity: ${all}, note: ${all}, details: {all: ${all}, runbook: here}, ` +
        `tags: ${pods}, actions: ${pods}, responders: [{name: ${pods}, type: teams}]`,
      storm(60),
    );
    const lengths = Object.entries(fields).map(([name, value]) => [name, (value as string).length]);
    expect(Object.fromEntries(lengths)).toMatchObject({
      description: 15_000,
      source: 100,
      entity: 512,
      note: 25_000,
      tags: 20,
      actions: 10,
      responders: 50,
    });
    expect(fields['description']).toContain('NodeDown');
    const items = [fields['tags'], fields['actions']].flat() as string[];
    expect(new Set(items.map(({ length }) => length))).toEqual(new Set([50]));
    const details = fields['details'] as Readonly<Record<string, string>>;
    expect(Object.entries(details).flat().join('')).toHaveLength(8_000);
    expect(details['runbook']).toBe('here');
  });

  test('gets the name of an alert whose labels exceed the details', async () => {
    const labels = Array.from({ length: 200 }, (_, i) => [`a${i}`, 'x'.repeat(200)]);
    const one = alert({ ...(Object.fromEntries(labels) as object), alertname: 'Wide' });
    const { fields } = await created('note: n', about([one]));
    const details = fields['details'] as Readonly<Record<string, string>>;
    expect(Object.entries(details).flat().join('').length).toBeLessThanOrEqual(8_000);
    expect(details['alertname']).toBe('Wide');
  });
});

describe('VictorOps', () => {
  test('gets fields of 1,024 characters, and its routing key as it is', async () => {
    const item = `{api_key: key, routing_key: '5%a', custom_fields: {path: '{{ .CommonLabels.path }}'}}`;
    const { body, url } = await sent('victorops', item, LONG_TITLE);
    expect(JSON.parse(body)).toMatchObject({
      entity_display_name: expect.stringMatching(/^.{1014}… DiskFull$/),
      path: expect.stringMatching(/^.{1023}…$/),
    });
    expect(url).toMatch(/\/key\/5%25a$/);
  });

  test('gets every alert name in a message that is cut', async () => {
    const { body } = await sent('victorops', '{api_key: key, routing_key: r}', storm(40));
    const { state_message: message } = JSON.parse(body) as { state_message: string };
    expect(message.length).toBeLessThanOrEqual(20_480);
    expect(message).toContain('NodeDown');
  });

  test('may refuse with the status 200', async () => {
    const answer = () => ({ status: 200, body: '{"result":"failure","message":"Missing fields"}' });
    const { result } = await sendThrough('victorops', '{api_key: key, routing_key: r}', answer);
    expect(result).toMatchObject({
      result: 'rejected',
      detail: expect.stringContaining('Missing'),
    });
  });
});

describe('incident.io', () => {
  const ITEM = "{url: 'https://a.example.com/x', alert_source_token: token}";
  const BYTES_MAX = 512 * 1024;

  test('gets as many alerts as fit, one of each name first', async () => {
    const { body, detail } = await sent('incidentio', ITEM, storm(700));
    const { alerts, truncatedAlerts } = JSON.parse(body) as {
      alerts: { labels: { alertname: string } }[];
      truncatedAlerts: number;
    };
    const bytes = Buffer.byteLength(body);
    expect(bytes).toBeLessThanOrEqual(BYTES_MAX);
    expect(bytes + bytes / alerts.length).toBeGreaterThan(BYTES_MAX);
    expect(alerts.slice(0, 2).map(({ labels }) => labels.alertname)).toEqual([
      'CrashLoop',
      'NodeDown',
    ]);
    expect(alerts.length + truncatedAlerts).toBe(700);
    expect(detail).toContain(`${truncatedAlerts} of 700 alerts left out`);
  });

  test('gets one alert that is too large with its annotations cut', async () => {
    const annotations = ['a', '<'.repeat(60_000), 'summary', 'short'];
    const large = about([alert({ alertname: 'Large' }, { annotations })]);
    const { body, detail } = await sent('incidentio', ITEM, large);
    expect(Buffer.byteLength(body)).toBeLessThanOrEqual(BYTES_MAX);
    expect(JSON.parse(body)).toMatchObject({
      alerts: [{ labels: { alertname: 'Large' }, annotations: { summary: 'short' } }],
      truncatedAlerts: 0,
    });
    expect(detail).toContain('long labels and annotations cut');
  });
});

describe('a webhook that answers 413', () => {
  const through = (bytesMax: number, others: Partial<Delivery>) =>
    sendThrough(
      'webhook',
      "{url: 'http://a.example.com/'}",
      ({ body }) => ({ status: body.length > bytesMax ? 413 : 200, body: '' }),
      others,
    );

  test('gets fewer alerts, with every name', async () => {
    const { requests, result } = await through(100_000, storm(300));
    const last = requests.at(-1)?.body ?? '';
    const { truncatedAlerts } = JSON.parse(last) as { truncatedAlerts: number };
    expect(last.length).toBeGreaterThan(50_000);
    expect(last).toContain('NodeDown');
    expect(result).toMatchObject({
      result: 'delivered',
      detail: `adjusted: body made smaller after a 413, ${truncatedAlerts} of 300 alerts left out; `,
    });
  });

  test('to every size refuses the notification', async () => {
    const one = await through(0, storm(1));
    const many = await through(0, storm(8));
    expect([one.result.result, many.result.result]).toEqual(['rejected', 'rejected']);
    expect([one.requests.length, many.requests.length]).toEqual([1, 3]);
  });
});

describe('a request that an intake could receive', () => {
  test.each([
    ['pagerduty', '{routing_key: k}'],
    ['opsgenie', '{api_key: k}'],
  ])('names the cluster that sends it to %s', async (type, item) => {
    const { requests } = await sendThrough(type, item, ACCEPTED, { idempotencyKey: 'c1/7.0' });
    expect(requests[0]?.headers['tocsin-cluster']).toBe('c1');
  });
});
