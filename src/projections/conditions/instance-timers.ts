/**
 * The one timer of an instance.
 *
 * Promise: it is never later than the next deadline. An early timer is not moved, so most readings change no timer.
 */

import { gapsSince } from '../time/gaps.ts';
import type { Instance } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';

/** Named inputs are evaluated once a second, so a result may come that much after its time. */
export const EVALUATION_MARGIN_MS = 2_000;

/** The timer of the instance of a single pattern. */
export function trackTimer(check: number, series: number): string {
  return `track:${check}:${series}`;
}

/** The timer of a row of `instances`. */
export function instanceTimer(key: string): string {
  return `instance:${key}`;
}

/** The log time at which a listening time comes, unless there is another gap. */
export function logTimeOfDeadline(tx: Transaction, listeningTime: number): number {
  return listeningTime + gapsSince(tx.facts, 0);
}

/** Whether the timer of an instance is absent or later than this log time. */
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
