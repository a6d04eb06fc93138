/**
 * The nodes of the routes of the API's checks and heartbeats, by owner and by position.
 *
 * Promise: a change of one definition makes only its own nodes. The caches change no result.
 */

import { definitionKey } from '../../commands/definitions.ts';
import { listChanges } from '../store/list-changes.ts';
import type { Steps } from '../store/steps.ts';
import type { OwnRoutes } from '../tables/config.ts';
import { nodeOf, type RouteNode } from './route-nodes.ts';

interface NodeMaps {
  /** By the key of each check and heartbeat. */
  readonly byOwner: Map<string, readonly RouteNode[] | null>;
  /** With the removed ones that may still have groups. */
  readonly byIndex: Map<number, RouteNode | null>;
}

/** The routes of the API's definitions, which are children of the root that it does not list. */
export interface DefinedNodes extends NodeMaps {
  readonly list: readonly OwnRoutes[];
  /** If there is one, the maps have only what differs from it, and null for what is gone. */
  readonly base: DefinedNodes | null;
}

/** Definitions that may differ from the base of their maps. */
const DIFFERING_MAX = 64;

const definedByList = new WeakMap<readonly OwnRoutes[], DefinedNodes>();
/** The last maps without a base, by the root of their file. */
const lastBases = new WeakMap<RouteNode, DefinedNodes>();
const nodesOfOwners = new WeakMap<OwnRoutes, OwnNodes>();

interface OwnNodes {
  readonly key: string;
  readonly children: readonly RouteNode[];
  /** A route that is also among the removed ones comes after them. */
  readonly all: readonly RouteNode[];
}

/** Made once for each list. */
export function* definedNodesOf(list: readonly OwnRoutes[], root: RouteNode): Steps<DefinedNodes> {
  const known = definedByList.get(list);
  if (known !== undefined) return known;
  // The empty list is a constant, which must not keep the routes of one file.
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

function* ownNodesOf(own: OwnRoutes, root: RouteNode): Steps<OwnNodes> {
  yield;
  const [all, children]: [RouteNode[], RouteNode[]] = [[], []];
  for (const route of own.removed.toReversed()) yield* nodeOf(route, root, all);
  for (const route of own.routes ?? []) children.push(yield* nodeOf(route, root, all));
  const nodes = { key: definitionKey(own.kind, own.name), children, all };
  nodesOfOwners.set(own, nodes);
  return nodes;
}

export function definedAt(defined: DefinedNodes, index: number): RouteNode | undefined {
  return (defined.byIndex.has(index) ? defined : defined.base)?.byIndex.get(index) ?? undefined;
}

/** Undefined unless the API owns the definition with this key. */
export function nodesOfOwner(defined: DefinedNodes, key: string): readonly RouteNode[] | undefined {
  return (defined.byOwner.has(key) ? defined : defined.base)?.byOwner.get(key) ?? undefined;
}

export function allDefined({ list }: DefinedNodes): Iterable<RouteNode> {
  const all = list.flatMap((each) => nodesOfOwners.get(each)?.all ?? []);
  return new Map(all.map((node) => [node.index, node])).values();
}
