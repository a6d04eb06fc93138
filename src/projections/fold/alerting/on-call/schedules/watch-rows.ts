/** Stores and removes the rows of watched schedules, each together with its timer. */

import type { Receiver } from '#commands/config/config.ts';
import type { ScheduleWatch } from '#state/tables/on-call/schedule-watches.ts';
import type { Transaction } from '#state/transaction.ts';

export const NEW_WATCH: ScheduleWatch = {
  version: 0,
  reviewAt: 0,
  announced: [],
  changes: [],
  notices: [],
};

/** Stores the row of a schedule under a new version, and moves its timer to `reviewAt`. */
export function storeWatch(
  tx: Transaction,
  name: string,
  row: ScheduleWatch,
  reviewAt: number,
): void {
  const before = tx.get('scheduleWatches', name);
  if (before !== undefined) tx.clearTimer('reviewTimers', name, before.reviewAt);
  tx.setTimer('reviewTimers', name, reviewAt);
  tx.put('scheduleWatches', name, { ...row, version: row.version + 1, reviewAt });
}

export function removeWatch(tx: Transaction, name: string, { reviewAt }: ScheduleWatch): void {
  tx.clearTimer('reviewTimers', name, reviewAt);
  tx.remove('scheduleWatches', name);
}

export function wantsNotices({ shiftNoticeMs }: Receiver): boolean {
  return shiftNoticeMs !== undefined;
}
