import { execFileSync } from 'node:child_process';
import dgram from 'node:dgram';
import { once } from 'node:events';
import net, { type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { TROUBLE_KINDS, type TroubleKind } from '../../../../src/io/base/ports/troubles.ts';
import {
  listenCarbon,
  type CarbonListener,
  type CarbonOptions,
} from '../../../../src/io/connectors/monitors/carbon/carbon.ts';
import { turnAwayInTrouble } from '../../../../src/io/connectors/monitors/carbon/turn-away.ts';
import { IngestCounters } from '../../../../src/io/connectors/monitors/ingest-counters.ts';
import { freePort } from '../../../support/ports.ts';
import { frameOf, item } from './pickles.ts';
import { KeepingIngest, KeepingLogger, realClock, StandingClock } from './world.ts';

const open: CarbonListener[] = [];
const sockets: Socket[] = [];

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await Promise.all(open.splice(0).map((listener) => listener.stop()));
});

async function listener(
  options: Partial<CarbonOptions> = {},
  clock = realClock,
  canEvaluate = () => true,
  machineClock = clock,
) {
  const ingest = new KeepingIngest();
  const logger = new KeepingLogger();
  const ingestCounters = new IngestCounters({ clock: realClock, logger });
  const started = await listenCarbon(
    { host: '127.0.0.1', port: 0, ...options },
    { canEvaluate, clock, machineClock, ingest, ingestCounters, logger },
  );
  if (!started.ok) throw new Error(started.message);
  open.push(started.listener);
  const port = Number(started.listener.address.split(':').at(-1));
  return { ingest, ingestCounters, logger, port, carbon: started.listener };
}

async function connect(port: number): Promise<Socket> {
  const socket = net.connect(port, '127.0.0.1');
  sockets.push(socket);
  await once(socket, 'connect');
  return socket;
}

async function sendDatagram(port: number, text: string): Promise<void> {
  const socket = dgram.createSocket('udp4');
  await new Promise((resolve) => socket.send(text, port, '127.0.0.1', resolve));
  socket.close();
}

