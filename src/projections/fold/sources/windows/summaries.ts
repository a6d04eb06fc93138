/**
 * Summaries hold what a window keeps of the points that no longer fit into its samples. Each summary covers one time
 * slot.
 *
 * So the size of a window does not depend on how often its series reports. A slot is a tenth of the window, or at most
 * a 64th for a median.
 */

import { endOfSection, sectionOf, SLOT_MS, spliceSection, SUMMARIES } from './layout.ts';
import { accumulate, storable, takesDifferences, type Samples, type Window } from './samples.ts';

export interface Summary {
  /** The times of the summary's oldest and newest point. A median stores only the oldest time. */
  readonly first: number;
  readonly last: number;
  /**
   * For `median`, `rate` and `delta`: the value of the oldest point. For other functions: their total over the points.
   */
  readonly amount: number;
  /** For `rate`: the sum of the counter's falls (see `fallAfter`). For other functions: the number of points. */
  readonly weight: number;
}

/** The offsets of the fields within a stored summary. */
export const FIRST = 0;
export const AMOUNT = 1;
export const WEIGHT = 2;
export const LAST = 3;

const SLOTS = 10;
const MEDIAN_SLOTS = 64;
/**
 * The slots of a median start this many times shorter, and double as needed. Otherwise one point would represent all of
 * a window that has only just begun to fill.
 */
const MEDIAN_SLOT_GROWTH = 1_024;

export function summaryLength({ name }: Window): number {
  return name === 'median' ? LAST : LAST + 1;
}

/** Returns the most numbers that the summaries of a window use. Each end of the window may add a partial slot. */
export function summariesLengthMax(window: Window): number {
  return ((window.name === 'median' ? MEDIAN_SLOTS : SLOTS) + 2) * summaryLength(window);
}

export function summariesOf(samples: Samples, window: Window): readonly Summary[] {
  const section = sectionOf(samples, window);
  const length = summaryLength(window);
  const end = endOfSection(samples, section);
  const all: Summary[] = [];
  for (let at = section + SUMMARIES; at < end; at += length) {
    const [first = 0, amount = 0, weight = 0, last = first] = samples.slice(at, at + length);
    all.push({ first, last, amount, weight });
  }
  return all;
}

export function hasSummaries(samples: Samples, window: Window): boolean {
  return samples[sectionOf(samples, window)] !== SUMMARIES;
}

/** Whether the window that ends at the point time `end` has summarized points, so that its value is an estimate. */
export function isEstimated(samples: Samples, window: Window, end: number): boolean {
  if (!hasSummaries(samples, window)) return false;
  const newest = endOfSection(samples, sectionOf(samples, window)) - summaryLength(window);
  return (samples[newest + (window.name === 'median' ? FIRST : LAST)] as number) >= end - window.ms;
}

/** Adds a summary to a window. If the window already has a summary for that slot, merges the two. */
export function addSummary(samples: number[], window: Window, summary: Summary): void {
  const section = sectionOf(samples, window);
  const isMedian = window.name === 'median';
  const longestMs = window.ms / (isMedian ? MEDIAN_SLOTS : SLOTS);
  if (samples[section] === SUMMARIES)
    samples[section + SLOT_MS] = isMedian ? longestMs / MEDIAN_SLOT_GROWTH : longestMs;
  insert(samples, section, window, summary);
  while (
    (samples[section] as number) > SUMMARIES + MEDIAN_SLOTS * summaryLength(window) &&
    (samples[section + SLOT_MS] as number) < longestMs
  ) {
    const all = summariesOf(samples, window);
    spliceSection(samples, section, section + SUMMARIES, all.length * summaryLength(window));
    samples[section + SLOT_MS] = 2 * (samples[section + SLOT_MS] as number);
    for (const each of all) insert(samples, section, window, each);
  }
}

function insert(samples: number[], section: number, window: Window, summary: Summary): void {
  const { amount, first, last, weight } = summary;
  const length = summaryLength(window);
  const slotMs = samples[section + SLOT_MS] as number;
  const slot = Math.floor(first / slotMs);
  let at = endOfSection(samples, section) - length;
  while (at >= section + SUMMARIES && Math.floor((samples[at] as number) / slotMs) > slot)
    at -= length;
  if (at < section + SUMMARIES || Math.floor((samples[at] as number) / slotMs) < slot) {
    const numbers = [first, storable(amount), storable(weight), last].slice(0, length);
    return spliceSection(samples, section, at + length, 0, ...numbers);
  }
  if (window.name !== 'median' && !takesDifferences(window))
    samples[at + AMOUNT] = storable(
      accumulate(window.name, samples[at + AMOUNT] as number, 1, amount),
    );
  else if (first < (samples[at + FIRST] as number)) samples[at + AMOUNT] = amount;
  samples[at + WEIGHT] = storable((samples[at + WEIGHT] as number) + weight);
  samples[at + FIRST] = Math.min(samples[at + FIRST] as number, first);
  if (length > LAST) samples[at + LAST] = Math.max(samples[at + LAST] as number, last);
}

/** Whether the summary of a `rate` that covers `time` contains a counter reset. That reset may lie after `time`. */
function hasFallAround(samples: Samples, window: Window, time: number): boolean {
  return (summariesOf(samples, window).findLast(({ first }) => first <= time)?.weight ?? 0) !== 0;
}

/**
 * Removes the summaries that end before the point time `edge`. `next` is the time of the oldest point that is not
 * summarized.
 */
export function dropSummariesBefore(
  samples: number[],
  window: Window,
  edge: number,
  next: number,
): void {
  const section = sectionOf(samples, window);
  const length = summaryLength(window);
  const at = section + SUMMARIES;
  while (samples[section] !== SUMMARIES) {
    const isOnly = samples[section] === SUMMARIES + length;
    if ((isOnly ? next : (samples[at + length + FIRST] as number)) > edge) return;
    spliceSection(samples, section, at, length);
  }
}

/** Shifts all times in the summaries of a window by `ms`. */
export function shiftSummaries(samples: number[], window: Window, ms: number): void {
  const section = sectionOf(samples, window);
  const length = summaryLength(window);
  for (let at = section + SUMMARIES; at < endOfSection(samples, section); at += length) {
    samples[at + FIRST] = (samples[at + FIRST] as number) + ms;
    if (length > LAST) samples[at + LAST] = (samples[at + LAST] as number) + ms;
  }
}

/**
 * Adds a point to the summaries of a window. `fall` is the result of `fallAfter` for that point.
 * It is null for a late point, whose neighbours are unknown.
 */
export function summarize(
  samples: number[],
  window: Window,
  time: number,
  amount: number,
  fall: number | null,
): void {
  const isRate = window.name === 'rate';
  // Drop a late point next to a counter reset, because it would make that reset count twice.
  if (isRate && fall === null && hasFallAround(samples, window, time)) return;
  const weight = isRate ? (fall ?? 0) : takesDifferences(window) ? 0 : 1;
  addSummary(samples, window, { first: time, last: time, amount, weight });
}
