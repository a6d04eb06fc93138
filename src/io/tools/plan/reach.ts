/** Tells whom an alert reaches on its routes, and whether it wakes somebody. */

import { integrationKey } from '#commands/config/config.ts';
import { policyOf } from '#fold/alerting/on-call/directory.ts';
import { LOUDNESS, loudnessOf } from '#replay/messages/loudness.ts';
import { configOf, integrationsOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { Notification, State } from '#state/state.ts';

export interface Reach {
  /** The receivers and policies, such as `chat and the policy urgent`, or `nobody`. */
  readonly text: string;
  /** The highest {@link LOUDNESS} among them, or 0 for nobody. */
  readonly loudness: number;
}

export function reachOf(state: State, routes: readonly RouteNode[]): Reach {
  const { config } = configOf(state).command;
  const loudnessByName = new Map<string, number>();
  for (const { route } of routes) {
    const ofChannels = integrationsOf(routingOf(config), route.receiver).map((channel) =>
      // A notification to the receiver of a route is no page, so only its channel decides how loud it is.
      loudnessOf({ integration: integrationKey(route.receiver, channel) } as Notification, state),
    );
    if (ofChannels.length > 0) loudnessByName.set(route.receiver, Math.max(...ofChannels));
    const policy = policyOf(config, route.escalation);
    if (policy === undefined) continue;
    if (policy.urgency === 'low')
      loudnessByName.set(`the quiet policy ${policy.name}`, LOUDNESS.informs);
    else loudnessByName.set(`the policy ${policy.name}`, LOUDNESS.wakes);
  }
  const names = [...loudnessByName.keys()].sort();
  return {
    text: names.join(' and ') || 'nobody',
    loudness: Math.max(0, ...loudnessByName.values()),
  };
}
