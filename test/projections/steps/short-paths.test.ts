/** The short paths for a punctual point and for the end of a step give exactly the results of the general paths. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { stepEndAt } from '../../../src/projections/fold/sources/steps/intervals.ts';
import {
  isPunctual,
  STAMP,
  timeOf,
  withPoint,
} from '../../../src/projections/fold/sources/steps/points.ts';
import { NEWEST_RULES } from '../../../src/projections/fold/sources/steps/rules.ts';
import { emptyPoints, newestTime } from '../../../src/projections/fold/sources/windows/layout.ts';
import type { Point } from '../../../src/projections/fold/sources/windows/point.ts';
import type { Samples, Window } from '../../../src/projections/fold/sources/windows/samples.ts';
import { thorough } from '../../support/thorough.ts';

const WINDOWS: readonly Window[] = [{ name: 'avg', ms: 300_000, slot: 0 }];
const NOW = 1_800_000_000_000;

const starts = fc.oneof(
  fc.integer({ min: NOW, max: NOW + 60_000 }),
  fc.constantFrom(NOW, NOW + 0.1, 0.1, 0, -100_000, -NOW, 2 ** 53 - 100_000, 2 ** 60),
);

/** How far a point is from its due time. Most points are punctual, so that the series becomes steady. */
const offsets = fc.oneof(
  { weight: 12, arbitrary: fc.constant(0) },
  { weight: 1, arbitrary: fc.constantFrom(1, -1, 1_000, -1_000, 2_500, 10_000, -20_000, 700_000) },
);

it('the general path would only store the stamp of a punctual point, and count the point at that time', async () => {
  let punctual = 0;
  await fc.assert(
    fc.property(
      starts,
      fc.constantFrom(1_000, 4_000, 5_000, 7_000, 10_000, 11_000, 60_000, 600_000),
      fc.array(fc.tuple(offsets, fc.boolean(), fc.boolean()), { minLength: 40, maxLength: 60 }),
      (start, intervalMs, arrivals) => {
        let samples: Samples = emptyPoints(WINDOWS);
        let [due, now] = [start, NOW];
        for (const [offsetMs, isLasting, replaces] of arrivals) {
          // given
          const time = due + offsetMs;
          [due, now] = [(isLasting ? time : due) + intervalMs, now + intervalMs];
          const arrival = { now, logTime: now, replaces, pollMs: 0 };
          const point: Point = { time, value: 1, hasOwnTime: true, ...arrival };
          if (isPunctual(samples, time, newestTime(samples))) {
            punctual++;
            // when
            const general = [...samples];
            const counted = timeOf(general, point, newestTime(samples));
            // then
            expect([counted, general]).toEqual([time, samples.with(STAMP, time)]);
          }
          samples = withPoint(samples, WINDOWS, point, Infinity, NEWEST_RULES);
        }
      },
    ),
    { numRuns: thorough(20_000, 150) },
  );
  expect(punctual).toBeGreaterThan(500);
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
