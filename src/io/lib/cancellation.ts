/**
 * Ends an attempt early: the part of `AbortSignal` and `AbortController` that attempts use.
 *
 * In Node.js 20 each `AbortSignal` has a hidden class of its own, so it takes microseconds to create one, and every
 * function that reads one misses its inline caches. An attempt needs three.
 *
 * Promise: each listener is called once at most, in the order in which they were added.
 */

import type { Cancellation } from '../ports/cancellation.ts';

export class Canceller implements Cancellation {
  aborted = false;
  reason: unknown = undefined;
  /** One for each step of the attempt that waits. */
  #listeners: readonly (() => void)[] = [];
  readonly #parent: Cancellation | undefined;
  readonly #follow = (): void => this.abort(this.#parent?.reason);

  /** It is also aborted with `parent`, until {@link release}. */
  constructor(parent?: Cancellation) {
    this.#parent = parent;
    if (parent?.aborted === true) this.#follow();
    else parent?.addEventListener('abort', this.#follow);
  }

  /** Only the first call counts. Without a reason it has that of an `AbortController`. */
  abort(reason: unknown = new DOMException('This operation was aborted', 'AbortError')): void {
    if (this.aborted) return;
    this.aborted = true;
    this.reason = reason;
    for (const listener of this.#listeners) {
      // One listener may remove another.
      if (this.#listeners.includes(listener)) listener();
    }
  }

  /** Called when the work has ended, so that a parent with a longer life does not keep it. */
  release(): void {
    this.#parent?.removeEventListener('abort', this.#follow);
  }

  addEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners = [...this.#listeners, listener];
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners = this.#listeners.filter((each) => each !== listener);
  }
}
