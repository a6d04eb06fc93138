/** Kept connections for several requests, and what happens when the receiver closes one. */

import net, { type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { exchange, type ExchangeResult } from '../../../../src/io/base/http-client/exchange.ts';
import { KeptConnections } from '../../../../src/io/base/http-client/kept-connections.ts';
import type { ReusableConnection } from '../../../../src/io/base/http-client/reusable-connection.ts';
import type { Confirmation } from '../../../../src/io/base/ports/notifier.ts';
import { patientClock } from '../../../support/patient-clock.ts';
import { VirtualClock } from '../../../support/simulator/virtual-clock.ts';
import { VirtualTime } from '../../../support/simulator/virtual-time.ts';
import { socketEvents } from '../../../support/socket-events.ts';
import { ROUTE } from './servers.ts';

/** It stands still, so that no kept connection becomes too old while this process is paused. */
const clock = { ...patientClock, now: () => 0, monotonicMs: () => 0 };

const closers: (() => unknown)[] = [];

afterEach(() => {
  for (const close of closers.splice(0)) close();
});

const OK = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';
const DELIVERED = { kind: 'response', response: { status: 200 } };

/** A receiver that gets each request with the number of its connection, from 1. */
class Receiver {
  readonly #server: net.Server;
  readonly sockets: Socket[] = [];
  readonly requests: { readonly connection: number; readonly text: string }[] = [];

  constructor(answer: (socket: Socket, request: number) => void) {
    this.#server = net.createServer((socket) => {
      const connection = this.sockets.push(socket.on('error', () => undefined));
      socket.on('data', (bytes) => {
        answer(socket, this.requests.push({ connection, text: bytes.toString('latin1') }));
      });
    });
    closers.push(
      () => this.#server.close(),
      () => this.sockets.forEach((each) => each.destroy()),
    );
  }

  /** The connection of each request. */
  get connections(): readonly number[] {
    return this.requests.map(({ connection }) => connection);
  }

  async url(): Promise<URL> {
    if (!this.#server.listening) {
      await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve));
    }
    return new URL(`http://127.0.0.1:${(this.#server.address() as net.AddressInfo).port}/`);
  }
}

class Sender {
  readonly connections = new KeptConnections<ReusableConnection>({ clock });

  constructor() {
    closers.push(() => this.connections.close());
  }

  async send(receiver: Receiver, confirm?: () => Promise<Confirmation>): Promise<ExchangeResult> {
    const request = {
      url: await receiver.url(),
      method: 'POST',
      headers: {},
      body: Buffer.from('{}'),
    };
    const options = { route: ROUTE, bodyBytesMax: 1_000, restMsMax: 20 };
    const { signal } = new AbortController();
    return exchange(
      request,
      confirm === undefined ? options : { ...options, confirm },
      { clock, connections: this.connections },
      signal,
    );
  }
}

