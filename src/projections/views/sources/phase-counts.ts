/**
 * Counts the pending and deferred alerts in the rows of a source, and compares them between two states.
 *
 * The count of each page is cached, so a query reads only the pages that have changed since the last query.
 */

import type { Phase } from '#fold/alerting/life-cycle/life-cycle.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { changedDirectories, changesIn } from '#state/store/table-changes.ts';
import { pagesOf, type Table } from '#state/store/table.ts';
import type { AlertSource, RowBudget, WaitingCounts } from './source.ts';

export interface Phased {
  readonly phase: Phase;
}

/** Returns the alerts of a row. Alerts are compared by identity, so an unchanged alert must be the same object. */
export type AlertsOf<Row> = (row: Row) => readonly Phased[];

export const NO_ALERTS: readonly Phased[] = [];
export const ONE_DEFERRED: readonly Phased[] = [{ phase: 'deferred' }];

const NONE: Readonly<WaitingCounts> = { pending: 0, deferred: 0 };

const known = new WeakMap<object, Readonly<WaitingCounts>>();

interface RowsPage<Row> {
  readonly rows: readonly Row[];
}

function countsOf<Row>(page: RowsPage<Row>, alertsOf: AlertsOf<Row>): Readonly<WaitingCounts> {
  const before = known.get(page);
  if (before !== undefined) return before;
  const counts = { ...NONE };
  for (const row of page.rows) {
    for (const { phase } of alertsOf(row)) {
      if (phase === 'pending' || phase === 'deferred') counts[phase]++;
    }
  }
  const result = counts.pending + counts.deferred === 0 ? NONE : counts;
  known.set(page, result);
  return result;
}

export function hasWaiting<Row>(page: RowsPage<Row>, alertsOf: AlertsOf<Row>): boolean {
  return countsOf(page, alertsOf) !== NONE;
}

export function* countPages<Row>(
  pages: Iterable<RowsPage<Row>>,
  alertsOf: AlertsOf<Row>,
): Interruptible<WaitingCounts> {
  const sums = { ...NONE };
  for (const page of pages) {
    addCounts(sums, countsOf(page, alertsOf));
    yield;
  }
  return sums;
}

export function addCounts(sums: WaitingCounts, more: WaitingCounts): WaitingCounts {
  sums.pending += more.pending;
  sums.deferred += more.deferred;
  return sums;
}

/** Implements `countWaiting` and `hasWaitingChanged` for a source that keeps its alerts in one keyed table. */
export function censusOfTable<Row>(
  tableOf: (state: State) => Table<Row>,
  alertsOf: AlertsOf<Row>,
): Pick<AlertSource, 'countWaiting' | 'hasWaitingChanged'> {
  return {
    // oxlint-disable-next-line walks/interruptible -- countPages yields at each store page
    countWaiting: (state) => countPages(pagesOf(tableOf(state)), alertsOf),
    hasWaitingChanged(before, after, budget) {
      const from = tableOf(before);
      const to = tableOf(after);
      return changedDirectories(from, to).some((position) =>
        changesIn(from, to, position).some(
          (change) => isSpent(budget) || differInWaiting(change.before, change.after, alertsOf),
        ),
      );
    },
  };
}

/** Takes one row from the budget, and returns true if the budget is exhausted. */
export function isSpent(budget: RowBudget): boolean {
  return --budget.rows < 0;
}

/** Whether two versions of a row differ in their pending or deferred alerts. */
export function differInWaiting<Row>(
  before: Row | undefined,
  after: Row | undefined,
  alertsOf: AlertsOf<Row>,
): boolean {
  const old = before === undefined ? NO_ALERTS : alertsOf(before);
  const current = after === undefined ? NO_ALERTS : alertsOf(after);
  return hasOther(old, current) || hasOther(current, old);
}

/** Whether `alerts` has a pending or deferred alert that is not in `others`. */
function hasOther(alerts: readonly Phased[], others: readonly Phased[]): boolean {
  return alerts.some(
    (alert) => (alert.phase === 'pending' || alert.phase === 'deferred') && !others.includes(alert),
  );
}
