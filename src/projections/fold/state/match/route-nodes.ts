/** Builds the nodes of the routing tree. Each node has a route, its position and its key. */

import type { Route } from '#commands/config/config.ts';
import { matcherText } from '#commands/matchers.ts';
import type { Interruptible } from '../store/interruptible.ts';
import type { DefinedRoute } from '../tables/config.ts';

export interface RouteNode {
  /**
   * The position of the route in a depth-first walk of the file's tree, where the root is 0. A route of the API has the
   * position that was assigned to it.
   */
  readonly index: number;
  /** The matchers of all routes from the root down to this one, such as `{}/{team="x"}`. */
  readonly key: string;
  readonly route: Route;
  readonly parent: RouteNode | null;
  /** The children in the routing tree. The routes of subscriptions are not among them. */
  readonly children: readonly RouteNode[];
}

/** The number of routes to prepare before yielding to the event loop. */
export const PREPARED_PER_YIELD = 128;

/** Builds the node of a route and the nodes of its descendants, and appends them to `nodes` depth first. */
export function* nodeOf(
  route: Route | DefinedRoute,
  parent: RouteNode | null,
  nodes: RouteNode[],
): Interruptible<RouteNode> {
  const own = keyPartOf(route);
  const key = parent === null ? own : `${parent.key}/${own}`;
  const index = 'position' in route ? route.position : nodes.length;
  const children: RouteNode[] = [];
  const node: RouteNode = { index, key, route, parent, children };
  if (nodes.push(node) % PREPARED_PER_YIELD === 0) yield;
  for (const each of route.routes) {
    const child = yield* nodeOf(each, node, nodes);
    if (each.subscription === undefined) children.push(child);
  }
  return node;
}

/**
 * Returns the part that a route adds to the key of its parent. For a subscription the part has its name. So its groups
 * outlast an edit of its matchers, and are never confused with the groups of a route that has the same matchers.
 */
export function keyPartOf({
  matchers,
  subscription,
}: Pick<Route, 'matchers' | 'subscription'>): string {
  const all =
    subscription === undefined
      ? matchers
      : [{ name: 'subscription', op: '=', value: subscription } as const];
  return `{${all.map(matcherText).sort().join(',')}}`;
}
