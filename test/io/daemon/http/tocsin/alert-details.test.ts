/** `GET /tocsin/v1/alerts/details`, and the failing integrations in `GET /tocsin/v1/attention`. */

import { expect, it } from 'vitest';
import type { Config } from '../../../../../src/commands/config/config.ts';
import type { Outcome } from '../../../../../src/commands/notifications/delivery.ts';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import type { AlertDetails } from '../../../../../src/io/service/api/alert-details.ts';
import { status } from '../../../../../src/io/cli/client/status.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { failureReason } from '../../../../../src/io/base/lib/text/failure-text.ts';
import { entries } from '../../../../../src/projections/state/store/table.ts';
import { Captured } from '../../../cli/recording.ts';
import { override } from '../../../../support/schedules.ts';
import { NOON, openDesk, type Desk } from '../harness.ts';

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

async function fire(desk: Desk, alertname: string): Promise<void> {
  await desk.post('/api/v2/alerts', [{ labels: { alertname } }]);
  desk.node.decide();
}

/** Ends an attempt of the notification that is owed for the alert. */
function attempt(desk: Desk, alertname: string, result: Outcome['result'], status: number): void {
  const found = [...entries(desk.node.view().state.notifications)].find(
    ([, row]) => row.status === 'owed' && row.groupLabels.includes(alertname),
  );
  const about = { notification: found?.[0] ?? '', try: (found?.[1].tries ?? 0) + 1 };
  desk.node.fold([{ kind: 'attempt', ...about, node: 'n1' }]);
  desk.node.fold([{ kind: 'outcome', ...about, result, status, detail: 'busy', tookMs: 1 }]);
}

async function detailsOf(desk: Desk, alertname: string): Promise<AlertDetails | undefined> {
  const answer = await desk.get(`/tocsin/v1/alerts/details?filter=alertname%3D${alertname}`);
  return (answer.json() as readonly AlertDetails[])[0];
}

it('says why the job of a heartbeat has failed', async () => {
  const desk = await openDesk(
    {},
    configOf(`${PLAIN}\nheartbeats: [{name: backup, interval: 1d, grace: 1h}]`),
  );
  await desk.post('/ping/backup/fail', 'disk full');
  expect(await detailsOf(desk, 'backup')).toMatchObject({ job: 'backup failed: disk full' });
});

