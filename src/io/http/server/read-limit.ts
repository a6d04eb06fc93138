/**
 * Limits the number of concurrent reads. The others wait in a bounded queue.
 *
 * Promise: a read keeps its slot until its response was sent or its connection ended. While others
 * wait, a client that reads nothing loses its slot after {@link HTTP_LIMITS.readStallMs}, so
 * clients that do not read delay others by little more than that. One address never has all slots
 * nor, while others wait, the whole queue; a free slot goes to the address with the fewest reads
 * in progress.
 */

import type { MiddlewareHandler } from 'hono';
import type { Clock } from '../../ports/system.ts';
import { problem } from '../body/answers.ts';
import { networkOf } from './client-address.ts';
import type { Connections } from './connections.ts';
import type { Exchange } from './exchange.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { HttpEnv } from '../env.ts';

const LOOK_EVERY_MS = 100;

/** A read and its client: a network, or null for a proxy that names no client. */
interface Read {
  readonly exchange: Exchange;
  readonly client: string | null;
}

interface Waiter extends Read {
  readonly untilMs: number;
  readonly resolve: (hasPlace: boolean) => void;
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

  /** Middleware for routes with reads; requests that make changes are not limited. */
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

  /** Whether `read` has a slot; false when there is none within {@link HTTP_LIMITS.readWaitMs}. */
  #enter(read: Read): Promise<boolean> | boolean {
    const nowMs = this.#clock.monotonicMs();
    if (!this.#hasPlaceFor(read)) this.#cutStalled(nowMs, read);
    // Reads that wait for a slot of their own client do not delay others.
    const isNext = !this.#queue.some((waiter) => this.#hasPlaceFor(waiter));
    if (isNext && this.#hasPlaceFor(read)) return this.#take(read);
    if (this.#queue.length >= HTTP_LIMITS.readsWaiting && !this.#displace(read)) return false;
    return new Promise((resolve) => {
      this.#queue.push({ ...read, untilMs: nowMs + HTTP_LIMITS.readWaitMs, resolve });
      // The slot of a disconnected client in the queue becomes free.
      read.exchange.onEnd(() => this.#advance());
      this.#lookLater();
    });
  }

  #hasPlaceFor({ client }: Read): boolean {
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

  /** Ends the wait of the last read of the client that has most of the queue, if `read` has less of it. */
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

  /** The next read: the first one of the clients with the fewest reads in progress. */
  #next(): Waiter | undefined {
    let next: Waiter | undefined;
    let fewest = Infinity;
    for (const waiter of this.#queue) {
      if (!this.#hasPlaceFor(waiter)) continue;
      const count = countOf(waiter.client, this.#underWay);
      if (count >= fewest) continue;
      next = waiter;
      fewest = count;
    }
    return next;
  }

  /**
   * Frees the slot of the client that has read nothing for longest; a client at its own limit
   * frees one of its own.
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

/** Slots that one client may have; the rest is for others. */
export function readsOfOneClient(atOnce: number): number {
  return Math.max(1, Math.floor((atOnce * 3) / 4));
}

function countOf(client: string | null, reads: ReadonlySet<Read>): number {
  let count = 0;
  for (const read of reads) if (read.client === client) count++;
  return count;
}
