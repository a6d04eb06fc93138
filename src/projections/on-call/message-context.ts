/** What a notification says of its escalation, of acknowledgements and of whom it stands in for, as of its decision. */

import type { Receiver } from '../../commands/config.ts';
import type { Verdict } from '../../commands/decisions.ts';
import { routeOfGroup } from '../match/routing.ts';
import type { Group } from '../state.ts';
import type { OnCallContext } from '../tables/notifications.ts';
import type { Transaction } from '../transaction.ts';

/** Undefined for a notification that is as in Alertmanager. */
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
