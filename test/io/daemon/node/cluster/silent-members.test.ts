/** Which silent members lose their vote or are forgotten. test/system/sim/turnover.ts plays the rules on whole clusters. */

import { expect, test } from 'vitest';
import { SilentMembers } from '../../../../../src/io/daemon/node/cluster/silent-members.ts';
import { EMPTY_CONFIG } from '../../../../../src/raft/confchange.ts';

const MINUTE = 60_000;
const WEEK = 7 * 86_400_000;
const NOW = 1e12;

/** Each member is given by its silence in milliseconds. Voters are named `v0`, `v1`, …, and learners `l0`, `l1`, …. */
function leaderOf(voters, learners = [], { hasList = false, ledMs = Infinity } = {}) {
  const silences = new Map([
    ...voters.map((ms, i) => [`v${i}`, ms]),
    ...learners.map((ms, i) => [`l${i}`, ms]),
  ]);
  const ids = [...silences.keys()];
  const confState = {
    ...EMPTY_CONFIG,
    voters: ids.slice(0, voters.length),
    learners: ids.slice(voters.length),
  };
  const peers = Object.fromEntries(
    [...silences].map(([id, ms]) => [id, { ticksSinceContact: Math.min(ms, ledMs) / 100 }]),
  );
  return new SilentMembers(
    {},
    {
      clock: { now: () => NOW },
      raft: () => ({ config: { index: 1, confState }, peers }),
      silenceMs: (node) => silences.get(node),
      hasList: () => hasList,
    },
  );
}

test.each([
  [3, 1, 0],
  [4, 1, 1],
  [5, 1, 0],
  [5, 2, 2],
  [6, 1, 1],
  [6, 2, 1],
  [7, 3, 2],
  [8, 3, 3],
])('of %i voters with %i silent, %i lose their vote', (size, silent, demoted) => {
  const voters = Array.from({ length: size }, (_, i) => (i < silent ? MINUTE : MINUTE - 1));
  expect(leaderOf(voters).votersToDemote()).toHaveLength(demoted);
  expect(leaderOf(voters, [], { hasList: true }).votersToDemote()).toHaveLength(demoted);
});

test('the longest silent voter goes first', () => {
  expect(leaderOf([0, MINUTE, WEEK, 0, 0, 0]).votersToDemote()).toEqual(['v2']);
});

test('a leader that was just elected gives a silent member time to answer', () => {
  expect(leaderOf([0, 0, 0, WEEK], [], { ledMs: 1_000 }).votersToDemote()).toEqual([]);
  expect(leaderOf([0, 0, 0], [WEEK], { ledMs: 30_000 }).memberToForget()).toBeNull();
});

test('a silent learner is away after a minute, and forgotten after a week', () => {
  const leader = leaderOf([0, 0, WEEK], [MINUTE - 1, MINUTE, WEEK - 1]);
  expect(['v2', 'l0', 'l1'].map((node) => leader.absenceOf(node))).toEqual([
    null,
    null,
    { since: NOW - MINUTE, forgetAt: NOW - MINUTE + WEEK },
  ]);
  expect(leader.memberToForget()).toBeNull();
  expect(leaderOf([0, 0, 0], [MINUTE, WEEK]).memberToForget()).toBe('l1');
});

test('with a list of peers, no member is away or forgotten', () => {
  const leader = leaderOf([0, 0, 0], [WEEK], { hasList: true });
  expect([leader.isAway('l0'), leader.memberToForget()]).toEqual([false, null]);
});

test('of over 32 members that are away, the longest silent is forgotten early', () => {
  const away = Array.from({ length: 33 }, (_, i) => MINUTE + i);
  expect(leaderOf([0, 0, 0], away.slice(1)).memberToForget()).toBeNull();
  expect(leaderOf([0, 0, 0], away).memberToForget()).toBe('l32');
});
