/**
 * Sends one HTTP request over a pooled or a new connection, and reports whether it was sent and what came back.
 *
 * Guarantees:
 * - `exchange` never rejects.
 * - The result is `not-sent` only if no byte of the request was sent.
 * - Once a status was read, the result is a response, even if an error came before or after it.
 * - If leadership must be confirmed, that happens after connecting. The first byte is written in the same turn of the
 *   event loop that checks the confirmation.
 * - If a pooled connection turns out to be closed before the first byte, another connection is used.
 */

import type { Cancellation } from '../ports/cancellation.ts';
import type { Confirmation } from '../ports/notifier.ts';
import type { Clock } from '../ports/system.ts';
import { connect, type Connection, type Route } from './connection.ts';
import { decompressed } from './content-coding.ts';
import { HttpClientError, problemOf } from './errors.ts';
import { headText, type Headers } from './head.ts';
import type { KeptConnections } from './kept-connections.ts';
import { Line, type LineUser } from './line.ts';
import { ResponseReader, type HttpResponse } from './response-reader.ts';

export interface HttpRequest {
  /** The user and password in the URL are not sent. A caller that needs them sets the `authorization` header. */
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Uint8Array | null;
}

export interface ExchangeOptions {
  readonly route: Route;
  /** The maximum size of the response body, both as read and as decompressed. */
  readonly bodyBytesMax: number;
  /**
   * How long to keep reading the response once its status is known. With Infinity, reading continues until the body
   * ends or the signal is aborted.
   */
  readonly restMsMax: number;
  /** Called after connecting, to confirm that this node still leads. Without it the request is always sent. */
  readonly confirm?: () => Promise<Confirmation>;
}

export interface ExchangeModules {
  readonly clock: Clock;
  /** The pool of idle connections. Without it, each request opens a new connection. */
  readonly connections?: KeptConnections<Line>;
}

export type Exchanged =
  | { readonly kind: 'response'; readonly response: HttpResponse }
  /** No byte of the request was sent. `connected` is true if a connection had been opened. */
  | { readonly kind: 'not-sent'; readonly connected: boolean; readonly problem: string }
  /** The request was sent, at least in part, and no status arrived. */
  | { readonly kind: 'no-response'; readonly problem: string }
  /** The request was sent, and the response is not HTTP. `text` is the start of the received bytes. */
  | { readonly kind: 'unreadable'; readonly text: string };

/**
 * The size of one write to the socket. Most requests fit into one. Leadership is checked again before each further
 * write, so that a process that was suspended does not complete an outdated request.
 */
const PIECE_BYTES = 64 * 1024;

/**
 * A connection that was used less than this time ago is assumed to be open: no receiver with keep-alive closes so soon.
 */
const RECENT_MS = 50;

const STALE = 'leadership was not confirmed shortly before it was to be sent';

/** Sends the request and reads its response. */
export async function exchange(
  request: HttpRequest,
  options: ExchangeOptions,
  modules: ExchangeModules,
  signal: Cancellation,
): Promise<Exchanged> {
  const { clock, connections } = modules;
  const receiver = receiverOf(request.url, options.route);
  let line: Line | undefined;
  try {
    if (signal.aborted) throw signal.reason as Error;
    while ((line = connections?.take(receiver)) !== undefined) {
      const exchanged = await exchangeOn(line, receiver, request, options, modules, signal);
      if (exchanged !== null) return exchanged;
    }
    line = new Line(await connect(request.url, options.route, { clock }, signal));
    const exchanged = await exchangeOn(line, receiver, request, options, modules, signal);
    return exchanged ?? notSent(true, new HttpClientError('closed before anything was sent'));
  } catch (error) {
    return notSent(line !== undefined, error);
  }
}

function notSent(connected: boolean, error: unknown): Exchanged {
  return { kind: 'not-sent', connected, problem: problemOf(error) };
}

/**
 * Returns the key under which a connection is pooled. Other TLS settings or another proxy need a separate connection.
 */
function receiverOf({ origin }: URL, route: Route): string {
  let key = routeKeys.get(route);
  if (key === undefined) routeKeys.set(route, (key = JSON.stringify([route.tls, route.proxy])));
  return `${origin} ${key}`;
}

const routeKeys = new WeakMap<Route, string>();

/**
 * Runs one exchange on `line`, then returns the connection to the pool or closes it. Resolves to null if the connection
 * was closed before anything was written. Rejects if nothing was written for any other reason.
 */
async function exchangeOn(
  line: Line,
  receiver: string,
  request: HttpRequest,
  options: ExchangeOptions,
  { clock, connections }: ExchangeModules,
  signal: Cancellation,
): Promise<Exchanged | null> {
  const { isReused } = line;
  const keeps = connections?.mayKeep(receiver) === true;
  let isKept = false;
  try {
    const pieces = piecesOf(request, line.connection, keeps);
    const current = new Exchange(line, request, options, clock);
    const exchanged = await current.run(pieces, signal);
    if (keeps && current.isComplete) {
      isKept = true;
      connections.keep(receiver, line);
    } else if (isReused || (exchanged !== null && exchanged.kind !== 'no-response')) {
      connections?.distrust(receiver);
    }
    if (exchanged?.kind !== 'response' || !exchanged.response.headers.has('content-encoding')) {
      return exchanged;
    }
    const response = await decompressed(exchanged.response, options.bodyBytesMax);
    return { kind: 'response', response };
  } finally {
    if (!isKept) line.close();
  }
}

