/**
 * Decides whose place an integration takes that a change adds. URLs are secret, so only the routes tell a renamed chat from
 * a new pager: a receiver succeeds the receivers that its routes had before.
 */

import type { Config } from '#commands/config/config.ts';
import { receiverOfKey, recipientOf } from '#fold/alerting/on-call/directory.ts';
import { routingOf, type RouteNode } from '#state/match/routing.ts';
import type { WhatIfMessage } from './messages.ts';

/**
 * `successor`: the integration is new, and has taken over from the receiver of the message and from no other receiver.
 * `unrelated`: it is new, and has taken over from no receiver. `other`: it is not new, or has taken over from another receiver.
 */
export type RoleOf = (
  integration: string,
  lost: WhatIfMessage,
) => 'successor' | 'unrelated' | 'other';

/** `a` and `b` are the last configurations of the two sides. */
export function rolesBetween(a: Config, b: Config): RoleOf {
  const placeOf = ({ key, route }: RouteNode): string => JSON.stringify([key, route.receiver]);
  const routesOfB = routingOf(b).nodes;
  const kept = new Set(routesOfB.map(placeOf));
  const givenUp = Map.groupBy(
    routingOf(a).nodes.filter((node) => !kept.has(placeOf(node))),
    ({ key }) => key,
  );
  const byReceiver = Map.groupBy(routesOfB, ({ route }) => route.receiver);
  const formerRoutes = new Map<string, readonly RouteNode[]>();
  const formerRoutesOf = (receiver: string): readonly RouteNode[] =>
    [...new Set(byReceiver.get(receiver)?.map(({ key }) => key))].flatMap(
      (key) => givenUp.get(key) ?? [],
    );
  return (integration, { group, receiver }) => {
    if (recipientOf(a, integration) !== undefined || recipientOf(b, integration) === undefined)
      return 'other';
    const routes = formerRoutes.getOrInsertComputed(receiverOfKey(integration), formerRoutesOf);
    const [first] = routes;
    if (first === undefined) return 'unrelated';
    // A may have renamed the receiver since the message, but the key of a group begins with the key of its route.
    const isSame =
      first.route.receiver === receiver || routes.some(({ key }) => group.startsWith(`${key}:`));
    return isSame && routes.every(({ route }) => route.receiver === first.route.receiver)
      ? 'successor'
      : 'other';
  };
}
