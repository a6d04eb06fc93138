/**
 * When a rule group is evaluated. Its *slots* are one interval apart, at an offset that is a hash of its id.
 *
 * Promise: the slots depend on the group alone, so every member has the same, and the groups of a monitor stay spread
 * over their interval after a restart. All times are log times.
 */

import type { RuleGroup } from '../../../commands/rule-groups.ts';
import { MINUTE_MS, SECOND_MS } from '../../lib/time/durations.ts';

type Group = Pick<RuleGroup, 'id' | 'intervalMs'>;

/** An evaluation that is later than this would judge old data. */
export const LATE_MS_MAX = MINUTE_MS;
/** The time for each group of a monitor when all of them begin at once. */
const START_MS_PER_GROUP = SECOND_MS;

/** The first slot after `at`. */
export function slotAfter(group: Group, at: number): number {
  const { intervalMs } = group;
  const offsetMs = shareOf(group, intervalMs);
  return offsetMs + (Math.floor((at - offsetMs) / intervalMs) + 1) * intervalMs;
}

/** The next slot, or the latest slot that has passed unless that was long ago. */
export function nextEvaluationAt(group: Group, lastAt: number, now: number): number {
  const at = Math.max(slotAfter(group, lastAt), slotAfter(group, now) - group.intervalMs);
  return now - at > LATE_MS_MAX ? Math.floor(now) : at;
}

/**
 * The first evaluation of a member that takes a group over; `lastAt` is 0 for a new group. One slot that has just been
 * missed is made up for. Otherwise the group waits for its slot, or less if the monitor has few groups.
 */
export function firstEvaluationAt(
  group: Group,
  groupCount: number,
  lastAt: number,
  now: number,
): number {
  const due = slotAfter(group, lastAt);
  if (now - due < Math.min(group.intervalMs, LATE_MS_MAX)) return due;
  const slot = slotAfter(group, Math.floor(now) - 1);
  const startMs = groupCount * START_MS_PER_GROUP;
  return startMs >= group.intervalMs
    ? slot
    : Math.min(slot, Math.floor(now) + shareOf(group, startMs));
}

/** From 0 to below `ms`. */
function shareOf({ id }: Group, ms: number): number {
  return Number(BigInt(`0x${id}`) % BigInt(ms));
}
