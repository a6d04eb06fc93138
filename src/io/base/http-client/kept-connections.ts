/**
 * A pool of idle keep-alive connections, by receiver.
 *
 * The pool holds at most {@link PER_RECEIVER_MAX} connections for one receiver and {@link TOTAL_MAX} in all. A
 * connection is not reused after {@link IDLE_MS_MAX}, by either the monotonic clock or the wall clock.
 *
 * If a receiver closes an idle connection sooner than that, its requests use new connections for a while. Otherwise a
 * close could coincide with a request, and nobody but the receiver would know whether the request was handled.
 */

import type { Clock } from '../ports/system.ts';

export interface KeptConnection {
  /** True if neither bytes nor a close have arrived since the last response. */
  readonly isQuiet: boolean;
  close(): void;
}

/**
 * How long a connection stays in the pool. Servers close idle connections after two seconds or more (gunicorn 2,
 * Node.js and Apache 5, nginx 75). In an alert storm the next request follows within milliseconds. At other times the
 * cost of a new connection does not matter.
 */
const IDLE_MS_MAX = 1_000;
/** Equal to the default number of concurrent requests to one integration. */
const PER_RECEIVER_MAX = 256;
const TOTAL_MAX = 1_024;
/** After a receiver has closed a connection early, each request to it opens a new connection for this long. */
const DISTRUST_MS = 10 * 60_000;
/** The maximum number of such receivers to remember. The oldest is forgotten first. */
const DISTRUSTED_MAX = 1_024;

interface Waiting<Connection> {
  readonly connection: Connection;
  readonly since: Instant;
}

/** A time by both clocks. The wall clock is needed because the monotonic clock stops while the machine is suspended. */
interface Instant {
  readonly monotonicMs: number;
  readonly now: number;
}

export class KeptConnections<Connection extends KeptConnection> {
  readonly #clock: Clock;
  /** The idle connections of each receiver, oldest first. */
  readonly #waiting = new Map<string, Waiting<Connection>[]>();
  #count = 0;
  /**
   * The receivers that closed a connection early, each with the monotonic time until which no connection to it is
   * pooled.
   */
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

  /** Removes an open connection to this receiver from the pool and returns it. Returns undefined if there is none. */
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

  /** Adds a connection to the pool after its response was read completely. Closes it instead if it cannot be pooled. */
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

  /**
   * Stops pooling connections to this receiver for {@link DISTRUST_MS}, because it closed one early or does not allow
   * keep-alive.
   */
  distrust(receiver: string): void {
    this.#distrusted.delete(receiver);
    this.#distrusted.set(receiver, this.#clock.monotonicMs() + DISTRUST_MS);
    if (this.#distrusted.size <= DISTRUSTED_MAX) return;
    for (const [first] of this.#distrusted) {
      this.#distrusted.delete(first);
      return;
    }
  }

  /** Closes all idle connections, and pools none from now on. */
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

  /** Closes the connections that have been idle for too long. They are at the start of each receiver's list. */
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
