/**
 * Learns from the recent points of a series how long it is usually silent.
 *
 * An *even* series repeats one gap, which is its interval. The gaps of an *uneven* series differ, as when a cron job
 * sleeps for a random time. Such a series has no known interval. Its mean gap only suggests the length of a step.
 */

import { pointsAt } from '../windows/layout.ts';
import type { Samples } from '../windows/samples.ts';
import {
  FAR_MS,
  isUneven,
  JITTER_MS,
  knownInterval,
  MINUTE_MS,
  roundedInterval,
  SECOND_MS,
  SPARSE,
  UNEVEN,
  VOTES,
  VOTES_MAX,
} from './intervals.ts';
import { IN_A_ROW, INTERVAL } from './owed.ts';

/** The number of gaps that count as recent. A series keeps their points until it is clearly even. */
export const RECENT_GAPS = 8;
/** With fewer gaps, an outage cannot be told from a usual gap, and the mean gap may be far from the truth. */
const GAPS_ENOUGH = 4;
/** A longer gap counts as this long, so that an instance does not keep its timer for ever. */
export const GAP_MS_MAX = 48 * 60 * MINUTE_MS;

/** The steps that an uneven series can suggest. They are far apart, so that the step does not change with each gap. */
const UNEVEN_STEPS_MS = [1, 2, 5, 10, 30, 60, 120, 300, 600].map((each) => each * SECOND_MS);
/** An uneven series keeps its step while its mean gap is within this factor of that step. */
const STEP_FACTOR_MAX = 1.6;

/** By default statsd flushes this often. Most other flush intervals are multiples of it. */
const FLUSH_MS = 10 * SECOND_MS;

/** What the silence of a series means. Both durations count from its last point. */
interface Silence {
  /** For this long, the silence is usual, and the last point is the value of the series. */
  readonly usualMs: number;
  /** For this long, one lost point explains the silence. After that, the series is gone. */
  readonly goneMs: number;
  /** Whether the series has had fewer than two gaps. The durations are then only lower bounds. */
  readonly isNew: boolean;
}

/** Returns the recent gaps of a series, newest first. */
export function recentGaps(samples: Samples): number[] {
  const gaps: number[] = [];
  const first = pointsAt(samples);
  for (let at = samples.length - 2; at > first && gaps.length < RECENT_GAPS; at -= 2) {
    const gapMs = (samples[at] as number) - (samples[at - 2] as number);
    if (gapMs > 0) gaps.push(Math.min(gapMs, GAP_MS_MAX));
  }
  return gaps;
}

/** Returns the gaps in ascending order. A single gap that is over three times as long as all others was an outage, and is left out. */
function usualGaps(gaps: readonly number[]): readonly number[] {
  const sorted = gaps.toSorted((a, b) => a - b);
  const [second = 0, longest = 0] = sorted.slice(-2);
  if (sorted.length >= GAPS_ENOUGH && longest > 3 * second) sorted.pop();
  return sorted;
}

function meanOf(gaps: readonly number[]): number {
  return gaps.reduce((sum, each) => sum + each, 0) / (gaps.length || 1);
}

/**
 * Returns the flush interval if the gaps look like the gaps of a counter whose zeros statsd leaves out, and otherwise 0.
 * Such gaps are various multiples of one short interval. Unlike the gaps of a cron job, they exceed twice their mean.
 */
function flushMsOf(gaps: readonly number[]): number {
  if (Math.max(...gaps) <= 2 * meanOf(gaps) || !skipsSteps(gaps, FLUSH_MS)) return 0;
  // One outage must not make a regular sender look sparse.
  if (!skipsSteps(usualGaps(gaps), FLUSH_MS)) return 0;
  // The timestamps of statsd drift slowly. If many gaps are a second off, they are near a multiple only by chance.
  const drifted = gaps.filter(
    (each) => (Math.round(each / SECOND_MS) * SECOND_MS) % FLUSH_MS !== 0,
  );
  if (drifted.length > gaps.length / 4) return 0;
  const flushes = gaps.map((each) => Math.round(each / FLUSH_MS)).reduce(greatestCommonDivisor);
  return flushes * FLUSH_MS <= MINUTE_MS ? flushes * FLUSH_MS : 0;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}

