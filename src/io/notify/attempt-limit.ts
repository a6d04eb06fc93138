/**
 * The time limit of an attempt over HTTP: an attempt must end, or its group waits for ever.
 *
 * Promise: a `timeout` of the receiver limits all requests of the attempt together, as in
 * Alertmanager. Without one, each answer has its own limit, which begins once the connection is open
 * and is longer for a receiver that has exceeded it: a slow one must not get copies without end.
 */

import type { Canceller } from '../lib/cancellation.ts';
import { HttpClientError } from '../http-client/errors.ts';
import { AdaptiveTimeout } from '../lib/net/adaptive-timeout.ts';
import type { Delivery } from '../ports/notifier.ts';
import type { Clock } from '../ports/system.ts';

const ANSWER_MS_MAX = 10_000;

const timeout = new AdaptiveTimeout({ longMs: 120_000, remembersMs: 24 * 60 * 60_000 });

type Confirm = Delivery['confirm'];

export class AttemptLimit {
  readonly #timeoutMs: number;
  readonly #integration: string;
  readonly #clock: Clock;
  readonly #ends: Canceller;
  #cancel: (() => void) | null = null;

  /** Starts at once, for the files and the token. `timeoutMs` is 0 without a `timeout`. */
  constructor(timeoutMs: number, integration: string, clock: Clock, ends: Canceller) {
    this.#timeoutMs = timeoutMs;
    this.#integration = integration;
    this.#clock = clock;
    this.#ends = ends;
    this.#start();
  }

  /** Limits one request, which calls `confirm` when its connection is open. */
  async during<T>(confirm: Confirm, request: (confirm: Confirm) => Promise<T>): Promise<T> {
    if (this.#timeoutMs > 0) {
      this.#start();
      return request(confirm);
    }
    try {
      return await request(() => {
        this.#start();
        return confirm();
      });
    } finally {
      this.stop();
    }
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
  }

  #start(): void {
    const onLate = (limitMs: number): void =>
      this.#ends.abort(new HttpClientError(`no answer within ${limitMs} ms`));
    this.#cancel ??=
      this.#timeoutMs > 0
        ? this.#clock.after(this.#timeoutMs, () => onLate(this.#timeoutMs))
        : timeout.start(this.#integration, ANSWER_MS_MAX, this.#clock, onLate);
  }
}
