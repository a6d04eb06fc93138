/**
 * Measures the processor time of the fold alone, by folding the entries of a busy cluster in memory. The figures
 * include no codec, disk or socket, so they show the effect of changing a reducer.
 *
 * The fastest of several rounds counts, because other work on the machine can only slow a round down. To compare two
 * builds, run them in alternating pairs. Prints a table, and one JSON line for each case.
 */

import type { Command } from '../src/commands/command.ts';
import type { PushedAlert } from '../src/commands/input/alerts.ts';
import { labelsFrom } from '../src/commands/labels.ts';
import { nextCronTime } from '../src/io/base/lib/time/cron.ts';
import { nextCommands } from '../src/projections/decisions/next-commands.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../src/projections/fold/state/reducers.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { check, config, receiver, route } from '../test/support/scenario-config.ts';

const SERIES = 100_000;
/** Readings in one entry, as a busy node batches them. */
const READINGS = 4_096;
const READING_ENTRIES = 100;
/** One reading in so many crosses the threshold, up or down. */
const CHANGING = 100;
const ALERTS = 10_240;
/** Prometheus sends at most 256 alerts in one request; an entry holds several requests. */
const PUSHED = 64;
/** Alerts with one value of this label are one group. */
const CLUSTERS = 500;
const ROUNDS = 5;
const STARTS_AT = 1_700_000_000_000;

/** One history; each case goes on where the one before it ended. */
class History {
  readonly projection = new Projection(INITIAL_STATE);
  at = STARTS_AT;
  /** Processor time of all folds so far, in microseconds. */
  spentUs = 0;
  #index = 0;

