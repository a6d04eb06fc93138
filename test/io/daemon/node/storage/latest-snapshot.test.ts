/** Which entries Raft keeps for a member that has stopped reporting its snapshots. */

import { expect, it } from 'vitest';
import { LatestSnapshot } from '../../../../../src/io/daemon/node/storage/latest-snapshot.ts';

/** Takes ten snapshots, of which the other member reports the first `reported`. Returns how many snapshots Raft has compacted. */
function compacted({ entries = 100, readings = 100, minutes = 1, unreadable = 0, reported = 1 }) {
  let nowMs = 0;
  let upTo = 0;
  const latest = new LatestSnapshot(
    { index: 0, root: '' },
    {
      clock: { monotonicMs: () => nowMs },
      catchUpMs: 30 * 60_000,
      step: ({ index, type }) => type === 'compacted' && (upTo = index),
      others: () => ['b'],
      leader: () => 'a',
      send: () => undefined,
    },
  );
  for (let i = 1; i <= 10; i++) {
    nowMs += minutes * 60_000;
    latest.taken(i * entries, 'root', i * readings);
    if (i <= reported) latest.onRoot('b', i * entries, 'root');
    if (i === unreadable) latest.unreadable(i * entries);
  }
  return upTo / entries;
}

it.each([
  ['all that an absent member lacks', {}, 1],
  ['one span if no member is absent', { reported: 10 }, 9],
  ['at most half an hour', { minutes: 10 }, 7],
  ['at most 10,000 entries', { entries: 2_500 }, 6],
  ['at most 3 million readings', { readings: 1_500_000 }, 8],
])('keeps %s', (_, load, snapshots) => {
  expect(compacted(load)).toBe(snapshots);
});

it('compacts past an unreadable snapshot, so that a new member is offered a newer snapshot', () => {
  expect(compacted({ unreadable: 8 })).toBeGreaterThan(8);
});
