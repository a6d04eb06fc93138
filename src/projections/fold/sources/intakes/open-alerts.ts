/**
 * Keeps the rows of the alerts that senders have opened, and fires and ends these alerts.
 *
 * Every row has one timer. It ends the alert after `close_after` without a trigger, and tries a deferred alert again.
 * For speed, each event writes rows directly.
 */

import { INTAKE_ID_LABEL, type Intake } from '#commands/input/intakes.ts';
import { fingerprint, labelValue, withLabel } from '#commands/labels.ts';
import { intakesOf, openAlertKey } from '#state/config/intakes.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Facts } from '#state/state.ts';
import type { IntakeRow, OpenAlert } from '#state/tables/intakes.ts';
import { endOfWait, gapsSince } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { tickNow } from '../../alerting/alerts/groups.ts';
import { keepUnanswered } from '../../alerting/alerts/unreported.ts';
import {
  DEFERRED_RETRY_MS,
  endAlert,
  fireAlert,
  replaceAlert,
  type SourceAlert,
} from '../../alerting/life-cycle/life-cycle.ts';
import { withdrawAlert, type Withdrawal } from '../../alerting/life-cycle/raised-alerts.ts';
import { intakeOriginOf } from '../../alerting/life-cycle/shared-alerts.ts';

const NO_STATUS: IntakeRow = { open: 0, lastEvent: null, lastRefusal: null };

export function intakeTimer({ id, intake }: Pick<OpenAlert, 'id' | 'intake'>): string {
  return `intake:${openAlertKey(intake, id)}`;
}

export function statusOf(tx: Transaction, intake: string): IntakeRow {
  return tx.get('intakes', intake) ?? NO_STATUS;
}

/** Returns the log time at which an alert expires. Gaps in which no node listened do not count. */
export function expiryOf(facts: Facts, { closeAfterMs }: Intake, row: OpenAlert): number {
  return endOfWait(facts, row.listenedAt + closeAfterMs, closeAfterMs) + gapsSince(facts, 0);
}

/** Adds the row of an alert that was not open, and fires the alert. */
export function openAlert(tx: Transaction, intake: Intake, draft: OpenAlert): OpenAlert {
  const row = withOwnLabels(tx, draft);
  const isReturn = tx.get('alerts', fingerprint(row.labels))?.resolved === true;
  const opened = store(tx, intake, fire(tx, { ...row, isReturn }));
  count(tx, row.intake, 1);
  if (!isReturn) notifyNow(tx, opened);
  return opened;
}

/** Gives an open alert the annotations and the URL of `row`. */
export function updateAlert(tx: Transaction, intake: Intake, row: OpenAlert): void {
  store(tx, intake, fire(tx, row));
}

/** Replaces the alert `old` with a successor that has other labels, without a resolution. Returns the new row. */
export function replaceWith(
  tx: Transaction,
  intake: Intake,
  old: OpenAlert,
  draft: OpenAlert,
): OpenAlert {
  const row = withOwnLabels(tx, draft);
  removeRow(tx, old);
  count(tx, row.intake, 1);
  if (old.isDeferred) {
    endAlert(tx, alertOf(old), 'deferred', 'check changed');
    return store(tx, intake, fire(tx, { ...row, isDeferred: false, wakeAt: 0 }));
  }
  const successor = fire(tx, { ...row, wakeAt: 0 }, old);
  replaceAlert(tx, alertOf(old), [fingerprint(row.labels)]);
  return store(tx, intake, successor);
}

/** Ends an open alert, and removes its row. */
export function closeAlert(tx: Transaction, row: OpenAlert, withdrawal: Withdrawal): void {
  removeRow(tx, row);
  if (row.isDeferred) return endAlert(tx, alertOf(row), 'deferred', 'recovered');
  const key = fingerprint(row.labels);
  const { members, senderRank } = row;
  withdrawAlert(tx, key, { kind: 'intake' }, withdrawal);
  if ((senderRank ?? members) === undefined || !hasRule(tx, 'worseReturns')) return;
  if (tx.get('alerts', key)?.resolved !== true) return;
  tx.update('alerts', key, (alert) => {
    if (senderRank !== undefined) alert.senderRank = senderRank;
    if (members !== undefined) alert.senderMembers = [...members];
  });
}

/**
 * Has a change of the alert decided now, in each group that holds only the alert's incident. Such a group has nothing
 * to collect during `group_interval`. Do not call this for an alert that flaps, so that the interval limits its
 * notifications.
 */
