import { afterEach, describe, expect, it } from 'vitest';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import { StandingClock } from '../../connectors/monitors/world.ts';
import { ONE, TWO } from './certificates.ts';
import {
  call,
  connectAll,
  endWorld,
  greet,
  helloOf,
  member,
  portOf,
  pretender,
  until,
  welcome,
} from './world.ts';

afterEach(endWorld);

describe('members of a cluster', () => {
  it('two: frames are sent in both directions, on both channels, in order', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    one.send('node-2', 'a');
    one.send('node-2', 'b');
    two.send('node-1', 'c', 'bulk');
    await until(() => two.receiver.frames.length === 2 && one.receiver.frames.length === 1);
    expect(two.receiver.frames).toEqual([
      ['node-1', 'a'],
      ['node-1', 'b'],
    ]);
    expect(one.receiver.frames).toEqual([['node-2', 'c']]);
  });

  it('three: each gets frames from both others with their sender', async () => {
    const members = [await member('one'), await member('two'), await member('three')];
    await connectAll(...members);
    for (const each of members) {
      for (const { nodeId } of members) if (nodeId !== each.nodeId) each.send(nodeId, 'ping');
    }
    await until(() => members.every(({ receiver }) => receiver.frames.length === 2));
    for (const each of members) {
      const others = members.map(({ nodeId }) => nodeId).filter((id) => id !== each.nodeId);
      expect(each.receiver.frames.map(([from]) => from).toSorted()).toEqual(others);
    }
  });

  it('a frame of 16 MiB arrives complete, and heartbeats overtake it', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    const sizeBytes = 16 * 1024 * 1024;
    one.transport.send('node-2', new Uint8Array(sizeBytes).fill(7), 'bulk');
    one.send('node-2', 'heartbeat');
    await until(() => two.receiver.frames.length === 2);
    expect(two.receiver.frames[0]).toEqual(['node-1', 'heartbeat']);
    expect(two.receiver.sizes).toEqual(['heartbeat'.length, sizeBytes]);
  });

  it('a frame that is sent before the connection exists waits for it', async () => {
    const one = await member('one');
    const two = await member('two');
    one.transport.setPeers([two]);
    one.send('node-2', 'early');
    await until(() => two.receiver.frames.length === 1);
  });

  it('a frame without a known receiver, an empty one, and one that is too large are dropped and counted', async () => {
    const one = await member('one', { frameBytesMax: 100 });
    const two = await member('two');
    await connectAll(one, two);
    one.send('node-9', 'hello?');
    one.transport.send('node-2', new Uint8Array(101), 'bulk');
    one.send('node-2', '');
    one.send('node-2', 'last');
    await until(() => two.receiver.frames.length > 0);
    expect(two.receiver.frames).toEqual([['node-1', 'last']]);
    const { framesUndeliverable, peers } = one.transport.stats();
    expect(framesUndeliverable).toBe(2);
    expect(peers[0]?.control).toMatchObject({ framesSent: 1, framesDropped: 1 });
    expect(one.logged('frame dropped: too large', 'sizeBytes')).toEqual([101]);
  });

  it('the list of members may name the node itself', async () => {
    const one = await member('one');
    one.transport.setPeers([one]);
    expect(one.transport.stats().peers).toEqual([]);
  });

  it('counts the bytes of each channel', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    one.send('node-2', 'twelve bytes', 'bulk');
    await until(() => two.receiver.frames.length === 1);
    const [stats] = two.transport.stats().peers;
    expect(stats).toMatchObject({ nodeId: 'node-1', heard: true });
    expect(stats?.bulk).toMatchObject({ framesReceived: 1, bytesReceived: 12 + 16 });
    expect(one.transport.stats().peers[0]?.bulk).toMatchObject({
      connected: true,
      framesSent: 1,
      bytesSent: 12 + 16,
    });
  });
});

