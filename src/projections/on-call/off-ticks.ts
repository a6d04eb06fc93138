/**
 * Maintains the off-tick timer of a group. This second timer triggers the decisions that cannot wait for the next
 * `group_interval` tick: escalation steps, delayed integrations (`after`), hand-overs and delivery deadlines. It is
 * stored in `flushTimers` like the tick, so the leader finds both with one search.
 *
 * The time of the timer is computed from the group's row. Code that changes the row's escalation or deadlines must call
 * {@link moveOffTick}.
 */

import type { Group } from '../state.ts';
import type { Transaction } from '../transaction.ts';

/** Marks the key of an off-tick timer. It cannot collide with the key of a group, which begins with a digit. */
const PREFIX = '+';

export function offTickTimer(group: string): string {
  return PREFIX + group;
}

/** Returns the key of the group that a tick timer or an off-tick timer belongs to. */
export function groupOfTimer(timer: string): string {
  return timer.startsWith(PREFIX) ? timer.slice(PREFIX.length) : timer;
}

/**
 * Returns the earliest time at which the group needs a decision for its escalation or a delivery deadline, or 0 if it
 * needs none.
 */
export function offTickAt(group: Group | undefined): number {
  if (group === undefined || (group.escalation ?? group.deadlines) === undefined) return 0;
  const { nextAt = 0, pause, reached = [], reviewAt = 0 } = group.escalation ?? {};
  const ofSteps = pause === undefined ? [nextAt, ...reached.map(({ dueAt }) => dueAt)] : [];
  return [...ofSteps, ...Object.values(group.deadlines ?? {})].reduce(
    (first, at) => (first === 0 || (at !== 0 && at < first) ? at : first),
    reviewAt,
  );
}

/**
 * Updates the off-tick timer after the group's row has changed from `before` to `after`. Pass undefined for a group
 * that does not exist.
 */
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
