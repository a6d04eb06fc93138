/**
 * Measures a cluster of three real processes when everything fires at once, and Alertmanager under the same storm in
 * the same run. Each storm is one row of the table. `--only=silences,reads` runs only these rows, `--alone` leaves
 * Alertmanager out, and `--share=10` makes every storm a tenth as large.
 *
 * A row fails the run if its work is incomplete or takes too long, if there is an election, or if an event loop stalls
 * for over 100 ms. For a stall it names the code that ran. Stalls exclude the time in which other processes had the
 * core, and garbage collection, which has its own column.
 *
 * CPU is the processor time of all members, or of Alertmanager, from the first push on. On a busy machine it is more
 * reliable than elapsed time.
 *
 * All bounds and rates of readings are ratios to the yardstick. A row that does not end in time fails, and the next row
 * begins.
 */

import type { ChildProcess } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { CarbonSenders } from './cluster/carbon-senders.ts';
import { Cluster } from './cluster/members.ts';
import { startAlertmanagers } from './cluster/peers.ts';
import { cpuSeconds, inScratch, kill, mainThreadMs, pause, progress } from './cluster/process.ts';
import { onThisMachine, rateOnThisMachine } from './cluster/yardstick.ts';
import { Receiver } from './storm/receiver.ts';
import { STORMS, type Storm } from './storm/rows.ts';
import { stallsSince, type Stalls } from './storm/stalls.ts';
import type { StormFigures, System } from './storm/system.ts';

const STALL_MS_MAX = onThisMachine(100);
/** For what comes before a storm, and for the storm, on each of the two systems. */
const PART_MS_MAX = onThisMachine(90_000);
/** After this no row begins, and the one that runs is ended. */
const ALL_MS_MAX = onThisMachine(900_000);
/** Until a load that begins is steady. */
const SETTLE_MS = 2_000;

const only = process.argv.find((arg) => arg.startsWith('--only='))?.slice('--only='.length);
const isAlone = process.argv.includes('--alone');
const wanted = only?.split(',') ?? Object.keys(STORMS);
const unknown = wanted.find((name) => !(name in STORMS));
if (unknown !== undefined) {
  process.stderr.write(
    `there is no storm ${unknown}; there are ${Object.keys(STORMS).join(', ')}\n`,
  );
  process.exit(2);
}

row('STORM', 'DONE', 'TOOK', 'ALERTMANAGER', 'RATIO', 'CPU', 'ELECTIONS', 'STALL', 'COLLECTION');
for (const name of wanted) {
  const storm = STORMS[name];
  if (storm === undefined) continue;
  try {
    if (performance.now() > ALL_MS_MAX) throw new Error('not begun: the rows before took too long');
    await measure(name, storm);
  } catch (error) {
    const fault = (error as Error).message;
    row(name, 'no');
    console.log(`  FAILED: ${fault}`);
    console.log(JSON.stringify({ bench: 'storm', name, faults: [fault] }));
    process.exitCode = 1;
  }
}

async function measure(name: string, storm: Storm): Promise<void> {
  progress(`${name}: ${storm.what}`);
  const ours = await inScratch((folder) => onCluster(folder, storm));
  const isCompared = !isAlone && storm.isOursAlone !== true;
  const theirs = !isCompared ? null : await inScratch((folder) => besideOurs(folder, storm));
  const { cpuMs, done, of, ms, elections, stalls } = ours;
  const calm = ours.calmMs === undefined ? '' : `calm: ${time(ours.calmMs)}`;
  const beside = theirs === null ? calm : `${time(theirs.ms)}${shareOf(theirs)}`;
  const [stall, collection] = [stalls.longestMs, stalls.longestGcMs].map(time);
  const cpu = theirs === null ? time(cpuMs) : `${time(cpuMs)} / ${time(theirs.cpuMs)}`;
  const rest = [String(elections), stall ?? '', collection ?? ''];
  const ratio = theirs === null ? '' : `${(ms / Math.max(1, theirs.ms)).toFixed(2)} ×`;
  row(name, `${done} of ${of}`, time(ms), beside, ratio, cpu, ...rest);
  const faults = faultsOf(storm, ours);
  for (const fault of faults) console.log(`  FAILED: ${fault}`);
  if (faults.length > 0) process.exitCode = 1;
  const { what, measures } = storm;
  const json = { bench: 'storm', name, what, measures, ...ours, alertmanager: theirs, faults };
  console.log(JSON.stringify(json));
}

interface Measured extends StormFigures {
  /** The processor time of all processes of the system. */
  readonly cpuMs: number;
  /** From the first request to the end, so also the time in which the load was accepted. */
  readonly wholeMs: number;
}

interface ClusterFigures extends Measured {
  readonly elections: number;
  readonly stalls: Stalls;
}

