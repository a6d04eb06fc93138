/**
 * Opens the connection for an HTTP request: TCP, through a proxy if one is configured, and TLS for `https`.
 *
 * No byte of the request has been sent when `connect` resolves or rejects. After a timeout or an abort, no socket
 * remains open.
 */

import type { X509Certificate } from 'node:crypto';
import net from 'node:net';
import tls from 'node:tls';
import { AdaptiveTimeout } from '../lib/net/adaptive-timeout.ts';
import { linkedCertificates } from '../lib/net/certificate-chains.ts';
import { lookUp } from '../lib/net/look-up.ts';
import { proxyFor, type ProxyRules } from '../lib/net/proxy.ts';
import { tlsOptionsFor, type TlsSettings } from '../lib/net/trusted-roots.ts';
import { unlessAborted } from '../lib/time/within.ts';
import type { Cancellation } from '../ports/cancellation.ts';
import type { Clock } from '../ports/system.ts';
import { HttpClientError } from './errors.ts';
import { headText, type Headers } from './head.ts';
import { ResponseReader } from './response-reader.ts';
import { socksConnect } from './socks.ts';

/** How to reach the host of a request. */
export interface Route {
  /** The TLS settings for the host. They also apply to an `https` proxy, except for `servername`. */
  readonly tls: TlsSettings;
  /** The proxy to use, or null for a direct connection. `headers` go only to the proxy, and have lower-case names. */
  readonly proxy: (ProxyRules & { readonly headers: Headers }) | null;
  /** The time limit for DNS, TCP, the proxy and TLS together. A host that recently exceeded it gets a longer limit. */
  readonly connectMsMax: number;
  /** Called after each TLS handshake with the host, even if its certificate is then rejected. */
  readonly onCertificates?: ((server: ServerCertificates) => void) | undefined;
}

/** The certificates that a server presented in a TLS handshake. */
export interface ServerCertificates {
  /** The server's own certificate comes first. */
  readonly sent: readonly X509Certificate[];
  /** The TLS settings with which the certificates were verified. */
  readonly settings: TlsSettings;
}

export interface Connection {
  readonly socket: net.Socket;
  /**
   * The prefix of the path in the request line: the origin if the request goes to a proxy without a tunnel, otherwise
   * nothing.
   */
  readonly targetPrefix: string;
  /** Headers to add to the request if it goes to a proxy without a tunnel. */
  readonly proxyHeaders: Headers;
}

/**
 * The default time limit for connecting. It allows for two lost TCP packets, which are retransmitted after one and
 * three seconds. A host that does not accept connections must fail sooner than a host that responds slowly.
 */
export const CONNECT_MS_MAX = 4_000;

const timeout = new AdaptiveTimeout({ longMs: 30_000, remembersMs: 10 * 60_000 });

/**
 * How long Node.js tries one IP address of a host before it tries the next. `slow` applies to a host that recently
 * timed out.
 */
const ADDRESS_MS_MAX = { usual: 1_000, slow: 3_000 };

/** The operations with which a connection is opened. `connectWithTimeout` closes their sockets if it fails. */
interface ConnectSteps {
  tcp(host: string, port: number): Promise<net.Socket>;
  secured(socket: net.Socket, options: tls.ConnectionOptions, route?: Route): Promise<net.Socket>;
}

/** Opens a connection to the host of `url`. Rejects with an error that `problemOf` can describe. */
export async function connect(
  url: URL,
  route: Route,
  { clock }: { readonly clock: Clock },
  signal: Cancellation,
): Promise<Connection> {
  const proxy = proxyFor(url, route.proxy);
  const { servername: _name, ...forProxy } = route.tls;
  // Prepared before the timeout starts: the first call reads the certificate authorities from disk, and that time must
  // not count against the host.
  const options = {
    host: url.protocol === 'https:' ? await tlsOptionsFor(hostOf(url), route.tls) : null,
    proxy: proxy?.protocol === 'https:' ? await tlsOptionsFor(hostOf(proxy), forProxy) : null,
  };
  return connectWithTimeout(url.origin, route.connectMsMax, clock, signal, async (steps) => {
    const first = proxy ?? url;
    let socket = await steps.tcp(hostOf(first), portOf(first));
    if (options.proxy !== null) socket = await steps.secured(socket, options.proxy);
    if (proxy !== null) {
      const headers = { ...route.proxy?.headers, ...proxyAuthorization(proxy) };
      if (/^socks5h?:$/.test(proxy.protocol)) {
        await socksConnect(socket, hostOf(url), portOf(url), credentialsOf(proxy));
      } else if (options.host === null) {
        // Plain HTTP is sent to a proxy without a tunnel, as in Go, because many proxies tunnel only to port 443. Only
        // `proxy-*` headers are added, since the proxy would pass any others on to the host.
        const own = Object.entries(headers).filter(([name]) => name.startsWith('proxy-'));
        return { socket, targetPrefix: url.origin, proxyHeaders: Object.fromEntries(own) };
      } else await tunnel(socket, `${url.hostname}:${portOf(url)}`, headers);
    }
    if (options.host !== null) socket = await steps.secured(socket, options.host, route);
    return { socket, targetPrefix: '', proxyHeaders: {} };
  });
}

/** Opens a plain TCP connection, such as for SMTP, with the same DNS lookup and timeouts as for HTTP. */
export function connectTcp(
  { host, port }: { readonly host: string; readonly port: number },
  clock: Clock,
  signal: Cancellation,
): Promise<net.Socket> {
  return connectWithTimeout(`${host}:${port}`, CONNECT_MS_MAX, clock, signal, (steps) =>
    steps.tcp(host, port),
  );
}

