/**
 * Finds "revisions": points other than the newest that gained or changed their value since the last poll. This happens
 * when a bucket is filled after a poll, or when a host sends a line late.
 *
 * If only a revised point shows a breach, the poll ends with that point. The alert then lasts until the next poll, and
 * is notified (docs/internals/adr/0014). This is not done if the revised point would end a breach that the newest point shows.
 */

import type { Condition } from '#commands/config/config.ts';
import { inBreach } from '#state/match/checks.ts';

export interface GoodPoint {
  readonly value: number;
  readonly seconds: number;
}

/** The valued points of one series in one response, oldest first, flattened to time, value, time, value. */
export type PackedPoints = Float64Array;

export function packPoints(points: readonly GoodPoint[]): PackedPoints {
  const numbers = new Float64Array(2 * points.length);
  for (const [i, { seconds, value }] of points.entries()) {
    numbers[2 * i] = seconds;
    numbers[2 * i + 1] = value;
  }
  return numbers;
}

export interface Revision extends GoodPoint {
  /** The value that this point had in the previous response. NaN if it had none, which never counts as a breach. */
  readonly before: number;
}

/** Returns the points that were missing from the previous response or had another value in it, oldest first. */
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

/**
 * Returns the latest revision that breaches a condition which neither its previous value nor the newest value breaches.
 * A revision that would end a breach of the newest value is skipped.
 */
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

/** Merges lists of points, oldest first. If several points have the same time, the point from the last list wins. */
export function mergePoints(...lists: readonly (readonly GoodPoint[])[]): readonly GoodPoint[] {
  const byTime = new Map<number, GoodPoint>();
  for (const list of lists) for (const point of list) byTime.set(point.seconds, point);
  return [...byTime.values()].sort((a, b) => a.seconds - b.seconds);
}
