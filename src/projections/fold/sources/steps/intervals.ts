/** Learns the interval of a series from the gaps between its points. The header of its samples holds the result. */

import type { Samples } from '../windows/samples.ts';
import { IN_A_ROW, INTERVAL } from './owed.ts';

/** Holds how well the recent gaps between points agree with the interval. */
export const VOTES = 5;

/** An interval is known once this many gaps have agreed. It then survives one lost point, or one early point. */
export const VOTES_KNOWN = 3;
export const VOTES_MAX = 6;

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60_000;
/** A longer gap between two points teaches nothing about the interval, and a series further behind is not waited for. */
export const FAR_MS = 10 * MINUTE_MS;
/** A timestamp this close to the time at which its point was due counts as that time. */
export const JITTER_MS = 2 * SECOND_MS;

/** Returns the interval of a series, or 0 while it is unknown. */
export function knownInterval(samples: Samples): number {
  return (samples[VOTES] as number) >= VOTES_KNOWN ? (samples[INTERVAL] as number) : 0;
}

/** The value at `IN_A_ROW` of an uneven series (see `usual-gaps.ts`). `INTERVAL` then holds the step that it suggests. */
export const UNEVEN = -1;
/** The value at `IN_A_ROW` of an uneven series that looks like a counter whose zeros statsd leaves out. */
export const SPARSE = -2;

export function isUneven(samples: Samples): boolean {
  return samples[IN_A_ROW] === UNEVEN || samples[IN_A_ROW] === SPARSE;
}

/** Returns the known interval of a series, or the step that an uneven series suggests. Otherwise returns 0. */
export function learnedStep(samples: Samples): number {
  return isUneven(samples) ? (samples[INTERVAL] as number) : knownInterval(samples);
}

/** Rounds a gap between two points to 5 seconds, and a gap under 5 seconds to a second. */
export function roundedInterval(gapMs: number): number {
  const unitMs = gapMs < 5 * SECOND_MS ? SECOND_MS : 5 * SECOND_MS;
  return Math.max(unitMs, unitMs * Math.round(gapMs / unitMs));
}

/** Rounds a time down to the end of a step. */
export function stepEndAt(time: number, stepMs: number): number {
  // V8 computes `%` slowly for numbers as large as a time. Division gives the same result wherever `end` is exact.
  const end = Math.floor(time / stepMs) * stepMs;
  const isExact = end > 0 && end <= time && Number.isSafeInteger(time) && Number.isInteger(stepMs);
  return isExact ? end : time - (time % stepMs);
}

/** Counts a gap as a vote for or against the interval. The interval is the gap that most of the recent points share. */
export function learn(samples: number[], gapMs: number): void {
  const intervalMs = samples[INTERVAL] as number;
  const votes = samples[VOTES] as number;
  const rounded = roundedInterval(gapMs);
  const toleranceMs = Math.max(Math.min(3 * SECOND_MS, 0.4 * intervalMs), 0.2 * intervalMs);
  if (Math.abs(gapMs - intervalMs) <= toleranceMs) {
    samples[IN_A_ROW] = Math.min(3, (samples[IN_A_ROW] as number) + 1);
    // A gap that is nearly the interval never makes the interval unknown. Several such gaps correct the interval.
    if (rounded !== intervalMs && votes > VOTES_KNOWN) samples[VOTES] = votes - 1;
    else if (rounded !== intervalMs && votes === VOTES_KNOWN) samples[INTERVAL] = rounded;
    else {
      samples[INTERVAL] = rounded;
      samples[VOTES] = Math.min(VOTES_MAX, votes + 1);
    }
    return;
  }
  if (gapMs > intervalMs) samples[IN_A_ROW] = 1;
  if (gapMs > FAR_MS) return;
  // A lost point explains a longer gap, so only a shorter gap is strong evidence.
  samples[VOTES] = votes - (gapMs < intervalMs ? 2 : 1);
  if (samples[VOTES] > 0) return;
  samples[INTERVAL] = rounded;
  samples[VOTES] = 1;
  samples[IN_A_ROW] = 2;
}
