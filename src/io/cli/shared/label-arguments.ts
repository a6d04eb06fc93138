/**
 * Parses labels and matchers from command-line arguments. As in amtool, a first argument without an operator is the
 * value of `alertname`. Invalid input throws a Commander error, which ends the program with exit code 2.
 */

import { Argument, InvalidArgumentError } from 'commander';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { parseMatcher } from '#config/matcher-text.ts';

/** Parses one argument of `[matchers...]` and appends it to `before`. Commander calls this for each argument. */
export function collectMatchers(text: string, before: readonly Matcher[] = []): readonly Matcher[] {
  const whole = isShort(text, before) ? `alertname=${JSON.stringify(text)}` : text;
  const parsed = parseMatcher(whole, false);
  if (parsed.ok) return [...before, parsed.value];
  throw new InvalidArgumentError(`${parsed.message}; write for example severity=critical.`);
}

/** Returns the argument that selects the alerts on which a command acts. */
export function matchersArgument(): Argument {
  const description = 'label matchers that select alerts, such as alertname=Down host=~"web.*"';
  return new Argument('<matchers...>', description).argParser(collectMatchers);
}

export type LabelPairs = readonly (readonly [name: string, value: string])[];

/** Parses one argument of `[labels...]` and appends it to `before`. */
export function collectLabels(text: string, before: LabelPairs = []): LabelPairs {
  return isShort(text, before) ? [['alertname', text]] : collectPairs(text, before);
}

/**
 * Parses NAME=VALUE for a flag such as `--annotation`, and appends it to `before`. There is no short form for
 * `alertname`.
 */
export function collectPairs(text: string, before: LabelPairs): LabelPairs {
  const separator = text.indexOf('=');
  if (separator < 1) throw new InvalidArgumentError('write NAME=VALUE.');
  return [...before, [text.slice(0, separator), unquoted(text.slice(separator + 1))]];
}

/** Returns the query with which Alertmanager's API lists only the items that match all `matchers`. */
export function filterQuery(matchers: readonly Matcher[]): { readonly filter: readonly string[] } {
  return { filter: matchers.map(matcherText) };
}

function isShort(text: string, before: readonly unknown[]): boolean {
  return before.length === 0 && !/[=~]/.test(text);
}

/**
 * Removes surrounding quotes. Users write `team="web"` as they would in a matcher, and do not mean the quotes as part
 * of the value.
 */
function unquoted(value: string): string {
  if (!/^".*"$/.test(value)) return value;
  try {
    return JSON.parse(value) as string;
  } catch {
    return value;
  }
}

/** Formats the labels of an alert for a table, without its name. */
export function labelText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .filter(([name]) => name !== 'alertname')
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(' ');
}
