/** Guesses the labels of an alert that satisfies some matchers, so that a warning can name an example. */

import { labelPairs, labelsFrom, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { matches } from './matching.ts';
import type { RouteNode } from './route-nodes.ts';

/** How many alternatives of one regular expression are tried as label values. */
const ALTERNATIVES_MAX = 16;

/** What is known about the labels of the alerts of a check or heartbeat. */
interface SourceLabels {
  /** The labels that all of its alerts have. */
  readonly labels: Labels;
  /** The names of the labels whose values differ between its alerts. */
  readonly captures: readonly string[];
  /** The values of `severity` of its levels. Empty if it has no levels. */
  readonly levels: readonly string[];
}

/** Returns the matchers of a route and of its ancestors. */
export function matchersTo({ parent, route }: RouteNode): readonly Matcher[] {
  return parent === null ? route.matchers : [...matchersTo(parent), ...route.matchers];
}

/**
 * Returns labels that satisfy all matchers, or null if no such labels are found. With a `source`, they are labels that
 * an alert of that check or heartbeat can have.
 */
export function exampleAlert(all: readonly Matcher[], source?: SourceLabels): Labels | null {
  const fixed = new Map(source === undefined ? [] : labelPairs(source.labels));
  const byName = Map.groupBy(all, ({ name }) => name);
  const labels = new Map(fixed);
  for (const [name, matchers] of byName) {
    const candidates = valuesInSource(source, name, fixed) ?? [
      '',
      ...matchers.flatMap(likelyValues),
      'x',
    ];
    const value = candidates.find((each) => matchers.every((matcher) => matches(matcher, each)));
    if (value === undefined) return null;
    labels.set(name, value);
  }
  return labelsFrom(labels);
}

/**
 * Returns the values that a label can have in the alerts of a check or a heartbeat. Returns undefined if it can have
 * any value.
 */
function valuesInSource(
  source: SourceLabels | undefined,
  name: string,
  fixed: ReadonlyMap<string, string>,
): readonly string[] | undefined {
  if (source === undefined || source.captures.includes(name)) return undefined;
  return name === 'severity' && source.levels.length > 0 ? source.levels : [fixed.get(name) ?? ''];
}

/** Guesses values that satisfy a matcher. For `db-.*|web-\d+` it returns `db-x` and `web-1`. */
function likelyValues({ op, value }: Matcher): readonly string[] {
  if (op === '=') return [value];
  if (op !== '=~') return [];
  const plain = value
    .replaceAll(/\(\?[a-z]+\)|^\^|\$$/g, '')
    .replaceAll(/\.[*+]/g, 'x')
    .replaceAll(/\\d[*+]?/g, '1')
    .replaceAll(/\[(\w)[^\]]*\][*+]?/g, '$1')
    .replaceAll(/\\(\W)/g, '$1');
  const [, before = '', choices = plain, after = ''] =
    /^([^(]*)\((?:\?:)?([^()]*)\)([^(]*)$/.exec(plain) ?? [];
  return choices.split('|', ALTERNATIVES_MAX).map((choice) => before + choice + after);
}
