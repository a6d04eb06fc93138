/** Chooses the ticks of a graph's axes, and their labels. Times are epoch milliseconds. */

import { onFirstUse } from '../on-first-use.ts';
import { dateText } from '../text/date-text.ts';
import { roundStep, snapToStep } from './numbers.ts';

/** A range of numbers, as its minimum and its maximum. */
export type Extent = readonly [number, number];

export type Tick = readonly [position: number, label: string];

/** Returns how many milliseconds the reader's clock is ahead of UTC at an instant. */
export type OffsetAt = (at: number) => number;

/** The most ticks of one axis. It bounds the work for a range that no step fits. */
const TICKS_MAX = 12;

/** Returns the position of `value` in a range, in percent. */
export function percentIn(value: number, [low, high]: Extent): number {
  // Halve the numbers first, because the difference of two large numbers can overflow.
  return Math.round(((value / 2 - low / 2) / (high / 2 - low / 2)) * 10_000) / 100;
}

function multiples(step: number, [low, high]: Extent): readonly number[] {
  const first = Math.ceil(low / step);
  const length = Math.min(TICKS_MAX, Math.floor(high / step) - first + 1);
  return Array.from({ length }, (_, i) => snapToStep((first + i) * step, step));
}

const compactFormat = onFirstUse(
  () => new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 14 }),
);
const exactFormat = onFirstUse(() => new Intl.NumberFormat('en', { maximumSignificantDigits: 14 }));

/** Returns three to eight round values in a range. A label keeps all its digits, so that 99.991 and 99.992 differ. */
export function valueTicks([low, high]: Extent): readonly Tick[] {
  const step = roundStep(high / 3 - low / 3);
  const hasExponent = step < 1e-6 || Math.max(-low, high) >= 1e15;
  return multiples(step, [low, high]).map((value) => [
    value,
    hasExponent && value !== 0
      ? value.toExponential()
      : (step >= 1_000 ? compactFormat() : exactFormat()).format(value),
  ]);
}

const DAY_MS = 86_400_000;
const TICK_SECONDS = [10, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200];

/** Returns up to `count` round times of the reader's clock. The label of a midnight is its date, such as `31 Jan`. */
export function timeTicks([from, to]: Extent, offsetAt: OffsetAt, count = 5): readonly Tick[] {
  const leastMs = (to - from) / count;
  const stepMs =
    TICK_SECONDS.map((seconds) => seconds * 1_000).find((ms) => ms >= leastMs) ??
    Math.ceil(leastMs / DAY_MS) * DAY_MS;
  // Skip labels at the very edges, which would stick out of the graph.
  const inset = (to - from) / (2.5 * count);
  const offset = offsetAt(to);
  return multiples(stepMs, [from + offset + inset, to + offset - inset]).map((local) => {
    // The clocks may have changed between the tick and the end of the range.
    const at = local - offsetAt(local - offset);
    const text = localTimeText(at, offsetAt);
    const time = text.slice(11, stepMs < 60_000 ? 19 : 16);
    return [at, time === '00:00' ? dateText(local, 'day', local).slice('Mon '.length) : time];
  });
}

/** Formats an instant by the reader's clock, as `2027-01-31 23:10:05`. */
export function localTimeText(at: number, offsetAt: OffsetAt): string {
  return new Date(at + offsetAt(at)).toISOString().slice(0, 19).replace('T', ' ');
}
