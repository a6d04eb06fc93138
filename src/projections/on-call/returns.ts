/** What an alert that begins to fire does to a paused escalation, and to an acknowledgement that its dip has suspended. */

import type { Alert } from '../state.ts';
import type { Transaction } from '../transaction.ts';
import { restoreAck } from './acks.ts';
import { isAwaitedBack, suspendedAck } from './dips.ts';
import { startSoon, wake } from './pauses.ts';

/** Called when an alert has begun to fire and has joined its groups. `before` is its former row. */
export function afterFiring(tx: Transaction, key: string, before: Alert | undefined): void {
  if (before?.dip === undefined && tx.config?.command.config.escalations === undefined) return;
  const alert = tx.get('alerts', key);
  if (alert === undefined) return;
  const ack = suspendedAck(before?.dip, tx.at);
  const isAwaited = isAwaitedBack(before, tx.at);
  let isSameOccurrence = ack !== undefined;
  for (const each of alert.groups) {
    const escalation = tx.get('groups', each)?.escalation;
    if (escalation !== undefined && isAwaited) isSameOccurrence = true;
    if (escalation?.pause !== undefined && (isAwaited || !escalation.pause.hasTicked))
      wake(tx, each);
    // The acknowledgement has expired during the dip.
    if (ack === undefined && tx.at < (before?.dip?.suspended?.until ?? 0)) startSoon(tx, each);
  }
  if (isSameOccurrence && alert.firedIndex !== undefined)
    tx.put('alerts', key, { ...alert, firedIndex: before?.firedIndex ?? 0 });
  if (ack !== undefined) restoreAck(tx, key, ack);
}
