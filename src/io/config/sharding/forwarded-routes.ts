/**
 * Rewrites the `routes` of checks that the shards evaluate, for use on the notifying cluster. That cluster receives
 * their alerts as pushes, and can only recognise them by their labels.
 *
 * The matchers that select a check must not change between releases. They are part of group keys, and a group with a
 * new key is notified again.
 */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { scalarText, isFields, Scalar, type Fields } from '#base/schema/tree.ts';
import { writtenMatcher, type Matcher } from '#commands/matchers.ts';
import { addToList } from '#state/store/collections.ts';
import type { PlacedCheck } from './placement.ts';
import { fieldsOf, itemsOf, patternsOf } from './written.ts';

/** Returns the rewritten routes as children for the root route, in the order of their checks. */
export function forwardedRoutes(placed: readonly PlacedCheck[]): readonly Fields[] {
  const checksByName = new Map<string, Fields[]>();
  for (const { check } of placed) addToList(checksByName, scalarText(check['name']), check);
  return placed.flatMap(({ check, whyKept }) => {
    const routes = whyKept === null ? itemsOf(check['routes']).map(fieldsOf) : [];
    if (routes.length === 0) return [];
    const namesakes = checksByName.get(scalarText(check['name'])) ?? [];
    const selector = selectorOf(check, namesakes).map(written);
    return routes.map((route) => ({
      ...route,
      matchers: [...selector, ...itemsOf(route['matchers'])],
    }));
  });
}

/**
 * Returns the matchers that select the alerts of `check`, and exclude the alerts of the other checks in `namesakes`,
 * which have the same name.
 */
function selectorOf(check: Fields, namesakes: readonly Fields[]): readonly Matcher[] {
  const fixed = fixedLabelsOf(check);
  const own = labelNamesOf(check);
  const absent = new Set(namesakes.flatMap(labelNamesOf).filter((name) => !own.includes(name)));
  // The alerts of these namesakes would pass all other matchers. They can only be excluded by requiring a label that
  // they lack.
  const similar = namesakes.filter((other) => {
    const labels = new Map(fixedLabelsOf(other));
    const hasSameLabels = fixed.every(([name, value]) => labels.get(name) === value);
    return hasSameLabels && labelNamesOf(other).every((name) => own.includes(name));
  });
  const present = instanceLabelsOf(check).filter((name) =>
    similar.some((other) => !labelNamesOf(other).includes(name)),
  );
  const levels = levelsOf(check).map(quoteMeta);
  return [
    ...fixed.map(([name, value]): Matcher => ({ name, op: '=', value })),
    ...[...absent].map((name): Matcher => ({ name, op: '=', value: '' })),
    ...present.map((name): Matcher => ({ name, op: '!=', value: '' })),
    ...(levels.length === 0
      ? []
      : [{ name: 'severity', op: '=~', value: levels.join('|') } as const]),
  ];
}

/** Returns the labels that all alerts of a check have. */
function fixedLabelsOf({ labels, name, severity }: Fields): readonly (readonly [string, string])[] {
  const all = { alertname: name, ...fieldsOf(labels), ...(scalarText(severity) && { severity }) };
  return Object.entries(all).map(([label, value]) => [label, scalarText(value)]);
}

/** Returns the names of the labels whose values differ between the instances of a check. */
function instanceLabelsOf(check: Fields): readonly string[] {
  if (!isFields(check['series'])) return ['series'];
  const patterns = patternsOf(check).join(' ');
  return [...new Set(patterns.match(/(?<=<)\w+(?=>)/g))];
}

function levelsOf({ above, below, outside }: Fields): readonly string[] {
  return Object.keys(fieldsOf(above ?? below ?? outside)).toSorted();
}

function labelNamesOf(check: Fields): readonly string[] {
  return [
    ...fixedLabelsOf(check).map(([name]) => name),
    ...(levelsOf(check).length === 0 ? [] : ['severity']),
    ...instanceLabelsOf(check),
  ];
}

function written(matcher: Matcher): Scalar {
  return new Scalar(writtenMatcher(matcher), false);
}
