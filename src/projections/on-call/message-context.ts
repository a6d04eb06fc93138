/**
 * Builds the on-call context of a notification, as of the time of its decision: the escalation step, who has
 * acknowledged its alerts, and which integration it is the fallback for.
 */

import type { Receiver } from '../../commands/config/config.ts';
import type { Verdict } from '../../commands/notifications/decisions.ts';
import { routeOfGroup } from '../match/routing.ts';
import type { Group } from '../state.ts';
import type { OnCallContext } from '../tables/notifications.ts';
import type { Transaction } from '../transaction.ts';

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
  const acknowledged = (tx.mayHaveRows('acks') ? firing : []).flatMap((fingerprint) => {
    const author = tx.get('acks', fingerprint)?.author;
    return author === undefined ? [] : [[fingerprint, author] as const];
  });
  return {
    ...(escalation === undefined ? {} : { escalation }),
    ...(via === undefined ? {} : { round: via.round, step: via.step }),
    ...(via === undefined || via.schedule === null ? {} : { schedule: via.schedule }),
    ...(receiver.isPerson === true ? { person: receiver.name } : {}),
    ...(acknowledged.length === 0 ? {} : { acknowledged }),
    ...(fallbackFor === undefined ? {} : { fallbackFor }),
  };
}