describe('a member that disconnects', () => {
  it('is reported to the node, and dialled until it is reachable again', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    await two.transport.close();
    await until(() => one.receiver.unreachable.length > 0);
    expect(one.isConnected('node-2')).toBe(false);

    const again = await member('two', { port: two.port, incarnation: 2 });
    await until(() => one.isConnected('node-2'));
    one.send('node-2', 'welcome back');
    await until(() => again.receiver.frames.length === 1);
  });

  it('is dialled at once when it restarts and dials first', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const two = await member('two');
    one.transport.setPeers([two]);
    await until(() => one.isConnected('node-2'));
    await two.transport.close();
    await until(() => one.receiver.unreachable.length > 0);

    // The clock of the first member does not move, so the pause before its next attempt never ends.
    const again = await member('two', { port: two.port, incarnation: 2 });
    again.transport.setPeers([one]);
    await until(() => one.isConnected('node-2'));
  });

  it('is reported at most once a second, however often it cannot be reached', async () => {
    const { clock, standing, pausesMs } = pauseClock();
    const one = await member('one', { clock });
    const gone = await pretender((socket) => socket.destroy());
    one.transport.setPeers([{ nodeId: 'node-2', address: gone.address }]);
    // Both channels fail, and are tried again after 38, then 75 milliseconds.
    for (const count of [2, 4, 6]) {
      await until(() => pausesMs.length === count);
      expect(one.receiver.unreachable).toEqual(['node-2']);
      standing.pass(count < 6 ? 75 : 1_000);
    }
    await until(() => one.receiver.unreachable.length === 2);
  });

  it('accepts and then always disconnects at once: it is dialled less and less often', async () => {
    const { clock, standing, pausesMs } = pauseClock();
    const one = await member('one', { clock });
    const fickle = await pretender((socket) => socket.end(welcome));
    one.transport.setPeers([{ nodeId: 'node-2', address: fickle.address }]);
    // A pause is randomly shortened by up to half; here by a quarter.
    const expected = [50, 100, 200, 400, 800, 1_600, 2_000, 2_000].map((ms) => 0.75 * ms);
    for (const [i, pauseMs] of expected.entries()) {
      await until(() => pausesMs.length === 2 * (i + 1));
      expect(pausesMs.slice(-2)).toEqual([pauseMs, pauseMs]);
      standing.pass(pauseMs);
    }
  });

  it('loses the frames that waited for it, which are counted', async () => {
    const clock = new StandingClock();
    const one = await member('one', { clock });
    const mute = await pretender(() => undefined);
    one.transport.setPeers([{ nodeId: 'node-2', address: mute.address }]);
    one.send('node-2', 'while it is dialled');
    mute.close();
    const dropped = () => one.transport.stats().peers[0]?.control.framesDropped;
    await until(() => dropped() === 1);
    one.send('node-2', 'while it is unreachable');
    expect([dropped(), one.receiver.unreachable]).toEqual([2, ['node-2']]);
  });

  it('is no longer dialled when it is not in the list any more', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    two.receiver.unreachable.length = 0;
    two.transport.setPeers([]);
    one.transport.setPeers([]);
    await until(() => one.transport.stats().peers.length === 0);
    await until(() => two.transport.stats().peers.length === 0);
    expect([one.receiver.unreachable, two.receiver.unreachable]).toEqual([[], []]);
  });
});

