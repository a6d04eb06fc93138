/** Folds what the sender of an intake says about its alerts, and the close of such an alert by a person. */

import { actorOf } from '#commands/actor.ts';
import {
  INTAKE_ID_LABEL,
  type Intake,
  type IntakeEvent,
  type IntakeRequest,
} from '#commands/input/intakes.ts';
import {
  annotationsFrom,
  fingerprint,
  labelPairs,
  labelsText,
  labelValue,
  sameLabels,
  type Labels,
} from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { closerOf, type ClosePage } from '#commands/on-call/pages.ts';
import { audit } from '#state/audit.ts';
import { intakesOf, openAlertKey } from '#state/config/intakes.ts';
import { hasRule } from '#state/fold-rules.ts';
import { alertsPerYield } from '#state/match/routing.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Origin } from '#state/tables/alerts.ts';
import type { IntakeEffect, OpenAlert } from '#state/tables/intakes.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { reuseIfEqual } from '../../alerting/alerts/alerts.ts';
import { rankOfSeverity } from '../../alerting/alerts/severity-ranks.ts';
import { keepUnanswered } from '../../alerting/alerts/unreported.ts';
import { acknowledge, unacknowledge } from '../../alerting/on-call/ack-commands.ts';
import { addNote } from '../../alerting/on-call/work/note-commands.ts';
import {
  closeAlert,
  notifyNow,
  openAlert,
  replaceWith,
  statusOf,
  store,
  updateAlert,
} from './open-alerts.ts';
import {
  forgetAnswer,
  hasNewMember,
  isFlap,
  isNewProblem,
  markRenewed,
  openOrRenew,
} from './renewals.ts';
import { hasRisen } from './severities.ts';

/** Folds the `intake` command. Its events apply in the order of the list. */
export function* takeEvents(tx: Transaction, command: IntakeRequest): Interruptible<void> {
  const { events, format, intake: name, refusal } = command;
  const intake = intakesOf(tx).get(name);
  if (intake === undefined)
    return tx.note({ kind: 'ignored', command: 'intake', subject: name, why: 'no such intake' });
  const perYield = alertsPerYield(tx);
  for (const [i, event] of events.entries()) {
    if (i > 0 && i % perYield === 0) yield;
    const { action, hasNewId, id } = event;
    const row = tx.get('intakeAlerts', openAlertKey(name, id));
    const requested = effectOf(tx, event, row);
    const keptUntil = row && requested === 'closed' ? keepDespiteClose(tx, row, event) : 0;
    const effect = keptUntil === 0 ? requested : 'updated';
    const labels = row === undefined || effect === 'opened' ? event.labels : row.labels;
    tx.note({ kind: 'intakeEvent', intake: name, format, action, id, effect, labels });
    const lastEvent = { at: tx.at, format, action, id, effect };
    // This runs for each event, so it writes rows directly.
    tx.put('intakes', name, {
      ...statusOf(tx, name),
      lastEvent: hasNewId ? { ...lastEvent, hasNewId } : lastEvent,
    });
    if (row !== undefined && event.note !== undefined) yield* noteOf(tx, row, event, event.note);
    if (row === undefined) {
      if (effect === 'opened') yield* openOrRenew(tx, intake, newRow(tx, name, event));
    } else if (keptUntil !== 0) expireAt(tx, intake, row, keptUntil);
    else if (effect === 'updated') updateAlert(tx, intake, changedRow(tx, row, event));
    else if (effect === 'closed') close(tx, row, event);
    else if (effect === 'opened') yield* reopen(tx, intake, row, event);
    else if (effect === 'raised') yield* raise(tx, intake, row, event);
    else if (effect === 'answered') yield* answer(tx, row, event);
  }
  if (refusal === undefined) return;
  tx.note({ kind: 'intakeRefusal', intake: name, format, reason: refusal });
  tx.put('intakes', name, { ...statusOf(tx, name), lastRefusal: { at: tx.at, reason: refusal } });
}

