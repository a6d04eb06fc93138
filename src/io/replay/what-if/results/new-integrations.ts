/**
 * Decides whether an integration that a change adds takes the place of another integration. URLs are secret, so only the
 * rest of the configuration tells a renamed chat from a new pager. Without such evidence, a new integration replaces nothing.
 */

import type { Config } from '#commands/config/config.ts';
import type { Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { directoryOf, receiverOfKey, recipientOf } from '#fold/alerting/on-call/directory.ts';
import {
  allRoutes,
  routesOf,
  routingOf,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import type { WhatIfMessage } from './messages.ts';

/**
 * `successor`: the integration is new, and has taken over a route from the receiver of the message.
 * `stand-in`: it is new and has taken over no route, but the change hands the alerts of the message to a new receiver.
 * `other`: it is not new, or nothing connects it with the message.
 *
 * `labels` are the labels that the alert has in B.
 */
export type RoleOf = (
  integration: string,
  lost: WhatIfMessage,
  labels: Labels | undefined,
) => 'successor' | 'stand-in' | 'other';

/** The key of a group begins with the key of its route. */
function isOnRoute({ group }: WhatIfMessage, { key }: RouteNode): boolean {
  return group.startsWith(`${key}:`);
}

const placeOf = ({ key, route }: RouteNode): string => JSON.stringify([key, route.receiver]);
const placesOf = (nodes: readonly RouteNode[]): ReadonlySet<string> => new Set(nodes.map(placeOf));

/** Returns the routes from the root down to `node`. */
function pathTo(node: RouteNode | null): readonly RouteNode[] {
  return node === null ? [] : [...pathTo(node.parent), node];
}

/** Given one alert that matches both routes, returns whether `node` matches every alert that `old` matches. */
function covers(node: RouteNode, old: RouteNode): boolean {
  const matchersOf = (of: RouteNode): readonly Matcher[] =>
    pathTo(of).flatMap(({ route }) => route.matchers);
  const ofOld = matchersOf(old);
  return matchersOf(node).every(({ name, op, value }) =>
    ofOld.some(
      (each) => each.name === name && (each.op === '=' || (each.op === op && each.value === value)),
    ),
  );
}

/** For each receiver of B, the routes that it has taken over, as they were in A. */
function formerRoutesOf(a: Routing, b: Routing): ReadonlyMap<string, readonly RouteNode[]> {
  const onlyIn = (routing: Routing, other: Routing): readonly RouteNode[] => {
    const known = placesOf(allRoutes(other));
    return allRoutes(routing).filter((node) => !known.has(placeOf(node)));
  };
  const givenUp = Map.groupBy(onlyIn(a, b), ({ key }) => key);
  const formerRoutes = new Map<string, RouteNode[]>();
  // Routes with the same matchers are paired in their order.
  for (const { key, route } of onlyIn(b, a)) {
    const former = givenUp.get(key)?.shift();
    if (former === undefined) continue;
    // If the old receiver stays, a route that gains `continue` is a new route for a copy.
    const isCopy =
      route.continue && !former.route.continue && b.receivers.has(former.route.receiver);
    if (!isCopy) formerRoutes.getOrInsert(route.receiver, []).push(former);
  }
  return formerRoutes;
}

/**
 * Returns a function that lists the routes of A from which a new route takes an alert away, although B still has them.
 * A new route with `continue` is meant to send a copy, and a new route that takes all alerts of the old route lacks a
 * `continue`. Neither counts. `takenOver` has the routes of A that have another receiver in B.
 */
function diversionsBetween(
  a: Routing,
  b: Routing,
  takenOver: ReadonlySet<RouteNode>,
): (labels: Labels) => readonly RouteNode[] {
  const placesInA = placesOf(allRoutes(a));
  const placesInB = placesOf(allRoutes(b));
  const isNew = (node: RouteNode): boolean => node.parent !== null && !placesInA.has(placeOf(node));
  const divertedFrom = (labels: Labels): readonly RouteNode[] => {
    const taken = routesOf(b, labels);
    const places = placesOf(taken);
    const takers = taken.filter((node) => pathTo(node).find(isNew)?.route.continue === false);
    return routesOf(a, labels).filter(
      (old) =>
        (placesInB.has(placeOf(old)) || takenOver.has(old)) &&
        !places.has(placeOf(old)) &&
        takers.some((node) => !covers(node, old)),
    );
  };
  const known = new WeakMap<Labels, readonly RouteNode[]>();
  return (labels) => known.getOrInsertComputed(labels, divertedFrom);
}

/** Returns a function that says whether a receiver without a route is a fallback, or is in the policy of a message or in a new policy. */
function newStepsBetween(a: Config, b: Config): (receiver: string, lost: WhatIfMessage) => boolean {
  const routed = new Set(allRoutes(routingOf(b)).map(({ route }) => route.receiver));
  const policiesOf = new Map<string, string[]>();
  for (const { name, steps } of b.escalations ?? [])
    for (const target of steps.flatMap(({ notify }) => notify))
      policiesOf.getOrInsert(target, []).push(name);
  return (receiver, { onCall }) => {
    if (onCall === undefined || routed.has(receiver)) return false;
    const isRelated = (policy: string): boolean =>
      policy === onCall.escalation || !directoryOf(a).policies.has(policy);
    return policiesOf.get(receiver)?.some(isRelated) ?? true;
  };
}

/** `a` and `b` are the last configurations of the two sides. */
export function rolesBetween(a: Config, b: Config): RoleOf {
  const routingOfB = routingOf(b);
  const formerRoutes = formerRoutesOf(routingOf(a), routingOfB);
  const takenOver = new Set([...formerRoutes.values()].flat());
  const divertedFrom = diversionsBetween(routingOf(a), routingOfB, takenOver);
  const isNewStep = newStepsBetween(a, b);
  const replacedBy = new Map(
    formerRoutes.entries().map(([receiver, all]) => {
      // A receiver that has a route of a removed receiver is that receiver under a new name, and replaces no receiver that stays.
      const ofRemoved = all.filter(({ route }) => !routingOfB.receivers.has(route.receiver));
      const routes = ofRemoved.length > 0 ? ofRemoved : all;
      return [receiver, { routes, receivers: new Set(routes.map(({ route }) => route.receiver)) }];
    }),
  );
  return (integration, lost, labels) => {
    if (recipientOf(a, integration) !== undefined || recipientOf(b, integration) === undefined)
      return 'other';
    const receiver = receiverOfKey(integration);
    if (receiver === lost.receiver) return 'stand-in';
    const replaced = replacedBy.get(receiver);
    if (replaced === undefined) {
      const isOwnRoute = (old: RouteNode): boolean =>
        old.route.receiver === lost.receiver || isOnRoute(lost, old);
      const isDiverted = labels !== undefined && divertedFrom(labels).some(isOwnRoute);
      return isDiverted || isNewStep(receiver, lost) ? 'stand-in' : 'other';
    }
    // A may have renamed the receiver since the message. Then only the route identifies the receiver.
    const isRenamed = recipientOf(a, lost.integration) === undefined;
    const isFormer = isRenamed
      ? replaced.routes.some((node) => isOnRoute(lost, node))
      : replaced.receivers.has(lost.receiver);
    return isFormer ? 'successor' : 'other';
  };
}
