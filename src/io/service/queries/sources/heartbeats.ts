/** The status of a heartbeat. */

import { nextCronTime } from '#base/lib/time/cron.ts';
import type { Heartbeat } from '#commands/input/heartbeats.ts';
import { deadlineOf } from '#fold/sources/heartbeats/deadlines.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import {
  awaitingRun,
  dueAtOf,
  excusingOutage,
  nextIntervalTime,
  nextRunAfter,
} from '#fold/sources/heartbeats/outages.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { heartbeatState, type DownReason, type HeartbeatRow } from '#state/tables/heartbeats.ts';
import type { PingAnswer } from '../../api/definitions.ts';

/** Times are RFC 3339. */
export interface HeartbeatStatus {
  readonly state: 'new' | 'up' | 'down';
  readonly lastPingAt: string | null;
  readonly dueAt: string;
  /** When the heartbeat's alert fires unless a ping arrives first. Null while the heartbeat is down. */
  readonly firesAt: string | null;
  /** When the current run began; null if no run is in progress. */
  readonly startedAt: string | null;
  readonly reason: DownReason | null;
}

/** Returns the status of a heartbeat, or null if no heartbeat has this name. */
export function heartbeatStatus(state: State, name: string): HeartbeatStatus | null {
  const heartbeat = heartbeatsOf(state).get(name);
  const stored = get(state.heartbeats, name);
  if (heartbeat === undefined || stored === undefined) return null;
  // After a ping, the leader records the next cron time in a later entry. Until then, compute that time here.
  const row =
    heartbeat.cron === null || stored.cronDueAt !== 0
      ? stored
      : { ...stored, cronDueAt: nextCronTime(heartbeat.cron, stored.since.at) };
  return {
    state: heartbeatState(row),
    lastPingAt: row.lastPingAt === 0 ? null : text(row.lastPingAt),
    dueAt: text(dueAtOf(heartbeat, row)),
    firesAt: row.down === null ? text(firesAtOf(state, heartbeat, row)) : null,
    startedAt: row.started === null ? null : text(row.started.at),
    reason: row.down?.reason ?? null,
  };
}

/** Returns when the alert fires without a further ping. That includes the wait for the next run after an outage. */
function firesAtOf(state: State, heartbeat: Heartbeat, row: HeartbeatRow): number {
  const { at } = deadlineOf(state, heartbeat, row);
  const outage = excusingOutage(state, heartbeat, row);
  if (outage === undefined) return at;
  const after = nextRunAfter(heartbeat, row, outage);
  const { cron } = heartbeat;
  const dueAt = cron === null ? nextIntervalTime(heartbeat, row, after) : nextCronTime(cron, after);
  const awaiting = awaitingRun(row, outage, dueAt, at);
  return awaiting === null ? at : Math.max(at, firesAtOf(state, heartbeat, awaiting));
}

/** Returns the most recent pings of a heartbeat, newest first. */
export function recentPingsOf(state: State, name: string): readonly PingAnswer[] {
  const pings = get(state.heartbeats, name)?.recentPings ?? [];
  return pings.toReversed().map(({ at, durationMs, exitStatus, output, runId, signal }) => ({
    at: text(at),
    kind: signal,
    exitStatus,
    runId,
    durationMs,
    output,
  }));
}

function text(at: number): string {
  return new Date(at).toISOString();
}
