/**
 * Sends one HTTP request to a node, with the credentials and TLS settings of `--web-client-config`. It uses no proxy, and
 * follows no redirect. If a node on this machine asks for its backup key, the request is repeated with that key.
 *
 * It uses the client that is built into Node.js, because loading undici and compiling its parser would take longer than
 * the rest of most commands.
 */

import type {
  ClientRequest,
  IncomingHttpHeaders,
  IncomingMessage,
  RequestOptions,
} from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { BACKUP_KEY_FILE_HEADER, BACKUP_KEY_HEADER } from '#service/api/backup-key.ts';
import type { WebClient } from './web-client.ts';

/** The longest wait for a connection, even if the command waits longer for the answer. */
const CONNECT_MS = 10_000;
/** The longest delay of a timer, which is 24 days. Node.js would run a timer with a longer delay at once. */
export const DELAY_MS_MAX = 2 ** 31 - 1;

export interface HttpRequest {
  readonly web: WebClient | undefined;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** A value that is sent as JSON. */
  readonly body?: unknown;
  /** The longest wait for the headers of the answer, and for each part of its body. The default is no limit. */
  readonly silenceMsMax?: number;
  readonly signal?: AbortSignal;
  /** Called when the connection is established. Until then, the server cannot have received the request. */
  readonly onConnect?: () => void;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Reading the body throws if the response is interrupted. */
  readonly body: AsyncIterable<Buffer>;
  /** Closes the connection. Call it if you may not read the body, because an open connection keeps the process alive. */
  readonly close: () => void;
  /** The server's end of the connection. */
  readonly server: { readonly address: string; readonly port: number };
  /** If the node has asked for its backup key in vain: the reason and the remedy. */
  readonly keyProblem?: string;
}

/** Resolves when the headers of the answer have arrived. Rejects with an error whose message is meant for the user. */
export async function send(url: string, request: HttpRequest): Promise<HttpAnswer> {
  const first = await sendOnce(url, request);
  const file = keyFileOf(first);
  if (file === null) return first;
  const { KEY_PROOF_HEADER } = await import('#base/lib/net/key-proof.ts');
  const { DIRECT_HINT, readLocalKey } = await import('./local-key.ts');
  const proof = first.headers[KEY_PROOF_HEADER.toLowerCase()];
  const read = await readLocalKey({ file, proof, ...first.server });
  if ('problem' in read) return { ...first, keyProblem: read.problem };
  first.close();
  const headers = { ...request.headers, [BACKUP_KEY_HEADER]: read.key };
  const second = await sendOnce(url, { ...request, headers }, first.server.address);
  if (keyFileOf(second) === null) return second;
  return { ...second, keyProblem: `the node has refused the key in ${file}: ${DIRECT_HINT}` };
}

function keyFileOf({ headers, status }: HttpAnswer): string | null {
  const file = headers[BACKUP_KEY_FILE_HEADER.toLowerCase()];
  if ((status !== 401 && status !== 403) || typeof file !== 'string') return null;
  return file.startsWith('file:') ? fileURLToPath(file) : file;
}

/** With `address`, the host name is not resolved again, because another address of that name may have another server. */
async function sendOnce(
  url: string,
  { body, headers, method = 'GET', onConnect, signal, silenceMsMax = Infinity, web }: HttpRequest,
  address?: string,
): Promise<HttpAnswer> {
  const isTls = /^https:/i.test(url);
  // An `import` would evaluate all lazy exports of `node:http`, and the export `WebSocket` loads a copy of undici.
  const { request } = isTls
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http');
  const json = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const sent = request(url, {
    ...(isTls && (await tlsOptions(url, web))),
    ...(address !== undefined && resolvingTo(address)),
    method,
    signal,
    agent: false,
    // A user and password in the URL are not sent.
    auth: null,
    headers: {
      // Otherwise a server that refuses a long body could close the connection before its answer has been read.
      connection: 'keep-alive',
      ...(json && { 'content-type': 'application/json', 'content-length': json.length }),
      ...(web?.authorization && { authorization: web.authorization }),
      ...headers,
    },
  });
  const target = `attempted address: ${new URL(url).host}, timeout: ${CONNECT_MS}ms`;
  const connecting = destroyAfter(CONNECT_MS, sent, `Connect Timeout Error (${target})`);
  const waiting = destroyAfter(silenceMsMax, sent, 'Headers Timeout Error');
  let server = { address: '', port: 0 };
  sent.once('socket', (socket) =>
    socket.once(isTls ? 'secureConnect' : 'connect', () => {
      clearTimeout(connecting);
      server = { address: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 };
      onConnect?.();
    }),
  );
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.on('response', resolve).on('error', reject).end(json);
    });
    return {
      status: response.statusCode ?? 0,
      headers: response.headers,
      body: chunksOf(response, silenceMsMax),
      close: () => response.destroy(),
      server,
    };
  } catch (error) {
    throw reworded(error as Error);
  } finally {
    clearTimeout(connecting);
    clearTimeout(waiting);
  }
}

/** Returns the TLS options for connecting to `url`. If `web` names no CA, the CAs of the machine are trusted. */
async function tlsOptions(url: string, web: WebClient | undefined): Promise<ConnectionOptions> {
  const { tlsOptionsFor } = await import('#base/lib/net/trusted-roots.ts');
  const tls = web?.tls ?? {};
  // If the key is unusable, pass the settings on unchanged. The request then fails with an error that explains why.
  return tlsOptionsFor(URL.parse(url)?.hostname ?? '', tls).then(
    ({ host: _host, ...options }) => options,
    () => tls,
  );
}

function resolvingTo(address: string): Pick<RequestOptions, 'family' | 'lookup'> {
  const family = address.includes(':') ? 6 : 4;
  return {
    family,
    lookup: (_host, _options, found) => void setImmediate(found, null, address, family),
  };
}

/** Yields the parts of the body. The time that the reader takes, such as a pager, does not count as silence. */
async function* chunksOf(response: IncomingMessage, silenceMsMax: number): AsyncGenerator<Buffer> {
  let waiting = destroyAfter(silenceMsMax, response, 'Body Timeout Error');
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      clearTimeout(waiting);
      yield chunk;
      waiting = destroyAfter(silenceMsMax, response, 'Body Timeout Error');
    }
  } catch (error) {
    throw reworded(error as Error);
  } finally {
    clearTimeout(waiting);
  }
}

/** Reads a body as UTF-8. Throws if it has more than `bytesMax` bytes. */
export async function textOf({ body }: HttpAnswer, bytesMax = Infinity): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw new Error('Response content exceeded max size');
    chunks.push(chunk);
  }
  return new TextDecoder().decode(Buffer.concat(chunks));
}

function destroyAfter(
  ms: number,
  stream: ClientRequest | IncomingMessage,
  message: string,
): NodeJS.Timeout {
  return setTimeout(() => stream.destroy(new Error(message)), Math.min(ms, DELAY_MS_MAX));
}

/** Replaces the messages of Node.js that do not say what happened, such as "aborted" and "Parse Error". */
function reworded(error: NodeJS.ErrnoException & { readonly reason?: string }): Error {
  if (['aborted', 'socket hang up'].includes(error.message)) return new Error('other side closed');
  if (error.code?.startsWith('HPE_') !== true) return error;
  return new Error(`Response does not match the HTTP/1.1 protocol (${error.reason})`);
}
