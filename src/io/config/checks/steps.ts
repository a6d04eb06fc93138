/** Checks the keys `step` and `delay`, which only a check with a window or with named inputs can have. */

import { DAY_MS, durationText, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Formula } from '#fold/sources/conditions/formula.ts';
import type { Reader } from '../reader.ts';
import type { GivenCheck } from './fields.ts';

const RANGE_HINTS = {
  step: 'write the interval at which the series report, such as 10s, or remove the key so that Tocsin learns the interval',
  delay:
    'write how long to wait for a late series, such as 30s, or remove the key to wait one and a half steps',
} as const;

/** `formula` is null for a plain check. */
export function reviewSteps(
  reader: Reader,
  given: GivenCheck,
  formula: Formula | null,
  path: Path,
): void {
  const shortestMs = formula?.shortestWindowMs ?? Infinity;
  const hasSteps = typeof given.series !== 'string' || shortestMs !== Infinity;
  for (const key of ['step', 'delay'] as const) {
    const ms = given[key];
    if (ms === undefined) continue;
    if (!hasSteps) {
      reader.problem(
        [...path, key],
        'has no effect, because this check is evaluated at each reading',
        `remove ${key}, or use a window, as in value: avg(series, 5m). To ignore short breaches, write for`,
      );
    } else if (ms < SECOND_MS || ms > DAY_MS) {
      reader.problem([...path, key], 'must be from 1s to 1d', RANGE_HINTS[key]);
    } else if (key === 'step' && ms > shortestMs) {
      reader.warning(
        [...path, key],
        `is longer than the window of ${durationText(shortestMs)}, so the window misses the other points of each step`,
        `write a window of at least ${durationText(ms)}, or a shorter step`,
      );
    }
  }
}
