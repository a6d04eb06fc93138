/**
 * The samples of a series for one input: its newest reading, and a window for each function over time.
 *
 * A window is a ring of 11 buckets of a tenth of its duration, so its size does not depend on the rate of readings. All of
 * it is one list of numbers, because each reading copies it. Times are listening times unless they say otherwise.
 */

import type { WindowFunction } from './expression.ts';

export type Samples = readonly number[];

export interface Window {
  readonly name: WindowFunction;
  readonly ms: number;
  /** Its position in the samples: the number of the newest bucket, then a total and a weight for each bucket. */
  readonly offset: number;
}

/** Positions in the samples. */
export const READ_AT = 0;
export const READING = 1;
export const READ_AT_LOG_TIME = 2;
const HEADER = 3;

/** The time of the newest reading of a series that has had none. */
export const NEVER = -1;

const BUCKETS = 11;
const WINDOW_LENGTH = 1 + 2 * BUCKETS;

/** The position of a window after so many others. */
export function offsetOfWindow(before: number): number {
  return HEADER + before * WINDOW_LENGTH;
}

/** Empty windows, with the newest reading of `earlier` if there is one. */
export function emptySamples(windows: readonly Window[], earlier?: Samples): Samples {
  const header = earlier ?? [NEVER, 0, 0];
  const length = offsetOfWindow(windows.length);
  return Array.from({ length }, (_, i) => (i < HEADER ? (header[i] as number) : 0));
}

export function withReading(
  before: Samples,
  windows: readonly Window[],
  value: number,
  now: number,
  logTime: number,
): Samples {
  const samples = before.slice();
  for (const window of windows) add(samples, window, value, now, logTime);
  samples[READ_AT] = now;
  // Snapshots have no minus zero.
  samples[READING] = value + 0;
  samples[READ_AT_LOG_TIME] = logTime;
  return samples;
}

function add(samples: number[], window: Window, value: number, now: number, logTime: number): void {
  const { name, offset } = window;
  const bucket = bucketAt(window, now);
  const newest = samples[offset] as number;
  for (let each = Math.max(newest + 1, bucket - BUCKETS + 1); each <= bucket; each++) {
    samples.fill(0, positionOf(window, each), positionOf(window, each) + 2);
  }
  samples[offset] = bucket;
  const position = positionOf(window, bucket);
  const weight = samples[position + 1] as number;
  let amount = name === 'count' ? 0 : value;
  let more = 1;
  if (name === 'rate' || name === 'delta') {
    if (samples[READ_AT] === NEVER) return;
    const previous = samples[READING] as number;
    if (name === 'delta' || value >= previous) amount = value - previous;
    // A counter also rises during a gap, so the span is in log time.
    if (name === 'rate') more = logTime - (samples[READ_AT_LOG_TIME] as number);
  }
  const total = combined(name, samples[position] as number, weight, amount);
  // The bytes of NaN differ between machines.
  samples[position] = Number.isFinite(total) ? total + 0 : Infinity;
  samples[position + 1] = weight + more;
}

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

/** The value of a window; NaN for none. It lowers `horizon` to the time at which its oldest bucket leaves. */
export function valueOfWindow(
  samples: Samples,
  window: Window,
  now: number,
  horizon: Horizon,
): number {
  const newest = samples[window.offset] as number;
  let [total, weight] = [0, 0];
  for (let each = Math.max(0, bucketAt(window, now) - BUCKETS + 1); each <= newest; each++) {
    const position = positionOf(window, each);
    const amount = samples[position] as number;
    const more = samples[position + 1] as number;
    if (amount === 0 && more === 0) continue;
    horizon.changesAt = Math.min(horizon.changesAt, Math.ceil(((each + BUCKETS) * window.ms) / 10));
    total = combined(window.name, total, weight, amount);
    weight += more;
  }
  return resultOf(window.name, total, weight);
}

function bucketAt({ ms }: Window, now: number): number {
  return Math.floor((now * 10) / ms);
}

function positionOf({ offset }: Window, bucket: number): number {
  return offset + 1 + 2 * (bucket % BUCKETS);
}
