/** The templates of an intake: its `mapping`, and its `labels`. */

import { describe, expect, it } from 'vitest';
import type { Mapping } from '../../../../src/commands/input/intakes.ts';
import { mapping, translated } from './fixtures.ts';

const read = (templates: Partial<Mapping>, body: unknown) =>
  translated({ route: 'webhook', body }, { mapping: mapping(templates) });

const KUMA = {
  id: '{{ .monitor.id }}',
  summary: '{{ .msg }}',
  closed: '{{ eq .heartbeat.status 1 }}',
};

describe('a mapping', () => {
  it("opens and closes Uptime Kuma's alert, and opens an alert for its test message", () => {
    const event = (status: number) => ({
      monitor: { id: 1e7 },
      heartbeat: { status },
      msg: 'down',
    });
    const test = { monitor: null, heartbeat: null, msg: 'Testing' };
    expect([event(0), event(1), test].map((body) => read(KUMA, body))).toMatchObject([
      { event: { action: 'trigger', id: '10000000', annotations: { summary: 'down' } } },
      { event: { action: 'close', id: '10000000' } },
      { event: { action: 'trigger', id: 'new-0' }, failures: [] },
    ]);
  });

  it('comes before the other formats of a webhook, but does not read the events of PagerDuty', () => {
    expect(read(KUMA, { alerts: [] }).format).toBe('mapping');
    const { format } = translated({ route: 'pagerduty', body: {} }, { mapping: mapping(KUMA) });
    expect(format).toBe('pagerduty');
  });

  it('gives the severity, the description and the address', () => {
    const templates = { severity: ' {{ .s }}\n', description: 'd', url: 'https://t.test/{{ .s }}' };
    expect(read(templates, { s: 'High' }).event).toMatchObject({
      labels: { severity: 'High' },
      annotations: { summary: 'd', description: 'd' },
      url: 'https://t.test/High',
    });
  });

  it.each([
    ['{{ .none }}{{ .none.a.b }}{{ .nil.a }}{{ .text.a }}{{ $.nil.a.b }}', ''],
    ['{{ printf "%s-%v" .none .nil }}{{ print .nil }}{{ toUpper .none }}', '-'],
    ['{{ index .list 5 }}{{ index .none "a" }}{{ index .list 1 }}{{ len .none }}', 'b0'],
    [
      '{{ eq .none 1 }} {{ eq .nil.a "" }} {{ gt .none 1 }} {{ ne .none 1 }}',
      'false false false true',
    ],
    ['{{ gt .whole 1.5 }} {{ eq .fraction 1 }} {{ lt .fraction 1 }}', 'true false true'],
    ['{{ .whole }} {{ .fraction }} {{ .long }}', '2000000 0.5 9223372036854775807'],
    ['{{ match "^2" .whole }} {{ join "+" .list }} {{ or .nil "else" }}', 'true a+b else'],
    ['{{ range .none }}x{{ end }}{{ with .nil }}x{{ end }}{{ .constructor }}', ''],
    ['{{ define "t" }}{{ .text }}{{ end }}{{ template "t" . }}', '{{ 1 }} <b>'],
  ])('prints %s as %j', (template, output) => {
    const numbers = { whole: 2e6, fraction: 0.5, long: 9_223_372_036_854_775_807n };
    const body = { ...numbers, nil: null, text: '{{ 1 }} <b>', list: ['a', 'b'] };
    const { event, failures } = read({ summary: `[${template}]` }, body);
    expect([event?.annotations['summary'], failures]).toEqual([`[${output}]`, []]);
  });

  it('cuts an output that is too long, and does not count that as a failure', () => {
    const { event, failures } = read({ summary: '{{ .a }}' }, { a: 'x'.repeat(300_000) });
    expect([event?.annotations['summary']?.length, failures]).toEqual([1_024, []]);
  });
});

