/**
 * A time limit that is short at first, and long for whatever has exceeded it lately. To fail early
 * is good once; the same limit at every attempt would make a slow endpoint unreachable.
 */

import type { Clock } from '../../ports/system.ts';
import { TemporaryValues } from '../temporary-values.ts';

/** Slow endpoints that are remembered; the oldest gets the short limit again. */
const ENDPOINTS_MAX = 1_024;

export class AdaptiveTimeout {
  readonly #longMs: number;
  readonly #remembersMs: number;
  readonly #slow = new TemporaryValues<true>(ENDPOINTS_MAX);

  constructor({ longMs, remembersMs }: { readonly longMs: number; readonly remembersMs: number }) {
    this.#longMs = longMs;
    this.#remembersMs = remembersMs;
  }

  limitMs(way: string, shortMs: number, clock: Clock): number {
    return this.#slow.get(way, clock) === true ? Math.max(shortMs, this.#longMs) : shortMs;
  }

  noteSlow(way: string, clock: Clock): void {
    this.#slow.keep(way, true, clock.now() + this.#remembersMs);
  }

  /** Calls `onLate` at the limit, unless the returned function is called before. */
  start(way: string, shortMs: number, clock: Clock, onLate: (limitMs: number) => void): () => void {
    const limitMs = this.limitMs(way, shortMs, clock);
    let cancel = clock.after(shortMs, () => {
      this.noteSlow(way, clock);
      if (limitMs === shortMs) onLate(limitMs);
      else cancel = clock.after(limitMs - shortMs, () => onLate(limitMs));
    });
    return () => cancel();
  }
}