  append(...commands: readonly Command[]): void {
    const before = process.cpuUsage();
    this.projection.fold(++this.#index, { at: this.at, commands });
    const { system, user } = process.cpuUsage(before);
    this.spentUs += user + system;
  }
}

interface Case {
  readonly name: string;
  readonly count: number;
  readonly run: (history: History) => void;
}

const ALERT_CASES: readonly Case[] = [
  { name: 'new alerts', count: ALERTS, run: (history) => pushAll(history, 0) },
  { name: 'refreshed alerts', count: ALERTS * 4, run: refresh },
  { name: 'notifications of firing alerts', count: CLUSTERS, run: notify },
  { name: 'resolved alerts', count: ALERTS, run: (history) => pushAll(history, history.at) },
  { name: 'notifications of resolved alerts', count: CLUSTERS, run: notify },
];

const READING_CASES: readonly Case[] = [
  { name: '1 % changing readings, for: 1h', count: READINGS * READING_ENTRIES, run: read },
];

const FIRING_CASES: readonly Case[] = [
  { name: '1 % changing readings, for: 0s', count: READINGS * READING_ENTRIES, run: read },
];

/** Each reading has another value than the one before. The second case begins the breaches. */
const STEADY_CASES: readonly Case[] = [
  { name: 'readings outside a breach', count: READINGS * READING_ENTRIES, run: readAbove(50) },
  {
    name: 'readings of which a quarter begin a breach',
    count: READINGS * READING_ENTRIES,
    run: readAbove(95),
  },
  { name: 'readings during a breach', count: READINGS * READING_ENTRIES, run: readAbove(96) },
];

freezeStates(false);
const fastest = new Map<string, number>();
for (let round = 0; round < ROUNDS; round++) {
  measure(historyWith('1h'), READING_CASES);
  measure(historyWith('1h'), STEADY_CASES);
  measure(historyWith('0s'), FIRING_CASES);
  measure(historyWith('1h'), ALERT_CASES);
}
console.log('NS EACH   CASE');
for (const [name, ns] of fastest) console.log(`${ns.toFixed(0).padEnd(9)} ${name}`);
for (const [name, ns] of fastest) console.log(JSON.stringify({ bench: 'fold', name, ns }));

function measure(history: History, cases: readonly Case[]): void {
  for (const { count, name, run } of cases) {
    globalThis.gc?.();
    const before = history.spentUs;
    run(history);
    const ns = ((history.spentUs - before) * 1_000) / count;
    fastest.set(name, Math.min(ns, fastest.get(name) ?? Infinity));
  }
}

function historyWith(lasting: string): History {
  const history = new History();
  const model = config({
    route: route({ to: 'team', by: ['cluster'], interval: '1m' }),
    receivers: [receiver('team')],
    checks: [check({ series: 'servers.*.cpu', above: 90, for: lasting })],
  });
  history.append({ kind: 'reducers', version: REDUCERS_MAX });
  history.append({ kind: 'config', origin: 'bench', source: '', externalUrl: null, config: model });
  const names = Array.from({ length: SERIES }, (_, i) => `servers.web-${i}.cpu`);
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  history.append({
    kind: 'observe',
    source: 'bench',
    names,
    ids,
    values: new Float64Array(SERIES),
  });
  return history;
}

function read(history: History): void {
  const isHigh = new Uint8Array(SERIES);
  for (let entry = 0; entry < READING_ENTRIES; entry++) {
    const ids = idsOf(entry);
    const values = Float64Array.from(ids, (id, i) => {
      if (i % CHANGING === 0) isHigh[id] = 1 - (isHigh[id] ?? 0);
      return isHigh[id] === 1 ? 95 : 50;
    });
    history.at += 100;
    history.append({ kind: 'observe', source: 'bench', names: [], ids, values });
  }
}

function readAbove(base: number): Case['run'] {
  return (history) => {
    for (let entry = 0; entry < READING_ENTRIES; entry++) {
      const values = new Float64Array(READINGS).fill(base + entry / READING_ENTRIES);
      history.at += 100;
      history.append({ kind: 'observe', source: 'bench', names: [], ids: idsOf(entry), values });
    }
  };
}

function idsOf(entry: number): Int32Array {
  return Int32Array.from({ length: READINGS }, (_, i) => (entry * READINGS + i) % SERIES);
}

/** Pushes each alert once; `endsAt` 0 leaves its end to the time after which it counts as resolved. */
function pushAll(history: History, endsAt: number): void {
  for (let first = 0; first < ALERTS; first += PUSHED) {
    const alerts = Array.from({ length: PUSHED }, (_, i) => pushed(first + i, endsAt));
    history.append({ kind: 'alerts', source: 'bench', alerts });
  }
}

function refresh(history: History): void {
  for (let minute = 0; minute < 4; minute++) {
    history.at += 60_000;
    pushAll(history, 0);
  }
}

function pushed(n: number, endsAt: number): PushedAlert {
  return {
    labels: labelsFrom([
      ['alertname', `HighLatency${n % 7}`],
      ['cluster', `c${n % CLUSTERS}`],
      ['instance', `web-${n}:9100`],
    ]),
    annotations: labelsFrom([['summary', `latency of web-${n} is high`]]),
    generatorUrl: 'http://prometheus:9090/graph?g0.expr=x',
    startsAt: STARTS_AT,
    endsAt,
  };
}

function noTimeIntervals(): never {
  throw new Error('the configuration has no time intervals');
}

/** Decides and delivers all that is due within the next group interval. */
function notify(history: History): void {
  history.at += 60_000;
  const options = {
    node: 'bench',
    integrationTypes: new Set(['webhook']),
    localTimeIn: noTimeIntervals,
    nextCronTime,
    underWay: [],
    appliedAt: history.at,
    holdUntil: 0,
  };
  for (;;) {
    const commands = nextCommands(history.projection.state, history.at, options);
    if (commands.length === 0) return;
    history.append(...commands);
    const outcomes = commands.flatMap((command): Command[] =>
      command.kind === 'attempt'
        ? [{ ...command, kind: 'outcome', result: 'delivered', status: 200, detail: '', tookMs: 5 }]
        : [],
    );
    if (outcomes.length > 0) history.append(...outcomes);
  }
}
