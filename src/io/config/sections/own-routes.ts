/**
 * Reads the key `routes` of checks, heartbeats and intakes, which routes the alerts of just that definition.
 *
 * These routes become ordinary children of the root route, ahead of the root's other children. Each gets extra matchers
 * that select its definition, and that exclude other definitions with the same name. The fold keeps pushed
 * alerts and the alerts of Prometheus rules out of these routes.
 */

import type { Path, Value } from '#base/schema/tree.ts';
import type { Route } from '#commands/config/config.ts';
import { parentOfIntakeRoutes } from '#commands/config/route-inheritance.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { sortedMatchers } from '../matcher-text.ts';
import type { RouteTree } from './routes.ts';

/** A check or a heartbeat, with the data that routing needs to tell its alerts from other alerts. */
export interface AlertSource {
  /** The labels that all of its alerts have. */
  readonly labels: Labels;
  /** The names of the labels whose values differ between its alerts, such as `series`. */
  readonly captures: readonly string[];
  /** The names of its levels, which are the values of `severity`. Empty if it has no levels. */
  readonly levels: readonly string[];
  /** The unparsed value of its key `routes`, and the path of the check or heartbeat in the file. */
  readonly routes: Value | undefined;
  readonly path: Path;
}

/** The key `routes` of an intake. */
export interface IntakeRoutes extends Pick<AlertSource, 'path' | 'routes'> {
  readonly intake: string;
}

/** Returns the root route with the routes of `sources` and `intakes` inserted before its children. */
export function withOwnRoutes(
  tree: RouteTree,
  sources: readonly AlertSource[],
  intakes: readonly IntakeRoutes[],
): Route {
  const byName = Map.groupBy(sources, ({ labels }) => labelValue(labels, 'alertname'));
  const ofSources = sources.flatMap((source) =>
    tree.readChildren(source.routes, [...source.path, 'routes'], tree.root, (route) => {
      const namesakes = byName.get(labelValue(source.labels, 'alertname')) ?? [];
      const matchers = sortedMatchers([...route.matchers, ...selectorOf(source, namesakes)]);
      return { ...route, matchers, isOfDefinition: true };
    }),
  );
  const parent = parentOfIntakeRoutes(tree.root);
  const ofIntakes = intakes.flatMap(({ intake, path, routes }) =>
    tree.readChildren(routes, [...path, 'routes'], parent, (route) => {
      const selector = { name: INTAKE_LABEL, op: '=', value: intake } as const;
      const matchers = sortedMatchers([...route.matchers, selector]);
      return { ...route, matchers, isOfDefinition: true, intake };
    }),
  );
  const own = [...ofSources, ...ofIntakes];
  return own.length === 0 ? tree.root : { ...tree.root, routes: [...own, ...tree.root.routes] };
}

/**
 * Returns the matchers that select the alerts of `source` among its `namesakes`. If the name is unique, only
 * `alertname` is matched. The matchers become part of group keys, so each further label would change those keys when it
 * is edited.
 */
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
