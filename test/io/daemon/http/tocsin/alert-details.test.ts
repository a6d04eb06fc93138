/** `GET /tocsin/v1/alerts/details`, and the failing integrations in `GET /tocsin/v1/attention`. */

import { expect, it } from 'vitest';
import type { Config } from '../../../../../src/commands/config/config.ts';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import type { Outcome } from '../../../../../src/commands/notifications/delivery.ts';
import { failureReason } from '../../../../../src/io/base/lib/text/failure-text.ts';
import { status } from '../../../../../src/io/cli/client/status.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type { AlertDetails } from '../../../../../src/io/service/api/alert-details.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { override } from '../../../../support/schedules.ts';
import { Captured } from '../../../cli/recording.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const MINUTE = 60_000;
const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:9/'}]";
const time = (afterMs: number): string => new Date(NOON + afterMs).toISOString();

function configOf(text: string): Config {
  const read = readConfig(`global: {resolve_timeout: 9h}\n${text}`, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command.config;
}

const PLAIN = `route: {receiver: team, group_by: [alertname], group_wait: 0s}
receivers: [{name: team, ${HOOK}}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]`;

async function fire(harness: ApiHarness, alertname: string): Promise<void> {
  await harness.post('/api/v2/alerts', [{ labels: { alertname } }]);
  harness.node.decide();
}

/** Ends an attempt of the notification that is owed for the alert. */
function attempt(
  harness: ApiHarness,
  alertname: string,
  result: Outcome['result'],
  status: number,
): void {
  const found = [...entries(harness.node.view().state.notifications)].find(
    ([, row]) => row.status === 'owed' && row.groupLabels.includes(alertname),
  );
  const about = { notification: found?.[0] ?? '', try: (found?.[1].tries ?? 0) + 1 };
  harness.node.fold([{ kind: 'attempt', ...about, node: 'n1' }]);
  harness.node.fold([{ kind: 'outcome', ...about, result, status, detail: 'busy', tookMs: 1 }]);
}

async function detailsOf(
  harness: ApiHarness,
  alertname: string,
): Promise<AlertDetails | undefined> {
  const answer = await harness.get(`/tocsin/v1/alerts/details?filter=alertname%3D${alertname}`);
  return (answer.json() as readonly AlertDetails[])[0];
}

it('says why the job of a heartbeat has failed', async () => {
  const harness = await openHarness(
    {},
    configOf(`${PLAIN}\nheartbeats: [{name: backup, interval: 1d, grace: 1h}]`),
  );
  await harness.post('/ping/backup/fail', 'disk full');
  expect(await detailsOf(harness, 'backup')).toMatchObject({ job: 'backup failed: disk full' });
});

it('has the newest value of a check, and no value for a pushed alert', async () => {
  const harness = await openHarness({}, configOf(PLAIN));
  for (const value of [95, 97.31234])
    await harness.post('/tocsin/v1/observations', [{ series: 'servers.a.cpu', value }]);
  await fire(harness, 'A');
  expect(await detailsOf(harness, 'HighCpu')).toMatchObject({
    value: 97.31234,
    breach: 'Value 97.31 is above the threshold 90',
  });
  const pushed = fingerprint(['alertname', 'A']);
  expect((await harness.get(`/tocsin/v1/alerts/details?fingerprint=${pushed}`)).json()).toEqual([
    {
      fingerprint: pushed,
      value: null,
      breach: null,
      failing: [],
      escalation: null,
      unstaffed: null,
      acknowledgedBy: null,
    },
  ]);
});

it('says that a delivery fails from the first failed attempt until it succeeds', async () => {
  const harness = await openHarness({}, configOf(PLAIN));
  await fire(harness, 'Delivered');
  attempt(harness, 'Delivered', 'delivered', 200);
  await fire(harness, 'A');
  attempt(harness, 'A', 'retry', 503);
  harness.clock.advance(MINUTE);
  attempt(harness, 'A', 'retry', 503);
  const failing = [
    { integration: 'team/webhook[0]', receiver: 'team', failingSince: time(0), reason: '503' },
  ];
  expect((await detailsOf(harness, 'A'))?.failing).toEqual(failing);
  expect((await detailsOf(harness, 'Delivered'))?.failing).toEqual([]);
  expect((await harness.get('/tocsin/v1/attention')).json()).toMatchObject({
    failingIntegrations: { count: 1, first: failing },
  });
  harness.clock.advance(MINUTE);
  attempt(harness, 'A', 'delivered', 200);
  expect((await detailsOf(harness, 'A'))?.failing).toEqual([]);
  expect((await harness.get('/tocsin/v1/attention')).text).not.toContain('failingIntegrations');
});

it('keeps showing a rejection although the receiver accepts other alerts', async () => {
  const harness = await openHarness({}, configOf(PLAIN));
  await fire(harness, 'A');
  attempt(harness, 'A', 'rejected', 400);
  await fire(harness, 'B');
  expect((await detailsOf(harness, 'B'))?.failing).toEqual([]);
  attempt(harness, 'B', 'delivered', 200);
  expect((await detailsOf(harness, 'A'))?.failing).toMatchObject([{ reason: '400' }]);
});

it('names the person who will be on call at the next step, until somebody acknowledges', async () => {
  const harness = await openHarness(
    {},
    configOf(`route: {receiver: team, escalation: ops, group_wait: 0s}
receivers: [{name: team}]
people: [{name: ana, ${HOOK}}, {name: ben, ${HOOK}}, {name: cy, ${HOOK}}]
schedules:
  - {name: second, rotations: [{people: [ben, cy], start: 2024-03-04T12:05, shift: 1d}]}
escalations: [{name: ops, steps: [{notify: [ana], wait: 10m}, {notify: [second], wait: 10m}]}]`),
  );
  await fire(harness, 'A');
  const first = { name: 'ops', round: 1, step: 1, nextAt: time(10 * MINUTE), next: ['cy'] };
  expect((await detailsOf(harness, 'A'))?.escalation).toEqual({ ...first, paging: ['ana'] });
  const paging = async (name: string): Promise<unknown> =>
    (await harness.get(`/tocsin/v1/alerts/details?paging=${name}`)).json();
  expect(await paging('Ana')).toHaveLength(1);
  expect(await paging('cy')).toEqual([]);
  harness.clock.advance(10 * MINUTE);
  harness.node.decide();
  expect((await detailsOf(harness, 'A'))?.escalation).toMatchObject({ step: 2, next: ['ana'] });
  await harness.post('/tocsin/v1/acks', { filter: '{alertname="A"}', author: 'cy' });
  expect(await paging('ana')).toEqual([]);
  expect((await detailsOf(harness, 'A'))?.escalation).toBeNull();
});

it.each([
  ['retry 503: busy', '503'],
  ['retry: connection refused', 'connection refused'],
  ['rejected 200: channel_not_found', 'channel_not_found'],
  ['unknown', 'no answer'],
])('shortens the result "%s" to "%s"', (result, reason) => {
  expect(failureReason(result)).toBe(reason);
});

const UNSTAFFED = `route: {receiver: team, group_by: ['...'], group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, ${HOOK}}]
schedules: [{name: later, rotations: [{people: [ana], start: '2090-01-02T09:00', shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [later]}]}]`;

it('says that nobody is on call, until an override starts the escalation at once', async () => {
  const harness = await openHarness({}, configOf(UNSTAFFED));
  await fire(harness, 'A');
  expect(await detailsOf(harness, 'A')).toMatchObject({ unstaffed: 'ops', escalation: null });
  harness.clock.advance(1_000);
  const cover = { ...override('o1', 'ana', NOON, NOON + 60 * MINUTE), schedule: 'later' };
  harness.node.fold([cover]);
  harness.node.decide();
  expect(await detailsOf(harness, 'A')).toMatchObject({ unstaffed: null, escalation: { step: 1 } });
});

it('says that nobody is on call any more, if the last shift ends during an escalation', async () => {
  const harness = await openHarness({}, configOf(UNSTAFFED));
  harness.node.fold([{ ...override('o1', 'ana', NOON, NOON + MINUTE), schedule: 'later' }]);
  await fire(harness, 'A');
  expect(await detailsOf(harness, 'A')).toMatchObject({ unstaffed: null });
  harness.clock.advance(61_000);
  harness.node.decide();
  expect(await detailsOf(harness, 'A')).toMatchObject({
    unstaffed: 'ops',
    escalation: { step: 1 },
  });
  expect((await harness.request('/tocsin/v1/status', {})).text).toContain('unstaffedPolicies');
});

it('tocsin status begins with the alerts for which nobody is on call, unless they are acknowledged', async () => {
  const harness = await openHarness({}, configOf(UNSTAFFED));
  const printed = async (format: 'table' | 'json' = 'table'): Promise<string> => {
    const io = { stdout: new Captured(), stderr: new Captured() };
    await status({ url: harness.url, timeout: 60_000, output: format }, io);
    return io.stdout.text;
  };
  const acknowledge = (alertname: string) =>
    harness.post('/tocsin/v1/acks', {
      alerts: [fingerprint(['alertname', alertname])],
      author: 'ana',
    });
  await fire(harness, 'B');
  await fire(harness, 'A');
  expect(await printed()).toMatch(
    /^nobody is on call in the policy ops, so these alerts do not escalate: A, B\n.*override/,
  );

  await acknowledge('A');
  expect(JSON.parse(await printed('json'))).toMatchObject({
    attention: { unstaffedPolicies: [{ policy: 'ops', alerts: { count: 1, names: ['B'] } }] },
  });
  await acknowledge('B');
  expect(await printed()).not.toContain('nobody is on call');
});
