/** Limits of connections: a client that waits, stalls or floods affects only itself. */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { OPEN, type WebSettings } from '../../../../../src/io/daemon/http/auth/web-settings.ts';
import { HTTP_LIMITS } from '../../../../../src/io/daemon/http/limits.ts';
import type { HttpOptions } from '../../../../../src/io/daemon/http/modules.ts';
import { TrustedProxies } from '../../../../../src/io/daemon/http/server/client-address.ts';
import { Connections } from '../../../../../src/io/daemon/http/server/connections.ts';
import { readsOfOneClient } from '../../../../../src/io/daemon/http/server/read-limit.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { destroyClients, RawClient, type RawFrom } from '../../../../support/raw-http.ts';
import { socketEvents } from '../../../../support/socket-events.ts';
import { thorough } from '../../../../support/thorough.ts';
import { NEEDS_LINUX } from '../../../../support/tools.ts';
import {
  hasOpenssl,
  webCertificate,
  type WebCertificate,
} from '../../../../support/web-certificates.ts';
import { openHarness, type ApiHarness } from '../harness.ts';

const sessions = new Set<ClientHttp2Session>();

afterEach(() => {
  destroyClients();
  for (const session of sessions) session.destroy();
  sessions.clear();
});

const OF_ONE_CLIENT = readsOfOneClient(HTTP_LIMITS.concurrentGets);
const LOCAL = [{ address: '127.0.0.0', prefix: 8 }];
const ALERT = JSON.stringify([{ labels: { alertname: 'Down' } }]);

const soon = <T>(read: () => T) => expect.poll(read, { interval: 5 });

const client = (harness: ApiHarness, from: RawFrom = {}): Promise<RawClient> =>
  RawClient.open(new URL(harness.url).host, from);

async function clients(
  harness: ApiHarness,
  count: number,
  from: RawFrom = {},
): Promise<RawClient[]> {
  const all: RawClient[] = [];
  for (let i = 0; i < count; i++) all.push(await client(harness, from));
  return all;
}

/** Connects, sends one request and keeps the connection, as every HTTP library does. */
async function idle(harness: ApiHarness, from: RawFrom = {}): Promise<RawClient> {
  const opened = (await client(harness, from)).send('/-/healthy');
  await soon(() => opened.statuses).toEqual([200]);
  return opened;
}

/** A push without its last byte, which the server has begun to read. */
async function unfinished(harness: ApiHarness): Promise<RawClient> {
  const opened = await client(harness);
  const headers = `Content-Length: ${ALERT.length}\r\nExpect: 100-continue`;
  opened.write(`POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n\r\n`);
  await soon(() => opened.statuses).toEqual([100]);
  opened.text = '';
  return opened.write(ALERT.slice(0, -1));
}

/** Alerts whose list is too long for the buffers of the kernel: 12 MB in each part. */
async function withManyAlerts(harness: ApiHarness, parts = thorough(3, 1)): Promise<void> {
  for (let part = 0; part < parts; part++) {
    const alerts = Array.from({ length: 200 }, (_, i) => ({
      labels: { alertname: `A${i}`, part: `${part}` },
      annotations: { long: 'x'.repeat(60_000) },
    }));
    expect((await harness.post('/api/v2/alerts', alerts)).status).toBe(200);
  }
}

/** Requests a long list and reads nothing of it. */
async function reader(harness: ApiHarness, from: RawFrom = {}): Promise<RawClient> {
  const opened = await client(harness, from);
  const begun = once(opened.socket, 'data');
  opened.socket.once('data', () => opened.socket.pause());
  opened.send('/api/v2/alerts');
  await begun;
  return opened;
}

/** The result waits until the server can write no more to the connections that it accepts from now on. */
function watchWrites(): () => Promise<void> {
  const sockets: Socket[] = [];
  const note = (message: unknown): void =>
    void sockets.push((message as { socket: Socket }).socket);
  subscribe('net.server.socket', note);
  onTestFinished(() => void unsubscribe('net.server.socket', note));
  const written = (): number => sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0);
  return async () => {
    for (let before = -1; before !== written(); await socketEvents(50)) before = written();
  };
}

