/** Starts what a user with a carbon stream would run in place of Tocsin: VictoriaMetrics, vmalert and Alertmanager. */

import type { ChildProcess } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { metricOf } from '../cluster/members.ts';
import { has, startAlertmanagers } from '../cluster/peers.ts';
import { freePort, launch, until } from '../cluster/process.ts';
import type { Destination } from '../footprint/load.ts';

/** The processes of a system, and how the load reaches them. */
export interface System {
  readonly children: readonly ChildProcess[];
  readonly destination: Destination;
}

/** The checks of the ordinary load. */
const RULES = `
groups:
  - name: ordinary
    interval: 10s
    rules:
      - {alert: HighLoad, expr: 'avg_over_time(load[5m]) > 90', for: 5m}
      - {alert: HighCpu, expr: 'cpu > 90', for: 5m}
      - {alert: Probe, expr: 'probe > 90'}
`;

/** The peer gets tagged names, with which it selects series by its index. */
export async function startPeer(
  folder: string,
  webhookUrl: string,
  connections: number,
): Promise<System> {
  const [alertmanager] = await startAlertmanagers(folder, routeTo(webhookUrl), 1);
  if (alertmanager === undefined || !has('vmalert')) {
    throw new Error("this benchmark needs Debian's victoria-metrics and prometheus-alertmanager");
  }
  const carbon = `127.0.0.1:${await freePort()}`;
  const storage = await serve('victoria-metrics', [
    `-storageDataPath=${folder}/victoria-metrics`,
    `-graphiteListenAddr=${carbon}`,
    // Each open connection counts as an insert.
    `-maxConcurrentInserts=${Math.max(8, connections)}`,
    // By default, a query leaves out the readings of the last 30 seconds.
    '-search.latencyOffset=1s',
  ]);
  const rules = path.join(folder, 'rules.yml');
  await writeFile(rules, RULES);
  const vmalert = await serve('vmalert', [
    `-rule=${rules}`,
    `-datasource.url=${storage.url}`,
    `-notifier.url=${alertmanager.url}`,
    // By default, a rule asks about the start of its interval, which delays a page by up to 10 more seconds.
    '-datasource.queryTimeAlignment=false',
  ]);
  return {
    children: [storage.child, vmalert.child, alertmanager.child],
    destination: {
      carbon: Array.from({ length: connections }, () => carbon),
      urls: [alertmanager.url],
      seriesName: (host, metric) => `${metric.replace('.', ';index=')};host=host-${host}`,
      probeName: (probe) => `probe;series=probes.${probe}`,
      readings: () => metricOf(storage.url, 'vm_rows_added_to_storage_total'),
    },
  };
}

function routeTo(webhookUrl: string): string {
  return `
route: {receiver: hook, group_by: ['...'], group_wait: 0s}
receivers: [{name: hook, webhook_configs: [{url: '${webhookUrl}'}]}]
`;
}

async function serve(
  program: string,
  flags: readonly string[],
): Promise<{ readonly child: ChildProcess; readonly url: string }> {
  const address = `127.0.0.1:${await freePort()}`;
  const all = [...flags, `-httpListenAddr=${address}`, '-loggerLevel=ERROR'];
  const child = launch(program, all, { stdio: ['ignore', 'ignore', 'inherit'] });
  const url = `http://${address}`;
  await until(async () => child.exitCode !== null || (await fetch(`${url}/health`)).ok);
  if (child.exitCode !== null) throw new Error(`${program} has ended with ${child.exitCode}`);
  return { child, url };
}
