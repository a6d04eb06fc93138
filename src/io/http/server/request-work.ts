/**
 * Limits of all requests together: the bytes of their bodies, and their turns on the event loop.
 *
 * Promise: bodies in progress never use more than {@link HTTP_LIMITS.bytesInFlight}, in addition to
 * a small share for each connection, so that a push of the usual size is never refused because of
 * others. Reading bodies never blocks the event loop for longer than one part and {@link
 * HTTP_LIMITS.turnMs}; small bodies go first, so that they do not wait for large ones.
 */

import { setImmediate as nextTurn } from 'node:timers';
import { setImmediate } from 'node:timers/promises';
import type { Steps } from '../../../projections/store/steps.ts';
import type { HttpCounters } from '../counters.ts';
import type { Exchange } from './exchange.ts';
import { HTTP_LIMITS, type LimitName } from '../limits.ts';

export class RequestWork {
  /** Those of {@link HTTP_LIMITS}, or less in a process with little memory. */
  readonly bodyBytesMax: number;
  readonly bytesInFlightMax: number;
  readonly sharedChunksMax: number;
  readonly #counters: Pick<HttpCounters, 'bytesInFlight' | 'overLimit'>;
  readonly #waiting: Turn[] = [];
  #isRunning = false;
  /** Work that ran without waiting since the event loop last ran other tasks. */
  #spentMs = 0;
  #heldBytes = 0;

  constructor(
    counters: Pick<HttpCounters, 'bytesInFlight' | 'overLimit'>,
    bodyBytesMax = Infinity,
  ) {
    this.#counters = counters;
    this.bodyBytesMax = Math.min(HTTP_LIMITS.bodyBytes, bodyBytesMax);
    const part = this.bodyBytesMax / HTTP_LIMITS.bodyBytes;
    this.bytesInFlightMax = Math.ceil(HTTP_LIMITS.bytesInFlight * part);
    this.sharedChunksMax = Math.ceil(HTTP_LIMITS.sharedChunks * part);
  }

  /** Counts a request, or a part of one, that was refused because of a limit. */
  over(limit: LimitName): void {
    this.#counters.overLimit(limit);
  }

  /** The memory of one request, until its answer was sent. */
  holding(exchange: Exchange): Holding {
    const { connection } = exchange;
    let bytes = 0;
    const shared = (): number => Math.max(0, connection.heldBytes - HTTP_LIMITS.bytesOfEach);
    const change = (by: number): void => {
      const before = shared();
      bytes += by;
      connection.heldBytes += by;
      const more = shared() - before;
      if (more === 0) return;
      this.#heldBytes += more;
      this.#counters.bytesInFlight(this.#heldBytes);
    };
    exchange.onEnd(() => change(-bytes));
    return {
      take: (more) => {
        // A disconnected client gets no memory, because nothing would release it.
        if (exchange.isOver) return false;
        change(more);
        return shared() === 0 || this.#heldBytes <= this.bytesInFlightMax;
      },
    };
  }

  /** Runs a piece of work when it is its turn; `size` is that of the whole, small ones go first. */
  async turn<T>(size: number, work: () => T): Promise<T> {
    if (!this.#isRunning && this.#spentMs < HTTP_LIMITS.turnMs) return this.#atOnce(work);
    return new Promise((resolve, reject) => {
      const run = (): void => {
        try {
          resolve(work());
        } catch (error) {
          reject(error);
        }
      };
      this.#waiting.push({ run, size });
      if (!this.#isRunning) void this.#run();
    });
  }

  /** Does long work in pieces, each in its turn. */
  async steps<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      const step = await this.turn(Infinity, () => {
        const isOver = pieceOfWork();
        for (;;) {
          const next = steps.next();
          if (next.done === true || isOver()) return next;
        }
      });
      if (step.done === true) return step.value;
    }
  }

  /** No other work waits, and little was done, so a separate turn would only delay the answer. */
  #atOnce<T>(work: () => T): T {
    if (this.#spentMs === 0) nextTurn(() => (this.#spentMs = 0));
    const startedAt = performance.now();
    try {
      return work();
    } finally {
      this.#spentMs += performance.now() - startedAt;
    }
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#waiting.length > 0) {
      await setImmediate();
      const startedAt = performance.now();
      do {
        this.#smallest()?.run();
        // The request whose part has ended asks for its next one here.
        await Promise.resolve();
      } while (this.#waiting.length > 0 && performance.now() - startedAt < HTTP_LIMITS.turnMs);
    }
    this.#isRunning = false;
  }

  /** The first of the smallest. There are no more of them than connections. */
  #smallest(): Turn | undefined {
    let best = 0;
    for (let i = 1; i < this.#waiting.length; i++) {
      if ((this.#waiting[i]?.size ?? 0) < (this.#waiting[best]?.size ?? 0)) best = i;
    }
    return this.#waiting.splice(best, 1)[0];
  }
}

/** Begins a piece of work; the result says whether it has taken as long as one may. */
export function pieceOfWork(): () => boolean {
  const endMs = performance.now() + HTTP_LIMITS.pieceMs;
  return () => performance.now() >= endMs;
}

interface Turn {
  readonly size: number;
  readonly run: () => void;
}

export interface Holding {
  /** Whether that many more bytes may be held; if not, the request ends with an answer. */
  readonly take: (bytes: number) => boolean;
}
