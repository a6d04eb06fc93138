/**
 * Points of Graphite that got or changed their value behind the newest one: a bucket that was
 * filled after the last poll, or the late line of a host.
 *
 * Promise: a breach that only such a point shows is found, unless the point would end a breach of the
 * newest point. The poll then ends with that point, so that the alert lasts until the next poll and
 * is notified (docs/adr/0014).
 */

import type { Condition } from '../../../commands/config.ts';
import { inBreach } from '../../../projections/match/checks.ts';

export interface GoodPoint {
  readonly value: number;
  readonly seconds: number;
}

/** The points with a value of one series in one answer, oldest first: time, value, time, value. */
export type PackedPoints = Float64Array;

export function packed(points: readonly GoodPoint[]): PackedPoints {
  const numbers = new Float64Array(2 * points.length);
  for (const [i, { seconds, value }] of points.entries()) {
    numbers[2 * i] = seconds;
    numbers[2 * i + 1] = value;
  }
  return numbers;
}

export interface Revision extends GoodPoint {
  /** The value at the same time in the answer before; NaN, which is no breach, if it had none. */
  readonly before: number;
}

/** The points, oldest first, that the answer before had with another value or not at all. */
export function revisionsOf(points: readonly GoodPoint[], earlier: PackedPoints): Revision[] {
  const revisions: Revision[] = [];
  let at = 0;
  for (const { seconds, value } of points) {
    while ((earlier[at] ?? Infinity) < seconds) at += 2;
    const before = earlier[at] === seconds ? (earlier[at + 1] as number) : NaN;
    if (before !== value) revisions.push({ seconds, value, before });
  }
  return revisions;
}

/** The latest revision that is in a breach which neither its value before nor the newest value shows. */
export function missedBreach(
  revisions: readonly Revision[],
  newest: number,
  conditions: readonly Condition[],
): Revision | undefined {
  return revisions.findLast(
    ({ before, value }) =>
      conditions.some(
        (each) =>
          inBreach(each, value, false) &&
          !inBreach(each, before, false) &&
          !inBreach(each, newest, false),
      ) && !conditions.some((each) => inBreach(each, newest, true) && !inBreach(each, value, true)),
  );
}

/** The points of all lists, oldest first. Of several points with one time, the point of the last list counts. */
export function merged(...lists: readonly (readonly GoodPoint[])[]): readonly GoodPoint[] {
  const byTime = new Map<number, GoodPoint>();
  for (const list of lists) for (const point of list) byTime.set(point.seconds, point);
  return [...byTime.values()].sort((a, b) => a.seconds - b.seconds);
}
