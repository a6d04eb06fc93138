/** Decides when the next request may start: within the vendor's rate limit, and not while the vendor asks for a pause. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';

/** The time in which an import waits. Tests replace it with a virtual time. */
export interface Timer {
  monotonicMs(): number;
  /** Rejects as soon as `signal` is aborted. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}

/** The vendor counts a request when it arrives. The extra second allows for requests that travel at different speeds. */
const WINDOW_MS = MINUTE_MS + 1_000;

export class Pace {
  readonly #requestsPerMinute: number;
  readonly #timer: Timer;
  /** When each of the latest requests started, oldest first. The list has at most a minute's allowance. */
  readonly #starts: number[] = [];
  #pausedUntil = -Infinity;

  constructor(requestsPerMinute: number, timer: Timer) {
    this.#requestsPerMinute = requestsPerMinute;
    this.#timer = timer;
  }

  /** Holds back all requests for `ms`. Returns false if they were held back already. */
  pause(ms: number): boolean {
    const now = this.#timer.monotonicMs();
    const isNew = this.#pausedUntil <= now;
    this.#pausedUntil = Math.max(this.#pausedUntil, now + ms);
    return isNew;
  }

  /** Waits until a request may start, and counts it. Calls `onLimit` before it waits because of the rate limit. */
  async turn(signal: AbortSignal, onLimit: () => void): Promise<void> {
    for (;;) {
      signal.throwIfAborted();
      const now = this.#timer.monotonicMs();
      const isFull = this.#starts.length >= this.#requestsPerMinute;
      const freeAt = isFull ? (this.#starts[0] ?? now) + WINDOW_MS : now;
      const waitMs = Math.max(freeAt, this.#pausedUntil) - now;
      if (waitMs <= 0) {
        if (isFull) this.#starts.shift();
        this.#starts.push(now);
        return;
      }
      if (freeAt > now) onLimit();
      await this.#timer.sleep(waitMs, signal);
    }
  }
}
