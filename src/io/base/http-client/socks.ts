/** Connects through a SOCKS5 proxy (RFC 1928), with optional user and password (RFC 1929). */

import type net from 'node:net';
import { HttpClientError } from './errors.ts';

const VERSION = 5;
const NO_PASSWORD = 0;
const PASSWORD = 2;
const CONNECT = 1;
const BY_NAME = 3;
/**
 * The length of the address in the proxy's reply, by address type: IPv4 and IPv6. A host name is preceded by its
 * length.
 */
const ADDRESS_BYTES: Readonly<Record<number, number>> = { 1: 4, 4: 16 };

/** Asks the proxy on `socket` to connect to `host`. The proxy resolves the name. */
export async function socksConnect(
  socket: net.Socket,
  host: string,
  port: number,
  credentials: readonly [user: string, password: string] | null,
): Promise<void> {
  const read = readerOf(socket);
  const methods = credentials === null ? [NO_PASSWORD] : [NO_PASSWORD, PASSWORD];
  socket.write(Buffer.from([VERSION, methods.length, ...methods]));
  const [version, chosen = -1] = await read(2);
  if (version !== VERSION || !methods.includes(chosen)) {
    throw new HttpClientError('the proxy does not let this client in by SOCKS5');
  }
  if (credentials !== null && chosen === PASSWORD) {
    socket.write(Buffer.concat([Buffer.from([1]), ...credentials.map(withLengthPrefix)]));
    const [, refused] = await read(2);
    if (refused !== 0) throw new HttpClientError('the proxy refuses its user or password');
  }
  socket.write(
    Buffer.concat([
      Buffer.from([VERSION, CONNECT, 0, BY_NAME]),
      withLengthPrefix(host),
      Buffer.from([port >> 8, port & 0xff]),
    ]),
  );
  const [, problem = 0, , type = 0] = await read(4);
  if (problem !== 0) throw new HttpClientError(`the proxy cannot connect (SOCKS5 ${problem})`);
  const length = type === BY_NAME ? ((await read(1))[0] ?? 0) : (ADDRESS_BYTES[type] ?? 0);
  await read(length + 2);
}

function withLengthPrefix(text: string): Buffer {
  const bytes = Buffer.from(text);
  if (bytes.length > 255) throw new HttpClientError('SOCKS5 takes at most 255 bytes of a name');
  return Buffer.concat([Buffer.from([bytes.length]), bytes]);
}

/** Returns a function that reads exactly `length` bytes and leaves the rest on the socket. */
function readerOf(socket: net.Socket): (length: number) => Promise<Buffer> {
  return (length) =>
    new Promise((resolve, reject) => {
      const take = (): void => {
        const bytes = socket.read(length) as Buffer | null;
        if (bytes === null) return;
        finish();
        resolve(bytes);
      };
      const onEnd = (): void => {
        finish();
        reject(new HttpClientError('the proxy closed the connection'));
      };
      const finish = (): void => {
        socket.off('readable', take).off('end', onEnd).off('error', reject);
      };
      socket.on('readable', take).on('end', onEnd).on('error', reject);
      take();
    });
}
