/**
 * Handles dips. A dip is a short time in which an alert is resolved before it fires again. The `dip` field of the
 * resolved alert records which escalation or acknowledgement continues if the alert returns.
 *
 * An alert that returns to its escalation or acknowledgement keeps its `firedIndex`, so escalation steps and
 * acknowledgement links treat it as the same occurrence. The alert's row is kept for as long as such a return is
 * possible.
 *
 * A person can hand an alert back during a dip, with Unacknowledge or Escalate. The dip records the hand-back, and
 * `returns.ts` applies it when the alert fires again.
 */

import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import type { Dip, HandBack } from '#state/tables/alerts.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { resumeWithinMsOf } from './pauses.ts';

/**
 * If an alert resolves and fires again within this time, its delivery deadlines continue, and so does an
 * acknowledgement that has a duration.
 */
export const DIP_MS_MAX = 30 * 60_000;

/**
 * Returns the row of an alert that has just resolved, with `dip` set if an escalation or an acknowledgement would
 * continue when it fires again. Call this before the alert's acknowledgement is removed.
 */
export function withDip(tx: Transaction, key: string, ended: Alert): Alert {
  let alert = ended;
  if (ended.hasPausedEscalation === true) {
    const { hasPausedEscalation: _hasPaused, ...rest } = ended;
    alert = rest;
    tx.hasEndedInhibition = true;
  }
  // Neither a replaced alert nor a page by hand returns.
  if ((alert.replacedBy ?? alert.page) !== undefined || !hasRule(tx, 'pauses')) return alert;
  const ack = tx.mayHaveRows('acks') ? tx.get('acks', key) : undefined;
  if (ack !== undefined) return withAckInDip(tx, alert, ack);
  if (tx.config?.command.config.escalations === undefined) return alert;
  let waitMs = 0;
  for (const each of alert.groups) {
    const escalation = tx.get('groups', each)?.escalation;
    if (escalation !== undefined) waitMs = Math.max(waitMs, resumeWithinMsOf(tx, escalation));
  }
  return waitMs === 0 ? alert : { ...alert, dip: { awaitedUntil: tx.at + waitMs } };
}

/**
 * Returns the row of a resolved alert that was acknowledged with `ack`. No escalation waits for this alert any more. If
 * the acknowledgement has a duration, it is kept as suspended.
 */
export function withAckInDip(tx: Transaction, alert: Alert, ack: Ack): Alert {
  const { dip: _dip, ...withoutDip } = alert;
  const rest = hasRule(tx, 'returnCounts')
    ? { ...withoutDip, returnsSinceAck: alert.returnsSinceAck ?? 0 }
    : withoutDip;
  if (ack.outlastsDips !== true) return rest;
  return { ...rest, dip: { awaitedUntil: 0, suspended: { ack, until: tx.at + DIP_MS_MAX } } };
}

/** Whether an acknowledged alert has returned twice. A further acknowledgement without a duration would hardly last. */
export function keepsReturning({ returnsSinceAck = 0 }: Alert): boolean {
  return returnsSinceAck >= 2;
}

/** Returns the last steps that the suspended acknowledgement or the hand-back of a resolved alert has recorded. */
export function lastStepsInDip({ dip }: Alert): HandBack['lastSteps'] {
  return dip?.handBack?.lastSteps ?? dip?.suspended?.ack.lastSteps ?? [];
}

/**
 * Whether the alert is in a dip that an escalation or an acknowledgement would outlast, and began to fire before log
 * index `index`.
 */
export function isInDip(
  alert: Alert | undefined,
  index: number,
  now: number,
): alert is Alert & { readonly resolved: true } {
  return alert !== undefined && now < dipEndOf(alert) && (alert.firedIndex ?? 0) < index;
}

/** Whether the alert is resolved, and a paused escalation or a hand-back is waiting for it to fire again. */
export function isExpectedToReturn(alert: Alert | undefined, now: number): alert is Alert {
  return now < (alert?.dip?.awaitedUntil ?? 0);
}

/**
 * Returns the time until which a resolved alert's row must be kept in case the alert fires again, or 0 if there is no
 * such need.
 */
export function dipEndOf({ dip }: Alert): number {
  return Math.max(dip?.awaitedUntil ?? 0, dip?.suspended?.until ?? 0);
}

/** Returns the suspended acknowledgement that would apply again if its alert fired now, if there is one. */
export function suspendedAck(dip: Dip | undefined, now: number): Ack | undefined {
  const { ack, until = 0 } = dip?.suspended ?? {};
  return ack !== undefined && now < Math.min(until, ack.expiresAt) ? ack : undefined;
}
