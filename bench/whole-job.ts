/**
 * Compares one node with VictoriaMetrics, vmalert and Alertmanager together. Both sides get the ordinary load at the same
 * time, and must page every breach. See footprint/load.ts. The node runs without any setting of Node.js or glibc.
 *
 * `--pairs=N` sets the number of runs, 5 by default. `--minutes=N` ends each run after N minutes, 8 by default; the first
 * minute does not count. `--release=COMMIT` measures the last release in place of this build. The readings come over one
 * connection, as from a relay; `--connections=2000` gives each host its own.
 */

import { parseArgs } from 'node:util';
import { DAY_MS, MINUTE_MS, SECOND_MS } from '../src/io/base/lib/time/durations.ts';
import { Cluster } from './cluster/members.ts';
import { cpuSeconds, inScratch, kill, pause, percentile, progress } from './cluster/process.ts';
import { programToMeasure } from './cluster/program.ts';
import { meanResidentMb, WARM_UP_MS, type Cost } from './footprint/cost.ts';
import { configFor, OrdinaryLoad, READINGS_PER_SECOND, toMembers } from './footprint/load.ts';
import { writtenBytes } from './soak/usage.ts';
import { Receiver } from './storm/receiver.ts';
import { startPeer, type System } from './whole-job/peer.ts';

/** Each figure is the sum of a side's processes. */
type JobCost = Omit<Cost, 'syncsPerSecond'>;
type Pair = Readonly<Record<'ours' | 'peer', JobCost>>;

interface Running {
  readonly system: System;
  readonly load: OrdinaryLoad;
}

const FIGURES = [
  ['cores', 'cores', 3],
  ['residentMb', 'resident MB', 0],
  ['gbWrittenPerDay', 'GB written a day', 1],
  ['latencyMs', 'ms from a reading to its webhook', 0],
] as const;
/** The peer pages after up to two rule intervals, so this many breaches may still be on their way at the end. */
const PAGES_UNDER_WAY_MAX = 4;

const { values } = parseArgs({
  options: {
    pairs: { type: 'string' },
    minutes: { type: 'string' },
    connections: { type: 'string' },
  },
  strict: false,
});
const pairCount = Number(values.pairs ?? 5);
const connections = Number(values.connections ?? 1);
const measureMs = Number(values.minutes ?? 8) * MINUTE_MS - WARM_UP_MS;
if (!(pairCount >= 1 && measureMs > 0)) {
  process.stderr.write('--pairs needs a number from 1, and --minutes a number above 1\n');
  process.exit(2);
}
const main = await programToMeasure();
const pairs: Pair[] = [];
while (pairs.length < pairCount) {
  pairs.push(await inScratch(measurePair));
  progress(`pair ${pairs.length} of ${pairCount}: ${JSON.stringify(pairs.at(-1))}`);
}
const median = (of: (pair: Pair) => number): number => percentile(pairs.map(of), 0.5);
const ratios: Record<string, number> = {};
printRow('THE WHOLE JOB', 'TOCSIN', 'PEER', 'RATIO');
for (const [key, what, digits] of FIGURES) {
  const ratio = median(({ ours, peer }) => ours[key] / peer[key]);
  const figureOf = (side: keyof Pair): string => median((pair) => pair[side][key]).toFixed(digits);
  printRow(what, figureOf('ours'), figureOf('peer'), ratio.toFixed(3));
  ratios[key] = ratio;
}
console.log(JSON.stringify({ bench: 'whole-job', ratios, pairs }));

async function measurePair(folder: string): Promise<Pair> {
  const ourHook = await Receiver.start();
  const peerHook = await Receiver.start();
  const { members } = await Cluster.start(folder, configFor(ourHook), [], 1, main);
  const node = {
    children: members.map(({ child }) => child),
    destination: toMembers(members, connections),
  };
  const rival = await startPeer(folder, peerHook.url, connections);
  const sides = await Promise.all([startLoad(node, ourHook), startLoad(rival, peerHook)]);
  try {
    await pause(WARM_UP_MS);
    const [ours, peer] = await Promise.all([costOf(sides[0]), costOf(sides[1])]);
    return { ours, peer };
  } finally {
    for (const { load } of sides) load.stop();
    await Promise.all(sides.flatMap(({ system }) => system.children.map(kill)));
    for (const hook of [ourHook, peerHook]) hook.stop();
  }
}

async function startLoad(system: System, receiver: Receiver): Promise<Running> {
  return { system, load: await OrdinaryLoad.start(system.destination, receiver) };
}

async function costOf({ system: { children, destination }, load }: Running): Promise<JobCost> {
  const counters = async (): Promise<Record<'readings' | 'cpu' | 'bytes' | 'atMs', number>> => ({
    readings: await destination.readings(),
    cpu: sum(children.map(cpuSeconds)),
    bytes: sum(children.map(writtenBytes)),
    atMs: performance.now(),
  });
  const earlyPages = load.latenciesMs.length;
  const before = await counters();
  const processes = children.map((child) => ({ child }));
  const residentMb = sum(await meanResidentMb(processes, measureMs));
  const after = await counters();
  const perSecond = (key: keyof typeof before): number =>
    ((after[key] - before[key]) * SECOND_MS) / (after.atMs - before.atMs);
  const name = children[0]?.spawnfile;
  if (!(perSecond('readings') > 0.97 * READINGS_PER_SECOND)) {
    throw new Error(
      `${name} has taken only ${Math.round(perSecond('readings'))} readings a second`,
    );
  }
  if (load.latenciesMs.length < load.probes - PAGES_UNDER_WAY_MAX) {
    throw new Error(`${name} has paged only ${load.latenciesMs.length} of ${load.probes} breaches`);
  }
  return {
    cores: perSecond('cpu'),
    residentMb,
    gbWrittenPerDay: (perSecond('bytes') * DAY_MS) / SECOND_MS / 1e9,
    latencyMs: percentile(load.latenciesMs.slice(earlyPages), 0.5),
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

function printRow(what: string, ...cells: readonly string[]): void {
  console.log([what.padEnd(40), ...cells.map((cell) => cell.padEnd(10))].join(' ').trimEnd());
}
