/** A fold that changes the windows of steady series in place computes the same states as a fold that copies them. */

import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { timesField } from '../../../src/commands/input/observe.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { PageHashes, rootOf } from '../../../src/io/storage/snapshots/root.ts';
import { decodeBatch } from '../../../src/log/codec.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { HELD_POINTS_MAX } from '../../../src/projections/fold/sources/steps/steady.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { rowAt } from '../../../src/projections/fold/state/store/paged-table.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { config, expressionCheck } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

beforeAll(() => freezeStates(false));
afterAll(() => freezeStates(true));

const NAMES = ['servers.a.cpu', 'servers.b.cpu'];

/** Returns the entries with which a cluster begins that has these checks. */
function beginning(sketches, reducers = REDUCERS_MAX) {
  const expressionChecks = sketches.map(expressionCheck);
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

  constructor(batches) {
    for (const batch of batches) this.fold(batch.at, batch.commands);
  }

  get samples() {
    return rowAt(this.inPlace.state.tracks, 0)?.[0].samples;
  }

  /** Folds an entry, and calls `meanwhile` wherever the fold yields. Returns whether the first window changed in place. */
  fold(at, commands, meanwhile = () => undefined) {
    const [batch, before] = [{ at: (this.at = at), commands }, this.samples];
    const text = String(before);
    const steps = this.inPlace.foldInterruptibly(++this.index, batch);
    let step = steps.next();
    for (; !step.done; step = steps.next()) meanwhile();
    expect(step.value.transitions).toEqual(this.copying.apply(this.index, batch));
    expect(rootOf(this.inPlace.state)).toBe(rootOf(this.copying.keep()));
    return String(before) !== text;
  }

  /** Folds the next punctual point of the first series. */
  reading(value, meanwhile) {
    const at = this.at + 10_000;
    return this.fold(at, [observe([[0, at, value]])], meanwhile);
  }
}

function steadyFolds(sketch = { value: 'avg(series, 1m)', above: 90 }, value = 50) {
  const folds = new Folds(beginning([sketch]));
  for (let i = 0; i < 15; i++) folds.reading(value);
  return folds;
}

test.for(['avg(series, 1m)', 'min(series, 1m)', 'max(series, 1m)', 'percentile(series, 95, 1m)'])(
  'a punctual reading changes the window of %s in place, but not while the window has a value in breach',
  (value) => {
    const folds = steadyFolds({ value, above: 90 });

    expect(folds.reading(89)).toBe(true);
    expect([91, 1, 1].map((each) => folds.reading(each))).toEqual([false, false, false]);
    for (let i = 0; i < 12; i++) folds.reading(1);
    expect(folds.reading(1)).toBe(true);
  },
);

test('an average that is rounded beyond its threshold fires, although no reading is beyond it', () => {
  const folds = steadyFolds({ value: 'avg(series, 30s)', above: 0.1 }, 0);

  for (let i = 0; i < 4; i++) folds.reading(0.1);

  expect(folds.inPlace.state.alerts.size).toBe(1);
});

test('a state that is kept at any point of an entry is the state before that entry, and stays so', () => {
  for (let yields = 0, isReached = true; isReached; yields++) {
    const folds = steadyFolds();
    const root = rootOf(folds.copying.keep());
    let [kept, passed] = [null, 0];

    folds.reading(1, () => passed++ === yields && (kept = folds.inPlace.keep()));
    for (const value of [2, 3]) folds.reading(value);

    isReached = kept !== null;
    expect(isReached ? rootOf(kept) : yields > 0).toBe(isReached ? root : true);
  }
});

test('an entry that is abandoned at any point changes no window', () => {
  for (let yields = 1; ; yields++) {
    const folds = steadyFolds();
    const at = folds.at + 10_000;
    const commands = [observe([[0, at, 1]]), { kind: 'clock' }];

    const steps = folds.inPlace.foldInterruptibly(folds.index + 1, { at, commands });
    if (Array.from({ length: yields }, () => steps.next()).some(({ done }) => done)) break;

    expect(rootOf(folds.inPlace.state)).toBe(rootOf(folds.copying.keep()));
    expect([2, 3].map((value) => folds.reading(value))).toEqual([false, true]);
  }
});

