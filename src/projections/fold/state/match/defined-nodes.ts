/**
 * Builds the route nodes of the checks, heartbeats, intakes and subscriptions that the API defines, and indexes them by
 * definition and by position.
 *
 * A change of one definition rebuilds only that definition's nodes. The caches never affect a result.
 */

import { definitionKey } from '#commands/config/definitions.ts';
import type { Interruptible } from '../store/interruptible.ts';
import { listChanges } from '../store/list-changes.ts';
import type { OwnRoutes } from '../tables/config.ts';
import { nodeOf, type RouteNode } from './route-nodes.ts';

interface NodeMaps {
  /** The top-level route nodes of each definition, by its key. */
  readonly byOwner: Map<string, readonly RouteNode[] | null>;
  /** All route nodes by position, including removed routes that may still have groups. */
  readonly byIndex: Map<number, RouteNode | null>;
}

/** The route nodes of the API's definitions. They act as children of the root route, but are not in its `children`. */
export interface DefinedNodes extends NodeMaps {
  readonly list: readonly OwnRoutes[];
  /** If not null, the maps of this object hold only the differences from `base`, with null for removed entries. */
  readonly base: DefinedNodes | null;
}

/** The most definitions that may differ from `base`. With more, the maps are rebuilt in full. */
const DIFFERING_MAX = 64;

const definedByList = new WeakMap<readonly OwnRoutes[], DefinedNodes>();
/** The most recent complete maps, which serve as `base`, by the root node of their file. */
const lastBases = new WeakMap<RouteNode, DefinedNodes>();
const nodesOfOwners = new WeakMap<OwnRoutes, OwnNodes>();

interface OwnNodes {
  readonly key: string;
  readonly children: readonly RouteNode[];
  /**
   * All nodes of the definition. Removed routes come first, so that a current route with the same position overrides
   * them.
   */
  readonly all: readonly RouteNode[];
}

/** Returns the route nodes for a list of definitions. The result is cached for each list. */
export function* definedNodesOf(
  list: readonly OwnRoutes[],
  root: RouteNode,
): Interruptible<DefinedNodes> {
  const known = definedByList.get(list);
  if (known !== undefined) return known;
  // Give the empty list no base. It is a shared constant, so its cache entry would keep the routes of one file alive
  // forever.
  const last = list.length === 0 ? undefined : lastBases.get(root);
  const changes = listChanges(last?.list ?? [], list);
  const isNear = changes.added.length + changes.removed.length <= DIFFERING_MAX;
  const base = isNear ? (last ?? null) : null;
  const defined: DefinedNodes = { list, base, byOwner: new Map(), byIndex: new Map() };
  for (const own of base === null ? [] : changes.removed) {
    const { all, key } = nodesOfOwners.get(own) as OwnNodes;
    defined.byOwner.set(key, null);
    for (const node of all) defined.byIndex.set(node.index, null);
  }
  for (const own of base === null ? list : changes.added) {
    const { all, children, key } = nodesOfOwners.get(own) ?? (yield* ownNodesOf(own, root));
    if (own.routes !== null) defined.byOwner.set(key, children);
    for (const node of all) defined.byIndex.set(node.index, node);
  }
  definedByList.set(list, defined);
  if (base === null && list.length > 0) lastBases.set(root, defined);
  return defined;
}

function* ownNodesOf(own: OwnRoutes, root: RouteNode): Interruptible<OwnNodes> {
  yield;
  const all: RouteNode[] = [];
  const children: RouteNode[] = [];
  for (const route of own.removed.toReversed()) yield* nodeOf(route, root, all);
  for (const route of own.routes ?? []) children.push(yield* nodeOf(route, root, all));
  const nodes = { key: definitionKey(own.kind, own.name), children, all };
  nodesOfOwners.set(own, nodes);
  return nodes;
}

export function definedAt(defined: DefinedNodes, index: number): RouteNode | undefined {
  return (defined.byIndex.has(index) ? defined : defined.base)?.byIndex.get(index) ?? undefined;
}

/** Returns the top-level route nodes of the definition `key`, or undefined if the API does not own that definition. */
export function nodesOfOwner(defined: DefinedNodes, key: string): readonly RouteNode[] | undefined {
  return (defined.byOwner.has(key) ? defined : defined.base)?.byOwner.get(key) ?? undefined;
}

export function allDefined({ list }: DefinedNodes): Iterable<RouteNode> {
  const all = list.flatMap((each) => nodesOfOwners.get(each)?.all ?? []);
  return new Map(all.map((node) => [node.index, node])).values();
}
