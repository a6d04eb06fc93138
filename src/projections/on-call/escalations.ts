/**
 * The projection of escalations, each of which is a part of the row of its group.
 *
 * Promise: a decision takes effect only on the escalation that it was based on, so no step is taken twice. An escalation
 * ends in the entry that acknowledges or resolves the last of its open alerts, and what it still owes is dropped.
 */

import type { Flush } from '../../commands/decisions.ts';
import { configOf } from '../match/routing.ts';
import type { Group, Notification } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Escalation } from '../tables/groups.ts';
import type { Transaction } from '../transaction.ts';
import type { EscalationEndCause, GivenUp } from '../transitions.ts';
import { isOccurrenceBefore } from './acks.ts';
import { directoryOf } from './directory.ts';
import { moveOffTick } from './off-ticks.ts';

/** Alerts that are read between two pauses. */
const ALERTS_PER_STEP = 1_024;

export const ESCALATION_ENDED: GivenUp = { cause: 'escalation ended', replacedBy: null };

/** Whether one of these alerts is not acknowledged, and has fired since before a log index. */
export function* hasOpenAlert(
  tx: Transaction,
  alerts: readonly string[],
  index: number,
): Steps<boolean> {
  for (const [i, fingerprint] of alerts.entries()) {
    if (i % ALERTS_PER_STEP === ALERTS_PER_STEP - 1) yield;
    if (
      isOccurrenceBefore(tx.get('alerts', fingerprint), index) &&
      tx.get('acks', fingerprint) === undefined
    )
      return true;
  }
  return false;
}

/** Whether an acknowledgement, an end or another decision has overtaken what a decision says of its escalation. */
export function* isOvertaken(
  tx: Transaction,
  { escalation: running }: Group,
  { escalation, firing }: Flush,
): Steps<boolean> {
  if ((escalation?.basedOn ?? 0) !== (running?.index ?? 0)) return true;
  if (escalation === undefined || escalation.next === null) return false;
  const { alerts, index } =
    escalation.isStart || running === undefined ? { alerts: firing, index: tx.index } : running;
  return !(yield* hasOpenAlert(tx, alerts, index));
}

/** The group with the escalation of a decision. Between ticks, alerts that have joined reach only those whom it notifies. */
export function withDecided(tx: Transaction, group: Group, command: Flush): Group {
  const { escalation: change, firing, group: key, isOffTick } = command;
  if (change === undefined) return group;
  const before = group.escalation;
  const rest =
    change.isStart || change.next === null ? withoutEscalation(tx, key, group, 'muted') : group;
  if (change.next === null) return rest;
  const { name, nextAt, reached, round, step } = change.next;
  const isSameAlerts =
    isOffTick === true && !command.verdicts.some(({ notify, via }) => notify && via !== undefined);
  const alerts = isSameAlerts && before !== undefined ? before.alerts : firing;
  const escalation = { name, round, step, nextAt, reached, alerts, index: tx.index };
  if (change.isStart || before?.round !== round || before.step !== step) {
    tx.note({ kind: 'escalated', group: key, groupLabels: group.labels, escalation });
  }
  const after = { ...rest, escalation };
  moveOffTick(tx, key, rest, after);
  return after;
}

/** The group after the end of its escalation, without its timer. */
export function withoutEscalation(
  tx: Transaction,
  key: string,
  group: Group,
  cause: EscalationEndCause,
): Group {
  const { escalation, ...rest } = group;
  if (escalation === undefined) return group;
  moveOffTick(tx, key, group, rest);
  tx.note({ kind: 'escalationEnded', group: key, groupLabels: group.labels, escalation, cause });
  return rest;
}

/** Whether a notification exists only for an escalation. The end of an alert is owed in any case. */
export function isOwedByEscalation(
  { onCall, reason, receiver: to }: Notification,
  { receiver }: Group,
): boolean {
  const isStep = reason === 'escalation step' || reason === 'hand-over';
  return (
    onCall?.step !== undefined && (isStep || (reason === 'new alerts added' && to !== receiver))
  );
}

/** Called when an integration has refused for good: a step whose integrations all have does not wait, except the last. */
export function noteRefusal(tx: Transaction, { group: key, integration }: Notification): void {
  const group = tx.get('groups', key);
  const running = group?.escalation;
  if (
    group === undefined ||
    running?.reached.some((each) => each.integration === integration) !== true
  )
    return;
  const reached = running.reached.map((each) =>
    each.integration === integration ? { ...each, status: 'refused' as const } : each,
  );
  const ofStep = reached.filter(
    ({ round, step }) => round === running.round && step === running.step,
  );
  const steps =
    directoryOf(configOf(tx).command.config).policies.get(running.name)?.steps.length ?? 0;
  const isLost =
    running.step < steps &&
    ofStep.length > 0 &&
    ofStep.every(({ dueAt, status }) => status === 'refused' && dueAt === 0);
  const nextAt = isLost ? Math.min(running.nextAt, tx.at) : running.nextAt;
  const after = { ...group, escalation: { ...running, reached, nextAt, index: tx.index } };
  moveOffTick(tx, key, group, after);
  tx.put('groups', key, after);
}

/** An escalation after log time was set forward. */
export function postponed(escalation: Escalation, stepMs: number): Escalation {
  const reached = escalation.reached.map((each) =>
    each.dueAt === 0 ? each : { ...each, dueAt: each.dueAt + stepMs },
  );
  return { ...escalation, nextAt: escalation.nextAt + stepMs, reached };
}
