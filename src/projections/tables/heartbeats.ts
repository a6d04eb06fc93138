/** What is known of the job of each heartbeat, by the name of the heartbeat. */

import type { Ping } from '../../commands/heartbeats.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

export type DownReason = 'late' | 'failed' | 'overrun';

/** One instant by two clocks. */
export interface Instant {
  /** A log time. It moves when log time is set forward. */
  readonly at: number;
  /** The listening time, which leaves gaps out. */
  readonly listenedAt: number;
}

export interface HeartbeatRow {
  /** The last success or failure, or else the definition. */
  readonly since: Instant;
  /** The log time of the last success or failure, or 0. */
  readonly lastPingAt: number;
  /** The first time of `cron` after `since`; 0 until the leader has recorded it, and without `cron`. */
  readonly cronDueAt: number;
  /** The newest start, while it is watched for an overrun. */
  readonly started: Instant | null;
  /** The starts without an end, the oldest first. Absent until the first start under the rule `pingDetails`. */
  readonly openRuns?: readonly OpenRun[];
  /** The oldest first. Absent until the first ping under the rule `pingDetails`. */
  readonly recentPings?: readonly RecentPing[];
  /** The last success after a start: the log index of its ping, and how long the job ran. */
  readonly lastRun: { readonly index: number; readonly durationMs: number } | null;
  readonly down: Down | null;
  /** Its time in `foldTimers`, or 0. After a gap it is early. */
  readonly wakeAt: number;
  /** Its time in `scheduleTimers`, or 0. */
  readonly scheduleAt: number;
}

export interface OpenRun {
  /** Null for a start without a run id. */
  readonly runId: string | null;
  /** The log time of the start. It moves when log time is set forward. */
  readonly at: number;
}

export interface RecentPing extends Pick<Ping, 'exitStatus' | 'signal'> {
  /** The log index and the log time of the ping. */
  readonly index: number;
  readonly at: number;
  readonly runId: string | null;
  /** For an end whose start is known: how long the job ran. */
  readonly durationMs: number | null;
  /** The end of its body. */
  readonly output: string;
}

export interface Down {
  /** A log time. */
  readonly since: number;
  readonly reason: DownReason;
  /** The beginning of a failure's body. */
  readonly output: string;
  /** The end of that body; absent if `output` is the whole body. */
  readonly outputEnd?: string;
  /** Whether its alert waits for capacity. */
  readonly isDeferred: boolean;
}

export function heartbeatState({ down, lastPingAt }: HeartbeatRow): 'new' | 'up' | 'down' {
  if (down !== null) return 'down';
  return lastPingAt === 0 ? 'new' : 'up';
}

export const HEARTBEATS = {
  ...keyed<HeartbeatRow>(),
  counted: 'with rows',
  section: section(
    'HEARTBEATS',
    ({ heartbeats }: { readonly heartbeats: Table<HeartbeatRow> }) => entries(heartbeats),
    [
      { title: 'NAME', cell: ([name]) => name },
      { title: 'STATE', cell: ([, row]) => heartbeatState(row) },
      { title: 'REASON', cell: ([, { down }]) => down?.reason ?? '' },
      { title: 'LAST-PING', cell: ([, row], timeText) => timeText(row.lastPingAt) },
      { title: 'STARTED', cell: ([, row], timeText) => timeText(row.started?.at ?? 0) },
      { title: 'DEADLINE', cell: ([, row], timeText) => timeText(row.wakeAt) },
    ],
  ),
} as const;