/** It opens no connection, which the limits under test would count, refuse or cut. */
async function metric(harness: ApiHarness, line: string): Promise<number> {
  const text = await harness.metrics.text();
  const found = text.split('\n').find((each) => each.startsWith(`${line} `));
  return Number(found?.slice(line.length + 1));
}

const closed = (harness: ApiHarness, reason: string): Promise<number> =>
  metric(harness, `tocsin_http_connections_closed_total{reason="${reason}"}`);

function limited(
  limits: NonNullable<HttpOptions['connectionLimits']>,
  more: Partial<HttpOptions> = {},
): Promise<ApiHarness> {
  return openHarness({ connectionLimits: limits, ...more });
}

describe('room for connections', () => {
  it('the connection that is idle for longest is closed, and none with a request in progress', async () => {
    const harness = await limited({ connections: 4 }, { trustedProxies: LOCAL });
    const busy = await unfinished(harness);
    const first = await idle(harness);
    const second = await idle(harness);
    const third = await idle(harness);
    // The first one sends another request, so that the second one is idle for longest.
    first.send('/-/healthy');
    await soon(() => first.statuses).toEqual([200, 200]);
    const fourth = await idle(harness);
    await soon(() => second.isClosed).toBe(true);
    expect([busy, first, third, fourth].map(({ isClosed }) => isClosed)).toEqual([
      false,
      false,
      false,
      false,
    ]);
    busy.write(ALERT.slice(-1));
    await soon(() => busy.statuses).toEqual([200]);
    expect(await closed(harness, 'room')).toBeGreaterThan(0);
    expect(harness.logged).toContain('idle connection closed at the connection limit');
  });

  it('connections that never end their headers make room for a push', async () => {
    const harness = await limited({ connections: 4 }, { trustedProxies: LOCAL });
    const slow = await clients(harness, 8);
    for (const each of slow) each.write('POST /api/v2/alerts HTTP/1.1\r\nX-Slow: ');
    expect((await harness.post('/api/v2/alerts', JSON.parse(ALERT))).status).toBe(200);
    // A first request has a short time to arrive; after it its connection may be closed as well.
    harness.clock.advance(HTTP_LIMITS.freshMs);
    expect((await harness.get('/api/v2/alerts')).json()).toHaveLength(1);
    await soon(() => slow.filter(({ isClosed }) => isClosed).length).toBeGreaterThan(0);
  });

  it.skipIf(NEEDS_LINUX)(
    `one address has its own limit, and at it closes its own idle connections${NEEDS_LINUX}`,
    async () => {
      const harness = await limited({ connections: 100, connectionsPerAddress: 3 });
      const other = await idle(harness, { localAddress: '127.0.0.2' });
      const own: RawClient[] = [];
      for (let i = 0; i < 5; i++) own.push(await idle(harness));
      await soon(() => own.map(({ isClosed }) => isClosed)).toEqual([
        true,
        true,
        false,
        false,
        false,
      ]);
      expect(other.isClosed).toBe(false);
    },
  );

  it('a trusted proxy does not use up the limit of its IPv6 network', () => {
    const proxy = '2001:db8::1';
    const clock = new HandClock(0);
    const connections = new Connections(
      { ...HTTP_LIMITS, connectionsPerAddress: 3 },
      {
        clock,
        counters: {
          connectionClosed: () => undefined,
          connectionRefused: () => undefined,
          connectionsOpen: () => undefined,
        },
        trusted: new TrustedProxies([{ address: proxy, prefix: 128 }]),
        limitedLog: { warn: () => true },
      },
    );
    let port = 1;
    const admit = (remoteAddress: string) => {
      const ends = {
        remoteAddress,
        remotePort: port++,
        localAddress: '2001:db8::9',
        localPort: 9093,
      };
      const socket = Object.defineProperties(
        new Socket(),
        Object.fromEntries(Object.entries(ends).map(([name, value]) => [name, { value }])),
      );
      expect(connections.admit(socket, false)).toBe(true);
      return { socket, isReserved: connections.of(socket)?.isReserved };
    };
    const ofProxy = Array.from({ length: 5 }, () => admit(proxy));
    clock.advance(HTTP_LIMITS.freshMs);
    const ofOthers = Array.from({ length: 4 }, (_, i) => admit(`2001:db8::${i + 2}`));

    expect(ofProxy.map(({ socket }) => socket.destroyed)).toEqual(ofProxy.map(() => false));
    // The fourth connection is over the limit of the network without its proxy, and all are still
    // new.
    expect(ofOthers.map(({ isReserved }) => isReserved)).toEqual([false, false, false, true]);
  });

  it('a trusted proxy may have as many connections as there are', async () => {
    const harness = await limited(
      { connections: 100, connectionsPerAddress: 3 },
      { trustedProxies: LOCAL },
    );
    const own: RawClient[] = [];
    for (let i = 0; i < 20; i++) own.push(await idle(harness));
    expect(own.filter(({ isClosed }) => isClosed)).toEqual([]);
  });

  it('closed connections do not count: many clients connect and disconnect', async () => {
    const harness = await limited({ connections: 4, reservedConnections: 2 });
    for (let i = 0; i < thorough(1_000, 100); i++) (await client(harness)).socket.destroy();
    await soon(() => metric(harness, 'tocsin_http_connections')).toBe(0);
    await idle(harness);
    await soon(() => metric(harness, 'tocsin_http_connections')).toBe(1);
  });
});

