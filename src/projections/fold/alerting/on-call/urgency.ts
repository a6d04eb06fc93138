/**
 * Decides which integrations a policy may use. A policy of low urgency sends only quiet messages. A quiet message places
 * no call, uses no integration with `after`, and makes no sound where the service allows that.
 */

import type { Config, Integration } from '#commands/config/config.ts';
import { COVERED, isNotice } from '#commands/notifications/decisions.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { textSetting } from '#state/config/settings.ts';
import { routingOf } from '#state/match/routing.ts';
import type { Group, Notification, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { receiverOfKey } from './directory.ts';

export function isCall(integration: Integration): boolean {
  return integration.type === 'twilio' && textSetting(integration, 'type') === 'call';
}

/** Whether a notification announces held alerts, or comes from a policy of low urgency. It then pages nobody. */
export function isQuiet({
  onCall,
  reason,
}: {
  readonly onCall?: Notification['onCall'];
  readonly reason: string;
}): boolean {
  return onCall?.isQuiet === true || reason === COVERED;
}

/**
 * Whether a notification must make no sound: a notice, the announcement of a held alert, a message of low urgency, or a
 * resolution for a person, who may have been told of the alert only quietly.
 */
export function isSilent(notification: Pick<Notification, 'onCall' | 'reason'>): boolean {
  const { onCall, reason } = notification;
  if (isQuiet(notification) || isNotice(reason)) return true;
  return onCall?.person !== undefined && isResolution(reason);
}

export function isResolution(reason: string): boolean {
  return reason === 'some alerts resolved' || reason === 'all alerts resolved';
}

/** Whether the group's escalation has last notified one of its integrations with low urgency. */
export function hasRunQuietly(state: State, { escalation, told }: Group): boolean {
  const { reached = [], startedAt = 0 } = escalation ?? {};
  return reached.some(({ integration }) => {
    const last = get(state.notifications, told[integration]?.notification ?? '');
    return last?.onCall?.isQuiet === true && last.decidedAt >= startedAt;
  });
}

/** Whether a policy may notify an integration. Without a policy, the urgency is high. */
export function serves(
  integration: Integration,
  policy: Pick<EscalationPolicy, 'urgency'> | undefined,
): boolean {
  const urgency = policy?.urgency ?? 'high';
  if ((integration.urgency ?? urgency) !== urgency) return false;
  return urgency === 'high' || (integration.afterMs === undefined && !isCall(integration));
}

/**
 * Whether integration `key` belongs to the route's receiver, or to the chain of that receiver's fallbacks. The urgency
 * of the route's policy does not apply to the fallback of such an integration.
 */
export function isOfRouteReceiver(config: Config, group: Group, key: string): boolean {
  const { receivers } = routingOf(config);
  const chain = new Set([group.receiver]);
  for (const name of chain) chain.add(receivers.get(name)?.fallback?.receiver ?? name);
  return chain.has(receiverOfKey(key));
}
