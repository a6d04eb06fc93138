/**
 * Helpers for an instance's list `held`, which records since when the expression of each `held` call has been true. The
 * list consists of pairs of a key and a start time.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import { TIME_FUNCTIONS_MAX } from './expression.ts';

/** The number of pairs to read between two yields. They take about a millisecond. */
const PAIRS_PER_YIELD = 2_048;

/** Returns `held` without the pairs that belong to `series`, or the same list if it has no such pairs. */
export function* heldWithout(
  held: readonly number[],
  series: ReadonlySet<number>,
): Interruptible<readonly number[]> {
  const kept: number[] = [];
  for (let i = 0; i < held.length; i += 2) {
    if (i > 0 && i % (2 * PAIRS_PER_YIELD) === 0) yield;
    const key = held[i] as number;
    if (!series.has(Math.floor(key / TIME_FUNCTIONS_MAX) - 1))
      kept.push(key, held[i + 1] as number);
  }
  return kept.length === held.length ? held : kept;
}

/** Returns `held` with each start time moved by `ms`. */
export function heldShiftedBy(held: readonly number[], ms: number): readonly number[] {
  return held.map((each, i) => (i % 2 === 0 ? each : each + ms));
}

export function addPairs(map: Map<number, number>, pairs: readonly number[]): Map<number, number> {
  for (let i = 0; i < pairs.length; i += 2) map.set(pairs[i] as number, pairs[i + 1] as number);
  return map;
}