describe('a receiver', () => {
  it('is sent one request after the other on one connection', async () => {
    const receiver = new Receiver((socket) => socket.write(OK));
    const sender = new Sender();
    for (let i = 0; i < 3; i++) expect(await sender.send(receiver)).toMatchObject(DELIVERED);
    expect(receiver.connections).toEqual([1, 1, 1]);
  });

  it('that closed its connection meanwhile gets a new one, and then one for each request', async () => {
    const receiver = new Receiver((socket) => socket.write(OK));
    const sender = new Sender();
    await sender.send(receiver);
    receiver.sockets[0]?.end();
    // It closes when the sender has noticed the end, and has closed its side.
    await expect.poll(() => receiver.sockets[0]?.closed).toBe(true);
    for (let i = 0; i < 2; i++) expect(await sender.send(receiver)).toMatchObject(DELIVERED);
    expect(receiver.connections).toEqual([1, 2, 3]);
    expect(receiver.requests.at(-1)?.text).toContain('connection: close');
  });

  it('that closes while leadership is confirmed also gets a new connection', async () => {
    const receiver = new Receiver((socket) => socket.write(OK));
    const sender = new Sender();
    await sender.send(receiver);
    let asked = 0;
    const exchanged = await sender.send(receiver, async () => {
      if (++asked === 1) receiver.sockets[0]?.resetAndDestroy();
      // A quorum takes longer than a turn of the event loop.
      await socketEvents(5);
      return { isFresh: () => true };
    });
    expect(exchanged).toMatchObject(DELIVERED);
    // Each connection has its own confirmation.
    expect([receiver.connections, asked]).toEqual([[1, 2], 2]);
  });

  it('that closes when the next request arrives may have accepted it', async () => {
    const receiver = new Receiver((socket, request) => {
      if (request === 2) socket.destroy();
      else socket.write(OK);
    });
    const sender = new Sender();
    await sender.send(receiver);
    expect(await sender.send(receiver)).toMatchObject({ kind: 'no-response' });
    expect(await sender.send(receiver)).toMatchObject(DELIVERED);
    expect(receiver.connections).toEqual([1, 1, 2]);
  });

  it('is sent nothing on a kept connection once leadership is no longer confirmed', async () => {
    const receiver = new Receiver((socket) => socket.write(OK));
    const sender = new Sender();
    await sender.send(receiver);
    const exchanged = await sender.send(receiver, async () => ({ isFresh: () => false }));
    expect(exchanged).toMatchObject({ kind: 'not-sent' });
    expect(receiver.requests).toHaveLength(1);
  });

  it.each([
    ['says that it closes', 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n'],
    ['speaks an older version', 'HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n'],
    ['ends its lines in LF alone', 'HTTP/1.1 200 OK\nContent-Length: 0\n\n'],
    ['gives two lengths', 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n'],
    ['says more than its length', `${OK}HTTP/1.1 500 No\r\n\r\n`],
    ['gives no length', 'HTTP/1.1 200 OK\r\n\r\n'],
    [
      'gives a length and chunks',
      'HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
    ],
  ])('that %s gets a connection for each request', async (_title, answer) => {
    const receiver = new Receiver((socket) => socket.write(answer));
    const sender = new Sender();
    for (let i = 0; i < 2; i++) expect(await sender.send(receiver)).toMatchObject(DELIVERED);
    expect(receiver.connections).toEqual([1, 2]);
  });

  it.each([
    ['chunks', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n'],
    ['nothing', 'HTTP/1.1 204 No Content\r\n\r\n'],
  ])('that answers with %s keeps its connection', async (_title, answer) => {
    const receiver = new Receiver((socket) => socket.write(answer));
    const sender = new Sender();
    for (let i = 0; i < 2; i++) await sender.send(receiver);
    expect(receiver.connections).toEqual([1, 1]);
  });
});

describe('a connection that waits', () => {
  const connection = (): { isQuiet: boolean; isClosed: boolean; close(): void } => ({
    isQuiet: true,
    isClosed: false,
    close() {
      this.isClosed = true;
    },
  });

  it('is closed after a second', async () => {
    const time = new VirtualTime();
    const kept = new KeptConnections({ clock: new VirtualClock({ epochMs: 0 }, { time }) });
    const first = connection();
    kept.keep('a', first);
    await time.run(999);
    expect(kept.count).toBe(1);
    await time.run(1);
    expect([kept.count, first.isClosed]).toEqual([0, true]);
  });

  it('is not used after the machine was suspended', () => {
    let now = 0;
    const kept = new KeptConnections({ clock: { ...clock, now: () => now } });
    const first = connection();
    kept.keep('a', first);
    now = 60_000;
    expect([kept.take('a'), first.isClosed]).toEqual([undefined, true]);
    kept.close();
  });

  it('is one of at most 256 for a receiver, and 1,024 for all', () => {
    const kept = new KeptConnections({ clock });
    for (let i = 0; i < 300; i++) kept.keep('a', connection());
    expect(kept.count).toBe(256);
    for (const receiver of 'bcdefg')
      for (let i = 0; i < 300; i++) kept.keep(receiver, connection());
    expect(kept.count).toBe(1_024);
    kept.close();
    expect(kept.count).toBe(0);
  });
});
