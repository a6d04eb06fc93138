/** What each member says of the others: the view of the leader, or that it does not know. */

import { expect, it } from 'vitest';
import { MemberHealth } from '../../../../../src/io/daemon/node/cluster/member-health.ts';
import { decodeFrame, encodeFrame } from '../../../../../src/io/daemon/node/consensus/wire.ts';
import type { PeerStatus } from '../../../../../src/raft/types.ts';

const TICK_MS = 100;

/** Member `a` leads, `b` follows, and `c` is the one that fails. */
function cluster() {
  const world = {
    nowMs: 0,
    leader: 'a' as string | null,
    /** What consensus on `a` knows of `c`. */
    c: { match: 7, ticksSinceContact: 0 },
    heardOfCAtMs: 0,
    isCutOff: false,
    isCConnected: true,
  };
  const peer = (known: typeof world.c): PeerStatus => known as PeerStatus;
  const member = (id: string): MemberHealth =>
    new MemberHealth(TICK_MS, {
      clock: { monotonicMs: () => world.nowMs },
      raft: () => ({
        id,
        leader: world.leader,
        lastIndex: 10,
        peers: id === 'a' ? { b: peer({ match: 10, ticksSinceContact: 0 }), c: peer(world.c) } : {},
      }),
      heardAtMs: (node) => (node === 'c' ? world.heardOfCAtMs : world.nowMs),
      isConnected: (node) => node !== 'c' || world.isCConnected,
      send: (to, sent) => {
        if (to !== 'b' || world.isCutOff) return;
        const bytes = encodeFrame({ clusterId: 'x', nodeId: id, incarnation: 1 }, to, 0, sent);
        const { frame } = decodeFrame({ clusterId: 'x', nodeId: to }, bytes);
        if (frame.kind === 'members') b.onReport(id, frame);
      },
    });
  const a = member('a');
  const b = member('b');
  /** Time passes without a frame of `c`. */
  const pass = (ms: number): void => {
    for (let i = 0; i < ms / TICK_MS; i++) {
      world.nowMs += TICK_MS;
      world.c.ticksSinceContact++;
      a.tick();
      b.tick();
    }
  };
  return { world, a, b, pass };
}

it('a follower shows what the leader knows of a member that stops answering', () => {
  const { a, b, pass } = cluster();
  expect(b.contactOf('c')).toEqual({ health: 'unknown', lag: null, silentMs: null });
  const seen = [1_000, 2_000, 3_000].map((ms) => {
    pass(ms);
    expect(b.contactOf('c')).toEqual(a.contactOf('c'));
    return b.contactOf('c');
  });
  expect(seen).toEqual([
    { health: 'up', lag: 3, silentMs: 1_000 },
    { health: 'unknown', lag: 3, silentMs: 3_000 },
    { health: 'down', lag: 3, silentMs: 6_000 },
  ]);
  expect(['a', 'b'].map((node) => b.contactOf(node).health)).toEqual(['up', 'up']);
});

it('the status does not show a member as up once its connection has closed', () => {
  const { world, a, b, pass } = cluster();
  pass(1_000);
  const shown = () => [a, b].map((member) => member.shownContactOf('c').health);
  expect(shown()).toEqual(['up', 'up']);

  world.isCConnected = false;

  expect(shown()).toEqual(['unknown', 'unknown']);
  pass(5_000);
  expect(shown()).toEqual(['down', 'down']);
});

it('a follower that has long had no connection to a member shows what the leader reports', () => {
  const { world, b, pass } = cluster();
  world.isCConnected = false;
  pass(60_000);

  world.c.ticksSinceContact = 0;
  pass(1_000);

  expect(b.shownContactOf('c').health).toBe('up');
});

it('a member that was down before an election is down after it', () => {
  const { world, a, pass } = cluster();
  pass(60_000);
  world.c = { match: 0, ticksSinceContact: 0 };
  expect(a.contactOf('c')).toEqual({ health: 'down', lag: null, silentMs: 60_000 });
});

it('an old report, or that of a former leader, says nothing', () => {
  const { world, b, pass } = cluster();
  pass(1_000);
  world.leader = null;
  expect(b.contactOf('c').health).toBe('unknown');
  world.leader = 'a';
  world.isCutOff = true;
  pass(4_000);
  expect(b.contactOf('c')).toEqual({ health: 'unknown', lag: null, silentMs: null });
});

it('without a leader a member is down once its own reports have stopped', () => {
  const { world, b, pass } = cluster();
  world.leader = null;
  pass(13_000);
  expect(['a', 'b', 'c'].map((node) => b.contactOf(node).health)).toEqual([
    'unknown',
    'up',
    'down',
  ]);
});
