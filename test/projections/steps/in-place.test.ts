/** A fold that changes calm windows in place computes the same states as a fold that copies them. */

import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { timesField } from '../../../src/commands/input/observe.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { stateBytes } from '../../../src/io/storage/disk/backup-format.ts';
import { PageHashes, rootOf } from '../../../src/io/storage/snapshots/root.ts';
import { decodeBatch, encodeBatch } from '../../../src/log/codec.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { UNDO_WORK_MAX } from '../../../src/projections/fold/state/owned-windows.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { rowAt } from '../../../src/projections/fold/state/store/paged-table.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { record, temporaryFolder } from '../../io/cli/recording.ts';
import { writeJournal } from '../../io/replay/journal/journals.ts';
import { config, expressionCheck } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const NAMES = ['servers.a.cpu', 'servers.b.cpu'];

/** Returns the entries with which a cluster begins that has these checks. */
function beginning(sketches, reducers = REDUCERS_MAX) {
  const expressionChecks = sketches.map((each, i) =>
    expressionCheck({ name: `Check${i}`, ...each }),
  );
  const scenario = new Scenario({ config: config({ checks: [], expressionChecks }), reducers });
  return scenario.log.map((bytes) => decodeBatch(bytes));
}

/** Each point is the position of a name, a time and a value. */
function observe(points) {
  return {
    kind: 'observe',
    source: 'carbon',
    names: NAMES,
    ids: Int32Array.from(points, ([name]) => -1 - name),
    values: Float64Array.from(points, ([, , value]) => value),
    ...timesField(points.map(([, time]) => time)),
  };
}

/** Two folds of one log. `inPlace` is never kept, unless a test does so. */
class Folds {
  inPlace = new Projection(INITIAL_STATE);
  copying = new Projection(INITIAL_STATE);
  index = 0;
  at = 0;
  log = [];

  constructor(batches) {
    for (const batch of batches) this.fold(batch.at, batch.commands);
  }

  get samples() {
    return rowAt(this.inPlace.state.tracks, 0)?.[0].samples;
  }

  /** Folds an entry, and calls `meanwhile` wherever the fold yields. Returns whether the first window changed in place, and stayed in its row. */
  fold(at, commands, meanwhile = () => undefined) {
    const batch = { at: (this.at = at), commands };
    const before = this.samples;
    const text = String(before);
    this.log.push(batch);
    const steps = this.inPlace.foldInterruptibly(++this.index, batch);
    let step = steps.next();
    for (; !step.done; step = steps.next()) meanwhile();
    expect(step.value.transitions).toEqual(this.copying.apply(this.index, batch));
    expect(rootOf(this.inPlace.state)).toBe(rootOf(this.copying.keep()));
    return before === this.samples && String(before) !== text;
  }

  /** Folds the next point of the first series. Every other timestamp is a second late. */
  reading(value, meanwhile) {
    const at = this.at + 10_000;
    return this.fold(at, [observe([[0, at + 1_000 * (this.index % 2), value]])], meanwhile);
  }
}

const AVERAGE = { value: 'avg(series, 1m)', above: 90 };

function calmFolds(sketches = [AVERAGE], value = 50) {
  const folds = new Folds(beginning(sketches));
  for (let i = 0; i < 20; i++) folds.reading(value);
  return folds;
}

test.for([
  ...['avg', 'min', 'max', 'median', 'sum', 'count', 'rate', 'delta'].map((name) => [
    { value: `${name}(series, 1m)`, above: 900 },
  ]),
  [{ value: 'percentile(series, 95, 1m)', above: 90 }],
  [{ value: 'avg(series, 1m) + 1', above: 90 }],
  [{ series: { cpu: 'servers.<host>.cpu' }, value: 'avg(cpu, 1m)', above: 90 }],
  [AVERAGE, { value: 'max(series, 2m)', above: 90 }],
  [AVERAGE, { above: { warning: 10, critical: 90 } }],
])('a reading with jitter changes the window in place: %j', (sketches) => {
  const folds = calmFolds(sketches);

  expect([51, 52, 53].map((value) => folds.reading(value))).toEqual([true, true, true]);
});

test('a window changes in place during a spike that is no breach, but not while its alert fires', () => {
  const folds = calmFolds();

  expect([200, 50].map((value) => folds.reading(value))).toEqual([true, true]);
  folds.reading(900);
  expect(folds.inPlace.state.alerts.size).toBe(1);
  expect([1, 1].map((value) => folds.reading(value))).toEqual([false, false]);
  for (let i = 0; i < 8; i++) folds.reading(1);
  expect(folds.reading(1)).toBe(true);
});

test('a window whose older points are summarized changes in place', () => {
  const folds = calmFolds([{ value: 'avg(series, 1d)', above: 90 }]);
  const times = Array.from({ length: 400 }, (_, i) => folds.at + 10_000 * (i + 1));
  folds.fold(times.at(-1), [observe(times.map((time) => [0, time, 50]))]);
  folds.reading(50);

  expect([51, 52].map((value) => folds.reading(value))).toEqual([true, true]);
});

