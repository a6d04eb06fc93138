/**
 * Listens on the HTTP port, and passes each connection to a server for the current settings: plain HTTP, or TLS with
 * HTTP/1.1 and HTTP/2.
 *
 * After a change of the TLS settings, new connections use the new certificate. Existing connections are closed
 * gracefully within {@link HTTP_LIMITS.drainMs}, so that a withdrawn certificate does not stay in use.
 */

import { constants } from 'node:crypto';
import {
  createServer as createHttp1,
  STATUS_CODES,
  type IncomingMessage,
  type Server as Http1Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createHttp2, type Http2Server, type ServerHttp2Session } from 'node:http2';
import { createServer as createHttps } from 'node:https';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { getRequestListener } from '@hono/node-server';
import type { Hono } from 'hono';
import type { LogLimiter } from '#base/lib/log-limiter.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { PROBLEM_JSON } from '#service/api/problems.ts';
import type { TlsSettings, WebSettings } from '../auth/web-settings.ts';
import type { HttpCounters } from '../counters.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS, type ConnectionLimits } from '../limits.ts';
import type { HttpOptions } from '../modules.ts';
import type { Connections } from './connections.ts';
import type { Incoming, Outgoing } from './exchange.ts';
import { withShortBodies } from './short-bodies.ts';
import type { IsUrgent } from './urgent.ts';

type Fetch = Hono<HttpEnv>['fetch'];

interface ListenerParts {
  readonly connections: Connections;
  readonly counters: Pick<HttpCounters, 'connectionClosed' | 'connectionRefused' | 'overLimit'>;
  readonly isUrgent: IsUrgent;
  readonly limits: Pick<ConnectionLimits, 'headersTimeoutMs' | 'requestTimeoutMs'>;
  readonly limitedLog: LogLimiter;
}

const LOOK_EVERY_MS = 20;

export class Listener {
  readonly #port: Server;
  readonly #make: (settings: WebSettings) => ProtocolServer;
  #speaker: ProtocolServer;
  #fingerprint: string;

  constructor(fetch: Fetch, settings: WebSettings, parts: ListenerParts) {
    this.#make = (wanted) => new ProtocolServer(fetch, wanted, parts);
    this.#speaker = this.#make(settings);
    this.#fingerprint = fingerprintOf(settings);
    const sockets = {
      // The socket options that node:http uses for its own listeners, plus TCP keep-alive.
      allowHalfOpen: true,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: HTTP_LIMITS.keepAliveProbeMs,
    };
    this.#port = createServer(sockets, (socket) => this.#speaker.take(socket));
  }

