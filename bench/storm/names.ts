/**
 * Measures the time from a reading that fires to its webhook call: on an idle cluster, under a load of other readings,
 * and while new series names arrive as fast as the cluster learns them.
 */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { metricOf } from '../cluster/members.ts';
import { pause, percentile, progress, until } from '../cluster/process.ts';
import type { StormFigures, System } from './system.ts';

const EVERY_MS = 30;
/** After this a notification counts as missing. */
const LATE_MS = 15_000;
/** Names that may be under way: nothing slows a carbon sender down, and what is too much is dropped. */
const NAMES_UNDER_WAY = 20_000;
const NAMES_PER_WRITE = 500;

/** The 99th percentile of `probes` readings that fire while at most `namesMax` new names arrive, and before that. */
export async function whileNamesArrive(
  system: System,
  probes: number,
  namesMax = Infinity,
): Promise<StormFigures> {
  const [firing, learning] = await Promise.all([probing(system, 2 * probes), carbonOf(system)]);
  const calm = await fire(firing, system, 0, probes);
  let isOver = false;
  const before = await seriesOf(system);
  const sending = learn(learning, system, (sent) => isOver || sent >= namesMax);
  const storm = await fire(firing, system, probes, 2 * probes);
  isOver = true;
  const sent = await sending;
  progress(`${(await seriesOf(system)) - before} of ${sent} names are learnt by now`);
  firing.destroy();
  learning.destroy();
  return figuresOf(storm, calm, probes);
}

/** The same while `load` goes on, with `everyMs` between two probes, and before it begins. */
export async function underLoad(
  system: System,
  probes: number,
  load: () => Promise<void>,
  everyMs = EVERY_MS,
): Promise<StormFigures> {
  const firing = await probing(system, 2 * probes);
  const calm = await fire(firing, system, 0, probes);
  await load();
  const storm = await fire(firing, system, probes, 2 * probes, everyMs);
  firing.destroy();
  return figuresOf(storm, calm, probes);
}

