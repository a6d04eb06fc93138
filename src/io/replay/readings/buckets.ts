/** Aggregates readings into the time buckets of a plot. Each bucket is `stepMs` wide. */

import type { SeriesIdentity } from './series-identity.ts';
import { MINUTE_MS, type Minutes } from './columns.ts';

/** The buckets of a plot, as columns of equal length. Buckets without a reading are left out. */
export interface PlotColumns {
  /** The start of each bucket, as epoch milliseconds. */
  readonly at: readonly number[];
  readonly min: readonly number[];
  readonly max: readonly number[];
  readonly last: readonly number[];
}

interface Step {
  min: number;
  max: number;
  last: number;
  lastAt: number;
}

export class Steps {
  readonly #from: number;
  readonly #to: number;
  readonly #stepMs: number;
  readonly #steps = new Map<number, Step>();

  constructor(range: { readonly from: number; readonly to: number; readonly stepMs: number }) {
    this.#from = range.from;
    this.#to = range.to;
    this.#stepMs = range.stepMs;
  }

  add(at: number, value: number): void {
    this.#merge(at, { min: value, max: value, last: value, lastAt: at });
  }

  /** Adds the minutes that overlap the range, except minutes in which the id belonged to another series. */
  addMinutes({ last, max, min, minute }: Minutes, series: SeriesIdentity): void {
    for (let i = 0; i < minute.length; i++) {
      const at = (minute[i] as number) * MINUTE_MS;
      if (at + MINUTE_MS <= this.#from || at > this.#to || !series.owns(at)) continue;
      const step = { min: min[i] as number, max: max[i] as number, last: last[i] as number };
      this.#merge(at, { ...step, lastAt: at });
    }
  }

  columns(): PlotColumns {
    const steps = [...this.#steps].sort(([a], [b]) => a - b);
    return {
      at: steps.map(([at]) => at),
      min: steps.map(([, { min }]) => min),
      max: steps.map(([, { max }]) => max),
      last: steps.map(([, { last }]) => last),
    };
  }

  #merge(at: number, added: Step): void {
    const begin = Math.floor(at / this.#stepMs) * this.#stepMs;
    const step = this.#steps.get(begin);
    if (step === undefined) {
      this.#steps.set(begin, { ...added });
      return;
    }
    step.min = Math.min(step.min, added.min);
    step.max = Math.max(step.max, added.max);
    if (added.lastAt >= step.lastAt) [step.last, step.lastAt] = [added.last, added.lastAt];
  }
}
