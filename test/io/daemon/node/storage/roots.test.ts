/** A member compares the root of its state with those of the others, and ends if it is the one that differs. */

import { describe, expect, test } from 'vitest';
import { RootComparison } from '../../../../../src/io/daemon/node/storage/roots.ts';

const OURS = 'a'.repeat(64);
const THEIRS = 'b'.repeat(64);
const INDEX = 20;

type Report = readonly [from: string, root: string];

const LEADER_DIFFERS: Report = ['leader', THEIRS];

/** What the last of these reports gives; `self` is the member under test. */
function lastOf(reports: readonly Report[]): string | null {
  const roots = new RootComparison();
  let problem: string | null = null;
  for (const [from, root] of reports) {
    problem =
      from === 'self' ? roots.own(INDEX, root, 'leader') : roots.other(from, INDEX, root, 'leader');
  }
  return problem;
}

describe('a member whose root', () => {
  test('is that of the others continues', () => {
    const all = ['self', 'leader', 'third'].map((from) => [from, OURS] as const);
    expect(lastOf(all)).toBeNull();
  });

  test.each<[string, Report[]]>([
    ['both others differ from', [LEADER_DIFFERS, ['third', THEIRS]]],
    ['the leader differs from, with nothing known of a third,', [LEADER_DIFFERS]],
  ])('%s ends, whoever reports first', (_, others) => {
    const own: Report = ['self', OURS];
    expect(lastOf([own, ...others])).toContain('The same log must give the same state');
    expect(lastOf([...others, own])).toContain(`leader has ${THEIRS}`);
  });

  test.each<[string, Report[]]>([
    ['one follower differs from', [['third', THEIRS]]],
    ['the leader differs from and a third has, too,', [['third', OURS], LEADER_DIFFERS]],
  ])('%s continues, whoever reports first', (_, others) => {
    const own: Report = ['self', OURS];
    expect(lastOf([own, ...others])).toBeNull();
    expect(lastOf([...others, own])).toBeNull();
  });
});