test('an average that is rounded beyond its threshold fires, although no reading is beyond it', () => {
  const folds = calmFolds([{ value: 'avg(series, 30s)', above: 0.1 }], 0);

  for (let i = 0; i < 4; i++) folds.reading(0.1);

  expect(folds.inPlace.state.alerts.size).toBe(1);
});

test('a state that is kept at any point of an entry is the state before that entry, and stays so', () => {
  for (let yields = 0, isReached = true; isReached; yields++) {
    const folds = calmFolds();
    const root = rootOf(folds.copying.keep());
    let kept = null;
    let passed = 0;

    folds.reading(1, () => passed++ === yields && (kept = folds.inPlace.keep()));
    for (const value of [2, 3]) folds.reading(value);

    isReached = kept !== null;
    expect(isReached ? rootOf(kept) : yields > 0).toBe(isReached ? root : true);
  }
});

test('a state that is kept while a point removes the dip of a counter still has the dip', () => {
  const folds = calmFolds([{ value: 'rate(series, 1m)', above: 90 }], 1_000);
  folds.reading(0);
  const { samples } = folds;
  const root = rootOf(folds.copying.keep());
  let kept;

  folds.reading(1_000, () => samples.at(-1) === 1_000 && (kept ??= folds.inPlace.keep()));

  expect(samples.at(-3)).toBe(1_000);
  expect(rootOf(kept)).toBe(root);
});

test.for([true, false])(
  'an abandoned entry leaves no trace, if the state is kept next: %s',
  (isKept) => {
    for (let yields = 1; ; yields++) {
      const folds = calmFolds();
      const at = folds.at + 10_000;
      const commands = [observe([[0, at, 1]]), { kind: 'clock' }];

      const steps = folds.inPlace.foldInterruptibly(folds.index + 1, { at, commands });
      if (Array.from({ length: yields }, () => steps.next()).some(({ done }) => done)) break;

      const kept = isKept ? folds.inPlace.keep() : folds.copying.keep();
      const root = rootOf(folds.copying.keep());
      expect([2, 3].map((value) => folds.reading(value))).toEqual([false, true]);
      expect(rootOf(kept)).toBe(root);
    }
  },
);

test('an entry with more readings than can be undone copies the window, and can still be kept', () => {
  const folds = calmFolds();
  const root = rootOf(folds.copying.keep());
  const times = Array.from({ length: UNDO_WORK_MAX / 128 }, (_, i) => folds.at + 10_000 * (i + 1));
  const commands = [observe(times.map((time, i) => [0, time, i % 80]))];
  const steps = folds.inPlace.foldInterruptibly(folds.index + 1, { at: times.at(-1), commands });
  const { samples } = folds;

  Array.from({ length: 34 }, () => steps.next());

  expect(samples.at(-2)).toBeGreaterThan(times[40_000]);
  expect(samples.at(-2)).toBeLessThan(times.at(-2));
  expect(rootOf(folds.inPlace.keep())).toBe(root);
});

const windows = fc
  .tuple(
    fc.constantFrom(
      'avg',
      'avg',
      'min',
      'max',
      'median',
      'percentile',
      'sum',
      'count',
      'rate',
      'delta',
    ),
    fc.constantFrom('10s', '25s', '1m', '2m', '8m', '20m'),
  )
  .map(([name, window]) => `${name}(series, ${name === 'percentile' ? '90, ' : ''}${window})`);

const sketches = fc
  .record(
    {
      value: fc.oneof(
        { weight: 6, arbitrary: windows },
        fc.tuple(windows, windows).map(([a, b]) => `${a} - ${b}`),
        fc.constant('series'),
      ),
      threshold: fc.constantFrom(
        { above: 90 },
        { above: 70 },
        { above: 1e6 },
        { below: 5 },
        { outside: [5, 90] },
      ),
      series: fc.constantFrom(undefined, { series: 'servers.<host>.cpu' }),
      for: fc.constantFrom('0s', '20s', [2, 3]),
      step: fc.constantFrom(undefined, '10s', '20s', '2m'),
      noData: fc.constantFrom('fire', 'resolve'),
      staleAfter: fc.constantFrom('30s', '3m'),
    },
    { requiredKeys: ['value', 'threshold'] },
  )
  .map(({ threshold, ...rest }) => ({ ...rest, ...threshold }));

