/**
 * Matches labels against matchers as Alertmanager does: a missing label counts as the empty string, and a regular
 * expression must match the whole value.
 *
 * Matching takes linear time, because RE2 does not backtrack, and the size of matchers and values is limited on input.
 * Compiled regular expressions and the results for long values are cached for each matcher. The caches never affect a
 * result.
 */

import type { RE2JS } from 're2js';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { compileRegexp } from './regexps.ts';

export function matchesAll(matchers: readonly Matcher[], labels: Labels): boolean {
  return matchers.every((matcher) => matches(matcher, labelValue(labels, matcher.name)));
}

/** Returns a matcher for each label, which demands the label's value. */
export function equalMatchers(labels: Labels): readonly Matcher[] {
  return Array.from(labelPairs(labels), ([name, value]) => ({ name, op: '=', value }));
}

export function matches(matcher: Matcher, value: string): boolean {
  switch (matcher.op) {
    case '=':
      return value === matcher.value;
    case '!=':
      return value !== matcher.value;
    case '=~':
      return matchesRegexp(matcher, value);
    case '!~':
      return !matchesRegexp(matcher, value);
  }
}

interface CompiledRegexp {
  readonly compiled: RE2JS;
  /**
   * A prefix that every matching value has. Comparing it is much faster than starting the regular expression engine.
   */
  readonly prefix: string;
  readonly answers: Map<string, boolean>;
}

/**
 * Matches the literal characters before a `.` or a character class, in a regular expression without alternatives. For
 * `web-.*` that is `web-`.
 */
const PREFIX = /^[\w:/-]+(?=[.[][^|]*$)/;

const regexps = new WeakMap<Matcher, CompiledRegexp>();

/** Results are cached for values of at least this length. Matching a shorter value is as fast as looking it up. */
const LONG_VALUE = 256;
/** The most results that are cached for one matcher. */
const ANSWERS_KEPT = 256;

function matchesRegexp(matcher: Matcher, value: string): boolean {
  const { answers, compiled, prefix } = regexpOf(matcher);
  if (!value.startsWith(prefix)) return false;
  if (value.length < LONG_VALUE) return compiled.testExact(value);
  const known = answers.get(value);
  if (known !== undefined) return known;
  const answer = compiled.testExact(value);
  if (answers.size >= ANSWERS_KEPT) answers.clear();
  answers.set(value, answer);
  return answer;
}

function regexpOf(matcher: Matcher): CompiledRegexp {
  const known = regexps.get(matcher);
  if (known !== undefined) return known;
  const regexp = {
    compiled: compileRegexp(matcher.value),
    prefix: PREFIX.exec(matcher.value)?.[0] ?? '',
    answers: new Map<string, boolean>(),
  };
  regexps.set(matcher, regexp);
  return regexp;
}
