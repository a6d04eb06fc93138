/**
 * Which start a ping ends, when runs of one job overlap. The rules are the same as in healthchecks.
 *
 * Promise: only the newest start is watched for an overrun. A success with another run id leaves that start watched, while a
 * failure or a success without a run id does not. A duration is measured between a start and an end with the same run id.
 */

import type { Ping } from '../../commands/heartbeats.ts';
import type { HeartbeatRow, OpenRun } from '../tables/heartbeats.ts';

/** Beyond this many, the oldest open run of a heartbeat is forgotten, and its end has no duration. */
export const OPEN_RUNS_MAX = 64;

/** The open runs after a start. A second start with the same run id replaces the first. */
export function openRunsAfterStart(row: HeartbeatRow, start: Ping, at: number): readonly OpenRun[] {
  return [...otherRuns(row, start), { runId: start.runId ?? null, at }].slice(-OPEN_RUNS_MAX);
}

export interface EndOfRun {
  /** Null if the start of the run is not known. */
  readonly durationMs: number | null;
  /** The fields of the row after the end. */
  readonly runs: Pick<HeartbeatRow, 'openRuns' | 'started'>;
}

/** What a success or a failure does to the runs of its heartbeat. */
export function endOfRun(row: HeartbeatRow, end: Ping, at: number): EndOfRun {
  const { openRuns, started } = row;
  // A start from before the rule `pingDetails` has lost its run id, so any end belongs to it.
  if (openRuns === undefined) {
    return { durationMs: started === null ? null : at - started.at, runs: { started: null } };
  }
  const runId = end.runId ?? null;
  const own = openRuns.find((run) => run.runId === runId);
  const staysWatched = end.signal === 'success' && runId !== null && own !== openRuns.at(-1);
  return {
    durationMs: own === undefined ? null : at - own.at,
    runs: { started: staysWatched ? started : null, openRuns: otherRuns(row, end) },
  };
}

function otherRuns({ openRuns = [] }: HeartbeatRow, { runId }: Ping): readonly OpenRun[] {
  return openRuns.filter((run) => run.runId !== (runId ?? null));
}
