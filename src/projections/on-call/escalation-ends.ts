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
    const group = yield* withSuccessorsEscalated(tx, key);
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

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;

/** An escalation goes on with the successors that an edit has put into its group. Returns the group. */
function* withSuccessorsEscalated(tx: Transaction, key: string): Steps<Group | undefined> {
  const group = tx.get('groups', key);
  if (group?.escalation === undefined || !tx.hasReplacedAlerts) return group;
  const alerts = new Set(group.escalation.alerts);
  for (const [i, fingerprint] of group.escalation.alerts.entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
    for (const each of tx.get('alerts', fingerprint)?.replacedBy ?? []) {
      if (tx.get('alerts', each)?.groups.includes(key) !== true) continue;
      alerts.delete(fingerprint);
      alerts.add(each);
    }
  }
  if (group.escalation.alerts.every((each) => alerts.has(each))) return group;
  // The new index makes the fold ignore a decision that was made before the edit.
  const escalation = { ...group.escalation, alerts: [...alerts], index: tx.index };
  tx.put('groups', key, { ...group, escalation });
  return { ...group, escalation };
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