describe('when each connection has a request in progress', () => {
  const full = async (limits = { connections: 8, reservedConnections: 3 }) => {
    const harness = await limited(limits, { trustedProxies: LOCAL });
    const busy: RawClient[] = [];
    for (let i = 0; i < limits.connections; i++) busy.push(await unfinished(harness));
    return { harness, busy };
  };

  const answer = async (harness: ApiHarness, path: string, body?: string): Promise<RawClient> => {
    const opened = await client(harness);
    opened.send(path, body === undefined ? null : { text: body });
    await soon(() => opened.isClosed).toBe(true);
    return opened;
  };

  it('probes, the leader lookup and pushes are served, and their connections are closed', async () => {
    const { harness, busy } = await full();
    for (const path of ['/-/healthy', '/-/ready', '/-/leader', '/tocsin/v1/status']) {
      expect([path, (await answer(harness, path)).statuses]).toEqual([path, [200]]);
    }
    expect((await answer(harness, '/api/v2/alerts', ALERT)).statuses).toEqual([200]);
    expect((await answer(harness, '/tocsin/v1/observations', 'web.load 1\n')).statuses).toEqual([
      200,
    ]);
    expect(busy.filter(({ isClosed }) => isClosed)).toEqual([]);
  });

  it('other requests get a 503', async () => {
    const { harness } = await full();
    for (const path of ['/api/v2/alerts', '/', '/-/healthy/../../x', '/tocsin/v1/events']) {
      const { statuses, text } = await answer(harness, path);
      expect([path, statuses]).toEqual([path, [503]]);
      expect(text).toMatch(/retry-after: 1/i);
      expect(text).toMatch(/connection: close/i);
    }
  });

  it('unfinished requests in the reserve make room for the next one', async () => {
    const { harness } = await full();
    for (let i = 0; i < 20; i++) await unfinished(harness);
    expect((await answer(harness, '/-/healthy')).statuses).toEqual([200]);
    expect((await answer(harness, '/api/v2/alerts', ALERT)).statuses).toEqual([200]);
  });

  it('a request in the reserve has to arrive soon', async () => {
    const { harness } = await full();
    const slow = await unfinished(harness);
    const silent = await client(harness);
    await soon(() => (harness.clock.advance(1_000), slow.isClosed && silent.isClosed)).toBe(true);
  });

  it('a push that waits for its commit in the reserve is not closed, and further ones are refused', async () => {
    const { busy, harness } = await full({ connections: 1, reservedConnections: 2 });
    let proceed: () => void = () => undefined;
    const held = new Promise<void>((resolve) => (proceed = resolve));
    const propose = harness.node.propose.bind(harness.node);
    let proposed = 0;
    harness.node.propose = async (commands) => {
      proposed++;
      await held;
      return propose(commands);
    };
    const pushes = await clients(harness, 2);
    for (const each of pushes) each.send('/api/v2/alerts', { text: ALERT });
    await soon(() => proposed).toBe(2);
    const third = await client(harness);
    await soon(() => third.isClosed).toBe(true);
    expect(third.text).toBe('');
    harness.clock.advance(HTTP_LIMITS.reservedMs + 1_000);
    proceed();
    await soon(() => pushes.map(({ statuses }) => statuses)).toEqual([[200], [200]]);
    busy[0]?.write(ALERT.slice(-1));
    await soon(() => busy[0]?.statuses).toEqual([200]);
    const refused = 'tocsin_http_connections_refused_total{reason="reserve-full"}';
    await soon(() => metric(harness, refused)).toBe(1);
  });
});

