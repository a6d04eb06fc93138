/**
 * The capacity for alerts of checks, and the index of the breaches whose alerts wait for it (docs/adr/0041).
 *
 * Promise: a deferred breach has no timer and is not read again until it ends or there is capacity for it.
 */

import type { Labels } from '../../commands/labels.ts';
import type { SetRoom } from '../../commands/room.ts';
import { hasRule } from '../rules.ts';
import { stateLimitsOf } from '../state-limits.ts';
import type { Alert, State } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { isDeferred } from '../tables/series.ts';
import type { Transaction } from '../transaction.ts';
import type { AlertLimit } from '../transitions.ts';

type Limited = Pick<State, 'config' | 'facts' | 'reducers'>;

/** A group with its notification takes about four times the memory of an alert. */
const ROWS_OF_GROUP = 4;

/** What alerts and groups take of the capacity. */
export function rowsTaken(alerts: number, groups: number): number {
  return alerts + ROWS_OF_GROUP * groups;
}

/**
 * Bytes of one row of capacity, of a name or value without its characters, and of an alert in a notification without its
 * texts. The fold depends on them, so they do not follow the measurements in `row-bytes.ts`.
 */
const BYTES = { row: 1_500, text: 8, notified: 600 } as const;
/** An alert of up to this many rows counts as one row: the capacity has a margin for it. */
const USUAL_ROWS_MAX = 4;

/**
 * The further rows of capacity that a large alert takes. The alerts of a check share their texts in the fold, but a snapshot
 * has a copy of the texts for each alert, and another copy for each notification of the alert.
 */
export function extraRowsOf({ annotations, groups, labels }: Alert): number {
  const labelBytes = lengthOf(labels) + BYTES.text * labels.length;
  const notifiedBytes = BYTES.notified + labelBytes + lengthOf(annotations);
  const bytes = 2 * labelBytes + groups.length * notifiedBytes;
  return Math.max(0, Math.floor(bytes / BYTES.row) - USUAL_ROWS_MAX);
}

function lengthOf(texts: Labels): number {
  let length = 0;
  for (const text of texts) length += text.length;
  return length;
}

/** Called after a new alert has joined its groups, so that one entry cannot fire thousands of large alerts. */
export function chargeLargeAlert(tx: Transaction, fingerprint: string): void {
  const { room } = tx.facts;
  if (room === undefined || !hasRule(tx, 'largeAlerts')) return;
  const alert = tx.get('alerts', fingerprint);
  const extraRows = alert === undefined ? 0 : extraRowsOf(alert);
  if (extraRows > 0) tx.facts = { ...tx.facts, room: Math.max(0, room - extraRows) };
}

/** Folds the capacity that a leader has set. */
export function setAlertCapacity(tx: Transaction, { rows }: SetRoom): void {
  if (hasRule(tx, 'deferrals')) {
    tx.facts = { ...tx.facts, room: rows };
  } else {
    const why = 'a member may not defer alerts';
    tx.note({ kind: 'ignored', command: 'room', subject: `${rows} rows`, why });
  }
}

/** The limit that prevents another alert of a check; null if there is capacity. */
export function limitReached(state: State): AlertLimit | null {
  return limitAt(state, state.alerts.size, state.groups.size, true);
}

/**
 * The same during an entry; `isNew` is false for an alert that has a row and needs only groups. Rows that the entry has
 * removed still count: their capacity is freed at its end. A `factor` over 1 is for successors: it multiplies
 * `max_alerts`, and lets the first alerts of an entry exceed the limit of memory.
 */
export function limitReachedIn(tx: Transaction, isNew = true, factor = 1): AlertLimit | null {
  const { added, base } = tx;
  const [alerts, groups] = [base.alerts.size + added.alerts, base.groups.size + added.groups];
  const limit = limitAt(tx, alerts, groups, isNew, factor);
  const isExempt = limit === 'memory' && factor > 1 && added.alerts < SUCCESSORS_BEYOND_MEMORY;
  return isExempt ? null : limit;
}

/** A deferred successor makes its edit look like a recovery. So many alerts, each with a group, take a few megabytes. */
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

/** Called when an alert of a check is added (1), or is removed or replaced by a pushed one (-1). */
export function countCheckAlert(tx: Transaction, change: 1 | -1): void {
  const { checkAlerts } = tx.facts;
  if (checkAlerts !== undefined) tx.facts = { ...tx.facts, checkAlerts: checkAlerts + change };
}

/** Called after a switch of the reducers: earlier versions did not count. */
export function* countCheckAlerts(tx: Transaction): Steps<void> {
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

/** Called after a breach of a series has become deferred (1), or has ceased to be (-1). */
export function countDeferred(tx: Transaction, series: number, change: 1 | -1): void {
  const { deferred: before = 0, ...facts } = tx.facts;
  const deferred = before + change;
  tx.facts = deferred === 0 ? facts : { ...facts, deferred };
  if (change === 1) tx.setRow('deferred', series, true);
  else if (tx.breachesAt(series)?.some(isDeferred) !== true) tx.removeRow('deferred', series);
}
