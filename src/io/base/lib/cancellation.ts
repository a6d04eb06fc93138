/**
 * Cancels an attempt to send a notification. Unlike an `AbortController`, it can follow a parent, and detach from that
 * parent again. So a storm of attempts leaves nothing behind in a long-lived parent.
 *
 * Listeners are called in the order in which they were added, each at most once.
 */

import type { Cancellation } from '../ports/cancellation.ts';

export class Canceller implements Cancellation {
  aborted = false;
  reason: unknown = undefined;
  /** The list is short: one listener for each operation of the attempt that is waiting. */
  #listeners: readonly (() => void)[] = [];
  readonly #parent: Cancellation | undefined;
  readonly #follow = (): void => this.abort(this.#parent?.reason);

  /** The new canceller is also aborted when `parent` is, until {@link release} is called. */
  constructor(parent?: Cancellation) {
    this.#parent = parent;
    if (parent?.aborted === true) this.#follow();
    else parent?.addEventListener('abort', this.#follow);
  }

  /**
   * Notifies the listeners. Only the first call has an effect. The default reason is the same as for an
   * `AbortController`.
   */
  abort(reason: unknown = new DOMException('This operation was aborted', 'AbortError')): void {
    if (this.aborted) return;
    this.aborted = true;
    this.reason = reason;
    for (const listener of this.#listeners) {
      // One listener may remove another.
      if (this.#listeners.includes(listener)) listener();
    }
  }

  /** Detaches from the parent. Call it when the work has ended, or a long-lived parent keeps this object in memory. */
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
