/**
 * Limits the resources of all requests together: the memory for their bodies, and their time on the event loop.
 *
 * Each connection may always hold a small amount of body memory, so a push of the usual size is never rejected because
 * of other clients. Beyond that, all bodies share {@link HTTP_LIMITS.bytesInFlight}.
 *
 * Work on requests blocks the event loop for at most {@link HTTP_LIMITS.turnMs} plus one piece of work. Small bodies go
 * first, so that they do not wait behind large ones.
 */

import { setImmediate as nextTurn } from 'node:timers';
import { setImmediate } from 'node:timers/promises';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { HttpCounters } from '../counters.ts';
import { HTTP_LIMITS, type LimitName } from '../limits.ts';
import type { Exchange } from './exchange.ts';

export class RequestWork {
  /** These three limits come from {@link HTTP_LIMITS}, scaled down in a process with little memory. */
  readonly bodyBytesMax: number;
  readonly bytesInFlightMax: number;
  readonly sharedChunksMax: number;
  readonly #counters: Pick<HttpCounters, 'bytesInFlight' | 'overLimit'>;
  readonly #waiting: Turn[] = [];
  #isRunning = false;
  /** The time spent on work that ran immediately, in the current turn of the event loop. */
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

  /** Counts a request, or a part of one, that was rejected or truncated because of a limit. */
  over(limit: LimitName): void {
    this.#counters.overLimit(limit);
  }

  /** Returns the memory account of one request. Its memory is released when the exchange ends. */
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
        // An exchange that has ended gets no more memory, because nothing would release it.
        if (exchange.isOver) return false;
        change(more);
        return shared() === 0 || this.#heldBytes <= this.bytesInFlightMax;
      },
    };
  }

  /**
   * Runs `work` at once if the event loop has time left, and otherwise queues it. `size` is the size of the whole
   * request, and smaller requests go first.
   */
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

  /**
   * Runs a generator to its end in short slices, and resolves to its result. `size` is as in {@link turn}; without it,
   * the work has the lowest priority.
   */
  async steps<Result>(task: Interruptible<Result>, size = Infinity): Promise<Result> {
    for (;;) {
      const step = await this.turn(size, () => {
        const isOver = pieceOfWork();
        for (;;) {
          const next = task.next();
          if (next.done === true || isOver()) return next;
        }
      });
      if (step.done === true) return step.value;
    }
  }

  /**
   * Runs work immediately and records its duration. When nothing is queued and little time has been used, waiting for
   * another turn would only delay the response.
   */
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
        // Give the request whose work has just finished the chance to queue its next piece.
        await Promise.resolve();
      } while (this.#waiting.length > 0 && performance.now() - startedAt < HTTP_LIMITS.turnMs);
    }
    this.#isRunning = false;
  }

  /**
   * Removes and returns the queued work with the smallest size, oldest first. A linear search is enough, because the
   * queue is no longer than the number of connections.
   */
  #smallest(): Turn | undefined {
    let best = 0;
    for (let i = 1; i < this.#waiting.length; i++) {
      if ((this.#waiting[i]?.size ?? 0) < (this.#waiting[best]?.size ?? 0)) best = i;
    }
    return this.#waiting.splice(best, 1)[0];
  }
}

/** Starts a time slice, and returns a function that says whether the slice is used up. */
export function pieceOfWork(): () => boolean {
  const endMs = performance.now() + HTTP_LIMITS.pieceMs;
  return () => performance.now() >= endMs;
}

interface Turn {
  readonly size: number;
  readonly run: () => void;
}

export interface Holding {
  /**
   * Charges more bytes to the request. Returns false if that exceeds the limit, and the caller must then reject the
   * request.
   */
  readonly take: (bytes: number) => boolean;
}
