/** Converts the samples of a series after an upgrade from reducer version 8, which replaces buckets with points. */

import { emptyPoints, hasPointTimes, sectionOf, SINCE } from '../windows/layout.ts';
import {
  NEVER,
  READ_AT,
  READ_AT_LOG_TIME,
  READING,
  takesDifferences,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { addSummary, type Summary } from '../windows/summaries.ts';
import { bucketsOf } from './buckets.ts';
import { CLOCK, CLOCKS } from './header.ts';

/**
 * Converts samples with buckets to samples with points, using arrival times as point times. Returns other samples
 * unchanged.
 */
export function withPointTimes(before: Samples, windows: readonly Window[]): Samples {
  if (hasPointTimes(before)) return before;
  const samples = emptyPoints(windows);
  if (before[READ_AT] === NEVER) return samples;
  const newest = before[READ_AT_LOG_TIME] as number;
  const reading = before[READING] as number;
  samples[READ_AT] = before[READ_AT] as number;
  samples[READING] = reading;
  samples[READ_AT_LOG_TIME] = newest;
  samples[CLOCK] = CLOCKS.assumed;
  for (const window of windows) {
    const summaries = summariesOfBuckets(before, window);
    for (const each of summaries) addSummary(samples, window, each);
    samples[sectionOf(samples, window) + SINCE] = summaries.at(-1)?.first ?? newest;
  }
  samples.push(newest, reading);
  return samples;
}

/**
 * Converts the buckets of a window to summaries, newest first. The newest reading is left out, because it becomes a
 * point.
 */
function summariesOfBuckets(samples: Samples, window: Window): readonly Summary[] {
  const { name } = window;
  let time = samples[READ_AT_LOG_TIME] as number;
  let value = samples[READING] as number;
  return bucketsOf(samples, window).flatMap(({ beginsAt, endsAt, total, weight }, i) => {
    if (takesDifferences(window)) {
      // In a bucket of `rate`, the weight is the time that its differences span.
      time = name === 'rate' ? time - weight : beginsAt;
      value -= total;
      return Number.isFinite(value) ? { first: time, last: time, amount: value, weight: 0 } : [];
    }
    const hasNewest = i === 0 && endsAt >= time;
    const isTotal = name === 'sum' || name === 'avg';
    const amount = hasNewest && isTotal ? total - value : total;
    const count = hasNewest ? weight - 1 : weight;
    const last = Math.min(endsAt, time);
    // If a bucket has one reading, assume that it arrived in the middle of the bucket.
    const first = count === 1 ? Math.round((beginsAt + last) / 2) : beginsAt;
    return count <= 0 ? [] : { first, last: count === 1 ? first : last, amount, weight: count };
  });
}
