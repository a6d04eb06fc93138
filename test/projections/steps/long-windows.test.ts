/** Windows of up to 360 points are exact. They stay within their reserved memory, and survive the upgrade and edits. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { expressionChecksOf } from '../../../src/projections/fold/sources/conditions/compiled-checks.ts';
import { rowsOf } from '../../../src/projections/fold/state/store/paged-table.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { worstTrackBytes } from '../../../src/projections/views/memory/track-bytes.ts';
import { SEED } from '../../support/seed.ts';
import { thorough } from '../../support/thorough.ts';
import { pagesOf } from './run.ts';
import { Watch } from './watch.ts';

const total = (values: readonly number[]): number => values.reduce((sum, each) => sum + each, 0);
const percentile95 = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(0.95 * (values.length + 1)) - 1] as number;

/** A series near 3, in which about one point in twenty belongs to a short burst to 70. */
function bursts(length: number): readonly number[] {
  const random = new SeededRandom(SEED);
  return Array.from({ length }, (_, i) => {
    const isBurst = i >= 360 && i % 60 < (Math.floor(i / 400) % 2 === 1 ? 4 : 2);
    return (isBurst ? 70 : 3) + Math.floor(8 * random.next()) / 4;
  });
}

beforeAll(() => freezeStates(thorough(true, false)));
afterAll(() => freezeStates(true));

describe('a check pages exactly when the true value of its window passes the threshold', () => {
  it.each([
    ['percentile(series, 95, 1h)', 10, 360, 50, percentile95],
    ['percentile(series, 95, 5m)', 1, 300, 50, percentile95],
    ['percentile(series * 1, 95, 1h)', 10, 360, 50, percentile95],
    ['sum(series, 1d)', 300, 288, 2_200, total],
    [
      'max(series, 1h) + sum(series, 1h)',
      10,
      360,
      2_800,
      (all: readonly number[]) => Math.max(...all) + total(all),
    ],
  ])('%s with a point every %d seconds', (value, interval, count, above, exactOf) => {
    const values = bursts(1_700);
    const isAbove = values.map(
      (_, i) => i >= count && exactOf(values.slice(i + 1 - count, i + 1)) > above,
    );
    const expected = isAbove.flatMap((each, i) =>
      i > 0 && each !== isAbove[i - 1] ? [[each ? 'firing' : 'resolved', i]] : [],
    );
    const arrivals = values.map((each, i) => ({
      series: 'a',
      value: each,
      stamp: i * interval,
      at: i * interval,
    }));

    const pages = pagesOf({ check: { series: 'a', value, above }, arrivals, end: 0 });

    expect(expected.length).toBeGreaterThanOrEqual(3);
    expect(pages.map(({ at, kind }) => [kind, at / interval])).toEqual(expected);
  });
});

describe('the status and the explanation of a check', () => {
  it.each([
    ['series: a, value: "percentile(series, 95, 1h)"', 10, null],
    ['series: a, value: "sum(series, 1d)"', 300, null],
    ['series: {x: a}, value: "avg(x * 2, 1d)", step: 5m', 300, null],
    ['series: a, value: "percentile(series, 95, 2h)"', 10, '2h'],
    ['series: a, value: "avg(series, 5m)"', 1, '5m'],
    ['series: {x: "*"}, value: "sum(rate(x, 2h))"', 10, '2h'],
    ['series: {x: a}, value: "avg(x * 2, 2h)"', 10, '2h'],
  ])(
    'with %s and a point every %d seconds name the estimated window %s',
    (keys, interval, window) => {
      const watch = new Watch([`${keys}, above: 1e9`]).live(400, interval, () => ({ a: 1 }));

      const text = expect.stringContaining(`is an estimate, because the window of ${window} has`);
      expect(watch.status.notes).toEqual(
        window === null
          ? undefined
          : [expect.objectContaining({ kind: 'estimate', count: 1, text })],
      );
      expect(watch.explanation.includes('estimate')).toBe(window !== null);
    },
  );
});

it.each(['avg(series, 1h)', 'percentile(series, 95, 10m)', 'median(series + 1, 1h)'])(
  'the memory that is reserved for %s covers its points',
  (value) => {
    const { state } = new Watch([`series: a, value: '${value}', above: 1e9`]).live(450, 1, (i) => ({
      a: i,
    })).scenario;

    const [[, [track] = []] = []] = rowsOf(state.tracks);
    const ofSteps = typeof track?.instance === 'object' ? track.instance.stepWindows : [];
    const numbers = [track?.samples, ofSteps].flat(2).length;
    expect(numbers).toBeGreaterThan(2 * 360);
    expect(worstTrackBytes(expressionChecksOf(state), 'a')).toBeGreaterThan(8 * numbers + 500);
  },
);

describe('the switch to reducer version 11', () => {
  const switched = (value: string, point: (i: number) => number): Watch => {
    const watch = new Watch([`series: a, value: '${value}', above: 2`], 10).live(400, 10, (i) => ({
      a: point(i),
    }));
    const before = watch.instance.value;
    watch.scenario.append({ kind: 'reducers', version: 11 });
    expect(watch.instance.value).toBe(before);
    return watch;
  };

  it('keeps a window and its alert, and the window is exact once its summaries have left it', () => {
    const watch = switched('sum(series, 1h)', () => 1);
    expect(watch.explanation).toContain('estimate');

    for (let round = 0; round < 6; round++)
      expect(watch.live(50, 10, () => ({ a: 1 })).instance.value).toBe(360);

    expect(watch.explanation).not.toContain('estimate');
    expect(watch.events).toEqual(['firing']);
  });

  it('does not let a late point among the summaries look like the reset of a counter', () => {
    const watch = switched('rate(series, 1h)', (i) => 1e6 + 10 * i);
    const { scenario } = watch;

    scenario.points([['a', 1e6 + 1_995, scenario.now - 1_995_000]]);
    watch.live(2, 10, (i) => ({ a: 1e6 + 10 * i }));

    expect([watch.instance.value, watch.events]).toEqual([1, []]);
  });
});

describe('an edit', () => {
  const check = (value: string, above = 1e9): string =>
    `series: a, value: '${value}', above: ${above}`;
  const lengthsIn = ({ scenario }: Watch): readonly number[] =>
    [...rowsOf(scenario.state.tracks)].flatMap(([, tracks]) =>
      tracks.map(({ samples }) => samples.length),
    );

  it('keeps the value of a window although another check has more points of the series', () => {
    const other = check('avg(series, 1h)');
    const watch = new Watch([check('sum(series, 10m)'), other]).live(700, 1, () => ({ a: 1 }));

    watch.reload([check('sum(series, 10m)', 1e8), other]).live(1, 1, () => ({ a: 1 }));

    expect(watch.instance.value).toBe(600);
  });

  it('fills a shorter window from a longer window, and keeps no more points than are reserved', () => {
    const watch = new Watch([check('avg(series, 1h)')]).live(400, 1, () => ({ a: 1 }));

    watch.reload([check('sum(series, 5m)')]);

    expect(lengthsIn(watch)).toEqual([expect.toSatisfy((length: number) => length <= 200)]);
    expect(watch.live(1, 1, () => ({ a: 1 })).instance.value).toBe(300);
  });
});
