/**
 * Defines the off-tick timer of a group. This second timer triggers the decisions that cannot wait for the next
 * `group_interval` tick: escalation steps, delayed integrations (`after`), hand-overs and delivery deadlines. It is
 * stored in `flushTimers` like the tick, so the leader finds both with one search.
 *
 * The time of the timer is computed from the group's row. `Transaction.finish` moves the timer when the row changes.
 */

import type { Group } from './state.ts';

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
