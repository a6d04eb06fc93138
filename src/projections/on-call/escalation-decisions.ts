/** Folds what a decision says about the escalation of its group: a start, a step, a pause, a resumption or the end. */

import type { Flush } from '../../commands/decisions.ts';
import { LIMITS } from '../../commands/limits.ts';
import { isOver } from '../life-cycle/successors.ts';
import { hasRule } from '../rules.ts';
import type { Group } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Escalation } from '../tables/groups.ts';
import type { Transaction } from '../transaction.ts';
import type { EscalationEndCause } from '../transitions.ts';
import { isOccurrenceBefore } from './acks.ts';
import { isAwaitedBack } from './dips.ts';
import { withoutOwedSteps, withPause } from './escalation-ends.ts';
import { withoutEscalation } from './escalations.ts';
import { moveOffTick } from './off-ticks.ts';
import { mutedAmong, resumeWithinMsOf, type MutedAlerts } from './pauses.ts';

/** Alerts that are read in one step of the work. */
const ALERTS_PER_STEP = 1_024;

/** The group with the escalation of a decision. Between ticks, alerts that have joined reach only those whom it notifies. */
export function* withDecided(tx: Transaction, group: Group, command: Flush): Steps<Group> {
  const { escalation: change, firing, group: key, isOffTick } = command;
  if (change === undefined) return group;
  if (change.isPause === true) return yield* withDecidedPause(tx, group, command);
  const before = group.escalation;
  const rest =
    change.isStart || change.next === null
      ? withoutEscalation(tx, key, group, yield* causeOfEnd(before, command))
      : group;
  if (change.next === null) return rest;
  const { name, nextAt, reached, reviewAt, round, step } = change.next;
  const isSameAlerts =
    isOffTick === true &&
    before?.pause === undefined &&
    !command.verdicts.some(({ notify, via }) => notify && via !== undefined);
  const alerts =
    isSameAlerts && before !== undefined
      ? before.alerts
      : yield* withAwaited(tx, before, command, firing);
  const startedAt = change.isStart ? startToRecord(tx, group) : before?.startedAt;
  const escalation = {
    name,
    round,
    step,
    nextAt,
    reached,
    alerts,
    index: tx.index,
    ...(reviewAt !== undefined && { reviewAt }),
    ...(startedAt !== undefined && { startedAt }),
  };
  const about = { group: key, groupLabels: group.labels };
  if (before?.pause !== undefined && !change.isStart) {
    // The same decision may take the next step.
    const isStepTaken = before.round !== round || before.step !== step;
    const position = { round: before.round, step: before.step, nextAt: tx.at };
    const resumed = isStepTaken ? { ...escalation, ...position } : escalation;
    tx.note({ kind: 'escalationResumed', ...about, escalation: resumed });
  }
  if (change.isStart || before?.round !== round || before.step !== step)
    tx.note({ kind: 'escalated', ...about, escalation });
  const after = { ...rest, escalation };
  moveOffTick(tx, key, rest, after);
  return reached.some(({ isOffCall }) => isOffCall === true) ? withoutOwedSteps(tx, after) : after;
}

/** The `startedAt` of an escalation that begins now. */
function startToRecord(tx: Transaction, { told }: Group): number | undefined {
  return hasRule(tx, 'ownDeliveries') && Object.keys(told).length > 0 ? tx.at : undefined;
}

/** A leader ends an escalation because its alerts are muted, or because they have not returned. */
function* causeOfEnd(before: Escalation | undefined, { muted }: Flush): Steps<EscalationEndCause> {
  if (before?.pause?.cause !== 'resolved') return 'muted';
  return (yield* mutedAmong(before.alerts, muted)).silenced.size > 0 ? 'muted' : 'resolved';
}

function* withDecidedPause(tx: Transaction, group: Group, command: Flush): Steps<Group> {
  if (group.escalation === undefined) return group;
  const muted = yield* mutedAmong(group.escalation.alerts, command.muted);
  yield* markInhibitors(tx, muted);
  const { pause, reviewAt: _reviewAt, ...rest } = group.escalation;
  const alerts = rest.alerts.filter((each) => !muted.silenced.has(each));
  if (pause === undefined) {
    const running = { ...group, escalation: { ...group.escalation, alerts } };
    return withPause(tx, command.group, running, 'inhibited');
  }
  const cause = muted.inhibited.size > 0 ? 'inhibited' : pause.cause;
  const hasTicked = pause.hasTicked || command.isOffTick !== true;
  const after = {
    ...group,
    escalation: { ...rest, alerts, pause: { ...pause, cause, hasTicked } },
  };
  moveOffTick(tx, command.group, group, after);
  return after;
}

/** The firing alerts of a decision, and the alerts notified earlier that are in a dip or inhibited. */
function* withAwaited(
  tx: Transaction,
  before: Escalation | undefined,
  { escalation: change, group: key, muted }: Flush,
  firing: readonly string[],
): Steps<readonly string[]> {
  if (before === undefined || before.alerts.every((each, i) => each === firing[i])) return firing;
  if (resumeWithinMsOf(tx, before) === 0) return firing;
  const { silenced } = yield* mutedAmong(before.alerts, muted);
  const alerts = new Set(firing);
  for (const [i, fingerprint] of before.alerts.entries()) {
    if (i % ALERTS_PER_STEP === ALERTS_PER_STEP - 1) yield;
    if (alerts.size >= LIMITS.alertsPerGroup) break;
    if (alerts.has(fingerprint) || silenced.has(fingerprint)) continue;
    const alert = tx.get('alerts', fingerprint);
    const stillFires =
      change?.isStart !== true &&
      isOccurrenceBefore(alert, before.index) &&
      alert.groups.includes(key);
    if (stillFires || isAwaitedBack(alert, tx.at)) alerts.add(fingerprint);
  }
  return alerts.size === firing.length ? firing : [...alerts];
}

/** Marks alerts that keep an escalation paused, so that their end wakes it. */
function* markInhibitors(tx: Transaction, { inhibited }: MutedAlerts): Steps<void> {
  for (const key of new Set(inhibited.values())) {
    yield;
    const alert = tx.get('alerts', key);
    if (alert === undefined) continue;
    // It may have resolved since the decision.
    if (isOver(alert)) tx.hasEndedInhibition = true;
    else if (!alert.resolved && alert.hasPausedEscalation !== true)
      tx.put('alerts', key, { ...alert, hasPausedEscalation: true });
  }
}