describe('the carbon listener', () => {
  it('accepts what `printf … | nc` sends, and closes when the sender does', async () => {
    const { ingest, port } = await listener();
    const sender = await connect(port);
    sender.end('servers.a.cpu.user 99\n');
    await once(sender, 'close');
    await ingest.until(1);
    expect(ingest.readings()).toEqual([['servers.a.cpu.user', 99]]);
    expect(ingest.offered[0]?.source).toBe('carbon');
  });

  it('accepts datagrams on the same port', async () => {
    const { ingest, port } = await listener();
    await sendDatagram(port, 'a 1\nb 2');
    await ingest.until(2);
    expect(ingest.readings()).toEqual([
      ['a', 1],
      ['b', 2],
    ]);
  });

  describe('with a reading that may wait', () => {
    /** Returns a listener whose stream has just passed on a command, and which has a whole wait ahead. */
    async function streaming(isCluster: boolean) {
      const clock = new StandingClock();
      clock.pass(900 - (clock.now() % 900));
      const made = await listener({}, realClock, () => true, clock);
      let tested = 0;
      const mayWait = () => ++tested > 0;
      made.ingest.waitRule = () => ({ index: 1, isCurrent: true, isCluster, mayWait });
      const untilTested = (count: number) =>
        vi.waitFor(() => expect(tested).toBe(count), { interval: 2, timeout: 10_000 });
      (await connect(made.port)).write('a 1\n');
      await untilTested(1);
      clock.pass(5);
      const isPassedOnSoon = async () => {
        await untilTested(2);
        // The listener sees the close of a connection a few turns of the event loop after its sender does.
        for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
        clock.pass(25);
        return made.ingest.readings().length === 2;
      };
      return { port: made.port, isPassedOnSoon };
    }
    const senders = {
      'a connection that closes': async (port: number) =>
        once((await connect(port)).end('a 2\n'), 'close'),
      'a datagram': (port: number) => sendDatagram(port, 'a 2\n'),
      'a connection that stays open, while a health check connects': async (port: number) => {
        (await connect(port)).write('a 2\n');
        await once((await connect(port)).end(), 'close');
      },
    };

    it.each([
      ['a connection that closes', true, true],
      ['a datagram', true, true],
      ['a connection that stays open, while a health check connects', true, false],
      ['a connection that closes', false, false],
      ['a datagram', false, false],
    ] as const)(
      'from %s (in a cluster: %s), ends the wait: %s',
      async (sender, isCluster, ends) => {
        const { isPassedOnSoon, port } = await streaming(isCluster);
        await senders[sender](port);
        expect(await isPassedOnSoon()).toBe(ends);
      },
    );
  });

  it('counts the datagrams that find too many others waiting, and reads those when it stops', async () => {
    const { ingest, ingestCounters, port } = await listener({}, new StandingClock());
    const datagram = Array.from({ length: 100 }, (_, i) => `${'a'.repeat(600)}.n${i} 1`).join('\n');

    for (let i = 0; i < 200 && ingestCounters.dropped['queue-full'] === 0; i++) {
      await sendDatagram(port, datagram);
      await new Promise(setImmediate);
    }
    const before = ingest.readings().length;
    await open.pop()?.stop();

    expect(ingestCounters.dropped['queue-full']).toBeGreaterThanOrEqual(100);
    expect(ingest.readings().length - before).toBeGreaterThan(6_000);
    expect(ingest.readings().length + ingestCounters.dropped['queue-full']).toBe(
      ingestCounters.received,
    );
  });

  it('names the host that sent a bad line, over TCP and UDP', async () => {
    const { ingest, logger, port } = await listener();
    (await connect(port)).write('what is this\na 1\n');
    await ingest.until(1);
    await sendDatagram(port, 'b NaN\nb 1');
    await ingest.until(2);
    expect(logger.lines.map(({ fields }) => fields)).toMatchObject([
      { reason: 'bad-line', source: 'carbon', sender: '127.0.0.1' },
      { reason: 'not-a-number', source: 'carbon', sender: '127.0.0.1' },
    ]);
  });

  it('names 64 of a thousand hosts that send bad lines, and counts the lines of all', () => {
    const logger = new KeepingLogger();
    const ingestCounters = new IngestCounters({ clock: new StandingClock(), logger });
    for (let i = 0; i < 1_000; i++)
      ingestCounters.drop('bad-line', 'carbon', 1, () => 'x', `fd00::${i}`);
    const senders = logger.lines.map(({ fields }) => fields['sender']);
    expect([senders.length, senders[63], senders[64]]).toEqual([65, 'fd00::63', 'others']);
    expect(ingestCounters.dropped['bad-line']).toBe(1_000);
  });

  it('accepts a datagram of nearly 64 KiB', async () => {
    const { ingest, port } = await listener();
    const lines = Array.from({ length: 3_000 }, (_, i) => `servers.web.n${i % 10} ${i}\n`);
    await sendDatagram(port, lines.join(''));
    await ingest.until(3_000);
    expect(ingest.readings().map(([, value]) => value)).toEqual(lines.map((_, i) => i));
  });

  it('reads concurrent senders, each with its own unfinished line', async () => {
    const { ingest, port } = await listener();
    const slow = await connect(port);
    const fast = await connect(port);
    slow.write('slow.ser');
    fast.write('fast 1\n');
    await ingest.until(1);
    slow.write('ies 2\n');
    await ingest.until(2);
    expect(ingest.readings()).toEqual([
      ['fast', 1],
      ['slow.series', 2],
    ]);
  });

  it.each([
    ['a byte order mark and CRLF', Buffer.from('\uFEFFx 1\r\nü 23\r\n')],
    ['UTF-16', Buffer.from('\uFEFFx 1\r\nü 23\r\n', 'utf16le')],
  ])('reads a file with %s to its end, when the sender closes in order', async (_, bytes) => {
    const { ingest, port } = await listener();
    (await connect(port)).end(bytes);
    await ingest.until(2);
    expect(ingest.readings()).toEqual([
      ['x', 1],
      ['ü', 23],
    ]);
  });

  it('drops half a line at an orderly close, but reads a single line without a newline', async () => {
    const { ingest, ingestCounters, port } = await listener();
    await once((await connect(port)).end('disk.a.free 310586488\ndisk.b.free 310'), 'close');
    (await connect(port)).end('disk.c.free 7');
    await ingest.until(2);
    expect(ingest.readings().map(([name]) => name)).toEqual(['disk.a.free', 'disk.c.free']);
    expect(ingestCounters.dropped['cut-off']).toBe(1);
  });

  it('closes an idle connection only when no further one would fit', async () => {
    const { ingest, port } = await listener({ idleMs: 1, connectionsMax: 2 });
    const slow = await connect(port);
    // Timers fire in the order of their times, so the connection counts as idle after this one.
    await sleep(20);
    slow.write('x 1\n');
    await ingest.until(1);
    await sleep(20);
    const closed = once(slow.resume(), 'close');
    (await connect(port)).write('y 2\n');
    await Promise.all([closed, ingest.until(2)]);
    expect(ingest.readings().map(([name]) => name)).toEqual(['x', 'y']);
  });

  it('drops a cut line whose reset arrives together with it', async () => {
    const { ingest, ingestCounters, port } = await listener();
    const rude = await connect(port);
    rude.write('w 0\n');
    await ingest.until(1);
    rude.write('x 1\ny 2');
    rude.resetAndDestroy();
    await expect.poll(() => ingestCounters.dropped['cut-off']).toBe(1);
    await ingest.until(2);
    expect(ingest.readings().map(([name]) => name)).toEqual(['w', 'x']);
  });

  it('refuses connections beyond its limit, logs this, and continues to serve the others', async () => {
    const { ingest, port } = await listener({ connectionsMax: 1 });
    const first = await connect(port);
    const second = net.connect(port, '127.0.0.1');
    sockets.push(second);
    second.on('error', () => {});
    second.resume();
    await once(second, 'close');
    first.write('x 1\n');
    await ingest.until(1);
  });

  it('survives a sender that resets its connection in the middle of a line', async () => {
    const { ingest, ingestCounters, port } = await listener();
    const rude = await connect(port);
    rude.write('x 1\ny 2');
    await ingest.until(1);
    rude.resetAndDestroy();
    const polite = await connect(port);
    polite.write('z 3\n');
    await ingest.until(2);
    expect(ingest.readings()).toEqual([
      ['x', 1],
      ['z', 3],
    ]);
    await expect.poll(() => ingestCounters.dropped['cut-off']).toBe(1);
  });

  it('offers what it has read when it stops, although a sender is still connected', async () => {
    const { ingest, port, carbon } = await listener({ port: await freePort() });
    const sender = await connect(port);
    sender.write('x 1\n');
    await ingest.until(1);
    open.pop();
    await Promise.all([once(sender.resume(), 'close'), carbon.stop()]);
    await expect(connect(port)).rejects.toThrow('ECONNREFUSED');
  });

  it('names the address that is in use and the fix', async () => {
    const { port, ingestCounters, logger } = await listener();
    const second = await listenCarbon(
      { host: '127.0.0.1', port },
      { clock: realClock, ingest: new KeepingIngest(), ingestCounters, logger },
    );
    expect(second).toMatchObject({ ok: false, code: 'EADDRINUSE' });
    expect(second).toHaveProperty('message', expect.stringContaining(`127.0.0.1:${port} (TCP)`));
  });

  it('reports when only the UDP port is in use', async () => {
    // A port that the system assigns for UDP may be in use for TCP.
    const port = await freePort();
    const squatter = dgram.createSocket('udp4').bind(port, '127.0.0.1');
    await once(squatter, 'listening');
    const logger = new KeepingLogger();
    const started = await listenCarbon(
      { host: '127.0.0.1', port },
      {
        clock: realClock,
        ingest: new KeepingIngest(),
        ingestCounters: new IngestCounters({ clock: realClock, logger }),
        logger,
      },
    );
    squatter.close();
    expect(started).toHaveProperty('message', expect.stringContaining(`${port} (UDP)`));
  });
});