export function notifyNow(tx: Transaction, { labels }: OpenAlert): void {
  for (const key of tx.get('alerts', fingerprint(labels))?.groups ?? []) {
    const group = tx.get('groups', key);
    if (group?.flushed === true && labelValue(group.labels, INTAKE_ID_LABEL) !== '')
      tickNow(tx, key);
  }
}

/** Handles the timer of the row `key`, which was set for `timerAt`. */
export function openAlertDue(tx: Transaction, key: string, timerAt: number): void {
  const stored = tx.get('intakeAlerts', key);
  const intake = stored && intakesOf(tx).get(stored.intake);
  if (intake === undefined || stored?.wakeAt !== timerAt) return;
  const row = { ...stored, wakeAt: 0 };
  if (expiryOf(tx.facts, intake, row) > tx.at)
    return void store(tx, intake, row.isDeferred ? fire(tx, row) : row);
  const keptUntil = row.isDeferred ? 0 : keepUnanswered(tx, fingerprint(row.labels));
  if (keptUntil === 0) closeAlert(tx, row, { cause: 'expired' });
  else store(tx, intake, row, keptUntil);
}

/**
 * Stores a row, with a timer no later than its next deadline. An earlier timer stays, so a repeat moves no timer. A deadline
 * before `notBefore` counts as that time.
 */
export function store(
  tx: Transaction,
  intake: Intake,
  row: OpenAlert,
  notBefore = tx.at,
): OpenAlert {
  // All deferred alerts are tried again at the same instants. Otherwise each retry would need a log entry of its own.
  const nextRetryAt = (Math.floor(tx.at / DEFERRED_RETRY_MS) + 1) * DEFERRED_RETRY_MS;
  const retryAt = row.isDeferred ? nextRetryAt : Infinity;
  const dueAt = Math.max(notBefore, Math.min(retryAt, expiryOf(tx.facts, intake, row)));
  const stored = row.wakeAt !== 0 && row.wakeAt <= dueAt ? row : { ...row, wakeAt: dueAt };
  if (stored !== row) {
    if (row.wakeAt !== 0) tx.clearTimer('foldTimers', intakeTimer(row), row.wakeAt);
    tx.setTimer('foldTimers', intakeTimer(row), dueAt);
  }
  tx.put('intakeAlerts', openAlertKey(row.intake, row.id), stored);
  return stored;
}

function removeRow(tx: Transaction, row: OpenAlert): void {
  if (row.wakeAt !== 0) tx.clearTimer('foldTimers', intakeTimer(row), row.wakeAt);
  tx.remove('intakeAlerts', openAlertKey(row.intake, row.id));
  count(tx, row.intake, -1);
}

function count(tx: Transaction, intake: string, change: 1 | -1): void {
  const status = statusOf(tx, intake);
  tx.put('intakes', intake, { ...status, open: status.open + change });
}

/** Fires or updates the row's alert, and returns the row with `isDeferred` up to date. */
function fire(tx: Transaction, draft: OpenAlert, replaced?: OpenAlert): OpenAlert {
  // Another alert may have taken the labels while this alert was deferred.
  const row = draft.isDeferred ? withOwnLabels(tx, draft) : draft;
  const phase = fireAlert(tx, alertOf(row), row.isDeferred ? 'deferred' : 'pending', {
    annotations: row.annotations,
    generatorUrl: row.url,
    value: 1,
    continues: replaced && alertOf(replaced),
  });
  const isDeferred = phase === 'deferred';
  return isDeferred === row.isDeferred ? row : { ...row, isDeferred };
}

/**
 * Returns the row with labels that no other open alert has. The items of one list share `intake_id`, so the labels of
 * the intake can make two items equal. The close of the first item would then end both.
 */
function withOwnLabels(tx: Transaction, row: OpenAlert): OpenAlert {
  if (labelValue(row.labels, INTAKE_ID_LABEL) === row.id) return row;
  const other = tx.get('alerts', fingerprint(row.labels));
  const origin = other?.resolved === false ? intakeOriginOf(other) : undefined;
  if (origin === undefined || origin.intakeId === row.id) return row;
  return { ...row, labels: withLabel(row.labels, INTAKE_ID_LABEL, row.id) };
}

function alertOf({ id, intake, labels }: OpenAlert): SourceAlert {
  return { kind: 'intake', check: intake, labels, intakeId: id };
}
