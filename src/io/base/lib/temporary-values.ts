/**
 * An in-memory cache of values that expire, such as access tokens. When the cache is full, the oldest value is evicted.
 */

import type { Clock } from '../ports/system.ts';

/** The default capacity of a cache. */
const VALUES_MAX = 100;

export class TemporaryValues<T> {
  readonly #values = new Map<string, { readonly value: T; readonly until: number }>();
  readonly #valuesMax: number;

  constructor(valuesMax = VALUES_MAX) {
    this.#valuesMax = valuesMax;
  }

  /** Returns the value, or undefined if it is absent or has expired. */
  get(key: string, clock: Pick<Clock, 'now'>): T | undefined {
    const kept = this.#values.get(key);
    return kept !== undefined && kept.until > clock.now() ? kept.value : undefined;
  }

  /** Stores a value that expires at `until`, in milliseconds on the clock that is passed to `get`. */
  keep(key: string, value: T, until: number): void {
    this.#values.delete(key);
    const [oldest] = this.#values.keys();
    if (this.#values.size >= this.#valuesMax && oldest !== undefined) this.#values.delete(oldest);
    this.#values.set(key, { value, until });
  }

  forget(key: string): void {
    this.#values.delete(key);
  }
}
