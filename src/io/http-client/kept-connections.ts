/**
 * Connections that have carried an answer and wait for the next request to the same receiver.
 *
 * Promise: at most {@link PER_RECEIVER_MAX} for a receiver and {@link TOTAL_MAX} in all, none for longer than
 * {@link IDLE_MS_MAX}, by the monotonic clock and by the wall clock. Requests to a receiver that
 * closes them earlier use new connections for a while: when a connection closes during a request
 * there is no response, and only the receiver knows whether it handled the request.
 */

import type { Clock } from '../ports/system.ts';

export interface KeptConnection {
  /** Whether nothing was received since the last response, neither bytes nor an end. */
  readonly isQuiet: boolean;
  close(): void;
}

/**
 * Servers close idle connections after two seconds or more (gunicorn 2, Node.js and Apache 5, nginx 75). In a storm
 * the next request follows within milliseconds, and without one a new connection costs nothing that matters.
 */
const IDLE_MS_MAX = 1_000;
/** The default number of concurrent requests to one integration. */
const PER_RECEIVER_MAX = 256;
const TOTAL_MAX = 1_024;
/** How long a receiver that has closed a connection early gets a new one for each request. */
const DISTRUST_MS = 10 * 60_000;
/** The most receivers to remember that close connections early; the oldest are forgotten first. */
const DISTRUSTED_MAX = 1_024;

interface Waiting<Connection> {
  readonly connection: Connection;
  readonly since: Instant;
}

/** By both clocks: the monotonic one stops while the machine is suspended. */
interface Instant {
  readonly monotonicMs: number;
  readonly now: number;
}

export class KeptConnections<Connection extends KeptConnection> {
  readonly #clock: Clock;
  /** By receiver, the latest last. */
  readonly #waiting = new Map<string, Waiting<Connection>[]>();
  #count = 0;
  /** Until when, in monotonic milliseconds. */
  readonly #distrusted = new Map<string, number>();
  #cancelSweep: (() => void) | null = null;
  #isClosed = false;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** The number of idle connections. */
  get count(): number {
    return this.#count;
  }

  /** Whether the receiver may be asked to keep a connection open. */
  mayKeep(receiver: string): boolean {
    const until = this.#distrusted.get(receiver);
    if (until === undefined) return !this.#isClosed;
    if (this.#clock.monotonicMs() < until) return false;
    this.#distrusted.delete(receiver);
    return !this.#isClosed;
  }

  /** A kept connection to this receiver that is still open; undefined without one. */
  take(receiver: string): Connection | undefined {
    const waiting = this.#waiting.get(receiver);
    for (let last = waiting?.pop(); last !== undefined; last = waiting?.pop()) {
      this.#count--;
      if (waiting?.length === 0) this.#waiting.delete(receiver);
      if (this.#isUsable(receiver, last)) return last.connection;
      last.connection.close();
    }
    return undefined;
  }

  /**
   * Keeps a connection whose response was read completely, or closes it when the limit is reached.
   */
  keep(receiver: string, connection: Connection): void {
    const waiting = this.#waiting.get(receiver) ?? [];
    const isFull = waiting.length >= PER_RECEIVER_MAX || this.#count >= TOTAL_MAX;
    if (isFull || !connection.isQuiet || !this.mayKeep(receiver)) {
      connection.close();
      return;
    }
    waiting.push({ connection, since: this.#instant() });
    this.#waiting.set(receiver, waiting);
    this.#count++;
    this.#cancelSweep ??= this.#clock.after(IDLE_MS_MAX, () => this.#sweep());
  }

  /** Notes that the receiver has closed a kept connection, or does not allow kept connections. */
  distrust(receiver: string): void {
    this.#distrusted.delete(receiver);
    this.#distrusted.set(receiver, this.#clock.monotonicMs() + DISTRUST_MS);
    if (this.#distrusted.size <= DISTRUSTED_MAX) return;
    for (const [first] of this.#distrusted) {
      this.#distrusted.delete(first);
      return;
    }
  }

  /** Closes all, and keeps none from now on. */
  close(): void {
    this.#isClosed = true;
    this.#cancelSweep?.();
    for (const waiting of this.#waiting.values()) {
      for (const { connection } of waiting) connection.close();
    }
    this.#waiting.clear();
    this.#count = 0;
  }

  #isUsable(receiver: string, { connection, since }: Waiting<Connection>): boolean {
    if (ageMs(since, this.#instant()) >= IDLE_MS_MAX) return false;
    if (!connection.isQuiet) this.distrust(receiver);
    return connection.isQuiet;
  }

  /** Closes connections that were idle for too long; they are the first of their receiver. */
  #sweep(): void {
    this.#cancelSweep = null;
    const now = this.#instant();
    for (const [receiver, waiting] of this.#waiting) {
      const fresh = waiting.findIndex(({ since }) => ageMs(since, now) < IDLE_MS_MAX);
      const old = waiting.splice(0, fresh < 0 ? waiting.length : fresh);
      for (const { connection } of old) {
        if (!connection.isQuiet) this.distrust(receiver);
        connection.close();
      }
      this.#count -= old.length;
      if (waiting.length === 0) this.#waiting.delete(receiver);
    }
    if (this.#count > 0) {
      this.#cancelSweep = this.#clock.after(IDLE_MS_MAX / 2, () => this.#sweep());
    }
  }

  #instant(): Instant {
    return { monotonicMs: this.#clock.monotonicMs(), now: this.#clock.now() };
  }
}

function ageMs(since: Instant, now: Instant): number {
  return Math.max(now.monotonicMs - since.monotonicMs, now.now - since.now);
}
