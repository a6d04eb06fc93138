/** The ends of escalations that the fold finds by itself: the last open alert is acknowledged or resolved, or the policy is gone. */

import { routeOfGroup } from '../match/routing.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import type { Group } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import {
  ESCALATION_ENDED,
  hasOpenAlert,
  isOwedByEscalation,
  withoutEscalation,
} from './escalations.ts';

/** Reviews the groups that this entry has touched, each once. */
export function* reviewEscalations(tx: Transaction): Steps<void> {
  for (const key of tx.escalationsToReview) {
    yield;
    const group = tx.get('groups', key);
    if (group?.escalation === undefined) continue;
    const { alerts, index } = group.escalation;
    const hasPolicy = routeOfGroup(tx, group).route.escalation !== undefined;
    if (hasPolicy && (yield* hasOpenAlert(tx, alerts, index))) continue;
    const isTaken = alerts.some((fingerprint) => tx.get('acks', fingerprint) !== undefined);
    const ended = withoutEscalation(
      tx,
      key,
      group,
      hasPolicy ? (isTaken ? 'acknowledged' : 'resolved') : 'reload',
    );
    tx.put('groups', key, withoutOwedSteps(tx, ended));
  }
}

/** Drops what the ended escalation of a group still owes. A running attempt cannot be recalled. */
export function withoutOwedSteps(tx: Transaction, group: Group): Group {
  const kept = Object.entries(group.owed).filter(([, id]) => {
    const row = tx.get('notifications', id);
    return (
      row === undefined ||
      !isOwedByEscalation(row, group) ||
      !replaceNotification(tx, id, ESCALATION_ENDED)
    );
  });
  if (kept.length === Object.keys(group.owed).length) return group;
  // A dropped notification may have had ends, which the next tick decides again.
  return { ...group, owed: Object.fromEntries(kept), leaving: [] };
}