/** Returns what an event does, if `row` is the open alert with its id. */
function effectOf(tx: Transaction, event: IntakeEvent, row?: OpenAlert): IntakeEffect {
  const { action, senderAt, senderRank = 0 } = event;
  if (row === undefined) return action === 'trigger' ? 'opened' : 'not open';
  switch (action) {
    case 'trigger':
      if (isReplacing(tx, row, event)) return 'raised';
      if (!hasRule(tx, 'intakeRenewals')) return 'updated';
      if (senderRank > (row.senderRank ?? Infinity)) return 'raised';
      if (hasNewMember(row.members, event.members)) return 'raised';
      if (row.fallenRank !== undefined && rankOfLabels(event) > row.fallenRank) return 'raised';
      if (event.mayBeFall && senderRank < (row.senderRank ?? 0)) return 'updated';
      return isNewProblem(row, event) ? 'opened' : 'updated';
    case 'update':
      return isReplacing(tx, row, event) ? 'raised' : 'updated';
    case 'close':
      return senderAt !== 0 && senderAt < row.senderAt ? 'outdated' : 'closed';
    case 'acknowledge':
    case 'unacknowledge':
      return 'answered';
  }
}

/** Whether the labels of a trigger or an update are worse than the labels of the open alert. */
function isReplacing(tx: Transaction, row: OpenAlert, event: IntakeEvent): boolean {
  if (sameLabels(row.labels, event.labels)) return false;
  return hasRisen(tx, row.labels, raisedLabels(row, event));
}

/** Returns the labels of a successor. It keeps `intake_id`, and so stays in the group of its incident. */
function raisedLabels(row: OpenAlert, { action, labels }: IntakeEvent): Labels {
  if (action === 'update') return withPairs(row.labels, labels);
  return withPairs(labels, [INTAKE_ID_LABEL, labelValue(row.labels, INTAKE_ID_LABEL)]);
}

function newRow(tx: Transaction, intake: string, event: IntakeEvent): OpenAlert {
  const { annotations, id, labels, senderAt, url } = event;
  const times = { since: tx.at, ...triggerTimes(tx), senderAt, wakeAt: 0 };
  const row = {
    intake,
    id,
    labels,
    annotations,
    url,
    ...times,
    isDeferred: false,
    isReturn: false,
  };
  return withSenderFields(row, event);
}

/** Returns the row with the rank and the members of a trigger, if the trigger has them. */
function withSenderFields(row: OpenAlert, { members, senderRank = 0 }: IntakeEvent): OpenAlert {
  const ranked = senderRank === 0 || senderRank === row.senderRank ? row : { ...row, senderRank };
  return members === undefined ? ranked : { ...ranked, members };
}

/** Notes whether a trigger has a lower severity than the labels of its open alert. */
function withFallenRank(tx: Transaction, row: OpenAlert, event: IntakeEvent): OpenAlert {
  const isUnchanged = row.fallenRank === undefined && sameLabels(row.labels, event.labels);
  const rank = isUnchanged || !hasRule(tx, 'intakeRenewals') ? 0 : rankOfLabels(event);
  if (rank === 0) return row;
  const { fallenRank: _fallenRank, ...rest } = row;
  return rank < rankOfLabels(row) ? { ...rest, fallenRank: rank } : rest;
}

function rankOfLabels({ labels }: { readonly labels: Labels }): number {
  return rankOfSeverity(labelValue(labels, 'severity'));
}

/** Ends the occurrence of an open alert, and opens the alert again for the new problem that a trigger reports. */
function* reopen(
  tx: Transaction,
  intake: Intake,
  row: OpenAlert,
  event: IntakeEvent,
): Interruptible<void> {
  yield* forgetAnswer(tx, row, isFlap(row, event));
  closeAlert(tx, row, { cause: 'pushed', pushedBy: intake.name });
  notifyNow(tx, row);
  markRenewed(tx, openAlert(tx, intake, newRow(tx, intake.name, event)));
}

/** Applies a trigger or an update whose severity has risen, or a trigger whose group has a new member. */
function* raise(
  tx: Transaction,
  intake: Intake,
  row: OpenAlert,
  event: IntakeEvent,
): Interruptible<void> {
  const changed = changedRow(tx, row, event);
  if (isReplacing(tx, row, event)) {
    const labels = raisedLabels(row, event);
    return notifyNow(tx, replaceWith(tx, intake, row, { ...changed, labels }));
  }
  yield* forgetAnswer(tx, row, false);
  updateAlert(tx, intake, changed);
  markRenewed(tx, changed);
}

