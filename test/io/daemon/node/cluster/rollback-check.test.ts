/**
 * What the other members remember about a member, and what the member does before it has their
 * answers. test/system/sim/put-back.test.ts has whole runs with restored disks.
 */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  PeerDurablePositions,
  positionShownBy,
  type DurablePosition,
} from '../../../../../src/io/daemon/node/cluster/durable-positions.ts';
import { RollbackCheck } from '../../../../../src/io/daemon/node/cluster/rollback-check.ts';
import { encodeFrame, type Frame } from '../../../../../src/io/daemon/node/consensus/wire.ts';
import { TERM_LIMIT } from '../../../../../src/raft/guard.ts';
import type { Message } from '../../../../../src/raft/types.ts';

const INCARNATION = 7;
const VOTE = message('vote');
const APPEND = message('append');

class Bench {
  readonly sent: (readonly [to: string, kind: Frame['kind']])[] = [];
  heldAsLeader: DurablePosition | null = null;
  readonly rolledBack: (readonly [position: DurablePosition, by: string])[] = [];
  readonly connected = new Set<string>();
  overs = 0;
  readonly check: RollbackCheck;

  readonly others: readonly string[];

  constructor(others: readonly string[], isDamaged = false) {
    this.others = others;
    for (const other of others) this.connected.add(other);
    this.check = new RollbackCheck(
      { incarnation: INCARNATION, start: { term: 3, index: 40 }, isDamaged },
      {
        others: () => this.others,
        otherVoters: () => this.others,
        isConnected: (node) => this.connected.has(node),
        heldAsLeader: () => this.heldAsLeader,
        send: (to, frame) => {
          // Like the real transport: a message that cannot be encoded throws.
          encodeFrame({ clusterId: 'c', nodeId: 'n', incarnation: INCARNATION }, to, 0, frame);
          this.sent.push([to, frame.kind]);
        },
        onRolledBack: (position, by) => this.rolledBack.push([position, by]),
        onOver: () => this.overs++,
      },
    );
  }

  answer(from: string, position: DurablePosition, incarnation = INCARNATION): void {
    this.check.onFrame(from, 1, { kind: 'recalled', incarnation, ...position });
  }

  tick(times = 1): void {
    for (let i = 0; i < times; i++) this.check.tick();
  }
}

