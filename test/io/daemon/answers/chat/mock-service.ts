/** What the mocks of Slack and Telegram share: a JSON server on loopback, a ledger of its calls, and rate limits. */

import { EventEmitter } from 'node:events';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import { listenOnNewPort } from '../../../../support/listen.ts';

export type Json = Readonly<Record<string, unknown>>;

export interface Call {
  /** The last segment of the path. */
  readonly method: string;
  readonly path: string;
  readonly authorization: string | undefined;
  readonly body: Json;
}

export interface MockResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: Json;
}

export interface MockOptions {
  /** A certificate and its key, to serve HTTPS. */
  readonly tls?: { readonly cert: string; readonly key: string };
}

export abstract class MockService {
  /** Every request, in the order of arrival. */
  readonly calls: Call[] = [];
  /** How many requests were refused because of a rate limit. */
  limitedCount = 0;
  /** The scheme, host and port. */
  origin = '';
  /** If this returns a response, the mock sends it and does nothing else. */
  intercept: (call: Call) => MockResponse | undefined = () => undefined;
  readonly server: http.Server;
  readonly #changes = new EventEmitter().setMaxListeners(0);
  readonly #callTimes = new Map<string, readonly number[]>();

  constructor({ tls }: MockOptions = {}) {
    this.server = tls === undefined ? http.createServer() : https.createServer(tls);
    this.server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      this.#serve(request, response).catch(() => response.destroy());
    });
  }

  async start(): Promise<this> {
    const scheme = this.server instanceof https.Server ? 'https' : 'http';
    this.origin = `${scheme}://127.0.0.1:${await listenOnNewPort(this.server)}`;
    return this;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  callsOf(method: string): readonly Call[] {
    return this.calls.filter((call) => call.method === method);
  }

  /** Resolves to the first truthy result of `find`, which is called now and after each change in the mock. */
  until<T>(find: () => T | undefined | false): Promise<T> {
    return new Promise((resolve) => {
      const look = (): void => {
        const found = find();
        if (!found) return;
        this.#changes.off('change', look);
        resolve(found);
      };
      this.#changes.on('change', look);
      look();
    });
  }

  protected abstract respond(
    call: Call,
    response: ServerResponse,
  ): MockResponse | Promise<MockResponse>;

  protected noteChange(): void {
    this.#changes.emit('change');
  }

  /** Counts a call, and returns 0. If the last minute already has `perMinute` calls, returns the seconds to wait. */
  protected secondsToWait(key: string, perMinute: number): number {
    const now = Date.now();
    const times = (this.#callTimes.get(key) ?? []).filter((at) => now - at < 60_000);
    if (times.length < perMinute) {
      this.#callTimes.set(key, [...times, now]);
      return 0;
    }
    this.limitedCount += 1;
    return Math.ceil(((times[0] ?? now) + 60_000 - now) / 1_000);
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const text = Buffer.concat((await request.toArray()) as Buffer[]).toString();
    const path = request.url ?? '';
    const call = {
      method: path.slice(path.lastIndexOf('/') + 1),
      path,
      authorization: request.headers.authorization,
      body: JSON.parse(text || '{}') as Json,
    };
    this.calls.push(call);
    const pending = this.intercept(call) ?? this.respond(call, response);
    this.noteChange();
    const { body, headers, status = 200 } = await pending;
    response.writeHead(status, { 'content-type': 'application/json', ...headers });
    response.end(JSON.stringify(body));
  }
}
