/** Rules through faults of the real Prometheus, beside two Prometheus that push to Alertmanager. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { ExplanationAnswer } from '../../../../src/io/service/api/notifications.ts';
import type { RulesAnswer } from '../../../../src/io/service/api/rules.ts';
import { startAlertmanager } from '../../../io/daemon/http/alertmanager/oracle.ts';
import { freePort } from '../../../support/ports.ts';
import { startPrometheus } from '../../../support/servers.ts';
import { hasTool } from '../../../support/tools.ts';
import { configFile, Receiver, scratch, start, tocsin, until, type Daemon } from '../program.ts';

const hasTools = hasTool('prometheus') && hasTool('prometheus-alertmanager');

const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
const targets = (address: string): string => `static_configs: [{targets: ['${address}']}]`;

const routing = ({ url }: Receiver): string => `
route:
  receiver: team
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  routes: [{matchers: [alertname=Watchdog], repeat_interval: 2s}]
receivers: [{name: team, webhook_configs: [{url: '${url}'}]}]
`;

/** The status of each notification about an alert. */
const statuses = ({ notifications }: Receiver, name: string): readonly string[] =>
  notifications
    .filter(({ groupLabels }) => groupLabels['alertname'] === name)
    .map(({ status }) => status);

const rulesOf = async (daemon: Daemon) =>
  ((await daemon.getWhenReady('/tocsin/v1/rules')) as RulesAnswer).data.groups.flatMap(
    ({ rules }) => rules,
  );

/** Only a Prometheus that saw the crash has `Crashed`. */
const RULES = `groups:
- name: all
  interval: 2s
  rules:
  - {alert: Watchdog, expr: vector(1)}
  - {alert: Crashed, expr: 'max_over_time(crashed[1h]) > 0'}
  - {alert: Full, expr: full > 0, for: 4s}
  - {alert: Slow, expr: slow > 0}
`;

it.runIf(hasTools)(
  'one Prometheus comes back empty, then both die',
  { timeout: 300_000 },
  async () => {
    const metrics = { crashed: 1, full: 1, slow: 1 };
    const exporter = createServer((_, response) => {
      // A sample with a time of its own does not become stale when a scrape fails.
      response.end(
        Object.entries(metrics)
          .map(([name, value]) => `${name} ${value} ${Date.now()}\n`)
          .join(''),
      );
    });
    await once(exporter.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => exporter.close().closeAllConnections());
    const folder = await scratch();
    const theirs = await Receiver.listen();
    const ours = await Receiver.listen();
    const a = await freeAddress();
    const b = await freeAddress();
    await writeFile(`${folder}/rules.yml`, RULES);
    const alertmanager = await startAlertmanager(routing(theirs));
    if (alertmanager === null) throw new Error('Alertmanager did not start');
    const config = `rule_files: ['${folder}/rules.yml']
scrape_configs: [{job_name: host, ${targets(`127.0.0.1:${(exporter.address() as AddressInfo).port}`)}}]
alerting: {alertmanagers: [{${targets(alertmanager)}}]}`;
    let killA = await startPrometheus(a, config);
    const killB = await startPrometheus(b, config);
    const monitors = `monitors: [{name: prom, prometheus: {url: ['http://${a}', 'http://${b}'], rule_files: [rules.yml]}}]`;
    const options = {
      config: await configFile(folder, routing(ours) + monitors),
      dataDir: `${folder}/data`,
    };
    const daemon = await start(options);
    const ledger = (receiver: Receiver) =>
      ['Crashed', 'Full', 'Slow'].map((name) => statuses(receiver, name).join());
    const bothHave = async (...expected: readonly string[]): Promise<void> => {
      await expect.poll(() => [ledger(theirs), ledger(ours)]).toEqual([expected, expected]);
    };
    /** Whether the Prometheus at this address has evaluated a rule to this state. */
    const has = async (address: string, name: string, state: string): Promise<boolean> => {
      const answer = await fetch(`http://${address}/api/v1/rules`)
        .then((each) => each.json())
        .catch(() => null);
      const rules = (answer as RulesAnswer | null)?.data.groups[0]?.rules ?? [];
      return rules.some((rule) => rule.name === name && rule.state === state);
    };
    await bothHave('firing', 'firing', 'firing');
    await until(() => has(b, 'Full', 'firing'));

    metrics.crashed = 0;
    await killA();
    await until(async () =>
      (await rulesOf(daemon)).every(({ failingReplicas }) => failingReplicas === 1),
    );
    killA = await startPrometheus(a, config);
    await until(() => has(a, 'Full', 'firing'));
    expect(await has(a, 'Crashed', 'inactive')).toBe(true);
    metrics.slow = 0;
    await bothHave('firing', 'firing', 'firing,resolved');

    await Promise.all([killA(), killB()]);
    const reasonOfWatchdog = async () => {
      const path = '/tocsin/v1/explain?alert=alertname%3DWatchdog';
      const { alerts } = (await daemon.getWhenReady(path)) as ExplanationAnswer;
      return alerts[0]?.groups[0]?.last?.verdicts[0]?.reason;
    };
    await expect.poll(reasonOfWatchdog).toBe('every alert is stale or acknowledged');
    await expect.poll(() => statuses(theirs, 'Watchdog').at(-1)).toBe('resolved');
    const heartbeats = [theirs, ours].map((receiver) => statuses(receiver, 'Watchdog').length);
    // Four more evaluations are four times the repeat interval.
    const evaluations = new Set<string | undefined>();
    await until(async () => evaluations.add((await rulesOf(daemon))[0]?.lastEvaluation).size > 4);
    expect([theirs, ours].map((receiver) => statuses(receiver, 'Watchdog').length)).toEqual(
      heartbeats,
    );
    expect(Math.min(...heartbeats)).toBeGreaterThan(2);
    expect(statuses(ours, 'Watchdog')).not.toContain('resolved');
    // Alertmanager takes the silence for a recovery.
    expect(ledger(theirs)).toEqual(['firing,resolved', 'firing,resolved', 'firing,resolved']);
    expect(ledger(ours)).toEqual(['firing', 'firing', 'firing,resolved']);
  },
);

