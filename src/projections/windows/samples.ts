/** What a check keeps of one series for one input, and what all forms of it share. */

import type { WindowFunction } from '../conditions/expression.ts';

export type Samples = readonly number[];

export interface Window {
  readonly name: WindowFunction;
  readonly ms: number;
  /** Its position in the samples: the number of the newest bucket, then a total and a weight for each, from the newest. */
  readonly offset: number;
}

/** Positions in the samples. */
export const READ_AT = 0;
export const READING = 1;
export const READ_AT_LOG_TIME = 2;
/** The time of the newest reading of a series that has had none. */
export const NEVER = -1;

/** A total with one more amount; `weight` is that of the total. */
export function combined(
  name: WindowFunction,
  total: number,
  weight: number,
  amount: number,
): number {
  if (name === 'min') return weight === 0 ? amount : Math.min(total, amount);
  if (name === 'max') return weight === 0 ? amount : Math.max(total, amount);
  return total + amount;
}

/** The result of a function from its total and weight; NaN for no value. */
export function resultOf(name: WindowFunction, total: number, weight: number): number {
  if (name === 'count') return weight;
  if (weight === 0) return NaN;
  const result =
    name === 'avg' ? total / weight : name === 'rate' ? (1_000 * total) / weight : total;
  return Number.isFinite(result) ? result : NaN;
}

/** The earliest time at which a result can change without a reading. */
export interface Horizon {
  changesAt: number;
}

export interface Bounds {
  readonly low: number;
  readonly high: number;
  /** Whether no value is out of bounds too. */
  readonly needsValue: boolean;
}
