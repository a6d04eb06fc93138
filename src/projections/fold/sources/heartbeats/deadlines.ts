/**
 * Computes when a heartbeat's next ping is due, and when the heartbeat goes down. Gaps in which no node listened count
 * towards neither `interval` nor `grace`.
 */

import type { Heartbeat } from '#commands/input/heartbeats.ts';
import type { Facts } from '#state/state.ts';
import type { HeartbeatRow, Instant } from '#state/tables/heartbeats.ts';
import { endOfWait, gapsSince } from '#state/time/gaps.ts';

/**
 * Returns when the next ping is due, ignoring `grace` and gaps. With `cron`, returns 0 until the leader has recorded
 * the due time.
 */
export function dueAtOf({ cron, intervalMs }: Heartbeat, row: HeartbeatRow): number {
  return cron === null ? row.since.at + intervalMs : row.cronDueAt;
}

export interface Deadline {
  /** The log time of the deadline; Infinity if there is none. */
  readonly at: number;
  readonly reason: 'late' | 'overrun';
}

/** Returns when and why a heartbeat goes down unless a ping arrives first. */
export function deadlineOf(facts: Facts, heartbeat: Heartbeat, row: HeartbeatRow): Deadline {
  const { cron, graceMs, intervalMs } = heartbeat;
  const after = ({ listenedAt }: Instant, ms: number): number =>
    endOfWait(facts, listenedAt + ms, ms) + gapsSince(facts, 0);
  const lateAt =
    cron === null ? after(row.since, intervalMs + graceMs) : afterCron(facts, row, graceMs);
  const overrunAt = row.started === null ? Infinity : after(row.started, graceMs);
  return overrunAt < lateAt ? { at: overrunAt, reason: 'overrun' } : { at: lateAt, reason: 'late' };
}

/**
 * Returns the deadline of a heartbeat with `cron`. A gap does not move a time on the calendar, so only the part of a
 * gap after the due time extends the deadline.
 */
function afterCron(facts: Facts, { cronDueAt }: HeartbeatRow, graceMs: number): number {
  if (cronDueAt === 0) return Infinity;
  const lostMs = (facts.gaps ?? []).reduce(
    (sum, { ms, until }) => sum + Math.max(0, Math.min(ms, until - cronDueAt)),
    0,
  );
  const gapsMs = gapsSince(facts, 0);
  return endOfWait(facts, cronDueAt + graceMs + lostMs - gapsMs, graceMs) + gapsMs;
}