/** A node whose only rules are these, and the address at which it expects Prometheus. */
async function nodeWith(rules: string) {
  const folder = await scratch();
  const address = await freeAddress();
  const receiver = await Receiver.listen();
  await writeFile(`${folder}/rules.yml`, `groups:\n- name: all\n  interval: 1s\n  rules:${rules}`);
  const monitors = `monitors: [{name: prom, prometheus: {url: 'http://${address}', rule_files: [rules.yml]}}]`;
  const config = await configFile(folder, routing(receiver) + monitors);
  return { address, config, receiver, daemon: await start({ config, dataDir: `${folder}/data` }) };
}

it.runIf(hasTools)('a rule that reads ALERTS fires once Prometheus scrapes them', async () => {
  const { address, config, daemon, receiver } = await nodeWith(`
  - {alert: Throttled, expr: vector(1), labels: {severity: info, namespace: quiet}}
  - {alert: Throttled, expr: vector(1), labels: {severity: info, namespace: loud}}
  - {alert: Down, expr: vector(1), labels: {severity: critical, namespace: loud}}
  - alert: InfoInhibitor
    expr: ALERTS{severity="info"} == 1 unless on (namespace) ALERTS{severity=~"warning|critical", alertstate="firing"}
    labels: {severity: none}`);
  const { stderr, stdout } = await tocsin('check', 'config', config);
  expect(stdout + stderr).toMatch(/rules\[3\]\.expr: reads ALERTS.*\/tocsin\/v1\/rules\/metrics/);
  await startPrometheus(
    address,
    `scrape_configs: [{job_name: alerts, metrics_path: /tocsin/v1/rules/metrics, honor_labels: true, ${targets(daemon.addresses.http)}}]`,
  );
  await until(() => statuses(receiver, 'InfoInhibitor').length > 0);
  expect((await rulesOf(daemon)).at(-1)?.alerts).toMatchObject([
    { labels: { namespace: 'quiet', severity: 'none' } },
  ]);
});

it.runIf(hasTools)('a failed remote read is no result, so absent() does not page', async () => {
  const { address, daemon } = await nodeWith('\n  - {alert: Gone, expr: absent(remote_metric)}');
  await startPrometheus(
    address,
    `remote_read: [{url: 'http://${await freeAddress()}/read', read_recent: true}]`,
  );
  await expect
    .poll(() => rulesOf(daemon))
    .toMatchObject([
      {
        health: 'err',
        lastError: expect.stringContaining('incomplete data: remote_read'),
        alerts: [],
      },
    ]);
});
