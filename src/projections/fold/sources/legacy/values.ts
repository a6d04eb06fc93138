/**
 * Computes the values of windows that hold points by their own time.
 *
 * A window of duration D covers (T − D, T], where T is the time of the newest point. While a series is silent, its
 * window keeps its value until it would be empty. A relay may have stalled, so a window that merely shrinks proves
 * nothing.
 */

import { endOfSection, pointsAt, sectionOf, SINCE, SUMMARIES } from '../windows/layout.ts';
import {
  accumulate,
  medianOf,
  needsFullWindow,
  resultOf,
  takesDifferences,
  type Samples,
  type Window,
} from '../windows/samples.ts';
import { AMOUNT, FIRST, LAST, summariesOf, summaryLength, WEIGHT } from '../windows/summaries.ts';
import { CLOCK, CLOCKS, POLL_MS, STEP } from './header.ts';
import { edgeBeforeHoles, endsHole } from './holes.ts';

/**
 * Returns how long after the last arrival a window becomes empty: a grace period plus the window's duration.
 *
 * The grace period ends when the next point is half a step overdue. It is at most `staleAfterMs` or the window,
 * whichever is longer, because the long interval between rare events is not a real step.
 */
export function emptyAfterMs(samples: Samples, { ms }: Window, staleAfterMs: number): number {
  const step = samples[STEP] as number;
  const stepWaitMs = step === 0 ? ms : Math.min(1.5 * step, Math.max(ms, staleAfterMs));
  return Math.ceil(Math.max(stepWaitMs, 1.5 * (samples[POLL_MS] as number))) + ms;
}

/** Whether the point before the newest point is missing. It may only have been overtaken on its way. */
export function hasSkippedPoint(samples: Samples): boolean {
  const { length } = samples;
  if (samples[CLOCK] !== CLOCKS.sender || length - pointsAt(samples) < 4) return false;
  const distance = (samples[length - 2] as number) - (samples[length - 4] as number);
  return distance > 1.5 * (samples[STEP] as number);
}

/** Returns the value of the window that ends with the point before the position `end`, or NaN if it has no value. */
export function valueOfPoints(samples: Samples, window: Window, end: number): number {
  const edge = edgeOf(samples, window, end);
  if (window.name === 'median') return medianOfPoints(samples, window, edge, end);
  if (takesDifferences(window)) return valueOfDifferences(samples, window, edge, end);
  const { name } = window;
  const section = sectionOf(samples, window);
  const length = summaryLength(window);
  const sectionEnd = endOfSection(samples, section);
  let total = 0;
  let weight = 0;
  for (let at = section + SUMMARIES; at < sectionEnd; at += length) {
    const first = samples[at + FIRST] as number;
    const last = samples[at + LAST] as number;
    if (last <= edge) continue;
    const amount = samples[at + AMOUNT] as number;
    const all = samples[at + WEIGHT] as number;
    // If the window begins inside a summary, assume that the summary's points are evenly spaced.
    const inside = first > edge ? all : Math.ceil(((last - edge) * (all - 1)) / (last - first));
    const isWhole = inside === all || name === 'min' || name === 'max';
    total = accumulate(name, total, weight, isWhole ? amount : (amount * inside) / all);
    weight += inside;
  }
  for (let at = pointsAt(samples); at < end; at += 2) {
    if ((samples[at] as number) > edge)
      total = accumulate(name, total, weight++, samples[at + 1] as number);
  }
  return resultOf(name, total, weight);
}

/** Whether a window reaches back to before the first point that it has seen, so that its total is too close to 0. */
export function isIncomplete(samples: Samples, window: Window, end: number): boolean {
  if (!needsFullWindow(window)) return false;
  const since = samples[sectionOf(samples, window) + SINCE] as number;
  // A `delta` also needs the point before its window.
  const newestLacking = window.name === 'delta' ? since : since - (samples[STEP] as number);
  return newestLacking > edgeOf(samples, window, end);
}

function edgeOf(samples: Samples, { ms, name }: Window, end: number): number {
  const newest = samples[end - 2] as number;
  return name === 'sum' || name === 'count' ? edgeBeforeHoles(samples, newest, ms) : newest - ms;
}

/** Computes `rate` or `delta`. Each point in the window contributes its difference from the previous point. */
function valueOfDifferences(samples: Samples, window: Window, edge: number, end: number): number {
  const isRate = window.name === 'rate';
  const first = pointsAt(samples);
  let rise = 0;
  let at = end - 2;
  for (; at > first && (samples[at] as number) > edge; at -= 2) {
    const before = samples[at - 1] as number;
    const after = samples[at + 1] as number;
    const from = samples[at - 2] as number;
    const to = samples[at] as number;
    const own = isRate && after < before ? after : after - before;
    // If a difference spans a hole, `delta` counts only the share that lies inside its window.
    const isCut = !isRate && from < edge && endsHole(samples, to);
    rise += isCut ? (own * (to - edge)) / (to - from) : own;
  }
  let time = samples[at] as number;
  let value = samples[at + 1] as number;
  const section = sectionOf(samples, window);
  const length = summaryLength(window);
  let summary = endOfSection(samples, section) - length;
  for (; summary >= section + SUMMARIES && time > edge; summary -= length) {
    const began = samples[summary + FIRST] as number;
    const before = samples[summary + AMOUNT] as number;
    const falls = samples[summary + WEIGHT] as number;
    const own = isRate && value + falls < before ? value : value + falls - before;
    rise += began < edge ? (own * (time - edge)) / (time - began) : own;
    time = Math.max(began, edge);
    value = before;
  }
  const spanMs = (samples[end - 2] as number) - time;
  return resultOf(window.name, rise, isRate ? spanMs : spanMs + (end - 2 - at));
}

function medianOfPoints(samples: Samples, window: Window, edge: number, end: number): number {
  const weighted = summariesOf(samples, window)
    .filter(({ first }) => first > edge)
    .map(({ amount, weight }): readonly [number, number] => [amount, weight]);
  for (let at = pointsAt(samples); at < end; at += 2) {
    if ((samples[at] as number) > edge) weighted.push([samples[at + 1] as number, 1]);
  }
  weighted.sort((a, b) => a[0] - b[0]);
  const count = weighted.reduce((sum, [, weight]) => sum + weight, 0);
  return medianOf(count, (rank) => {
    let passed = 0;
    return weighted.find(([, weight]) => (passed += weight) > rank)?.[0];
  });
}
