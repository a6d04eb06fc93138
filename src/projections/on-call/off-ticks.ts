/**
 * The second timer of a group, for decisions that do not wait for its tick: steps, ladders, hand-overs and deadlines. It is in
 * `flushTimers` too, so a leader finds both alike.
 *
 * Promise: its time is a function of the row, and whoever changes the row calls {@link moveOffTick}.
 */

import type { Group } from '../state.ts';
import type { Transaction } from '../transaction.ts';

/** The key of a group begins with a digit. */
const PREFIX = '+';

export function offTickTimer(group: string): string {
  return PREFIX + group;
}

/** The key of the group of either timer. */
export function groupOfTimer(timer: string): string {
  return timer.startsWith(PREFIX) ? timer.slice(PREFIX.length) : timer;
}

/** 0 for none. */
export function offTickAt(group: Group | undefined): number {
  if (group === undefined || (group.escalation ?? group.deadlines) === undefined) return 0;
  const { nextAt = 0, pause, reached = [], reviewAt = 0 } = group.escalation ?? {};
  const ofSteps = pause === undefined ? [nextAt, ...reached.map(({ dueAt }) => dueAt)] : [];
  return [...ofSteps, ...Object.values(group.deadlines ?? {})].reduce(
    (first, at) => (first === 0 || (at !== 0 && at < first) ? at : first),
    reviewAt,
  );
}

/** Undefined stands for a group that does not exist. */
export function moveOffTick(
  tx: Transaction,
  key: string,
  before: Group | undefined,
  after: Group | undefined,
): void {
  const [from, to] = [offTickAt(before), offTickAt(after)];
  if (from === to) return;
  if (from !== 0) tx.clearTimer('flushTimers', offTickTimer(key), from);
  if (to !== 0) tx.setTimer('flushTimers', offTickTimer(key), to);
}
