/**
 * Where the numbers stand in samples that hold points by their own time.
 *
 * The list has a header, a section for the holes, a section for each window, and then the newest points, oldest first, each as
 * its time and its value. A section begins with its length. A *point time* is in epoch milliseconds, by the sender's clock.
 */

import { NEVER, type Samples, type Window } from './samples.ts';

/** The position of the first point, as a negative number. Samples with buckets never have a negative number here. */
const POINTS_AT = 3;
/** The usual distance between two points; 0 while that is not known. */
export const STEP = 4;
/** The interval of the poll that delivers the points; 0 if they are pushed. */
export const POLL_MS = 5;
/** Where the time of the newest point comes from: one of {@link CLOCKS}. */
export const CLOCK = 6;
/** A *burst* is a run of points that arrive much faster than their step. This is the listening time at which the last burst began. */
export const BURST_AT = 7;
/** The point time of the newest point before the last burst; 0 without one. */
export const BEFORE_BURST = 8;
/** The listening time since which only points older than the newest point have arrived; 0 if the last point was not older. */
export const OLDER_SINCE = 9;
/** How many points in a row have arrived *live*: as long after the point before them as their times say. */
export const LIVE_POINTS = 10;
/** The section of the holes. */
export const HOLES = 11;

export const CLOCKS = {
  /** The sender gave no time. */
  arrival: 0,
  sender: 1,
  /** Its own time was not kept, or its clock seemed to jump. The time follows from its arrival, until the next point shows the sender's clock. */
  assumed: 2,
} as const;

/** In the section of a window: the point time from which the window knows all points. */
export const SINCE = 1;
/** In the section of a window: the length of the time slot that one summary covers. */
export const SLOT_MS = 2;
export const SUMMARIES = 3;

/** A window of 64 points is exact. It also needs the point before it, and an evaluation may lag three points behind. */
export const POINTS_MAX = 68;

export function emptyPoints(windows: readonly Window[]): number[] {
  const samples = [NEVER, 0, 0, -(HOLES + 1 + SUMMARIES * windows.length), 0, 0, 0, 0, 0, 0, 0, 1];
  for (let i = 0; i < windows.length; i++) samples.push(SUMMARIES, 0, 0);
  return samples;
}

/** The samples of a window over an expression before its first step. */
export const EMPTY_STEP_WINDOW: Samples = emptyPoints([{ name: 'avg', ms: 0, slot: 0 }]);

export function hasPointTimes(samples: Samples): boolean {
  return samples.length > POINTS_AT && (samples[POINTS_AT] as number) < 0;
}

/** The position of the oldest point. */
export function pointsAt(samples: Samples): number {
  return -(samples[POINTS_AT] as number);
}

/** The time of the newest point; 0 without a point, and for samples with buckets. */
export function newestTime(samples: Samples): number {
  if (!hasPointTimes(samples) || pointsAt(samples) === samples.length) return 0;
  return samples[samples.length - 2] as number;
}

/** The position after the newest point whose time is `time` or earlier. */
export function endOfPointsUntil(samples: Samples, time: number): number {
  const first = pointsAt(samples);
  let end = samples.length;
  while (end > first && (samples[end - 2] as number) > time) end -= 2;
  return end;
}

/** The position of the section of a window. */
export function sectionOf(samples: Samples, { slot }: Pick<Window, 'slot'>): number {
  let section = HOLES;
  for (let i = 0; i <= slot; i++) section += samples[section] as number;
  return section;
}

export function endOfSection(samples: Samples, section: number): number {
  return section + (samples[section] as number);
}

/** As `splice`, within a section. */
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
