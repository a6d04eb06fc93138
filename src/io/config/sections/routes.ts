/**
 * Reads the section `route`, the tree that decides which receiver is notified, and resolves all inheritance.
 *
 * It rejects the same trees as Alertmanager: trees with an unknown receiver or time interval, a root that does not
 * match every alert, an interval of zero, or a repeated label in `group_by`.
 */

import { z } from 'zod';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { duration, fields, flag, list, maybe, text } from '#base/schema/fields.ts';
import { writtenAs } from '#base/schema/json-schema.ts';
import { isFields, type Path, type Value } from '#base/schema/tree.ts';
import type { Route, RouteLabels } from '#commands/config/config.ts';
import type { WrittenRoute } from '#commands/config/definitions.ts';
import {
  inheritSettings,
  type Inherited,
  type OwnSettings,
} from '#commands/config/route-inheritance.ts';
import { annotationsFrom, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { LabelFields } from '../label-fields.ts';
import { sortedMatchers } from '../matcher-text.ts';
import { ROUTE_HINT, type Reader } from '../reader.ts';
import type { Names } from './names.ts';
import { warnOfRouteLabel } from './templates.ts';

/**
 * The schema of `routes` accepts any value. Each child is read separately, so that a problem of the parent does not
 * hide the problems of its children.
 */
export const childRoutes = maybe(
  writtenAs(z.unknown(), () => ({ type: ['array'], items: { $ref: '#/definitions/route' } })),
).transform((value) => value as Value | undefined);

/** The keys that routes and subscriptions share. */
export function settingFields(labels: LabelFields) {
  return {
    receiver: maybe(text(LIMITS.name)),
    escalation: maybe(text(LIMITS.name)),
    group_by: maybe(labels.groupBy),
    group_wait: maybe(duration),
    group_interval: maybe(duration),
    repeat_interval: maybe(duration),
    mute_time_intervals: maybe(list(text(LIMITS.name))),
    active_time_intervals: maybe(list(text(LIMITS.name))),
  };
}

export function routeFields(labels: LabelFields) {
  const { active_time_intervals, mute_time_intervals, ...settings } = settingFields(labels);
  return fields({
    ...settings,
    continue: maybe(flag),
    match: maybe(labels.match),
    match_re: maybe(labels.matchRe),
    matchers: maybe(labels.matchers),
    mute_time_intervals,
    active_time_intervals,
    labels: maybe(labels.labels),
    routes: childRoutes,
  });
}

type Given = Partial<z.infer<ReturnType<typeof routeFields>>>;

const SWITCH_OFF_HINT = "write escalation: '' to page nobody";

const DEFAULTS: Inherited = {
  receiver: '',
  groupBy: [],
  groupByAll: false,
  groupWaitMs: 30 * SECOND_MS,
  groupIntervalMs: 5 * MINUTE_MS,
  repeatIntervalMs: 4 * HOUR_MS,
};

/** The path of a route in the file, and whether the route sets its receiver and escalation itself or inherits them. */
interface RouteInFile {
  readonly path: Path;
  readonly setsReceiver: boolean;
  readonly setsEscalation: boolean;
}

export interface RouteTree {
  readonly root: Route;
  /** For each route that has labels, the labels that it sets itself. */
  readonly labels: ReadonlyMap<Route, Labels>;
  readonly written: ReadonlyMap<Route, RouteInFile>;
  /**
   * Reads further children of the root from another place in the file, such as a check. They inherit from `parent`,
   * and `adapt` transforms each child.
   */
  readonly readChildren: (
    value: Value | undefined,
    path: Path,
    parent: Inherited,
    adapt: (route: Route) => Route,
  ) => readonly Route[];
}

/** Returns the route tree, or undefined after reporting its problems to `reader`. */
export function readRoute(reader: Reader, names: Names): RouteTree | undefined {
  const root = reader.sections['route'];
  if (root === undefined || root === null) {
    const checks = reader.sections['checks'];
    const what =
      checks === undefined || checks === null
        ? 'there is no route'
        : 'the checks have no route: nobody would be notified';
    reader.problem(checks === undefined ? ['route'] : ['checks'], what, ROUTE_HINT);
    return undefined;
  }
  const routes = new RouteReader(reader, names);
  const read = routes.read(root, ['route'], DEFAULTS, 0);
  if (read === undefined) return undefined;
  const readChildren: RouteTree['readChildren'] = (value, path, parent, adapt) =>
    routes.children(value, path, parent, 0).map((route) => {
      const adapted = adapt(route);
      const labels = routes.labels.get(route);
      if (labels !== undefined) routes.labels.set(adapted, labels);
      routes.written.set(adapted, routes.written.get(route) as RouteInFile);
      return adapted;
    });
  return { root: read, labels: routes.labels, written: routes.written, readChildren };
}

/** Reads the routes of a definition from the API. Inheritance is not resolved, because the fold does that. */
export function readWrittenRoutes(
  reader: Reader,
  names: Names,
  value: Value | undefined,
  path: Path,
): readonly WrittenRoute[] {
  if (value === undefined) return [];
  const givenOf = new Map<Route, Given>();
  const routes = new RouteReader(reader, names, givenOf);
  const written = (route: Route): WrittenRoute =>
    writtenRouteOf(givenOf.get(route) as Given, route.routes.map(written));
  return routes.children(value, path, DEFAULTS, 0).map(written);
}

export function writtenRouteOf(given: Given, routes: readonly WrittenRoute[]): WrittenRoute {
  return {
    matchers: sortedMatchers(matchersOf(given)),
    continue: given.continue ?? false,
    muteIntervals: given.mute_time_intervals ?? [],
    activeIntervals: given.active_time_intervals ?? [],
    labels: annotationsFrom(given.labels ?? []),
    routes,
    ...ownSettingsOf(given),
  };
}

/**
 * Returns the labels of the routes of `tree`, each with the depth-first position of its route under `root`. `root` is
 * the final tree, which may have more children than `tree.root`.
 */
export function placedLabels(tree: RouteTree, root: Route): readonly RouteLabels[] {
  const below = ({ routes }: Route): readonly Route[] =>
    routes.flatMap((child) => [child, ...below(child)]);
  return [tree.root, ...below(root)].flatMap((each, route) => {
    const labels = tree.labels.get(each);
    return labels === undefined ? [] : [{ route, labels }];
  });
}

/** Returns the number of routes in a tree, including the root, but without the routes of subscriptions. */
export function countRoutes(route: Route): number {
  const own = route.subscription === undefined ? 1 : 0;
  return route.routes.reduce((count, child) => count + countRoutes(child), own);
}

class RouteReader {
  readonly labels = new Map<Route, Labels>();
  readonly written = new Map<Route, RouteInFile>();
  readonly #reader: Reader;
  readonly #names: Names;
  readonly #fields: ReturnType<typeof routeFields>;
  readonly #givenOf: Map<Route, Given> | undefined;

  /** If `givenOf` is passed, it is filled with the keys that each route sets itself. */
  constructor(reader: Reader, names: Names, givenOf?: Map<Route, Given>) {
    this.#givenOf = givenOf;
    this.#reader = reader;
    this.#names = names;
    this.#fields = routeFields(reader.labels);
  }

  read(value: Value, path: Path, parent: Inherited, depth: number): Route | undefined {
    const given = this.#reader.read(this.#fields, value, path);
    const own = given === undefined ? parent : inheritSettings(parent, ownSettingsOf(given));
    const children = isFields(value) ? value['routes'] : undefined;
    const routes = this.children(children, [...path, 'routes'], own, depth);
    if (given === undefined) return undefined;
    checkRouteSettings(this.#reader, this.#names, given, path);
    if (isFields(value) && value['escalation'] === null && own.escalation !== undefined) {
      const message = `has no value, so this route inherits the policy "${own.escalation}"`;
      this.#reader.warning([...path, 'escalation'], message, SWITCH_OFF_HINT);
    }
    if (depth === 0) this.#checkRoot(given, path);
    const route = {
      ...own,
      matchers: sortedMatchers(matchersOf(given)),
      continue: given.continue ?? false,
      muteIntervals: given.mute_time_intervals ?? [],
      activeIntervals: given.active_time_intervals ?? [],
      routes,
    };
    this.#givenOf?.set(route, given);
    const setsReceiver = (given.receiver ?? '') !== '';
    this.written.set(route, { path, setsReceiver, setsEscalation: given.escalation !== undefined });
    const { labels = [] } = given;
    for (const [name, value] of labels)
      warnOfRouteLabel(this.#reader, value, [...path, 'labels', name]);
    if (labels.length > 0) this.labels.set(route, annotationsFrom(labels));
    return route;
  }

  children(value: Value | undefined, path: Path, own: Inherited, depth: number): Route[] {
    const items = this.#reader.items(value, path);
    if (items.length > 0 && depth + 1 >= LIMITS.routeDepth) {
      this.#reader.problem(path, `routes are nested over ${LIMITS.routeDepth} deep`);
      return [];
    }
    return items.flatMap(([item, at]) => this.read(item, at, own, depth + 1) ?? []);
  }

  #checkRoot(given: Given, path: Path): void {
    if ((given.receiver ?? '') === '') {
      const hint = 'it receives all alerts that no other route takes';
      this.#reader.problem(path, 'the root route has no receiver', hint);
    }
    for (const key of ['match', 'match_re', 'matchers'] as const) {
      if ((given[key] ?? []).length === 0) continue;
      const hint = 'it takes every alert: put the condition on a route under routes';
      this.#reader.problem([...path, key], 'the root route cannot have matchers', hint);
    }
    for (const key of ['mute_time_intervals', 'active_time_intervals'] as const) {
      if ((given[key] ?? []).length === 0) continue;
      const hint = 'put it on a route under routes';
      this.#reader.problem([...path, key], `the root route cannot have ${key}`, hint);
    }
    if (given.continue === true) {
      const hint = 'nothing comes after it: remove the line';
      this.#reader.problem([...path, 'continue'], 'the root route cannot continue', hint);
    }
  }
}

/** Records a problem for each unknown name in a route or a subscription, and for grouping that Alertmanager rejects. */
export function checkRouteSettings(reader: Reader, names: Names, given: Given, path: Path): void {
  for (const key of ['receiver', 'escalation'] as const) {
    const name = given[key] ?? '';
    const meansOff = key === 'escalation' && /^(?:none|no|off|false)$/i.test(name);
    const hint = meansOff ? SWITCH_OFF_HINT : undefined;
    if (name !== '') names.require([`${key}s`], name, [...path, key], hint);
  }
  for (const key of ['mute_time_intervals', 'active_time_intervals'] as const) {
    for (const [i, interval] of (given[key] ?? []).entries()) {
      names.require(['time_intervals'], interval, [...path, key, i]);
    }
  }
  const groupBy = given.group_by ?? [];
  if (groupBy.includes('...') && groupBy.length > 1) {
    const hint = "'...' means all labels: keep it alone, or remove it";
    reader.problem([...path, 'group_by'], "'...' cannot be used with other labels", hint);
  }
  for (const [i, label] of groupBy.entries()) {
    if (groupBy.indexOf(label) === i) continue;
    reader.problem([...path, 'group_by', i], `"${label}" is repeated`, 'remove one');
  }
  for (const key of ['group_interval', 'repeat_interval'] as const) {
    if (given[key] === 0) reader.problem([...path, key], 'cannot be zero');
  }
}

function ownSettingsOf(given: Given): OwnSettings {
  const { escalation, group_by: groupBy, receiver = '' } = given;
  return {
    ...(receiver !== '' && { receiver }),
    ...(escalation !== undefined && { escalation }),
    ...(groupBy !== undefined && { groupBy }),
    ...(given.group_wait !== undefined && { groupWaitMs: given.group_wait }),
    ...(given.group_interval !== undefined && { groupIntervalMs: given.group_interval }),
    ...(given.repeat_interval !== undefined && { repeatIntervalMs: given.repeat_interval }),
  };
}

function matchersOf(given: Given): readonly Matcher[] {
  return [...(given.match ?? []), ...(given.match_re ?? []), ...(given.matchers ?? [])];
}