it('has the newest value of a check, and no value for a pushed alert', async () => {
  const desk = await openDesk({}, configOf(PLAIN));
  for (const value of [95, 97.31234])
    await desk.post('/tocsin/v1/observations', [{ series: 'servers.a.cpu', value }]);
  await fire(desk, 'A');
  expect(await detailsOf(desk, 'HighCpu')).toMatchObject({
    value: 97.31234,
    breach: 'Value 97.31 is above the threshold 90',
  });
  const pushed = fingerprint(['alertname', 'A']);
  expect((await desk.get(`/tocsin/v1/alerts/details?fingerprint=${pushed}`)).json()).toEqual([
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
  const desk = await openDesk({}, configOf(PLAIN));
  await fire(desk, 'Delivered');
  attempt(desk, 'Delivered', 'delivered', 200);
  await fire(desk, 'A');
  attempt(desk, 'A', 'retry', 503);
  desk.clock.advance(MINUTE);
  attempt(desk, 'A', 'retry', 503);
  const failing = [
    { integration: 'team/webhook[0]', receiver: 'team', failingSince: time(0), reason: '503' },
  ];
  expect((await detailsOf(desk, 'A'))?.failing).toEqual(failing);
  expect((await detailsOf(desk, 'Delivered'))?.failing).toEqual([]);
  expect((await desk.get('/tocsin/v1/attention')).json()).toMatchObject({
    failingIntegrations: { count: 1, first: failing },
  });
  desk.clock.advance(MINUTE);
  attempt(desk, 'A', 'delivered', 200);
  expect((await detailsOf(desk, 'A'))?.failing).toEqual([]);
  expect((await desk.get('/tocsin/v1/attention')).text).not.toContain('failingIntegrations');
});

it('keeps showing a rejection although the receiver accepts other alerts', async () => {
  const desk = await openDesk({}, configOf(PLAIN));
  await fire(desk, 'A');
  attempt(desk, 'A', 'rejected', 400);
  await fire(desk, 'B');
  expect((await detailsOf(desk, 'B'))?.failing).toEqual([]);
  attempt(desk, 'B', 'delivered', 200);
  expect((await detailsOf(desk, 'A'))?.failing).toMatchObject([{ reason: '400' }]);
});

it('names the person who will be on call at the next step, until somebody acknowledges', async () => {
  const desk = await openDesk(
    {},
    configOf(`route: {receiver: team, escalation: ops, group_wait: 0s}
receivers: [{name: team}]
people: [{name: ana, ${HOOK}}, {name: ben, ${HOOK}}, {name: cy, ${HOOK}}]
schedules:
  - {name: second, rotations: [{people: [ben, cy], start: 2024-03-04T12:05, shift: 1d}]}
escalations: [{name: ops, steps: [{notify: [ana], wait: 10m}, {notify: [second], wait: 10m}]}]`),
  );
  await fire(desk, 'A');
  const first = { name: 'ops', round: 1, step: 1, nextAt: time(10 * MINUTE), next: ['cy'] };
  expect((await detailsOf(desk, 'A'))?.escalation).toEqual({ ...first, paging: ['ana'] });
  const paging = async (name: string): Promise<unknown> =>
    (await desk.get(`/tocsin/v1/alerts/details?paging=${name}`)).json();
  expect(await paging('Ana')).toHaveLength(1);
  expect(await paging('cy')).toEqual([]);
  desk.clock.advance(10 * MINUTE);
  desk.node.decide();
  expect((await detailsOf(desk, 'A'))?.escalation).toMatchObject({ step: 2, next: ['ana'] });
  await desk.post('/tocsin/v1/acks', { filter: '{alertname="A"}', author: 'cy' });
  expect(await paging('ana')).toEqual([]);
  expect((await detailsOf(desk, 'A'))?.escalation).toBeNull();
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
  const desk = await openDesk({}, configOf(UNSTAFFED));
  await fire(desk, 'A');
  expect(await detailsOf(desk, 'A')).toMatchObject({ unstaffed: 'ops', escalation: null });
  desk.clock.advance(1_000);
  const cover = { ...override('o1', 'ana', NOON, NOON + 60 * MINUTE), schedule: 'later' };
  desk.node.fold([cover]);
  desk.node.decide();
  expect(await detailsOf(desk, 'A')).toMatchObject({ unstaffed: null, escalation: { step: 1 } });
});

it('says that nobody is on call any more, if the last shift ends during an escalation', async () => {
  const desk = await openDesk({}, configOf(UNSTAFFED));
  desk.node.fold([{ ...override('o1', 'ana', NOON, NOON + MINUTE), schedule: 'later' }]);
  await fire(desk, 'A');
  expect(await detailsOf(desk, 'A')).toMatchObject({ unstaffed: null });
  desk.clock.advance(61_000);
  desk.node.decide();
  expect(await detailsOf(desk, 'A')).toMatchObject({ unstaffed: 'ops', escalation: { step: 1 } });
  expect((await desk.request('/tocsin/v1/status', {})).text).toContain('unstaffedPolicies');
});

it('tocsin status begins with the alerts for which nobody is on call, unless they are acknowledged', async () => {
  const desk = await openDesk({}, configOf(UNSTAFFED));
  const printed = async (format: 'table' | 'json' = 'table'): Promise<string> => {
    const io = { stdout: new Captured(), stderr: new Captured() };
    await status({ url: desk.url, timeout: 60_000, output: format }, io);
    return io.stdout.text;
  };
  const acknowledge = (alertname: string) =>
    desk.post('/tocsin/v1/acks', {
      alerts: [fingerprint(['alertname', alertname])],
      author: 'ana',
    });
  await fire(desk, 'B');
  await fire(desk, 'A');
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
