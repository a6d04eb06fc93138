/** Routes as nodes of a tree, each with its position and its key. */

import type { Route } from '../../commands/config.ts';
import { matcherText } from '../../commands/matchers.ts';
import type { Steps } from '../store/steps.ts';
import type { DefinedRoute } from '../tables/config.ts';

export interface RouteNode {
  /** Its position in the tree of the file, depth first, where the root is 0; or that of a definition's route. */
  readonly index: number;
  /** The matchers from the root down to here: `{}/{team="x"}`. */
  readonly key: string;
  readonly route: Route;
  readonly parent: RouteNode | null;
  readonly children: readonly RouteNode[];
}

/** Routes that are prepared between two pauses: some milliseconds. */
export const PREPARED_PER_STEP = 128;

/** Appends the nodes of a subtree to `nodes`, depth first. */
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
  if (nodes.push(node) % PREPARED_PER_STEP === 0) yield;
  for (const child of route.routes) children.push(yield* nodeOf(child, node, nodes));
  return node;
}
