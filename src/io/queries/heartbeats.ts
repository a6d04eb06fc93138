/** The status of a heartbeat. */

import { deadlineOf, dueAtOf } from '../../projections/heartbeats/deadlines.ts';
import { heartbeatsOf } from '../../projections/heartbeats/definitions.ts';
import type { State } from '../../projections/state.ts';
import { get } from '../../projections/store/table.ts';
import { heartbeatState, type DownReason } from '../../projections/tables/heartbeats.ts';
import type { PingAnswer } from '../api/definitions.ts';
import { nextCronTime } from '../lib/time/cron.ts';

/** Times are RFC 3339. */
export interface HeartbeatStatus {
  readonly state: 'new' | 'up' | 'down';
  readonly lastPingAt: string | null;
  readonly dueAt: string;
  /** When its alert fires unless a ping comes first; null while it is down. */
  readonly firesAt: string | null;
  /** The start of a run that has not ended. */
  readonly startedAt: string | null;
  readonly reason: DownReason | null;
}

/** Null without such a heartbeat. */
export function heartbeatStatus(state: State, name: string): HeartbeatStatus | null {
  const [heartbeat, stored] = [heartbeatsOf(state).get(name), get(state.heartbeats, name)];
  if (heartbeat === undefined || stored === undefined) return null;
  // The leader records the time of cron one entry after a ping.
  const row =
    heartbeat.cron === null || stored.cronDueAt !== 0
      ? stored
      : { ...stored, cronDueAt: nextCronTime(heartbeat.cron, stored.since.at) };
  return {
    state: heartbeatState(row),
    lastPingAt: row.lastPingAt === 0 ? null : text(row.lastPingAt),
    dueAt: text(dueAtOf(heartbeat, row)),
    firesAt: row.down === null ? text(deadlineOf(state.facts, heartbeat, row).at) : null,
    startedAt: row.started === null ? null : text(row.started.at),
    reason: row.down?.reason ?? null,
  };
}

/** The last pings of a heartbeat, the newest first. */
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