describe('a member that has just started', () => {
  test('votes for nobody before every other voter has answered, and follows a leader that has', () => {
    const bench = new Bench(['a', 'b']);
    bench.tick();
    expect(bench.sent).toEqual([
      ['a', 'recall'],
      ['b', 'recall'],
    ]);
    bench.answer('a', { term: 3, index: 40 });
    expect(bench.check.admits('a', APPEND)).toBe(true);
    expect(bench.check.admits('b', APPEND)).toBe(false);
    expect(bench.check.admits('a', VOTE)).toBe(false);
    bench.tick();
    expect(bench.overs).toBe(0);
    bench.answer('b', { term: 2, index: 90 });
    bench.tick();
    expect(bench.check.admits('a', VOTE)).toBe(true);
    expect(bench.overs).toBe(1);
    expect(bench.rolledBack).toEqual([]);
  });

  test('waits one election timeout and no longer for members that are down', () => {
    const bench = new Bench(['a', 'b']);
    bench.connected.delete('b');
    bench.tick();
    bench.answer('a', { term: 0, index: 0 });
    bench.tick(8);
    expect(bench.check.admits('a', VOTE)).toBe(false);
    bench.tick();
    expect(bench.check.admits('a', VOTE)).toBe(true);
    expect(bench.overs).toBe(1);
    expect(bench.sent).toEqual([['a', 'recall']]);
  });

  test('accepts an answer after that time, from a member that was down', () => {
    const bench = new Bench(['a', 'b']);
    bench.connected.delete('b');
    bench.tick(50);
    bench.connected.add('b');
    bench.tick(5);
    bench.answer('b', { term: 3, index: 41 });
    expect(bench.rolledBack).toEqual([[{ term: 3, index: 41 }, 'b']]);
  });

  test('that leads in a term beyond all limits does not send it, and continues', () => {
    const bench = new Bench(['a']);
    bench.tick();
    bench.answer('a', { term: 0, index: 0 });
    bench.tick(20);
    const { length } = bench.sent;
    for (const term of [TERM_LIMIT, TERM_LIMIT + 5]) {
      bench.heldAsLeader = { term, index: 41 };
      bench.tick(20);
    }
    expect(bench.sent.slice(length)).toEqual([]);
    bench.heldAsLeader = { term: TERM_LIMIT - 1, index: 41 };
    bench.tick(20);
    expect(bench.sent.slice(length)).toEqual([['a', 'held']]);
  });

  test('alone in its cluster waits for nobody', () => {
    const bench = new Bench([]);
    bench.tick();
    expect(bench.overs).toBe(1);
  });

  test('ignores answers to an earlier start, unrequested answers, and repeated ones', () => {
    const bench = new Bench(['a']);
    bench.answer('a', { term: 9, index: 9 });
    bench.tick();
    bench.answer('a', { term: 9, index: 9 }, INCARNATION - 1);
    bench.answer('stranger', { term: 9, index: 9 });
    expect(bench.rolledBack).toEqual([]);
    bench.answer('a', { term: 3, index: 40 });
    bench.answer('a', { term: 9, index: 9 });
    expect(bench.rolledBack).toEqual([]);
  });

  test('that already knows of its damage ignores the answers about it', () => {
    const bench = new Bench(['a'], true);
    bench.tick();
    bench.answer('a', { term: 9, index: 9 });
    expect(bench.rolledBack).toEqual([]);
  });

  test('reports a rollback once, however many members remember more, and whichever has seen a later start', () => {
    const bench = new Bench(['a', 'b']);
    bench.tick();
    bench.answer('a', { term: 4, index: 1 });
    bench.answer('b', { term: 5, index: 1 });
    bench.check.outdated('b');
    expect(bench.rolledBack).toEqual([[{ term: 4, index: 1 }, 'a']]);
  });
});

describe('what the others remember about a member', () => {
  test('is only what its messages prove to be on its disk', () => {
    const reply = { ...message('appendReply'), index: 12, hintIndex: 0, hintTerm: 0, lost: false };
    expect(positionShownBy({ ...reply, ok: true } as Message)).toEqual({ term: 5, index: 12 });
    expect(positionShownBy({ ...reply, ok: false } as Message)).toEqual({ term: 5, index: 0 });
    expect(positionShownBy(message('heartbeat'))).toEqual({ term: 5, index: 0 });
    // These messages name a term that is not their sender's term.
    expect(positionShownBy(message('preVote'))).toBeNull();
    expect(positionShownBy({ ...message('preVoteReply'), granted: true } as Message)).toBeNull();
    expect(positionShownBy({ ...message('heartbeat'), term: TERM_LIMIT })).toBeNull();
  });

  test('law: the last position of all earlier starts, in whatever order they were recorded', async () => {
    const position = fc.record({ term: fc.nat(3), index: fc.nat(3) });
    const note = fc.record({ incarnation: fc.nat(4), position });
    await fc.assert(
      fc.property(fc.array(note), (notes) => {
        const positions = new PeerDurablePositions();
        for (const each of notes) positions.note('a', each.incarnation, each.position);
        const newest = Math.max(0, ...notes.map(({ incarnation }) => incarnation));
        for (const incarnation of [newest, newest + 1]) {
          const [last = { term: 0, index: 0 }] = notes
            .filter((each) => each.incarnation < incarnation)
            .map((each) => each.position)
            .toSorted((a, b) => b.term - a.term || b.index - a.index);
          expect(positions.before('a', incarnation)).toEqual(last);
        }
      }),
    );
  });

  test('is bounded: the oldest record is removed first', () => {
    const positions = new PeerDurablePositions();
    for (let i = 0; i <= 128; i++) positions.note(`n${i}`, 1, { term: 1, index: 1 });
    expect(positions.before('n0', 2)).toEqual({ term: 0, index: 0 });
    expect(positions.before('n128', 2)).toEqual({ term: 1, index: 1 });
  });
});

function message(type: Message['type']): Message {
  return { type, from: 'a', to: 'me', term: 5 } as Message;
}