test('the points that an entry cannot hold take the general path', () => {
  const folds = steadyFolds();
  const times = Array.from({ length: HELD_POINTS_MAX + 2 }, (_, i) => folds.at + 10_000 * (i + 1));

  const isInPlace = folds.fold(times.at(-1), [observe(times.map((time, i) => [0, time, i % 80]))]);

  expect(isInPlace).toBe(false);
});

const sketches = fc.record(
  {
    value: fc
      .tuple(
        fc.constantFrom('avg', 'avg', 'min', 'max', 'median', 'sum', 'rate'),
        fc.constantFrom('10s', '25s', '1m', '2m', '20m'),
      )
      .map(([name, window]) => `${name}(series, ${window})`),
    threshold: fc.constantFrom({ above: 90 }, { above: 70 }, { below: 5 }, { outside: [5, 90] }),
    for: fc.constantFrom('0s', '20s', [2, 3]),
    step: fc.constantFrom('10s', '20s', '2m'),
    noData: fc.constantFrom('fire', 'resolve'),
    staleAfter: fc.constantFrom('30s', '3m'),
  },
  { requiredKeys: ['value', 'threshold'] },
);

test('random histories give the same states and transitions, and no kept state changes', async () => {
  let inPlace = 0;
  const property = (first, edited, intervalMs, reducers, seed) => {
    const random = new SeededRandom(seed);
    const happens = (share) => random.next() < share;
    const [begun, reloaded] = [first, edited].map(({ threshold, ...rest }) =>
      beginning([{ ...rest, ...threshold }], reducers),
    );
    const reloads = [begun, reloaded].map((batches) => batches.at(-1).commands[0]);
    const [folds, hashes, kept] = [new Folds(begun), new PageHashes(), []];
    const keep = () => kept.push([folds.inPlace.keep(), rootOf(folds.inPlace.state)]);
    let time = folds.at + 1_000 * Math.floor(random.next() * 10);
    const readings = () => {
      const points = [];
      do {
        time += intervalMs * (happens(0.005) ? 30 : 1);
        for (const name of [0, 1]) {
          const value = happens(0.02) ? 400 * (random.next() - 0.5) : 10 + 70 * random.next();
          const offMs = happens(0.02) ? 1_000 * Math.round(20 * random.next() - 15) : 0;
          if (!happens(0.01)) points.push([name, time + offMs, value]);
        }
      } while (happens(0.3));
      return { ...observe(points), ...(happens(0.01) && { replaces: true }) };
    };
    const other = () => {
      if (happens(0.5)) return reloads[Number(happens(0.5))];
      if (happens(0.3)) return { kind: 'reducers', version: REDUCERS_MAX };
      if (happens(0.5)) return { kind: 'lead', node: 'other', previousAt: folds.at };
      return { kind: 'forgetSeries', ids: Int32Array.of(1), knownUntil: time };
    };
    for (let i = 0; i < 100; i++) {
      const commands = [readings()];
      if (happens(0.04)) commands.push(other());
      if (happens(0.3)) commands.push(readings());
      const at = Math.max(folds.at, time + Math.floor(500 * random.next()));
      inPlace += Number(folds.fold(at, commands, () => happens(0.01) && keep()));
      if (!happens(0.03)) continue;
      keep();
      // A cache of hashes must stay valid from one kept state to the next.
      expect(rootOf(folds.inPlace.keep(), hashes)).toBe(kept.at(-1)[1]);
    }
    expect(kept.map(([state]) => rootOf(state))).toEqual(kept.map(([, root]) => root));
  };
  const intervals = fc.constantFrom(5_000, 10_000, 10_000, 20_000, 120_000);
  const versions = fc.constantFrom(9, 10, REDUCERS_MAX, REDUCERS_MAX);

  await fc.assert(fc.property(sketches, sketches, intervals, versions, fc.nat(), property), {
    numRuns: thorough(1_000, 15),
  });

  expect(inPlace).toBeGreaterThan(50);
});
