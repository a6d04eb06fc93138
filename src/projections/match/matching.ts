/**
 * Matching of labels by matchers, with Alertmanager's meaning: a missing label is the empty text,
 * and a regular expression must match the whole value.
 *
 * Promise: linear time for every pattern, because RE2 has no backtracking; the inputs bound the
 * cost of matchers and values (expressions.ts). Compiled expressions, and results for long values,
 * are cached by matcher object; clearing the caches changes no result.
 */

import type { RE2JS } from 're2js';
import { labelValue, type Labels } from '../../commands/labels.ts';
import type { Matcher } from '../../commands/matchers.ts';
import { compiledExpression } from './expressions.ts';

export function matchesAll(matchers: readonly Matcher[], labels: Labels): boolean {
  return matchers.every((matcher) => matches(matcher, labelValue(labels, matcher.name)));
}

export function matches(matcher: Matcher, value: string): boolean {
  switch (matcher.op) {
    case '=':
      return value === matcher.value;
    case '!=':
      return value !== matcher.value;
    case '=~':
      return meets(matcher, value);
    case '!~':
      return !meets(matcher, value);
  }
}

interface Expression {
  readonly compiled: RE2JS;
  /** Each value that matches begins with this; to compare it is much faster than to start the engine. */
  readonly prefix: string;
  readonly answers: Map<string, boolean>;
}

/** Literal characters before `.` or a class, in an expression without alternatives: `web-` of `web-.*`. */
const PREFIX = /^[\w:/-]+(?=[.[][^|]*$)/;

const expressions = new WeakMap<Matcher, Expression>();

/**
 * The length of a value from which on its result is cached: matching a shorter one is as fast as a
 * look-up.
 */
const LONG_VALUE = 256;
/** Cached results of one matcher. */
const ANSWERS_KEPT = 256;

function meets(matcher: Matcher, value: string): boolean {
  const { answers, compiled, prefix } = expressionOf(matcher);
  if (!value.startsWith(prefix)) return false;
  if (value.length < LONG_VALUE) return compiled.testExact(value);
  const known = answers.get(value);
  if (known !== undefined) return known;
  const answer = compiled.testExact(value);
  if (answers.size >= ANSWERS_KEPT) answers.clear();
  answers.set(value, answer);
  return answer;
}

function expressionOf(matcher: Matcher): Expression {
  const known = expressions.get(matcher);
  if (known !== undefined) return known;
  const expression = {
    compiled: compiledExpression(matcher.value),
    prefix: PREFIX.exec(matcher.value)?.[0] ?? '',
    answers: new Map<string, boolean>(),
  };
  expressions.set(matcher, expression);
  return expression;
}
