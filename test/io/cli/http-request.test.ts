/** What the client of the command line sends, and what it says when a server fails. */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { call } from '../../../src/io/cli/shared/client.ts';
import { send, textOf } from '../../../src/io/cli/shared/http-request.ts';

const GET = { method: 'GET', timeoutMs: 60_000, web: undefined } as const;

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

const echo: RequestListener = (request, response) =>
  void text(request).then((body) =>
    response.end(JSON.stringify({ body, authorization: request.headers.authorization })),
  );

it.each(['POST', 'PUT', 'DELETE'] as const)('%s sends its body and credentials', async (method) => {
  const web = { authorization: 'Bearer token', tls: {} };
  const answer = await call({ ...GET, method, url: await serve(echo), body: ['Tür'], web });
  expect(answer).toMatchObject({ json: { body: '["Tür"]', authorization: 'Bearer token' } });
});

it('a user and password in the URL are not sent', async () => {
  const url = (await serve(echo)).replace('//', '//ana:secret@');
  expect(await call({ ...GET, url })).toEqual({ ok: true, status: 200, json: { body: '' } });
});

it.each<readonly [string, RequestListener, string]>([
  ['closes the connection', ({ socket }) => socket.end(), 'other side closed'],
  [
    'closes the connection within the body',
    ({ socket }) => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n['),
    'other side closed',
  ],
  [
    'speaks another protocol',
    ({ socket }) => socket.end('SSH-2.0\r\n'),
    'Response does not match the HTTP/1.1 protocol (Expected HTTP/',
  ],
  [
    'sends too much',
    (_, response) => response.write(' '.repeat(101)),
    'Response content exceeded max size',
  ],
])('the message says that a server %s', async (_, listener, cause) => {
  const url = await serve(listener);
  expect(await call({ ...GET, url, answerBytesMax: 100 })).toEqual({
    ok: false,
    message: expect.stringContaining(`${url} did not respond: ${cause}`),
  });
});

it('the timeout of a call also ends a body that never ends', async () => {
  const url = await serve((_, response) => response.write('['));
  expect(await call({ ...GET, url, timeoutMs: 100 })).toEqual({
    ok: false,
    message: `${url} did not respond: timed out after 100 ms`,
  });
});

it('a server that sends no headers is given up', async () => {
  const asked = send(await serve(() => undefined), { web: undefined, silenceMsMax: 20 });
  await expect(asked).rejects.toThrow('Headers Timeout Error');
});

it('a slow reader does not end a download, but a silent server does', async () => {
  // given
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  let write = (_part: string): unknown => undefined;
  const url = await serve((_, response) => {
    write = (part) => response.write(part);
    write('first');
  });
  const { body } = await send(url, { web: undefined, silenceMsMax: 1_000 });
  const parts = body[Symbol.asyncIterator]();
  await parts.next();
  // when: the reader is slow
  vi.advanceTimersByTime(60_000);
  write('second');
  // then
  expect(String((await parts.next()).value)).toBe('second');
  // when: the server is silent
  const third = parts.next();
  await pause(0);
  vi.advanceTimersByTime(1_000);
  // then
  await expect(third).rejects.toThrow('Body Timeout Error');
});

it('a redirect is not followed', async () => {
  const url = await serve((_, response) => response.writeHead(302, { location: '/' }).end('moved'));
  const answer = await send(url, { web: undefined });
  expect([answer.status, await textOf(answer)]).toEqual([302, 'moved']);
});
