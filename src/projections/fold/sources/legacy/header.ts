/** The positions in the header of samples under reducer version 9. `windows/layout.ts` describes the rest. */

import { FIRST_SECTION } from '../windows/layout.ts';

/** Holds the usual interval between two points, or 0 while that is unknown. */
export const STEP = 4;
/** Holds the interval of the poll that delivers the points, or 0 if they are pushed. */
export const POLL_MS = 5;
/** Holds the source of the newest point's time: one of {@link CLOCKS}. */
export const CLOCK = 6;
/**
 * Holds the listening time at which the last burst began. A *burst* is a run of points that arrive much faster than
 * their step.
 */
export const BURST_AT = 7;
/** Holds the time of the newest point before the last burst, or 0 if there was none. */
export const BEFORE_BURST = 8;
/**
 * Holds the listening time since which every arriving point was older than the newest point, or 0 if the last point was
 * not.
 */
export const OLDER_SINCE = 9;
/** Holds how many points in a row arrived *live*, that is, at the same intervals as their timestamps. */
export const LIVE_POINTS = 10;
/** The section of the holes begins here. */
export const HOLES = FIRST_SECTION;

export const CLOCKS = {
  /** The sender gave no timestamp, so the point has its time of arrival. */
  arrival: 0,
  sender: 1,
  /**
   * The point's timestamp was not kept, or the sender's clock seemed to jump. Its time is estimated from its arrival,
   * until the next point shows the sender's clock.
   */
  assumed: 2,
} as const;
