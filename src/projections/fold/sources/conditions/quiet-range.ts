/**
 * Finds the checks whose readings can take a fast path: an instance has one series, and the check compares the reading
 * or one window with thresholds.
 */

import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { Bounds, Window } from '../windows/samples.ts';
import type { Formula } from './formula.ts';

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
  let low = -Infinity;
  let high = Infinity;
  for (const { threshold } of check.levels) {
    if (threshold === null) return null;
    if (threshold.kind !== 'above') low = Math.max(low, threshold.low);
    if (threshold.kind !== 'below') high = Math.min(high, threshold.high);
  }
  const window = value.kind === 'window' ? value.window : null;
  const { noData, staleAfterMs } = check;
  return { low, high, needsValue: noData === 'fire', window, staleAfterMs };
}
