/** What becomes of the undelivered notifications of an escalation when it ends or pauses, or when their person goes off call. */

import type { Group, Notification } from '../state.ts';
import type { Transaction } from '../transaction.ts';
import type { GivenUp } from '../transitions.ts';

export const ESCALATION_ENDED: GivenUp = { cause: 'escalation ended', replacedBy: null };
const ESCALATION_PAUSED: GivenUp = { cause: 'escalation paused', replacedBy: null };
export const OFF_CALL: GivenUp = { cause: 'off call', replacedBy: null };

function isStep({ reason }: Notification): boolean {
  return reason === 'escalation step' || reason === 'hand-over';
}

/** Why a notification that exists only for an escalation is no longer owed; null if it is. The end of an alert is always owed. */
export function whyNotOwed(row: Notification, { escalation, receiver }: Group): GivenUp | null {
  const isNewAlert = row.reason === 'new alerts added' && row.receiver !== receiver;
  if (row.onCall?.step === undefined || !(isStep(row) || isNewAlert)) return null;
  if (escalation === undefined) return ESCALATION_ENDED;
  if (escalation.pause !== undefined) return ESCALATION_PAUSED;
  const reach = escalation.reached.find(({ integration }) => integration === row.integration);
  return reach?.isOffCall === true && row.receiver !== receiver ? OFF_CALL : null;
}

/** Called for a dropped notification. If it is a step of a paused escalation, it is sent when the escalation resumes. */
export function withStepDueAgain(tx: Transaction, group: Group, row: Notification): Group {
  const { escalation } = group;
  if (escalation?.pause === undefined || !isStep(row)) return group;
  const dueAt = escalation.pause.since;
  const reached = escalation.reached.map((each) =>
    each.integration === row.integration ? { ...each, dueAt } : each,
  );
  return { ...group, escalation: { ...escalation, reached, index: tx.index } };
}
