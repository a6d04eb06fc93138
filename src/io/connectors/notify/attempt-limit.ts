/**
 * The timeout of an attempt to notify over HTTP. Without one, a hanging receiver would block its group for ever.
 *
 * If the integration has a `timeout`, it limits all requests of the attempt together, as in Alertmanager. Otherwise
 * each request has its own timeout, which starts once the connection is open. That timeout is longer for a receiver
 * that has exceeded it before, so that a slow receiver does not get endless duplicates.
 */

import { HttpClientError } from '#base/http-client/errors.ts';
import type { Canceller } from '#base/lib/cancellation.ts';
import { AdaptiveTimeout } from '#base/lib/net/adaptive-timeout.ts';
import type { Delivery } from '#base/ports/notifier.ts';
import type { Clock } from '#base/ports/system.ts';

const ANSWER_MS_MAX = 10_000;

const timeout = new AdaptiveTimeout({ longMs: 120_000, remembersMs: 24 * 60 * 60_000 });

type Confirm = Delivery['confirm'];

export class AttemptLimit {
  readonly #timeoutMs: number;
  readonly #integration: string;
  readonly #clock: Clock;
  readonly #ends: Canceller;
  #cancel: (() => void) | null = null;

  /**
   * The timeout starts at once, so that it covers reading files and fetching a token. `timeoutMs` is 0 if no `timeout`
   * is configured.
   */
  constructor(timeoutMs: number, integration: string, clock: Clock, ends: Canceller) {
    this.#timeoutMs = timeoutMs;
    this.#integration = integration;
    this.#clock = clock;
    this.#ends = ends;
    this.#start();
  }

  /** Runs one request under the timeout. `request` calls the `confirm` that it is given once its connection is open. */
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