async function onCluster(folder: string, storm: Storm): Promise<ClusterFigures> {
  const notes = path.join(folder, 'stalls');
  await mkdir(notes);
  process.env['TOCSIN_BENCH_WATCH'] = notes;
  const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
  const receiver = await Receiver.start();
  const config = storm.config(receiver.url);
  const cluster = await Cluster.start(folder, config, [`--import=${watch}`], storm.members);
  const urls = cluster.members.map(({ url }) => url);
  let senders: CarbonSenders | undefined;
  const system: System = {
    urls,
    carbon: cluster.members.map(({ addresses }) => addresses.carbon),
    receiver,
    coreMs: () =>
      Math.max(0, ...cluster.members.slice(0, 1).map(({ child }) => mainThreadMs(child))),
    reload: async (next) => {
      await writeFile(path.join(folder, 'tocsin.yml'), next);
      await reload(urls[0] ?? '');
    },
    sendReadings: async (series, perSecond) => {
      senders = await CarbonSenders.start(cluster, series);
      await senders.teach();
      senders.steady(rateOnThisMachine(perSecond));
      await pause(SETTLE_MS);
    },
  };
  try {
    await inTime('the preparation', storm.prepare?.(system));
    const startedAt = Date.now();
    const term = await termOf(cluster);
    const children = cluster.members.map(({ child }) => child);
    const figures = await withCpu(children, () => inTime('the storm', storm.run(system)));
    const elections = (await termOf(cluster)) - term;
    return { ...figures, elections, stalls: stallsSince(notes, startedAt) };
  } finally {
    await senders?.stop();
    await cluster.stop();
    receiver.stop();
  }
}

async function withCpu(
  children: readonly ChildProcess[],
  run: () => Promise<StormFigures>,
): Promise<Measured> {
  const used = (): number => children.reduce((sum, child) => sum + cpuSeconds(child), 0);
  const before = used();
  const startedAtMs = performance.now();
  const figures = await run();
  const wholeMs = performance.now() - startedAtMs;
  return { ...figures, wholeMs, cpuMs: Math.round((used() - before) * 1_000) };
}

/** Null where Alertmanager does not come to an end: it is there to compare with. */
async function besideOurs(folder: string, storm: Storm): Promise<Measured | null> {
  try {
    return await onAlertmanager(folder, storm);
  } catch (error) {
    progress(`Alertmanager: ${(error as Error).message}`);
    return null;
  }
}

/** Rejects when it takes longer than a part of a row may. */
async function inTime<T>(what: string, work: T | Promise<T>): Promise<T> {
  const msMax = Math.max(0, Math.min(PART_MS_MAX, ALL_MS_MAX - performance.now()));
  let timer: NodeJS.Timeout | undefined;
  const isLate = new Promise<never>((_, reject) => {
    const late = new Error(`${what} did not end within ${time(msMax)}`);
    timer = setTimeout(() => reject(late), msMax);
  });
  try {
    return await Promise.race([work, isLate]);
  } finally {
    clearTimeout(timer);
  }
}

async function onAlertmanager(folder: string, storm: Storm): Promise<Measured | null> {
  const receiver = await Receiver.start();
  const config = storm.config(receiver.url);
  const nodes = await startAlertmanagers(folder, config, storm.alertmanagers ?? 1);
  const children = nodes.map(({ child }) => child);
  const system: System = {
    urls: nodes.map(({ url }) => url),
    carbon: [],
    receiver,
    coreMs: () => Math.max(0, ...children.slice(0, 1).map(mainThreadMs)),
    reload: async (next) => {
      for (const node of nodes) {
        await writeFile(node.config, next);
        await reload(node.url);
      }
    },
    sendReadings: () => Promise.reject(new Error('it takes no readings')),
  };
  try {
    if (nodes.length === 0) return null;
    await inTime('the preparation', storm.prepare?.(system));
    return await withCpu(children, () => inTime('the storm', storm.run(system)));
  } finally {
    await Promise.all(children.map((child) => kill(child)));
    receiver.stop();
  }
}

/** A member that has waited too long for the leader is asked again: what is applied is not applied twice. */
async function reload(url: string): Promise<void> {
  for (;;) {
    const answer = await fetch(`${url}/-/reload`, { method: 'POST' });
    const text = await answer.text();
    if (answer.ok) return;
    if (!/timed out waiting|retry later|try again/.test(text)) {
      throw new Error(`reload answered ${answer.status}: ${text}`);
    }
  }
}

async function termOf(cluster: Cluster): Promise<number> {
  return Math.max(...(await cluster.metrics('tocsin_raft_term')));
}

function faultsOf(storm: Storm, figures: ClusterFigures): readonly string[] {
  const { done, elections, ms, of, stalls } = figures;
  const msMax = onThisMachine(storm.msMax);
  const faults: string[] = [];
  if (done < of) faults.push(`${of - done} of ${of} were not done`);
  else if (ms > msMax) faults.push(`took ${time(ms)}, over ${time(msMax)}`);
  if (elections > 0) faults.push(`${elections} elections`);
  if (stalls.longestMs > STALL_MS_MAX) {
    const stack = stalls.stack.map((frame) => `\n    ${frame}`).join('');
    faults.push(`an event loop stood still for ${time(stalls.longestMs)} in${stack}`);
  }
  return faults;
}

function shareOf({ done, of }: StormFigures): string {
  return done < of ? ` (${done})` : '';
}

function row(first: string, ...rest: readonly string[]): void {
  console.log([first.padEnd(16), ...rest.map((each) => each.padEnd(14))].join(' ').trimEnd());
}

function time(ms: number): string {
  if (ms === Infinity) return 'never';
  return ms < 1_000 ? `${ms.toFixed(0)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}
