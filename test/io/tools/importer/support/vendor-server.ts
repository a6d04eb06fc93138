/** Serves the mock of a vendor on a loopback port. It imports nothing from src. */

import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { listenOnNewPort } from '../../../../support/listen.ts';
import type { WebCertificate } from '../../../../support/web-certificates.ts';

export interface MockRequest {
  readonly method: string;
  /** Still percent-encoded. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** The names are in lower case. */
  readonly headers: IncomingHttpHeaders;
  /** The server's own address, for links to next pages. */
  readonly origin: string;
}

export interface MockAnswer {
  readonly status: number;
  /** A string or a buffer is sent as it is, and anything else as JSON. */
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /** `reset` closes the connection without an answer, `cut` closes it half way through the body, and `hang` never answers. */
  readonly fault?: 'reset' | 'cut' | 'hang';
}

export type Mock = (request: MockRequest) => MockAnswer | Promise<MockAnswer>;

export interface VendorServer {
  readonly url: string;
  /** Every request so far, in the order of arrival. */
  readonly requests: readonly MockRequest[];
  close(): Promise<void>;
}

/** Starts a server, with HTTPS if it gets a certificate. A server that a test leaves open does not keep the process alive. */
export async function serveVendor(mock: Mock, certificate?: WebCertificate): Promise<VendorServer> {
  const requests: MockRequest[] = [];
  const listener: RequestListener = ({ headers, method = '', url: target = '' }, response) => {
    // A request that was meant for a proxy has a whole URL as its target.
    const { pathname: path, searchParams: query } = new URL(
      target.startsWith('/') ? url + target : target,
    );
    const request = { method, path, query, headers, origin: url };
    requests.push(request);
    void (async () => mock(request))()
      .catch((error: Error) => ({
        status: 400,
        body: { message: `the mock threw ${error.stack}` },
      }))
      .then((answer) => send(answer, response));
  };
  const server = certificate ? createHttpsServer(certificate, listener) : createServer(listener);
  const url = `${certificate ? 'https' : 'http'}://127.0.0.1:${await listenOnNewPort(server)}`;
  server.unref();
  return {
    url,
    requests,
    close: async () => {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
    },
  };
}

function send({ body, fault, headers, status }: MockAnswer, response: ServerResponse): void {
  if (fault === 'hang') return;
  if (fault === 'reset') {
    response.socket?.resetAndDestroy();
    return;
  }
  const isRaw = typeof body === 'string' || Buffer.isBuffer(body);
  const bytes = Buffer.from(isRaw ? body : JSON.stringify(body ?? null));
  const own = { 'content-type': 'application/json', 'content-length': bytes.length };
  response.writeHead(status, { ...own, ...headers });
  if (fault === 'cut')
    response.write(bytes.subarray(0, bytes.length / 2), () => response.destroy());
  else response.end(bytes);
}
