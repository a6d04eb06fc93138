/**
 * The fast path that nearly all readings take. It applies to an instance with one series and no alert, whose check
 * compares the reading or one window with thresholds.
 *
 * The fast path gives the same results as a full evaluation. Such an instance has no timer, unless silence would start
 * a breach.
 */

import type { QuietRange } from '../conditions/quiet-range.ts';
import { hasPointTimes } from '../windows/layout.ts';
import { NEVER, READ_AT, READING, type Samples } from '../windows/samples.ts';
import { withinUntil } from './buckets.ts';
import { emptyAfterMs, valueOfPoints } from './values.ts';

/**
 * Returns the listening time at which a breach would start if no further reading arrives. Returns `now` if the series
 * is in breach already or has no value, and so needs a full evaluation.
 */
export function quietUntil(range: QuietRange, samples: Samples, now: number): number {
  const { high, low, needsValue, staleAfterMs, window } = range;
  if (window !== null && !hasPointTimes(samples)) return withinUntil(samples, window, now, range);
  const readAt = samples[READ_AT] as number;
  if (readAt === NEVER) return now;
  const endsAt =
    readAt + (window === null ? staleAfterMs + 1 : emptyAfterMs(samples, window, staleAfterMs));
  if (endsAt <= now) return now;
  const value =
    window === null ? (samples[READING] as number) : valueOfPoints(samples, window, samples.length);
  if (!(value >= low && value <= high)) return now;
  const isSilenceBreach = window?.name === 'count' ? low > 0 || high < 0 : needsValue;
  return isSilenceBreach ? endsAt : Infinity;
}
