/**
 * Finds the leaps of log time, and their grace period.
 *
 * A *leap* is a gap of over a day. It is either a real downtime or a wrong clock, and the log cannot tell which. So in
 * the *grace period* after a leap, nothing that a correction of the clock would need is deleted because of its age.
 */

import type { Facts, Gap } from '../state.ts';

/** A longer gap is a leap. */
const LEAP_MS = 86_400_000;
/** The length of the grace period. The history also accepts a correction of the clock for this long. */
export const GRACE_MS = 86_400_000;

/** Returns the leaps, oldest first. */
export function leapsOf({ gaps = [] }: Facts): readonly Gap[] {
  return gaps.filter(({ ms }) => ms > LEAP_MS);
}

/** Returns the newest leap if the log time `at` is within its grace period, and otherwise null. */
export function recentLeap(facts: Facts, at: number): Gap | null {
  const leap = leapsOf(facts).at(-1);
  return leap !== undefined && at < leap.until + GRACE_MS ? leap : null;
}