describe('addresses of members', () => {
  it('a member that moved is followed when the list says so', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    await two.transport.close();
    const moved = await member('two', { incarnation: 2 });
    one.transport.setPeers([moved]);
    one.send('node-2', 'found you');
    await until(() => one.isConnected('node-2'));
    one.send('node-2', 'found you');
    await until(() => moved.receiver.frames.length > 0);
  });

  it('a member is no longer dialled at its old address', async () => {
    const one = await member('one', { clock: new StandingClock() });
    const mute = await pretender(() => undefined);
    one.transport.setPeers([{ nodeId: 'node-2', address: mute.address }]);
    await until(() => mute.sockets.length === 2);
    one.transport.setPeers([await member('two')]);
    await until(() => one.isConnected('node-2'));
    await until(() => mute.sockets.every(({ destroyed }) => destroyed));
  });

  it('a member that moved is found once it has dialled, although the list is old', async () => {
    const one = await member('one');
    const two = await member('two');
    await connectAll(one, two);
    await two.transport.close();
    const moved = await member('two', { incarnation: 2 });
    moved.transport.setPeers([one]);
    await until(() => one.isConnected('node-2'));
  });

  it('a joining node that was dialled answers, although it has no list of members yet', async () => {
    const one = await member('one');
    const two = await member('two');
    one.transport.setPeers([two]);
    one.send('node-2', 'append');
    await until(() => two.receiver.frames.length === 1);
    two.send('node-1', 'accepted');
    await until(() => one.receiver.frames.length === 1);
    expect(one.receiver.frames).toEqual([['node-2', 'accepted']]);

    await one.transport.close();
    await until(() => two.transport.stats().peers.length === 0);
  });

  it('a peer that listens on all interfaces is dialled at the address from which it connected', async () => {
    const one = await member('one');
    const two = await pretender((socket) => socket.write(welcome));
    const address = `0.0.0.0:${portOf(two.address)}`;
    await greet(one.port, helloOf({ address }));
    one.send('node-2', 'there you are');
    await until(() => one.isConnected('node-2'));
    expect(one.logged('peer connected', 'address')).toEqual([two.address]);
  });

  it('an invalid address is logged, and has no other effect', async () => {
    const one = await member('one');
    one.transport.setPeers([{ nodeId: 'node-2', address: 'not an address' }]);
    await until(() => one.receiver.unreachable.length > 0);
    expect(one.problems()[0]).toContain('must be HOST:PORT');
  });

  it('an invalid node id is logged, and has no other effect', async () => {
    const one = await member('one');
    one.transport.setPeers([{ nodeId: 'not an id', address: one.address }]);
    await until(() => one.receiver.unreachable.length > 0);
    expect(one.problems()[0]).toContain('hello.to');
  });
});

describe('closing a transport', () => {
  it('frees the port, closes every connection and delivers what was sent', async () => {
    for (const sealed of [false, true]) {
      const one = await member('one', { tls: sealed ? ONE : null });
      const two = await member('two', { tls: sealed ? TWO : null });
      await connectAll(one, two);
      const bystander = await call(one.port);
      for (let i = 0; i < 100; i++) one.send('node-2', 'last words');
      await one.transport.close();
      await bystander.closed;
      await until(() => two.receiver.frames.length === 100);
      await member('one', { port: one.port });
    }
  });

  it('prevents new connections', async () => {
    const one = await member('one');
    const two = await member('two');
    await one.transport.close();
    one.transport.setPeers([two]);
    one.send('node-2', 'nothing');
    expect(one.transport.stats().peers).toEqual([]);
  });

  it('does not start with a name that does not fit into a hello', async () => {
    await expect(member('one', { name: 'n'.repeat(300) })).rejects.toThrow('has 300 characters');
  });

  it('rejects with the reason when the port is taken', async () => {
    const one = await member('one');
    await expect(member('two', { port: one.port })).rejects.toThrow('EADDRINUSE');
  });
});

/** A clock that does not move, with the pauses before a peer is dialled again. */
function pauseClock() {
  const standing = new StandingClock();
  const pausesMs: number[] = [];
  const clock: Clock = {
    now: () => standing.now(),
    monotonicMs: () => standing.monotonicMs(),
    after: (delayMs, task) => {
      // All other timers are heartbeats and time limits of dialling.
      if (delayMs % 1_000 !== 0) pausesMs.push(delayMs);
      return standing.after(delayMs, task);
    },
  };
  return { clock, standing, pausesMs };
}
