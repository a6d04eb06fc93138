/**
 * Builds the on-call context of a notification, as of the time of its decision: the escalation step, who has
 * acknowledged its alerts, and which integration it is the fallback for.
 */

import type { Receiver } from '#commands/config/config.ts';
import { COVERED, type Verdict } from '#commands/notifications/decisions.ts';
import { configOf, routeOfGroup } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import type { OnCallContext } from '#state/tables/notifications.ts';
import type { Transaction } from '#state/transaction.ts';
import { alertsKnownTo } from './announced.ts';
import { policyOfGroup, receiverOfKey } from './directory.ts';
import { endingHolds } from './held-alerts.ts';
import { isOfRouteReceiver, isResolution } from './urgency.ts';

/**
 * Returns the on-call context, or undefined for an ordinary notification that involves no escalation, fallback or
 * person.
 */
export function contextOf(
  tx: Transaction,
  group: Group,
  receiver: Receiver,
  verdict: Verdict,
  firing: readonly string[],
): OnCallContext | undefined {
  const { integration, via } = verdict;
  const escalation =
    group.formerIntervalMs === undefined ? routeOfGroup(tx, group).route.escalation : undefined;
  const isOnlyFallback = via === undefined && receiver.name !== group.receiver;
  const fallbackFor =
    verdict.fallbackFor ?? (isOnlyFallback ? group.fallbacks?.[integration]?.standsFor : undefined);
  if ((escalation ?? fallbackFor) === undefined && receiver.isPerson !== true) return undefined;
  // The resolution that ends a hold must not say that somebody has the held alerts, which page right after it.
  const endsHold =
    isResolution(verdict.reason) &&
    endingHolds(tx, group, (each) => tx.get('acks', each)).length > 0;
  const acknowledged = (tx.mayHaveRows('acks') ? firing : []).flatMap((fingerprint) => {
    const { author, isHeld } = tx.get('acks', fingerprint) ?? {};
    return author === undefined || (endsHold && isHeld) ? [] : [[fingerprint, author] as const];
  });
  return {
    ...(escalation === undefined ? {} : { escalation }),
    ...(via === undefined ? {} : { round: via.round, step: via.step }),
    ...(via === undefined || via.schedule === null ? {} : { schedule: via.schedule }),
    ...(receiver.isPerson === true ? { person: receiver.name } : {}),
    ...(acknowledged.length === 0 ? {} : { acknowledged }),
    ...(fallbackFor === undefined ? {} : { fallbackFor }),
    ...(verdict.reason === COVERED && heldContextOf(tx, group, integration, firing)),
    ...(isOfLowUrgency(tx, group, verdict, fallbackFor) && { isQuiet: true }),
  };
}

/** Returns the held alerts that are news to the integration, and the time at which the first of their holds ends. */
function heldContextOf(
  tx: Transaction,
  group: Group,
  integration: string,
  firing: readonly string[],
): Pick<OnCallContext, 'held' | 'heldUntil'> {
  const announced = new Set(group.ackHolds?.flatMap((hold) => hold.announced));
  const known = new Set(alertsKnownTo(group, integration));
  const all = firing.filter((each) => tx.get('acks', each)?.isHeld === true);
  const news = all.filter((each) => !announced.has(each) || !known.has(each));
  const held = news.length > 0 ? news : all;
  const ends = held.map((each) => tx.get('acks', each)?.expiresAt ?? 0);
  return held.length === 0 ? {} : { held, heldUntil: ends.reduce((a, b) => Math.min(a, b)) };
}

/** Whether a policy of low urgency sends the notification. What the route itself sends is unaffected by the policy. */
export function isOfLowUrgency(
  tx: Transaction,
  group: Group,
  { integration, reason }: Pick<Verdict, 'integration' | 'reason'>,
  fallbackFor: string | undefined,
): boolean {
  if (policyOfGroup(tx, group)?.urgency !== 'low') return false;
  if (fallbackFor !== undefined)
    return !isOfRouteReceiver(configOf(tx).command.config, group, fallbackFor);
  return receiverOfKey(integration) !== group.receiver || reason === 'escalation step';
}
