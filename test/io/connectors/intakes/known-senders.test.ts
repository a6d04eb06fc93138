/** The bodies of well-known senders, which need no mapping. */

import { describe, expect, it } from 'vitest';
import { mapping, RULES, translated } from './fixtures.ts';
import { KNOWN_SENDERS, type Problem, type Sender } from './sender-bodies.ts';

const AT = Date.UTC(2026, 0, 5);
const DISK: Problem = {
  name: 'disk',
  number: 7,
  startedAt: AT,
  now: AT,
  level: 1,
  isRepeat: false,
  isOver: false,
};
const read = (body: object) => translated({ route: 'webhook', body });

describe.each(Object.entries<Sender>(KNOWN_SENDERS))('%s', (_, { body, neverCloses }) => {
  it('gets an id and a readable summary, and no other label than an unknown body gets', () => {
    const { event, failures } = read(body(DISK));
    expect([event?.action, event?.hasNewId, failures]).toEqual(['trigger', undefined, []]);
    expect(event?.annotations['summary']).toMatch(/^[^"]*disk[^"]*$/);
    expect(event?.labels).toEqual({
      ...read({ title: 'disk', severity: Reflect.get(body(DISK), 'severity') }).event?.labels,
      intake_id: event?.id,
    });
  });

  it(neverCloses ? 'gets a new id for each event' : 'closes the alert of its trigger', () => {
    const next = neverCloses ? { number: 8 } : { isOver: true, now: AT + 60_000 };
    const [first, second] = [DISK, { ...DISK, ...next }].map((each) => read(body(each)).event);
    expect([second?.action, second?.id === first?.id]).toEqual(
      neverCloses ? ['trigger', false] : ['close', true],
    );
  });
});

it('closes the alert of a script that says resolved in place of ok', () => {
  expect(read({ alert_uid: 'b4', state: 'Resolved' }).event).toMatchObject({ action: 'close' });
});

it('prefers a mapping, and an id in the fields of OnCall', () => {
  const body = KNOWN_SENDERS.Pingdom.body({ ...DISK, isOver: true });
  const mapped = translated({ route: 'webhook', body }, { mapping: mapping({ id: 'own' }) });
  expect([mapped.event, read({ ...body, alert_uid: 'own' }).event]).toMatchObject([
    { action: 'trigger', id: 'own' },
    { action: 'trigger', id: 'own' },
  ]);
});

it("reads Datadog's title if the body has no link to the monitor", () => {
  const events = [
    '[Warn] Load',
    '[No data] Load',
    '[P1] [Triggered] Load',
    '[Recovered] Load',
    'Deployed',
  ].map((title) => read({ id: '5', event_type: 'metric_alert_monitor', org: {}, title }).event);
  expect(
    events.map((each) => [each?.action, each?.id, each?.annotations['sender_severity']]),
  ).toEqual([
    ['trigger', 'Load', 'warning'],
    ['trigger', 'Load', 'error'],
    ['trigger', 'Load', 'critical'],
    ['close', 'Load', undefined],
    ['trigger', '5', undefined],
  ]);
});

it('opens no alert for an acknowledgement in Checkmk, and reads the state of a host', () => {
  const host = { WHAT: 'HOST', HOSTNAME: 'db-1', HOSTSTATE: 'DOWN', NOTIFICATIONTYPE: 'PROBLEM' };
  expect(read(host).event).toMatchObject({ id: 'db-1', annotations: { summary: 'db-1 is DOWN' } });
  expect(read({ ...host, NOTIFICATIONTYPE: 'ACKNOWLEDGEMENT' })).toMatchObject({
    events: [],
    refusal: null,
  });
});

it("takes a service's state from a script that does not say whether it reports a host or a service", () => {
  const host = { NOTIFICATIONTYPE: 'PROBLEM', HOSTNAME: 'db-1', HOSTSTATE: 'UP' };
  expect(read({ ...host, SERVICEDESC: 'Disk', SERVICESTATE: 'CRITICAL' }).event).toMatchObject({
    action: 'trigger',
    annotations: { summary: 'Disk on db-1 is CRITICAL' },
  });
});