/** New series that breach with their first reading, in turn with pushed alerts, until so many other names are learnt. */
export async function breachesAmongNames(system: System, names: number): Promise<StormFigures> {
  const [firing, learning] = await Promise.all([carbonOf(system), carbonOf(system)]);
  const push = async (series: string): Promise<void> => {
    const answer = await fetch(`${system.urls.at(-1)}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([{ labels: { alertname: 'Pushed', series } }]),
    });
    await answer.text();
  };
  // The first request and the first notification load code.
  await push('first');
  await until(() => Promise.resolve(system.receiver.groups.size > 0));
  progress('the names begin');
  const sentAt = new Map<string, number>();
  const took = { probe: [] as number[], pushed: [] as number[] };
  system.receiver.onGroup = (groupKey) => {
    const [series = '', kind] = /(probe|pushed)\.n\d+/.exec(groupKey) ?? [];
    const at = sentAt.get(series);
    if (at !== undefined) took[kind as keyof typeof took].push(performance.now() - at);
  };
  const before = await seriesOf(system);
  const beganAt = performance.now();
  const state = { isLearnt: false };
  const pushes: Promise<void>[] = [];
  const probe = async (): Promise<void> => {
    for (let i = 0; !state.isLearnt; i++) {
      sentAt.set(`probe.n${i}`, performance.now());
      firing.write(`probe.n${i} 200 -1\n`);
      await pause(EVERY_MS);
      sentAt.set(`pushed.n${i}`, performance.now());
      // One that fails is counted as not done.
      pushes.push(push(`pushed.n${i}`).catch(() => undefined));
      await pause(EVERY_MS);
    }
  };
  const probed = probe();
  try {
    const sent = await learn(learning, system, (count) => count >= names);
    await until(async () => (await seriesOf(system)) >= before + sent);
    progress(`${sent} names are learnt in ${(performance.now() - beganAt).toFixed(0)} ms`);
  } finally {
    state.isLearnt = true;
  }
  await probed;
  await Promise.all(pushes);
  const done = (): number => took.probe.length + took.pushed.length;
  const endMs = performance.now() + LATE_MS;
  while (done() < sentAt.size && performance.now() < endMs) await pause(50);
  firing.destroy();
  learning.destroy();
  const medianMs = percentile(took.probe, 0.5);
  const ms = percentile(took.probe, 0.99);
  const pushedMedianMs = percentile(took.pushed, 0.5);
  const pushedMs = percentile(took.pushed, 0.99);
  progress(
    `p50 and p99 in ms: new series ${medianMs.toFixed(0)} and ${ms.toFixed(0)}, pushed alerts ` +
      `${pushedMedianMs.toFixed(0)} and ${pushedMs.toFixed(0)}; ratio ${(ms / pushedMs).toFixed(2)}`,
  );
  return { ms, medianMs, pushedMs, pushedMedianMs, done: done(), of: sentAt.size };
}

/** Has so many new names learnt, or a few more. */
export async function learnAll(system: System, names: number): Promise<void> {
  const socket = await carbonOf(system);
  const sent = await learn(socket, system, (count) => count >= names);
  await until(async () => (await seriesOf(system)) >= sent);
  socket.destroy();
}

/** To the last member, which is a follower if there are several: its readings have the longer way. */
async function carbonOf({ carbon }: System): Promise<Socket> {
  const [host, port] = (carbon.at(-1) ?? '').split(':');
  const socket = connect(Number(port), host).setNoDelay();
  await once(socket, 'connect');
  // A storm that takes too long ends with a reset, and is reported.
  return socket.on('error', () => undefined);
}

/** All probes are known, and none fires: what is measured is not the learning of their names. */
async function probing(system: System, probes: number): Promise<Socket> {
  const [socket, before] = await Promise.all([carbonOf(system), seriesOf(system)]);
  for (let i = 0; i < probes; i++) socket.write(`probe.n${i} 1 -1\n`);
  await until(async () => (await seriesOf(system)) >= before + probes);
  return socket;
}

function figuresOf(storm: readonly Way[], calm: readonly Way[], probes: number): StormFigures {
  const [ms, coreMs] = slowestOf(storm);
  const [calmMs, calmCoreMs] = slowestOf(calm);
  const medianMs = percentile(
    storm.map((way) => way.ms),
    0.5,
  );
  progress(`the median is ${medianMs.toFixed(0)} ms`);
  return { ms, medianMs, done: storm.length, of: probes, calmMs, coreMs, calmCoreMs };
}

/** The time from sending a reading until its webhook arrives. */
interface Way {
  readonly ms: number;
  readonly coreMs: number;
}

/** The 99th percentiles. */
function slowestOf(ways: readonly Way[]): readonly [ms: number, coreMs: number] {
  const ms = ways.map((way) => way.ms);
  const coreMs = ways.map((way) => way.coreMs);
  return [percentile(ms, 0.99), percentile(coreMs, 0.99)];
}

/** Sends a reading over the threshold for one series after the other; the way of each that was notified. */
async function fire(
  socket: Socket,
  { coreMs, receiver }: System,
  from: number,
  to: number,
  everyMs = EVERY_MS,
): Promise<readonly Way[]> {
  const sent = new Map<string, Way>();
  const ways: Way[] = [];
  receiver.onGroup = (groupKey) => {
    const before = sent.get(/probe\.n\d+/.exec(groupKey)?.[0] ?? '');
    if (before === undefined) return;
    ways.push({ ms: performance.now() - before.ms, coreMs: coreMs() - before.coreMs });
  };
  for (let i = from; i < to; i++) {
    const series = `probe.n${i}`;
    sent.set(series, { ms: performance.now(), coreMs: coreMs() });
    socket.write(`${series} 200 -1\n`);
    await pause(everyMs);
  }
  const endMs = performance.now() + LATE_MS;
  while (ways.length < to - from && performance.now() < endMs) await pause(50);
  return ways;
}

/** Sends new names until it is over; gives how many were sent. */
async function learn(
  socket: Socket,
  system: System,
  isOver: (sent: number) => boolean,
): Promise<number> {
  const before = await seriesOf(system);
  let sent = 0;
  let learnt = 0;
  while (!isOver(sent)) {
    while (sent < learnt + NAMES_UNDER_WAY) {
      const lines = Array.from(
        { length: NAMES_PER_WRITE },
        () => `dc.host${sent++}.cpu.user 1 -1\n`,
      );
      socket.write(lines.join(''));
    }
    await pause(100);
    learnt = (await seriesOf(system)) - before;
  }
  return sent;
}

function seriesOf({ urls: [url = ''] }: System): Promise<number> {
  return metricOf(url, 'tocsin_series');
}
