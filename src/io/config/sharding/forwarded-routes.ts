/**
 * The `routes` of sharded checks, rewritten for the notifying cluster, which knows their alerts only by their labels.
 *
 * Promise: the matchers that select a check stay the same between releases. They are part of the keys of groups, and a
 * group with a new key is notified again.
 */

import type { Matcher } from '../../../commands/matchers.ts';
import { scalarText, isFields, Scalar, type Fields } from '../../schema/tree.ts';
import type { PlacedCheck } from './placement.ts';
import { fieldsOf, itemsOf, patternsOf } from './written.ts';

/** Children for the root route, in the order of the checks. */
export function forwardedRoutes(placed: readonly PlacedCheck[]): readonly Fields[] {
  const checksByName = new Map<string, Fields[]>();
  for (const { check } of placed) {
    const name = scalarText(check['name']);
    if (checksByName.get(name)?.push(check) === undefined) checksByName.set(name, [check]);
  }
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

/** `namesakes` are all checks with the name of `check`. The selector excludes the alerts of the other ones. */
function selectorOf(check: Fields, namesakes: readonly Fields[]): readonly Matcher[] {
  const fixed = fixedLabelsOf(check);
  const own = labelNamesOf(check);
  const absent = new Set(namesakes.flatMap(labelNamesOf).filter((name) => !own.includes(name)));
  // These namesakes pass all other matchers, and differ only in lacking a label of this check's instances.
  const similar = namesakes.filter((other) => {
    const labels = new Map(fixedLabelsOf(other));
    const hasSameLabels = fixed.every(([name, value]) => labels.get(name) === value);
    return hasSameLabels && labelNamesOf(other).every((name) => own.includes(name));
  });
  const present = instanceLabelsOf(check).filter((name) =>
    similar.some((other) => !labelNamesOf(other).includes(name)),
  );
  const levels = levelsOf(check).map((level) => level.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&'));
  return [
    ...fixed.map(([name, value]): Matcher => ({ name, op: '=', value })),
    ...[...absent].map((name): Matcher => ({ name, op: '=', value: '' })),
    ...present.map((name): Matcher => ({ name, op: '!=', value: '' })),
    ...(levels.length === 0
      ? []
      : [{ name: 'severity', op: '=~', value: levels.join('|') } as const]),
  ];
}

/** The labels that all alerts of a check have. */
function fixedLabelsOf({ labels, name, severity }: Fields): readonly (readonly [string, string])[] {
  const all = { alertname: name, ...fieldsOf(labels), ...(scalarText(severity) && { severity }) };
  return Object.entries(all).map(([label, value]) => [label, scalarText(value)]);
}

/** The labels in which the instances of a check differ. */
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

/** Uses only the escapes that the classic and the modern parser of matchers read alike. */
function written({ name, op, value }: Matcher): Scalar {
  const quoted = (text: string): string =>
    `"${text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`;
  const label = /^[A-Za-z_]\w*$/.test(name) ? name : quoted(name);
  return new Scalar(`${label}${op}${quoted(value)}`, false);
}
