/** Computes the value of a window of duration D that ends at T. The window holds the points with T − D ≤ time < T. */

import { gainAfter } from '../windows/counters.ts';
import { endOfPointsUntil, newestTime, pointsAt, sectionOf, SINCE } from '../windows/layout.ts';
import {
  accumulate,
  medianOf,
  resultOf,
  type Bounds,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { hasSummaries, summariesOf, type Summary } from '../windows/summaries.ts';
import { knownInterval, SECOND_MS } from './intervals.ts';
import { INTERVAL, owedBetween, type Owed } from './owed.ts';
import type { StepRules } from './rules.ts';

const NONE: readonly never[] = [];

/** Returns a statistic of the points of a window and of the `owed` points, or NaN if there are no points. */
export function statisticOf(
  samples: Samples,
  window: Window,
  end: number,
  owed: readonly Owed[] = NONE,
): number {
  const { ms, name } = window;
  const edge = end - ms;
  if (name === 'median') return percentileOfWindow(samples, window, end, owed);
  // Comparing the name for each point would take most of this function's time.
  const isExtreme = name === 'min' || name === 'max';
  let total = 0;
  let weight = 0;
  for (const { amount, first, last, weight: all } of summariesIn(samples, window)) {
    if (last < edge) continue;
    // If the window begins inside a summary, assume that the summary's points are evenly spaced.
    const inside =
      first >= edge ? all : 1 + Math.floor(((last - edge) * (all - 1)) / (last - first));
    const isWhole = inside === all || isExtreme;
    total = accumulate(name, total, weight, isWhole ? amount : (amount * inside) / all);
    weight += inside;
  }
  for (let at = pointsAt(samples); at < samples.length && (samples[at] as number) < end; at += 2) {
    if ((samples[at] as number) < edge) continue;
    const value = samples[at + 1] as number;
    total = isExtreme ? accumulate(name, total, weight, value) : total + value;
    weight += 1;
  }
  for (const [count, value] of owed) {
    total = accumulate(name, total, weight, isExtreme ? value : count * value);
    weight += count;
  }
  return weight === 0 ? NaN : resultOf(name, total, weight);
}

/**
 * Returns why a total over time may be too small: the window reaches back to before the first point, or the series may
 * send more points in a step that is not over. Returns null if the total is complete.
 */
export function growthOfWindow(
  samples: Samples,
  window: Window,
  end: number,
  isOver: boolean,
): 'young' | 'step not over' | null {
  const intervalMs = knownInterval(samples);
  // A `delta` also needs the point before its window.
  const since = samples[sectionOf(samples, window) + SINCE] as number;
  if (since - (window.name === 'delta' ? 0 : intervalMs) >= end - window.ms) return 'young';
  return !isOver && newestTime(samples) + intervalMs < end ? 'step not over' : null;
}

/**
 * Returns the points with which a window is filled in: the points that its series owes. A `percentile` of a young series
 * also gets the points from before the series began, each with the median. Otherwise one outlier would decide it.
 */
export function fillingOf(samples: Samples, window: Window, end: number): readonly Owed[] {
  const { ms, percent, slot } = window;
  const owed = owedBetween(samples, end - ms, end);
  if (percent === undefined) return owed;
  const lackingMs = (samples[sectionOf(samples, window) + SINCE] as number) - (end - ms);
  const count = Math.floor(lackingMs / ((samples[INTERVAL] as number) || Infinity));
  const median = count > 0 ? statisticOf(samples, { name: 'median', ms, slot }, end) : NaN;
  return Number.isNaN(median) ? owed : [...owed, [count, median]];
}

function summariesIn(samples: Samples, window: Window): readonly Summary[] {
  return hasSummaries(samples, window) ? summariesOf(samples, window) : NONE;
}

/** Returns `rate` or `delta` of the points of a window and the point before it, or NaN if there are not two points. */
export function changeOf(
  samples: Samples,
  window: Window,
  end: number,
  { realSenders }: StepRules,
): number {
  const isRate = window.name === 'rate';
  const edge = end - window.ms;
  const newest = endOfPointsUntil(samples, end - 1) - 2;
  if (newest < pointsAt(samples)) return NaN;
  let time = samples[newest] as number;
  let value = samples[newest + 1] as number;
  const isBounded = isRate && realSenders;
  // If the only two points of a counter fall, nothing shows how fast the counter grows.
  if (isBounded && samples.length === pointsAt(samples) + 4 && value < (samples.at(-3) as number))
    return NaN;
  let rise = 0;
  for (let at = newest - 2; at >= pointsAt(samples) && time >= edge; at -= 2) {
    rise += isBounded
      ? gainAfter(samples, at)
      : riseBetween(samples[at + 1] as number, value, 0, isRate);
    time = samples[at] as number;
    value = samples[at + 1] as number;
  }
  for (const { amount, first, weight } of summariesIn(samples, window).toReversed()) {
    if (time < edge) break;
    rise += isBounded
      ? Math.max(0, value + weight - amount)
      : riseBetween(amount, value, weight, isRate);
    time = first;
    value = amount;
  }
  const spanMs = (samples[newest] as number) - time;
  // A `delta` counts only the share of the change that falls into its window.
  const result = (rise / spanMs) * (isRate ? SECOND_MS : Math.min(spanMs, window.ms));
  return Number.isFinite(result) ? (isRate || spanMs > window.ms ? result : rise) + 0 : NaN;
}

/** `falls` is the sum of the values after which the counter was reset, between the two points. */
function riseBetween(earlier: number, later: number, falls: number, isRate: boolean): number {
  return isRate && later + falls < earlier ? later : later + falls - earlier;
}

/** Returns `rate` or `delta` of the window that ends with the last point before `end`. There must be such a point. */
export function changeAtLastPoint(
  samples: Samples,
  window: Window,
  end: number,
  rules: StepRules,
): number {
  const time = samples[endOfPointsUntil(samples, end - 1) - 2] as number;
  return changeOf(samples, window, time + 1, rules);
}

/** Fills in `rate` or `delta` for a step whose point is owed: with the value at the next point, or else at the last. */
export function changeAround(
  samples: Samples,
  window: Window,
  end: number,
  rules: StepRules,
): number {
  const next = samples[endOfPointsUntil(samples, end - 1)];
  // The window at the last point would bring back points that have left the window since, so the rate could jump.
  const keepsWindow = rules.realSenders && next === undefined && window.name === 'rate';
  const rate = keepsWindow ? changeOf(samples, window, end, rules) : NaN;
  if (!Number.isNaN(rate)) return rate;
  return changeOf(samples, window, (next ?? newestTime(samples)) + 1, rules);
}

/**
 * Whether a percentile or a median certainly lies within the bounds. This counts the points outside the bounds, which is
 * much faster than sorting all points. The window must not be estimated.
 */
export function isPercentileWithin(
  samples: Samples,
  window: Window,
  end: number,
  { high, low }: Bounds,
): boolean {
  const edge = end - window.ms;
  let count = 0;
  let below = 0;
  let above = 0;
  for (let at = pointsAt(samples); at < samples.length && (samples[at] as number) < end; at += 2) {
    if ((samples[at] as number) < edge) continue;
    const value = samples[at + 1] as number;
    count++;
    if (value < low) below++;
    else if (value > high) above++;
  }
  return percentileOf(count, window.percent, zeroBetween(below, count - above)) === 0;
}

/** Returns a function that gives 0 for the ranks with `from` ≤ rank < `to`, and NaN for other ranks. */
function zeroBetween(from: number, to: number): (rank: number) => number {
  return (rank) => (rank >= from && rank < to ? 0 : NaN);
}

function percentileOfWindow(
  samples: Samples,
  window: Window,
  end: number,
  owed: readonly Owed[],
): number {
  const edge = end - window.ms;
  const weighted = [...owed];
  for (const { amount, first, weight } of summariesIn(samples, window)) {
    if (first >= edge) weighted.push([weight, amount]);
  }
  weighted.sort((a, b) => a[1] - b[1]);
  const values: number[] = [];
  for (let at = pointsAt(samples); at < samples.length && (samples[at] as number) < end; at += 2) {
    if ((samples[at] as number) >= edge) values.push(samples[at + 1] as number);
  }
  // A typed array sorts hundreds of points several times as fast as a list does.
  const sorted = new Float64Array(values).sort();
  const count = weighted.reduce((sum, [weight]) => sum + weight, sorted.length);
  return percentileOf(count, window.percent, (rank) => {
    // Merge the two sorted lists up to the rank. `taken` counts the points of `sorted` that have been passed.
    let taken = 0;
    let passedWeight = 0;
    for (const [weight, value] of weighted) {
      while (taken < sorted.length && (sorted[taken] as number) < value) taken++;
      if (taken + passedWeight > rank) break;
      passedWeight += weight;
      if (taken + passedWeight > rank) return value;
    }
    return sorted[rank - passedWeight];
  });
}

/**
 * Returns a percentile of `count` sorted values, or their median if `percent` is undefined. As in Graphite, a percentile
 * is one of the values: the value at the rank `percent` × (`count` + 1) / 100, rounded up.
 */
export function percentileOf(
  count: number,
  percent: number | undefined,
  valueAt: (rank: number) => number | undefined,
): number {
  if (percent === undefined || count === 0) return medianOf(count, valueAt);
  const rank = Math.ceil((percent / 100) * (count + 1));
  return valueAt(Math.max(0, Math.min(count, rank) - 1)) ?? NaN;
}
