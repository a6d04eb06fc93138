/**
 * Decides whether a result is open under reducer version 9.
 *
 * A `sum`, `count` or `delta` is *incomplete* while points or series are still to come, and is then too close to 0. Its
 * comparison with a number is *open* if more data could change the result: an incomplete sum of 40 may or may not end
 * up below 100. An open result carries the range of values that it may still take.
 */

import type { ExpressionCheck } from '#commands/config/expression-checks.ts';
import type { LevelAlert } from '#state/tables/conditions.ts';
import type { Operator } from '../conditions/expression.ts';
import type { FormulaResult } from '../conditions/formula-result.ts';
import { wasInBreach } from '../conditions/levels.ts';
import { applyOperator } from '../conditions/operators.ts';

/** The values that an open result may still take. Null if the result is certain. */
export type Range = readonly [low: number, high: number] | null;

const TRUE_OR_FALSE: Range = [0, 1];

export interface RangedResult extends FormulaResult {
  /** Whether `value` is a total that still lacks points or series. */
  readonly isIncomplete: boolean;
  readonly rangeOfValue: Range;
  readonly rangeOfWhen: Range;
}

/** For each comparison, the operator that means the same when its sides are swapped. */
const MIRRORED: Partial<Record<Operator, Operator>> = {
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
  '==': '==',
  '!=': '!=',
};

/**
 * Returns the range of a comparison between an incomplete value and a number. Returns null for arithmetic, which uses
 * the value as it is.
 */
export function rangeOfIncomplete(
  operator: Operator,
  value: number,
  number: number,
  isValueLeft: boolean,
): Range {
  const mirrored = MIRRORED[operator];
  if (mirrored === undefined) return null;
  if (Math.abs(value) < Math.abs(number)) return TRUE_OR_FALSE;
  if (value !== number) return null;
  const comparison = isValueLeft ? operator : mirrored;
  const grown = number < 0 ? -Infinity : Infinity;
  const flips =
    applyOperator(comparison, value, number) !== applyOperator(comparison, grown, number);
  return flips ? TRUE_OR_FALSE : null;
}

/** Returns the range of an operator's result, given the values and ranges of its two sides. */
export function rangeOfOperator(
  operator: Operator,
  left: number,
  ofLeft: Range,
  right: number,
  ofRight: Range,
): Range {
  if (ofLeft === null && ofRight === null) return null;
  const [lefts, rights] = [ofLeft ?? [left, left], ofRight ?? [right, right]] as const;
  const overlap = lefts[0] <= rights[1] && rights[0] <= lefts[1];
  if (overlap && (operator === '==' || operator === '!=')) return TRUE_OR_FALSE;
  const corners = lefts.flatMap((a) => rights.map((b) => applyOperator(operator, a, b)));
  if (corners.every(Number.isNaN)) return null;
  if (corners.some(Number.isNaN)) return TRUE_OR_FALSE;
  return rangeBetween(Math.min(...corners), Math.max(...corners));
}

export function rangeBetween(low: number, high: number): Range {
  return low < high ? [low, high] : null;
}

/** Returns the result with the widest ranges, so that it neither fires nor resolves an alert. */
export function leftOpen(result: RangedResult): RangedResult {
  return { ...result, rangeOfValue: [-Number.MAX_VALUE, Number.MAX_VALUE], rangeOfWhen: [0, 1] };
}

/**
 * Whether data that is still to come could change the result of a level. Such a result neither fires nor resolves an
 * alert.
 */
export function isOpenResult(
  { among, levels }: ExpressionCheck,
  level: number,
  found: RangedResult,
  before: LevelAlert | undefined,
): boolean {
  const { isIncomplete, rangeOfValue, rangeOfWhen, value, when } = found;
  if (!isIncomplete && rangeOfValue === null && rangeOfWhen === null) return false;
  const threshold = levels[level]?.threshold ?? null;
  if (threshold === null) return rangeOfOperator('&&', 1, null, when, rangeOfWhen) !== null;
  const was = wasInBreach(among, before);
  const side = (operator: '<' | '>', bound: number): readonly [number, Range] => [
    applyOperator(operator, value, bound),
    rangeOfOperator(operator, value, rangeOfValue, bound, null) ??
      (isIncomplete ? rangeOfIncomplete(operator, value, bound, true) : null),
  ];
  const { high, kind, low, recoverHigh, recoverLow } = threshold;
  const below = kind === 'above' ? ([0, null] as const) : side('<', was ? recoverLow : low);
  const above = kind === 'below' ? ([0, null] as const) : side('>', was ? recoverHigh : high);
  const breach = applyOperator('||', below[0], above[0]);
  const rangeOfBreach = rangeOfOperator('||', ...below, ...above);
  return rangeOfOperator('&&', breach, rangeOfBreach, when, rangeOfWhen) !== null;
}
