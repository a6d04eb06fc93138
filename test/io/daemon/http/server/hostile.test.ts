/** Clients that are broken, slow or hostile: none affects the server or other clients. */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterEach, describe, expect, it } from 'vitest';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import { thorough } from '../../../../support/thorough.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

async function rawConnection(harness: ApiHarness): Promise<Socket> {
  const { hostname, port } = new URL(harness.url);
  const socket = connect(Number(port), hostname);
  sockets.push(socket);
  socket.on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

/** Unlike `once`, it does not reject at a reset, by which a server may close a connection. */
function next(socket: Socket, ...events: readonly string[]): Promise<unknown> {
  return Promise.race(events.map((event) => new Promise((resolve) => socket.once(event, resolve))));
}

/** All that comes until the server closes the connection. */
async function untilClosed(socket: Socket): Promise<string> {
  let text = '';
  socket.setEncoding('latin1').on('data', (chunk: string) => (text += chunk));
  await next(socket, 'close');
  return text;
}

describe('bodies', () => {
  it('a body whose Content-Length is too large is refused before it is read', async () => {
    const harness = await openHarness();
    const socket = await rawConnection(harness);
    socket.write(
      `POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${HTTP_LIMITS.bodyBytes + 1}\r\n\r\n`,
    );
    const [head] = (await once(socket, 'data')) as [Buffer];
    expect(head.toString()).toMatch(/^HTTP\/1\.1 413 /);
  });

  it('a body that grows too large is refused while it arrives', async () => {
    const harness = await openHarness();
    const socket = await rawConnection(harness);
    socket.write(
      'POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n',
    );
    const megabyte = 'x'.repeat(1024 * 1024);
    let answer = '';
    socket.setMaxListeners(Infinity).on('data', (chunk: Buffer) => (answer += chunk.toString()));
    for (let i = 0; i < 64 && answer === '' && !socket.destroyed; i++) {
      if (!socket.write(`100000\r\n${megabyte}\r\n`)) await next(socket, 'drain', 'data', 'close');
    }
    await expect.poll(() => answer).toMatch(/^HTTP\/1\.1 413 /);
  });

  it('a small body that unpacks to a large one is refused', async () => {
    const harness = await openHarness();
    const bomb = gzipSync(Buffer.alloc(thorough(4, 1.25) * HTTP_LIMITS.bodyBytes, '['));
    expect(bomb.length).toBeLessThan(100_000);
    const headers = { 'content-encoding': 'gzip' };
    const answer = await harness.request('/api/v2/alerts', { method: 'POST', headers, body: bomb });
    expect(answer.status).toBe(413);
  });

  it.each([
    ['a list that nests for ever', '['.repeat(300_000), 'the body is not JSON'],
    ['objects in objects', `[${'{"a":'.repeat(300_000)}`, 'the body is not JSON'],
    [
      'a string of escapes that never ends',
      `["${'\\u0041'.repeat(100_000)}`,
      'the body is not JSON',
    ],
    [
      'an alert that nests deep',
      `[${'['.repeat(99)}${']'.repeat(99)}]`,
      'is nested more than 16 levels deep',
    ],
    [
      'a number of ten million digits',
      `[{"labels":${'9'.repeat(1e7)}}]`,
      'with more than 1024 digits',
    ],
    [
      'one label of 8 MB',
      `[{"labels":{"a":"${'x'.repeat(8e6)}"}}]`,
      'is larger than 4194304 bytes',
    ],
    [
      'a hundred thousand labels',
      `[{"labels":{${Array.from({ length: 1e5 }, (_, i) => `"l${i}":"1"`).join()}}}]`,
      'has more than 16384 values',
    ],
    ['one key, again and again', `[{${'"a":1,'.repeat(1e5)}"a":1}]`, 'has more than 16384 values'],
  ])('%s is refused alone', async (_, body, message) => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/alerts', body);
    expect([400, answer.json()]).toEqual([answer.status, expect.stringContaining(message)]);
    // An invalid alert does not affect the valid ones.
    if (!body.endsWith(']')) return;
    const mixed = `${body.slice(0, -1)},{"labels":{"alertname":"Good"}}]`;
    expect((await harness.post('/api/v2/alerts', mixed)).json()).toContain(`${message}`);
    expect((await harness.get('/api/v2/alerts')).json()).toMatchObject([
      { labels: { alertname: 'Good' } },
    ]);
  });

  it.each([
    ['alerts', '/api/v2/alerts', `[${'{},'.repeat(HTTP_LIMITS.alertsPerRequest)}{}]`],
    ['lines', '/tocsin/v1/observations', 'a 1\n'.repeat(HTTP_LIMITS.readingsPerRequest + 1)],
    [
      'readings',
      '/tocsin/v1/observations',
      JSON.stringify({
        readings: Array.from({ length: HTTP_LIMITS.readingsPerRequest + 1 }, () => ({
          series: 'a',
          value: 1,
        })),
      }),
    ],
  ])('too many %s are refused whole, and counted by the limit', async (_, path, body) => {
    const harness = await openHarness();
    const answer = await harness.request(path, {
      method: 'POST',
      headers: { 'content-encoding': 'gzip' },
      body: gzipSync(body),
    });
    expect(answer.status).toBe(413);
    expect(answer.jsonOrDetail()).toMatch(
      /^the body has more than \d+ (items|readings): split the request$/,
    );
    expect(harness.node.view().index).toBe(1);
    expect((await harness.get('/metrics')).text).toContain(
      'tocsin_over_limit_total{limit="items"} 1',
    );
  });

  it('a silence has the same limits of depth and size', async () => {
    const harness = await openHarness();
    for (const body of [
      '['.repeat(99) + ']'.repeat(99),
      `{"matchers":[${'{},'.repeat(HTTP_LIMITS.itemValues)}{}]}`,
      `{"comment":"${'x'.repeat(1024 * 1024)}"}`,
    ]) {
      expect(await harness.post('/api/v2/silences', body)).toMatchObject({ status: 413 });
    }
    for (const body of ['', '{', '{} {}', '{},{}', '{}]']) {
      const answer = await harness.post('/api/v2/silences', body);
      expect([answer.status, answer.json()]).toEqual([
        400,
        expect.stringContaining('the body is not JSON'),
      ]);
    }
  });

  it('bodies that are too large together are refused for now, and a usual push is not', async () => {
    const harness = await openHarness();
    const piece = 'x'.repeat(1024 * 1024);
    let answers = '';
    for (let n = 0; n < 4; n++) {
      const socket = await rawConnection(harness);
      socket.on('data', (chunk: Buffer) => (answers += chunk.toString()));
      socket.write(
        `POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${15 * piece.length}\r\n\r\n`,
      );
      for (let i = 0; i < 14; i++) socket.write(piece);
    }
    await expect.poll(() => answers).toMatch(/^HTTP\/1\.1 503 [^]*Retry-After: 1\r\n/i);
    const usual = Array.from({ length: 256 }, (_, i) => ({ labels: { alertname: `A${i}` } }));
    expect(await harness.post('/api/v2/alerts', usual)).toMatchObject({ status: 200 });
    const { text } = await harness.get('/metrics');
    expect(text).toMatch(/tocsin_over_limit_total\{limit="bytes-in-flight"\} [1-9]/);
    for (const socket of sockets.splice(0)) socket.destroy();
    await expect
      .poll(async () => (await harness.get('/metrics')).text)
      .toContain('tocsin_request_bytes_in_flight 0');
  });

  it('what only claims to be gzip is a 400', async () => {
    const harness = await openHarness();
    const headers = { 'content-encoding': 'gzip' };
    const answer = await harness.request('/api/v2/alerts', { method: 'POST', headers, body: '[]' });
    expect(answer.status).toBe(400);
    expect(answer.json()).toContain('the body cannot be read: incorrect header check');
  });

  it.each([
    ['labels in a list', { labels: ['a', '1'] }],
    ['a link that is a number', { labels: { a: '1' }, generatorURL: 1 }],
    ['an annotation that is an object', { labels: { a: '1' }, annotations: { b: {} } }],
  ])('an alert with %s is refused before it is proposed', async (_, alert) => {
    const harness = await openHarness();
    const answer = await harness.post('/api/v2/alerts', [alert]);
    expect(answer.status).toBe(400);
    expect(answer.json()).toMatch(/\(alerts\[0\]\)$/);
    expect(harness.node.view().index).toBe(1);
  });
});

