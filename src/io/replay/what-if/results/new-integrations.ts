/**
 * Decides whose place an integration takes that a change adds. URLs are secret, so only the routes tell a renamed chat from
 * a new pager: a receiver succeeds the receivers that its routes had before.
 */

import type { Config } from '#commands/config/config.ts';
import { receiverOfKey, recipientOf } from '#fold/alerting/on-call/directory.ts';
import { allRoutes, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { WhatIfMessage } from './messages.ts';

/**
 * `successor`: the integration is new, and has taken over a route from the receiver of the message.
 * `unrelated`: it is new, and has taken over no route. `other`: it is not new, or has taken over only routes of other receivers.
 */
export type RoleOf = (
  integration: string,
  lost: WhatIfMessage,
) => 'successor' | 'unrelated' | 'other';

/** `a` and `b` are the last configurations of the two sides. */
export function rolesBetween(a: Config, b: Config): RoleOf {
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
  return (integration, lost) => {
    if (recipientOf(a, integration) !== undefined || recipientOf(b, integration) === undefined)
      return 'other';
    const routes = formerRoutes.get(receiverOfKey(integration));
    if (routes === undefined) return 'unrelated';
    // A may have renamed the receiver since the message, but the key of a group begins with the key of its route.
    const isRenamed = recipientOf(a, lost.integration) === undefined;
    const isFormer = ({ key, route }: RouteNode): boolean =>
      isRenamed ? lost.group.startsWith(`${key}:`) : route.receiver === lost.receiver;
    return routes.some(isFormer) ? 'successor' : 'other';
  };
}
