/** Tells whom an alert reaches on its routes, and whether it wakes somebody. */

import { policyOf } from '#fold/alerting/on-call/directory.ts';
import { LOUDNESS, loudnessOfChannel, loudnessOfPolicy } from '#replay/messages/loudness.ts';
import { configOf, integrationsOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';

export interface Reach {
  /** The receivers and policies, such as `chat` and `the policy urgent`, sorted. */
  readonly names: readonly string[];
  /** The highest {@link LOUDNESS} among them, or 0 for nobody. */
  readonly loudness: number;
}

export function reachOf(state: State, routes: readonly RouteNode[]): Reach {
  const { config } = configOf(state).command;
  const loudnessByName = new Map<string, number>();
  for (const { route } of routes) {
    // A notification to the receiver of a route is no page, so only its channel decides how loud it is.
    const ofChannels = integrationsOf(routingOf(config), route.receiver).map(loudnessOfChannel);
    if (ofChannels.length > 0) loudnessByName.set(route.receiver, Math.max(...ofChannels));
    const policy = policyOf(config, route.escalation);
    if (policy === undefined) continue;
    if (policy.urgency === 'low')
      loudnessByName.set(`the quiet policy ${policy.name}`, LOUDNESS.informs);
    else loudnessByName.set(`the policy ${policy.name}`, loudnessOfPolicy(config, policy));
  }
  return {
    names: [...loudnessByName.keys()].sort(),
    loudness: Math.max(0, ...loudnessByName.values()),
  };
}

export function reachText({ names }: Pick<Reach, 'names'>): string {
  return names.join(' and ') || 'nobody';
}

/** Words how a reach changes, such as `would go to chat in place of pager`. Returns null if it stays the same. */
export function changeText(was: Reach, is: Reach): string | null {
  const only = (one: Reach, other: Reach): string =>
    one.names.filter((name) => !other.names.includes(name)).join(' and ');
  const lost = only(was, is);
  const gained = only(is, was);
  if (lost !== '' && gained !== '') return `would go to ${gained} in place of ${lost}`;
  if (lost !== '')
    return `would no longer go to ${lost}, ${is.names.length === 0 ? 'and reach nobody' : `but only to ${reachText(is)}`}`;
  if (gained !== '') return `would ${was.names.length === 0 ? '' : 'also '}go to ${gained}`;
  return is.loudness < was.loudness ? `would go to quieter channels of ${reachText(is)}` : null;
}
