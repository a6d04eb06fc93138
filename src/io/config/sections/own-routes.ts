/**
 * `routes` of a check or a heartbeat: children of the root for the alerts of that definition.
 *
 * Promise: they become ordinary routes, in front of the root's own, whose matchers also select the definition. No other
 * definition of that name has alerts that match them, and the fold keeps pushed alerts and those of rules out.
 */

import type { Route } from '../../../commands/config.ts';
import { labelPairs, labelValue, type Labels } from '../../../commands/labels.ts';
import type { Matcher } from '../../../commands/matchers.ts';
import type { Path, Value } from '../../schema/tree.ts';
import { sortedMatchers } from '../matcher-text.ts';
import type { RouteTree } from './routes.ts';

/** What raises alerts, as far as routing can tell it from others. */
export interface AlertSource {
  /** The labels that all its alerts have. */
  readonly labels: Labels;
  /** The names of the labels that differ between its instances. */
  readonly captures: readonly string[];
  /** The values of `severity`, if it has levels. */
  readonly levels: readonly string[];
  /** Its key `routes` as it is written, and the path of the definition. */
  readonly routes: Value | undefined;
  readonly path: Path;
}

/** The root with the routes of the sources in front of its children. */
export function withOwnRoutes(tree: RouteTree, sources: readonly AlertSource[]): Route {
  const byName = new Map<string, AlertSource[]>();
  for (const source of sources) {
    const name = labelValue(source.labels, 'alertname');
    byName.set(name, [...(byName.get(name) ?? []), source]);
  }
  const own = sources.flatMap((source) =>
    tree.readChildren(source.routes, [...source.path, 'routes'], (route) => {
      const namesakes = byName.get(labelValue(source.labels, 'alertname')) ?? [];
      const matchers = sortedMatchers([...route.matchers, ...selectorOf(source, namesakes)]);
      return { ...route, matchers, isOfDefinition: true };
    }),
  );
  return own.length === 0 ? tree.root : { ...tree.root, routes: [...own, ...tree.root.routes] };
}

/** The name alone where that is enough, because the matchers are part of the keys of groups. */
function selectorOf(source: AlertSource, namesakes: readonly AlertSource[]): readonly Matcher[] {
  const fixed = [...labelPairs(source.labels)].map(([name, value]): Matcher => ({
    name,
    op: '=',
    value,
  }));
  if (namesakes.length === 1) return fixed.filter(({ name }) => name === 'alertname');
  const own = labelNamesOf(source);
  const absent = [...new Set(namesakes.flatMap(labelNamesOf))].filter(
    (name) => !own.includes(name),
  );
  const levels = source.levels.map((level) =>
    level.replace(/[^\w\s]/g, (char) => (char < '\x80' ? `\\${char}` : char)),
  );
  return [
    ...fixed,
    ...source.captures.map((name): Matcher => ({ name, op: '!=', value: '' })),
    ...absent.map((name): Matcher => ({ name, op: '=', value: '' })),
    ...(levels.length === 0
      ? []
      : [{ name: 'severity', op: '=~', value: levels.join('|') } as const]),
  ];
}

function labelNamesOf({ captures, labels, levels }: AlertSource): readonly string[] {
  const names = [...labelPairs(labels)].map(([name]) => name);
  return [...names, ...captures, ...(levels.length === 0 ? [] : ['severity'])];
}
