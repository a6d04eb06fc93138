/**
 * When a rule group is evaluated. Its *slots* are one interval apart, at an offset that is a hash of its id. All times
 * are log times.
 *
 * Promise: the slots depend on the group alone, so every member has the same, and the groups of a monitor stay spread
 * over their interval after a restart.
 */

import type { RuleGroup } from '../../../commands/rule-groups.ts';
import { MINUTE_MS, SECOND_MS } from '../../lib/time/durations.ts';

/** The times that are `offsetMs` after a multiple of the interval. */
export interface Slots {
  readonly intervalMs: number;
  readonly offsetMs: number;
}

/** An evaluation that is later than this would judge old data. */
export const LATE_MS_MAX = MINUTE_MS;
/** The time for each group of a monitor when all of them begin at once. */
const START_MS_PER_GROUP = SECOND_MS;

export function slotsOf({ id, intervalMs }: Pick<RuleGroup, 'id' | 'intervalMs'>): Slots {
  return { intervalMs, offsetMs: Number(BigInt(`0x${id}`) % BigInt(intervalMs)) };
}

/** The first slot after `at`. */
export function slotAfter({ intervalMs, offsetMs }: Slots, at: number): number {
  return offsetMs + (Math.floor((at - offsetMs) / intervalMs) + 1) * intervalMs;
}

/** Whether an evaluation was in a slot. The results of a slow replica have one millisecond more. */
export function isInSlot(slots: Slots, at: number): boolean {
  return slotAfter(slots, at - 2) <= at;
}

/** The next slot, or the latest slot that has passed unless that was long ago. */
export function nextEvaluationAt(slots: Slots, lastAt: number, now: number): number {
  const at = Math.max(slotAfter(slots, lastAt), slotAfter(slots, now) - slots.intervalMs);
  return now - at > LATE_MS_MAX ? Math.floor(now) : at;
}

/**
 * The first evaluation of a member that takes a group over; `lastAt` is 0 for a new group. One slot that has just been
 * missed is made up for. Otherwise the group waits for its slot, or less if the monitor has few groups.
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