/** Marks a series as uneven, as sparse, or as even again, after it has got a point. */
export function reviewGaps(samples: number[]): void {
  const gaps = recentGaps(samples);
  if (gaps.length < 2) return;
  const knownMs = knownInterval(samples);
  // Most reviews follow a lost point of a series with a known interval. They end before the gaps must be sorted.
  let usual = knownMs === 0 ? usualGaps(gaps) : undefined;
  const commonMs = usual?.[usual.length >> 1] ?? knownMs;
  const isNear = (gapMs: number, dueMs: number): boolean =>
    Math.abs(gapMs - dueMs) <= Math.min(2 * JITTER_MS, commonMs / 4);
  // In a series with a known interval, a gap of two intervals is a lost point.
  const odd = gaps.filter((each) => !isNear(each, commonMs) && !isNear(each, 2 * knownMs)).length;
  const hasManyGaps = gaps.length > GAPS_ENOUGH;
  if (odd <= (knownMs !== 0 || hasManyGaps ? 1 : 0)) {
    if (!isUneven(samples)) return;
    if (hasManyGaps && commonMs <= FAR_MS) {
      samples[INTERVAL] = roundedInterval(commonMs);
      [samples[VOTES], samples[IN_A_ROW]] = [VOTES_MAX - 1, 3];
      return;
    }
  }
  const flushMs = flushMsOf(gaps);
  if (flushMs !== 0) {
    [samples[INTERVAL], samples[VOTES], samples[IN_A_ROW]] = [flushMs, 0, SPARSE];
    return;
  }
  // A counter that is seldom 0 does not look sparse, but most of its gaps show how often statsd flushes.
  usual ??= usualGaps(gaps);
  const shortestMs = usual[0] as number;
  const flushes = gaps.filter((each) => Math.abs(each - shortestMs) <= SECOND_MS).length;
  const meanMs = flushes > RECENT_GAPS / 2 ? shortestMs : meanOf(usual);
  // As with an even series, a step is at most a minute if the gaps are too few or too long.
  const isSure = gaps.length >= GAPS_ENOUGH && meanMs <= 1.25 * FAR_MS;
  const wantedMs = isSure ? meanMs : Math.min(meanMs, MINUTE_MS);
  const factorOf = (stepMs: number): number => Math.max(stepMs / wantedMs, wantedMs / stepMs);
  if (!isUneven(samples) || factorOf(samples[INTERVAL] as number) > STEP_FACTOR_MAX)
    samples[INTERVAL] = UNEVEN_STEPS_MS.reduce((a, b) => (factorOf(b) < factorOf(a) ? b : a));
  [samples[VOTES], samples[IN_A_ROW]] = [0, UNEVEN];
}

export function silenceOf(samples: Samples): Silence {
  const gaps = recentGaps(samples);
  const knownMs = knownInterval(samples);
  // The newest gap may be the first gap of a longer interval.
  const newestMs = gaps[0] !== undefined && gaps[0] <= FAR_MS ? gaps[0] : 0;
  if (knownMs !== 0) {
    const longMs = Math.max(newestMs, gaps.sort((a, b) => b - a)[1] ?? 0);
    const goneMs = knownMs + (longMs > 1.5 * knownMs ? longMs : knownMs);
    return { usualMs: knownMs, goneMs, isNew: false };
  }
  const usual = usualGaps(gaps);
  const [shortestMs = 0, longestMs = 0, meanMs] = [usual[0], usual.at(-1), meanOf(usual)];
  // A sender with one point somewhere in each interval has gaps of up to two intervals. A few gaps seldom show that.
  const likelyMs = Math.min(2 * meanMs, longestMs + 2 * (longestMs - shortestMs));
  const usualMs = Math.max(longestMs, likelyMs);
  const goneMs = Math.max(usualMs, newestMs) + 1.5 * meanMs;
  return {
    usualMs,
    goneMs: gaps.length < GAPS_ENOUGH ? Math.max(goneMs, 4 * meanMs) : goneMs,
    isNew: gaps.length < 2,
  };
}

/**
 * Whether a series reports only in some steps, and then on time, as statsd does with a counter that is often 0. Its
 * silence means that nothing has happened, so its last point must not stand in.
 */
export function skipsSteps(gaps: readonly number[], stepMs: number): boolean {
  const counts = gaps.map((each) => Math.round(each / stepMs));
  const isOnTime = (gapMs: number, i: number): boolean =>
    counts[i] !== 0 && Math.abs(gapMs - (counts[i] as number) * stepMs) <= SECOND_MS;
  return new Set(counts).size >= 3 && gaps.every(isOnTime);
}