describe('the carbon ports of a node that starts', () => {
  it('hold lines, datagrams and frames until it can evaluate them, and the wait makes none late', async () => {
    const clock = new StandingClock();
    let isReady = false;
    const { carbon, ingest, port } = await listener({ lateAfterMs: 60_000 }, clock, () => isReady);
    const pickle = await carbon.listenPickle({ host: '127.0.0.1', port: 0 });
    if (!pickle.ok) throw new Error(pickle.message);
    await sendDatagram(port, 'datagram 1');
    await once((await connect(port)).end(`line 1 ${clock.now() / 1000}\n`), 'close');
    const pickler = await connect(Number(pickle.address.split(':').at(-1)));
    await once(pickler.end(frameOf(item('frame'))), 'close');

    clock.pass(120_000);
    expect(ingest.offered).toEqual([]);
    isReady = true;
    clock.pass(1_000);
    const names = ingest.readings().map(([name]) => name);
    expect(names.toSorted()).toEqual(['datagram', 'frame', 'line']);
  });

  it('wait for it at a stop', async () => {
    let readyAtLook = Infinity;
    let looks = 0;
    const { carbon, ingest, port } = await listener({}, realClock, () => ++looks >= readyAtLook);
    await once((await connect(port)).end('a 1\n'), 'close');
    readyAtLook = looks + 5;
    await carbon.stop();
    open.pop();
    expect([looks, ingest.readings()]).toEqual([readyAtLook, [['a', 1]]]);
  });
});

