/**
 * `npm run bench -- conditions [--series=100000] [--only=speed|release|pauses|reload]` measures the cost of expression checks
 * in the fold.
 *
 * It measures processor time for each reading, heap for each series, and the longest time between two yields to the
 * event loop. It fails if that time exceeds 100 ms, or if a ratio to the last release misses its target. Prints a table, one
 * JSON line for each case, and the ratios with their targets.
 *
 * `conditions/history.ts` makes the points. Their timestamps have a second of jitter, and one point in a hundred is lost.
 * One host in a hundred sends each pair of its rounds in the wrong order.
 */

import { parseArgs } from 'node:util';
import { encodeBatch } from '../src/log/codec.ts';
import { expressionChecksOf } from '../src/projections/fold/sources/conditions/compiled-checks.ts';
import {
  runToCompletion,
  type Interruptible,
} from '../src/projections/fold/state/store/interruptible.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { worstTrackBytes } from '../src/projections/views/memory/track-bytes.ts';
import type { ExpressionSketch } from '../test/support/scenario-config.ts';
import { compareWithRelease } from './conditions/against-release.ts';
import { History, READINGS } from './conditions/history.ts';
import { coreMs, longestPiece, PIECE_MS_MAX } from './turns/pieces.ts';

const { values: flags } = parseArgs({
  options: { series: { type: 'string', default: '100000' }, only: { type: 'string' } },
});
const SERIES = Number(flags.series);
/** The steps that fill a window of a minute, and the steps of all series that are measured after that. */
const FILLING_STEPS = 7;
const MEASURED_STEPS = 14;

const WINDOW = { value: 'avg(series, 1m)', above: 90 };
const EACH = { series: { cpu: 'servers.<host>.cpu' }, value: 'avg(cpu, 1m)', above: 90 };
const ALL = { series: { cpu: 'servers.*.cpu' }, value: 'sum(rate(cpu, 1m))', above: 1e12 };
const SHARED = {
  series: { cpu: 'servers.<host>.cpu', all: 'servers.*.cpu' },
  value: 'cpu / avg(all)',
  above: 90,
};

freezeStates(false);
for (const [name, measure] of Object.entries({
  speed: measureSpeed,
  release: compareWithRelease,
  pauses: measurePauses,
  reload: measureReload,
})) {
  if ((flags.only ?? name) === name) await measure();
}

function measureSpeed(): void {
  console.log(
    'CASE                                    NS A READING  BYTES A SERIES  IN BREACH  BUDGET',
  );
  speedOf('plain', null);
  const few = speedOf('one window, a tenth of the series', WINDOW, SERIES / 10);
  const many = speedOf('one window', WINDOW);
  const long = speedOf(
    'a window of 60 points',
    { ...WINDOW, value: 'avg(series, 10m)' },
    SERIES / 10,
    61,
  );
  for (const name of ['avg(series, 1h)', 'percentile(series, 95, 1h)'])
    speedOf(`${name}, 360 points`, { ...WINDOW, value: name }, SERIES / 10, 361);
  speedOf('an expression over a window', { ...WINDOW, value: 'avg(series, 1m) + 1' });
  const each = speedOf('an instance for each series', EACH);
  speedOf('one instance', ALL);
  const plain = costOfTimes();
  console.log(`${'FIGURE'.padEnd(66)}MEASURED   TARGET`);
  report(
    'plain checks: readings a second with times, against without',
    plain.speedRatio,
    'at least',
    0.95,
  );
  report('bytes of log that the time adds to a point', plain.bytes, 'at most', 1);
  report(
    'one window: readings that one core folds in a second',
    1e9 / many.ns,
    'at least',
    200_000,
  );
  report('one window: bytes a series', many.bytes, 'at most', 2_000);
  report('a window of 60 points: bytes a series', long.bytes, 'at most', 2_000);
  report('cost of a reading with ten times the series', many.ns / few.ns, 'at most', 1.5);
  report('cost of a reading with a capture, against one pattern', each.ns / many.ns, 'at most', 3);
}

function report(
  name: string,
  measured: number,
  side: 'at least' | 'at most',
  target: number,
): void {
  const isMet = side === 'at least' ? measured >= target : measured <= target;
  const figure = measured.toFixed(measured < 100 ? 2 : 0).padEnd(11);
  console.log(`${name.padEnd(66)}${figure}${side} ${target}${isMet ? '' : ': MISSED'}`);
  console.log(JSON.stringify({ bench: 'conditions', name, measured, target, isMet }));
}

/** A plain check on points with times and on points without. The two take turns, and the best round of each counts. */
function costOfTimes(): { readonly speedRatio: number; readonly bytes: number } {
  const timed = new History(null, SERIES);
  const untimed = new History(null, SERIES);
  untimed.hasTimes = false;
  for (const history of [timed, untimed]) runToCompletion(history.create());
  let timedNs = Infinity;
  let untimedNs = Infinity;
  for (let round = 0; round < 10; round++) {
    timedNs = Math.min(timedNs, timed.nsPerReading(MEASURED_STEPS * SERIES));
    untimedNs = Math.min(untimedNs, untimed.nsPerReading(MEASURED_STEPS * SERIES));
  }
  const sizeOfNextEntry = (history: History): number =>
    encodeBatch({ commands: [history.nextPoints(50)], at: history.at }).length;
  return {
    speedRatio: untimedNs / timedNs,
    bytes: (sizeOfNextEntry(timed) - sizeOfNextEntry(untimed)) / READINGS,
  };
}

function speedOf(
  name: string,
  sketch: ExpressionSketch | null,
  series = SERIES,
  fillingSteps = FILLING_STEPS,
): { readonly ns: number; readonly bytes: number } {
  // Caches of the last fold would keep the previous case in the heap.
  runToCompletion(new History(sketch, 1).create());
  const empty = heapBytes();
  const history = new History(sketch && { ...sketch, for: '1h' }, series);
  longestPiece(history.create());
  longestPiece(history.read(fillingSteps));
  const ns = history.nsPerReading(MEASURED_STEPS * SERIES);
  const bytes = (heapBytes() - empty) / series;
  if (sketch !== null) longestPiece(history.read(1, 1e6));
  longestPiece(history.wait(1_000));
  const breachBytes = (heapBytes() - empty) / series;
  const budget = worstTrackBytes(expressionChecksOf(history.projection.state), 'servers.a.cpu');
  const cells = [ns, bytes, breachBytes, budget].map((each) => each.toFixed(0).padEnd(13));
  console.log(`${name.padEnd(40)}${cells.join(' ')}`);
  console.log(
    JSON.stringify({ bench: 'conditions', name, series, ns, bytes, breachBytes, budget }),
  );
  return { ns, bytes };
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
    pausesOf(`${name}: four steps of readings`, history.read(4, 200));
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

function pausesOf(name: string, work: Interruptible<unknown>): void {
  const began = coreMs();
  const longestMs = longestPiece(work);
  const ms = coreMs() - began;
  console.log(`${name.padEnd(57)} ${`${ms.toFixed(0)} ms`.padEnd(9)} ${longestMs.toFixed(0)} ms`);
  console.log(JSON.stringify({ bench: 'conditions', name, ms, longestMs }));
  if (longestMs > PIECE_MS_MAX) process.exitCode = 1;
}

function heapBytes(): number {
  // The first collection only marks some buffers and weak entries as free.
  globalThis.gc?.();
  globalThis.gc?.();
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
