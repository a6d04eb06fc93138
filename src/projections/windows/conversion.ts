/**
 * Samples for other windows, or from the buckets of reducer version 8: what an edit and an upgrade keep of a series.
 *
 * Promise: a window that stays keeps its value. Any other window gets the points that are still known, and knows from when it
 * has them all.
 */

import { bucketsOf } from './buckets.ts';
import {
  CLOCK,
  CLOCKS,
  emptyPoints,
  endOfSection,
  hasPointTimes,
  HOLES,
  pointsAt,
  sectionOf,
  SINCE,
  spliceSection,
  STEP,
} from './layout.ts';
import {
  NEVER,
  READ_AT,
  READ_AT_LOG_TIME,
  READING,
  takesDifferences,
  type Samples,
  type Window,
} from './samples.ts';
import { addSummary, summariesOf, type Summary } from './summaries.ts';

/** The samples of a series, with the windows for which they were kept. */
export interface WindowedSamples {
  readonly samples: Samples;
  readonly windows: readonly Window[];
}

/** Samples with buckets as samples with points, whose times are the times of arrival. Other samples are returned as they are. */
export function withPointTimes(before: Samples, windows: readonly Window[]): Samples {
  if (hasPointTimes(before)) return before;
  const samples = emptyPoints(windows);
  if (before[READ_AT] === NEVER) return samples;
  const [newest, reading] = [before[READ_AT_LOG_TIME] as number, before[READING] as number];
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

/** The buckets of a window without the newest reading, which becomes a point. The newest summary is first. */
function summariesOfBuckets(samples: Samples, window: Window): readonly Summary[] {
  const { name } = window;
  let [time, value] = [samples[READ_AT_LOG_TIME] as number, samples[READING] as number];
  return bucketsOf(samples, window).flatMap(({ beginsAt, endsAt, total, weight }, i) => {
    if (takesDifferences(window)) {
      // The weight of a `rate` is the time that its differences span.
      time = name === 'rate' ? time - weight : beginsAt;
      value -= total;
      return Number.isFinite(value) ? { first: time, last: time, amount: value, weight: 0 } : [];
    }
    const hasNewest = i === 0 && endsAt >= time;
    const isTotal = name === 'sum' || name === 'avg';
    const amount = hasNewest && isTotal ? total - value : total;
    const count = hasNewest ? weight - 1 : weight;
    const last = Math.min(endsAt, time);
    // One reading stands in the middle of its bucket.
    const first = count === 1 ? Math.round((beginsAt + last) / 2) : beginsAt;
    return count <= 0 ? [] : { first, last: count === 1 ? first : last, amount, weight: count };
  });
}

/** The samples for the windows of an edited check, from what other checks and the check itself have kept of the series. */
export function samplesFor(windows: readonly Window[], known: readonly WindowedSamples[]): Samples {
  const sources = known
    .map((each) => ({ ...each, samples: withPointTimes(each.samples, each.windows) }))
    .sort((a, b) => pointsIn(b.samples) - pointsIn(a.samples));
  const samples = emptyPoints(windows);
  const base = sources[0]?.samples;
  if (base === undefined || base[READ_AT] === NEVER) return samples;
  for (const at of [READ_AT, READING, READ_AT_LOG_TIME]) samples[at] = base[at] as number;
  for (let at = STEP; at < HOLES; at++) samples[at] = base[at] as number;
  spliceSection(samples, HOLES, HOLES + 1, 0, ...base.slice(HOLES + 1, endOfSection(base, HOLES)));
  const oldest = base[pointsAt(base)] as number;
  for (const window of windows) {
    const [source] = sources
      .flatMap((each) => each.windows.map((from) => ({ from, samples: each.samples })))
      .filter(({ from }) => canFill(from, window))
      .sort((a, b) => distance(a.from, window) - distance(b.from, window));
    // Summaries continue only the points with which they were kept.
    const fits = source !== undefined && pointsIn(source.samples) === pointsIn(base);
    const summaries = fits ? summariesOf(source.samples, source.from) : [];
    for (const each of summaries) addSummary(samples, window, each);
    const stays = fits && source.from.ms === window.ms;
    samples[sectionOf(samples, window) + SINCE] = stays
      ? (source.samples[sectionOf(source.samples, source.from) + SINCE] as number)
      : (summaries[0]?.first ?? oldest);
  }
  return samples.concat(base.slice(pointsAt(base)));
}

function pointsIn(samples: Samples): number {
  return (samples.length - pointsAt(samples)) / 2;
}

/** The summaries of a much longer window are too coarse: they would put old points into the new window. */
export function canFill(from: Window, to: Window): boolean {
  return from.name === to.name && from.ms <= 5 * to.ms;
}

/** Orders windows as sources: the same duration first, then longer windows, which have all that is needed. */
function distance(from: Window, to: Window): number {
  return from.ms >= to.ms ? 1 - to.ms / from.ms : 2 - from.ms / to.ms;
}