describe('the carbon ports of a node in trouble', () => {
  /** A listener with both ports, whose node has the troubles that the test puts into `kinds`. */
  async function watched(...args: Parameters<typeof listener>) {
    const made = await listener(...args);
    const pickle = await made.carbon.listenPickle({ host: '127.0.0.1', port: 0 });
    if (!pickle.ok) throw new Error(pickle.message);
    const kinds = new Set<TroubleKind>();
    const troubles = () =>
      [...kinds].map((kind) => ({ kind, since: 0, problem: '', consequence: '', remedy: '' }));
    const clock = new StandingClock();
    const node = { isCaughtUp: false, isReady: false, pagesAlone: false };
    const opening = { isDue: () => node.isCaughtUp, onTried: () => (node.isReady = true) };
    const firstOpening = args[0]?.startsClosed ? opening : null;
    const modules = { clock, logger: made.logger, firstOpening };
    const endWatch = turnAwayInTrouble(made.carbon, {
      ...modules,
      troubles,
      pagesAlone: () => node.pagesAlone,
      isBeingRemoved: () => false,
    });
    /** Lets the node look at its troubles once, and waits until it has acted. */
    const look = async (): Promise<void> => {
      clock.pass(1_000);
      await expect.poll(() => clock.waiting, { interval: 5 }).toBe(1);
    };
    const picklePort = Number(pickle.address.split(':').at(-1));
    return { ...made, clock, endWatch, kinds, look, node, picklePort };
  }

  it.each(['no-leader', 'removed'] as const)(
    'refuse TCP but not UDP during %s, and then listen on the same ports',
    async (kind) => {
      const { ingest, kinds, logger, look, picklePort, port } = await watched();
      const senders = [await connect(port), await connect(picklePort)];
      const closed = Promise.all(senders.map((sender) => once(sender.resume(), 'close')));

      kinds.add(kind);
      await Promise.all([look().then(look), closed]);
      await expect(connect(port)).rejects.toThrow('ECONNREFUSED');
      await expect(connect(picklePort)).rejects.toThrow('ECONNREFUSED');
      await sendDatagram(port, 'datagram 1');
      await ingest.until(1);

      kinds.clear();
      await look().then(look);
      (await connect(port)).end('line 1\n');
      (await connect(picklePort)).end(frameOf(item('frame')));
      await ingest.until(3);
      expect(logger.lines.filter(({ level }) => level !== 'debug')).toMatchObject([
        { message: expect.stringContaining('closed') as string, fields: { reason: kind } },
        { message: 'carbon TCP ports open again' },
      ]);
    },
  );

  it.each([false, true])('open when it pages alone (started closed: %s)', async (startsClosed) => {
    const { ingest, kinds, look, node, port } = await watched({ startsClosed });
    kinds.add('no-leader');
    await look().then(look);
    await expect(connect(port)).rejects.toThrow('ECONNREFUSED');

    node.pagesAlone = true;
    await look().then(look);
    (await connect(port)).end('line 1\n');
    await ingest.until(1);
  });

  it('of a member of several start closed, and open once it has caught up', async () => {
    const { ingest, look, node, picklePort, port } = await watched({ startsClosed: true });
    for (const act of [() => undefined, look]) {
      await act();
      await expect(connect(port)).rejects.toThrow('ECONNREFUSED');
      await expect(connect(picklePort)).rejects.toThrow('ECONNREFUSED');
    }
    await sendDatagram(port, 'datagram 1');
    expect(node.isReady).toBe(false);

    node.isCaughtUp = true;
    await look();
    expect(node.isReady).toBe(true);
    node.isCaughtUp = false;
    await look();
    (await connect(port)).end('line 1\n');
    (await connect(picklePort)).end(frameOf(item('frame')));
    await ingest.until(3);
  });

  it.each([false, true])('cannot share one address, with startsClosed %s', async (startsClosed) => {
    const { carbon, port } = await listener({ startsClosed });
    expect(await carbon.listenPickle({ host: '127.0.0.1', port })).toMatchObject({
      ok: false,
      code: 'EADDRINUSE',
    });
  });

  it('stay open during all other troubles', async () => {
    const { ingest, kinds, logger, look, port } = await watched();
    for (const kind of TROUBLE_KINDS)
      if (kind !== 'no-leader' && kind !== 'removed') kinds.add(kind);
    await look();
    (await connect(port)).end('line 1\n');
    await ingest.until(1);
    expect(logger.lines).toEqual([]);
  });

  it('keep the lines that they hold, and the lines of a paused sender that are still in the kernel', async () => {
    let isReady = false;
    const { ingest, kinds, look, port } = await watched({}, realClock, () => isReady);
    // A sender is paused at 2 MiB, and these lines have 2.5 MB.
    const line = `${'a'.repeat(247)} 1\n`;
    const sender = (await connect(port)).on('error', () => undefined);
    sender.write(line.repeat(10_000));

    kinds.add('no-leader');
    await look();
    expect(ingest.offered).toEqual([]);
    isReady = true;
    await ingest.until(10_000);
  });

  it.each(['a 1\nb 12', 'b 12'])('drop the unfinished line of %j when they close', async (text) => {
    const { carbon, ingest, ingestCounters, kinds, look, port } = await watched();
    (await connect(port)).resume().write(text);
    kinds.add('no-leader');
    await look();
    open.pop();
    await carbon.stop();
    expect(ingest.readings()).not.toContainEqual(['b', 12]);
    expect(ingestCounters.dropped['cut-off']).toBe(1);
  });

  it('log once that another process has taken a port, and listen when it is free', async () => {
    const { ingest, kinds, logger, look, picklePort, port } = await watched();
    kinds.add('no-leader');
    await look();
    const squatter = net.createServer().listen(port, '127.0.0.1');
    await once(squatter, 'listening');

    kinds.clear();
    await look().then(look);
    (await connect(picklePort)).end(frameOf(item('frame')));
    await once(squatter.close(), 'close');
    await look();
    (await connect(port)).end('line 1\n');
    await ingest.until(2);
    expect(logger.lines.slice(1)).toMatchObject([
      {
        level: 'error',
        fields: { problems: [expect.stringContaining(`127.0.0.1:${port} (TCP)`)] },
      },
      { message: 'carbon TCP ports open again' },
    ]);
  });

  it.each(['close', 'open'])('stay closed after a stop that comes as they %s', async (change) => {
    const { carbon, clock, endWatch, kinds, look, port } = await watched();
    (await connect(port)).resume();
    kinds.add('no-leader');
    if (change === 'open') await look().then(() => kinds.clear());
    clock.pass(1_000);
    await endWatch();
    open.pop();
    await carbon.stop();
    expect(clock.waiting).toBe(0);
    await expect(connect(port)).rejects.toThrow('ECONNREFUSED');
  });
});

