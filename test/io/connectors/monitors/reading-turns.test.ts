/** Many senders write at once, or one sends a hundred thousand new series: other work runs in between. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  CarbonStream,
  piecesOf,
  ReadingTurns,
} from '../../../../src/io/connectors/monitors/carbon/reading-turns.ts';

const LINE_BYTES = 32;
const CHUNK_BYTES = 65_536;

function world() {
  const tasks: (() => void)[] = [];
  const turns = new ReadingTurns({
    monotonicMs: () => 0,
    after: (_, task) => (tasks.push(task), () => undefined),
  });
  /** The sender of each piece that was read. */
  const order: string[] = [];
  const connect = (name: string, { hasNewNames = true, host = name } = {}) => {
    const events: string[] = [];
    const read: Buffer[] = [];
    const sender = new CarbonStream(host, {
      pause: () => events.push('pause'),
      resume: () => events.push('resume'),
    });
    const readLines = (bytes: Buffer): number => {
      read.push(bytes);
      order.push(name);
      return hasNewNames ? bytes.length / LINE_BYTES : 0;
    };
    return {
      events,
      read: () => Buffer.concat(read),
      send: (chunk = Buffer.alloc(CHUNK_BYTES)) => turns.add(sender, piecesOf(chunk), readLines),
      end: () => turns.end(sender, () => events.push(`end after ${Buffer.concat(read).length}`)),
    };
  };
  /** Runs the next turn, and gives the pieces since the call before. */
  const turn = (): readonly string[] => {
    tasks.shift()?.();
    return order.splice(0);
  };
  const allTurns = (): readonly (readonly string[])[] => {
    const all = [order.splice(0)];
    while (tasks.length > 0) all.push([...turn()]);
    return all;
  };
  return { allTurns, connect, turn, turns };
}

it('the bytes of each sender are read in order, each once, and before its end', async () => {
  const step = fc.record({
    sender: fc.nat(2),
    bytes: fc.integer({ min: 1, max: 40_000 }),
    turnsAfter: fc.nat(3),
  });
  await fc.assert(
    fc.property(fc.array(step), fc.boolean(), (steps, isStopped) => {
      const { allTurns, connect, turn, turns } = world();
      const senders = ['a', 'b', 'c'].map((name) =>
        connect(name, { hasNewNames: name !== 'c', host: 'one' }),
      );
      const sent: Buffer[][] = senders.map(() => []);
      for (const [i, { bytes, sender, turnsAfter }] of steps.entries()) {
        sent[sender]?.push(Buffer.alloc(bytes, i));
        senders[sender]?.send(Buffer.alloc(bytes, i));
        for (let n = 0; n < turnsAfter; n++) turn();
      }
      for (const { end } of senders) end();
      if (isStopped) turns.finish();
      else allTurns();
      for (const [i, { events, read }] of senders.entries()) {
        const all = Buffer.concat(sent[i] ?? []);
        expect(read().equals(all)).toBe(true);
        expect(events.at(-1)).toBe(`end after ${all.length}`);
      }
    }),
  );
});

it('a connection is paused when megabytes of it wait, until they are read', () => {
  const { allTurns, connect } = world();
  const { events, send } = connect('relay');
  for (let i = 0; i < 32; i++) send();
  expect(events).toEqual([]);
  send();
  expect(events).toEqual(['pause']);
  allTurns();
  expect(events).toEqual(['pause', 'resume']);
});

it('when megabytes of all connections wait, each is paused after one chunk', () => {
  const { allTurns, connect } = world();
  const senders = Array.from({ length: 300 }, (_, i) => connect(`${i}`));
  for (const { send } of senders) send();
  allTurns();
  expect([senders[0]?.events, senders.at(-1)?.events]).toEqual([[], ['pause', 'resume']]);
});

it.each([
  ['new names', { hasNewNames: true }, CHUNK_BYTES, 1],
  ['a few new names', { hasNewNames: true }, 4_096, 2],
  ['known series', { hasNewNames: false }, CHUNK_BYTES, 128],
])('500 senders write %s at once: each turn reads a few pieces', (_, kind, bytes, piecesMax) => {
  const { allTurns, connect } = world();
  const senders = Array.from({ length: 500 }, (__, i) => connect(`${i}`, kind));

  for (const { send } of senders) send(Buffer.alloc(bytes));

  expect(Math.max(...allTurns().map((pieces) => pieces.length))).toBe(piecesMax);
  expect(senders.every(({ read }) => read().length === bytes)).toBe(true);
});

it('senders that close while their names wait are read in turns too, up to a limit', () => {
  const { allTurns, connect, turn } = world();
  const senders = Array.from({ length: 4_100 }, (_, i) => connect(`${i}`));
  const chunk = Buffer.alloc(16_384);
  for (const { send } of senders) send(chunk);
  turn();

  for (const { end } of senders) end();

  const [atOnce, ...later] = allTurns();
  expect(new Set(atOnce).size).toBe(3);
  expect(Math.max(...later.map((pieces) => pieces.length))).toBe(1);
});

it('a single reading is read at once while the names of 500 senders wait', () => {
  const { connect } = world();
  for (let i = 0; i < 500; i++) connect(`${i}`).send();
  const quiet = connect('quiet', { hasNewNames: false });

  quiet.send(Buffer.from('disk.full 99\n'));

  expect(quiet.read().toString()).toBe('disk.full 99\n');
});

it('a sender that connects again is read after all that its host has sent, before their end is seen', () => {
  const { allTurns, connect } = world();
  const host = 'relay';
  const earlier = [connect('a', { host }), connect('b', { host })];
  for (const { send } of earlier) send(Buffer.from('disk.full 0\n'));
  for (const { send } of earlier) send();

  connect('again', { host }).send(Buffer.from('disk.full 99\n'));

  expect(allTurns().flat().at(-1)).toBe('again');
});
