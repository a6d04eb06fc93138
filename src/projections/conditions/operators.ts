/**
 * Implements the operators of expressions. NaN stands for "no value".
 *
 * A `sum`, `count` or `delta` is *incomplete* while points or series are still to come, and is then too close to 0. Its
 * comparison with a number is *open* if more data could change the result: an incomplete sum of 40 may or may not end
 * up below 100. An open result carries the range of values that it may still take.
 */

import type { Operator } from './expression.ts';

/** The values that an open result may still take. Null if the result is certain. */
export type Range = readonly [low: number, high: number] | null;

const TRUE_OR_FALSE: Range = [0, 1];

/**
 * Applies an operator in three-valued logic. If one side has no value, the result has none, unless the other side of
 * `&&` or `||` decides alone.
 */
export function applyOperator(operator: Operator, left: number, right: number): number {
  if (operator === '&&' && (left === 0 || right === 0)) return 0;
  if (operator === '||' && (Boolean(left) || Boolean(right))) return 1;
  if (Number.isNaN(left) || Number.isNaN(right)) return NaN;
  const result = Number(ofValues(operator, left, right));
  return Number.isFinite(result) ? result + 0 : NaN;
}

function ofValues(operator: Operator, left: number, right: number): number | boolean {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
      return left / right;
    case '<':
      return left < right;
    case '<=':
      return left <= right;
    case '>':
      return left > right;
    case '>=':
      return left >= right;
    case '==':
      return left === right;
    case '!=':
      return left !== right;
    case '&&':
      return true;
    case '||':
      return false;
  }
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
