/**
 * Alerts pushed over API v2 as Prometheus sends them, each request answered after its entry is on the disks of a
 * majority and folded: accepted a second, and processor time for one alert, new and refreshed. Beside it, in the same
 * run, one and three Alertmanagers, which keep them in memory; they are skipped where they do not start.
 *
 * Then once more with a profile of the main thread of each member: what each stage of the path takes of the leader and
 * of a follower. `--alone` leaves out Alertmanager, `--short` pushes a quarter of the alerts. Prints tables and JSON
 * lines.
 */

import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import type { Profiler } from 'node:inspector';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster, type Member } from './cluster/members.ts';
import { startAlertmanager } from './cluster/peers.ts';
import { cpuSeconds, inScratch, kill, mainThreadMs, pause, until } from './cluster/process.ts';
import { Pushes } from './cluster/pushes.ts';
import { stageShares } from './push/stages.ts';

const isShort = process.argv.includes('--short');
const isAlone = process.argv.includes('--alone');
const ALERTS = isShort ? 10_240 : 40_960;
const REFRESHES = 3;
const PROFILER_START_MS = 2_000;

const CONFIG = `
route: {receiver: nobody, group_by: [alertname, cluster], group_wait: 300s}
receivers: [{name: nobody}]
`;

const PHASES = ['new', 'refreshed'] as const;
type Phase = (typeof PHASES)[number];

console.log('WHAT                       ALERTS     ALERTS/S   CPU US AN ALERT, OF EACH PROCESS');
for (const size of [1, 3] as const) {
  await withCluster(size, [], (cluster) =>
    measure(size === 1 ? 'tocsin, on disk' : 'tocsin, on 3 disks', [cluster.members]),
  );
}
for (const size of isAlone ? [] : ([1, 3] as const)) {
  await inScratch((folder) => measureAlertmanagers(folder, size));
}
for (const size of [1, 3] as const) await inScratch((folder) => profileStages(folder, size));

interface Server {
  readonly url: string;
  readonly child: ChildProcess;
}

/** Each of them gets every alert, at one of its servers. */
type Targets = readonly (readonly Server[])[];

async function measure(name: string, targets: Targets): Promise<void> {
  const children = targets.flat().map(({ child }) => child);
  await eachPhase(targets, async (phase, push) => {
    const [before, startedAtMs] = [children.map(cpuSeconds), performance.now()];
    const count = await push();
    const perSecond = (count * 1_000) / (performance.now() - startedAtMs);
    const us = children.map((child, i) => ((cpuSeconds(child) - (before[i] ?? 0)) * 1e6) / count);
    const rate = Math.round(perSecond).toLocaleString('en');
    const spent = us.map((each) => each.toFixed(1)).join(' · ');
    console.log(`${name.padEnd(26)} ${phase.padEnd(10)} ${rate.padEnd(10)} ${spent}`);
    console.log(JSON.stringify({ bench: 'push', name, phase, perSecond, cpuUs: us }));
  });
}

/** Calls `use` with the work of each phase, after a push of other alerts that lets V8 and Go compile and grow. */
async function eachPhase(
  targets: Targets,
  use: (phase: Phase, push: () => Promise<number>) => Promise<void>,
): Promise<void> {
  const clients = targets.map((servers) => new Pushes(servers.map(({ url }) => url)));
  const push = async (from: number, count: number): Promise<number> =>
    Math.min(...(await Promise.all(clients.map((client) => client.push({ from, count })))));
  for (const client of clients) client.prepare({ from: 0, count: ALERTS });
  await push(ALERTS, ALERTS / 2);
  await use('new', () => push(0, ALERTS));
  await use('refreshed', async () => {
    let count = 0;
    for (let i = 0; i < REFRESHES; i++) count += await push(0, ALERTS);
    return count;
  });
  await Promise.all(clients.map((client) => client.close()));
}

