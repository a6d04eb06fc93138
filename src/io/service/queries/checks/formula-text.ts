/** Prints the terms of an expression and the thresholds of a check as they are written in the configuration. */

import { numberText } from '#base/lib/text/evaluation-text.ts';
import { durationText } from '#base/lib/time/durations.ts';
import type { Condition } from '#commands/config/config.ts';
import type { Operator } from '#fold/sources/conditions/expression.ts';
import type { Formula, Term } from '#fold/sources/conditions/formula.ts';
import type { Window } from '#fold/sources/windows/samples.ts';
import type { Limits } from '../../api/evaluations.ts';

const BINDING: Readonly<Record<Operator, number>> = {
  '||': 1,
  '&&': 2,
  '==': 3,
  '!=': 3,
  '<': 4,
  '<=': 4,
  '>': 4,
  '>=': 4,
  '+': 5,
  '-': 5,
  '*': 6,
  '/': 6,
};
const UNARY_BINDING = 7;

/** Prints a term. It gets parentheses if the precedence of its operator is lower than `binding`. */
export function termText(formula: Formula, term: Term, binding = 0): string {
  const nameOf = (input: number): string => formula.inputs[input]?.name ?? '';
  switch (term.kind) {
    case 'number':
      return String(term.value);
    case 'input':
      return nameOf(term.input);
    case 'not':
    case 'negate':
      return (term.kind === 'not' ? '!' : '-') + termText(formula, term.of, UNARY_BINDING);
    case 'binary': {
      const own = BINDING[term.operator];
      const text = `${termText(formula, term.left, own)} ${term.operator} ${termText(formula, term.right, own + 1)}`;
      return own < binding ? `(${text})` : text;
    }
    case 'window':
      return callText(term.window, nameOf(term.input), durationText(term.window.ms));
    case 'overSteps':
      return callText(term.window, termText(formula, term.of), durationText(term.window.ms));
    case 'abs':
      return `abs(${termText(formula, term.of)})`;
    case 'missing':
      return `missing(${nameOf(term.input)}, ${durationText(term.ms)})`;
    case 'held':
      return `held(${termText(formula, term.of)}, ${durationText(term.ms)})`;
    case 'default':
      return `default(${termText(formula, term.of)}, ${term.value})`;
    case 'aggregate': {
      const aggregate = formula.aggregates[term.slot];
      return aggregate === undefined ? '' : callText(aggregate, termText(formula, aggregate.of));
    }
  }
}

function callText(
  { name, percent }: Pick<Window, 'name' | 'percent'>,
  of: string,
  ...duration: readonly string[]
): string {
  const parts = [of, ...(percent === undefined ? [] : [percent]), ...duration];
  return `${percent === undefined ? name : 'percentile'}(${parts.join(', ')})`;
}

/**
 * Returns the function calls in a term that have a single value for an instance, innermost first. A call inside an
 * aggregate over series has one value for each series, so it is left out.
 */
export function callsIn(formula: Formula, term: Term, isOverSeries = false): readonly Term[] {
  const within = (inner: Term): readonly Term[] => callsIn(formula, inner, isOverSeries);
  const own = isOverSeries ? [] : [term];
  switch (term.kind) {
    case 'number':
    case 'input':
      return [];
    case 'not':
    case 'negate':
      return within(term.of);
    case 'binary':
      return [...within(term.left), ...within(term.right)];
    case 'window':
    case 'missing':
      return own;
    case 'overSteps':
      return [...callsIn(formula, term.of), term];
    case 'abs':
    case 'held':
    case 'default':
      return [...within(term.of), ...own];
    case 'aggregate': {
      const inner = formula.aggregates[term.slot]?.of;
      return [...(inner === undefined ? [] : callsIn(formula, inner, true)), term];
    }
  }
}

export function thresholdText({ high, kind, low, missingMs }: Condition): string {
  if (kind === 'missing') return `missing ${durationText(missingMs)}`;
  if (kind === 'outside') return `outside ${low} to ${high}`;
  return `${kind} ${kind === 'above' ? high : low}`;
}

/** Returns the thresholds of a condition. Thresholds that this kind of condition does not use are null. */
export function limitsOf({ high, kind, low, recoverHigh, recoverLow }: Condition): Limits {
  const hasLow = kind === 'below' || kind === 'outside';
  const hasHigh = kind === 'above' || kind === 'outside';
  return {
    low: hasLow ? low : null,
    high: hasHigh ? high : null,
    recoverLow: hasLow ? recoverLow : null,
    recoverHigh: hasHigh ? recoverHigh : null,
  };
}

/** Rounds a value for a sentence about `condition`. The rounded value stays on the same side of every threshold. */
export function comparedValueText(value: number, condition: Condition): string {
  return numberText(
    value,
    Object.values(limitsOf(condition)).filter((each) => each !== null),
  );
}
