/**
 * A receiver that replaces every provider: an HTTP proxy that answers each request itself, also one
 * for `https`, with a certificate that clients must not verify.
 *
 * It records the requests, including their URLs, exactly as a provider would get them.
 */

import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { listenOnNewPort } from '../../../support/listen.ts';
import { CERTIFICATE, KEY } from './certificate.ts';

export interface SunkRequest {
  readonly method: string;
  readonly url: string;
  /** By name in lower case, without those of the connection. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The answer, with the fields of all providers. */
const ANSWER = {
  ok: true,
  success: true,
  errcode: 0,
  access_token: 'token',
  transitions: [
    { id: '5', name: 'Done' },
    { id: '6', name: 'Reopen' },
  ],
  channel: 'C1',
  ts: '1503435956.000247',
  result: { message_id: 7, date: 1, chat: { id: 1, type: 'group' } },
};

/** Answers a Jira search according to the name of the case. */
function answerTo({ headers, url }: SunkRequest): string {
  const { 'x-case': about = '', authorization = '' } = headers;
  if (authorization.startsWith('AWS4')) {
    return '<PublishResponse><PublishResult><MessageId>1</MessageId></PublishResult></PublishResponse>';
  }
  if (!/\/search/.test(url)) return JSON.stringify(ANSWER);
  const key = about.includes('closed') ? 'done' : 'new';
  const issue = { key: 'OPS-7', fields: { status: { statusCategory: { key } } } };
  return JSON.stringify({ issues: about.includes('no issue') ? [] : [issue] });
}

const OF_THE_CONNECTION =
  /^(?:host|connection|content-length|accept-encoding|user-agent|proxy-.*)$/;

/** The answer of the provider; null closes the connection instead. */
export type Answer = (request: SunkRequest) => {
  readonly status: number;
  readonly body: string;
  readonly location?: string;
  readonly headers?: Readonly<Record<string, string>>;
} | null;

export async function startSink(
  answer: Answer = (request) => ({ status: 200, body: answerTo(request) }),
): Promise<{ readonly requests: SunkRequest[]; readonly proxyUrl: string }> {
  const requests: SunkRequest[] = [];
  const handle =
    (scheme: string) =>
    async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const body = Buffer.concat((await request.toArray()) as Buffer[]).toString('utf8');
      const target = request.url ?? '';
      const { host = '' } = request.headers;
      const headers = Object.entries(request.headers).filter(
        ([name]) => !OF_THE_CONNECTION.test(name),
      );
      const sunk: SunkRequest = {
        method: request.method ?? '',
        url: target.startsWith('/') ? `${scheme}://${host}${target}` : target,
        headers: Object.fromEntries(headers.map(([name, value]) => [name, String(value)])),
        body,
      };
      requests.push(sunk);
      const answered = answer(sunk);
      if (answered === null) {
        request.socket.destroy();
        return;
      }
      const { status, body: text, location } = answered;
      if (location !== undefined) response.setHeader('location', location);
      response
        .writeHead(status, { 'content-type': 'application/json', ...answered.headers })
        .end(text);
    };
  const plain = http.createServer((...both) => void handle('http')(...both));
  const secure = https.createServer({ cert: CERTIFICATE, key: KEY }, (...both) => {
    void handle('https')(...both);
  });
  plain.on('connect', (_: IncomingMessage, socket: Socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.on('error', () => undefined);
    secure.emit('connection', socket);
  });
  const port = await listenOnNewPort(plain);
  onTestFinished(() => {
    plain.close();
    plain.closeAllConnections();
    secure.closeAllConnections();
  });
  return { requests, proxyUrl: `http://127.0.0.1:${port}` };
}
