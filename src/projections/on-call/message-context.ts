/** What a notification says of its escalation and of acknowledgements, as of its decision. */

import type { Receiver, Route } from '../../commands/config.ts';
import type { Verdict } from '../../commands/decisions.ts';
import type { OnCallContext } from '../tables/notifications.ts';
import type { Transaction } from '../transaction.ts';

/** Undefined for a notification that is as in Alertmanager. */
export function contextOf(
  tx: Transaction,
  { escalation }: Route,
  receiver: Receiver,
  { via }: Verdict,
  firing: readonly string[],
): OnCallContext | undefined {
  if (escalation === undefined) return undefined;
  const acknowledged = (tx.mayHaveRows('acks') ? firing : []).flatMap((fingerprint) => {
    const author = tx.get('acks', fingerprint)?.author;
    return author === undefined ? [] : [[fingerprint, author] as const];
  });
  return {
    escalation,
    ...(via === undefined ? {} : { round: via.round, step: via.step }),
    ...(via === undefined || via.schedule === null ? {} : { schedule: via.schedule }),
    ...(receiver.isPerson === true ? { person: receiver.name } : {}),
    ...(acknowledged.length === 0 ? {} : { acknowledged }),
  };
}
