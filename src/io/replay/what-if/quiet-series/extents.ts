/** Collects the *extent* of each series: its lowest value, its highest value and its steepest rise. */

import { JITTER_MS, SECOND_MS } from '#fold/sources/steps/intervals.ts';

export interface Extent {
  readonly count: number;
  readonly min: number;
  readonly max: number;
  /** No `rate` of the series is higher than this. It is Infinity if points were out of order or too close together. */
  readonly rateMax: number;
  /**
   * Whether the fold may move a point to remove jitter. Where it moves the point depends on all earlier points, because
   * each point is due one interval after the point before it.
   */
  readonly hasJitter: boolean;
  /** The times of the first and of the last point, in epoch milliseconds. */
  readonly firstTime: number;
  readonly firstValue: number;
  readonly lastTime: number;
  readonly lastValue: number;
}

/** The offsets of the fields in the numbers of one series. An object for each series would take four times the memory. */
const MIN = 0;
const MAX = 1;
const RATE_MAX = 2;
const FIRST_TIME = 3;
const FIRST_VALUE = 4;
const LAST_TIME = 5;
const LAST_VALUE = 6;
const COUNT = 7;
const HAS_JITTER = 8;
const FIELDS = 9;

/** If all gaps of a series are multiples of this, so is its interval. Each point is then either punctual, or far from due. */
const INTERVAL_UNIT_MS = 5 * SECOND_MS;

/** The extents of series that are numbered from 0. */
export class Extents {
  #numbers = new Float64Array(0);

  /** Adds a point. Pass the points of a series in the order of their arrival. */
  add(series: number, time: number, value: number): void {
    const at = series * FIELDS;
    if (at >= this.#numbers.length) {
      const larger = new Float64Array(2 * (at + FIELDS));
      larger.set(this.#numbers);
      this.#numbers = larger;
    }
    const all = this.#numbers;
    if (all[at + COUNT] === 0) {
      all[at + MIN] = all[at + MAX] = all[at + FIRST_VALUE] = value;
      all[at + FIRST_TIME] = time;
    } else {
      const gapMs = time - (all[at + LAST_TIME] as number);
      const rate = rateMaxOf(all[at + LAST_VALUE] as number, value, gapMs);
      if (rate > (all[at + RATE_MAX] as number)) all[at + RATE_MAX] = rate;
      if (isJittered(gapMs)) all[at + HAS_JITTER] = 1;
      if (value < (all[at + MIN] as number)) all[at + MIN] = value;
      if (value > (all[at + MAX] as number)) all[at + MAX] = value;
    }
    all[at + LAST_TIME] = time;
    all[at + LAST_VALUE] = value;
    all[at + COUNT] = (all[at + COUNT] as number) + 1;
  }

  /** Returns the extent of a series, or null if the series had no point. */
  of(series: number): Extent | null {
    const field = (offset: number): number => this.#numbers[series * FIELDS + offset] ?? 0;
    if (field(COUNT) === 0) return null;
    return {
      count: field(COUNT),
      min: field(MIN),
      max: field(MAX),
      rateMax: field(RATE_MAX),
      hasJitter: field(HAS_JITTER) === 1,
      firstTime: field(FIRST_TIME),
      firstValue: field(FIRST_VALUE),
      lastTime: field(LAST_TIME),
      lastValue: field(LAST_VALUE),
    };
  }
}

/** Returns `extent`, widened by the gap between the last point of `earlier` and its own first point. */
export function withGapAfter(earlier: Extent, extent: Extent): Extent {
  const gapMs = extent.firstTime - earlier.lastTime;
  return {
    ...extent,
    rateMax: Math.max(extent.rateMax, rateMaxOf(earlier.lastValue, extent.firstValue, gapMs)),
    hasJitter: extent.hasJitter || isJittered(gapMs),
  };
}

function isJittered(gapMs: number): boolean {
  return !Number.isInteger(gapMs / INTERVAL_UNIT_MS);
}

/** Returns the highest rate that the fold can compute between two points. It may move each point to remove jitter. */
function rateMaxOf(earlier: number, later: number, gapMs: number): number {
  if (gapMs <= 2 * JITTER_MS) return Infinity;
  // A counter that falls was reset, and has risen from 0.
  return (SECOND_MS * (later < earlier ? later : later - earlier)) / (gapMs - 2 * JITTER_MS);
}