async function connectWithTimeout<T>(
  endpoint: string,
  shortMs: number,
  clock: Clock,
  signal: Cancellation,
  open: (steps: ConnectSteps) => Promise<T>,
): Promise<T> {
  const sockets: net.Socket[] = [];
  const keep = <S extends net.Socket>(socket: S): S => {
    // Callers add their own error listeners while they wait. This listener keeps a later error from crashing the
    // process.
    sockets.push(socket.on('error', () => undefined));
    return socket;
  };
  const isSlow = timeout.limitMs(endpoint, shortMs, clock) > shortMs;
  const addressMs = isSlow ? ADDRESS_MS_MAX.slow : ADDRESS_MS_MAX.usual;
  let cancel = (): void => undefined;
  const isLate = new Promise<never>((_, reject) => {
    cancel = timeout.start(endpoint, shortMs, clock, (limitMs) =>
      reject(new HttpClientError(`no connection within ${limitMs} ms`)),
    );
  });
  try {
    const opening = open({
      tcp: (host, port) => waitUntilConnected(keep(tcpSocket(host, port, addressMs))),
      secured: (socket, options, route) =>
        handshake(keep, { ALPNProtocols: ['http/1.1'], ...options, socket }, route),
    });
    return await unlessAborted(Promise.race([opening, isLate]), signal);
  } catch (error) {
    for (const socket of sockets) socket.destroy();
    if (!(error instanceof AggregateError)) throw error;
    // Node.js reports one error for each IP address that it tried.
    const errors = error.errors as readonly NodeJS.ErrnoException[];
    if (errors.some(({ code }) => code === 'ETIMEDOUT')) timeout.noteSlow(endpoint, clock);
    throw errors[0] ?? error;
  } finally {
    cancel();
  }
}

function tcpSocket(host: string, port: number, addressMs: number): net.Socket {
  return net.connect({
    host,
    port,
    lookup: lookUp,
    noDelay: true,
    // A receiver may close its side before it has read the whole request. Its response must still be read.
    allowHalfOpen: true,
    autoSelectFamilyAttemptTimeout: addressMs,
  });
}

function waitUntilConnected(socket: net.Socket): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    socket.once('error', reject).once('connect', () => resolve(socket));
  });
}

/** Starts TLS on `options.socket`. `keep` is called with the new socket at once, so that the caller can close it. */
export function handshake(
  keep: (socket: tls.TLSSocket) => void,
  options: tls.ConnectionOptions,
  { onCertificates, tls: settings = {} }: Partial<Route> = {},
): Promise<net.Socket> {
  // With `rejectUnauthorized`, Node.js closes the socket before `onCertificates` can read a rejected certificate.
  // Without the option it still verifies, and the result is checked below.
  const socket = tls.connect(
    onCertificates === undefined ? options : { ...options, rejectUnauthorized: false },
  );
  keep(socket);
  return new Promise((resolve, reject) => {
    socket.once('error', reject);
    socket.once('close', () => reject(new HttpClientError('closed before TLS was agreed on')));
    socket.once('secureConnect', () =>
      onCertificates?.({ sent: linkedCertificates(socket.getPeerX509Certificate()), settings }),
    );
    // Not `once`, because the event is emitted again after a renegotiation.
    socket.on('secureConnect', () => {
      // `authorizationError` is declared as an Error, but holds the error code as a string.
      const code = String(socket.authorizationError);
      if (socket.authorized || options.rejectUnauthorized === false) resolve(socket);
      else socket.destroy(Object.assign(new Error(code), { code }));
    });
  });
}

/** Asks an HTTP proxy for a tunnel to `authority` (RFC 9110, 9.3.6). */
function tunnel(socket: net.Socket, authority: string, headers: Headers): Promise<void> {
  return new Promise((resolve, reject) => {
    const reader = new ResponseReader({ hasBody: false, bodyBytesMax: 0 });
    const done = (error?: Error): void => {
      socket.off('data', onData).off('end', onEnd).off('error', reject);
      socket.pause();
      if (error === undefined) resolve();
      else reject(error);
    };
    const checkResponse = (): void => {
      const status = reader.response?.status ?? 0;
      const isOpen = status >= 200 && status < 300;
      const words = status === 0 ? 'did not answer with HTTP' : `answered ${status}`;
      done(isOpen ? undefined : new HttpClientError(`the proxy ${words}`));
    };
    const onEnd = (): void => {
      reader.end();
      checkResponse();
    };
    const onData = (bytes: Buffer): void => {
      reader.push(bytes);
      if (reader.isDone) checkResponse();
    };
    socket.on('data', onData).on('end', onEnd).on('error', reject);
    socket.write(headText(`CONNECT ${authority} HTTP/1.1`, { host: authority, ...headers }));
  });
}

function proxyAuthorization(proxy: URL): Readonly<Record<string, string>> {
  const pair = credentialsOf(proxy);
  return pair === null ? {} : { 'proxy-authorization': basicAuthorization(...pair) };
}

/** Returns the decoded user and password of a URL, or null if it has neither. */
export function credentialsOf({ username, password }: URL): readonly [string, string] | null {
  if (username === '' && password === '') return null;
  return [decodeURIComponent(username), decodeURIComponent(password)];
}

export function basicAuthorization(user: string, password: string): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}

function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

const PORTS: Readonly<Record<string, number>> = {
  'http:': 80,
  'https:': 443,
  'socks5:': 1080,
  'socks5h:': 1080,
};

function portOf({ port, protocol }: URL): number {
  const fixed = PORTS[protocol];
  if (fixed === undefined) throw new HttpClientError('the proxy URL is not http, https or socks5');
  return port === '' ? fixed : Number(port);
}
