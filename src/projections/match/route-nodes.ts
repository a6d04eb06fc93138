/** Builds the nodes of the routing tree. Each node has a route, its position and its key. */

import type { Route } from '../../commands/config/config.ts';
import { matcherText } from '../../commands/matchers.ts';
import type { Steps } from '../store/steps.ts';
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
  readonly children: readonly RouteNode[];
}

/** The number of routes to prepare before yielding to the event loop. */
export const PREPARED_PER_YIELD = 128;

/** Builds the node of a route and the nodes of its descendants, and appends them to `nodes` depth first. */
export function* nodeOf(
  route: Route | DefinedRoute,
  parent: RouteNode | null,
  nodes: RouteNode[],
): Steps<RouteNode> {
  const own = `{${route.matchers.map(matcherText).sort().join(',')}}`;
  const key = parent === null ? own : `${parent.key}/${own}`;
  const index = 'position' in route ? route.position : nodes.length;
  const children: RouteNode[] = [];
  const node: RouteNode = { index, key, route, parent, children };
  if (nodes.push(node) % PREPARED_PER_YIELD === 0) yield;
  for (const child of route.routes) children.push(yield* nodeOf(child, node, nodes));
  return node;
}
