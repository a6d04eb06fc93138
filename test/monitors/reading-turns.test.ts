/** Many senders write at once, or one sends a hundred thousand new series: other work runs in between. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { piecesOf, ReadingTurns } from '../../src/io/monitors/reading-turns.ts';

const LINE_BYTES = 32;
const CHUNK_BYTES = 65_536;

function world() {
  const tasks: (() => void)[] = [];
  const turns = new ReadingTurns({ after: (_, task) => (tasks.push(task), () => undefined) });
  /** The sender of each piece that was read. */
  const order: string[] = [];
  const connect = (name: string, { hasNewNames = true } = {}) => {
    const events: string[] = [];
    const read: Buffer[] = [];
    const sender = { pause: () => events.push('pause'), resume: () => events.push('resume') };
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

it('the bytes of each sender are read in order, each once, and before its end', () => {
  const step = fc.record({
    sender: fc.nat(2),
    bytes: fc.integer({ min: 1, max: 40_000 }),
    turnsAfter: fc.nat(3),
  });
  fc.assert(
    fc.property(fc.array(step), fc.boolean(), (steps, isStopped) => {
      const { allTurns, connect, turn, turns } = world();
      const senders = ['a', 'b', 'c'].map((name) => connect(name, { hasNewNames: name !== 'c' }));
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

it('a chunk of unknown series pauses the connection until it is read, one of known series does not', () => {
  const { allTurns, connect } = world();
  const [known, unknown] = [connect('known', { hasNewNames: false }), connect('unknown')];
  known.send();
  unknown.send();
  expect([known.events, unknown.events]).toEqual([[], ['pause']]);
  allTurns();
  expect(unknown.events).toEqual(['pause', 'resume']);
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

it('500 senders close while their names wait: each turn reads the rest of one', () => {
  const { allTurns, connect } = world();
  const senders = Array.from({ length: 500 }, (_, i) => connect(`${i}`));
  for (const { send } of senders) send();

  for (const { end } of senders) end();

  expect(Math.max(...allTurns().map((pieces) => new Set(pieces).size))).toBeLessThanOrEqual(2);
});

it('a single reading is read at once while the names of 500 senders wait', () => {
  const { connect } = world();
  for (let i = 0; i < 500; i++) connect(`${i}`).send();
  const quiet = connect('quiet', { hasNewNames: false });

  quiet.send(Buffer.from('disk.full 99\n'));

  expect(quiet.read().toString()).toBe('disk.full 99\n');
});

it('a sender that connects again is read after the rest of its last connection', () => {
  const { allTurns, connect } = world();
  const [other, before, after] = [connect('other'), connect('before'), connect('after')];
  for (const { end, send } of [other, before]) {
    send();
    end();
  }

  after.send(Buffer.from('disk.full 0\n'));

  expect(allTurns().flat().at(-1)).toBe('after');
});
