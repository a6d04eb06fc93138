/**
 * What it costs to learn new names of series, and to judge the first reading of each after a reload that
 * changes the checks, by the number of checks. In processor time, folded in memory, without codec and disk.
 *
 * The longest step is the longest time for which such work holds the event loop. Prints a table and one JSON
 * line a case. With `--over-limit` it starts the program on more than 2^24 names instead.
 */

import type { Command } from '../src/commands/command.ts';
import type { Config } from '../src/commands/config.ts';
import { INITIAL_STATE } from '../src/projections/initial.ts';
import { Projection } from '../src/projections/projection.ts';
import { freezeStates } from '../src/projections/transaction.ts';
import { check, config } from '../test/support/scenario-config.ts';
import { overLimit } from './series/over-limit.ts';

const SERIES = 200_000;
/** New names in an entry, as a node proposes them, and known series in one. */
const NAMES = 512;
const READINGS = 8_192;
const CHECKS = [1, 100, 1_000, 10_000];
const STARTS_AT = 1_700_000_000_000;

/** Processor time of this process in milliseconds. */
function cpuMs(): number {
  const { system, user } = process.cpuUsage();
  return (system + user) / 1_000;
}

class History {
  readonly #projection = new Projection(INITIAL_STATE);
  #index = 0;
  spentMs = 0;
  longestMs = 0;

  append(command: Command): void {
    const at = STARTS_AT + 10 * this.#index;
    const steps = this.#projection.foldInSteps(++this.#index, { at, commands: [command] });
    for (let isDone = false; !isDone;) {
      const before = cpuMs();
      isDone = steps.next().done === true;
      const tookMs = cpuMs() - before;
      this.spentMs += tookMs;
      this.longestMs = Math.max(this.longestMs, tookMs);
    }
  }

  /** Begins to measure anew. */
  reset(): void {
    globalThis.gc?.();
    this.spentMs = 0;
    this.longestMs = 0;
  }
}

if (process.argv.includes('--over-limit')) {
  await overLimit();
} else {
  freezeStates(false);
  console.log('CHECKS   NAMES/S   STEP MS   RELOAD MS   STEP MS   FIRST READINGS/S   STEP MS');
  for (const count of CHECKS) measure(count);
}

function measure(checks: number): void {
  const history = new History();
  history.append({ kind: 'reducers', version: 4 });
  history.append(configured(checks, 90));
  history.reset();
  for (let from = 0; from < SERIES; from += NAMES) history.append(named(from));
  const learnt = { perSecond: (1_000 * SERIES) / history.spentMs, stepMs: history.longestMs };
  history.reset();
  history.append(configured(checks, 80));
  const reload = { ms: history.spentMs, stepMs: history.longestMs };
  history.reset();
  for (let from = 0; from < SERIES; from += READINGS) history.append(known(from));
  const first = { perSecond: (1_000 * SERIES) / history.spentMs, stepMs: history.longestMs };
  const ofNames = [checks, learnt.perSecond, learnt.stepMs];
  const figures = [...ofNames, reload.ms, reload.stepMs, first.perSecond, first.stepMs];
  const widths = [9, 10, 10, 12, 10, 19, 0];
  console.log(figures.map((each, i) => each.toFixed(0).padEnd(widths[i] ?? 0)).join(''));
  console.log(JSON.stringify({ bench: 'series', checks, learnt, reload, first }));
}

/** One check for all hosts, and one for each of many others. */
function configured(count: number, above: number): Command {
  const model: Config = config({
    checks: Array.from({ length: count }, (_, i) => {
      const series = i === 0 ? 'dc*.host*.cpu.*' : `dc*.host${i}.{cpu,mem}.*`;
      return check({ name: `Check${i}`, series, above: above + i });
    }),
  });
  return { kind: 'config', origin: 'bench', source: '', externalUrl: null, config: model };
}

function named(from: number): Command {
  const count = Math.min(NAMES, SERIES - from);
  const names = Array.from({ length: count }, (_, i) => {
    return `dc${(from + i) % 7}.host${from + i}.cpu.core${i % 8}`;
  });
  const ids = Int32Array.from(names, (_, i) => -1 - i);
  return { kind: 'observe', source: 'bench', names, ids, values: new Float64Array(count) };
}

function known(from: number): Command {
  const count = Math.min(READINGS, SERIES - from);
  const ids = Int32Array.from({ length: count }, (_, i) => from + i);
  return { kind: 'observe', source: 'bench', names: [], ids, values: new Float64Array(count) };
}