describe('clients that do not read', () => {
  it('one that reads nothing is disconnected, one that reads something is not', async () => {
    const harness = await openHarness();
    await withManyAlerts(harness, 3);
    const stuck = await reader(harness);
    const slow = await reader(harness);
    // It reads a little each time before its time is over.
    for (let passedMs = 0; passedMs < 2 * HTTP_LIMITS.writeStallMs; passedMs += 5_000) {
      const before = slow.text.length;
      while (slow.text.length < before + 4 * 1024 * 1024) {
        slow.socket.read();
        await setImmediate();
      }
      harness.clock.advance(5_000);
    }
    slow.socket.resume();
    await soon(() => slow.text.endsWith('0\r\n\r\n')).toBe(true);
    stuck.socket.resume();
    await soon(() => stuck.isClosed).toBe(true);
    expect(stuck.text.endsWith('0\r\n\r\n')).toBe(false);
    expect(await closed(harness, 'write-timeout')).toBe(1);
  });

  it('others can read soon although clients that do not read use every place', async () => {
    const harness = await openHarness();
    await withManyAlerts(harness);
    const writesEnd = watchWrites();
    for (let i = 0; i < OF_ONE_CLIENT; i++) await reader(harness);
    expect((await harness.get('/-/leader')).status).toBe(200);
    expect((await harness.post('/api/v2/alerts', JSON.parse(ALERT))).status).toBe(200);
    expect((await harness.get('/metrics')).status).toBe(200);
    expect((await harness.get('/tocsin/v1/status')).status).toBe(200);
    const asked = ['/api/v2/status', '/', '/tocsin/v1/notifications'].map((path) =>
      harness.get(path),
    );
    // The clock waits for the server, which may still be filling the buffers of the kernel.
    await writesEnd();
    for (let waitedMs = 0; (await closed(harness, 'reader-for-room')) === 0; waitedMs += 100) {
      expect(waitedMs).toBeLessThan(HTTP_LIMITS.readWaitMs);
      harness.clock.advance(100);
      await socketEvents(1);
    }
    expect((await Promise.all(asked)).map(({ status }) => status)).toEqual([200, 200, 200]);
  });

  it.skipIf(NEEDS_LINUX)(
    `one address that reads slowly, with ever more requests, leaves places to others${NEEDS_LINUX}`,
    async () => {
      const harness = await openHarness();
      await withManyAlerts(harness);
      const greedy = { localAddress: '127.0.0.2' };
      for (let i = 0; i < OF_ONE_CLIENT; i++) await reader(harness, greedy);
      const waiting = await clients(
        harness,
        HTTP_LIMITS.connectionsPerAddress - OF_ONE_CLIENT,
        greedy,
      );
      for (const each of waiting) each.send('/api/v2/status');
      await soon(() => waiting.at(-1)?.socket.bytesWritten).toBeGreaterThan(0);
      // No time passes on the clock of the server, so nobody has lost a place.
      for (let round = 0; round < 5; round++) {
        // More than the free places, and too few to push a waiting read out of the queue.
        const answers = await Promise.all(
          Array.from({ length: 4 }, () =>
            harness.get('/api/v2/alerts/groups?filter=alertname=None'),
          ),
        );
        expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 200]);
      }
      expect(waiting.every(({ statuses }) => statuses.length === 0)).toBe(true);
      expect(await closed(harness, 'reader-for-room')).toBe(0);
    },
  );

  it('reads that wait too long, and too many reads, get a 503, as with Alertmanager', async () => {
    const harness = await openHarness();
    // Requests whose routes never answer: nothing of them stalls, so nothing makes room.
    const never = new Promise<never>(() => undefined);
    const { metrics } = harness;
    Object.assign(metrics, { text: () => never });
    const scrapes = await clients(harness, HTTP_LIMITS.concurrentScrapes + 1);
    for (const each of scrapes) {
      each.send('/metrics');
      await harness.get('/-/healthy');
    }
    harness.clock.advance(HTTP_LIMITS.readWaitMs);
    await soon(() => scrapes.at(-1)?.statuses).toEqual([503]);
    expect(scrapes.at(-1)?.text).toMatch(/Limit of concurrent GET requests reached/);
    expect(scrapes.at(-1)?.text).toMatch(/retry-after: 1/i);
    // A client that disconnects frees its place for the next one.
    const next = (await client(harness)).send('/metrics');
    await harness.get('/-/healthy');
    Object.assign(metrics, { text: () => Promise.resolve('figures') });
    scrapes[0]?.socket.destroy();
    await soon(() => next.statuses).toEqual([200]);
  });
});