async function measureAlertmanagers(folder: string, size: 1 | 3): Promise<void> {
  const servers: Server[] = [];
  while (servers.length < size) {
    const server = await startAlertmanager(
      await mkdtemp(path.join(folder, 'one-')),
      CONFIG,
      'alertmanager-later',
    );
    if (server === null) break;
    servers.push(server);
  }
  const name = size === 1 ? 'alertmanager, in memory' : '3 alertmanagers, in memory';
  // They do not pass alerts on, so Prometheus pushes each alert to all of them.
  if (servers.length === size)
    await measure(
      name,
      servers.map((server) => [server]),
    );
  else console.log(`${name.padEnd(26)} skipped: it is not here, or does not start`);
  await Promise.all(servers.map(({ child }) => kill(child)));
}

async function profileStages(folder: string, size: 1 | 3): Promise<void> {
  process.env['TOCSIN_BENCH_PROFILES'] = folder;
  const profiler = pathToFileURL(path.resolve('dist-bench/bench/push/profiler.js')).href;
  await withCluster(size, ['--import', profiler], async (cluster) => {
    const { members } = cluster;
    const leader = await cluster.leader();
    const others = members.filter((member) => member !== leader);
    const columns = new Map<string, ReadonlyMap<string, number>>();
    await eachPhase([members], async (phase, push) => {
      const shown = [leader, ...others.slice(0, 1)];
      for (const { child } of shown) child.kill('SIGUSR2');
      // To begin a profile takes some hundred milliseconds, which are no part of what is measured.
      await pause(PROFILER_START_MS);
      const before = shown.map(spentUs);
      const count = await push();
      const after = shown.map(spentUs);
      for (const [i, member] of shown.entries()) {
        const allUs = (after[i]?.all ?? 0) - (before[i]?.all ?? 0);
        const mainUs = (after[i]?.main ?? 0) - (before[i]?.main ?? 0);
        const shares = stageShares(await profileOf(folder, member));
        const us = new Map([...shares].map(([stage, share]) => [stage, (share * mainUs) / count]));
        us.set('other threads: compiler, collector', Math.max(0, allUs - mainUs) / count);
        columns.set(`${member === leader ? 'leader' : 'follower'}, ${phase}`, us);
      }
    });
    printStages(size, columns);
  });
}

/** Processor time that a process and its main thread have used so far. */
function spentUs({ child }: Member): { readonly all: number; readonly main: number } {
  return { all: cpuSeconds(child) * 1e6, main: mainThreadMs(child) * 1e3 };
}

/** Ends the profile of a member, and reads it. */
async function profileOf(folder: string, { child }: Member): Promise<Profiler.Profile> {
  const file = path.join(folder, `${child.pid}.json`);
  child.kill('SIGUSR2');
  await until(() => existsSync(file));
  const profile = JSON.parse(readFileSync(file, 'utf8')) as Profiler.Profile;
  rmSync(file);
  return profile;
}

function printStages(
  size: number,
  columns: ReadonlyMap<string, ReadonlyMap<string, number>>,
): void {
  const names = [...columns.keys()];
  console.log(`\n${`CPU US AN ALERT, ${size} NODES`.padEnd(36)} ${names.join('  ')}`);
  const first = columns.get(names[0] ?? '');
  const stages = [...new Set([...columns.values()].flatMap((us) => [...us.keys()]))].sort(
    (a, b) => (first?.get(b) ?? 0) - (first?.get(a) ?? 0),
  );
  const line = (title: string, cell: (us: ReadonlyMap<string, number>) => number): void => {
    const cells = names.map((name) =>
      cell(columns.get(name) ?? new Map())
        .toFixed(1)
        .padEnd(name.length),
    );
    console.log(`${title.padEnd(36)} ${cells.join('  ')}`.trimEnd());
  };
  for (const stage of stages) line(stage, (us) => us.get(stage) ?? 0);
  line('all', (us) => [...us.values()].reduce((sum, each) => sum + each, 0));
  const all = Object.fromEntries([...columns].map(([name, us]) => [name, Object.fromEntries(us)]));
  console.log(JSON.stringify({ bench: 'push', nodes: size, stages: all }));
}

function withCluster(
  size: 1 | 3,
  flags: readonly string[],
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, flags, size);
    try {
      await use(cluster);
    } finally {
      await cluster.stop();
    }
  });
}