describe('a template that fails', () => {
  const FAILS = '{{ eq .status 1 }}';
  const body = { status: 'up', msg: 'web is down', id: 'a' };

  it.each([
    ['id', { id: 'new-0' }],
    ['closed', { id: 'a' }],
    ['summary', { annotations: { summary: 'web is down' } }],
  ])('as %s still opens an alert, and is reported', (key, expected) => {
    const { event, failures } = read({ id: '{{ .id }}', [key]: FAILS }, body);
    expect(event).toMatchObject({ action: 'trigger', ...expected });
    expect(failures).toMatchObject([{ template: `mapping.${key}`, position: 'line 1, column 4' }]);
  });

  it('as the id of a close makes the intake refuse the body', () => {
    expect(read({ id: FAILS, closed: 'true' }, body).refusal).toContain('mapping.id');
  });

  it('because it takes too many steps leaves enough for the other templates', () => {
    const endless = '{{ range 100000000 }}{{ end }}';
    const { event, failures } = read({ id: endless, summary: '{{ .id }}' }, body);
    expect([event?.annotations['summary'], failures.length]).toEqual(['a', 1]);
  });

  it('because the body has too many values still opens an alert', () => {
    const list = Array.from({ length: 30_000 }, () => [1, 2]);
    const { event, failures } = read({ id: '{{ .id }}' }, { id: 'a', list });
    expect([event?.id, failures[0]?.reason]).toEqual(['new-0', expect.stringContaining('values')]);
  });
});

describe('the labels of an intake', () => {
  it("win over the sender's, unless they are empty or fail, and never set intake or intake_id", () => {
    const labels = Object.entries({
      alertname: '{{ .message }}',
      intake: 'other',
      intake_id: 'other',
      priority: '{{ .none }}',
      severity: 'page',
      team: '{{ eq .message 1 }}',
    }).flat();
    const body = { message: 'Disk full', alias: 'a', priority: 'P1' };
    const { event, failures } = translated({ route: 'opsgenie', body }, { labels });
    expect(event?.labels).toEqual({
      alertname: 'Disk full',
      intake: 'zabbix',
      intake_id: 'a',
      priority: 'P1',
      severity: 'page',
    });
    expect(failures).toMatchObject([{ template: 'labels.team' }]);
  });
});

describe('a message of Amazon SNS', () => {
  const templates = {
    id: '{{ .detail.job }}',
    summary: '{{ .detail.job }} has failed in {{ .TopicArn }}',
    closed: '{{ eq .detail.state "done" }}',
  };
  const notification = (state: string) => ({
    Type: 'Notification',
    TopicArn: 'jobs',
    Message: `{"TopicArn": "other", "detail": {"job": 9223372036854775807, "state": "${state}"}}`,
  });

  it.each(['SubscriptionConfirmation', 'UnsubscribeConfirmation'])(
    'of the type %s is read as without a mapping',
    (Type) => {
      const body = { Type, TopicArn: 'jobs', SubscribeURL: 'https://sns.test/confirm' };
      expect(read(templates, body)).toEqual(translated({ route: 'webhook', body }));
      expect(read(templates, body).event?.url).toBe(body.SubscribeURL);
    },
  );

  it("shows a mapping the fields of its Message beside SNS's own fields", () => {
    const id = '9223372036854775807';
    expect(
      ['failed', 'done'].map((state) => read(templates, notification(state)).event),
    ).toMatchObject([
      { action: 'trigger', id, annotations: { summary: `${id} has failed in jobs` } },
      { action: 'close', id },
    ]);
  });

  it('shows these fields to the labels of an intake without a mapping', () => {
    const labels = ['state', '{{ .detail.state }}'];
    const { event } = translated({ route: 'webhook', body: notification('failed') }, { labels });
    expect(event?.labels['state']).toBe('failed');
  });
});

describe('the templates of one request', () => {
  const list = (length: number) => ({
    route: 'webhook' as const,
    body: {
      alerts: Array.from({ length }, (_, i) => ({ labels: { instance: `db-${i}:9100` } })),
    },
  });

  it('share a budget, beyond which only cheap templates succeed', () => {
    const labels = ['cheap', '{{ .labels.instance }}', 'costly', '{{ range 40000 }}{{ end }}done'];
    const { events, failures } = translated(list(200), { labels });
    expect([events[0]?.labels['costly'], events[199]?.labels['costly']]).toEqual([
      'done',
      undefined,
    ]);
    expect(events[199]?.labels['cheap']).toBe('db-199:9100');
    expect(failures).toMatchObject([{ template: 'labels.costly' }]);
  });

  it('pay only once for compiling a regular expression', () => {
    const labels = ['host', '{{ reReplaceAll ":.*" "" .labels.instance }}'];
    expect(translated(list(2_200), { labels }).failures).toEqual([]);
  });
});
