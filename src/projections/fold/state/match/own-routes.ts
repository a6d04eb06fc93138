/**
 * Resolves the routes of the checks, heartbeats, intakes and subscriptions that the API defines: what they inherit, and which
 * position identifies each.
 *
 * A route whose matchers and receiver are unchanged keeps its position, and so keeps its groups and their timers. A
 * removed route is kept while it has a group, so that its receiver still gets the resolutions.
 */

import type { Route } from '#commands/config/config.ts';
import type { WrittenRoute } from '#commands/config/definitions.ts';
import {
  inheritSettings,
  parentOfIntakeRoutes,
  routeOfSubscription,
  type Inherited,
} from '#commands/config/route-inheritance.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { matcherText } from '#commands/matchers.ts';
import type { Interruptible } from '../store/interruptible.ts';
import type { DefinedRoute, OwnRoutes } from '../tables/config.ts';
import type { Transaction } from '../transaction.ts';
import { keyPartOf, type RouteNode } from './route-nodes.ts';

/** The first position for routes of the API. It is beyond any position in a file, so the two never collide. */
export const FIRST_DEFINED_ROUTE = 1_000_000_000;

/** Assigns positions to the routes of definitions. */
export class RouteResolver {
  readonly #root: Route;
  #next: number;

  constructor(root: Route, next: number) {
    this.#root = root;
    this.#next = next;
  }

  /** The lowest position that has never been assigned. */
  get next(): number {
    return this.#next;
  }

  /**
   * Resolves the `written` routes of a definition. A route that matches one of the definition's previous
   * routes in `before` keeps its position.
   */
  resolve(
    { kind, name }: Pick<OwnRoutes, 'kind' | 'name'>,
    written: readonly WrittenRoute[],
    before: readonly DefinedRoute[],
  ): readonly DefinedRoute[] {
    const free = new Map<string, number[]>();
    const seen = new Set<number>();
    for (const [identity, { position }] of withIdentities(before, '')) {
      if (!seen.has(position)) free.set(identity, [...(free.get(identity) ?? []), position]);
      seen.add(position);
    }
    const isIntake = kind === 'intakes';
    const selector = { name: isIntake ? INTAKE_LABEL : 'alertname', op: '=', value: name } as const;
    const resolveRoute = (route: WrittenRoute, parent: Inherited, path: string): DefinedRoute => {
      const own =
        kind === 'subscriptions'
          ? { ...routeOfSubscription(parent, name, route), labels: route.labels }
          : {
              ...inheritSettings(parent, route),
              matchers: path === '' ? [selector, ...route.matchers] : route.matchers,
              continue: route.continue,
              muteIntervals: route.muteIntervals,
              activeIntervals: route.activeIntervals,
              labels: route.labels,
              ...(isIntake && path === '' && { intake: name }),
            };
      const ownPath = pathOf(own, path);
      const position = free.get(identityOf(own, ownPath))?.shift() ?? this.#next++;
      return {
        ...own,
        position,
        routes: route.routes.map((each) => resolveRoute(each, own, ownPath)),
      };
    };
    const root = isIntake ? parentOfIntakeRoutes(this.#root) : this.#root;
    return written.map((route) => resolveRoute(route, root, ''));
  }
}

function pathOf(route: Pick<Route, 'matchers' | 'subscription'>, parentPath: string): string {
  return `${parentPath}/${keyPartOf(route)}`;
}

function identityOf({ receiver }: Inherited, path: string): string {
  return JSON.stringify([path, receiver]);
}

function* withIdentities(
  routes: readonly DefinedRoute[],
  parentPath: string,
): Generator<readonly [identity: string, route: DefinedRoute]> {
  for (const route of routes) {
    const path = pathOf(route, parentPath);
    yield [identityOf(route, path), route];
    yield* withIdentities(route.routes, path);
  }
}

/** Returns the name of the check, heartbeat or intake whose `routes` have this route, or undefined for any other route. */
export function sourceOfRoute({ index, parent, route }: RouteNode): string | undefined {
  if (parent === null || route.subscription !== undefined) return undefined;
  if (parent.parent !== null) return sourceOfRoute(parent);
  if (route.intake !== undefined) return route.intake;
  if (route.isOfDefinition !== true && index < FIRST_DEFINED_ROUTE) return undefined;
  return route.matchers.find(({ name, op }) => name === 'alertname' && op === '=')?.value ?? '';
}

export function positionsOf(routes: readonly DefinedRoute[]): readonly number[] {
  return routes.flatMap((route) => [route.position, ...positionsOf(route.routes)]);
}

/**
 * Whether two lists of routes put every alert into the same groups, with the same timing and the same escalation
 * policies.
 */
export function groupAlike(a: readonly DefinedRoute[], b: readonly DefinedRoute[]): boolean {
  return (
    a.length === b.length &&
    a.every((route, i) => {
      const other = b[i] as DefinedRoute;
      return groupingOf(route) === groupingOf(other) && groupAlike(route.routes, other.routes);
    })
  );
}

function groupingOf(route: DefinedRoute): string {
  const { escalation, groupBy, groupByAll, groupIntervalMs, groupWaitMs, position } = route;
  const timing = [groupWaitMs, groupIntervalMs, escalation];
  // Only a subscription keeps its position when its matchers change.
  const matchers = route.matchers.map(matcherText).sort();
  return JSON.stringify([position, matchers, groupBy, groupByAll, route.continue, timing]);
}

/** Returns the routes of all definitions without the removed routes that no longer have a group. */
export function* withoutUnusedRoutes(
  tx: Transaction,
  all: readonly OwnRoutes[],
): Interruptible<readonly OwnRoutes[]> {
  const unsettled = all.filter((own) => !isSettled(own));
  if (unsettled.length === 0) return all;
  const asked = new Set(unsettled.flatMap(({ removed }) => positionsOf(removed)));
  const used = new Set<number>();
  if (asked.size > 0) {
    const groups = yield* tx.selected('groups', ({ route }) => asked.has(route));
    for (const { route } of groups.values()) used.add(route);
  }
  const hasGroup = (position: number): boolean => used.has(position);
  return all
    .map((own) => (isSettled(own) ? own : withoutUnused(own, hasGroup)))
    .filter((own) => own !== null);
}

function isSettled({ removed, routes }: OwnRoutes): boolean {
  return routes !== null && removed.length === 0;
}

/**
 * Drops one definition's removed routes that have no group. Returns null if the definition was deleted and no route is
 * left.
 */
function withoutUnused(own: OwnRoutes, hasGroup: (position: number) => boolean): OwnRoutes | null {
  const kept = new Set(positionsOf(own.routes ?? []));
  const removed = own.removed.filter((route) => {
    const positions = positionsOf([route]);
    if (!positions.some((each) => !kept.has(each) && hasGroup(each))) return false;
    for (const each of positions) kept.add(each);
    return true;
  });
  if (own.routes === null && removed.length === 0) return null;
  return removed.length === own.removed.length ? own : { ...own, removed };
}