  /** Resolves to the bound address once it listens. Rejects if it cannot listen. */
  listen({ host, port }: Pick<HttpOptions, 'host' | 'port'>): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#port.once('error', reject);
      this.#port.listen(port, host, () => {
        this.#port.off('error', reject);
        resolve(addressOf(this.#port));
      });
    });
  }

  use(settings: WebSettings): void {
    const fingerprint = fingerprintOf(settings);
    if (fingerprint === this.#fingerprint) return;
    this.#fingerprint = fingerprint;
    const before = this.#speaker;
    this.#speaker = this.#make(settings);
    void before.close();
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => {
      this.#port.close(() => resolve());
    });
    await Promise.all([this.#speaker.close(), closed]);
  }
}

function fingerprintOf({ http2, tls }: WebSettings): string {
  return tls === null ? '' : `${http2} ${tls.fingerprint}`;
}

/**
 * An HTTP server for one set of TLS settings. It does not listen itself, but gets its connections from the {@link
 * Listener}.
 */
class ProtocolServer {
  readonly #parts: ListenerParts;
  readonly #isTls: boolean;
  readonly #server: Http1Server;
  readonly #sockets = new Set<Socket>();
  readonly #sessions = new Set<ServerHttp2Session>();

  constructor(fetch: Fetch, { http2, tls }: WebSettings, parts: ListenerParts) {
    this.#parts = parts;
    this.#isTls = tls !== null;
    const { headersTimeoutMs, requestTimeoutMs } = parts.limits;
    const limits = {
      maxHeaderSize: HTTP_LIMITS.headerBytes,
      headersTimeout: headersTimeoutMs,
      requestTimeout: requestTimeoutMs,
      keepAliveTimeout: HTTP_LIMITS.keepAliveMs,
      connectionsCheckingInterval: Math.min(1_000, headersTimeoutMs / 2),
    };
    const answer = getRequestListener(withShortBodies(fetch), {
      // This host is assumed for HTTP/1.0 clients, which send no Host header.
      hostname: 'localhost',
      // Do not replace the global classes of fetch, which the whole process uses.
      overrideGlobalObjects: false,
    });
    const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
      if (this.#begins(request, response)) void answer(request, response);
    };
    if (tls === null) {
      this.#server = createHttp1(limits, onRequest);
    } else {
      const second = http2 ? this.#http2(answer) : null;
      const protocols = http2 ? ['h2', 'http/1.1'] : ['http/1.1'];
      this.#server = createHttps(
        {
          ...limits,
          ...serverOptions(tls),
          ALPNProtocols: protocols,
          // Only a backstop. `Connections` enforces the real handshake timeout, which expires earlier.
          handshakeTimeout: 2 * headersTimeoutMs,
        },
        onRequest,
      );
      this.#dispatch(second, tls);
    }
    // No limit on the number of headers, since their total size is limited. By default Node.js silently ignores headers
    // after the 2,000th, so a client could hide the headers that a proxy appends.
    this.#server.maxHeadersCount = 0;
    this.#watchFaults();
    // Node.js starts a server's timeout checks on this event. This server never listens, so emit the event by hand.
    this.#server.emit('listening');
  }

  take(socket: Socket): void {
    if (!this.#parts.connections.admit(socket, this.#isTls)) return;
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    this.#server.emit('connection', socket);
  }

  /** Waits for responses in progress, for at most `drainMs`, and then closes all connections. */
  async close(): Promise<void> {
    // The server does not listen, so `close` reports an error that is ignored.
    this.#server.close(() => undefined);
    for (const session of this.#sessions) session.close();
    await new Promise<void>((resolve) => {
      const cut = setTimeout(() => {
        for (const socket of this.#sockets) socket.destroy();
      }, HTTP_LIMITS.drainMs);
      // Poll, because there is no event for a connection that becomes idle after its response.
      const look = setInterval(() => {
        this.#server.closeIdleConnections();
        if (this.#sockets.size > 0) return;
        clearInterval(look);
        clearTimeout(cut);
        resolve();
      }, LOOK_EVERY_MS);
    });
  }

  #http2(answer: ReturnType<typeof getRequestListener>): Http2Server {
    const { connections, counters } = this.#parts;
    const server = createHttp2({
      maxHeaderListPairs: HTTP_LIMITS.http2Headers,
      settings: {
        enablePush: false,
        maxConcurrentStreams: HTTP_LIMITS.streamsPerConnection,
        maxHeaderListSize: HTTP_LIMITS.headerBytes,
      },
    });
    server.on('request', (request, response) => {
      if (this.#begins(request, response)) void answer(request, response);
    });
    server.on('session', (session) => {
      this.#sessions.add(session);
      connections.attach(session, session.socket);
      session.once('close', () => this.#sessions.delete(session));
      session.setTimeout(HTTP_LIMITS.keepAliveMs, () => {
        counters.connectionClosed('idle-timeout');
        session.close();
      });
    });
    // A client that violates the protocol loses its connection, without an effect on others.
    server.on('sessionError', (error: NodeJS.ErrnoException) => {
      if (error.code?.startsWith('ERR_HTTP2') === true) counters.connectionClosed('malformed');
    });
    return server;
  }

  /**
   * Starts the exchange for a request, and returns whether the request may go on to its route. If not, it has already
   * been rejected here.
   */
  #begins(request: Incoming, response: Outgoing): boolean {
    const { connections, counters, isUrgent } = this.#parts;
    const exchange = connections.begin(request, response);
    if (exchange === null) {
      response.destroy();
      return false;
    }
    const { connection, stream } = exchange;
    const { method = '', url = '' } = request;
    const isPipelined =
      stream === null && connection.exchanges.size > HTTP_LIMITS.pipelinedRequests;
    if (connection.isReserved || isPipelined) closeAfter(response);
    if (isPipelined) {
      counters.overLimit('pipelined-requests');
      refuse(
        url,
        response,
        `more than ${HTTP_LIMITS.pipelinedRequests} requests in flight on one connection`,
      );
      return false;
    }
    if (connection.isReserved && !isUrgent(method, url, request.headers.authorization)) {
      counters.overLimit('connections');
      refuse(
        url,
        response,
        'too many open connections: only probes and pushes are served; retry later',
      );
      return false;
    }
    return true;
  }

  /**
   * Checks the client certificate of each new TLS connection, and then passes the connection to the server for the
   * negotiated protocol.
   */
  #dispatch(http2: Http2Server | null, tls: TlsSettings): void {
    const { connections, counters, limitedLog } = this.#parts;
    const server = this.#server;
    const [http1] = server.listeners('secureConnection');
    server.removeAllListeners('secureConnection');
    server.on('secureConnection', (socket: TLSSocket) => {
      const connection = connections.attach(socket, socket);
      if (connection !== null) connection.isHandshaking = false;
      const reason = certificateProblem(socket, tls);
      if (reason !== null) {
        counters.connectionRefused('certificate');
        limitedLog.warn('connection rejected: client certificate', {
          address: socket.remoteAddress,
          reason,
        });
        socket.destroy();
      } else if (http2 !== null && socket.alpnProtocol === 'h2') {
        // An HTTP/2 session cannot use a half-closed connection, and would keep its streams open for ever.
        socket.allowHalfOpen = false;
        http2.emit('connection', socket);
      } else {
        http1?.call(server, socket);
      }
    });
  }

  /** Closes and counts the connections for which Node's own timeouts or parser report an error. */
  #watchFaults(): void {
    const { connections } = this.#parts;
    this.#server.on('timeout', (socket: Socket) => {
      const connection = connections.of(socket);
      if (connection !== null) connections.close(connection, 'idle-timeout');
      socket.destroy();
    });
    this.#server.on('clientError', (error: NodeJS.ErrnoException, socket: Duplex) => {
      const connection = connections.of(socket);
      if (connection === null) return void socket.destroy();
      const isBusy = connection.exchanges.size > 0;
      const isCutOff = error.code === 'ECONNRESET' || error.code === 'EPIPE';
      if (!isCutOff && !isBusy && socket.writable) {
        const status = statusOf(error);
        socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`);
      }
      // The client has closed the connection itself.
      if (isCutOff || error.code === 'HPE_INVALID_EOF_STATE') socket.destroy();
      else if (error.code !== 'ERR_HTTP_REQUEST_TIMEOUT')
        connections.close(connection, 'malformed');
      else connections.close(connection, isBusy ? 'request-timeout' : 'header-timeout');
    });
  }
}

/** Returns the status that Node.js itself would send for this client error. */
function statusOf({ code }: NodeJS.ErrnoException): number {
  if (code === 'HPE_HEADER_OVERFLOW') return 431;
  if (code === 'HPE_CHUNK_EXTENSIONS_OVERFLOW') return 413;
  return code === 'ERR_HTTP_REQUEST_TIMEOUT' ? 408 : 400;
}

/** Makes the connection close after this response. */
function closeAfter(response: Outgoing): void {
  if (!('stream' in response)) {
    response.setHeader('Connection', 'close');
    return;
  }
  const { session } = response.stream;
  response.stream.once('close', () => session?.close());
}

/** Responds with 503 without running any route or middleware, so that a rejection is cheap. */
function refuse(url: string, response: Outgoing, message: string): void {
  const isTocsinApi = url.includes(`${TOCSIN_API}/`);
  const type = isTocsinApi ? PROBLEM_JSON : 'application/json';
  // HTTP/2 has the same method, but TypeScript cannot call the union of their overloads.
  (response as ServerResponse).writeHead(503, { 'Content-Type': type, 'Retry-After': '1' });
  response.end(JSON.stringify(isTocsinApi ? { detail: message, code: 'not-applied' } : message));
}

function serverOptions({ clientAuth, context }: TlsSettings): object {
  const requestCert = clientAuth !== 'NoClientCert';
  return {
    ...context,
    requestCert,
    rejectUnauthorized: clientAuth === 'RequireAndVerifyClientCert',
    // Disable session tickets if client certificates are requested, because a resumed session has no certificate to
    // check.
    secureOptions: (context.secureOptions ?? 0) | (requestCert ? constants.SSL_OP_NO_TICKET : 0),
  };
}

/** Returns why a client's certificate is rejected, or null if the client may connect. */
function certificateProblem(
  socket: TLSSocket,
  { clientAuth, clientSans }: TlsSettings,
): string | null {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) {
    return clientAuth.startsWith('Require') ? 'no certificate presented' : null;
  }
  if (clientAuth === 'VerifyClientCertIfGiven' && !socket.authorized) {
    return String(socket.authorizationError);
  }
  if (clientSans === null) return null;
  const names = namesIn(certificate.subjectAltName ?? '');
  return clientSans.some((name) => names.includes(name))
    ? null
    : 'the certificate has no allowed name';
}

/**
 * Returns the names in a subjectAltName, without their type prefixes such as `DNS:`. Commas within quotes do not split
 * an entry, or one crafted entry could pose as several.
 */
function namesIn(subjectAltName: string): string[] {
  const entries = subjectAltName.match(/(?:[^,"]|"(?:[^"\\]|\\[^]?)*"?)+/g) ?? [];
  return entries.map((entry) => entry.trim().replace(/^[^:]*:/, ''));
}

function addressOf(server: Server): string {
  const { address, family, port } = server.address() as AddressInfo;
  return family === 'IPv6' ? `[${address}]:${port}` : `${address}:${port}`;
}
