/**
 * The fast path that nearly all readings take. It applies to an instance with one series and no alert, whose check
 * compares the reading or one window with thresholds.
 *
 * The fast path gives the same results as a full evaluation. Such an instance has no timer, unless silence would start
 * a breach.
 */

import type { ExpressionCheck } from '../../commands/config/expression-checks.ts';
import { withinUntil } from './buckets.ts';
import { hasPointTimes } from '../windows/layout.ts';
import {
  NEVER,
  READ_AT,
  READING,
  type Bounds,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { emptyAfterMs, valueOfPoints } from './values.ts';
import type { Formula } from '../conditions/formula.ts';

/** The range of values in which no level is in breach. */
export interface QuietRange extends Bounds {
  /** The window that is compared, or null if the reading itself is compared. */
  readonly window: Window | null;
  readonly staleAfterMs: number;
}

/** Returns null if the check cannot use the fast path. */
export function quietRangeOf(
  check: ExpressionCheck,
  { inputs, value, when }: Formula,
): QuietRange | null {
  if (when !== null || inputs.some(({ isStepped }) => isStepped)) return null;
  if (value.kind !== 'input' && value.kind !== 'window') return null;
  let [low, high] = [-Infinity, Infinity];
  for (const { threshold } of check.levels) {
    if (threshold === null) return null;
    if (threshold.kind !== 'above') low = Math.max(low, threshold.low);
    if (threshold.kind !== 'below') high = Math.min(high, threshold.high);
  }
  const window = value.kind === 'window' ? value.window : null;
  const { noData, staleAfterMs } = check;
  return { low, high, needsValue: noData === 'fire', window, staleAfterMs };
}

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
