/**
 * `npm run bench -- conditions [--series=100000] [--only=speed|pauses|reload]`: what expression checks cost in the fold.
 *
 * It measures the processor time of the process for each reading, the heap for each series, and the longest piece of work
 * between two pauses. It fails for a piece over 100 ms. Prints a table and one JSON line a case.
 */

import { parseArgs } from 'node:util';
import type { Command } from '../src/commands/command.ts';
import { encodeCanonical } from '../src/log/codec.ts';
import { worstTrackBytes } from '../src/projections/conditions/track-bytes.ts';
import { expressionChecksOf } from '../src/projections/conditions/compiled-checks.ts';
import { INITIAL_STATE } from '../src/projections/initial.ts';
import { Projection } from '../src/projections/projection.ts';
import { REDUCERS_MAX } from '../src/projections/reducers.ts';
import { pagesOf, storedPage } from '../src/projections/store/snapshot-pages.ts';
import type { Steps } from '../src/projections/store/steps.ts';
import { hasDue } from '../src/projections/store/timers.ts';
import { freezeStates } from '../src/projections/transaction.ts';
import {
  check,
  config,
  expressionCheck,
  type ExpressionSketch,
} from '../test/support/scenario-config.ts';
import { coreMs, longestPiece, PIECE_MS_MAX } from './turns/pieces.ts';

const { values: flags } = parseArgs({
  options: { series: { type: 'string', default: '100000' }, only: { type: 'string' } },
});
const SERIES = Number(flags.series);
/** Readings in one entry, as a busy node batches them. */
const READINGS = 4_096;
/** Log time passes as at 200,000 readings a second. */
const ENTRY_MS = 20;
/** Seven seconds, so that a bucket of a window of a minute ends. */
const ENTRIES = 350;

const WINDOW = { value: 'avg(series, 1m)', above: 90 };
const EACH = { series: { cpu: 'servers.<host>.cpu' }, value: 'avg(cpu, 1m)', above: 90 };
const ALL = { series: { cpu: 'servers.*.cpu' }, value: 'sum(rate(cpu, 1m))', above: 1e12 };
const SHARED = {
  series: { cpu: 'servers.<host>.cpu', all: 'servers.*.cpu' },
  value: 'cpu / avg(all)',
  above: 90,
};

class History {
  readonly projection = new Projection(INITIAL_STATE);
  readonly series: number;
  at = 1_700_000_000_000;
  #index = 0;

  /** Null is a plain check. */
  constructor(sketch: ExpressionSketch | null, series: number) {
    this.series = series;
    longestPiece(this.fold({ kind: 'reducers', version: REDUCERS_MAX }));
    longestPiece(this.reload(sketch));
  }

