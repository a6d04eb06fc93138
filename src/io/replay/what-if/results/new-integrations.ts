/**
 * Decides whether an integration that a change adds takes the place of another integration. URLs are secret, so only the
 * rest of the configuration tells a renamed chat from a new pager. Without such evidence, a new integration replaces nothing.
 */

import type { Config } from '#commands/config/config.ts';
import { receiverOfKey, recipientOf } from '#fold/alerting/on-call/directory.ts';
import { allRoutes, routesOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { WhatIfMessage } from './messages.ts';

/**
 * `successor`: the integration is new, and has taken over a route from the receiver of the message.
 * `stand-in`: it is new and has taken over no route, but the change hands the alerts of the message to a new receiver.
 * `other`: it is not new, or nothing connects it with the message.
 */
export type RoleOf = (
  integration: string,
  lost: WhatIfMessage,
) => 'successor' | 'stand-in' | 'other';

/** The key of a group begins with the key of its route. */
function isOnRoute({ group }: WhatIfMessage, { key }: RouteNode): boolean {
  return group.startsWith(`${key}:`);
}

/** For each receiver of B, the routes that it has taken over, as they were in A. */
function formerRoutesOf(a: Config, b: Config): ReadonlyMap<string, readonly RouteNode[]> {
  const placeOf = ({ key, route }: RouteNode): string => JSON.stringify([key, route.receiver]);
  const onlyIn = (config: Config, other: Config): readonly RouteNode[] => {
    const known = new Set(allRoutes(routingOf(other)).map(placeOf));
    return allRoutes(routingOf(config)).filter((node) => !known.has(placeOf(node)));
  };
  const givenUp = Map.groupBy(onlyIn(a, b), ({ key }) => key);
  const formerRoutes = new Map<string, RouteNode[]>();
  // Routes with the same matchers are paired in their order.
  for (const { key, route } of onlyIn(b, a)) {
    const former = givenUp.get(key)?.shift();
    if (former !== undefined) formerRoutes.getOrInsert(route.receiver, []).push(former);
  }
  return formerRoutes;
}

/** `a` and `b` are the last configurations of the two sides. */
export function rolesBetween(a: Config, b: Config): RoleOf {
  const routingOfB = routingOf(b);
  const formerRoutes = formerRoutesOf(a, b);
  const isRemoved = (receiver: string): boolean => !routingOfB.receivers.has(receiver);
  const succeeded = new Set([...formerRoutes.values()].flat().map(({ route }) => route.receiver));
  const vanished = a.receivers.filter(({ name }) => isRemoved(name) && !succeeded.has(name));
  const routesOfB = allRoutes(routingOfB);
  const routed = new Set(routesOfB.map(({ route }) => route.receiver));

  /** Whether B still has the route of the message, and another route takes alerts of the message away from that route. */
  const isDiverted = (lost: WhatIfMessage): boolean =>
    routesOfB.some((node) => isOnRoute(lost, node)) &&
    lost.alerts.some(
      ({ labels }) => !routesOf(routingOfB, labels).some((node) => isOnRoute(lost, node)),
    );
  const diverted = new WeakMap<WhatIfMessage, boolean>();

  return (integration, lost) => {
    if (recipientOf(a, integration) !== undefined || recipientOf(b, integration) === undefined)
      return 'other';
    const receiver = receiverOfKey(integration);
    const routes = formerRoutes.get(receiver);
    if (routes === undefined) {
      const isOnlyCandidate = vanished.length === 1 && vanished[0]?.name === lost.receiver;
      const isNewStep = lost.onCall !== undefined && !routed.has(receiver);
      return isOnlyCandidate || isNewStep || diverted.getOrInsertComputed(lost, isDiverted)
        ? 'stand-in'
        : 'other';
    }
    // A receiver that has a route of a removed receiver is that receiver under a new name, and replaces no receiver that stays.
    const ofRemoved = routes.filter(({ route }) => isRemoved(route.receiver));
    // A may have renamed the receiver since the message. Then only the route identifies the receiver.
    const isRenamed = recipientOf(a, lost.integration) === undefined;
    const isFormer = (node: RouteNode): boolean =>
      isRenamed ? isOnRoute(lost, node) : node.route.receiver === lost.receiver;
    return (ofRemoved.length > 0 ? ofRemoved : routes).some(isFormer) ? 'successor' : 'other';
  };
}
