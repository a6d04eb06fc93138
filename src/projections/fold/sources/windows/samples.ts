/**
 * Samples are what a check keeps of one series for one of its inputs.
 *
 * They are a flat list of numbers, which is small and quick to copy. The list has one of two forms. From reducer
 * version 9 on, it holds points by their own time (`layout.ts`). In earlier versions it holds buckets by arrival
 * (`legacy/buckets.ts`). Both forms begin with the same three numbers.
 */

import type { WindowFunction } from '../conditions/expression.ts';

export type Samples = readonly number[];

export interface Window {
  readonly name: WindowFunction;
  readonly ms: number;
  /** Present in a `percentile`, which has the name `median` because it keeps the same points. */
  readonly percent?: number;
  /** The index of this window among the windows of its input. */
  readonly slot: number;
}

/** The position that holds the listening time at which the last reading arrived. */
export const READ_AT = 0;
/** The position that holds the value of the newest point. */
export const READING = 1;
export const READ_AT_LOG_TIME = 2;

/** The value at {@link READ_AT} if the series has had no reading. */
export const NEVER = -1;

/** Whether a function gives too small a number until its window is full. */
export function needsFullWindow({ name }: Window): boolean {
  return name === 'sum' || name === 'count' || name === 'delta';
}

/** Whether a function uses the differences between points instead of their values. */
export function takesDifferences({ name }: Window): boolean {
  return name === 'rate' || name === 'delta';
}

/**
 * Returns the running total of a function after one more amount. `weight` is the number of amounts in the total so far.
 */
export function accumulate(
  name: WindowFunction,
  total: number,
  weight: number,
  amount: number,
): number {
  if (name === 'min') return weight === 0 ? amount : Math.min(total, amount);
  if (name === 'max') return weight === 0 ? amount : Math.max(total, amount);
  return total + amount;
}

/**
 * Returns a total in a form that is safe to store. The bytes of NaN differ between machines, and snapshots lose minus
 * zero.
 */
export function storable(total: number): number {
  return Number.isFinite(total) ? total + 0 : Infinity;
}

/** Returns the result of a function from its total and weight, or NaN if it has no value. */
export function resultOf(name: WindowFunction, total: number, weight: number): number {
  if (name === 'count') return weight;
  if (weight === 0) return NaN;
  const result =
    name === 'avg' ? total / weight : name === 'rate' ? (1_000 * total) / weight : total;
  return Number.isFinite(result) ? result : NaN;
}

/** Collects the earliest listening time at which a result can change even if no reading arrives. */
export interface Horizon {
  changesAt: number;
}

/** The range of values in which no level of a check is in breach. */
export interface Bounds {
  readonly low: number;
  readonly high: number;
  /** Whether having no value is a breach too. */
  readonly needsValue: boolean;
}

/** Returns only the three numbers with which both forms of samples begin. They describe the newest reading. */
export function newestReadingOf(samples: Samples): Samples {
  return samples.slice(0, READ_AT_LOG_TIME + 1);
}

/**
 * Returns the median of `count` sorted values, or NaN if there are none. For an even count it is the mean of the middle
 * two, as in Graphite.
 */
export function medianOf(count: number, valueAt: (rank: number) => number | undefined): number {
  if (count === 0) return NaN;
  const low = valueAt(Math.floor((count - 1) / 2)) ?? NaN;
  const high = valueAt(Math.floor(count / 2)) ?? NaN;
  return low === high ? low : low / 2 + high / 2;
}
