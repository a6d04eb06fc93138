/**
 * Measures what one request costs three servers that each receive it, for several shapes of traffic.
 *
 * Tocsin, Alertmanager and the bare loop take turns with the same requests, so that a change in the speed of the
 * machine affects them alike. Each figure is the median of these turns.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { Cluster } from '../cluster/members.ts';
import { startAlertmanagers } from '../cluster/peers.ts';
import { inScratch, pause, percentile } from '../cluster/process.ts';
import { PROMETHEUS_VALID_MS, Pushes, type PushedRange, type Traffic } from '../cluster/pushes.ts';
import {
  CONFIG,
  startAlertmanagersApart,
  startBareLoops,
  stopAll,
  type Server,
} from './servers.ts';

interface Shape extends Traffic {
  readonly phase: keyof typeof TURNS;
  readonly requestsPerTurn: number;
}

/** Prometheus uses one connection to each server, and most of its requests are small. */
const SHAPES: readonly Shape[] = [
  { phase: 'new', alertsPerRequest: 4, connections: 1, requestsPerTurn: 300 },
  { phase: 'new', alertsPerRequest: 64, connections: 1, requestsPerTurn: 72 },
  { phase: 'new', alertsPerRequest: 64, connections: 24, requestsPerTurn: 72 },
  { phase: 'refreshed', alertsPerRequest: 4, connections: 1, requestsPerTurn: 2_400 },
  { phase: 'refreshed', alertsPerRequest: 64, connections: 1, requestsPerTurn: 300 },
  { phase: 'refreshed', alertsPerRequest: 64, connections: 24, requestsPerTurn: 300 },
  { phase: 'one a second', alertsPerRequest: 4, connections: 1, requestsPerTurn: 20 },
];
const TURNS = { new: newAlerts, refreshed: refreshes, 'one a second': oneRefreshASecond };
const MEASURED_TURNS = 5;
/** The leader writes a refresh that it has answered from memory within this time. */
export const WRITTEN_AFTER_MS = 11_000;

/** Summed over the three servers. */
interface Usage {
  readonly ms: number;
  /** How often a thread was given a core. */
  readonly wakeups: number;
  /** System calls that read or write a socket, a file or an event counter. */
  readonly calls: number;
  readonly entries: number;
}

interface Contender {
  readonly name: string;
  readonly servers: readonly Server[];
  readonly entries?: () => Promise<number>;
}

interface Client extends Contender {
  readonly pushes: Pushes;
}

/** Yields, for each measured turn, what each client's servers have used for one request. */
type Turns = AsyncGenerator<readonly Usage[]>;

/** Prints a table with a JSON line for each of its rows. `only` selects the shapes whose name matches it. */
export async function compareRequests(isAlone: boolean, only: RegExp): Promise<void> {
  console.log(
    'ALERTS CONNECTIONS PHASE         SERVERS       CPU MS  RATIO   ENTRIES WAKEUPS READS+WRITES',
  );
  for (const shape of SHAPES) {
    const name = `${shape.phase}/${shape.alertsPerRequest}/${shape.connections}`;
    if (only.test(name)) await inScratch((folder) => compareShape(folder, shape, isAlone));
  }
}

async function compareShape(folder: string, shape: Shape, isAlone: boolean): Promise<void> {
  const cluster = await Cluster.start(folder, CONFIG);
  const leader = await cluster.leader();
  const startTheirs = (): Promise<readonly Server[]> =>
    shape.phase === 'one a second'
      ? startAlertmanagers(folder, CONFIG, 3)
      : startAlertmanagersApart(folder, 3);
  const theirs = isAlone ? [] : await startTheirs();
  // The bare loop is the floor of a durable push.
  const bare = shape.phase === 'new' && shape.connections === 1 ? await startBareLoops(folder) : [];
  const entries = (): Promise<number> => leader.metric('tocsin_raft_commit_index');
  const contenders: readonly Contender[] = [
    { name: 'tocsin', servers: cluster.members, entries },
    { name: 'alertmanager', servers: theirs },
    { name: 'bare loop', servers: bare },
  ].filter(({ servers }) => servers.length > 0);
  const traffic = shape.phase === 'new' ? shape : { ...shape, validMs: PROMETHEUS_VALID_MS };
  const clients = contenders.map((contender) => {
    const urls = contender.servers.map(({ url }) => url);
    return { ...contender, pushes: new Pushes(urls, traffic) };
  });
  try {
    printRows(shape, contenders, await Array.fromAsync(TURNS[shape.phase](clients, shape)));
  } finally {
    await Promise.all(clients.map(({ pushes }) => pushes.close()));
    await Promise.all([cluster.stop(), stopAll([...theirs, ...bare])]);
  }
}

/** Pushes other alerts in each turn. In the first turns, V8 compiles and the heaps grow. */
async function* newAlerts(clients: readonly Client[], shape: Shape): Turns {
  const warmUpTurns = 7;
  const count = shape.alertsPerRequest * shape.requestsPerTurn;
  for (let turn = 0; turn < warmUpTurns + MEASURED_TURNS; turn++) {
    const usages: Usage[] = [];
    for (const client of clients) {
      const range = { from: turn * count, count };
      client.pushes.prepare(range);
      usages.push(...(await measure([client], shape, () => client.pushes.push(range))));
    }
    if (turn >= warmUpTurns) yield usages;
  }
}

