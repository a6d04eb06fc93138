/**
 * The layout of samples that hold points by their own time.
 *
 * The list consists of a header, a section for missing points, a section for each window, and then the most recent points,
 * oldest first. Each point is a time followed by a value, and each section begins with its length. The constants below
 * are positions in the list. A *point time* is in epoch milliseconds on the sender's clock.
 */

import { unboxed } from '#state/tables/conditions.ts';
import { NEVER, type Samples, type Window } from './samples.ts';

/**
 * Holds the position of the first point, negated. The sign tells this form from samples with buckets, which are never
 * negative here.
 */
const POINTS_AT = 3;
/** Each engine has its own use for the numbers from `HEADER` on, and for the first section. */
export const HEADER = 4;
export const FIRST_SECTION = 11;

/** An offset in a window's section. It holds the point time from which the window has seen all points. */
export const SINCE = 1;
/** An offset in a window's section. It holds the length of the time slot that one summary covers. */
export const SLOT_MS = 2;
export const SUMMARIES = 3;

/**
 * The most points that the samples of short windows keep, and before reducer version 11 the samples of all windows. Such
 * a window is exact up to 64 points. It also needs the point before it, and an evaluation may be held three points back.
 */
export const POINTS_MAX = 68;

/** The most points up to which a long window is exact: an hour at 10 seconds. Older points go into summaries. */
const LONG_WINDOW_POINTS = 360;
/** The further points of a long window: the point before the window, and the points that wait for their step. */
const SPARE_POINTS = 8;

/**
 * Returns the number of points up to which a window is exact. Memory is reserved for all these points, so a window gets
 * only one point for each 10 seconds. A percentile gets one for each second, because a sample can be far from its value.
 */
function exactPointsOf({ ms, percent }: Pick<Window, 'ms' | 'percent'>): number {
  const intervalMs = percent === undefined ? 10_000 : 1_000;
  return Math.min(LONG_WINDOW_POINTS, Math.ceil(ms / intervalMs));
}

/** Returns the most points that the samples of these windows keep, from reducer version 11 on. */
export function pointsMaxOf(windows: readonly Pick<Window, 'ms' | 'percent'>[]): number {
  let points = POINTS_MAX;
  for (const window of windows) points = Math.max(points, exactPointsOf(window) + SPARE_POINTS);
  return points;
}

/** The fewest points that samples keep. They give three intervals, and a check that an edit adds starts with them. */
export const POINTS_MIN = 4;

export function emptyPoints(windows: readonly Window[]): number[] {
  const samples = [
    NEVER,
    0,
    0,
    -(FIRST_SECTION + 1 + SUMMARIES * windows.length),
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    1,
  ];
  for (let i = 0; i < windows.length; i++) samples.push(SUMMARIES, 0, 0);
  return unboxed(samples);
}

/** The samples of a window over an expression that has had no step yet. */
export const EMPTY_STEP_WINDOW: Samples = emptyPoints([{ name: 'avg', ms: 0, slot: 0 }]);

export function hasPointTimes(samples: Samples): boolean {
  return samples.length > POINTS_AT && (samples[POINTS_AT] as number) < 0;
}

/** Returns the position of the oldest point. */
export function pointsAt(samples: Samples): number {
  // The list holds floats. `| 0` tells V8 that the position is an integer, which makes each loop from it faster.
  return -(samples[POINTS_AT] as number) | 0;
}

/** Returns the time of the newest point, or 0 if the samples have no point or use buckets. */
export function newestTime(samples: Samples): number {
  if (!hasPointTimes(samples) || pointsAt(samples) === samples.length) return 0;
  return samples[samples.length - 2] as number;
}

/** Returns the position after the newest point whose time is `time` or earlier. */
export function endOfPointsUntil(samples: Samples, time: number): number {
  const first = pointsAt(samples);
  let end = samples.length;
  while (end > first && (samples[end - 2] as number) > time) end -= 2;
  return end;
}

/** Returns the position at which the section of a window begins. */
export function sectionOf(samples: Samples, { slot }: Pick<Window, 'slot'>): number {
  let section = FIRST_SECTION;
  for (let i = 0; i <= slot; i++) section += (samples[section] as number) | 0;
  return section;
}

export function endOfSection(samples: Samples, section: number): number {
  return section + (samples[section] as number);
}

/** Like `Array.splice`, but also updates the length of the section and the position of the first point. */
export function spliceSection(
  samples: number[],
  section: number,
  position: number,
  removed: number,
  ...added: number[]
): void {
  samples.splice(position, removed, ...added);
  samples[section] = (samples[section] as number) + added.length - removed;
  samples[POINTS_AT] = -(pointsAt(samples) + added.length - removed);
}
