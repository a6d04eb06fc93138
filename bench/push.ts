/**
 * Alerts pushed over API v2 as Prometheus sends them, each to all members and each request answered after its entry is on the disks of a
 * majority and folded: accepted a second, and processor time for one alert, new and refreshed. Beside it, in the same
 * run, one and three Alertmanagers, which keep them in memory; they are skipped where they do not start.
 *
 * Then once more with a profile of the main thread of each member: what each stage of the path takes of the leader and
 * of a follower. `--alone` leaves out Alertmanager, `--short` pushes a quarter of the alerts. `--targets` runs
 * only the clusters of three, without profiles. Prints tables and JSON lines.
 */

import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import type { Profiler } from 'node:inspector';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressor } from '../src/io/disk/compressor.ts';
import { nodeDigest } from '../src/io/disk/digest.ts';
import { createReadOnlyDisk } from '../src/io/disk/real-disk.ts';
import { readLog } from '../src/log/read-log.ts';
import { Cluster, type Member } from './cluster/members.ts';
import { startAlertmanager } from './cluster/peers.ts';
import { cpuSeconds, inScratch, kill, mainThreadMs, pause, until } from './cluster/process.ts';
import { Pushes } from './cluster/pushes.ts';
import { stageShares } from './push/stages.ts';

const isShort = process.argv.includes('--short');
const isAlone = process.argv.includes('--alone');
const isTargets = process.argv.includes('--targets');
const ALERTS = isShort ? 10_240 : 40_960;
const REFRESHES = 3;
const PROFILER_START_MS = 2_000;
/** The frames of an entry, and of a group for it alone. */
const FRAME_BYTES = 96;

const CONFIG = `
route: {receiver: nobody, group_by: [alertname, cluster], group_wait: 300s}
receivers: [{name: nobody}]
`;

const PHASES = ['new', 'refreshed'] as const;
type Phase = (typeof PHASES)[number];

interface Server {
  readonly url: string;
  readonly child: ChildProcess;
}

/** For one alert with all its copies: processor time of all servers, and bytes of one log. */
type Costs = Record<Phase, { readonly us: number; readonly bytes: number }>;

const SIZES = isTargets ? ([3] as const) : ([1, 3] as const);

console.log(
  'WHAT                       ALERTS     ALERTS/S   BYTES   CPU US AN ALERT, OF EACH PROCESS',
);
for (const size of SIZES) {
  const ours = await withCluster(size, [], async (cluster, folder) => {
    const leader = await cluster.leader();
    const name = size === 1 ? 'tocsin, on disk' : 'tocsin, on 3 disks';
    return measure(name, cluster.members, () => logBytesOf(path.join(folder, leader.name, 'log')));
  });
  const theirs = isAlone ? null : await inScratch((folder) => measureAlertmanagers(folder, size));
  if (size === 3) printTargets(ours, theirs);
}
for (const size of isTargets ? [] : SIZES) await inScratch((folder) => profileStages(folder, size));

function printTargets(ours: Costs, theirs: Costs | null): void {
  const ratio = (phase: Phase): number | null => theirs && ours[phase].us / theirs[phase].us;
  for (const phase of PHASES) {
    const time = ratio(phase)?.toFixed(2) ?? 'unknown';
    console.log(
      `${phase}: ${time} of the processor time of 3 Alertmanagers, ${ours[phase].bytes.toFixed(0)} bytes of log`,
    );
  }
  const targets = {
    newRatio: ratio('new'),
    refreshRatio: ratio('refreshed'),
    newBytes: ours.new.bytes,
    refreshBytes: ours.refreshed.bytes,
  };
  console.log(JSON.stringify({ bench: 'push', targets }));
}

/** The bytes of a log before compression, by its entries. */
async function logBytesOf(directory: string): Promise<number> {
  const log = {
    disk: createReadOnlyDisk({ directory }),
    digest: nodeDigest,
    compressor: brotliCompressor,
  };
  let bytes = 0;
  for await (const item of readLog({}, log)) {
    if (item.kind === 'entry') bytes += FRAME_BYTES + item.entry.data.length;
  }
  return bytes;
}

