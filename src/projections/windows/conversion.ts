/**
 * Converts the samples of a series when an edit changes its windows.
 *
 * An unchanged window keeps its value. Any other window gets the points that are still known, and records the time from
 * which it is complete.
 */

import { withPointTimes } from '../legacy/buckets-to-points.ts';
import {
  emptyPoints,
  endOfSection,
  FIRST_SECTION,
  HEADER,
  pointsAt,
  sectionOf,
  SINCE,
  spliceSection,
} from './layout.ts';
import { NEVER, READ_AT, READ_AT_LOG_TIME, READING, type Samples, type Window } from './samples.ts';
import { addSummary, summariesOf } from './summaries.ts';

/** The samples of a series, together with the windows for which they were kept. */
export interface WindowedSamples {
  readonly samples: Samples;
  readonly windows: readonly Window[];
}

/**
 * Builds the samples for the windows of an edited check, from what all checks had kept of the series before the edit.
 */
export function samplesFor(windows: readonly Window[], known: readonly WindowedSamples[]): Samples {
  const sources = known
    .map((each) => ({ ...each, samples: withPointTimes(each.samples, each.windows) }))
    .sort((a, b) => pointsIn(b.samples) - pointsIn(a.samples));
  const samples = emptyPoints(windows);
  const base = sources[0]?.samples;
  if (base === undefined || base[READ_AT] === NEVER) return samples;
  for (const at of [READ_AT, READING, READ_AT_LOG_TIME]) samples[at] = base[at] as number;
  for (let at = HEADER; at < FIRST_SECTION; at++) samples[at] = base[at] as number;
  spliceSection(
    samples,
    FIRST_SECTION,
    FIRST_SECTION + 1,
    0,
    ...base.slice(FIRST_SECTION + 1, endOfSection(base, FIRST_SECTION)),
  );
  const oldest = base[pointsAt(base)] as number;
  for (const window of windows) {
    const [source] = sources
      .flatMap((each) => each.windows.map((from) => ({ from, samples: each.samples })))
      .filter(({ from }) => canFill(from, window))
      .sort((a, b) => distance(a.from, window) - distance(b.from, window));
    // Summaries can be reused only with the points next to which they were kept. Otherwise points would be missing or
    // count twice.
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

/**
 * Whether the summaries of `from` can fill the window `to`. The summaries of a much longer window are too coarse: they
 * would put old points into the new window.
 */
export function canFill(from: Window, to: Window): boolean {
  return from.name === to.name && from.ms <= 5 * to.ms;
}

/**
 * Rates `from` as a source for `to`; lower is better. The same duration is best, then longer windows, which cover all
 * of `to`.
 */
function distance(from: Window, to: Window): number {
  return from.ms >= to.ms ? 1 - to.ms / from.ms : 2 - from.ms / to.ms;
}
