/**
 * Finds the group in one fold that corresponds to a group in the other fold.
 *
 * The keys cannot be compared directly: a key begins with the position of the group's route, so inserting one route
 * would change every later key. Two groups correspond if a receiver would see them as the same group, whatever the
 * configurations are.
 */

import type { Config } from '#commands/config/config.ts';
import { PAGE_ROUTE } from '#state/match/page-routes.ts';
import { allRoutes, groupOf, routeAt, routingOf, type Routing } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';

export interface KeyedGroup {
  readonly key: string;
  readonly group: Group;
}

/** Returns the group in `other` that corresponds to the given group in `own`, or null if there is none. */
export function sameGroupIn(
  other: State,
  own: State,
  { key, group }: KeyedGroup,
): KeyedGroup | null {
  if (other.config === null || own.config === null) return null;
  const positions = positionsIn(other.config.command.config, own.config.command.config);
  const position = group.route === PAGE_ROUTE ? PAGE_ROUTE : positions.get(group.route);
  if (position === undefined || position < 0) return null;
  if (position === group.route) {
    const found = get(other.groups, key);
    return found?.text === group.text ? { key, group: found } : null;
  }
  const node = routeAt(routingOf(other.config.command.config), position);
  if (node === undefined) return null;
  const same = groupOf(node, group.labels);
  const found = same.text === group.text ? get(other.groups, same.key) : undefined;
  return found === undefined ? null : { key: same.key, group: found };
}

type Positions = ReadonlyMap<number, number>;

const known = new WeakMap<Config, WeakMap<Config, Positions>>();

/** Maps the position of each route in `own` to the position of the same route in `other`, or to -1. */
function positionsIn(other: Config, own: Config): Positions {
  const ofOwn = known.get(own) ?? new WeakMap<Config, Positions>();
  known.set(own, ofOwn);
  const before = ofOwn.get(other);
  if (before !== undefined) return before;
  const positions = pairRoutes(routingOf(other), routingOf(own));
  ofOwn.set(other, positions);
  return positions;
}

/** Pairs routes that have equal matchers and receivers. If several routes are equal, they are paired in order. */
function pairRoutes(other: Routing, own: Routing): Positions {
  const positions = new Map<string, number[]>();
  for (const { index, key, route } of allRoutes(other)) {
    const name = JSON.stringify([route.receiver, key]);
    addToList(positions, name, index);
  }
  return new Map(
    allRoutes(own).map(({ index, key, route }) => {
      return [index, positions.get(JSON.stringify([route.receiver, key]))?.shift() ?? -1];
    }),
  );
}
