/**
 * Decides how much a counter has gained between two points, if the counter has fallen.
 *
 * A counter falls when it restarts from zero, when it wraps, or when it steps back a little. Only after a restart has it
 * gained its new value. The gaps next to the fall show how much the counter could have gained.
 */

import { pointsAt } from './layout.ts';
import type { Samples } from './samples.ts';

/** The number of gaps on each side of a fall that show how fast the counter grows. */
const NEIGHBOURS = 3;
/** Removing a dip rewrites at most this many numbers before the point that ends the dip. */
export const DIP_LENGTH = 2 * NEIGHBOURS;
/** During a fall, a counter may have grown this many times as fast as in the fastest gap next to the fall. */
const SPEED_FACTOR_MAX = 4;
/**
 * A counter has returned to its course if it jumps by at least `jumpMin`, and by `factorMin` times its gain since before the fall.
 * After a smaller jump it may have restarted, and have passed its old value by chance.
 */
const RETURN = { jumpMin: 100, factorMin: 10 } as const;

/**
 * Returns what to add to the difference between the point at the position `at` and the next point, to get the gain of the
 * counter. That is 0 unless the counter has fallen or restarted. Without the fold rule `realSenders`, every fall is a
 * restart.
 */
export function fallAfter(samples: Samples, at: number, hasRealSenders: boolean): number {
  const earlier = samples[at + 1] as number;
  const later = samples[at + 3] as number;
  if (!hasRealSenders) return later < earlier ? earlier : 0;
  return mayHaveFallen(earlier, later) ? gainAfter(samples, at) - (later - earlier) : 0;
}

/** A counter that has wrapped to a negative number rises when it restarts. */
function mayHaveFallen(earlier: number, later: number): boolean {
  return later < earlier || (earlier < 0 && later >= 0);
}

/** Returns the gain of a counter from the point at the position `at` to the next point. It is never negative. */
export function gainAfter(samples: Samples, at: number): number {
  const earlier = samples[at + 1] as number;
  const later = samples[at + 3] as number;
  return mayHaveFallen(earlier, later) ? gainOfFall(samples, at, earlier, later) : later - earlier;
}

/** Removes a dip that the point at the position `at` ends. If that point is late, it may also be a part of a dip. */
export function removeDipsAround(samples: number[], at: number): void {
  const last = Math.min(samples.length - 2, at + 2 * NEIGHBOURS);
  for (let each = at; each <= last; each += 2) removeDip(samples, each);
}

/**
 * If the point at the position `newest` returns a counter to the course that it had before a fall, moves the points between onto that course.
 * They were wrong, as when a script sends 0 for a failed read. Otherwise the return would count as a surge.
 */
function removeDip(samples: number[], newest: number): void {
  const later = samples[newest + 1] as number;
  const first = Math.max(pointsAt(samples), newest - 2 * (NEIGHBOURS + 1));
  // The position of the last point before the fall.
  let from = newest - 4;
  while (from >= first && (samples[from + 1] as number) <= (samples[newest - 1] as number))
    from -= 2;
  if (from < first) return;
  const time = samples[from] as number;
  const earlier = samples[from + 1] as number;
  const gain = later - earlier;
  const jump = later - (samples[newest - 1] as number);
  const spanMs = (samples[newest] as number) - time;
  if (gain < 0 || spanMs === 0 || jump < Math.max(RETURN.jumpMin, RETURN.factorMin * gain)) return;
  // A counter that restarts again and again makes such a jump in every gap.
  const lastGain = from > pointsAt(samples) ? earlier - (samples[from - 1] as number) : 0;
  if (jump < RETURN.factorMin * lastGain) return;
  const speed = gain / spanMs;
  for (let at = from + 2; at < newest; at += 2)
    samples[at + 1] = earlier + speed * ((samples[at] as number) - time);
}

function gainOfFall(samples: Samples, at: number, earlier: number, later: number): number {
  // The speeds of the gaps without a fall, in gain per millisecond.
  let count = 0;
  let total = 0;
  let fastest = 0;
  const last = Math.min(samples.length - 4, at + 2 * NEIGHBOURS);
  for (let each = Math.max(pointsAt(samples), at - 2 * NEIGHBOURS); each <= last; each += 2) {
    const value = samples[each + 1] as number;
    const next = samples[each + 3] as number;
    const ms = (samples[each + 2] as number) - (samples[each] as number);
    if (ms === 0 || mayHaveFallen(value, next)) continue;
    const speed = (next - value) / ms;
    count++;
    total += speed;
    if (speed > fastest) fastest = speed;
  }
  const gapMs = (samples[at + 2] as number) - (samples[at] as number);
  const gainMax = SPEED_FACTOR_MAX * fastest * gapMs;
  if (later >= earlier && later - earlier <= gainMax) return later - earlier;
  // Graphite has no value for a fall, so its moving average continues at the speed of the other gaps. The fastest gap is
  // left out, because it may be the gap in which the counter made up for a step back.
  const usualGain = gapMs * (count > 1 ? (total - fastest) / (count - 1) : total);
  // A counter that stood still shows no speed. Errors often begin with a restart, so there any deep fall is a restart.
  const isRestart = later < Math.abs(earlier) / 2 && (later <= gainMax || gainMax === 0);
  // What the counter gained between its last point and its restart is lost, so its new value alone would be a dip.
  return isRestart ? Math.max(later, usualGain) : usualGain;
}
