/**
 * Limits the number of concurrent reads. Further reads wait in a bounded queue.
 *
 * A read holds its slot until its response is sent or its connection closes. While others are waiting, a client that
 * stops reading loses its slot after {@link HTTP_LIMITS.readStallMs}, so such clients cannot delay others for much
 * longer than that.
 *
 * One address can never hold all slots, or keep others out of the queue. A free slot goes to the address with the
 * fewest reads in progress.
 */

import type { MiddlewareHandler } from 'hono';
import type { Clock } from '#base/ports/system.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { networkOf } from './client-address.ts';
import type { Connections } from './connections.ts';
import type { Exchange } from './exchange.ts';

const LOOK_EVERY_MS = 100;

/** One read request. `client` is its network, or null if it comes from a trusted proxy that names no client. */
interface Read {
  readonly exchange: Exchange;
  readonly client: string | null;
}

interface Waiter extends Read {
  readonly untilMs: number;
  readonly resolve: (hasSlot: boolean) => void;
}

export class ReadLimit {
  readonly #atOnce: number;
  readonly #ofOneClient: number;
  readonly #clock: Pick<Clock, 'monotonicMs' | 'after'>;
  readonly #connections: Pick<Connections, 'cut'>;
  readonly #underWay = new Set<Read>();
  #queue: Waiter[] = [];
  #isLooking = false;

  constructor(
    atOnce: number,
    clock: Pick<Clock, 'monotonicMs' | 'after'>,
    connections: Pick<Connections, 'cut'>,
  ) {
    this.#atOnce = atOnce;
    this.#ofOneClient = readsOfOneClient(atOnce);
    this.#clock = clock;
    this.#connections = connections;
  }

  /** Middleware that limits GET and HEAD requests. Other methods are not limited. */
  readonly limit: MiddlewareHandler<HttpEnv> = async (c, next) => {
    if (c.req.method !== 'GET' && c.req.method !== 'HEAD') return next();
    const exchange = c.get('exchange');
    const network = networkOf(c.get('clientAddress'));
    const { connection } = exchange;
    const isProxy = connection.isTrusted && network === connection.network;
    if (await this.#enter({ exchange, client: isProxy ? null : network })) return next();
    c.get('work').over('concurrent-reads');
    c.header('Retry-After', '1');
    const message = `Limit of concurrent GET requests reached (${this.#atOnce}), try again later.`;
    return problem(c, 503, message);
  };

  /**
   * Acquires a slot for `read`. The result is false if the queue is full, or if no slot becomes free within {@link
   * HTTP_LIMITS.readWaitMs}.
   */
  #enter(read: Read): Promise<boolean> | boolean {
    const nowMs = this.#clock.monotonicMs();
    if (!this.#hasSlotFor(read)) this.#cutStalled(nowMs, read);
    // A read may overtake waiting reads that are blocked only by the limit of their own client.
    const isNext = !this.#queue.some((waiter) => this.#hasSlotFor(waiter));
    if (isNext && this.#hasSlotFor(read)) return this.#take(read);
    if (this.#queue.length >= HTTP_LIMITS.readsWaiting && !this.#displace(read)) return false;
    return new Promise((resolve) => {
      this.#queue.push({ ...read, untilMs: nowMs + HTTP_LIMITS.readWaitMs, resolve });
      // If the client disconnects while it waits, remove it from the queue.
      read.exchange.onEnd(() => this.#advance());
      this.#lookLater();
    });
  }

  #hasSlotFor({ client }: Read): boolean {
    if (this.#underWay.size >= this.#atOnce) return false;
    return client === null || countOf(client, this.#underWay) < this.#ofOneClient;
  }

  #take(read: Read): true {
    this.#underWay.add(read);
    read.exchange.onEnd(() => {
      this.#underWay.delete(read);
      this.#advance();
    });
    return true;
  }

  /**
   * Tries to free a position in a full queue, by rejecting the newest read of the client that has the most waiting.
   * Returns false if the new read's client has nearly as many waiting.
   */
  #displace({ client }: Read): boolean {
    const waiting = new Map<string | null, number>();
    for (const each of this.#queue) waiting.set(each.client, (waiting.get(each.client) ?? 0) + 1);
    const [[most, count] = [client, 0]] = [...waiting].toSorted(([, a], [, b]) => b - a);
    if (count <= (waiting.get(client) ?? 0) + 1) return false;
    const [last] = this.#queue.splice(
      this.#queue.findLastIndex((each) => each.client === most),
      1,
    );
    last?.resolve(false);
    return true;
  }

  #advance(): void {
    const nowMs = this.#clock.monotonicMs();
    const queue = this.#queue;
    this.#queue = [];
    for (const waiter of queue) {
      if (waiter.exchange.isOver || nowMs >= waiter.untilMs) waiter.resolve(false);
      else this.#queue.push(waiter);
    }
    for (let next = this.#next(); next !== undefined; next = this.#next()) {
      this.#queue.splice(this.#queue.indexOf(next), 1);
      next.resolve(this.#take(next));
    }
  }

  /** Returns the read that gets the next slot: the oldest one among the clients with the fewest reads in progress. */
  #next(): Waiter | undefined {
    let next: Waiter | undefined;
    let fewest = Infinity;
    for (const waiter of this.#queue) {
      if (!this.#hasSlotFor(waiter)) continue;
      const count = countOf(waiter.client, this.#underWay);
      if (count >= fewest) continue;
      next = waiter;
      fewest = count;
    }
    return next;
  }

  /**
   * Aborts the read whose client has stalled longest, if that is at least `readStallMs`. If the waiting client is at
   * its own limit, only its own reads are considered.
   */
  #cutStalled(nowMs: number, { client }: Read): void {
    const isOwn = client !== null && countOf(client, this.#underWay) >= this.#ofOneClient;
    let longest: Exchange | null = null;
    let longestMs: number = HTTP_LIMITS.readStallMs;
    for (const read of this.#underWay) {
      const stalledMs = read.exchange.stalledMs(nowMs);
      if (stalledMs < longestMs || (isOwn && read.client !== client)) continue;
      longest = read.exchange;
      longestMs = stalledMs;
    }
    if (longest !== null) this.#connections.cut(longest, 'reader-for-room');
  }

  #lookLater(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#clock.after(LOOK_EVERY_MS, () => {
      this.#isLooking = false;
      for (const waiter of this.#queue) this.#cutStalled(this.#clock.monotonicMs(), waiter);
      this.#advance();
      if (this.#queue.length > 0) this.#lookLater();
    });
  }
}

/** Returns how many of the slots one client may hold. The rest stay available for other clients. */
export function readsOfOneClient(atOnce: number): number {
  return Math.max(1, Math.floor((atOnce * 3) / 4));
}

function countOf(client: string | null, reads: ReadonlySet<Read>): number {
  let count = 0;
  for (const read of reads) if (read.client === client) count++;
  return count;
}
