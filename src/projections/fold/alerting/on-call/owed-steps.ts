/**
 * Determines what happens to the undelivered notifications of an escalation when the escalation ends or pauses, or when
 * the person goes off call.
 */

import type { Group, Notification } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';

export const ESCALATION_ENDED: GivenUp = { cause: 'escalation ended', replacedBy: null };
const ESCALATION_PAUSED: GivenUp = { cause: 'escalation paused', replacedBy: null };
export const OFF_CALL: GivenUp = { cause: 'off call', replacedBy: null };

export function isStep({ reason }: Notification): boolean {
  return reason === 'escalation step' || reason === 'hand-over';
}

/**
 * Returns why an escalation's notification no longer needs to be sent, or null if it is still owed. A notification of a
 * resolution is always still owed.
 */
export function whyNotOwed(row: Notification, { escalation, receiver }: Group): GivenUp | null {
  const isNewAlert = row.reason === 'new alerts added' && row.receiver !== receiver;
  if (row.onCall?.step === undefined || !(isStep(row) || isNewAlert)) return null;
  if (escalation === undefined) return ESCALATION_ENDED;
  if (escalation.pause !== undefined) return ESCALATION_PAUSED;
  const reach = escalation.reached.find(({ integration }) => integration === row.integration);
  return reach?.isOffCall === true && row.receiver !== receiver ? OFF_CALL : null;
}

/**
 * Handles a notification that was dropped before delivery. If it is a step of a paused escalation, schedules the step
 * to be sent when the escalation resumes. Returns the updated group.
 */
export function withStepDueAgain(tx: Transaction, group: Group, row: Notification): Group {
  const { escalation } = group;
  if (escalation?.pause === undefined || !isStep(row)) return group;
  const dueAt = escalation.pause.since;
  const reached = escalation.reached.map((each) =>
    each.integration === row.integration ? { ...each, dueAt } : each,
  );
  return { ...group, escalation: { ...escalation, reached, index: tx.index } };
}