function triggerTimes({ at, facts }: Transaction): Pick<OpenAlert, 'listenedAt' | 'triggeredAt'> {
  return { triggeredAt: at, listenedAt: listeningTime(facts, at) };
}

/** Keeps an unanswered alert after a close without a recovery. Returns the log time at which to ask again, or 0 to close it. */
function keepDespiteClose(tx: Transaction, row: OpenAlert, { isUnrecovered }: IntakeEvent): number {
  return isUnrecovered && !row.isDeferred ? keepUnanswered(tx, fingerprint(row.labels)) : 0;
}

/** From the log time `at` on, treats an open alert as if `close_after` had passed. */
function expireAt(tx: Transaction, intake: Intake, row: OpenAlert, at: number): void {
  const listenedAt = listeningTime(tx.facts, tx.at) - intake.closeAfterMs;
  store(tx, intake, { ...row, listenedAt }, at);
}

function close(tx: Transaction, row: OpenAlert, { isUnrecovered }: IntakeEvent): void {
  closeAlert(
    tx,
    row,
    isUnrecovered ? { cause: 'expired' } : { cause: 'pushed', pushedBy: row.intake },
  );
  if (!row.isReturn) notifyNow(tx, row);
}

/** Returns the row of an open alert with the texts and the times of an update or a repeated trigger. */
function changedRow(tx: Transaction, row: OpenAlert, event: IntakeEvent): OpenAlert {
  if (event.action === 'update')
    return { ...row, annotations: withPairs(row.annotations, event.annotations) };
  return {
    ...withSenderFields(withFallenRank(tx, row, event), event),
    annotations: reuseIfEqual(row.annotations, event.annotations),
    url: row.url === event.url ? row.url : event.url,
    ...triggerTimes(tx),
    senderAt: Math.max(row.senderAt, event.senderAt),
  };
}

/** Returns labels or annotations with `changed` applied. At the limit of their number, no new name is added. */
function withPairs(list: Labels, changed: Labels): Labels {
  const pairs = new Map(labelPairs(list));
  for (const [name, value] of labelPairs(changed))
    if (pairs.has(name) || pairs.size < LIMITS.labelsPerAlert) pairs.set(name, value);
  return annotationsFrom(pairs);
}

/** Folds the sender's note like the note of a person. */
function noteOf(
  tx: Transaction,
  row: OpenAlert,
  { user }: IntakeEvent,
  text: string,
): Interruptible<void> {
  const about = { alerts: [fingerprint(row.labels)], actor: actorOf('intake', row.intake) };
  return addNote(tx, {
    kind: 'note',
    ...about,
    text,
    author: user || row.intake,
    before: tx.index + 1,
  });
}

/** Folds the sender's acknowledgement, or its withdrawal, like the same command of a person, but without a hold. */
function answer(
  tx: Transaction,
  row: OpenAlert,
  { action, user }: IntakeEvent,
): Interruptible<void> {
  const about = { alerts: [fingerprint(row.labels)], actor: actorOf('intake', row.intake) };
  if (action === 'unacknowledge') return unacknowledge(tx, { kind: 'unack', ...about });
  const terms = { author: user || row.intake, comment: '', durationMs: null };
  return acknowledge(tx, { kind: 'ack', ...about, ...terms, before: tx.index + 1 });
}

/** Folds a `closePage` command that names the alert of an intake. `origin` is the intake's origin in that alert. */
export function closeByHand(tx: Transaction, origin: Origin, command: ClosePage): void {
  const row = tx.get('intakeAlerts', openAlertKey(origin.check, origin.intakeId ?? ''));
  if (row === undefined) return;
  const closedBy = closerOf(command);
  audit(tx, {
    action: 'closeAlert',
    subject: labelsText(row.labels),
    actor: command.actor,
    createdBy: closedBy.author,
  });
  closeAlert(tx, row, { cause: 'closed', closedBy });
  notifyNow(tx, row);
}
