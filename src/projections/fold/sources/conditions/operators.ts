/** Implements the operators of expressions. NaN stands for "no value". */

import type { Operator } from './expression.ts';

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

/** Whether one side of `&&` or `||` decides the result, whatever the other side is. */
export function decidesAlone(operator: '&&' | '||', side: number): boolean {
  return operator === '&&' ? side === 0 : Boolean(side);
}
