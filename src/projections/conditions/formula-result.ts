/** The result of evaluating a formula, with the reasons why that result may not be final. */

import type { Range } from './operators.ts';

/**
 * Bit flags. Each is a reason to doubt a result after an edit: the instance may only lack the data from before the
 * edit.
 */
export const DOUBTS = {
  /** An input has no series yet, or a series has had no reading since the check began to watch it. */
  unread: 1,
  /** A `held` or a `missing` is false only because its duration has not elapsed yet. */
  tooEarly: 2,
} as const;

export interface FormulaResult {
  readonly value: number;
  /** The result of the key `when`, or 1 if the check has no such key. */
  readonly when: number;
  /** The {@link DOUBTS} about `when` if `when` is false, and otherwise the doubts about `value`. */
  readonly doubts: number;
  /** Whether `value` is a total that still lacks points or series. */
  readonly isIncomplete: boolean;
  readonly rangeOfValue: Range;
  readonly rangeOfWhen: Range;
}

/** Returns the result with the widest ranges, so that it neither fires nor resolves an alert. */
export function leftOpen(result: FormulaResult): FormulaResult {
  return { ...result, rangeOfValue: [-Number.MAX_VALUE, Number.MAX_VALUE], rangeOfWhen: [0, 1] };
}
