/**
 * Manages the timers of instances. Each instance has at most one timer.
 *
 * The timer never fires later than the instance's next deadline. A timer that is too early is left alone, so most
 * readings change no timer.
 */

import type { Instance } from '#state/tables/conditions.ts';
import { gapsSince } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';

/** How late a result can be, because some instances of named inputs are evaluated only once a second. */
export const EVALUATION_MARGIN_MS = 2_000;

/** Returns the timer key for the instance of a single pattern on one series. */
export function trackTimer(check: number, series: number): string {
  return `track:${check}:${series}`;
}

/** Returns the timer key for a row of `instances`. */
export function instanceTimer(key: string): string {
  return `instance:${key}`;
}

/** Converts a future listening time to log time, assuming that no further gap occurs. */
export function logTimeOfDeadline(tx: Transaction, listeningTime: number): number {
  return listeningTime + gapsSince(tx.facts, 0);
}

/** Whether the instance has no timer, or a timer that fires after the log time `dueAt`. */
export function needsTimer({ wakeAt }: Instance, dueAt: number): boolean {
  return dueAt !== Infinity && (wakeAt === 0 || wakeAt > dueAt);
}

export function withTimer<Row extends Instance>(
  tx: Transaction,
  key: string,
  row: Row,
  dueAt: number,
): Row {
  clearTimerOf(tx, key, row);
  tx.setTimer('foldTimers', key, dueAt);
  return { ...row, wakeAt: dueAt };
}

export function clearTimerOf(tx: Transaction, key: string, { wakeAt }: Instance): void {
  if (wakeAt !== 0) tx.clearTimer('foldTimers', key, wakeAt);
}

/** Returns the instance of a single pattern with a timer that fires no later than the listening time `deadline`. */
export function withDeadline(
  tx: Transaction,
  checkId: number,
  id: number,
  instance: Instance,
  deadline: number,
): Instance {
  if (deadline === Infinity) return instance;
  const dueAt = logTimeOfDeadline(tx, deadline);
  return needsTimer(instance, dueAt)
    ? withTimer(tx, trackTimer(checkId, id), instance, dueAt)
    : instance;
}
