/** Describes a point on its way into the samples of a series, and how much history these samples must keep. */

import { FIRST_SECTION, POINTS_MIN, pointsMaxOf, SUMMARIES } from './layout.ts';
import type { Window } from './samples.ts';
import { summariesLengthMax } from './summaries.ts';

export interface Point {
  /** The point time, in epoch milliseconds on the sender's clock. */
  readonly time: number;
  readonly value: number;
  /** False if the point had no usable timestamp, and `time` is its time of arrival. */
  readonly hasOwnTime: boolean;
  /** Whether the point replaces a point with the same time. The points of a poll do. */
  readonly replaces: boolean;
  /** The interval of the poll that delivered the point, or 0 if it was pushed. */
  readonly pollMs: number;
  /** `now` is the arrival as a listening time, and `logTime` is the arrival as a log time. */
  readonly now: number;
  readonly logTime: number;
}

/** Returns a point that has no timestamp of its own. */
export function pointWithoutTime(logTime: number, now: number, value: number): Point {
  return { time: logTime, value, hasOwnTime: false, replaces: false, pollMs: 0, now, logTime };
}

/** How much history of its series an input needs. */
export interface Retention {
  readonly windows: readonly Window[];
  /** How far back the input's windows reach, including the windows over expressions that enclose them. */
  readonly keepMs: number;
  /** Whether the check has several series in an instance, or counts steps, so that the input keeps earlier points. */
  readonly isStepped: boolean;
}

/**
 * Returns the greatest length that the samples of a series can reach, not counting the first section. It assumes the
 * newest reducer version, because the switch to that version cannot be refused for lack of memory.
 */
export function samplesLengthMax({ isStepped, keepMs, windows }: Retention): number {
  const points = isStepped || keepMs > 0 ? pointsMaxOf(windows) : POINTS_MIN;
  const summaries = windows.reduce((sum, each) => sum + SUMMARIES + summariesLengthMax(each), 0);
  return FIRST_SECTION + 1 + summaries + 2 * points;
}
