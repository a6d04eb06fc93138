/** Which silent member is replaced. test/system/sim/turnover.ts plays the rules on whole clusters. */

import { expect, test } from 'vitest';
import { findReplaced, type Roster } from '../../../../../src/io/daemon/node/cluster/replaced.ts';
import type { Member } from '../../../../../src/projections/fold/state/state.ts';
import { EMPTY_CONFIG } from '../../../../../src/raft/confchange.ts';

const SILENT_SINCE = 1e9;

/** `dead` and `gone` have been silent for a minute, and `new` has joined meanwhile. */
function roster(voters: readonly string[], learners: readonly string[] = []): Roster {
  const isSilent = (node: string) => node === 'dead' || node === 'gone';
  const rowOf = (name: string) =>
    ({ name, since: name === 'new' ? SILENT_SINCE + 1 : 0, removed: false }) as Member;
  return {
    config: { ...EMPTY_CONFIG, voters, learners },
    rows: new Map([...voters, ...learners].map((node) => [node, rowOf(node)])),
    silentTicks: (node) => (isSilent(node) ? 600 : 0),
    longestSilenceMs: (node) => (isSilent(node) ? 60_000 : 0),
    now: SILENT_SINCE + 60_000,
    hasList: false,
    isGone: isSilent,
    mayRemove: () => true,
  };
}

test('with a list of peers, a new member is no successor', () => {
  const five = roster(['a', 'b', 'c', 'dead', 'new']);
  expect(findReplaced(five)).toBe('dead');
  expect(findReplaced({ ...five, hasList: true })).toBeNull();
});

test('a leader that was just elected gives a silent member time to answer', () => {
  const five = roster(['a', 'b', 'c', 'dead', 'new']);
  expect(findReplaced({ ...five, silentTicks: () => 10 })).toBeNull();
});

test('a successor that does not vote yet replaces nobody', () => {
  expect(findReplaced(roster(['a', 'b', 'c', 'd', 'dead'], ['new']))).toBeNull();
});

test('a successor replaces a silent voter before a silent learner', () => {
  expect(findReplaced(roster(['a', 'b', 'c', 'gone', 'new'], ['dead']))).toBe('gone');
});