describe('connections', () => {
  it('a client that never ends its headers is disconnected', async () => {
    const harness = await openHarness({ connectionLimits: { headersTimeoutMs: 200 } });
    const socket = await rawConnection(harness);
    socket.write('GET /-/healthy HTTP/1.1\r\nHost: localhost\r\nX-Slow: ');
    expect(await untilClosed(socket)).toMatch(/^HTTP\/1\.1 408 /);
  });

  it('a client that never ends its body is disconnected', async () => {
    const harness = await openHarness({
      connectionLimits: { headersTimeoutMs: 200, requestTimeoutMs: 400 },
    });
    const socket = await rawConnection(harness);
    socket.write('POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\n[');
    await untilClosed(socket);
    // A pause of this process may take the probe beyond the short limits too.
    await expect.poll(() => harness.get('/-/healthy')).toMatchObject({ status: 200 });
  });

  it('a client that disconnects in the middle of its body has no effect on others', async () => {
    const harness = await openHarness();
    const socket = await rawConnection(harness);
    socket.write('POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10\r\n\r\n[');
    socket.destroy();
    expect(await harness.get('/-/healthy')).toMatchObject({ status: 200 });
    expect(harness.logged).toEqual([]);
  });

  it.each([
    ['no HTTP at all', 'hello\r\n\r\n', 400],
    ['HTTP/1.0 without a Host', 'GET /-/healthy HTTP/1.0\r\n\r\n', 200],
    ['a bad Host', 'GET /-/healthy HTTP/1.1\r\nHost: a b/c\r\nConnection: close\r\n\r\n', 400],
    [
      'the cookie of a login proxy',
      `GET /api/v2/alerts HTTP/1.0\r\nCookie: session=${'x'.repeat(100_000)}\r\n\r\n`,
      200,
    ],
    [
      'headers that are too large',
      `GET / HTTP/1.1\r\nHost: localhost\r\nX: ${'x'.repeat(132_000)}\r\n\r\n`,
      431,
    ],
    [
      'a path that climbs',
      'GET /../../etc/passwd HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n',
      404,
    ],
    [
      'an asset that climbs',
      'GET /assets/..%2f..%2fa HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n',
      404,
    ],
    [
      'an asset that every object has',
      'GET /assets/constructor HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n',
      404,
    ],
    [
      'a broken escape',
      'GET /api/v2/silence/%E0%A4%A HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n',
      404,
    ],
  ])('%s gets an answer', async (_, request, status) => {
    const harness = await openHarness();
    const socket = await rawConnection(harness);
    socket.write(request);
    expect(await untilClosed(socket)).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
  });

  it('close lets an answer in progress end', async () => {
    const harness = await openHarness();
    let proceed: () => void = () => {};
    const held = new Promise<void>((resolve) => (proceed = resolve));
    const propose = harness.node.propose.bind(harness.node);
    harness.node.propose = async (commands) => {
      await held;
      return propose(commands);
    };
    const posting = harness.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }]);
    await expect
      .poll(async () => (await harness.get('/metrics')).text)
      .toContain('tocsin_alerts_received_total 1');
    const closing = harness.close();
    proceed();
    expect(await posting).toMatchObject({ status: 200 });
    await closing;
  });

  it('an internal error is a 500 without details, and a line in the log', async () => {
    const harness = await openHarness();
    harness.node.propose = () => Promise.reject(new Error('secret detail'));
    const answer = await harness.post('/api/v2/alerts', [{ labels: { a: '1' } }]);
    expect(answer.status).toBe(500);
    expect(answer.text).not.toContain('secret');
    expect(harness.logged).toEqual(['request failed']);
  });
});
