/** Paces the edits that share one limit of a service. A lane runs one edit at a time. */

import type { EditPace } from '#base/ports/answers.ts';

/** The longest pause after failed edits, unless the service asks for a longer one. */
const PAUSE_MS_MAX = 5 * 60_000;
/** The number of failed messages that a lane remembers. */
const FAILED_MAX = 64;

export class EditLane {
  readonly #pace: EditPace;
  /** The monotonic time at which the lane has its full burst again. */
  #restedAt = -Infinity;
  #pausedUntil = -Infinity;
  #isRunning = false;
  #failures = 0;
  /** The ids of the messages whose edits have failed, the most recent last. */
  failed: readonly string[] = [];

  constructor(pace: EditPace) {
    this.#pace = pace;
  }

  /** Returns whether an edit may start now. If it may, the caller must end it with `succeed` or `fail`. */
  take(now: number): boolean {
    const { burst, everyMs } = this.#pace;
    const restedAt = Math.max(this.#restedAt, now) + everyMs;
    if (this.#isRunning || now < this.#pausedUntil || restedAt - now > burst * everyMs)
      return false;
    this.#restedAt = restedAt;
    this.#isRunning = true;
    return true;
  }

  succeed(): void {
    this.#isRunning = false;
    this.#failures = 0;
  }

  fail(id: string, now: number, retryAfterMs = 0): void {
    this.#isRunning = false;
    const backOffMs = Math.min(PAUSE_MS_MAX, this.#pace.everyMs * 2 ** this.#failures++);
    this.#pausedUntil = now + Math.max(backOffMs, retryAfterMs);
    this.failed = [...this.failed.filter((each) => each !== id).slice(1 - FAILED_MAX), id];
  }

  /** Whether the lane has had nothing to do for so long that a new lane would behave in the same way. */
  isIdle(now: number): boolean {
    return !this.#isRunning && now > Math.max(this.#restedAt, this.#pausedUntil) + PAUSE_MS_MAX;
  }
}
