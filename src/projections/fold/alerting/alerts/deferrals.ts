/**
 * Limits the number of alerts that checks can raise, and indexes the deferred breaches, whose alerts wait for capacity
 * (docs/internals/adr/0041). Capacity is measured in rows: an ordinary alert takes one.
 *
 * A deferred breach has no timer. It costs no work until it ends or capacity becomes available.
 */

import type { SetCapacity } from '#commands/cluster/capacity.ts';
import { textLengthOf } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { Alert, AlertingState, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { isDeferred } from '#state/tables/series.ts';
import type { Transaction } from '#state/transaction.ts';
import type { AlertLimit } from '#state/transitions.ts';

type Limited = Pick<State, 'config' | 'facts' | 'reducers'>;

/** A group with its notification takes about four times the memory of an alert. */
const ROWS_OF_GROUP = 4;

/** Returns how many rows of capacity the given numbers of alerts and groups take. */
export function rowsTaken(alerts: number, groups: number): number {
  return alerts + ROWS_OF_GROUP * groups;
}

/**
 * Sizes in bytes: `row` is one row of capacity, `text` is the overhead of a label name or value, and `notified` is an
 * alert in a notification without its labels and annotations. The fold depends on these figures, so they must not
 * change with the measurements in `row-bytes.ts`.
 */
const BYTES = { row: 1_500, text: 8, notified: 600 } as const;
/**
 * An alert whose size is up to this many rows is charged as one row, because the capacity includes a margin for that.
 */
const USUAL_ROWS_MAX = 4;

/**
 * Returns the extra rows of capacity that a large alert takes. In memory, the alerts of a check share their strings.
 * But a snapshot copies the strings for each alert, and again for each notification of the alert.
 */
export function extraRowsOf({ annotations, groups, labels }: Alert): number {
  const labelBytes = textLengthOf(labels) + BYTES.text * labels.length;
  const notifiedBytes = BYTES.notified + labelBytes + textLengthOf(annotations);
  const bytes = 2 * labelBytes + groups.length * notifiedBytes;
  return Math.max(0, Math.floor(bytes / BYTES.row) - USUAL_ROWS_MAX);
}

/**
 * Subtracts the extra rows of a new large alert from the capacity, so that one entry cannot fire thousands of large
 * alerts. Call this after the alert has joined its groups.
 */
export function chargeLargeAlert(tx: Transaction, fingerprint: string): void {
  const { room } = tx.facts;
  if (room === undefined || !hasRule(tx, 'largeAlerts')) return;
  const alert = tx.get('alerts', fingerprint);
  const extraRows = alert === undefined ? 0 : extraRowsOf(alert);
  if (extraRows > 0) tx.facts = { ...tx.facts, room: Math.max(0, room - extraRows) };
}

/** Folds the `room` command, with which the leader sets the capacity. */
export function setAlertCapacity(tx: Transaction, { rows }: SetCapacity): void {
  if (hasRule(tx, 'deferrals')) {
    tx.facts = { ...tx.facts, room: rows };
  } else {
    const why = 'a member may not defer alerts';
    tx.note({ kind: 'ignored', command: 'room', subject: `${rows} rows`, why });
  }
}

/** Returns the limit that keeps a check from raising another alert, or null if there is capacity. */
export function limitReached(state: AlertingState): AlertLimit | null {
  return limitAt(state, state.alerts.size, state.groups.size, true);
}

/**
 * Like {@link limitReached}, but while an entry is being folded. Rows that the entry has removed still count, because
 * their capacity is freed only at its end.
 *
 * Pass false for `isNew` if the alert already has a row and only needs groups. Pass a `factor` above 1 for a successor
 * alert: it multiplies `max_alerts`, and exempts the first alerts of the entry from the memory limit.
 */
export function limitReachedIn(tx: Transaction, isNew = true, factor = 1): AlertLimit | null {
  const { added, base } = tx;
  const alerts = base.alerts.size + added.alerts;
  const groups = base.groups.size + added.groups;
  const limit = limitAt(tx, alerts, groups, isNew, factor);
  const isExempt = limit === 'memory' && factor > 1 && added.alerts < SUCCESSORS_BEYOND_MEMORY;
  return isExempt ? null : limit;
}

/**
 * The number of successor alerts that one entry may raise beyond the memory limit. Deferring a successor would make an
 * edit of its check look like a recovery. This many alerts, each with a group, take only a few megabytes.
 */
const SUCCESSORS_BEYOND_MEMORY = 1_000;

function limitAt(
  state: Limited,
  alerts: number,
  groups: number,
  isNew: boolean,
  factor = 1,
): AlertLimit | null {
  if (!hasRule(state, 'deferrals')) return null;
  if (Math.max(isNew ? alerts : 0, groups) >= factor * stateLimitsOf(state).maxAlerts)
    return 'max_alerts';
  return rowsTaken(alerts, groups) >= (state.facts.room ?? Infinity) ? 'memory' : null;
}

/**
 * Updates the count of alerts that checks have raised: 1 if an alert is added, -1 if it is removed or replaced by a
 * pushed alert.
 */
export function countCheckAlert(tx: Transaction, change: 1 | -1): void {
  const { checkAlerts } = tx.facts;
  if (checkAlerts !== undefined) tx.facts = { ...tx.facts, checkAlerts: checkAlerts + change };
}

/**
 * Initializes the count of alerts that checks have raised. Called after a switch of the reducer version, because
 * earlier versions did not keep the count.
 */
export function* countCheckAlerts(tx: Transaction): Interruptible<void> {
  if (!hasRule(tx, 'deferrals') || tx.facts.checkAlerts !== undefined) return;
  let checkAlerts = 0;
  for (const entry of tx.walk('alerts')) {
    yield;
    if (entry !== undefined && entry[1].origin !== null) checkAlerts++;
  }
  tx.facts = { ...tx.facts, checkAlerts };
}

export function deferredCount({ facts }: Pick<State, 'facts'>): number {
  return facts.deferred ?? 0;
}

/**
 * Updates the count and the index of deferred breaches, after a breach of `series` has become deferred (1) or is no
 * longer deferred (-1).
 */
export function countDeferred(tx: Transaction, series: number, change: 1 | -1): void {
  const { deferred: before = 0, ...facts } = tx.facts;
  const deferred = before + change;
  tx.facts = deferred === 0 ? facts : { ...facts, deferred };
  if (change === 1) tx.setRow('deferred', series, true);
  else if (tx.breachesAt(series)?.some(isDeferred) !== true) tx.removeRow('deferred', series);
}
