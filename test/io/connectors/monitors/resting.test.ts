/** Which carbon connections rest between two reads. The sockets are real, and the clock moves only when the test moves it. */

import { once } from 'node:events';
import net from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RestingConnections } from '../../../../src/io/connectors/monitors/carbon/resting.ts';
import { StandingClock } from './world.ts';

async function listener() {
  const clock = new StandingClock();
  const resting = new RestingConnections(clock);
  const chunks = [];
  const server = net.createServer((socket) => {
    socket.on('data', (chunk) => chunks.push(String(chunk)));
    resting.add(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  /** Connects a sender. `write` resolves when the listener has had the chance to read. */
  const connect = async (localAddress = '127.0.0.1') => {
    const { port } = server.address();
    const client = net.connect({ host: '127.0.0.1', port, localAddress, noDelay: true });
    const [accepted] = await once(server, 'connection');
    onTestFinished(() => [client, accepted].forEach((socket) => socket.destroy()));
    const write = async (text) => {
      await new Promise((done) => client.write(text, done));
      await setImmediate();
      await setImmediate();
    };
    return { accepted, client, write };
  };
  /** Connects a sender that writes until its connection rests. */
  const connectRelay = async () => {
    const relay = await connect();
    for (let i = 0; i < 100 && clock.waiting === 0; i++) await relay.write('.');
    chunks.length = 0;
    return relay;
  };
  const readsAfterRest = (expected) => {
    clock.pass(45);
    return vi.waitFor(() => expect(chunks).toEqual(expected), { interval: 2 });
  };
  return { clock, chunks, connect, connectRelay, readsAfterRest };
}

it('reads the small writes of a relay together, after at most 45 ms', async () => {
  const { chunks, connectRelay, readsAfterRest } = await listener();
  const { write } = await connectRelay();
  for (const text of 'abc') await write(text);
  expect(chunks).toEqual([]);
  await readsAfterRest(['abc']);
});

it.each([
  ['writes now and then', '.', 100],
  ['floods', '.'.repeat(40_000), 0],
])('gives no rest to a sender that %s', async (_, text, gapMs) => {
  const { clock, chunks, connect } = await listener();
  const { write } = await connect();
  for (let i = 0; i < 30; i++) {
    clock.pass(gapMs);
    await write(text);
    expect(clock.waiting).toBe(0);
  }
  await vi.waitFor(() => expect(chunks.join('')).toHaveLength(30 * text.length));
});

it('reads the last lines of a resting connection before the lines of a new connection', async () => {
  const { connect, connectRelay, readsAfterRest } = await listener();
  const relay = await connectRelay();
  await relay.write('earlier');
  relay.client.end();
  await (await connect()).write('later');
  await readsAfterRest(['earlier', 'later']);
});

it.runIf(process.platform === 'linux')(
  'reads a new connection from another host at once',
  async () => {
    const { chunks, connect, connectRelay } = await listener();
    await connectRelay();
    await (await connect('127.0.0.2')).write('other');
    await vi.waitFor(() => expect(chunks).toEqual(['other']), { interval: 2 });
  },
);

it('gives no further rest to a connection that the node has begun to close', async () => {
  const { clock, connectRelay, readsAfterRest } = await listener();
  const { accepted, write } = await connectRelay();
  await write('last');
  accepted.end();
  await readsAfterRest(['last']);
  expect(clock.waiting).toBe(0);
});

it('goes on if a connection is destroyed while it rests', async () => {
  const { connect, connectRelay, readsAfterRest } = await listener();
  (await connectRelay()).accepted.destroy();
  await (await connect()).write('other');
  await readsAfterRest(['other']);
});
