/** The fast path for an instance with one series and no alert gives the same results as the full evaluation. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ExpressionSketch } from '../../support/scenario-config.ts';
import { thorough } from '../../support/thorough.ts';
import { pagesOf, type Arrival } from './run.ts';

/** Returns a check that means the same, but never takes the fast path, which cannot evaluate the operator `!`. */
function withoutFastPath(check: ExpressionSketch): ExpressionSketch {
  return { ...check, when: `!!(${check.when ?? 1})` };
}

const conditions = fc.constantFrom<ExpressionSketch>(
  { value: 'avg(series, 30s)', above: 50 },
  { value: 'max(series, 1m)', above: { warning: 50, critical: 80 } },
  { value: 'median(series, 30s)', outside: [5, 50] },
  { value: 'sum(series, 1m)', below: 30 },
  { value: 'default(sum(series, 30s), 0)', above: 90 },
  { value: 'rate(series, 30s)', above: 2 },
  { value: 'delta(series, 30s)', above: 30, when: 'series > 60' },
  { value: 'series - min(series, 1m)', above: 40, recover: 20 },
  { series: { x: '<host>' }, value: '2 * x', above: 100 },
);

const timings = fc.constantFrom<ExpressionSketch>(
  {},
  { for: '20s' },
  { for: [2, 3] },
  { keepFiringFor: '30s' },
  // `stale_after` lasts at least two steps here. A test below covers a shorter `stale_after`.
  { noData: 'fire', staleAfter: '1m', step: '10s' },
  { noData: 'fire', staleAfter: '3m' },
  { noData: 'resolve' },
  { step: '10s', delay: '20s' },
);

/** Mostly a healthy point every 10 seconds, but also breaches, lost points, outages, jitter and late points. */
const points = fc.array(
  fc.record({
    value: fc.constantFrom(10, 10, 10, 10, 12, 0, 60, 95),
    gap: fc.constantFrom(10, 10, 10, 10, 10, 10, 10, 10, 9, 11, 20, 90, 700),
    lateness: fc.constantFrom(0, 0, 0, 0, 0, 0, 1, 10, 25),
  }),
  { minLength: 20, maxLength: 60 },
);

it('fires and resolves at the same times with and without the fast path', async () => {
  const property = fc.property(
    conditions,
    timings,
    points,
    fc.boolean(),
    (condition, timing, all, isPolled) => {
      let stamp = 0;
      const arrivals = all
        .map(({ gap, lateness, value }): Arrival => {
          stamp += gap;
          return { series: 'a', value, stamp, at: stamp + lateness, isPolled };
        })
        .sort((a, b) => a.at - b.at);
      const check = { series: 'a', ...condition, ...timing };
      const run = { arrivals, end: stamp + 900 };
      expect(pagesOf({ ...run, check })).toEqual(
        pagesOf({ ...run, check: withoutFastPath(check) }),
      );
    },
  );
  await fc.assert(property, { numRuns: thorough(2_000, 40) });
});

// The fast path keeps the timer that an earlier, delayed point of the same step has set. The manual lists that limit.
it.for([1, 10, 19])(
  'fires for no data less than a step late if `stale_after` is one step, and a point was %i s late',
  (lateness) => {
    const arrivals = [
      { series: 'a', value: 10, stamp: 90, at: 90 + lateness },
      { series: 'a', value: 10, stamp: 110, at: 110 },
    ];
    const check: ExpressionSketch = {
      series: { x: '<host>' },
      value: '2 * x',
      above: 100,
      noData: 'fire',
      staleAfter: '1m',
    };
    const run = { arrivals, end: 900 };

    const [fast, full] = [check, withoutFastPath(check)].map((each) =>
      pagesOf({ ...run, check: each }),
    );

    expect(full).toEqual([{ kind: 'firing', at: 180 }]);
    expect(fast).toEqual([
      { kind: 'firing', at: expect.toSatisfy((at) => at >= 180 && at <= 180 + lateness) },
    ]);
  },
);

it('fires for a polled breach that is followed by a lost point', () => {
  const arrivals = [
    [10, 95],
    [20, 0],
    [30, 95],
    [50, 10],
  ].map(([at = 0, value = 0]) => ({ series: 'a', value, stamp: at, at, isPolled: true }));
  const check = { series: 'a', value: 'avg(series, 30s)', above: 50, step: '10s' };
  expect(pagesOf({ check, arrivals, end: 60 }).at(-1)).toEqual({ kind: 'firing', at: 50 });
});
