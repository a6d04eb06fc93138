/**
 * Computes, on the leader, the next due time of each heartbeat that has a `cron` schedule. The leader records these
 * times in the log.
 */

import type { Cron, Schedule } from '#commands/input/heartbeats.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';
import { someDue } from '#state/store/timers.ts';

/**
 * Returns the first time after `after` that matches a `cron` schedule. It needs time zone rules, so `src/io` provides
 * it.
 */
export type NextCronTime = (cron: Cron, after: number) => number;

/** The most due times that one entry records. */
const SCHEDULES_MAX = 256;

export function* dueSchedules(
  state: State,
  now: number,
  nextCronTime: NextCronTime,
): Interruptible<readonly Schedule[]> {
  const schedules: Schedule[] = [];
  for (const { key: heartbeat } of someDue(state.scheduleTimers, now, SCHEDULES_MAX)) {
    const cron = heartbeatsOf(state).get(heartbeat)?.cron ?? null;
    if (cron === null) throw new Error(`heartbeat ${heartbeat} waits for a time and has no cron`);
    const row = existing(state.heartbeats, heartbeat);
    const after = row.nextRunAfter ?? row.since.at;
    schedules.push({ kind: 'schedule', heartbeat, cron, after, dueAt: nextCronTime(cron, after) });
    yield;
  }
  return schedules;
}