/**
 * Repeats the same alerts once in each turn. A turn lasts until Tocsin has written each refresh to its log, so it includes
 * that work, and the idling of all servers meanwhile.
 */
async function* refreshes(clients: readonly Client[], shape: Shape): Turns {
  const range = { from: 0, count: shape.alertsPerRequest * shape.requestsPerTurn };
  await fireAndRepeat(clients, range);
  for (let turn = 0; turn <= MEASURED_TURNS; turn++) {
    const usages = await measure(clients, shape, async () => {
      let written: Promise<unknown> | undefined;
      for (const { pushes } of clients) {
        pushes.prepare(range);
        await pushes.push(range);
        written ??= pause(WRITTEN_AFTER_MS);
      }
      await written;
    });
    if (turn > 0) yield usages;
  }
}

/** Sends one request a second to all servers, so that each alert is repeated once a minute. */
async function* oneRefreshASecond(clients: readonly Client[], shape: Shape): Turns {
  const count = shape.alertsPerRequest;
  await fireAndRepeat(clients, { from: 0, count: 60 * count });
  let second = 0;
  for (let turn = 0; turn <= MEASURED_TURNS; turn++) {
    const usages = await measure(clients, shape, async () => {
      for (let i = 0; i < shape.requestsPerTurn; i++) {
        const range = { from: (second++ % 60) * count, count };
        await Promise.all([pause(1_000), ...clients.map(({ pushes }) => pushes.push(range))]);
      }
    });
    if (turn > 0) yield usages;
  }
}

/** Pushes the alerts twice. Tocsin commits the first repeat of an alert before it answers, like a new alert. */
async function fireAndRepeat(clients: readonly Client[], range: PushedRange): Promise<void> {
  // Many large requests at once are quick, so that no alert expires before the turns begin.
  const traffic = { alertsPerRequest: 48, connections: 24, validMs: PROMETHEUS_VALID_MS };
  for (const { servers } of [...clients, ...clients]) {
    const pushes = new Pushes(
      servers.map(({ url }) => url),
      traffic,
    );
    await pushes.push(range);
    await pushes.close();
  }
}

/** Returns what each contender's servers use for one request, while `turn` runs. */
async function measure(
  contenders: readonly Contender[],
  { requestsPerTurn: requests }: Shape,
  turn: () => Promise<unknown>,
): Promise<readonly Usage[]> {
  const countEntries = (): Promise<number[]> =>
    Promise.all(contenders.map(async ({ entries }) => (await entries?.()) ?? 0));
  const entriesBefore = await countEntries();
  const before = contenders.map(({ servers }) => usageOf(servers));
  await turn();
  const after = contenders.map(({ servers }) => usageOf(servers));
  const entriesAfter = await countEntries();
  return after.map(({ calls, ms, wakeups }, i) => ({
    ms: (ms - (before[i]?.ms ?? NaN)) / requests,
    wakeups: (wakeups - (before[i]?.wakeups ?? NaN)) / requests,
    calls: (calls - (before[i]?.calls ?? NaN)) / requests,
    entries: ((entriesAfter[i] ?? NaN) - (entriesBefore[i] ?? NaN)) / requests,
  }));
}

/** Returns what the servers have used since their start. */
export function usageOf(servers: readonly Server[]): Omit<Usage, 'entries'> {
  const usage = { ms: 0, wakeups: 0, calls: 0 };
  for (const { child } of servers) {
    for (const thread of readdirSync(`/proc/${child.pid}/task`)) {
      const stat = readFileSync(`/proc/${child.pid}/task/${thread}/schedstat`, 'utf8');
      const [ns = 0, , slices = 0] = stat.split(' ').map(Number);
      usage.ms += ns / 1e6;
      usage.wakeups += slices;
    }
    const io = readFileSync(`/proc/${child.pid}/io`, 'utf8');
    for (const [, calls] of io.matchAll(/^sysc[rw]: (\d+)/gm)) usage.calls += Number(calls);
  }
  return usage;
}

function printRows(
  shape: Shape,
  contenders: readonly Contender[],
  results: readonly (readonly Usage[])[],
): void {
  const { alertsPerRequest, connections, phase } = shape;
  const turnsOf = (name: string): readonly Usage[] => {
    const column = contenders.findIndex((each) => each.name === name);
    return results.flatMap((turn) => turn[column] ?? []);
  };
  const theirs = turnsOf('alertmanager');
  for (const { name } of contenders) {
    const turns = turnsOf(name);
    const medianOf = (field: keyof Usage): number => median(turns.map((each) => each[field]));
    const figures = {
      ms: medianOf('ms'),
      ratio: median(turns.map(({ ms }, i) => ms / (theirs[i]?.ms ?? NaN))),
      entries: medianOf('entries'),
      wakeups: medianOf('wakeups'),
      calls: medianOf('calls'),
    };
    const traffic = `${alertsPerRequest}`.padEnd(7) + `${connections}`.padEnd(12);
    const cells = Object.values(figures).map((figure) => figure.toFixed(2).padEnd(8));
    console.log(`${traffic}${phase.padEnd(14)}${name.padEnd(14)}${cells.join('')}`.trimEnd());
    const request = { alertsPerRequest, connections, phase, name, ...figures };
    console.log(JSON.stringify({ bench: 'push', request }));
  }
}

function median(values: readonly number[]): number {
  return percentile(values, 0.5);
}
