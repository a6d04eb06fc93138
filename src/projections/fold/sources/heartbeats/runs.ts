/**
 * Matches a success or failure ping to its start ping when runs of one job overlap. The rules are the same as in
 * Healthchecks.io.
 *
 * Only the newest start is watched for an overrun. It stays watched after a success with a different run id, but not
 * after a failure or a success without a run id. A duration is measured between a start and an end with the same run
 * id.
 */

import type { Ping } from '#commands/input/heartbeats.ts';
import type { HeartbeatRow, OpenRun } from '#state/tables/heartbeats.ts';

/**
 * The most unfinished runs that a heartbeat remembers. Beyond that the oldest run is forgotten, and no duration is
 * reported when it ends.
 */
export const OPEN_RUNS_MAX = 64;

/** Returns the open runs after a start ping. A second start with the same run id replaces the first. */
export function openRunsAfterStart(row: HeartbeatRow, start: Ping, at: number): readonly OpenRun[] {
  return [...otherRuns(row, start), { runId: start.runId ?? null, at }].slice(-OPEN_RUNS_MAX);
}

export interface EndOfRun {
  /** How long the run took; null if its start is not known. */
  readonly durationMs: number | null;
  /** The new values of these fields of the heartbeat's row. */
  readonly runs: Pick<HeartbeatRow, 'openRuns' | 'started'>;
}

/** Ends the run that a success or failure ping belongs to. Returns its duration and the remaining runs. */
export function endOfRun(row: HeartbeatRow, end: Ping, at: number): EndOfRun {
  const { openRuns, started } = row;
  // The run id of a start was not stored before the fold rule `pingDetails`, so any ending ping matches such a start.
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
