/**
 * Dips: an alert resolves, and fires again soon. The row of the resolved alert says what goes on if the alert returns.
 *
 * Promise: an alert that returns to its escalation or to its acknowledgement keeps its `firedIndex`, so it is the same
 * occurrence for steps and links. Its row is kept for as long as it can return.
 */

import type { Alert } from '../state.ts';
import type { Ack } from '../tables/acks.ts';
import type { Dip } from '../tables/alerts.ts';
import type { Transaction } from '../transaction.ts';
import { hasRule } from '../rules.ts';
import { resumeWithinMsOf } from './pauses.ts';

/** An acknowledgement with a duration, and a deadline of delivery, outlast dips that are shorter than this. */
export const DIP_MS_MAX = 30 * 60_000;

/** The row of an alert that has just resolved. Called while the alert still has its acknowledgement. */
export function withDip(tx: Transaction, key: string, ended: Alert): Alert {
  let alert = ended;
  if (ended.hasPausedEscalation === true) {
    const { hasPausedEscalation: _hasPaused, ...rest } = ended;
    alert = rest;
    tx.hasEndedInhibition = true;
  }
  if (alert.replacedBy !== undefined || !hasRule(tx, 'pauses')) return alert;
  const ack = tx.mayHaveRows('acks') ? tx.get('acks', key) : undefined;
  if (ack !== undefined) return withAnswer(tx, alert, ack);
  if (tx.config?.command.config.escalations === undefined) return alert;
  let waitMs = 0;
  for (const each of alert.groups) {
    const escalation = tx.get('groups', each)?.escalation;
    if (escalation !== undefined) waitMs = Math.max(waitMs, resumeWithinMsOf(tx, escalation));
  }
  return waitMs === 0 ? alert : { ...alert, dip: { awaitedUntil: tx.at + waitMs } };
}

/** The row of a resolved alert that somebody has acknowledged. No escalation waits for such an alert. */
export function withAnswer(tx: Transaction, alert: Alert, ack: Ack): Alert {
  const { dip: _dip, ...rest } = alert;
  if (ack.outlastsDips !== true) return rest;
  return { ...rest, dip: { awaitedUntil: 0, suspended: { ack, until: tx.at + DIP_MS_MAX } } };
}

/** Whether an alert is resolved, and an escalation waits for it to return. */
export function isAwaitedBack(alert: Alert | undefined, now: number): alert is Alert {
  return now < (alert?.dip?.awaitedUntil ?? 0);
}

/** Until when the row of a resolved alert is needed for its return; 0 if it is not. */
export function dipEndOf({ dip }: Alert): number {
  return Math.max(dip?.awaitedUntil ?? 0, dip?.suspended?.until ?? 0);
}

/** The acknowledgement that would hold again if its alert returned now. */
export function suspendedAck(dip: Dip | undefined, now: number): Ack | undefined {
  const { ack, until = 0 } = dip?.suspended ?? {};
  return ack !== undefined && now < Math.min(until, ack.expiresAt) ? ack : undefined;
}
