/**
 * A connection for one request: TCP, through a proxy where there is one, and TLS for https.
 *
 * Promise: no byte of the request was sent when this resolves or rejects; after a timeout or an
 * abort no socket remains open.
 */

import type { X509Certificate } from 'node:crypto';
import net from 'node:net';
import tls from 'node:tls';
import type { Cancellation } from '../ports/cancellation.ts';
import { linkedCertificates } from '../lib/net/certificate-chains.ts';
import { lookUp } from '../lib/net/look-up.ts';
import { AdaptiveTimeout } from '../lib/net/adaptive-timeout.ts';
import { proxyFor, type ProxyRules } from '../lib/net/proxy.ts';
import { tlsOptionsFor, type TlsSettings } from '../lib/net/trusted-roots.ts';
import type { Clock } from '../ports/system.ts';
import { HttpClientError, unlessAborted } from './errors.ts';
import { headText, type Headers } from './head.ts';
import { ResponseReader } from './response-reader.ts';
import { socksConnect } from './socks.ts';

/** How to reach the host of a request. */
export interface Route {
  /** For the host and, but for `servername`, for an `https` proxy before it. */
  readonly tls: TlsSettings;
  /** `headers` are for the proxy alone, by names in lower case. */
  readonly proxy: (ProxyRules & { readonly headers: Headers }) | null;
  /** For names, TCP, the proxy and TLS together, unless the host was slower than that lately. */
  readonly connectMsMax: number;
  /** Called after each handshake with the host, also if its certificate is then refused. */
  readonly onCertificates?: ((server: ServerCertificates) => void) | undefined;
}

/** What a server has shown in a handshake. */
export interface ServerCertificates {
  /** Its own certificate is the first. */
  readonly sent: readonly X509Certificate[];
  /** The settings with which they were verified. */
  readonly settings: TlsSettings;
}

export interface Connection {
  readonly socket: net.Socket;
  /**
   * The part of the request line that names the host: empty, or the origin when a proxy needs it.
   */
  readonly targetPrefix: string;
  /** Headers for the proxy, for a host that is reached without a tunnel. */
  readonly proxyHeaders: Headers;
}

/**
 * Long enough for two lost TCP packets, which are sent again after one and three seconds. A host
 * that does not accept connections must fail sooner than one that responds slowly.
 */
export const CONNECT_MS_MAX = 4_000;

const timeout = new AdaptiveTimeout({ longMs: 30_000, remembersMs: 10 * 60_000 });

/** The time for each address of a host before Node.js gives it up for the next one. */
const ADDRESS_MS_MAX = { usual: 1_000, slow: 3_000 };

/** The steps of one connection. */
interface Steps {
  tcp(host: string, port: number): Promise<net.Socket>;
  secured(socket: net.Socket, options: tls.ConnectionOptions, route?: Route): Promise<net.Socket>;
}

/** Connects. Rejects with an error that `problemOf` can name. */
export async function connect(
  url: URL,
  route: Route,
  { clock }: { readonly clock: Clock },
  signal: Cancellation,
): Promise<Connection> {
  const proxy = proxyFor(url, route.proxy);
  const { servername: _name, ...forProxy } = route.tls;
  // The first use reads the authorities, which says nothing about the route to the host.
  const options = {
    host: url.protocol === 'https:' ? await tlsOptionsFor(hostOf(url), route.tls) : null,
    proxy: proxy?.protocol === 'https:' ? await tlsOptionsFor(hostOf(proxy), forProxy) : null,
  };
  return inTime(url.origin, route.connectMsMax, clock, signal, async (steps) => {
    const first = proxy ?? url;
    let socket = await steps.tcp(hostOf(first), portOf(first));
    if (options.proxy !== null) socket = await steps.secured(socket, options.proxy);
    if (proxy !== null) {
      const headers = { ...route.proxy?.headers, ...proxyAuthorization(proxy) };
      if (/^socks5h?:$/.test(proxy.protocol)) {
        await socksConnect(socket, hostOf(url), portOf(url), credentialsOf(proxy));
      } else if (options.host === null) {
        // Plain HTTP is sent to a proxy without a tunnel, as Go does it; many proxies tunnel only to
        // port 443. A proxy would pass other headers than its own on to the host.
        const own = Object.entries(headers).filter(([name]) => name.startsWith('proxy-'));
        return { socket, targetPrefix: url.origin, proxyHeaders: Object.fromEntries(own) };
      } else await tunnel(socket, `${url.hostname}:${portOf(url)}`, headers);
    }
    if (options.host !== null) socket = await steps.secured(socket, options.host, route);
    return { socket, targetPrefix: '', proxyHeaders: {} };
  });
}

/** A connection for another protocol than HTTP, with the same look-up and limits. */
export function connectTcp(
  { host, port }: { readonly host: string; readonly port: number },
  clock: Clock,
  signal: Cancellation,
): Promise<net.Socket> {
  return inTime(`${host}:${port}`, CONNECT_MS_MAX, clock, signal, (steps) => steps.tcp(host, port));
}

async function inTime<T>(
  endpoint: string,
  shortMs: number,
  clock: Clock,
  signal: Cancellation,
  open: (steps: Steps) => Promise<T>,
): Promise<T> {
  const sockets: net.Socket[] = [];
  const keep = <S extends net.Socket>(socket: S): S => {
    // The socket has other listeners while a caller waits; a later error must not end the process.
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
      tcp: (host, port) => connected(keep(tcpSocket(host, port, addressMs))),
      secured: (socket, options, route) =>
        handshake(keep, { ALPNProtocols: ['http/1.1'], ...options, socket }, route),
    });
    return await unlessAborted(Promise.race([opening, isLate]), signal);
  } catch (error) {
    for (const socket of sockets) socket.destroy();
    if (!(error instanceof AggregateError)) throw error;
    // Each address of the host has its own error.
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
    // A receiver may end its side before it has read everything; its response is still read.
    allowHalfOpen: true,
    autoSelectFamilyAttemptTimeout: addressMs,
  });
}

function connected(socket: net.Socket): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    socket.once('error', reject).once('connect', () => resolve(socket));
  });
}

/** Starts TLS on the socket of `options`. `keep` gets the new socket at once, so that the caller can close it. */
export function handshake(
  keep: (socket: tls.TLSSocket) => void,
  options: tls.ConnectionOptions,
  { onCertificates, tls: settings = {} }: Partial<Route> = {},
): Promise<net.Socket> {
  // With `rejectUnauthorized`, Node.js closes the socket before a refused certificate can be read. It verifies either way.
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
    // This event comes again after a renegotiation.
    socket.on('secureConnect', () => {
      // Despite its declared type, it is the code as text.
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
    const judge = (): void => {
      const status = reader.response?.status ?? 0;
      const isOpen = status >= 200 && status < 300;
      const words = status === 0 ? 'did not answer with HTTP' : `answered ${status}`;
      done(isOpen ? undefined : new HttpClientError(`the proxy ${words}`));
    };
    const onEnd = (): void => {
      reader.end();
      judge();
    };
    const onData = (bytes: Buffer): void => {
      reader.push(bytes);
      if (reader.isDone) judge();
    };
    socket.on('data', onData).on('end', onEnd).on('error', reject);
    socket.write(headText(`CONNECT ${authority} HTTP/1.1`, { host: authority, ...headers }));
  });
}

function proxyAuthorization(proxy: URL): Readonly<Record<string, string>> {
  const pair = credentialsOf(proxy);
  return pair === null ? {} : { 'proxy-authorization': basicAuthorization(...pair) };
}

/** The user and password of a URL, decoded; null when it has none. */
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
