/**
 * Makes values like collectd's for the benchmarks' readings. In six minutes of a real machine, two of five series of
 * collectd varied, and the others stayed the same. Percentages and rates came with 15 significant digits.
 */

import { SeededRandom } from '../../src/io/base/lib/seeded-random.ts';

type Kind = 'load' | 'percent' | 'rate' | 'bytes' | 'zero' | 'constant';

/** The kinds of 15 consecutive series. The first ten stay below 90, because the benchmarks' checks watch them. */
const LIKE_COLLECTD: readonly Kind[] = [
  ['load', 'load', 'constant', 'constant', 'zero'],
  ['percent', 'percent', 'zero', 'zero', 'constant'],
  ['rate', 'bytes', 'zero', 'zero', 'constant'],
].flat() as Kind[];
/** The same, but every series varies. The kinds that vary have about the same shares as above. */
const ALL_VARYING: readonly Kind[] = [
  ['load', 'load', 'load', 'load', 'load'],
  ['percent', 'percent', 'percent', 'percent', 'percent'],
  ['rate', 'rate', 'rate', 'bytes', 'bytes'],
].flat() as Kind[];

const DIGITS = 15;
const PAGE_BYTES = 4_096;

export interface ValueOptions {
  /** Whether every series varies, in place of two of five. */
  readonly isAllVarying?: boolean;
  /** Whether every series stays below 90, for a load in which checks watch all series. */
  readonly isAllWatched?: boolean;
}

export class CollectdValues {
  readonly #random = new SeededRandom(1);
  readonly #kinds: readonly Kind[];
  /** For each series, a random walk between 1 and 85, from which its values are derived. */
  readonly #levels: Float64Array;

  constructor(series: number, { isAllVarying = false, isAllWatched = false }: ValueOptions = {}) {
    const kinds = isAllVarying ? ALL_VARYING : LIKE_COLLECTD;
    const small = (kind: Kind): Kind =>
      kind === 'rate' ? 'percent' : kind === 'bytes' ? 'load' : kind;
    this.#kinds = isAllWatched ? kinds.map(small) : kinds;
    this.#levels = Float64Array.from({ length: series }, () => 20 + 50 * this.#random.next());
  }

  /** Returns the next value of the series with this number. */
  next(series: number): number {
    const kind = this.#kinds[series % this.#kinds.length] as Kind;
    const before = this.#levels[series] as number;
    if (kind === 'zero') return 0;
    if (kind === 'constant') return Math.round(before);
    const level = Math.min(85, Math.max(1, before + 4 * this.#random.next() - 2));
    this.#levels[series] = level;
    switch (kind) {
      case 'load':
        return Math.round(100 * level) / 100;
      case 'bytes':
        return PAGE_BYTES * Math.round(10_000 * level);
      case 'percent':
        return withDigits(level + this.#random.next());
      case 'rate':
        return withDigits(1_000 * level * (0.5 + this.#random.next()));
    }
  }
}

/** Rounds a value of at least 1 as `%.15g` does, which is how collectd writes it. */
function withDigits(value: number): number {
  let power = 10 ** (DIGITS - 1);
  for (let limit = 10; value >= limit; limit *= 10) power /= 10;
  return Math.round(value * power) / power;
}
