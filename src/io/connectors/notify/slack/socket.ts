/**
 * One WebSocket of Slack's Socket Mode. It connects through the proxy and with the TLS settings of the integration,
 * passes on each frame that is a JSON object, and notices when the other side has gone silent.
 */

import type { Socket } from 'node:net';
import { connect, type Route } from '#base/http-client/connection.ts';
import { HttpClientError } from '#base/http-client/errors.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Fields } from '../chat-buttons.ts';

/** A larger frame ends the socket. A press repeats its message, which is far smaller than this. */
const FRAME_BYTES_MAX = 1024 * 1024;

const PING_EVERY_MS = 5_000;

/**
 * The socket counts as dead after this many pings in a row without a byte from Slack. Pings are counted in place of
 * time, so that a pause of this process is not blamed on Slack.
 */
const SILENT_PINGS_MAX = 4;

export interface SocketListener {
  /** `send` writes a frame to the same socket. */
  readonly onFrame: (frame: Fields, send: (frame: object) => void) => void;
  /** Called once, when the socket has ended for any reason. */
  readonly onEnd: (reason: string) => void;
}

/**
 * Opens the connection to the host of a socket, without starting the WebSocket protocol. `url` has the scheme `http` or
 * `https`. Rejects with an error that `problemOf` can describe.
 */
export async function connectForSocket(
  url: URL,
  route: Route,
  clock: Clock,
  signal: Cancellation,
): Promise<Socket> {
  const { socket, targetPrefix } = await connect(url, route, { clock }, signal);
  if (targetPrefix === '') return socket;
  socket.destroy();
  throw new HttpClientError('a socket without TLS cannot pass an HTTP proxy; add it to no_proxy');
}

/** Starts a WebSocket, which stays open until it fails or `signal` aborts. Rejects like {@link connectForSocket}. */
export async function openSocket(
  url: URL,
  route: Route,
  { clock, onEnd, onFrame }: SocketListener & { readonly clock: Clock },
  signal: Cancellation,
): Promise<void> {
  const { Client, WebSocket, ping } = await import('undici');
  const socket = await connectForSocket(url, route, clock, signal);
  let isHandedOver = false;
  const dispatcher = new Client(url.origin, {
    connect: (_, callback) => {
      // undici asks for another connection if the first one closes during the handshake.
      if (isHandedOver) return callback(new Error('the connection was closed'), null);
      isHandedOver = true;
      queueMicrotask(() => callback(null, socket));
    },
    webSocket: { maxPayloadSize: FRAME_BYTES_MAX },
  });
  const webSocket = new WebSocket(url, { dispatcher });
  const isOpen = (): boolean => webSocket.readyState === WebSocket.OPEN;
  let hasEnded = false;
  let cancelPing = (): void => undefined;
  const end = (reason: string): void => {
    if (hasEnded) return;
    hasEnded = true;
    cancelPing();
    signal.removeEventListener('abort', onAbort);
    // Without a closing frame, Slack may go on sending presses to this socket for a while.
    webSocket.close();
    socket.destroySoon();
    void dispatcher.destroy();
    onEnd(reason);
  };
  const onAbort = (): void => end('the socket is no longer needed');
  const watch = (bytesRead: number, silentPings: number): void => {
    cancelPing = clock.after(PING_EVERY_MS, () => {
      const silent = socket.bytesRead === bytesRead ? silentPings + 1 : 0;
      if (silent >= SILENT_PINGS_MAX) {
        return end(`${url.host} has sent nothing for ${(silent * PING_EVERY_MS) / 1_000} s`);
      }
      if (isOpen()) ping(webSocket);
      watch(socket.bytesRead, silent);
    });
  };
  let closeReason = `${url.host} did not accept the socket`;
  const onClose = (): void => end(closeReason);
  webSocket.addEventListener('open', () => {
    closeReason = `the socket to ${url.host} was closed`;
    // The handshake with a proxy leaves the connection paused.
    socket.resume();
  });
  webSocket.addEventListener('message', ({ data }) => {
    const frame = typeof data === 'string' ? jsonObject(data) : null;
    if (frame !== null) onFrame(frame, (answer) => webSocket.send(JSON.stringify(answer)));
  });
  webSocket.addEventListener('error', onClose);
  webSocket.addEventListener('close', onClose);
  // The connection allows half-open use, so undici would not notice that Slack has closed its side.
  socket.once('end', () => socket.destroySoon());
  watch(socket.bytesRead, 0);
  signal.addEventListener('abort', onAbort);
  if (signal.aborted) onAbort();
}