type Pieces = readonly [Uint8Array, ...Uint8Array[]];

/**
 * Splits the request into writes of {@link PIECE_BYTES}. Only the first piece is copied, because a body may have a
 * hundred megabytes.
 */
function piecesOf(
  { url, method, headers, body }: HttpRequest,
  connection: Connection,
  keeps: boolean,
): Pieces {
  const target = connection.targetPrefix + url.pathname + url.search;
  const head = headText(`${method} ${target} HTTP/1.1`, {
    host: url.host,
    'accept-encoding': 'gzip',
    ...connection.proxyHeaders,
    ...headers,
    connection: keeps ? 'keep-alive' : 'close',
    ...(body === null ? {} : { 'content-length': String(body.length) }),
  });
  if (body === null) return [head];
  const room = Math.max(0, PIECE_BYTES - head.length);
  const rest: Uint8Array[] = [];
  for (let from = room; from < body.length; from += PIECE_BYTES) {
    rest.push(body.subarray(from, from + PIECE_BYTES));
  }
  return [Buffer.concat([head, body.subarray(0, room)]), ...rest];
}

class Exchange implements LineUser {
  readonly #line: Line;
  readonly #options: ExchangeOptions;
  readonly #clock: Clock;
  readonly #reader: ResponseReader;
  #cancelRest: (() => void) | null = null;
  #isOver = false;
  #hasBegun = false;
  #isWritten = false;
  #resolve: (result: Exchanged | null) => void = () => undefined;

  constructor(line: Line, { method }: HttpRequest, options: ExchangeOptions, clock: Clock) {
    this.#line = line;
    this.#options = options;
    this.#clock = clock;
    const { bodyBytesMax } = options;
    this.#reader = new ResponseReader({ hasBody: method !== 'HEAD', bodyBytesMax });
  }

  /** Whether the request was written completely, and the connection may carry another one. */
  get isComplete(): boolean {
    return this.#isWritten && this.#reader.mayContinue;
  }

  /**
   * Sends the request and reads the response. Resolves to null if the connection was closed before anything was
   * written. Rejects only if nothing was written.
   */
  async run(pieces: Pieces, signal: Cancellation): Promise<Exchanged | null> {
    let onAbort = (): void => undefined;
    const ended = new Promise<Exchanged | null>((resolve, reject) => {
      this.#resolve = resolve;
      onAbort = () => {
        if (this.#hasBegun) this.ended(problemOf(signal.reason));
        this.#isOver = true;
        reject(signal.reason);
      };
      this.#begin(pieces).catch(reject);
    });
    signal.addEventListener('abort', onAbort);
    try {
      return await ended;
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.#cancelRest?.();
      this.#line.release(this.#clock.monotonicMs());
    }
  }

  async #begin([bytes, ...rest]: Pieces): Promise<void> {
    // The receiver may have closed this pooled connection without this process having noticed yet. Let the event loop
    // poll the socket first.
    if (this.#clock.monotonicMs() - this.#line.usedAtMs > RECENT_MS)
      await nextTurn().then(nextTurn);
    const confirmation = (await this.#options.confirm?.()) ?? null;
    if (this.#isOver) return;
    if (!this.#line.isQuiet) {
      this.#resolve(null);
      return;
    }
    // There must be no `await` between this check and the write, or the confirmation could expire in between.
    if (confirmation?.isFresh() === false) throw new HttpClientError(STALE);
    this.#hasBegun = true;
    if (rest.length === 0) {
      this.#isWritten = true;
      this.#line.write(bytes);
      this.#line.listen(this);
      return;
    }
    const first = this.#write(bytes);
    this.#line.listen(this);
    await this.#writeRest(rest, first, confirmation);
  }

  async #writeRest(
    rest: readonly Uint8Array[],
    first: Promise<void>,
    confirmation: Confirmation | null,
  ): Promise<void> {
    let written = first;
    let leave = confirmation;
    for (const bytes of rest) {
      await written;
      // Read incoming bytes before the next write. The receiver may have responded early and reset the connection, and
      // a failed write would discard that response.
      await nextTurn();
      if (leave?.isFresh() === false) leave = (await this.#options.confirm?.()) ?? null;
      if (this.#isOver) return;
      if (leave?.isFresh() === false) {
        this.ended(STALE);
        return;
      }
      written = this.#write(bytes);
    }
    this.#isWritten = true;
  }

  /** Resolves when the operating system has accepted the bytes, or the write has failed. */
  #write(bytes: Uint8Array): Promise<void> {
    return new Promise((resolve) => {
      this.#line.write(bytes, resolve);
    });
  }

  received(bytes: Buffer): void {
    this.#reader.push(bytes);
    if (this.#reader.isDone) {
      this.ended('');
    } else if (this.#reader.hasStatus && this.#cancelRest === null) {
      const { restMsMax } = this.#options;
      this.#cancelRest =
        restMsMax === Infinity
          ? () => undefined
          : this.#clock.after(restMsMax, () => this.ended(''));
    }
  }

  ended(problem: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const reader = this.#reader;
    if (!reader.isDone) reader.end();
    const { response, isUnreadable, unreadText: text } = reader;
    if (response !== null) this.#resolve({ kind: 'response', response });
    else if (isUnreadable) this.#resolve({ kind: 'unreadable', text });
    else this.#resolve({ kind: 'no-response', problem });
  }
}

/** Waits for the next turn of the event loop, so that bytes that have already arrived are read. */
function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