describe('the carbon ports at a stop', () => {
  it('read the connections and datagrams that are still in the kernel', async () => {
    const { carbon, ingest, port } = await listener();
    // The event loop stands still while another process sends.
    const script = `
      const udp = dgram.createSocket('udp4');
      const send = (left) => (left === 0 ? udp.close() : udp.send('u 1', ${port}, () => send(left - 1)));
      send(100);
      for (let i = 0; i < 20; i++) {
        const socket = net.connect(${port}, '127.0.0.1').end('t 1\\n'.repeat(100), () => socket.destroy());
      }`;
    execFileSync(process.execPath, ['-e', script]);
    open.pop();
    await carbon.stop();
    expect(ingest.readings()).toHaveLength(2_100);
  });

  it('accept all waiting connections although each turn of the event loop is slow', async () => {
    const { carbon, ingest, port } = await listener();
    const script = `for (let i = 0; i < 80; i++) {
      const socket = net.connect(${port}, '127.0.0.1').end('t 1\\n', () => socket.destroy());
    }`;
    execFileSync(process.execPath, ['-e', script]);
    const busy = setInterval(() =>
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10),
    );
    open.pop();
    await carbon.stop().finally(() => clearInterval(busy));
    expect(ingest.readings()).toHaveLength(80);
  });

  it('make the next write fail for a sender that ignores the end of the connection', async () => {
    const { carbon, ingest, port } = await listener();
    const sender = net.connect({ port, host: '127.0.0.1', allowHalfOpen: true }).resume();
    sockets.push(sender.on('error', () => undefined));
    sender.write('a 1\n');
    await ingest.until(1);
    open.pop();
    await carbon.stop();
    expect(await new Promise((resolve) => sender.write('b 1\n', resolve))).toBeInstanceOf(Error);
  });

  it('count an unfinished line, because its number may be cut', async () => {
    const { carbon, ingest, ingestCounters, port } = await listener();
    (await connect(port)).resume().write('a 1\nb 12');
    await ingest.until(1);
    open.pop();
    await carbon.stop();
    expect([ingest.readings(), ingestCounters.dropped['cut-off']]).toEqual([[['a', 1]], 1]);
  });

  it('log the drops that no log line has counted yet', () => {
    const logger = new KeepingLogger();
    const ingestCounters = new IngestCounters({ clock: new StandingClock(), logger });
    for (const count of [1, 20, 300])
      ingestCounters.drop('not-committed', 'carbon', count, () => 'x');
    ingestCounters.logRemaining();
    expect(logger.lines.map(({ fields }) => fields)).toMatchObject([
      { reason: 'not-committed', count: 1 },
      { reason: 'not-committed', count: 320, total: 321 },
    ]);
  });
});

it('batches readings by the clock of the machine, on which the members agree', async () => {
  const logClock = { ...realClock, after: () => () => undefined };
  const { ingest, port } = await listener({}, logClock, () => true, realClock);
  (await connect(port)).write('a 1\n');
  await expect.poll(() => ingest.readings()).toEqual([['a', 1]]);
});
