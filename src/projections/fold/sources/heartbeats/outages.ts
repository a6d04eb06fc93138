/**
 * Finds the outages of Tocsin that may have swallowed a heartbeat's ping, and decides whether to wait for the job's
 * next run. An outage is a gap, without the part of it that is a jump of log time.
 *
 * The decision is made at the heartbeat's deadline. The fold and the prediction of `firesAt` both use this file.
 */

import type { Heartbeat } from '#commands/input/heartbeats.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import type { HeartbeatRow } from '#state/tables/heartbeats.ts';
import { LONG_GAP_MS } from '#state/time/gaps.ts';
import { watchedStarts } from './runs.ts';

export type Listening = Pick<State, 'facts' | 'reducers'>;

/** Tocsin waits only for a run that is due at most this long after the deadline that the job has missed first. */
export const NEXT_RUN_WITHIN_MS = 3_600_000;

/** A job with `interval` may ping early by this share of its interval, because its runs differ in length. */
const EARLY_SHARE = 0.1;

/** A quick job pings within this time after it is due. */
const QUICK_JOB_MS = 10_000;

export interface Outage {
  /** The log times at which the outage began and ended. */
  readonly from: number;
  readonly until: number;
}

/**
 * Returns when the next ping is due, ignoring `grace` and gaps. With `cron`, returns 0 until the leader has recorded
 * the due time.
 */
export function dueAtOf({ cron, intervalMs }: Heartbeat, row: HeartbeatRow): number {
  return row.awaitedRun?.dueAt ?? (cron === null ? row.since.at + intervalMs : row.cronDueAt);
}

/** Returns the outages during the time in which the ping that ends the current run could have come, oldest first. */
export function outagesOf(
  state: Listening,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
): readonly Outage[] {
  const { gaps } = state.facts;
  if (gaps === undefined || !hasRule(state, 'unheardPings')) return [];
  const { graceMs, intervalMs } = heartbeat;
  const expectedAt = row.started?.at ?? dueAtOf(heartbeat, row);
  const mayBeEarly = row.started === null && row.awaitedRun === undefined;
  const earliest = expectedAt - (mayBeEarly ? Math.min(graceMs, EARLY_SHARE * intervalMs) : 0);
  // Each ping comes here, and usually finds that the last gap is long past.
  if ((gaps.at(-1)?.until ?? 0) <= earliest) return [];
  return gaps
    .map(({ ms, stepMs = 0, until }) => ({ from: until - ms + stepMs, until }))
    .filter(({ from, until }) => from < until && until > earliest && from < expectedAt + graceMs);
}

/**
 * Returns the first outage that is a reason to wait for the next run. A short outage, such as a failover, is a reason
 * only if it hit the moment at which the job was due. At other times it is far more likely that the job has failed.
 */
export function excusingOutage(
  state: Listening,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
): Outage | undefined {
  const dueAt = dueAtOf(heartbeat, row);
  return outagesOf(state, heartbeat, row).find(
    ({ from, until }) =>
      until - from > LONG_GAP_MS || (until > dueAt && from < dueAt + QUICK_JOB_MS),
  );
}

/** Returns the log time after which the job's next run is due, if the ping of the current run was lost in `outage`. */
export function nextRunAfter(heartbeat: Heartbeat, row: HeartbeatRow, outage: Outage): number {
  const dueAt = dueAtOf(heartbeat, row);
  const startedAt = row.started?.at ?? dueAt;
  // A run that somebody has started by hand, long before the job is due, does not replace the run that is due.
  const runAt = dueAt <= startedAt + heartbeat.graceMs ? Math.max(dueAt, startedAt) : startedAt;
  return runAt < outage.from ? runAt : Math.max(runAt, outage.until);
}

/** Returns the first time after `after` at which a heartbeat with `interval` is due. */
export function nextIntervalTime(
  { intervalMs }: Heartbeat,
  { since }: HeartbeatRow,
  after: number,
): number {
  return since.at + (Math.floor((after - since.at) / intervalMs) + 1) * intervalMs;
}

/**
 * Returns the row that waits for the run at `dueAt`, or null if the heartbeat must go down at `deadlineAt`. It must go
 * down if that run is too far away, or if the job has missed that run too before the outage began.
 */
export function awaitingRun(
  row: HeartbeatRow,
  outage: Outage,
  dueAt: number,
  deadlineAt: number,
): HeartbeatRow | null {
  const latestDueAt = row.awaitedRun?.latestDueAt ?? deadlineAt + NEXT_RUN_WITHIN_MS;
  if (dueAt > latestDueAt || dueAt < outage.from) return null;
  return { ...row, started: firstStartAfter(row, outage), awaitedRun: { dueAt, latestDueAt } };
}

/**
 * Gives up the runs whose end an outage may have swallowed. Call it when a run has succeeded that began at `startedAt`.
 * If that was after the outage, it is the next run, for which Tocsin would otherwise wait.
 */
export function withoutUnheardRuns(
  state: Listening,
  heartbeat: Heartbeat,
  row: HeartbeatRow,
  startedAt: number,
): HeartbeatRow {
  const outage = row.started === null ? undefined : excusingOutage(state, heartbeat, row);
  if (outage === undefined || outage.until > startedAt) return row;
  const rest = { ...row, started: firstStartAfter(row, outage) };
  return withoutUnheardRuns(state, heartbeat, rest, startedAt);
}

/** Returns the start of the oldest watched run that began after an outage, or null if there is none. */
function firstStartAfter(row: HeartbeatRow, outage: Outage): HeartbeatRow['started'] {
  return watchedStarts(row).find(({ at }) => at >= outage.until) ?? null;
}

/** Returns the sentence of the annotation `tocsin_outage`. */
export function outageText(ms: number): string {
  const seconds = Math.max(2, Math.round(ms / 1_000));
  const minutes = Math.round(ms / 60_000);
  let length = `${Math.round(ms / 3_600_000)} hours`;
  if (minutes < 120) length = seconds < 120 ? `${seconds} seconds` : `${minutes} minutes`;
  return `Tocsin could not receive pings for ${length}, so the job may have succeeded`;
}
