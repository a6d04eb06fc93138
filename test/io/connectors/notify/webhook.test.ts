import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import http, { type IncomingMessage, type RequestListener, type Server } from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { UNREADABLE_STATUS } from '../../../../src/commands/notifications/delivery.ts';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import type { Delivery, DeliveryResult } from '../../../../src/io/base/ports/notifier.ts';
import { createNotifiers } from '../../../../src/io/connectors/notify/notifiers.ts';
import { HandClock } from '../../../support/hand-clock.ts';
import { listenOnNewPort } from '../../../support/listen.ts';
import { patientClock as clock } from '../../../support/patient-clock.ts';
import { freePort } from '../../../support/ports.ts';
import { hasOpenssl, webCertificate } from '../../../support/web-certificates.ts';
import { CERTIFICATE as OTHER_CERTIFICATE } from '../../daemon/discovery/certificate.ts';
import { CERTIFICATE, KEY } from './certificate.ts';
import { notification } from './notifications.ts';

const LIMIT_MS = 1_000;
/** Nothing listens here. */
const NOBODY = `127.0.0.1:${await freePort()}`;
/** A label of over 63 characters fails without a query, whatever resolver the machine has. */
const NO_HOST = `${'n'.repeat(64)}.invalid`;

const confirm = async () => ({ isFresh: () => true });

const closers: (() => unknown)[] = [];
let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'tocsin-webhook-'));
});

afterEach(async () => {
  vi.unstubAllEnvs();
  for (const close of closers.splice(0)) close();
  await rm(folder, { recursive: true });
});

