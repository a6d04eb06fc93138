/**
 * The short way for nearly all readings: a series without an alert, whose check compares its reading or one window with
 * thresholds.
 *
 * Promise: it changes no result. It looks ahead through the buckets, so such a series has no timer unless silence
 * would begin a breach.
 */

import type { ExpressionCheck } from '../../commands/expression-checks.ts';
import type { Formula } from './formula.ts';
import { withinUntil } from '../windows/buckets.ts';
import {
  NEVER,
  READ_AT,
  READING,
  type Bounds,
  type Samples,
  type Window,
} from '../windows/samples.ts';

/** The values at which no level is in breach. */
export interface QuietRange extends Bounds {
  /** Null for the reading. */
  readonly window: Window | null;
  readonly staleAfterMs: number;
}

/** Null for a check that has no short way. */
export function quietRangeOf(check: ExpressionCheck, { value, when }: Formula): QuietRange | null {
  if (check.isNamed || when !== null) return null;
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

/** The listening time at which a breach begins without another reading; `now` if it has, or there is no value. */
export function quietUntil(range: QuietRange, samples: Samples, now: number): number {
  if (range.window !== null) return withinUntil(samples, range.window, now, range);
  const reading = samples[READING] as number;
  const readAt = samples[READ_AT] as number;
  const staleAt = readAt === NEVER ? now : readAt + range.staleAfterMs + 1;
  if (staleAt <= now || reading < range.low || reading > range.high) return now;
  return range.needsValue ? staleAt : Infinity;
}
