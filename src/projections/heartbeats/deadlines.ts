/** When a heartbeat is due, and when it is down. A gap counts towards neither `interval` nor `grace`. */

import type { Heartbeat } from '../../commands/heartbeats.ts';
import { endOfWait, gapsSince } from '../time/gaps.ts';
import type { Facts } from '../state.ts';
import type { HeartbeatRow, Instant } from '../tables/heartbeats.ts';

/** When the next ping is due, without grace and gaps; 0 while the time of `cron` is not recorded. */
export function dueAtOf({ cron, intervalMs }: Heartbeat, row: HeartbeatRow): number {
  return cron === null ? row.since.at + intervalMs : row.cronDueAt;
}

export interface Deadline {
  /** A log time; Infinity for none. */
  readonly at: number;
  readonly reason: 'late' | 'overrun';
}

/** When and why a heartbeat goes down unless a ping comes first. */
export function deadlineOf(facts: Facts, heartbeat: Heartbeat, row: HeartbeatRow): Deadline {
  const { cron, graceMs, intervalMs } = heartbeat;
  const after = ({ listenedAt }: Instant, ms: number): number =>
    endOfWait(facts, listenedAt + ms, ms) + gapsSince(facts, 0);
  const lateAt =
    cron === null ? after(row.since, intervalMs + graceMs) : afterCron(facts, row, graceMs);
  const overrunAt = row.started === null ? Infinity : after(row.started, graceMs);
  return overrunAt < lateAt ? { at: overrunAt, reason: 'overrun' } : { at: lateAt, reason: 'late' };
}

/** A time of the calendar does not move, so only the part of a gap after it counts. */
function afterCron(facts: Facts, { cronDueAt }: HeartbeatRow, graceMs: number): number {
  if (cronDueAt === 0) return Infinity;
  const lostMs = (facts.gaps ?? []).reduce(
    (sum, { ms, until }) => sum + Math.max(0, Math.min(ms, until - cronDueAt)),
    0,
  );
  const gapsMs = gapsSince(facts, 0);
  return endOfWait(facts, cronDueAt + graceMs + lostMs - gapsMs, graceMs) + gapsMs;
}