interface Heard {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

async function portOf(server: net.Server): Promise<number> {
  closers.push(() => server.close());
  return listenOnNewPort(server);
}

/** A receiver that records its requests and answers as the test states. */
async function receiver(answer: RequestListener = (_, response) => response.end('ok')) {
  const heard: Heard[] = [];
  const server: Server = http.createServer(noting(heard, answer));
  const port = await portOf(server);
  closers.push(() => server.closeAllConnections());
  return { heard, port, url: `http://127.0.0.1:${port}/hook` };
}

async function secureReceiver(answer: RequestListener = (_, response) => response.end('ok')) {
  const heard: Heard[] = [];
  const server = https.createServer({ cert: CERTIFICATE, key: KEY }, noting(heard, answer));
  const port = await portOf(server);
  closers.push(() => server.closeAllConnections());
  return { heard, port, url: `https://127.0.0.1:${port}/hook` };
}

/** A receiver that answers each request with these bytes, and closes. */
async function answering(bytes: string): Promise<string> {
  const server = net.createServer((socket) => {
    socket.on('error', () => undefined).on('data', () => socket.end(bytes));
  });
  return `http://127.0.0.1:${await portOf(server)}/hook`;
}

function noting(heard: Heard[], answer: RequestListener): RequestListener {
  return (request, response) => {
    let body = '';
    request.setEncoding('utf8').on('data', (part: string) => (body += part));
    request.on('end', () => {
      heard.push({
        method: request.method ?? '',
        path: request.url ?? '',
        headers: request.headers,
        body,
      });
      answer(request, response);
    });
  };
}

async function send(
  settings: Record<string, unknown>,
  delivery: Partial<Delivery> = {},
  signal = new AbortController().signal,
  time = clock,
): Promise<DeliveryResult> {
  const webhook = createNotifiers(
    { version: '0.1.0' },
    { clock: time, zones: timeZones },
  ).byType.get('webhook');
  if (webhook === undefined) throw new Error('there is no webhook');
  return webhook.send(
    {
      id: '7.0',
      notification: notification(),
      try: 1,
      idempotencyKey: 'cluster/7.0',
      settings: JSON.stringify({ max_alerts: 0, timeout_ms: 0, http_config: {}, ...settings }),
      externalUrl: 'http://tocsin.example.com',
      confirm,
      ...delivery,
    },
    signal,
  );
}

describe('a receiver that answers with Retry-After', () => {
  const date = 'Fri, 18 Dec 2026 12:00:00 GMT';
  it.each([
    ['seconds', 429, { 'Retry-After': '7' }, 7_000],
    ['a fraction of a second', 429, { 'Retry-After': '0.25' }, 250],
    [
      'a date, which is compared with the Date header',
      503,
      { Date: date, 'Retry-After': 'Fri, 18 Dec 2026 12:01:30 GMT' },
      90_000,
    ],
    ['a date that has passed', 503, { 'Retry-After': date, Date: date }, 0],
    ['an invalid time', 503, { 'Retry-After': 'soon' }, undefined],
    ['a number below zero', 503, { 'Retry-After': '-5' }, undefined],
    ['nothing', 503, {}, undefined],
  ])('for %s', async (_, status, headers, retryAfterMs) => {
    const { url } = await receiver((__, response) => response.writeHead(status, headers).end());
    expect(await send({ url })).toMatchObject({ result: 'retry', status, retryAfterMs });
  });
});

describe('a webhook', () => {
  it('with a payload whose template fails is sent with the group and the error in its place', async () => {
    const { heard, url } = await receiver();
    const payload = { title: '{{ .Status }}', text: '{{ .Labels.team }}' };
    const fault = "template:1:4: can't evaluate field Labels in type template.Data";

    expect(await send({ url, payload })).toMatchObject({
      result: 'delivered',
      detail: `text replaced: ${fault}; ok`,
    });
    expect(JSON.parse(heard[0]?.body ?? '')).toEqual({
      title: 'firing',
      text: `[FIRING:1] HighCpu (a) (${fault})`,
    });
  });

  it('is a POST with the headers by which a receiver recognises a repeated notification', async () => {
    const { heard, url } = await receiver();
    expect(await send({ url }, { try: 3 })).toEqual({
      result: 'delivered',
      status: 200,
      detail: 'ok',
      connected: true,
    });
    expect(heard).toHaveLength(1);
    expect(heard[0]).toMatchObject({
      method: 'POST',
      path: '/hook',
      headers: {
        'content-type': 'application/json',
        'user-agent': 'Tocsin/0.1.0',
        'idempotency-key': 'cluster/7.0',
        'tocsin-attempt': '3',
        'tocsin-cluster': 'cluster',
      },
    });
    expect(heard[0]?.headers).not.toHaveProperty('tocsin-possible-duplicate');
    expect(JSON.parse(heard[0]?.body ?? '')).toMatchObject({ version: '4', status: 'firing' });
  });

  it('is marked when the receiver may have accepted an earlier attempt', async () => {
    const { heard, url } = await receiver();
    await send({ url }, { notification: notification({ uncertain: true }) });
    expect(heard[0]?.headers['tocsin-possible-duplicate']).toBe('1');
  });

  it.each([
    [200, 'delivered'],
    [202, 'delivered'],
    [204, 'delivered'],
    [400, 'rejected'],
    [401, 'rejected'],
    [404, 'rejected'],
    [410, 'rejected'],
    [429, 'retry'],
    [500, 'retry'],
    [503, 'retry'],
  ])('that is answered %i is %s', async (status, verdict) => {
    const { url } = await receiver((_, response) => response.writeHead(status).end());
    expect(await send({ url })).toMatchObject({ result: verdict, status });
  });

  it('whose connection is refused was certainly not accepted', async () => {
    const port = await freePort();
    expect(await send({ url: `http://127.0.0.1:${port}/` })).toEqual({
      result: 'retry',
      status: 0,
      detail: `cannot reach 127.0.0.1:${port}: ECONNREFUSED`,
      connected: false,
    });
  });

  it('to a host that does not exist was certainly not accepted', async () => {
    expect(await send({ url: `http://${NO_HOST}/` })).toMatchObject({
      result: 'retry',
      detail: expect.stringMatching(`^cannot reach ${NO_HOST}: E`),
    });
  });

  it('to a port with plain http explains the error, because the code of TLS does not', async () => {
    const { port } = await receiver((_, response) => response.end());
    expect(await send({ url: `https://127.0.0.1:${port}/` })).toMatchObject({
      result: 'retry',
      detail: `cannot reach 127.0.0.1:${port}: ERR_SSL_WRONG_VERSION_NUMBER: it does not answer with TLS; is it http?`,
    });
  });

  it('whose connection breaks before an answer is unknown: it may have been accepted', async () => {
    const { heard, url, port } = await receiver((request) => request.socket.resetAndDestroy());
    expect(await send({ url })).toEqual({
      result: 'unknown',
      status: 0,
      detail: `127.0.0.1:${port} may have taken it: ECONNRESET`,
      connected: true,
    });
    expect(heard).toHaveLength(1);
  });

  it('that is received and not answered in time is unknown', async () => {
    const time = new HandClock(0);
    const { url, port } = await receiver(() => time.advance(LIMIT_MS));
    expect(await send({ url, timeout_ms: LIMIT_MS }, {}, undefined, time)).toEqual({
      result: 'unknown',
      status: 0,
      detail: `127.0.0.1:${port} may have taken it: no answer within ${LIMIT_MS} ms`,
      connected: true,
    });
  });

  it('whose TLS handshake does not end in time was certainly not accepted', async () => {
    const mute = net.createServer((socket) => closers.push(() => socket.destroy()));
    const port = await portOf(mute);
    const result = await send({ url: `https://127.0.0.1:${port}/`, timeout_ms: 50 });
    expect(result).toMatchObject({ result: 'retry', status: 0 });
  });

  it('whose answer has begun keeps its status though the body never ends', async () => {
    const { url } = await receiver((_, response) => response.writeHead(200).write('half'));
    const time = new HandClock(0);
    const after = vi.spyOn(time, 'after');
    const sent = send({ url, timeout_ms: LIMIT_MS }, {}, undefined, time);
    // The two seconds for the rest of a body begin when the status is read.
    await expect.poll(() => after.mock.calls.map(([delayMs]) => delayMs)).toContain(2_000);
    time.advance(LIMIT_MS);
    expect(await sent).toMatchObject({
      result: 'delivered',
      status: 200,
    });
  });

  it('stops when the node stops: before it was sent the outcome is a retry', async () => {
    const { heard, url } = await receiver();
    const result = await send({ url }, {}, AbortSignal.abort());
    expect(result).toMatchObject({ result: 'retry', status: 0 });
    expect(heard).toHaveLength(0);
  });

  it('stops when the node stops: after it was sent the outcome is unknown', async () => {
    const notifiers = createNotifiers({ version: '0.1.0' }, { clock, zones: timeZones });
    const { url } = await receiver(() => void notifiers.close());
    const settings = JSON.stringify({ url, timeout_ms: 0, http_config: {} });
    const delivery = { id: '1', try: 1, idempotencyKey: 'k', externalUrl: '', confirm, settings };
    const result = await notifiers.byType
      .get('webhook')
      ?.send({ ...delivery, notification: notification() }, new AbortController().signal);
    expect(result).toMatchObject({ result: 'unknown', status: 0 });
  });

  it.each([
    ['with lines that end in LF alone', 'HTTP/1.1 200 OK\n\n'],
    [
      'with 100 Continue first',
      'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n',
    ],
    ['without a reason and in HTTP/1.0', 'HTTP/1.0 204\r\n\r\n'],
  ])('that is answered %s is delivered', async (_story, bytes) => {
    expect(await send({ url: await answering(bytes) })).toMatchObject({ result: 'delivered' });
  });

  it('whose answer is not HTTP is unknown, and its status differs from that of no answer', async () => {
    const url = await answering('220 mail.example.com ESMTP\r\n');
    expect(await send({ url })).toEqual({
      result: 'unknown',
      status: UNREADABLE_STATUS,
      detail: `${new URL(url).host} may have taken it: it answered what is no HTTP: 220 mail.example.com ESMTP`,
      connected: true,
    });
  });

  it('with settings of another kind is rejected, not thrown', async () => {
    expect(await send({}, { settings: '[]' })).toMatchObject({ result: 'rejected' });
    expect(await send({}, { settings: 'no json' })).toMatchObject({ result: 'rejected' });
  });
});

describe('whether a receiver can be reached', () => {
  const reach = async (settings: Record<string, unknown>, isShadow = false): Promise<boolean> => {
    const { byType } = createNotifiers({ version: '0.1.0', isShadow }, { clock, zones: timeZones });
    const text = JSON.stringify({ timeout_ms: 0, http_config: {}, ...settings });
    return (await byType.get('webhook')?.probe(text, new AbortController().signal)) ?? false;
  };

  it('is found out by a connection without a byte of a request', async () => {
    const received: string[] = [];
    const connections: net.Socket[] = [];
    const server = net.createServer((socket) => {
      connections.push(socket);
      socket.on('error', () => undefined).on('data', (bytes) => received.push(bytes.toString()));
    });
    const url = `http://127.0.0.1:${await portOf(server)}/hook`;
    expect(await reach({ url })).toBe(true);
    await expect.poll(() => connections.map(({ closed }) => closed)).toEqual([true]);
    expect(received).toEqual([]);
  });

  it('includes TLS, and the files that a notification would read', async () => {
    const { heard, url } = await secureReceiver();
    expect(await reach({ url })).toBe(false);
    expect(
      await reach({
        url,
        http_config: { tls_config: { ca: CERTIFICATE, server_name: 'hook.example.com' } },
      }),
    ).toBe(true);
    const missing = path.join(folder, 'missing');
    const tls_config = { ca: CERTIFICATE, server_name: 'hook.example.com' };
    const http_config = { tls_config, bearer_token_file: missing };
    expect(await reach({ url, http_config })).toBe(false);
    expect(heard).toEqual([]);
  });

  it('is no where nothing listens, and the test ends as soon as the caller cancels it', async () => {
    const port = await freePort();
    expect(await reach({ url: `http://127.0.0.1:${port}/` })).toBe(false);
    // It accepts TCP and never begins TLS.
    const mute = net.createServer((socket) => closers.push(() => socket.destroy()));
    const url = `https://127.0.0.1:${await portOf(mute)}/`;
    const { byType } = createNotifiers({ version: '0.1.0' }, { clock, zones: timeZones });
    const ends = new AbortController();
    const asked = byType
      .get('webhook')
      ?.probe(JSON.stringify({ url, timeout_ms: 0, http_config: {} }), ends.signal);
    ends.abort();
    expect(await asked).toBe(false);
  });

  it('is not tested by a shadow', async () => {
    let connections = 0;
    const server = net.createServer((socket) => {
      connections++;
      socket.destroy();
    });
    const url = `http://127.0.0.1:${await portOf(server)}/hook`;
    expect(await reach({ url }, true)).toBe(true);
    expect(connections).toBe(0);
  });

  it('is not known after an attempt that the end of the node interrupted', async () => {
    const { url } = await receiver();
    expect(await send({ url }, {}, AbortSignal.abort())).not.toHaveProperty('connected');
  });

  it('is yes after a connection over which nothing was sent because the node no longer led', async () => {
    const { url } = await receiver();
    const stale = async () => ({ isFresh: () => false });
    expect(await send({ url }, { confirm: stale })).toMatchObject({
      result: 'retry',
      connected: true,
    });
  });

  it('is yes for one that redirects to an address where nothing listens', async () => {
    const { url } = await receiver((_, response) =>
      response.writeHead(307, { location: `http://${NOBODY}/` }).end(),
    );
    expect(await send({ url })).toMatchObject({ result: 'retry', connected: true });
  });
});

describe('an invalid setting', () => {
  it.each([
    ['a certificate', `https://${NOBODY}/`, { tls_config: { ca: 'no PEM', cert: 'x', key: 'y' } }],
    ['a proxy', `http://${NOBODY}/`, { proxy_url: 'canary proxy' }],
    ['a header', `http://${NOBODY}/`, { http_headers: { 'X-Key': { values: ['canary\n'] } } }],
    ['a password in the URL', `http://me:%zz@${NOBODY}/canary`, {}],
  ])('such as %s is a retry, not an error, and is not quoted', async (_story, url, http_config) => {
    const { result, status, detail } = await send({ url, http_config });
    expect([result, status]).toEqual(['retry', 0]);
    expect(detail).not.toContain('canary');
  });
});

describe('a redirect', () => {
  it('that keeps the POST is followed, with the same body', async () => {
    const target = await receiver();
    const { url } = await receiver((_, response) =>
      response.writeHead(307, { location: target.url }).end(),
    );
    expect(await send({ url })).toMatchObject({ result: 'delivered' });
    expect(target.heard[0]).toMatchObject({ method: 'POST', path: '/hook' });
    expect(JSON.parse(target.heard[0]?.body ?? '')).toMatchObject({ version: '4' });
  });

  it.each([
    ['a token', { bearer_token: 'canary-token' }],
    ['a header of its own', { http_headers: { 'X-Key': { secrets: ['canary'] } } }],
    ['a client certificate', { tls_config: { cert: CERTIFICATE, key: KEY } }],
  ])(
    'to another host is not followed with %s, and the detail says where it went',
    async (_, http_config) => {
      const target = await receiver();
      const first = await receiver((_request, response) =>
        response.writeHead(308, { location: target.url }).end(),
      );
      expect(await send({ url: first.url, http_config })).toEqual({
        result: 'rejected',
        status: 308,
        detail: `redirects to 127.0.0.1:${target.port}, which is not followed with credentials: use its URL`,
        connected: true,
      });
      expect(first.heard).toHaveLength(1);
      expect(target.heard).toHaveLength(0);
    },
  );

  it('to another host is not followed with the password of the URL', async () => {
    const target = await receiver();
    const first = await receiver((_, response) =>
      response.writeHead(307, { location: target.url }).end(),
    );
    const result = await send({ url: `http://me:canary-pass@127.0.0.1:${first.port}/hook` });
    expect(result).toMatchObject({ result: 'rejected', status: 307 });
    expect(target.heard).toHaveLength(0);
  });

  it('back to the same host keeps the credentials', async () => {
    const { heard, url } = await receiver((request, response) =>
      request.url === '/hook'
        ? response.writeHead(307, { location: '/new' }).end()
        : response.end(),
    );
    expect(await send({ url, http_config: { bearer_token: 'abc' } })).toMatchObject({
      result: 'delivered',
    });
    expect(heard.map(({ headers }) => headers.authorization)).toEqual(['Bearer abc', 'Bearer abc']);
  });

  it('from TLS to none is not followed, credentials or not', async () => {
    const target = await receiver();
    const { url } = await secureReceiver((_, response) =>
      response.writeHead(307, { location: target.url }).end(),
    );
    const http_config = { tls_config: { insecure_skip_verify: true } };
    expect(await send({ url, http_config })).toMatchObject({ result: 'rejected', status: 307 });
    expect(target.heard).toHaveLength(0);
  });

  it('that would become a GET is rejected, because the notification would be lost', async () => {
    const target = await receiver();
    const { url } = await receiver((_, response) =>
      response.writeHead(302, { location: target.url }).end(),
    );
    expect(await send({ url })).toMatchObject({
      result: 'rejected',
      status: 302,
      detail: expect.stringContaining(`redirects to 127.0.0.1:${target.port} as a GET`),
    });
    expect(target.heard).toHaveLength(0);
  });

  it('is rejected when the configuration does not want it followed', async () => {
    const target = await receiver();
    const { url } = await receiver((_, response) =>
      response.writeHead(307, { location: target.url }).end(),
    );
    const http_config = { follow_redirects: false };
    expect(await send({ url, http_config })).toMatchObject({ result: 'rejected', status: 307 });
    expect(target.heard).toHaveLength(0);
  });

  it.each([
    ['/result/7', 200, 'delivered'],
    ['/result/7', 404, 'delivered'],
    ['/result/7', 503, 'delivered'],
    [`http://${NOBODY}/`, 0, 'delivered'],
    ['/result/7', 401, 'rejected'],
    ['/users/sign_in', 200, 'rejected'],
    ['/portal?rd=%2Fhook', 200, 'rejected'],
  ])(
    'with 303 to %s, which answers %d, is %s and not repeated',
    async (location, status, result) => {
      const { heard, url } = await receiver((request, response) =>
        request.method === 'POST'
          ? response.writeHead(303, { location }).end()
          : response.writeHead(status).end(),
      );
      expect(await send({ url })).toMatchObject({ result });
      expect(heard.filter(({ body }) => body !== '')).toHaveLength(1);
    },
  );

  it('in a circle ends', async () => {
    const { heard, url } = await receiver((request, response) =>
      response.writeHead(307, { location: request.url ?? '' }).end(),
    );
    expect(await send({ url })).toMatchObject({ result: 'rejected', status: 307 });
    expect(heard.length).toBeLessThan(20);
  });
});

describe('credentials', () => {
  const basic = (pair: string): string => `Basic ${Buffer.from(pair).toString('base64')}`;

  it('of a file are read when they are sent, so that a new one is used at once', async () => {
    const { heard, url } = await receiver();
    const file = path.join(folder, 'password');
    const settings = { url, http_config: { basic_auth: { username: 'me', password_file: file } } };
    for (const password of ['first\n', 'second\n']) {
      await writeFile(file, password);
      await send(settings);
    }
    expect(heard.map(({ headers }) => headers.authorization)).toEqual([
      basic('me:first'),
      basic('me:second'),
    ]);
  });

  it.each([
    ['authorization', { authorization: { type: 'Token', credentials: 'abc' } }, 'Token abc'],
    ['authorization of no type', { authorization: { credentials: 'abc' } }, 'Bearer abc'],
    ['bearer_token', { bearer_token: 'abc' }, 'Bearer abc'],
    ['basic_auth', { basic_auth: { username: 'me', password: 'pä' } }, basic('me:pä')],
  ])('of %s are a header', async (_story, http_config, expected) => {
    const { heard, url } = await receiver();
    await send({ url, http_config });
    expect(heard[0]?.headers.authorization).toBe(expected);
  });

  it('of a file in UTF-16 are read, and in Latin-1 refused with its name', async () => {
    const { heard, url } = await receiver();
    const file = path.join(folder, 'token');
    const http_config = { bearer_token_file: file };
    await writeFile(file, '\uFEFFabc\r\n', 'utf16le');
    await send({ url, http_config });
    await writeFile(file, 'ab\xe4', 'latin1');
    const { detail } = await send({ url, http_config });

    expect(heard.map(({ headers }) => headers.authorization)).toEqual(['Bearer abc']);
    expect(detail).toContain(`${file}:1:3: is not UTF-8`);
    expect(detail.replace(file, '')).not.toContain('0xE4');
  });

  it('of the URL are a header, and no part of the request line', async () => {
    const { heard, port } = await receiver();
    await send({ url: `http://me:p%40ss@127.0.0.1:${port}/hook?x=1` });
    expect(heard[0]).toMatchObject({
      path: '/hook?x=1',
      headers: { authorization: basic('me:p@ss') },
    });
  });

  it('in headers of one’s own are sent, from text, secrets and files', async () => {
    const { heard, url } = await receiver();
    const file = path.join(folder, 'key');
    await writeFile(file, 'three\n');
    const http_headers = { 'X-Key': { values: ['one'], secrets: ['two'], files: [file] } };
    await send({ url, http_config: { http_headers } });
    expect(heard[0]?.headers['x-key']).toBe('one, two, three');
  });

  it('that cannot be read are a retry that names the setting and the file', async () => {
    const { heard, url } = await receiver();
    const file = path.join(folder, 'missing');
    const http_config = { authorization: { credentials_file: file } };
    expect(await send({ url, http_config })).toEqual({
      result: 'retry',
      status: 0,
      detail: `cannot be sent: authorization.credentials_file: cannot read ${file} (ENOENT)`,
      connected: false,
    });
    expect(heard).toHaveLength(0);
  });

  it('of a kind that this build does not support are reported, not left out', async () => {
    const { url } = await receiver();
    const oauth2 = { client_id: 'a', token_url: `http://${NOBODY}/` };
    expect(await send({ url, http_config: { oauth2 } })).toMatchObject({
      result: 'retry',
      detail: expect.stringContaining('oauth2'),
    });
  });
});

describe('a URL in a file', () => {
  it('is read when it is sent', async () => {
    const { heard, url } = await receiver();
    const file = path.join(folder, 'url');
    await writeFile(file, `${url}\n`);
    expect(await send({ url_file: file })).toMatchObject({ result: 'delivered' });
    expect(heard).toHaveLength(1);
  });

  it('whose content is not a URL is a retry that does not quote it', async () => {
    const file = path.join(folder, 'url');
    await writeFile(file, 'hooks.example.com/canary');
    const result = await send({ url_file: file });
    expect(result).toEqual({
      result: 'retry',
      status: 0,
      detail: 'cannot be sent: url_file: not an http or https URL',
      connected: false,
    });
  });
});

describe('the detail of an outcome', () => {
  it('is the start of the body of the response, on one line and without control characters', async () => {
    const answer = `no\r\nsuch \u001b[31mroom\u0007 ${'x'.repeat(5_000)}`;
    const { url } = await receiver((_, response) => response.writeHead(404).end(answer));
    const { detail } = await send({ url });
    expect(detail).toMatch(/^no such \[31mroom x+$/);
    expect(detail.length).toBeLessThanOrEqual(512);
  });

  it.each([0, 100, 480, 505, 511])(
    'has no secret, although the answer quotes the request after %i characters',
    async (before) => {
      const { port } = await receiver((request, response) => {
        const said = [request.url, request.headers.authorization, request.headers['x-key']];
        response.writeHead(500).end(`${'.'.repeat(before)}${said.join(' ')}${'.'.repeat(2_000)}`);
      });
      const { detail } = await send({
        url: `http://127.0.0.1:${port}/services/T0-canary-path?token=canary-query`,
        http_config: {
          bearer_token: 'canary-bearer',
          http_headers: { 'X-Key': { secrets: ['canary-header'] } },
        },
      });
      expect(detail).not.toContain('cana');
      expect(detail.length).toBeGreaterThan(0);
    },
  );

  it('has no half of a secret, though the body comes in pieces', async () => {
    const { url } = await receiver((request, response) => {
      const answer = `${'.'.repeat(495)}${request.headers.authorization}${'.'.repeat(2_000)}`;
      // The first piece is longer than a detail, and ends inside the token.
      response.writeHead(500).write(answer.slice(0, 515));
      setTimeout(() => response.end(answer.slice(515)), 20);
    });
    const http_config = { bearer_token: 'canary-0123456789' };
    const { detail } = await send({ url, http_config });
    expect(detail).toMatch(/^\.{495}\*+$/);
  });

  it('has no password, though the body shows the headers of the request', async () => {
    const { port } = await receiver((request, response) =>
      response.writeHead(500).end(JSON.stringify(request.headers)),
    );
    const { detail } = await send({ url: `http://me:canary-pass@127.0.0.1:${port}/hook` });
    const pair = Buffer.from('me:canary-pass').toString('base64');
    expect(detail).not.toContain(pair.slice(0, 6));
    expect(detail).toContain('"authorization":"Basic ****');
  });

  it('has no secret of the URL when there is no answer', async () => {
    const url = `http://canary-user:canary-password@${NO_HOST}/canary-path?q=canary-query`;
    expect((await send({ url })).detail).not.toContain('canary');
  });
});

describe('TLS', () => {
  it('is refused for a certificate of an unknown authority: nothing is sent', async () => {
    const { heard, url } = await secureReceiver();
    expect(await send({ url })).toMatchObject({
      result: 'retry',
      detail: expect.stringContaining('DEPTH_ZERO_SELF_SIGNED_CERT'),
    });
    expect(heard).toHaveLength(0);
  });

  it('trusts the authority of a file, under the name that is given', async () => {
    const { heard, url } = await secureReceiver();
    const ca_file = path.join(folder, 'ca.pem');
    await writeFile(ca_file, CERTIFICATE);
    const http_config = { tls_config: { ca_file, server_name: 'hook.example.com' } };
    expect(await send({ url, http_config })).toMatchObject({ result: 'delivered' });
    expect(heard).toHaveLength(1);
  });

  it('does not trust it under another name', async () => {
    const { heard, url } = await secureReceiver();
    const http_config = { tls_config: { ca: CERTIFICATE, server_name: 'other.example.com' } };
    expect(await send({ url, http_config })).toMatchObject({
      result: 'retry',
      detail: expect.stringContaining('ERR_TLS_CERT_ALTNAME_INVALID'),
    });
    expect(heard).toHaveLength(0);
  });

  it.each(['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS'])(
    'trusts what %s names, also behind a damaged certificate, unless ca_file replaces it',
    async (variable) => {
      const { url } = await secureReceiver();
      const file = path.join(folder, 'company.crt');
      const damaged = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
      await writeFile(file, `# B\xfcro\n${damaged}${CERTIFICATE}`, 'latin1');
      vi.stubEnv(variable, variable === 'SSL_CERT_DIR' ? `${folder}/none:${folder}` : file);
      const sendWith = async (tls: object) => {
        const tls_config = { server_name: 'hook.example.com', ...tls };
        return (await send({ url, http_config: { tls_config } })).result;
      };

      expect(await sendWith({})).toBe('delivered');
      expect(await sendWith({ ca_file: file })).toBe('delivered');
      expect(await sendWith({ ca: OTHER_CERTIFICATE })).toBe('retry');
    },
  );

  it.skipIf(!hasOpenssl)('trusts a proxy and a token server by the same authorities', async () => {
    const { cert, key, certFile } = await webCertificate(folder, 'company');
    const heard: Heard[] = [];
    const answer: RequestListener = (_, response) => response.end('{"access_token":"company"}');
    const server = https.createServer({ cert, key }, noting(heard, answer));
    const at = `https://127.0.0.1:${await portOf(server)}`;
    closers.push(() => server.closeAllConnections());
    const sendWith = async (http: object) =>
      (await send({ url: 'http://hook.test/', http_config: { proxy_url: at, ...http } })).result;

    expect(await sendWith({})).toBe('retry');
    expect(await sendWith({ tls_config: { ca_file: certFile } })).toBe('delivered');
    vi.stubEnv('SSL_CERT_FILE', certFile);
    expect(await sendWith({ oauth2: { client_id: 'a', token_url: at } })).toBe('delivered');
    expect(heard.at(-1)?.headers.authorization).toBe('Bearer company');
  });

  it('names a file of authorities that has none', async () => {
    const { url } = await secureReceiver();
    const ca_file = path.join(folder, 'ca.pem');
    await writeFile(ca_file, KEY);
    const { detail } = await send({ url, http_config: { tls_config: { ca_file } } });
    expect(detail).toContain(`${ca_file}: has no certificate`);
  });

  it('can be set to trust any certificate', async () => {
    const { url } = await secureReceiver();
    const http_config = { tls_config: { insecure_skip_verify: true } };
    expect(await send({ url, http_config })).toMatchObject({ result: 'delivered' });
  });
});

describe('a proxy', () => {
  it('gets plain HTTP as a request with the whole URL, and its own credentials', async () => {
    const proxy = await receiver();
    const proxy_url = `http://me:secret@127.0.0.1:${proxy.port}`;
    const url = 'http://hook.example.com/hook';
    expect(await send({ url, http_config: { proxy_url } })).toMatchObject({ result: 'delivered' });
    expect(proxy.heard[0]).toMatchObject({
      path: 'http://hook.example.com/hook',
      headers: { 'proxy-authorization': `Basic ${Buffer.from('me:secret').toString('base64')}` },
    });
  });

  it('of the environment may be HOST:PORT, and gets no header that it would pass on', async () => {
    const proxy = await receiver();
    vi.stubEnv('HTTP_PROXY', `127.0.0.1:${proxy.port}`);
    const proxy_connect_header = { 'X-Tunnel-Key': ['a'], 'Proxy-Authorization': ['b'] };
    const http_config = { proxy_from_environment: true, proxy_connect_header };
    await send({ url: 'http://hook.test/', http_config });
    expect(proxy.heard).toMatchObject([{ headers: { 'proxy-authorization': 'b' } }]);
    expect(proxy.heard[0]?.headers).not.toHaveProperty('x-tunnel-key');
  });

  it('that refuses the tunnel means that the receiver certainly did not get the notification', async () => {
    const proxy = http.createServer();
    proxy.on('connect', (_, socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'));
    const port = await portOf(proxy);
    const http_config = { proxy_url: `http://127.0.0.1:${port}` };
    expect(await send({ url: 'https://hook.example.com/', http_config })).toMatchObject({
      result: 'retry',
      status: 0,
    });
  });
});

describe('a compressed answer', () => {
  it.each([
    ['gzip', gzipSync],
    ['br', brotliCompressSync],
    ['gzip', (text: string) => text],
  ])('is read: %s', async (coding, compress) => {
    const { url } = await receiver((_, response) =>
      response.writeHead(400, { 'content-encoding': coding }).end(compress('no such room')),
    );
    expect(await send({ url })).toMatchObject({ result: 'rejected', detail: 'no such room' });
  });
});

describe('a token of OAuth 2', () => {
  it('may come as a form and behind a redirect, once for all who wait', async () => {
    const tokens = await receiver((_, response) => response.end('access_token=formed&scope=a'));
    const moved = await receiver((_, response) =>
      response.writeHead(308, { location: tokens.url }).end(),
    );
    const { heard, url } = await receiver();
    const http_config = { oauth2: { client_id: 'a', client_secret: 'b', token_url: moved.url } };

    await Promise.all([1, 2, 3].map(() => send({ url, http_config })));

    expect(heard.map(({ headers }) => headers.authorization)).toEqual(
      [1, 2, 3].map(() => 'Bearer formed'),
    );
    expect(tokens.heard).toMatchObject([{ body: 'grant_type=client_credentials' }]);
  });

  it('that was revoked is replaced within the attempt', async () => {
    const tokens = await receiver((_, response) =>
      response.end(`{"access_token":"t${tokens.heard.length}"}`),
    );
    const { url } = await receiver(({ headers }, response) =>
      response.writeHead(headers.authorization === 'Bearer t1' ? 401 : 200).end(),
    );
    const http_config = { oauth2: { client_id: 'a', token_url: tokens.url } };
    expect(await send({ url, http_config })).toMatchObject({ result: 'delivered' });
  });
});

describe('a way that is slow each time', () => {
  /** The results of attempts until one is delivered, by a clock that only the servers move. */
  async function attempts(time: HandClock, settings: Record<string, unknown>): Promise<string[]> {
    const about = { notification: notification({ integration: String(settings['url']) }) };
    const results: string[] = [];
    while (results.length < 4 && results.at(-1) !== 'delivered') {
      results.push((await send(settings, about, undefined, time)).result);
    }
    return results;
  }

  it.each([5_000, 25_000])('carries the second attempt when TLS takes %d ms', async (tookMs) => {
    const time = new HandClock(0);
    const secure = https.createServer({ cert: CERTIFICATE, key: KEY }, (_, to) => to.end());
    const slow = net.createServer((socket) => {
      closers.push(() => socket.destroy());
      void once(
        socket.on('error', () => undefined),
        'readable',
      ).then(() => {
        time.advance(tookMs);
        return secure.emit('connection', socket);
      });
    });
    const url = `https://127.0.0.1:${await portOf(slow)}/`;
    const http_config = { tls_config: { insecure_skip_verify: true } };
    expect(await attempts(time, { url, http_config })).toEqual(['retry', 'delivered']);
  });

  it('gives a receiver that answers after 40 s one copy, and later notifications none', async () => {
    const time = new HandClock(0);
    const { url } = await receiver((_, response) => {
      time.advance(40_000);
      response.end();
    });
    expect(await attempts(time, { url })).toEqual(['unknown', 'delivered']);
    time.advance(4 * 3_600_000);
    expect(await attempts(time, { url })).toEqual(['delivered']);
    expect(await attempts(time, { url, timeout_ms: 20_000 })).not.toContain('delivered');
  });

  it('gets a token that takes longer than the timeout of the receiver', async () => {
    const time = new HandClock(0);
    const tokens = await receiver((_, response) => {
      time.advance(5_000);
      response.end('{"access_token":"late"}');
    });
    const { url } = await receiver();
    const http_config = { oauth2: { client_id: 'a', token_url: tokens.url } };
    const results = await attempts(time, { url, http_config, timeout_ms: 3_000 });
    expect(results).toEqual(['retry', 'delivered']);
  });
});