it.each([
  ['Backup failed', RULES.nowMs],
  ['Shop is down', 0],
])(
  'gives the title %j the start %i, because only a word of state promises a close',
  (title, at) => {
    expect(read({ title, state: 'alerting' }).event?.senderAt).toBe(at);
  },
);

it.each([
  ['Backup failed', 'Backup failed'],
  ['[Alerting] Backup', '[OK] Backup'],
  ['Down', 'Up'],
])("closes OnCall's alert %j without alert_uid by the title %j", (title, recovery) => {
  const { event } = read({ title, state: 'alerting' });
  expect(read({ title: recovery, state: 'ok' }).event).toMatchObject({
    action: 'close',
    id: event?.id,
  });
});

it.each([
  { host: 'db-1' },
  { title: 'Backup failed' },
  { title: 'General notification', message: 'A certificate expires', state: 'alerting' },
  { monitorID: '4', alertType: '3', alertDetails: 'A certificate expires' },
])('opens an alert for %j, and marks that its sender cannot close it', (body) => {
  expect(read(body).event).toMatchObject({ action: 'trigger', id: 'new-0', hasNewId: true });
});

it("ignores the unexpanded macros of a service in a notification about a host from Checkmk's Nagios core", () => {
  const host = { WHAT: 'HOST', HOSTNAME: 'db-1', HOSTSTATE: 'DOWN', NOTIFICATIONTYPE: 'PROBLEM' };
  const macros = { SERVICEDESC: '$SERVICEDESC$', SERVICESTATE: '$SERVICESTATE$' };
  expect(read({ ...host, ...macros }).event).toMatchObject({
    id: 'db-1',
    annotations: { summary: 'db-1 is DOWN' },
  });
});

it.each([
  [
    [{ metricName: 'Percentage CPU', metricValue: 97.5, threshold: '90' }],
    ': Percentage CPU is 97.5 (threshold 90)',
  ],
  [
    [
      { metricName: 'Requests', metricValue: 0, threshold: '1' },
      { searchQuery: 'Errors', metricValue: 12, threshold: '5' },
    ],
    ': Requests is 0 (threshold 1), the result is 12 (threshold 5)',
  ],
  [undefined, ''],
])("names Azure Monitor's metrics and their values in both schemas (%#)", (allOf, readings) => {
  const condition = { allOf };
  const essentials = {
    alertId: '1',
    alertRule: 'Load',
    monitorCondition: 'Fired',
    configurationItems: ['db-1'],
  };
  const context = { id: '1', name: 'Load', resourceName: 'db-1', condition };
  for (const data of [
    { essentials, alertContext: { condition } },
    { status: 'Activated', context },
  ]) {
    const { event, failures } = read({ schemaId: 'any', data });
    expect([event?.annotations['summary'], failures]).toEqual([`Load on db-1${readings}`, []]);
  }
});

it("closes the alert of Sentry's issue alert when the issue is resolved", () => {
  const { event } = read(KNOWN_SENDERS["Sentry's issue alert"].body(DISK));
  const resolved = KNOWN_SENDERS["Sentry's issue"].body({ ...DISK, isOver: true });
  expect(read(resolved).event).toMatchObject({ action: 'close', id: event?.id });
});

it.each([
  [AT / 1_000 + 0.25, 'issue/4', AT],
  [AT / 1_000, 'issue/4', AT],
  [undefined, 'e1', 0],
])('gives an event that Sentry has received at %s the id %s', (received, id, senderAt) => {
  const data = { event: { event_id: 'e1', issue_id: '4', title: 'TypeError', received } };
  expect(read({ action: 'triggered', data })).toMatchObject({
    event: { id, senderAt },
    failures: [],
  });
});

it.each(['created', 'deleted'])("opens no alert when Sentry's integration is %s", (action) => {
  const installation = { uuid: 'i1' };
  const data = { installation: { ...installation, app: { slug: 'tocsin' }, status: 'installed' } };
  expect(read({ action, data, installation })).toMatchObject({ events: [], refusal: null });
});
