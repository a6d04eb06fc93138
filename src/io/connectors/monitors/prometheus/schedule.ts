/**
 * Decides when a Prometheus rule group is evaluated. All times are log times.
 *
 * A group's evaluation times, called slots, are one interval apart, at an offset derived from the hash of its id. They
 * depend only on the group, so all members agree on them, and the groups of a monitor stay spread over the interval
 * after a restart.
 */

import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { RuleGroup } from '#commands/config/rule-groups.ts';

/** A group's slots: the times that are `offsetMs` after a multiple of `intervalMs`. */
export interface Slots {
  readonly intervalMs: number;
  readonly offsetMs: number;
}

/** A slot that is further in the past than this is skipped, because its evaluation would use old data. */
export const LATE_MS_MAX = MINUTE_MS;
/** When all groups of a monitor start together, their first evaluations are spread over this time per group. */
const START_MS_PER_GROUP = SECOND_MS;

export function slotsOf({ id, intervalMs }: Pick<RuleGroup, 'id' | 'intervalMs'>): Slots {
  return { intervalMs, offsetMs: Number(BigInt(`0x${id}`) % BigInt(intervalMs)) };
}

/** Returns the first slot after `at`. */
export function slotAfter({ intervalMs, offsetMs }: Slots, at: number): number {
  return offsetMs + (Math.floor((at - offsetMs) / intervalMs) + 1) * intervalMs;
}

/**
 * Whether an evaluation at `at` was in a slot. One millisecond later also counts, because the results of a slow replica
 * are recorded with that time.
 */
export function isInSlot(slots: Slots, at: number): boolean {
  return slotAfter(slots, at - 2) <= at;
}

/**
 * Returns the time of the next evaluation after `lastAt`: the next slot or, if slots were missed, the latest missed
 * one. If that slot is older than {@link LATE_MS_MAX}, returns `now`.
 */
export function nextEvaluationAt(slots: Slots, lastAt: number, now: number): number {
  const at = Math.max(slotAfter(slots, lastAt), slotAfter(slots, now) - slots.intervalMs);
  return now - at > LATE_MS_MAX ? Math.floor(now) : at;
}

/**
 * Returns the time of the first evaluation after this member starts to run a group. `lastAt` is 0 for a new group.
 *
 * A slot that has just been missed is evaluated at once. Otherwise the group waits for its next slot, but a monitor
 * with few groups starts them sooner.
 */
export function firstEvaluationAt(
  slots: Slots,
  groupCount: number,
  lastAt: number,
  now: number,
): number {
  const { intervalMs, offsetMs } = slots;
  const due = slotAfter(slots, lastAt);
  if (now - due < Math.min(intervalMs, LATE_MS_MAX)) return due;
  const slot = slotAfter(slots, Math.floor(now) - 1);
  const startMs = groupCount * START_MS_PER_GROUP;
  if (startMs >= intervalMs) return slot;
  return Math.min(slot, Math.floor(now + (offsetMs / intervalMs) * startMs));
}
