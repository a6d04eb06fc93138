/** Connects through a SOCKS5 proxy, with optional user and password. The package `socks` is loaded on first use. */

import type net from 'node:net';
import { HttpClientError } from './errors.ts';

/** SOCKS5 gives the length of a user or a password in one byte. */
const CREDENTIAL_BYTES_MAX = 255;

/** Starts to load the package if these settings, as JSON, may lead through a SOCKS5 proxy. */
export function preloadSocksFor(settings: string): void {
  // If the load fails, the attempt to connect reports the error.
  if (/socks5|"proxy_from_environment":true/i.test(settings))
    import('socks').catch(() => undefined);
}

/**
 * Asks the proxy on `socket` to connect to `host`. The proxy resolves the name. To end the wait after a timeout or an
 * abort, destroy the socket.
 */
export async function socksConnect(
  socket: net.Socket,
  host: string,
  port: number,
  credentials: readonly [user: string, password: string] | null,
): Promise<void> {
  const [userId, password] = credentials ?? ['', ''];
  // The package would throw in a listener of the socket, which would end the process.
  if ([userId, password].some((text) => Buffer.byteLength(text) > CREDENTIAL_BYTES_MAX))
    throw new HttpClientError('SOCKS5 takes at most 255 bytes of a user or a password');
  // The package notices only a closed socket, but our sockets stay half open when the proxy hangs up.
  const close = (): unknown => socket.destroy();
  socket.once('end', close);
  try {
    const { SocksClient } = await import('socks');
    if (socket.destroyed) throw new Error('Socket closed');
    await SocksClient.createConnection({
      command: 'connect',
      destination: { host, port },
      existing_socket: socket,
      // The package requires the address of the proxy, but does not use it with an existing socket.
      proxy: { type: 5, host: '', port: 0, userId, password },
    });
  } catch (error) {
    // Only the message is kept, because the error of the package holds the password.
    throw new HttpClientError(`the SOCKS5 proxy gives no connection: ${(error as Error).message}`);
  } finally {
    socket.off('end', close);
  }
}
