/**
 * Labels and matchers as arguments, with amtool's short form: a first word without an operator is the value
 * of `alertname`. Refuses with commander's error, which ends the program with exit code 2.
 */

import { InvalidArgumentError } from 'commander';
import { matcherText, type Matcher } from '../../../commands/matchers.ts';
import { parseMatcher } from '../../config/matcher-text.ts';

/** For `[matchers...]`: commander calls it with each argument. */
export function collectMatchers(text: string, before: readonly Matcher[] = []): readonly Matcher[] {
  const whole = isShort(text, before) ? `alertname=${JSON.stringify(text)}` : text;
  const parsed = parseMatcher(whole, false);
  if (parsed.ok) return [...before, parsed.value];
  throw new InvalidArgumentError(`${parsed.message}; write for example severity=critical.`);
}

export type LabelPairs = readonly (readonly [name: string, value: string])[];

/** For `[labels...]`. */
export function collectLabels(text: string, before: LabelPairs = []): LabelPairs {
  return isShort(text, before) ? [['alertname', text]] : collectPairs(text, before);
}

/** For flags such as `--annotation`, without a short form. */
export function collectPairs(text: string, before: LabelPairs): LabelPairs {
  const separator = text.indexOf('=');
  if (separator < 1) throw new InvalidArgumentError('write NAME=VALUE.');
  return [...before, [text.slice(0, separator), unquoted(text.slice(separator + 1))]];
}

/** The query of Alertmanager's API that lists what all matchers match. */
export function filterQuery(matchers: readonly Matcher[]): URLSearchParams {
  return new URLSearchParams(
    matchers.map((matcher) => ['filter', matcherText(matcher)] as [string, string]),
  );
}

function isShort(text: string, before: readonly unknown[]): boolean {
  return before.length === 0 && !/[=~]/.test(text);
}

/** Users write `team="web"` as in a matcher, so the quotes are not part of the value. */
function unquoted(value: string): string {
  if (!/^".*"$/.test(value)) return value;
  try {
    return JSON.parse(value) as string;
  } catch {
    return value;
  }
}

/** For flags such as `--start`: an instant as RFC 3339. */
export function parseInstant(text: string): string {
  const isWhole = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)$/i.test(text);
  if (isWhole && !Number.isNaN(Date.parse(text))) return new Date(text).toISOString();
  throw new InvalidArgumentError('write for example 2026-03-29T01:30:00+01:00.');
}
