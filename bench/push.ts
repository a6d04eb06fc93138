/**
 * Measures alerts that are pushed over API v2 as Prometheus pushes them: each request goes to all three members.
 * Prints tables and JSON lines.
 *
 * 1. The processor time of one request, over one connection and over 24, beside three Alertmanagers and a bare loop.
 *    The last row is one refresh a second, beside three gossiping Alertmanagers.
 * 2. The bytes of log for one alert.
 * 3. With `--stages`: a profile of the leader and of a follower, by stage of the path.
 *
 * `--alone` leaves out Alertmanager. `--short` pushes a quarter of the alerts in parts 2 and 3.
 * `--only=REGEX` runs only the rows of part 1 whose name matches. A name has the form `refreshed/64/1`.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressor } from '../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../src/io/storage/disk/digest.ts';
import { createReadOnlyDisk } from '../src/io/storage/disk/real-disk.ts';
import { readLog } from '../src/log/read-log.ts';
import { Cluster, type Member } from './cluster/members.ts';
import { cpuSeconds, inScratch, mainThreadMs, pause, until } from './cluster/process.ts';
import { Pushes } from './cluster/pushes.ts';
import { compareRequests, WRITTEN_AFTER_MS } from './push/requests.ts';
import { CONFIG, type Server } from './push/servers.ts';
import { stageShares } from './push/stages.ts';

const isShort = process.argv.includes('--short');
const isAlone = process.argv.includes('--alone');
const only = process.argv.find((flag) => flag.startsWith('--only='))?.slice('--only='.length);
const ALERTS = isShort ? 10_240 : 40_960;
const REFRESHES = 3;
const PROFILER_START_MS = 2_000;
/** The frames of an entry, and of a group for it alone. */
const FRAME_BYTES = 96;

type Phase = 'new' | 'refreshed';

await compareRequests(isAlone, new RegExp(only ?? ''));
if (only === undefined) await withCluster(3, [], printLogBytes);
if (process.argv.includes('--stages')) {
  for (const size of [1, 3] as const) await inScratch((folder) => profileStages(folder, size));
}

async function printLogBytes(cluster: Cluster, folder: string): Promise<void> {
  const directory = path.join(folder, (await cluster.leader()).name, 'log');
  const bytes = await eachPhase(cluster.members, async (_, push) => {
    const before = await logBytesOf(directory);
    const count = await push();
    return ((await logBytesOf(directory)) - before) / count;
  });
  console.log(
    `\nbytes of log for an alert: ${bytes.new.toFixed(0)} new, ${bytes.refreshed.toFixed(0)} refreshed`,
  );
  console.log(JSON.stringify({ bench: 'push', bytes }));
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
      for (const refresh of refreshes) {
        count += await refresh();
        await pause(WRITTEN_AFTER_MS);
      }
      return count;
    }),
  };
  await client.close();
  return results;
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
