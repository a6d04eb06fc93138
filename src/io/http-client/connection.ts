/**
 * A connection for one request: TCP, through a proxy where there is one, and TLS for https.
 *
 * Promise: no byte of the request was sent when this resolves or rejects; after a timeout or an
 * abort no socket remains open.
 */

import net from 'node:net';
import tls from 'node:tls';
import type { Cancellation } from '../cancellation.ts';
import type { Clock } from '../ports.ts';
import { HttpClientError, unlessAborted } from './errors.ts';
import { headText } from './head.ts';
import { proxyFor, type ProxySettings } from './proxy.ts';
import { ResponseReader } from './response-reader.ts';
import { socksConnect } from './socks.ts';

/** How to reach the host of a request. */
export interface Route {
  /** For the host, not for a proxy before it. */
  readonly tls: tls.ConnectionOptions;
  readonly proxy: ProxySettings | null;
  /** For names, TCP, the proxy and TLS together. */
  readonly connectMsMax: number;
}

export interface Connection {
  readonly socket: net.Socket;
  /**
   * The part of the request line that names the host: empty, or the origin when a proxy needs it.
   */
  readonly targetPrefix: string;
  /** Headers for the proxy, for a host that is reached without a tunnel. */
  readonly proxyHeaders: Readonly<Record<string, string | readonly string[]>>;
}

/**
 * Long enough for two lost TCP packets, which are sent again after one and three seconds. A host
 * that does not accept connections must fail sooner than one that responds slowly.
 */
export const CONNECT_MS_MAX = 4_000;

/** The time for each address of a host before the next one is tried. */
const ADDRESS_MS_MAX = 1_000;

/** Connects. Rejects with an error that `problemOf` can name. */
export async function connect(
  url: URL,
  route: Route,
  { clock }: { readonly clock: Clock },
  signal: Cancellation,
): Promise<Connection> {
  const sockets: net.Socket[] = [];
  let cancel = (): void => undefined;
  const isLate = new Promise<never>((_, reject) => {
    cancel = clock.after(route.connectMsMax, () =>
      reject(new HttpClientError(`no connection within ${route.connectMsMax} ms`)),
    );
  });
  let isOpen = false;
  try {
    const opening = open(url, route, (socket) => {
      // The socket has other listeners while a caller waits; a later error must not end the
      // process.
      sockets.push(socket.on('error', () => undefined));
    });
    const connection = await unlessAborted(Promise.race([opening, isLate]), signal);
    isOpen = true;
    return connection;
  } finally {
    cancel();
    if (!isOpen) for (const socket of sockets) socket.destroy();
  }
}

async function open(
  url: URL,
  route: Route,
  keep: (socket: net.Socket) => void,
): Promise<Connection> {
  const proxy = proxyFor(url, route.proxy);
  const first = proxy ?? url;
  let socket = await tcp(hostOf(first), portOf(first), keep);
  if (first.protocol === 'https:') {
    socket = await secured(socket, hostOf(first), proxy === null ? route.tls : {}, keep);
  }
  if (proxy === null) return { socket, targetPrefix: '', proxyHeaders: {} };
  const isSocks = /^socks5h?:$/.test(proxy.protocol);
  const proxyHeaders = { ...proxyAuthorization(proxy), ...route.proxy?.headers };
  if (!isSocks && url.protocol === 'http:') {
    // Plain HTTP is sent to a proxy without a tunnel, as Go does it; many proxies tunnel only to
    // port 443.
    return { socket, targetPrefix: url.origin, proxyHeaders };
  }
  if (isSocks) await socksConnect(socket, hostOf(url), portOf(url), credentialsOf(proxy));
  else await tunnel(socket, `${url.hostname}:${portOf(url)}`, proxyHeaders);
  if (url.protocol === 'https:') socket = await secured(socket, hostOf(url), route.tls, keep);
  return { socket, targetPrefix: '', proxyHeaders: {} };
}

function tcp(host: string, port: number, keep: (socket: net.Socket) => void): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const socket = net.connect({
      host,
      port,
      noDelay: true,
      // A receiver may end its side before it has read everything; its response is still read.
      allowHalfOpen: true,
      autoSelectFamilyAttemptTimeout: ADDRESS_MS_MAX,
    });
    keep(socket);
    socket.once('error', (error) => reject(firstOf(error)));
    socket.once('connect', () => resolve(socket));
  });
}

function secured(
  socket: net.Socket,
  host: string,
  options: tls.ConnectionOptions,
  keep: (socket: net.Socket) => void,
): Promise<net.Socket> {
  return new Promise((resolve, reject) => {
    const secure = tls.connect({
      ...(net.isIP(host) === 0 ? { servername: host } : {}),
      ALPNProtocols: ['http/1.1'],
      ...options,
      host,
      socket,
    });
    keep(secure);
    secure.once('error', reject);
    secure.once('close', () => reject(new HttpClientError('closed before TLS was agreed on')));
    secure.once('secureConnect', () => resolve(secure));
  });
}

/** Asks an HTTP proxy for a tunnel to `authority` (RFC 9110, 9.3.6). */
function tunnel(
  socket: net.Socket,
  authority: string,
  headers: Connection['proxyHeaders'],
): Promise<void> {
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

/** For a host that was tried in several address families, the error of the first. */
function firstOf(error: Error): Error {
  const [first] = error instanceof AggregateError ? (error.errors as readonly unknown[]) : [];
  return first instanceof Error ? first : error;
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
