/** Aggregates readings into the time buckets of a plot. Each bucket is `stepMs` wide. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import type { Reading } from './segment-readings.ts';
import type { SeriesIdentity } from './series-identity.ts';

/** The buckets of a plot, as columns of equal length. Buckets without a reading are left out. */
export interface PlotColumns {
  /** The start of each bucket, as epoch milliseconds. */
  readonly at: readonly number[];
  readonly min: readonly number[];
  readonly max: readonly number[];
  readonly last: readonly number[];
}

interface Bucket {
  min: number;
  max: number;
  last: number;
  lastAt: number;
}

/** The readings of one minute. `lastAt` is the start of the minute. */
export type Minute = Readonly<Bucket>;

/** Aggregates readings by minute. They must be in the order of the log. */
export function minutesOf(readings: readonly Reading[]): readonly Minute[] {
  const minutes: Bucket[] = [];
  for (const { at, value } of readings) {
    const minute = minutes.at(-1);
    const lastAt = at - (at % MINUTE_MS);
    if (minute?.lastAt !== lastAt) {
      minutes.push({ min: value, max: value, last: value, lastAt });
      continue;
    }
    minute.min = Math.min(minute.min, value);
    minute.max = Math.max(minute.max, value);
    minute.last = value;
  }
  return minutes;
}

export class PlotBuckets {
  readonly #from: number;
  readonly #to: number;
  readonly #stepMs: number;
  readonly #buckets = new Map<number, Bucket>();

  constructor(range: { readonly from: number; readonly to: number; readonly stepMs: number }) {
    this.#from = range.from;
    this.#to = range.to;
    this.#stepMs = range.stepMs;
  }

  add(at: number, value: number): void {
    this.#merge(at, { min: value, max: value, last: value, lastAt: at });
  }

  /** Adds the minutes that overlap the range, except minutes in which the id belonged to another series. */
  addMinutes(minutes: readonly Minute[], series: SeriesIdentity): void {
    for (const minute of minutes) {
      const at = minute.lastAt;
      if (at + MINUTE_MS > this.#from && at <= this.#to && series.owns(at)) this.#merge(at, minute);
    }
  }

  columns(): PlotColumns {
    const buckets = [...this.#buckets].sort(([a], [b]) => a - b);
    return {
      at: buckets.map(([at]) => at),
      min: buckets.map(([, { min }]) => min),
      max: buckets.map(([, { max }]) => max),
      last: buckets.map(([, { last }]) => last),
    };
  }

  #merge(at: number, added: Bucket): void {
    const begin = Math.floor(at / this.#stepMs) * this.#stepMs;
    const bucket = this.#buckets.get(begin);
    if (bucket === undefined) {
      this.#buckets.set(begin, { ...added });
      return;
    }
    bucket.min = Math.min(bucket.min, added.min);
    bucket.max = Math.max(bucket.max, added.max);
    if (added.lastAt >= bucket.lastAt) [bucket.last, bucket.lastAt] = [added.last, added.lastAt];
  }
}
