/** Servers that answer with given bytes, and functions to send them requests. */

import net, { type AddressInfo, type Socket } from 'node:net';
import { CONNECT_MS_MAX, type Route } from '../../../../src/io/base/http-client/connection.ts';
import {
  exchange,
  type ExchangeResult,
  type ExchangeOptions,
  type HttpRequest,
} from '../../../../src/io/base/http-client/exchange.ts';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import { patientClock } from '../../../support/patient-clock.ts';

export const ROUTE: Route = { tls: {}, proxy: null, connectMsMax: CONNECT_MS_MAX };

export interface RawServer {
  readonly port: number;
  readonly url: URL;
  /** The bytes received on each connection so far. */
  readonly heard: string[];
  close(): void;
}

/** Calls `answer` once a request with the body `{}` has arrived, or at once if `early`. */
export async function rawServer(
  answer: (socket: Socket) => void,
  { early = false }: { readonly early?: boolean } = {},
): Promise<RawServer> {
  const sockets = new Set<Socket>();
  const heard: string[] = [];
  const server = net.createServer((socket) => {
    const place = heard.push('') - 1;
    sockets.add(socket.on('error', () => undefined));
    if (early) answer(socket);
    let answered = early;
    socket.on('data', (bytes) => {
      heard[place] += bytes.toString('latin1');
      if (answered || !heard[place]?.endsWith('\r\n\r\n{}')) return;
      answered = true;
      answer(socket);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port, url: new URL(`http://127.0.0.1:${port}/`), heard, close };
}

export function ask(
  url: URL,
  options: Partial<ExchangeOptions> = {},
  request: Partial<HttpRequest> = {},
  signal: AbortSignal = new AbortController().signal,
  clock: Clock = patientClock,
): Promise<ExchangeResult> {
  return exchange(
    { url, method: 'POST', headers: {}, body: Buffer.from('{}'), ...request },
    { route: ROUTE, bodyBytesMax: 1_000, restMsMax: Infinity, ...options },
    { clock },
    signal,
  );
}
