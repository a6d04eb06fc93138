/** The short paths for a percentile and for the end of a step give exactly the results of the general paths. */

import * as fc from 'fast-check';
import { it } from 'vitest';
import { stepEndAt } from '../../../src/projections/fold/sources/steps/intervals.ts';
import {
  isPercentileWithin,
  statisticOf,
} from '../../../src/projections/fold/sources/steps/window-values.ts';
import { emptyPoints } from '../../../src/projections/fold/sources/windows/layout.ts';
import { thorough } from '../../support/thorough.ts';

const NOW = 1_800_000_000_000;

it('counting finds a percentile within bounds exactly if sorting does, and a median only if sorting does', async () => {
  const bounds = { low: 2, high: 7, needsValue: false };
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 0, max: 9 }), { maxLength: 30 }),
      fc.constantFrom(undefined, 1, 25, 50, 95, 99.9),
      fc.integer({ min: 0, max: 40 }),
      (values, percent, end) => {
        const window = { name: 'median', ms: 20, slot: 0, percent };
        const samples = [...emptyPoints([window]), ...values.flatMap((value, i) => [i, value])];
        const value = statisticOf(samples, window, end);
        const isWithin = value >= bounds.low && value <= bounds.high;

        const isCounted = isPercentileWithin(samples, window, end, bounds);

        return percent === undefined ? isWithin || !isCounted : isCounted === isWithin;
      },
    ),
    { numRuns: thorough(200_000, 2_000) },
  );
});

it('the end of a step is the time less its remainder, also for negative, fractional and huge times', async () => {
  const steps = fc.oneof(
    fc.integer({ min: 1, max: 86_400_000 }),
    fc.constantFrom(1, 3, 1_000, 10_000, 60_000, 0.1, 1_500.5, 0, Infinity),
  );
  const times = fc.oneof(
    fc.integer({ min: -100_000, max: 100_000 }),
    fc.integer({ min: NOW, max: 2 * NOW }),
    fc.maxSafeInteger(),
    fc.double(),
    fc.constantFrom(0, -0, 2 ** 53 - 1, 2 ** 53, 2 ** 60, Infinity, -Infinity),
  );
  await fc.assert(
    fc.property(times, steps, (time, stepMs) => {
      const end = time - (time % stepMs);
      return [time, end, end - 1, end + 1].every((each) =>
        Object.is(stepEndAt(each, stepMs), each - (each % stepMs)),
      );
    }),
    { numRuns: thorough(1_000_000, 10_000) },
  );
});