  fold(command: Command): Steps<unknown> {
    return this.projection.foldInSteps(++this.#index, { at: this.at, commands: [command] });
  }

  reload(sketch: ExpressionSketch | null): Steps<unknown> {
    const model = config(
      sketch === null ? { checks: [check()] } : { expressionChecks: [expressionCheck(sketch)] },
    );
    return this.fold({
      kind: 'config',
      origin: 'bench',
      source: '',
      externalUrl: null,
      config: model,
    });
  }

  *create(): Steps<void> {
    for (let first = 0; first < this.series; first += READINGS) {
      const length = Math.min(READINGS, this.series - first);
      const names = Array.from({ length }, (_, i) => `servers.web-${first + i}.cpu`);
      const ids = Int32Array.from(names, (_, i) => -1 - i);
      this.at += ENTRY_MS;
      yield* this.fold({
        kind: 'observe',
        source: 'bench',
        names,
        ids,
        values: new Float64Array(length).fill(0.5),
      });
    }
  }

  *read(entries: number, base = 50): Steps<void> {
    const [ids, values] = [new Int32Array(READINGS), new Float64Array(READINGS)];
    for (let entry = 0; entry < entries; entry++) {
      for (let i = 0; i < READINGS; i++) ids[i] = (entry * READINGS + i) % this.series;
      this.at += ENTRY_MS;
      yield* this.fold({
        kind: 'observe',
        source: 'bench',
        names: [],
        ids,
        values: values.fill(base + entry / entries),
      });
    }
  }

  *wait(ms: number): Steps<void> {
    this.at += ms;
    while (hasDue(this.projection.state.foldTimers, this.at)) yield* this.fold({ kind: 'clock' });
  }

  *encode(): Steps<void> {
    for (const page of pagesOf(this.projection.state)) yield void encodeCanonical(storedPage(page));
  }
}

freezeStates(false);
for (const [name, measure] of Object.entries({
  speed: measureSpeed,
  pauses: measurePauses,
  reload: measureReload,
})) {
  if ((flags.only ?? name) === name) measure();
}

function measureSpeed(): void {
  console.log(
    'CASE                                    NS A READING  BYTES A SERIES  IN BREACH  BUDGET',
  );
  speedOf('plain', null);
  const few = speedOf('one window, a tenth of the series', WINDOW, SERIES / 10);
  const many = speedOf('one window', WINDOW);
  speedOf('an expression over a window', { ...WINDOW, value: 'avg(series, 1m) + 1' });
  speedOf('an instance for each series', EACH);
  speedOf('one instance', ALL);
  console.log(`ten times the series cost ${(many / few).toFixed(2)} times as much a reading`);
}

function speedOf(name: string, sketch: ExpressionSketch | null, series = SERIES): number {
  const empty = heapBytes();
  const history = new History(sketch && { ...sketch, for: '1h' }, series);
  longestPiece(history.create());
  const before = process.cpuUsage();
  longestPiece(history.read(ENTRIES));
  const { system, user } = process.cpuUsage(before);
  const ns = (1_000 * (system + user)) / (ENTRIES * READINGS);
  const bytes = (heapBytes() - empty) / series;
  if (sketch !== null) longestPiece(history.read(Math.ceil(series / READINGS), 1e6));
  longestPiece(history.wait(1_000));
  const breachBytes = (heapBytes() - empty) / series;
  const budget = worstTrackBytes(expressionChecksOf(history.projection.state), 'servers.a.cpu');
  const cells = [ns, bytes, breachBytes, budget].map((each) => each.toFixed(0).padEnd(13));
  console.log(`${name.padEnd(40)}${cells.join(' ')}`);
  console.log(
    JSON.stringify({ bench: 'conditions', name, series, ns, bytes, breachBytes, budget }),
  );
  return ns;
}

function measurePauses(): void {
  console.log(`${'WORK'.padEnd(58)}CORE      LONGEST PIECE`);
  const held = { series: ALL.series, value: 'sum(held(cpu > 0, 1m))', above: 1e12 };
  const cases = {
    'one pattern': { ...WINDOW, for: '1m' },
    'one instance': held,
    'a shared input': SHARED,
  };
  for (const [name, sketch] of Object.entries(cases)) {
    const history = new History(sketch, SERIES);
    pausesOf(`${name}: new series`, history.create());
    pausesOf(`${name}: 2 s of readings`, history.read(2_000 / ENTRY_MS, 200));
    pausesOf(`${name}: the pages of a snapshot`, history.encode());
    pausesOf(`${name}: all timers at once`, history.wait(60_000));
    pausesOf(
      `${name}: reload with another expression`,
      history.reload({ ...sketch, value: `${sketch.value} * 2` }),
    );
    const ids = Int32Array.from({ length: 8_192 }, (_, id) => id);
    pausesOf(
      `${name}: forget series`,
      history.fold({ kind: 'forgetSeries', ids, knownUntil: history.at }),
    );
  }
}

function measureReload(): void {
  const history = new History(null, 10 * SERIES);
  longestPiece(history.create());
  pausesOf('reload with a window for ten times the series', history.reload(WINDOW));
}

function pausesOf(name: string, work: Steps<unknown>): void {
  const began = coreMs();
  const longestMs = longestPiece(work);
  const ms = coreMs() - began;
  console.log(`${name.padEnd(57)} ${`${ms.toFixed(0)} ms`.padEnd(9)} ${longestMs.toFixed(0)} ms`);
  console.log(JSON.stringify({ bench: 'conditions', name, ms, longestMs }));
  if (longestMs > PIECE_MS_MAX) process.exitCode = 1;
}

function heapBytes(): number {
  globalThis.gc?.();
  return process.memoryUsage().heapUsed;
}
