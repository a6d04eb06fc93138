/**
 * Finds the subscriptions that take an alert. The subscriptions of the file and of the API are searched together, and
 * have no influence on the routing tree.
 *
 * A subscription takes every alert that it matches, unless it has `otherwise`: see `yielding.ts`.
 */

import { definitionKey } from '#commands/config/definitions.ts';
import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import type { Labels } from '#commands/labels.ts';
import { isSameList } from '../store/collections.ts';
import type { Interruptible } from '../store/interruptible.ts';
import { INDEXED_MIN, indexOf, type ChildIndex } from './child-index.ts';
import { nodesOfOwner, type DefinedNodes } from './defined-nodes.ts';
import { matchesAll } from './matching.ts';
import type { RouteNode } from './route-nodes.ts';
import type { Yielding } from './yielding.ts';

export interface Subscriptions {
  /** The route of each subscription. The subscriptions of the file come first. */
  readonly nodes: readonly RouteNode[];
  readonly candidates: ChildIndex;
}

/** The part of a routing that decides which subscriptions take an alert. */
interface Subscribed {
  readonly subscriptions: Subscriptions;
  readonly yielding: Yielding;
}

/** The latest result for each root route. Most changes of definitions leave the subscriptions as they are. */
const latestByRoot = new WeakMap<RouteNode, Subscriptions>();

export function* subscriptionsOf(
  root: RouteNode,
  ofFile: readonly RouteNode[],
  defined: DefinedNodes,
): Interruptible<Subscriptions> {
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

/** Adds the route of each subscription that takes an alert with these labels to `found`. */
export function collectSubscribed(
  { subscriptions, yielding }: Subscribed,
  labels: Labels,
  found: RouteNode[],
): void {
  const first = found.length;
  let takenUpTo = -1;
  for (const node of subscriptions.candidates(labels)) {
    if (!matchesAll(node.route.matchers, labels)) continue;
    found.push(node);
    if (yielding.isInUse) takenUpTo = Math.max(takenUpTo, yielding.takesUpTo(node));
  }
  if (takenUpTo < 0 || found.length === first + 1) return;
  for (const node of found.splice(first))
    if (yielding.yieldsFrom(node) > takenUpTo) found.push(node);
}

/** A subscription with `otherwise` that matches an alert, and the subscription that takes the alert in its place. */
export interface Yield {
  readonly from: RouteNode;
  readonly to: RouteNode;
}

/** Whether a subscription is among `routes`. Only its name identifies it: a draft has no index, and a catch-all is copied. */
export function hasSubscription(routes: readonly RouteNode[], node: RouteNode): boolean {
  return routes.some(({ route }) => route.subscription === node.route.subscription);
}

/** Returns the subscriptions that yield an alert. `routes` are the routes that the alert takes. */
export function yieldsOf(
  { subscriptions, yielding }: Subscribed,
  labels: Labels,
  routes: readonly RouteNode[],
): readonly Yield[] {
  if (!yielding.isInUse) return [];
  const to = routes
    .filter(({ route }) => route.subscription !== undefined)
    .toSorted((a, b) => yielding.takesUpTo(b) - yielding.takesUpTo(a))[0];
  if (to === undefined) return [];
  return [...subscriptions.candidates(labels)]
    .filter((from) => yielding.yieldsTo(from, to) && !hasSubscription(routes, from))
    .filter((from) => matchesAll(from.route.matchers, labels))
    .map((from) => ({ from, to }));
}

/**
 * Returns the catch-alls that match an alert, but leave it to one of its `routes`. A catch-all is left out if one of
 * these routes has its policy, because that policy would then page twice.
 */
export function catchAllsOf(
  { subscriptions, yielding }: Subscribed,
  labels: Labels,
  routes: readonly RouteNode[],
): readonly RouteNode[] {
  const takers = routes.filter((node) => yielding.isTaker(node));
  if (takers.length === 0) return [];
  const found = [...subscriptions.candidates(labels)].filter(
    (from) =>
      takers.some((to) => yielding.yieldsTo(from, to)) &&
      !hasSubscription(routes, from) &&
      !takers.some(({ route }) => route.escalation === from.route.escalation) &&
      matchesAll(from.route.matchers, labels),
  );
  // The problems of an intake share one `alertname`. In one group, one answer would cover them all.
  const isAlone = takers.some(
    ({ route }) => route.groupByAll || route.groupBy.includes(INTAKE_ID_LABEL),
  );
  return isAlone ? found.map((node) => yielding.byIntakeId(node)) : found;
}
