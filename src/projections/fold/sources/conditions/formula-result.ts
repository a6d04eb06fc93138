/** The result of evaluating a formula, with the reasons why that result may not be final. */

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
}