async function measure(
  name: string,
  servers: readonly Server[],
  logBytes: () => Promise<number>,
): Promise<Costs> {
  const children = servers.map(({ child }) => child);
  return eachPhase(servers, async (phase, push) => {
    const bytesBefore = await logBytes();
    const [before, startedAtMs] = [children.map(cpuSeconds), performance.now()];
    const count = await push();
    const perSecond = (count * 1_000) / (performance.now() - startedAtMs);
    const us = children.map((child, i) => ((cpuSeconds(child) - (before[i] ?? 0)) * 1e6) / count);
    const bytes = ((await logBytes()) - bytesBefore) / count;
    const rate = Math.round(perSecond).toLocaleString('en');
    const spent = us.map((each) => each.toFixed(1)).join(' · ');
    console.log(
      `${name.padEnd(26)} ${phase.padEnd(10)} ${rate.padEnd(10)} ${bytes.toFixed(0).padEnd(7)} ${spent}`,
    );
    console.log(JSON.stringify({ bench: 'push', name, phase, perSecond, cpuUs: us, bytes }));
    return { us: us.reduce((sum, each) => sum + each, 0), bytes };
  });
}

/** Calls `use` with the work of each phase, after pushes of other alerts that let V8 and Go compile and grow. */
async function eachPhase<Result>(
  servers: readonly Server[],
  use: (phase: Phase, push: () => Promise<number>) => Promise<Result>,
): Promise<Record<Phase, Result>> {
  const client = new Pushes(servers.map(({ url }) => url));
  const [fresh, ...refreshes] = Array.from({ length: 1 + REFRESHES }, (_, round) => {
    const range = { from: 0, count: ALERTS, round };
    client.prepare(range);
    return () => client.push(range);
  });
  for (const round of [0, 1]) await client.push({ from: ALERTS, count: ALERTS / 2, round });
  const results = {
    new: await use('new', fresh as () => Promise<number>),
    refreshed: await use('refreshed', async () => {
      let count = 0;
      for (const refresh of refreshes) count += await refresh();
      return count;
    }),
  };
  await client.close();
  return results;
}

async function measureAlertmanagers(folder: string, size: 1 | 3): Promise<Costs | null> {
  const servers: Server[] = [];
  try {
    while (servers.length < size) {
      const own = await mkdtemp(path.join(folder, 'one-'));
      const server = await startAlertmanager(own, CONFIG, 'alertmanager-later');
      if (server === null) break;
      servers.push(server);
    }
    const name = size === 1 ? 'alertmanager, in memory' : '3 alertmanagers, in memory';
    if (servers.length === size) return await measure(name, servers, () => Promise.resolve(0));
    console.log(`${name.padEnd(26)} skipped: it is not here, or does not start`);
    return null;
  } finally {
    await Promise.all(servers.map(({ child }) => kill(child)));
  }
}

async function profileStages(folder: string, size: 1 | 3): Promise<void> {
  process.env['TOCSIN_BENCH_PROFILES'] = folder;
  const profiler = pathToFileURL(path.resolve('dist-bench/bench/push/profiler.js')).href;
  await withCluster(size, ['--import', profiler], async (cluster) => {
    const { members } = cluster;
    const leader = await cluster.leader();
    const others = members.filter((member) => member !== leader);
    const columns = new Map<string, ReadonlyMap<string, number>>();
    await eachPhase(members, async (phase, push) => {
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

function withCluster<Result>(
  size: 1 | 3,
  flags: readonly string[],
  use: (cluster: Cluster, folder: string) => Promise<Result>,
): Promise<Result> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, flags, size);
    try {
      return await use(cluster, folder);
    } finally {
      await cluster.stop();
    }
  });
}
