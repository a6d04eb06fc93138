/**
 * Finds the subscriptions that an alert matches. The subscriptions of the file and of the API are searched together, and
 * have no influence on each other or on the routing tree.
 */

import { definitionKey } from '../../commands/config/definitions.ts';
import type { Labels } from '../../commands/labels.ts';
import { isSameList } from '../store/collections.ts';
import type { Steps } from '../store/steps.ts';
import { INDEXED_MIN, indexOf, type ChildIndex } from './child-index.ts';
import { nodesOfOwner, type DefinedNodes } from './defined-nodes.ts';
import { matchesAll } from './matching.ts';
import type { RouteNode } from './route-nodes.ts';

export interface Subscriptions {
  /** The route of each subscription. The subscriptions of the file come first. */
  readonly nodes: readonly RouteNode[];
  readonly candidates: ChildIndex;
}

/** The latest result for each root route. Most changes of definitions leave the subscriptions as they are. */
const latestByRoot = new WeakMap<RouteNode, Subscriptions>();

export function* subscriptionsOf(
  root: RouteNode,
  ofFile: readonly RouteNode[],
  defined: DefinedNodes,
): Steps<Subscriptions> {
  const ofApi = defined.list
    .filter(({ kind }) => kind === 'subscriptions')
    .flatMap(({ kind, name }) => nodesOfOwner(defined, definitionKey(kind, name)) ?? []);
  // The index returns its candidates in the order of their positions, so the list has that order too.
  const nodes = ofFile.concat(ofApi.toSorted((a, b) => a.index - b.index));
  const latest = latestByRoot.get(root);
  if (latest !== undefined && isSameList(latest.nodes, nodes)) return latest;
  const candidates = nodes.length < INDEXED_MIN ? () => nodes : yield* indexOf(nodes);
  latestByRoot.set(root, { nodes, candidates });
  return { nodes, candidates };
}

/** Adds the route of each subscription that matches these labels to `found`. */
export function collectSubscribed(
  { candidates }: Subscriptions,
  labels: Labels,
  found: RouteNode[],
): void {
  for (const node of candidates(labels))
    if (matchesAll(node.route.matchers, labels)) found.push(node);
}
