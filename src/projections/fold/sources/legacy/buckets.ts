/**
 * Windows as reducer version 8 keeps them: readings are counted in buckets by their time of arrival. Logs of that
 * version are still folded this way.
 *
 * Each window is stored as the number of its newest bucket, followed by a total and a weight for each of 11 buckets,
 * newest first. A bucket covers a tenth of the window. Times are listening times unless stated otherwise.
 */

import { TIME_FUNCTIONS_MAX } from '../conditions/expression.ts';
import {
  accumulate,
  NEVER,
  READ_AT,
  READ_AT_LOG_TIME,
  READING,
  resultOf,
  storable,
  type Bounds,
  type Horizon,
  type Samples,
  type Window,
} from '../windows/samples.ts';

const HEADER = 3;

const BUCKETS = 11;
const WINDOW_LENGTH = 1 + 2 * BUCKETS;

/** Returns the position in the samples of the window that follows `before` other windows. */
export function offsetOfWindow(before: number): number {
  return HEADER + before * WINDOW_LENGTH;
}

function offsetOf({ slot }: Window): number {
  return offsetOfWindow(slot);
}

const ZEROS: Samples = Array.from({ length: offsetOfWindow(TIME_FUNCTIONS_MAX) }, () => 0);

/** Returns samples with empty windows, and with the newest reading of `earlier` if that is given. */
export function emptySamples(windows: readonly Window[], earlier?: Samples): Samples {
  const header = earlier ?? [NEVER, 0, 0];
  const samples = ZEROS.slice(0, offsetOfWindow(windows.length));
  for (let i = 0; i < HEADER; i++) samples[i] = header[i] as number;
  return samples;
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
  // Adding 0 turns minus zero into zero, which snapshots cannot tell apart.
  samples[READING] = value + 0;
  samples[READ_AT_LOG_TIME] = logTime;
  return samples;
}

function add(samples: number[], window: Window, value: number, now: number, logTime: number): void {
  const { name } = window;
  const offset = offsetOf(window);
  const passed = bucketAt(window, now) - (samples[offset] as number);
  if (passed > 0) {
    for (let i = WINDOW_LENGTH - 1; i > 0; i--) {
      samples[offset + i] = i > 2 * passed ? (samples[offset + i - 2 * passed] as number) : 0;
    }
    samples[offset] = bucketAt(window, now);
  }
  const position = offset + 1;
  const weight = samples[position + 1] as number;
  let amount = name === 'count' ? 0 : value;
  let more = 1;
  if (name === 'rate' || name === 'delta') {
    if (samples[READ_AT] === NEVER) return;
    const previous = samples[READING] as number;
    if (name === 'delta' || value >= previous) amount = value - previous;
    // Measure the span in log time, because a counter also rises during a gap.
    if (name === 'rate') more = logTime - (samples[READ_AT_LOG_TIME] as number);
  }
  samples[position] = storable(accumulate(name, samples[position] as number, weight, amount));
  samples[position + 1] = weight + more;
}

/** A bucket that has readings, with the first and the last log time that it covers. */
interface Bucket {
  readonly beginsAt: number;
  readonly endsAt: number;
  readonly total: number;
  readonly weight: number;
}

/** Returns the buckets that have readings, newest first. */
export function bucketsOf(samples: Samples, window: Window): readonly Bucket[] {
  const offset = offsetOf(window);
  const gapsMs = (samples[READ_AT_LOG_TIME] as number) - (samples[READ_AT] as number);
  const beginOf = (age: number): number =>
    Math.ceil((((samples[offset] as number) - age) * window.ms) / 10) + gapsMs;
  return Array.from({ length: BUCKETS }, (_, age) => ({
    beginsAt: beginOf(age),
    endsAt: beginOf(age - 1) - 1,
    total: samples[offset + 1 + 2 * age] as number,
    weight: samples[offset + 2 + 2 * age] as number,
  })).filter(({ total, weight }) => total !== 0 || weight !== 0);
}

/**
 * Returns the value of a window, or NaN if it has none. Records in `horizon` when the oldest bucket leaves the window.
 */
export function valueOfBuckets(
  samples: Samples,
  window: Window,
  now: number,
  horizon: Horizon,
): number {
  const count = bucketsLeft(samples, window, now);
  let total = 0;
  let weight = 0;
  let oldest = -1;
  for (let age = 0, position = offsetOf(window) + 1; age < count; age++, position += 2) {
    const amount = samples[position] as number;
    const more = samples[position + 1] as number;
    if (amount === 0 && more === 0) continue;
    oldest = age;
    total = accumulate(window.name, total, weight, amount);
    weight += more;
  }
  if (oldest >= 0)
    horizon.changesAt = Math.min(horizon.changesAt, leavesAt(samples, window, oldest));
  return resultOf(window.name, total, weight);
}

/**
 * Returns the time at which the value of a window leaves `bounds` as its buckets expire. Returns `now` if the value is
 * already outside, or if there is no value.
 */
export function withinUntil(samples: Samples, window: Window, now: number, bounds: Bounds): number {
  const count = bucketsLeft(samples, window, now);
  const { high, low, needsValue } = bounds;
  let total = 0;
  let weight = 0;
  let value = resultOf(window.name, 0, 0);
  let decisive = -1;
  for (let age = 0, position = offsetOf(window) + 1; age < count; age++, position += 2) {
    const amount = samples[position] as number;
    const more = samples[position + 1] as number;
    if (amount === 0 && more === 0) continue;
    // At this point, `value` is what the window will have once this bucket has expired.
    if (value < low || value > high || (needsValue && Number.isNaN(value))) decisive = age;
    total = accumulate(window.name, total, weight, amount);
    weight += more;
    value = resultOf(window.name, total, weight);
  }
  if (!(value >= low && value <= high)) return now;
  return decisive < 0 ? Infinity : leavesAt(samples, window, decisive);
}

function bucketAt({ ms }: Window, now: number): number {
  return Math.floor((now * 10) / ms);
}

/** Returns how many of the stored buckets are still inside the window. */
function bucketsLeft(samples: Samples, window: Window, now: number): number {
  return BUCKETS - Math.max(0, bucketAt(window, now) - (samples[offsetOf(window)] as number));
}

/** Returns when a bucket leaves the window. `age` is 0 for the newest bucket. */
function leavesAt(samples: Samples, window: Window, age: number): number {
  return Math.ceil((((samples[offsetOf(window)] as number) - age + BUCKETS) * window.ms) / 10);
}
