/** Which compressed segments a node packs by series, and when. */

import { expect, it } from 'vitest';
import { Repacking } from '../../../../../src/io/daemon/node/storage/repacking.ts';
import type { Repacked } from '../../../../../src/log/disk.ts';
import type { SegmentInfo } from '../../../../../src/log/log.ts';

const FULL_BYTES = 6_000_000;

/** A log of `count` compressed segments and an open segment. `outcomes` has the segments that are not packed. */
function nodeWith(count: number, outcomes: Readonly<Record<number, Repacked>> = {}) {
  const node = { isAllowed: true, plainCount: 0, tried: [] as number[], logged: [] as string[] };
  const bySeries = new Set<number>();
  const segmentOf = (sequence: number): SegmentInfo => {
    const closed = sequence <= count;
    const range = { firstIndex: sequence, lastIndex: sequence, bytes: FULL_BYTES };
    const form = {
      closed,
      compressed: sequence <= count - node.plainCount,
      isBySeries: bySeries.has(sequence),
    };
    return { file: `${sequence}.logz`, sequence, ...range, ...form };
  };
  const note = (message: string): void => void node.logged.push(message);
  const repacking = new Repacking({
    isAllowed: () => node.isAllowed,
    logger: { debug: () => undefined, info: note, warn: note, error: note },
    log: {
      segments: () => Array.from({ length: count + 1 }, (_, i) => segmentOf(i + 1)),
      repack: async (sequence) => {
        node.tried.push(sequence);
        if (outcomes[sequence] === undefined) bySeries.add(sequence);
        return outcomes[sequence] ?? { outcome: 'repacked', bytes: new Uint8Array(1) };
      },
    },
  });
  const round = async (): Promise<readonly number[]> => {
    await Promise.all([repacking.runRound(), repacking.runRound()]);
    return node.tried.splice(0);
  };
  const packPlain = async (): Promise<readonly number[]> => {
    await repacking.packPlain(async () => undefined);
    return node.tried.splice(0);
  };
  return { node, round, packPlain };
}

it('each round packs a few segments, newest first, until all are packed', async () => {
  const { round } = nodeWith(7);

  expect([await round(), await round(), await round(), await round()]).toEqual([
    [7, 6, 5],
    [4, 3, 2],
    [1],
    [],
  ]);
});

it('no segment is packed while that is not allowed', async () => {
  const { node, round } = nodeWith(2);

  node.isAllowed = false;
  expect(await round()).toEqual([]);
  node.isAllowed = true;
  expect(await round()).toEqual([2, 1]);
});

it('a segment that cannot be packed is reported once, and does not hold up the older segments', async () => {
  const { node, round } = nodeWith(5, {
    5: { outcome: 'no-smaller' },
    4: { outcome: 'damaged', problem: 'a flipped bit' },
    3: { outcome: 'failed', problem: 'a wrong value' },
    2: { outcome: 'postponed' },
  });

  expect([await round(), await round(), await round()]).toEqual([[5, 4, 3], [2, 1], [2]]);
  expect(node.logged).toEqual(['history damaged', 'segment not packed by series']);
});

it('a lack of memory is reported once, and the segment is tried again', async () => {
  const { node, round } = nodeWith(1, { 1: { outcome: 'postponed', lackingBytes: 1 } });

  expect([await round(), await round()]).toEqual([[1], [1]]);
  expect(node.logged).toEqual(['segment not packed by series']);
});

it.each([
  [0, []],
  [1, [3]],
  [2, []],
])('with %d plain segments, %j is packed before it is compressed', async (plainCount, tried) => {
  const { node, packPlain } = nodeWith(3);
  node.plainCount = plainCount;

  expect(await packPlain()).toEqual(tried);
});

it('after a lack of memory, plain segments are compressed first', async () => {
  const { node, packPlain } = nodeWith(1, { 1: { outcome: 'postponed', lackingBytes: 1 } });
  node.plainCount = 1;

  expect([await packPlain(), await packPlain()]).toEqual([[1], []]);
});