/** Returns a function that makes the next readings. The first series is a gauge or a counter, and the second the other kind. */
function senders(random, startsAt, intervalMs) {
  const happens = (share) => random.next() < share;
  const jitterMs = happens(0.8) ? Math.min(1_000, intervalMs / 5) : 0;
  const counter = Number(happens(0.7));
  let time = startsAt + 1_000 * Math.floor(random.next() * 10);
  let total = 1e4;
  const valueOf = (name) => {
    if (name === counter) return happens(0.03) ? 0 : (total += 50 * random.next());
    return happens(0.02) ? 400 * (random.next() - 0.5) : 10 + 70 * random.next();
  };
  return () => {
    const points = [];
    do {
      time += intervalMs * (happens(0.005) ? 30 : 1);
      for (const name of [0, 1]) {
        const lateMs = happens(0.02) ? 1_000 * Math.round(20 * random.next() - 5) : 0;
        const offMs = jitterMs * Math.floor(3 * random.next() - 1) - lateMs;
        if (!happens(0.02)) points.push([name, time + offMs, valueOf(name)]);
      }
    } while (happens(0.5));
    return [{ ...observe(points), ...(happens(0.01) && { replaces: true }) }, time];
  };
}

function backupOf(state) {
  return Buffer.concat([...stateBytes({ state, index: 1, term: 1, at: 1 }, 'cluster')]).toString(
    'hex',
  );
}

/** Folds a random history both ways, and compares the states. Returns the log, and how many entries changed a window in place. */
function foldRandomHistory(first, edited, intervalMs, reducers, seed) {
  const random = new SeededRandom(seed);
  const happens = (share) => random.next() < share;
  const [begun, reloaded] = [first, edited].map((each) => beginning(each, reducers));
  const reloads = [begun, reloaded].map((batches) => batches.at(-1).commands[0]);
  const folds = new Folds(begun);
  const hashes = new PageHashes();
  const kept = [];
  const readings = senders(random, folds.at, intervalMs);
  let time = 0;
  let inPlace = 0;
  const other = () => {
    if (happens(0.5)) return reloads[Number(happens(0.5))];
    if (happens(0.3)) return { kind: 'reducers', version: REDUCERS_MAX };
    if (happens(0.5)) return { kind: 'lead', node: 'other', previousAt: folds.at };
    return { kind: 'forgetSeries', ids: Int32Array.of(1), knownUntil: time };
  };
  const keep = () => kept.push([folds.inPlace.keep(), folds.copying.keep()]);
  for (let i = 0; i < 100; i++) {
    const commands = [];
    do {
      if (happens(0.03)) commands.push(other());
      const next = readings();
      commands.push(next[0]);
      time = next[1];
    } while (happens(0.3));
    const at = Math.max(folds.at, time + Math.floor(500 * random.next()));
    const areKnown = NAMES.every((name) => folds.inPlace.seriesId(name) >= 0);
    if (areKnown && commands[0].kind === 'observe' && happens(0.05)) {
      // Abandon a fold after its readings. Each command yields.
      const abandoned = [commands[0], ...Array.from({ length: 20 }, () => ({ kind: 'clock' }))];
      const steps = folds.inPlace.foldInterruptibly(folds.index + 1, { at, commands: abandoned });
      Array.from({ length: 10 }, () => steps.next());
    }
    inPlace += Number(folds.fold(at, commands, () => happens(0.02) && keep()));
    if (!happens(0.03)) continue;
    keep();
    // A cache of hashes must stay valid from one kept state to the next.
    expect(rootOf(folds.inPlace.keep(), hashes)).toBe(rootOf(folds.copying.keep()));
  }
  for (const [ours, copied] of kept)
    expect([rootOf(ours), backupOf(ours)]).toEqual([rootOf(copied), backupOf(copied)]);
  return { inPlace, log: folds.log };
}

const checks = fc.array(sketches, { minLength: 1, maxLength: 2 });
const intervals = fc.constantFrom(1_000, 5_000, 10_000, 10_000, 20_000, 120_000);

test('random histories give the same states, transitions and backups, and no kept state changes', async () => {
  const versions = fc.constantFrom(9, 10, 13, 13, REDUCERS_MAX, REDUCERS_MAX, REDUCERS_MAX);
  let inPlace = 0;

  await fc.assert(
    fc.property(checks, checks, intervals, versions, fc.nat(), (...history) => {
      inPlace += foldRandomHistory(...history).inPlace;
    }),
    { numRuns: thorough(1_000, 15) },
  );

  expect(inPlace).toBeGreaterThan(50);
});

test('verify changes windows in place, and proves the snapshots of a fold that copies them', async () => {
  const versions = fc.constantFrom(13, REDUCERS_MAX);

  await fc.assert(
    fc.asyncProperty(checks, checks, intervals, versions, fc.nat(), async (...history) => {
      freezeStates(false);
      const batches = foldRandomHistory(...history).log.map((batch) => encodeBatch(batch));
      const folder = await temporaryFolder();
      await (await record(folder, { batches, snapshotsAt: [30, 60, batches.length] })).close();
      await writeJournal(folder, batches);

      expect(await inProcess('verify', folder)).toMatchObject({ code: 0 });
    }),
    { numRuns: thorough(100, 3) },
  );
});
