import type { Socket } from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { BlockReader, hasChecksum } from '../../../../src/io/daemon/net/blocks.ts';
import type { Hello } from '../../../../src/io/daemon/net/hello.ts';
import { frameTag } from '../../../../src/io/daemon/net/hello.ts';
import { StandingClock } from '../../connectors/monitors/world.ts';
import { call, endWorld, greet, helloOf, member, pretender, until, welcome } from './world.ts';

afterEach(endWorld);

/** Lets this many seconds pass, one after the other, with all that happens in each. */
async function seconds(clock: StandingClock, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    clock.pass(1_000);
    await turn();
  }
}

describe('a peer that does not answer', () => {
  it('accepts the connection and never answers the hello: the connection is closed after 3 s', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const mute = await pretender(() => undefined);
    one.transport.setPeers([{ nodeId: 'node-2', address: mute.address }]);
    await until(() => mute.sockets.length === 2);
    await until(() => mute.sockets.every(({ bytesRead }) => bytesRead > 0));
    expect(one.receiver.unreachable).toEqual([]);
    clock.pass(3_000);
    await until(() => one.receiver.unreachable.length > 0);
    expect(one.problems()).toEqual(['peer did not respond within 3 s']);
  });

  it('loses its network: the control channel is closed after 4 s', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const cutOff = await pretender((socket) => {
      socket.write(welcome);
      socket.pause();
    });
    one.transport.setPeers([{ nodeId: 'node-2', address: cutOff.address }]);
    await until(() => one.isConnected('node-2'));
    await seconds(clock, 4);
    expect(one.isConnected('node-2')).toBe(true);
    await seconds(clock, 1);
    expect(one.receiver.unreachable).toEqual(['node-2']);
    expect(one.problems()[0]).toBe('peer has sent no heartbeat for 4 s');
    // It is dialled again at once, and answers again.
    clock.pass(50);
    await until(() => one.isConnected('node-2'));
  });

  it('loses its network: the channel of entries is dialled again as early as the control channel', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const channels: string[] = [];
    const cutOff = await pretender((socket, hello) => {
      if (hello.kind === 'peer') channels.push(hello.channel);
      socket.write(welcome);
      socket.pause();
    });
    one.transport.setPeers([{ nodeId: 'node-2', address: cutOff.address }]);
    await until(() => one.isConnected('node-2'));
    await seconds(clock, 6);
    await until(() => channels.length === 4);
    expect(channels.toSorted()).toEqual(['bulk', 'bulk', 'control', 'control']);
  });

  it('is back on the control channel only: small entries use that one, large ones do not', async () => {
    const one = await member('one', { clock: new StandingClock() });
    let received = '';
    const half = await pretender((socket, hello) => {
      if (hello.kind === 'peer' && hello.channel === 'bulk') return void socket.destroy();
      socket.write(welcome);
      socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1')));
    });
    one.transport.setPeers([{ nodeId: 'node-2', address: half.address }]);
    await until(() => {
      one.transport.send('node-2', Buffer.from('large'.repeat(1_000)), 'bulk');
      one.transport.send('node-2', Buffer.from('small'), 'bulk');
      return received.includes('small');
    });
    expect(received).not.toContain('large');
  });

  it('answers every heartbeat: the connection is kept for hours', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const two = await member('two');
    one.transport.setPeers([two]);
    await until(() => one.isConnected('node-2'));
    for (let i = 1; i <= 60; i++) {
      clock.pass(1_000);
      const bytes = (channel: 'control' | 'bulk') =>
        two.transport.stats().peers[0]?.[channel].bytesReceived ?? 0;
      // One every two seconds, and one every five.
      await until(() => bytes('control') >= Math.ceil(i / 2) * 16);
      await until(() => bytes('bulk') >= Math.ceil(i / 5) * 16);
      await turn();
    }
    expect(one.isConnected('node-2')).toBe(true);
    expect(one.receiver.unreachable).toEqual([]);
  });

  it('stops reading bulk: control continues, and bulk is closed after 10 s', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const heard: string[] = [];
    const slow = await pretender((socket, hello) => {
      socket.write(welcome);
      if (channelOf(hello) === 'bulk') socket.pause();
      else obey(socket, hello, heard);
    });
    one.transport.setPeers([{ nodeId: 'node-2', address: slow.address }]);
    await until(() => one.isConnected('node-2'));

    const frame = new Uint8Array(1024 * 1024);
    for (let i = 0; i < 64; i++) one.transport.send('node-2', frame, 'bulk');
    one.send('node-2', 'heartbeat');
    await until(() => heard.includes('heartbeat'));
    const bulk = () => one.transport.stats().peers[0]?.bulk;
    expect(bulk()?.framesDropped).toBeGreaterThan(20);
    expect(bulk()?.framesDropped).toBeLessThan(64);

    // The kernel may take some more bytes at any time, and the ten seconds then begin again.
    let secondsStill = 0;
    for (let i = 0; one.receiver.unreachable.length === 0; i++) {
      const heardBefore = heard.length;
      const sentBefore = bulk()?.bytesSent;
      await seconds(clock, 1);
      // A heartbeat comes every two seconds.
      if (i % 2 === 0) await until(() => heard.length > heardBefore);
      secondsStill = bulk()?.bytesSent === sentBefore ? secondsStill + 1 : 0;
    }
    expect(secondsStill).toBeOneOf([10, 11]);
    expect(one.receiver.unreachable).toEqual(['node-2']);
    expect(one.problems()[0]).toBe('peer has not read for 10 s');
    one.send('node-2', 'still here');
    await until(() => heard.includes('still here'));
  });

  it('reads slowly: the connection is kept, and every frame arrives', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const sizes: number[] = [];
    const slow = await pretender((socket, hello) => {
      socket.write(welcome);
      obey(socket, hello, [], sizes);
    });
    one.transport.setPeers([{ nodeId: 'node-2', address: slow.address }]);
    await until(() => one.isConnected('node-2'));
    const sizeBytes = 16 * 1024 * 1024;
    one.transport.send('node-2', new Uint8Array(sizeBytes), 'bulk');
    // Time passes only with progress, because the kernel may hold bytes back for many turns.
    for (let passedAt = 0; !sizes.includes(sizeBytes); await turn()) {
      const read = Math.max(...slow.sockets.map(({ bytesRead }) => bytesRead));
      if (read < passedAt + 1024 * 1024) continue;
      passedAt = read;
      await seconds(clock, 1);
    }
    expect(one.receiver.unreachable).toEqual([]);
  });

  it('sends a hello and then nothing for 15 s: the connection is closed', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const half = await greet(one.port, helloOf());
    await seconds(clock, 15);
    expect(one.transport.stats().peers).toHaveLength(1);
    await seconds(clock, 1);
    await half.closed;
    expect(one.logged('peer connection closed', 'problem')).toEqual(['nothing received for 15 s']);
    await until(() => one.transport.stats().peers.length === 0);
  });

  it('does not send a hello: it is disconnected after 3 s', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const { closed } = await call(one.port);
    await until(() => clock.waiting === 2);
    clock.pass(3_000);
    await closed;
    expect(one.logged('peer rejected', 'reason')).toEqual(['no hello within 3 s']);
  });

  it('only checks whether the port is open: nothing is logged', async () => {
    const one = await member('one');
    const { socket, closed } = await call(one.port);
    socket.end();
    await closed;
    expect(one.logger.lines).toEqual([]);
  });

  it('opens three hundred connections without a hello: the oldest are closed, and a member can connect', async () => {
    const one = await member('one', { clock: new StandingClock() });
    const open = new Set<number>();
    for (let i = 0; i < 300; i++) {
      const { closed } = await call(one.port);
      open.add(i);
      void closed.then(() => open.delete(i));
    }
    await until(() => open.size === 128);
    const { answer } = await greet(one.port, helloOf());
    expect(answer.kind).toBe('welcome');
    await until(() => open.size === 127);
    expect(Math.min(...open)).toBe(300 - 127);
  });
});

function channelOf(hello: Hello): string {
  return hello.kind === 'peer' ? hello.channel : '';
}

/** Reads frames as a member does, and answers heartbeats. */
function obey(socket: Socket, hello: Hello, texts: string[], sizes: number[] = []): void {
  if (hello.kind !== 'peer') return;
  const tag = frameTag(hello);
  const reader = new BlockReader({
    accepts: (other) => Buffer.compare(tag, other) === 0,
    isWhole: hasChecksum,
    sizeBytesMax: 64 * 1024 * 1024,
    take: (payload) => {
      if (payload.length === 0) socket.write(Buffer.concat([tag, Buffer.alloc(8)]));
      texts.push(Buffer.from(payload.subarray(0, 64)).toString());
      sizes.push(payload.length);
    },
  });
  socket.on('data', (chunk: Buffer) => reader.read(chunk));
}