describe('requests on one connection', () => {
  it('pipelined requests whose connection breaks free all that they used', async () => {
    const harness = await openHarness();
    await withManyAlerts(harness);
    for (let i = 0; i < 3; i++) {
      const piping = await client(harness);
      const request = 'GET /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\n\r\n';
      piping.write(request.repeat(HTTP_LIMITS.pipelinedRequests));
      await soon(() => piping.text.length).toBeGreaterThan(0);
      piping.socket.destroy();
    }
    const push =
      'POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nContent-Length: 400000\r\n\r\n';
    const broken = await client(harness);
    broken.write('GET /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\n\r\n');
    broken.socket.pause();
    broken.write(`${push}${'['.repeat(300_000)}`);
    await soon(() => metric(harness, 'tocsin_request_bytes_in_flight')).toBeGreaterThan(0);
    broken.socket.destroy();
    await soon(() => metric(harness, 'tocsin_request_bytes_in_flight')).toBe(0);
    expect((await harness.get('/api/v2/status')).status).toBe(200);
    expect((await harness.get('/api/v2/alerts')).status).toBe(200);
  });

  it('of a thousand requests at once a few are served, and the connection is closed', async () => {
    const harness = await openHarness();
    const flood = await client(harness);
    flood.write('GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(1_000));
    await soon(() => flood.isClosed).toBe(true);
    expect(flood.statuses.length).toBeLessThanOrEqual(HTTP_LIMITS.pipelinedRequests + 1);
    expect(flood.statuses.at(-1)).toBe(503);
    const refused = 'tocsin_over_limit_total{limit="pipelined-requests"}';
    expect(await metric(harness, refused)).toBeGreaterThan(0);
  });

  it('a few pipelined requests are all answered, in their order', async () => {
    const harness = await openHarness();
    const piping = await client(harness);
    for (const path of ['/-/healthy', '/nothing', '/-/ready', '/nothing']) piping.send(path);
    await soon(() => piping.statuses).toEqual([200, 404, 200, 404]);
  });

  it.each([
    ['to a web socket', 'Connection: Upgrade\r\nUpgrade: websocket\r\n', '/-/healthy', 200],
    [
      'to HTTP/2',
      'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n',
      '/nothing',
      404,
    ],
  ])(
    'an upgrade %s is an ordinary request, and the connection stays open',
    async (_, header, path, status) => {
      const harness = await openHarness();
      const opened = await client(harness);
      opened.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n${header}\r\n`);
      await soon(() => opened.statuses).toEqual([status]);
      opened.send('/-/healthy');
      await soon(() => opened.statuses).toEqual([status, 200]);
    },
  );

  it('a tunnel is refused', async () => {
    const harness = await openHarness();
    const opened = await client(harness);
    opened.write('CONNECT 127.0.0.1:9094 HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await soon(() => opened.isClosed).toBe(true);
    expect(opened.text).toBe('');
  });
});

describe('half-closed connections', () => {
  it('a client that ends its side after its request gets its answer', async () => {
    const harness = await openHarness();
    const opened = (await client(harness)).send('/-/healthy');
    opened.socket.end();
    await soon(() => opened.isClosed).toBe(true);
    expect(opened.statuses).toEqual([200]);
  });

  it.each([
    ['before a request', ''],
    ['in the middle of its headers', 'GET /-/healthy HTTP/1.1\r\nHost: lo'],
    [
      'in the middle of its body',
      'POST /api/v2/alerts HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n[',
    ],
  ])('a client that ends its side %s leaves no connection open', async (_, sent) => {
    const harness = await openHarness();
    const opened = (await client(harness)).write(sent);
    opened.socket.end();
    await soon(() => opened.isClosed).toBe(true);
    await soon(() => metric(harness, 'tocsin_http_connections')).toBe(0);
  });
});

describe('clients that send nothing', () => {
  it.each([
    ['nothing at all', ''],
    ['one byte of a header', 'G'],
  ])('after %s a connection is closed when its time for headers is over', async (_, sent) => {
    const harness = await limited({ headersTimeoutMs: 200 });
    const opened = (await client(harness)).write(sent);
    await soon(() => opened.isClosed).toBe(true);
    expect(opened.statuses).toEqual([408]);
    expect(await closed(harness, 'header-timeout')).toBe(1);
  });

  it('a body that comes byte by byte is aborted after the time for a whole body', async () => {
    const harness = await limited({ headersTimeoutMs: 200, requestTimeoutMs: 400 });
    const headers = 'Host: localhost\r\nContent-Length: 100000\r\nExpect: 100-continue';
    let opened: RawClient;
    // In a pause of this process the time for the headers may end before they are read.
    do {
      opened = (await client(harness)).write(`POST /api/v2/alerts HTTP/1.1\r\n${headers}\r\n\r\n`);
      await soon(() => opened.isClosed || opened.statuses.length > 0).toBe(true);
    } while (opened.statuses[0] !== 100);
    await soon(() => opened.write(' ').isClosed).toBe(true);
    expect(await closed(harness, 'request-timeout')).toBe(1);
  });
});

describe('the address that counts', () => {
  const guess = (harness: ApiHarness, forwarded: string, i: number) =>
    harness.request('/metrics', {
      headers: {
        authorization: `Bearer wrong-${forwarded}-${i}`,
        'x-forwarded-for': forwarded,
      },
    });
  const web = {
    ...OPEN,
    tokens: new Map([['0'.repeat(64), { name: 'a', scopes: ['read'] as const }]]),
  };

  const statuses = async (
    harness: ApiHarness,
    forwarded: (i: number) => string,
  ): Promise<number[]> => {
    const all: number[] = [];
    for (let i = 0; i <= HTTP_LIMITS.failuresAtOnce; i++) {
      all.push((await guess(harness, forwarded(i), i)).status);
    }
    return all;
  };

  it('each client of a trusted proxy has its own limit', async () => {
    const harness = await openHarness({ web, trustedProxies: LOCAL });
    expect((await statuses(harness, () => '10.0.0.1')).at(-1)).toBe(429);
    expect(new Set(await statuses(harness, (i) => `10.0.1.${i}`))).toEqual(new Set([401]));
    // The entries of the client come before the one that the proxy appends.
    expect((await statuses(harness, (i) => `10.0.2.${i}, 10.0.0.3`)).at(-1)).toBe(429);
  });

  it('a client cannot hide the entry of its proxy behind thousands of headers', async () => {
    const harness = await openHarness({ trustedProxies: LOCAL });
    const opened = await client(harness);
    const many = 'a:b\r\n'.repeat(2_500);
    opened.write(
      `GET /tocsin/v1/access HTTP/1.1\r\nHost: localhost\r\n${many}X-Forwarded-For: 10.0.0.1\r\n\r\n`,
    );
    await soon(() => opened.statuses).toEqual([200]);
    await soon(() => opened.text).toContain('"name":"10.0.0.1"');
  });

  it('the header of other clients is ignored', async () => {
    const harness = await openHarness({ web });
    expect((await statuses(harness, (i) => `10.0.1.${i}`)).at(-1)).toBe(429);
  });
});

describe.skipIf(!hasOpenssl)('over TLS', () => {
  let folder = '';
  let certificate: WebCertificate;
  beforeAll(async () => {
    folder = await mkdtemp(`${tmpdir()}/tocsin-connections-`);
    certificate = await webCertificate(folder, 'server');
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  const web = (): WebSettings => ({
    ...OPEN,
    http2: true,
    tls: {
      clientAuth: 'NoClientCert',
      clientSans: null,
      fingerprint: certificate.cert,
      context: { cert: certificate.cert, key: certificate.key },
    },
  });

  const secure = (
    limits: NonNullable<HttpOptions['connectionLimits']> = {},
    more: Partial<HttpOptions> = {},
  ) => openHarness({ connectionLimits: limits, web: web(), ...more });

  const session = async (
    harness: ApiHarness,
    options: object = {},
  ): Promise<ClientHttp2Session> => {
    const opened = connectHttp2(harness.url, { ca: certificate.cert, ...options });
    opened.on('error', () => undefined);
    sessions.add(opened);
    await once(opened, 'connect');
    return opened;
  };

  const closing = (from: ClientHttp2Session): Promise<void> =>
    new Promise((resolve) => from.once('close', () => resolve()));

  const ask = async (from: ClientHttp2Session, path: string, body?: string) => {
    const stream = from.request({
      ':path': path,
      ':method': body === undefined ? 'GET' : 'POST',
    });
    stream.end(body);
    const [headers] = (await once(stream, 'response')) as [Record<string, unknown>];
    return { status: headers[':status'], text: (await stream.toArray()).join('') };
  };

  const figure = async (from: ClientHttp2Session, line: string): Promise<number> => {
    const { text } = await ask(from, '/metrics');
    return Number(
      text
        .split('\n')
        .find((each) => each.startsWith(`${line} `))
        ?.slice(line.length + 1),
    );
  };

  it('a handshake that never ends is aborted, also when it continues byte by byte', async () => {
    const harness = await secure();
    const silent = await client(harness);
    const slow = await client(harness);
    for (let i = 0; i < HTTP_LIMITS.headersTimeoutMs / 1_000 + 1; i++) {
      // The beginning of a record that announces 16 kB.
      slow.write(i === 0 ? '\x16\x03\x01\x40\x00\x01' : '\x00');
      const http2 = await session(harness);
      expect((await ask(http2, '/-/healthy')).status).toBe(200);
      http2.destroy();
      harness.clock.advance(1_000);
    }
    await soon(() => [silent.isClosed, slow.isClosed]).toEqual([true, true]);
    const line = 'tocsin_http_connections_closed_total{reason="handshake-timeout"}';
    expect(await figure(await session(harness), line)).toBe(2);
  });

  it('handshakes that never end make room for a push', async () => {
    const harness = await secure({ connections: 4 }, { trustedProxies: LOCAL });
    await clients(harness, 12);
    expect((await ask(await session(harness), '/api/v2/alerts', ALERT)).status).toBe(200);
  });

  it('an idle session is closed to make room, one with a stream in progress is not', async () => {
    const harness = await secure({ connections: 2 }, { trustedProxies: LOCAL });
    const busy = await session(harness);
    const pushing = busy.request({ ':path': '/api/v2/alerts', ':method': 'POST' });
    pushing.write(ALERT.slice(0, -1));
    const unused = await session(harness);
    const gone = closing(unused);
    harness.clock.advance(HTTP_LIMITS.freshMs);
    expect((await ask(await session(harness), '/-/healthy')).status).toBe(200);
    await gone;
    pushing.end(ALERT.slice(-1));
    const [headers] = (await once(pushing, 'response')) as [Record<string, unknown>];
    expect(headers[':status']).toBe(200);
  });

  it('when all sessions are busy a probe and a push are served, a list is not', async () => {
    const harness = await secure({ connections: 2 }, { trustedProxies: LOCAL });
    for (let i = 0; i < 2; i++) {
      const busy = await session(harness);
      busy.request({ ':path': '/api/v2/alerts', ':method': 'POST' }).write('[');
      await new Promise((resolve) => busy.ping(resolve));
    }
    for (const [path, body, status] of [
      ['/-/leader', undefined, 200],
      ['/api/v2/alerts', ALERT, 200],
      ['/api/v2/alerts', undefined, 503],
    ] as const) {
      const opened = await session(harness);
      const gone = closing(opened);
      expect((await ask(opened, path, body)).status).toBe(status);
      await gone;
    }
  });

  it('a body that comes byte by byte ends its stream, and the session continues', async () => {
    const harness = await secure();
    const http2 = await session(harness);
    const slow = http2.request({ ':path': '/api/v2/alerts', ':method': 'POST' });
    slow.on('error', () => undefined);
    const ended = once(slow, 'close');
    for (let i = 0; i <= HTTP_LIMITS.requestTimeoutMs / 1_000; i++) {
      if (!slow.destroyed) slow.write(' ');
      expect((await ask(http2, '/-/healthy')).status).toBe(200);
      harness.clock.advance(1_000);
    }
    await ended;
    const line = 'tocsin_http_connections_closed_total{reason="request-timeout"}';
    expect(await figure(http2, line)).toBe(1);
  });

  it('the cookies of a login proxy pass over HTTP/2, each as a header of its own', async () => {
    const http2 = await session(await secure(), { maxSendHeaderBlockLength: 1_000_000 });
    const cookie = Array.from({ length: 150 }, (_, i) => `part${i}=${'x'.repeat(600)}`);
    const stream = http2.request({ ':path': '/-/healthy', cookie }).resume();
    const [headers] = await once(stream, 'response');
    expect(headers[':status']).toBe(200);
  });

  it('streams that read nothing lose their place, and the session continues', async () => {
    const harness = await secure();
    await ask(
      await session(harness),
      '/api/v2/alerts',
      JSON.stringify(
        Array.from({ length: 20 }, (_, i) => ({
          labels: { alertname: `A${i}` },
          annotations: { long: 'x'.repeat(60_000) },
        })),
      ),
    );
    // The client never opens the flow-control window of its streams, so the server may send
    // nothing.
    const stuck = await session(harness, { settings: { initialWindowSize: 0 } });
    const streams = Array.from({ length: OF_ONE_CLIENT }, () =>
      stuck.request({ ':path': '/api/v2/alerts' }),
    );
    for (const stream of streams) stream.on('error', () => undefined);
    await Promise.all(streams.map((stream) => once(stream, 'response')));
    const other = await session(harness);
    const asked = ask(other, '/api/v2/status');
    // The clock stops with the first free place, so that the read does not wait too long.
    while ((await closed(harness, 'reader-for-room')) === 0) {
      await socketEvents(5);
      harness.clock.advance(100);
    }
    expect((await asked).status).toBe(200);
    await soon(() => streams.some(({ destroyed }) => destroyed)).toBe(true);
    expect(stuck.destroyed).toBe(false);
  });

  it('many streams of one session use no more than one connection may', async () => {
    const harness = await secure();
    const http2 = await session(harness);
    const held = 'x'.repeat(200 * 1024);
    const streams = Array.from({ length: 8 }, () =>
      http2.request({ ':path': '/api/v2/alerts', ':method': 'POST' }),
    );
    for (const stream of streams) stream.on('error', () => undefined).write(held);
    const other = await session(harness);
    const all = streams.length * held.length - HTTP_LIMITS.bytesOfEach;
    await soon(() => figure(other, 'tocsin_request_bytes_in_flight')).toBe(all);
    http2.destroy();
    await soon(() => figure(other, 'tocsin_request_bytes_in_flight')).toBe(0);
  });

  it('bytes after the handshake that are not HTTP/2 end their connection', async () => {
    const harness = await secure();
    const http2 = await session(harness);
    http2.socket.on('error', () => undefined);
    const { connect } = await import('node:tls');
    const { hostname, port } = new URL(harness.url);
    const broken = connect({
      host: hostname,
      port: Number(port),
      ca: certificate.cert,
      ALPNProtocols: ['h2'],
    });
    broken.on('error', () => undefined).on('data', () => undefined);
    await once(broken, 'secureConnect');
    broken.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
    await soon(() => broken.closed).toBe(true);
    const line = 'tocsin_http_connections_closed_total{reason="malformed"}';
    await soon(() => figure(http2, line)).toBe(1);
  });
});
