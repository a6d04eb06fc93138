/** Alerts that reach nobody: in their details, in `tocsin status` and in the metrics. */

import { describe, expect, it } from 'vitest';
import { status } from '../../../../../src/io/cli/client/status.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type { AlertDetails } from '../../../../../src/io/service/api/alert-details.ts';
import type { ReachingNobody } from '../../../../../src/io/service/api/status.ts';
import { override } from '../../../../support/schedules.ts';
import { Captured } from '../../../cli/recording.ts';
import { NOON, openHarness, type ApiHarness } from '../harness.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:9/'}]";

type LabelSet = Readonly<Record<string, string>>;

async function open(text: string, ...alerts: readonly LabelSet[]): Promise<ApiHarness> {
  const read = readConfig(text, { file: 'c.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const harness = await openHarness();
  harness.node.fold([{ kind: 'config', ...read.command }]);
  const posted = alerts.map((labels) => ({ labels }));
  if (posted.length > 0) await harness.post('/api/v2/alerts', posted);
  return harness;
}

async function detailsOf(harness: ApiHarness, query = ''): Promise<readonly AlertDetails[]> {
  return (await harness.get(`/tocsin/v1/alerts/details${query}`)).json() as readonly AlertDetails[];
}

async function summaryOf(harness: ApiHarness): Promise<ReachingNobody | undefined> {
  const answer = await harness.get('/tocsin/v1/attention');
  return (answer.json() as { reachingNobody?: ReachingNobody }).reachingNobody;
}

/** Returns what the row of the only alert says, after checking that the summary agrees with it. */
async function verdictOf(harness: ApiHarness): Promise<'reached' | 'dropped' | 'lost'> {
  const rows = await detailsOf(harness);
  expect(rows).toHaveLength(1);
  const found = rows[0]?.reachesNobody;
  expect((await summaryOf(harness))?.count).toBe(found?.isOnPurpose === false ? 1 : undefined);
  if (found === undefined) return 'reached';
  return found.isOnPurpose ? 'dropped' : 'lost';
}

/** The shape of kube-prometheus' file, in which no receiver has an integration yet. */
const KUBE_PROMETHEUS = `route:
  receiver: Default
  routes:
    - {matchers: [alertname = Watchdog], receiver: Watchdog}
    - {matchers: [alertname = InfoInhibitor], receiver: 'null'}
    - {matchers: [severity = critical], receiver: Critical}
receivers: [{name: Default}, {name: Watchdog}, {name: Critical}, {name: 'null'}]`;

const NULL_ROOT = `route:
  receiver: 'null'
  routes:
    - {matchers: ['alertname =~ "Watchdog|KubeProxyDown"'], receiver: 'null'}
    - {matchers: [env = dev], receiver: 'null'}
    - {matchers: [team = db], routes: [{matchers: [severity = page], receiver: chat}]}
receivers: [{name: 'null'}, {name: chat, ${HOOK}}]`;

/** Returns a file that routes the alerts which match to a receiver without integrations. */
const routed = (matcher: string, receiver: string): string =>
  `route: {receiver: main, routes: [{matchers: ['${matcher}'], receiver: '${receiver}'}]}
receivers: [{name: main, ${HOOK}}, {name: '${receiver}'}]`;

describe('a route to a receiver without integrations', () => {
  it.each([
    ['Watchdog', 'none', 'dropped'],
    ['InfoInhibitor', 'none', 'dropped'],
    ['CPUThrottlingHigh', 'info', 'dropped'],
    ['KubePodCrashLooping', 'warning', 'lost'],
    ['KubeAPIDown', 'critical', 'lost'],
  ])('in the file of kube-prometheus, %s (%s) is %s', async (alertname, severity, verdict) => {
    expect(await verdictOf(await open(KUBE_PROMETHEUS, { alertname, severity }))).toBe(verdict);
  });

  it.each([
    [{ alertname: 'Watchdog', severity: 'critical' }, 'dropped'],
    [{ alertname: 'A', severity: 'warning' }, 'dropped'],
    [{ alertname: 'KubeProxyDown', severity: 'critical' }, 'dropped'],
    [{ alertname: 'A', severity: 'critical', env: 'dev' }, 'dropped'],
    [{ alertname: 'A', severity: 'critical' }, 'lost'],
    [{ alertname: 'A', severity: 'critical', team: 'db' }, 'lost'],
    [{ alertname: 'A', severity: 'page', team: 'db' }, 'reached'],
  ])('below a root receiver "null", %j is %s', async (labels, verdict) => {
    expect(await verdictOf(await open(NULL_ROOT, labels))).toBe(verdict);
  });

  it.each([
    ['blackhole', 'env=dev', 'critical', 'dropped'],
    ['/dev/null', 'env=dev', 'critical', 'dropped'],
    ['monitoring/team-a/null', 'env=dev', 'critical', 'dropped'],
    ['DoNothing', 'env=dev', 'critical', 'dropped'],
    ['dropbox', 'env=dev', 'warning', 'lost'],
    ['attic', 'alertname=A', 'warning', 'dropped'],
    ['attic', 'alertname=A', 'critical', 'lost'],
    ['attic', 'alertname!=B', 'warning', 'lost'],
    ['pager', 'alertname=A', 'warning', 'lost'],
    ['db-team', 'env=dev', 'info', 'lost'],
  ])('to %s by %s, an alert of severity %s is %s', async (receiver, matcher, severity, verdict) => {
    const harness = await open(routed(matcher, receiver), { alertname: 'A', env: 'dev', severity });
    expect(await verdictOf(harness)).toBe(verdict);
  });

  it.each([
    ['CPUThrottlingHigh', true],
    ['Watchdog', undefined],
  ])('says whether %s is dropped only because no route matches', async (alertname, expected) => {
    const [row] = await detailsOf(await open(KUBE_PROMETHEUS, { alertname, severity: 'info' }));
    expect(row?.reachesNobody?.matchesNoRoute).toBe(expected);
  });

  it('loses no alert that another route delivers', async () => {
    const text = `route: {receiver: team, routes: [{continue: true}, {receiver: top}]}
receivers: [{name: team}, {name: top, ${HOOK}}]`;
    expect(await verdictOf(await open(text, { alertname: 'A' }))).toBe('reached');
  });

  it('counts an alert once, and is not excused by a second route that drops it', async () => {
    const text = `route: {receiver: team, routes: [{receiver: void, continue: true}, {receiver: team}]}
receivers: [{name: team}, {name: void}]`;
    expect(await verdictOf(await open(text, { alertname: 'A' }))).toBe('lost');
  });

  it('loses the alert of a check, although the own route of a check selects by name', async () => {
    const harness = await open(`route: {receiver: main}
receivers: [{name: main, ${HOOK}}, {name: attic}]
checks: [{name: Hot, series: a, above: 1, routes: [{receiver: attic}]}]`);
    await harness.post('/tocsin/v1/observations', 'a 2');
    expect(await verdictOf(harness)).toBe('lost');
    expect(await summaryOf(harness)).toMatchObject({
      source: { kind: 'checks', name: 'Hot' },
      matchers: null,
    });
  });

  it('says nothing of an alert that is silenced, inhibited or resolved', async () => {
    const text = `${KUBE_PROMETHEUS}
inhibit_rules: [{source_matchers: [alertname = Watchdog], target_matchers: [alertname = B]}]`;
    const harness = await open(text, { alertname: 'A' }, { alertname: 'B' }, { alertname: 'C' });
    expect(await summaryOf(harness)).toMatchObject({ count: 3 });
    const [startsAt, endsAt] = [NOON, NOON + 60_000].map((at) => new Date(at).toISOString());
    const matchers = [{ name: 'alertname', value: 'A', isRegex: false }];
    await harness.post('/api/v2/silences', {
      matchers,
      startsAt,
      endsAt,
      createdBy: 'a',
      comment: 'c',
    });
    harness.clock.advance(1_000);
    await harness.post('/api/v2/alerts', [
      { labels: { alertname: 'Watchdog' } },
      { labels: { alertname: 'C' }, startsAt, endsAt: startsAt },
    ]);
    expect(await summaryOf(harness)).toBeUndefined();
    expect(await detailsOf(harness, '?reachesNobody=true')).toEqual([]);
  });
});

describe('a route with a policy', () => {
  const withPolicy = (policy: string): string => `route: {receiver: 'null', escalation: ops}
receivers: [{name: 'null'}, {name: room}]
people:
  - {name: ana, webhook_configs: [{url: 'http://127.0.0.1:9/', urgency: high}]}
  - {name: ben, ${HOOK}}
schedules: [{name: later, rotations: [{people: [ana], start: '2090-01-02T09:00', shift: 1w}]}]
escalations: [{name: ops, ${policy}}]`;

  it.each([
    ['steps: [{notify: [room], wait: 5m}, {notify: [ana]}]', 'reached'],
    ['steps: [{notify: [later]}]', 'lost'],
    ['steps: [{notify: [later], wait: 5m}, {notify: [ben]}]', 'reached'],
    ['steps: [{notify: [room]}]', 'lost'],
    ['urgency: low, steps: [{notify: [later]}]', 'lost'],
  ])('with %s, an alert is %s', async (policy, verdict) => {
    expect(await verdictOf(await open(withPolicy(policy), { alertname: 'A' }))).toBe(verdict);
  });

  it('reaches nobody while nobody is on call, in the summary, the filter and the gauge', async () => {
    const harness = await open(withPolicy('steps: [{notify: [later]}]'), { severity: 'critical' });
    expect(await summaryOf(harness)).toMatchObject({
      policy: 'ops',
      emptySchedule: 'later',
      matchers: null,
    });
    expect(await detailsOf(harness, '?reachesNobody=true')).toMatchObject([
      { receiversWithoutChannel: ['null'] },
    ]);
    expect((await harness.get('/metrics')).text).toContain('\ntocsin_alerts_reaching_nobody 1\n');
    harness.node.fold([{ ...override('o1', 'ben', NOON, NOON + 60_000), schedule: 'later' }]);
    expect(await verdictOf(harness)).toBe('reached');
  });

  it('needs nobody on call for an alert that is acknowledged, or that a channel gets', async () => {
    const text = withPolicy('steps: [{notify: [later]}]');
    const acked = await open(text, { alertname: 'A' });
    await acked.post('/tocsin/v1/acks', { filter: '{alertname="A"}', author: 'ben' });
    expect(await verdictOf(acked)).toBe('reached');
    const withChannel = text.replace("{name: 'null'}", `{name: 'null', ${HOOK}}`);
    expect(await verdictOf(await open(withChannel, { alertname: 'A' }))).toBe('reached');
  });

  it('reaches the person of an override', async () => {
    const harness = await open(withPolicy('urgency: low, steps: [{notify: [later]}]'), { a: 'b' });
    harness.node.fold([{ ...override('o1', 'ben', NOON, NOON + 60_000), schedule: 'later' }]);
    expect(await verdictOf(harness)).toBe('reached');
  });

  it.each([
    ['ana', 'reached'],
    ['ops', 'lost'],
  ])('a page by hand to %s is %s', async (to, verdict) => {
    const harness = await open(withPolicy('steps: [{notify: [room]}]'));
    await harness.post('/tocsin/v1/pages', { to, summary: 'help', author: 'ben' });
    expect(await verdictOf(harness)).toBe(verdict);
  });
});

describe('the alerts that reach nobody', () => {
  const ALERTS = [
    { alertname: 'Watchdog', severity: 'none' },
    { alertname: 'Busy', severity: 'warning' },
    { alertname: 'Down', severity: 'critical', host: 'a' },
    { alertname: 'Down', severity: 'critical', host: 'b' },
  ];

  async function printedStatus({
    url,
  }: ApiHarness): Promise<readonly [exitCode: number, text: string]> {
    const io = { stdout: new Captured(), stderr: new Captured() };
    const code = await status({ url, timeout: 60_000, output: 'table' }, io);
    return [code, io.stdout.text + io.stderr.text];
  }

  it('are counted, and named with the most urgent first', async () => {
    const harness = await open(KUBE_PROMETHEUS, ...ALERTS);
    expect(await summaryOf(harness)).toEqual({
      count: 3,
      alerts: { count: 2, names: ['Down', 'Busy'] },
      receiver: 'Critical',
      policy: null,
      source: null,
      hasCritical: true,
      matchers: '{severity="critical"}',
    });
    expect(await detailsOf(harness, '?reachesNobody=true')).toHaveLength(3);
    expect((await harness.get('/tocsin/v1/alerts/details?reachesNobody=maybe')).status).toBe(400);
    expect((await harness.get('/metrics')).text).toContain('\ntocsin_alerts_reaching_nobody 3\n');
    expect((await harness.get('/status')).text).toContain('3 alerts reach nobody.');
  });

  it('get a proposed subscription that leaves the alerts of other routes alone', async () => {
    const harness = await open(routed('team=db', 'db'), { team: 'db', severity: 'critical' });
    expect(await summaryOf(harness)).toMatchObject({
      matchers: '{team="db", severity="critical"}',
    });
  });

  it('get a proposed subscription that takes only what another subscription leaves out', async () => {
    const harness = await open('route: {receiver: db}\nreceivers: [{name: db}]', {
      team: 'db',
      severity: 'critical',
    });
    const body = JSON.stringify({
      matchers: ['severity="critical"', 'team!="db"'],
      receiver: 'db',
    });
    await harness.request('/tocsin/v1/definitions/subscriptions/most', { method: 'PUT', body });
    expect(await summaryOf(harness)).toMatchObject({
      matchers: '{severity="critical", team="db"}',
    });
  });

  it.each([
    ['chat', 'reached'],
    ['ignore', 'dropped'],
    ['team', 'lost'],
  ])('with a subscription to %s, are %s at once', async (receiver, verdict) => {
    const receivers = `[{name: team}, {name: ignore}, {name: chat, ${HOOK}}]`;
    const harness = await open(`route: {receiver: team}\nreceivers: ${receivers}`, ALERTS[2] ?? {});
    const body = JSON.stringify({ matchers: [(await summaryOf(harness))?.matchers], receiver });
    const path = '/tocsin/v1/definitions/subscriptions/critical';
    expect((await harness.request(path, { method: 'PUT', body })).status).toBe(201);
    expect(await verdictOf(harness)).toBe(verdict);
  });

  it('come first in tocsin status, whose exit code stays 0', async () => {
    expect(await printedStatus(await open(KUBE_PROMETHEUS, ...ALERTS))).toEqual([
      0,
      expect.stringMatching(/^3 alerts reach nobody: Down, Busy\n.*Critical has no channel/),
    ]);
  });

  it('are named as no longer reported after they have expired, unlike alerts that have recovered', async () => {
    const harness = await open(KUBE_PROMETHEUS, { alertname: 'Down' }, { alertname: 'Well' });
    harness.clock.advance(1_000);
    const endsAt = new Date(harness.clock.now()).toISOString();
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'Well' }, endsAt }]);
    harness.clock.advance(6 * 60_000);
    harness.node.fold([{ kind: 'clock' }]);
    const [, text] = await printedStatus(harness);
    expect(text).toContain('1 alert is no longer reported by its sender: Down\n');
    expect((await harness.get('/status')).text).toContain('1 alert is no longer reported');
  });

  it('do not include Watchdog, so that tocsin status stays calm', async () => {
    const [, text] = await printedStatus(await open(KUBE_PROMETHEUS, ...ALERTS.slice(0, 1)));
    expect(text).not.toContain('nobody');
  });
});
