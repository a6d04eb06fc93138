/**
 * A cache of temporary values of a provider, such as tokens: each process keeps them until they
 * expire.
 *
 * Promise: bounded. Above the limit the oldest value is removed, and requested again.
 */

import type { Clock } from '../ports/system.ts';

/** Values that one of them keeps, unless it has its own limit. */
const VALUES_MAX = 100;

export class TemporaryValues<T> {
  readonly #values = new Map<string, { readonly value: T; readonly until: number }>();
  readonly #valuesMax: number;

  constructor(valuesMax = VALUES_MAX) {
    this.#valuesMax = valuesMax;
  }

  /** The value, or undefined when there is none or its time is over. */
  get(key: string, clock: Pick<Clock, 'now'>): T | undefined {
    const kept = this.#values.get(key);
    return kept !== undefined && kept.until > clock.now() ? kept.value : undefined;
  }

  /** `until` is in milliseconds of the clock that `get` is given. */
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
