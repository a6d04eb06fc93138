/**
 * A timeout that is short by default, and long for an endpoint that has recently exceeded the short one.
 *
 * Failing early is useful the first time. But with the same short timeout at every attempt, a slow endpoint could never
 * be reached.
 */

import type { Clock } from '../../ports/system.ts';
import { TemporaryValues } from '../temporary-values.ts';

/** The maximum number of slow endpoints to remember. Beyond it, the oldest gets the short timeout again. */
const ENDPOINTS_MAX = 1_024;

export class AdaptiveTimeout {
  readonly #longMs: number;
  readonly #remembersMs: number;
  readonly #slow = new TemporaryValues<true>(ENDPOINTS_MAX);

  constructor({ longMs, remembersMs }: { readonly longMs: number; readonly remembersMs: number }) {
    this.#longMs = longMs;
    this.#remembersMs = remembersMs;
  }

  limitMs(endpoint: string, shortMs: number, clock: Clock): number {
    return this.#slow.get(endpoint, clock) === true ? Math.max(shortMs, this.#longMs) : shortMs;
  }

  noteSlow(endpoint: string, clock: Clock): void {
    this.#slow.keep(endpoint, true, clock.now() + this.#remembersMs);
  }

  /** Starts the timeout and returns a function that cancels it. `onLate` is called if the timeout expires. */
  start(
    endpoint: string,
    shortMs: number,
    clock: Clock,
    onLate: (limitMs: number) => void,
  ): () => void {
    const limitMs = this.limitMs(endpoint, shortMs, clock);
    let cancel = clock.after(shortMs, () => {
      this.noteSlow(endpoint, clock);
      if (limitMs === shortMs) onLate(limitMs);
      else cancel = clock.after(limitMs - shortMs, () => onLate(limitMs));
    });
    return () => cancel();
  }
}
