/**
 * Serves `GET /events`, a stream of server-sent events for web pages and programs. The `id:` of an event is a log
 * index.
 *
 * Guarantees:
 * - A client that reconnects to any member with its last index misses no change, or gets a `reload` event.
 * - A slow client is disconnected once its bounded queue is full.
 * - A quiet stream has heartbeats.
 * - A stream ends when the server closes, or when its client's credentials are revoked or its session ends.
 */

import { ReadableStream, type ReadableStreamDefaultController } from 'node:stream/web';
import type { Context } from 'hono';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { HttpModules } from '../modules.ts';
import type { RequestWork } from '../server/request-work.ts';
import { EventFeed } from './event-feed.ts';
import { MutingWatch } from './muting-watch.ts';

interface Client {
  /** Null until the stream has started. */
  controller: ReadableStreamDefaultController<Uint8Array> | null;
  readonly mayStay: () => boolean;
  readonly openedAtMs: number;
  /**
   * The index that the client last got from another member, as long as this member has not reached it. Otherwise null.
   */
  isAheadAt: number | null;
}

export class EventStreams {
  readonly #modules: Pick<HttpModules, 'clock' | 'counters' | 'node'>;
  readonly #clients = new Set<Client>();
  readonly #feed: EventFeed;
  readonly #muting: MutingWatch;

  constructor(modules: HttpModules, work: RequestWork) {
    this.#modules = modules;
    this.#feed = new EventFeed(modules, (event, index) => {
      // A session can end on any member, or by its age. A quiet stream notices that at its next heartbeat.
      this.closeRevoked();
      for (const client of this.#clients) this.#give(client, event, index);
    });
    this.#muting = new MutingWatch(modules, work, (changes) => this.#feed.add(changes));
  }

  open(c: Context<HttpEnv>): Response {
    const seen = seenIndexOf(c);
    if (seen === 'malformed') {
      return problem(c, 400, 'Last-Event-ID and after=… must be an event index (an integer)');
    }
    if (this.#clients.size >= HTTP_LIMITS.eventClients) {
      return problem(c, 503, `too many event stream clients (limit ${HTTP_LIMITS.eventClients})`);
    }
    c.header('Content-Type', 'text/event-stream');
    c.header('Cache-Control', 'no-store');
    c.header('X-Accel-Buffering', 'no');
    if (c.req.method === 'HEAD') return c.body(null, 200);
    return c.body(this.#stream(seen, c.get('mayStay')) as globalThis.ReadableStream);
  }

  /** Ends all streams. */
  close(): void {
    this.#feed.close();
    for (const client of this.#clients) this.#end(client);
    this.#muting.close();
  }

  /** Ends the streams of clients whose credentials have ended, or whose scopes have changed. */
  closeRevoked(): void {
    for (const client of this.#clients) if (!client.mayStay()) this.#end(client);
  }

  #stream(seen: number | null, mayStay: () => boolean): ReadableStream<Uint8Array> {
    const openedAtMs = this.#modules.clock.monotonicMs();
    const client: Client = { controller: null, mayStay, openedAtMs, isAheadAt: null };
    return new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          client.controller = controller;
          this.#begin(client, seen);
        },
        cancel: () => this.#end(client),
      },
      { highWaterMark: HTTP_LIMITS.eventBytesWaiting, size: ({ length }) => length },
    );
  }

  #begin(client: Client, seen: number | null): void {
    this.#feed.flush();
    this.#clients.add(client);
    this.#noteClients();
    this.#send(client, RETRY);
    if (seen === null) this.#send(client, this.#feed.present());
    else if (seen > this.#feed.index) client.isAheadAt = seen;
    else this.#send(client, this.#feed.since(seen));
  }

  #give(client: Client, event: Uint8Array, index: number): void {
    const { isAheadAt } = client;
    if (isAheadAt === null) return this.#send(client, event);
    if (index >= isAheadAt) {
      client.isAheadAt = null;
      return this.#send(client, this.#feed.since(isAheadAt));
    }
    const waitedMs = this.#modules.clock.monotonicMs() - client.openedAtMs;
    if (waitedMs < HTTP_LIMITS.heartbeatMs) return;
    client.isAheadAt = null;
    const why = `this member has applied entry ${index} and has not reached the requested entry ${isAheadAt}`;
    this.#send(client, this.#feed.reload(why));
  }

  /**
   * Queues an event for a client. If the queue is full, the client is disconnected; it can reconnect and resume from
   * its last index.
   */
  #send(client: Client, bytes: Uint8Array): void {
    const { controller } = client;
    if (controller === null || !this.#clients.has(client)) return;
    if ((controller.desiredSize ?? 0) > 0) return controller.enqueue(bytes);
    this.#modules.counters.connectionClosed('slow-event-reader');
    this.#end(client);
  }

  #end(client: Client): void {
    if (!this.#clients.delete(client)) return;
    this.#noteClients();
    try {
      client.controller?.close();
    } catch {
      // The client has already disconnected.
    }
  }

  #noteClients(): void {
    const { size } = this.#clients;
    this.#modules.counters.eventStreams(size);
    this.#feed.setHasClients(size > 0);
    this.#muting.setHasClients(size > 0);
  }
}

const RETRY = new TextEncoder().encode('retry: 2000\n\n');

/**
 * Returns the index from which the client wants to resume, or null for a new client. A browser sends `Last-Event-ID`
 * when it reconnects by itself. A web page that switches to another member cannot set that header, and uses `after`.
 */
function seenIndexOf(c: Context<HttpEnv>): number | null | 'malformed' {
  const text = c.req.query('after') ?? c.req.header('last-event-id') ?? '';
  if (text === '') return null;
  return /^\d{1,15}$/.test(text) ? Number(text) : 'malformed';
}
