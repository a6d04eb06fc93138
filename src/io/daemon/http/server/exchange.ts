/**
 * The server's records of a connection and of an exchange, which is one request with its response.
 *
 * Every exchange ends exactly once: when its response is finished, or when its connection closes. Release a request's
 * resources through `Exchange.onEnd`, and not on Node's `close` event. Node does not emit that event for a pipelined
 * response that is still queued when the connection breaks.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  constants,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import { HTTP_LIMITS } from '../limits.ts';

/** One accepted socket, with any protocol. */
export class Connection {
  /** The TCP socket, even if TLS runs on top of it. */
  readonly raw: Socket;
  /** The key under which limits count this client. See `networkOf`. */
  readonly network: string;
  readonly isTrusted: boolean;
  /** True if the connection was admitted beyond the limits, so that it may carry only urgent requests. */
  readonly isReserved: boolean;
  readonly openedAtMs: number;
  /** Whether a TLS handshake is under way. */
  isHandshaking = false;
  /** Whether a request has begun on it. */
  hasSentRequest = false;
  /** The memory that the bodies of this connection's requests currently hold, in bytes. */
  heldBytes = 0;
  readonly exchanges = new Set<Exchange>();

  constructor(
    facts: Pick<Connection, 'raw' | 'network' | 'isTrusted' | 'isReserved' | 'openedAtMs'>,
  ) {
    this.raw = facts.raw;
    this.network = facts.network;
    this.isTrusted = facts.isTrusted;
    this.isReserved = facts.isReserved;
    this.openedAtMs = facts.openedAtMs;
  }

  /** True if the connection has at least one request in progress, and all its requests have arrived completely. */
  get isBeingServed(): boolean {
    return this.exchanges.size > 0 && [...this.exchanges].every(({ isArrived }) => isArrived);
  }

  /**
   * The number of bytes that the kernel has accepted. Node's `bytesWritten` counts a write as soon as it starts, so the
   * bytes still in the handle's queue are subtracted. Node's own timeouts use that queue in the same way.
   */
  get sentBytes(): number {
    const { _handle: handle } = this.raw as { readonly _handle?: Handle | null };
    return handle === undefined || handle === null
      ? this.raw.bytesWritten
      : handle.bytesWritten - handle.writeQueueSize;
  }
}

interface Handle {
  readonly bytesWritten: number;
  readonly writeQueueSize: number;
}

export type Incoming = IncomingMessage | Http2ServerRequest;
export type Outgoing = ServerResponse | Http2ServerResponse;

export class Exchange {
  readonly connection: Connection;
  readonly startedAtMs: number;
  /** How long the client may go without reading the response before the exchange is aborted. */
  stallMs: number = HTTP_LIMITS.writeStallMs;
  readonly #incoming: Incoming;
  readonly #outgoing: Outgoing;
  readonly #onEnd: (() => void)[] = [];
  #progressAtMs: number;
  #progressMark = 0;
  #isOver = false;

  constructor(connection: Connection, incoming: Incoming, outgoing: Outgoing, nowMs: number) {
    this.connection = connection;
    this.startedAtMs = nowMs;
    this.#incoming = incoming;
    this.#outgoing = outgoing;
    this.#progressAtMs = nowMs;
    connection.exchanges.add(this);
    outgoing.once('close', () => this.end());
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Whether the request has arrived completely. */
  get isArrived(): boolean {
    return this.#incoming.complete;
  }

  /** The HTTP/2 stream, or null for HTTP/1.1. */
  get stream(): ServerHttp2Stream | null {
    return 'stream' in this.#outgoing ? this.#outgoing.stream : null;
  }

  /** Runs `task` once when this exchange ends, or now if it is over. */
  onEnd(task: () => void): void {
    if (this.#isOver) task();
    else this.#onEnd.push(task);
  }

  /** Returns a signal that is aborted when this exchange ends, as when the client disconnects. */
  endSignal(): AbortSignal {
    const ended = new AbortController();
    this.onEnd(() => ended.abort());
    return ended.signal;
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.connection.exchanges.delete(this);
    for (const task of this.#onEnd.splice(0)) task();
  }

  /** Returns for how many milliseconds the client has made no progress in reading, although data is waiting for it. */
  stalledMs(nowMs: number): number {
    const { stream } = this;
    // HTTP/2 streams share a connection, so a stream's progress is measured by its own unsent bytes.
    const pending = stream === null ? this.#outgoing.writableLength : stream.writableLength;
    const mark = stream === null ? this.connection.sentBytes : pending;
    const moved = Math.abs(mark - this.#progressMark);
    if (pending === 0 || moved >= HTTP_LIMITS.progressBytes) {
      this.#progressAtMs = nowMs;
      this.#progressMark = mark;
    }
    return nowMs - this.#progressAtMs;
  }

  /** Ends only an HTTP/2 stream, not its connection. */
  cancelStream(): void {
    this.stream?.close(constants.NGHTTP2_CANCEL);
  }
}
