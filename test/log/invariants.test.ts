/**
 * The numbered invariants of an open log. The log checks them itself, so the first test only has to
 * use all operations; the others show that each check detects its violation.
 */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkMark, checkMarkRises, checkSegments, checkSuffix } from '../../src/log/invariants.ts';
import type { SegmentHeader } from '../../src/log/segment-header.ts';
import { createSimulatedDisk } from '../support/simulator/simulated-disk.ts';
import { entries, hardState, open } from './world.ts';

type Step = 'append' | 'new term' | 'truncate' | 'snapshot' | 'prune' | 'compress' | 'reopen';

const steps = fc.array(
  fc.record({
    kind: fc.constantFrom<Step[]>(
      'append',
      'append',
      'new term',
      'truncate',
      'snapshot',
      'prune',
      'compress',
      'reopen',
    ),
    count: fc.integer({ min: 1, max: 12 }),
  }),
  { minLength: 5, maxLength: 25 },
);

test('all of them hold in a log that is appended to, truncated, pruned and opened again', async () => {
  await fc.assert(
    fc.property(steps, async (story) => {
      const disk = createSimulatedDisk();
      let log = await open(disk);
      let term = 1;
      for (const { count, kind } of story) {
        const { firstIndex, lastIndex } = log;
        if (kind === 'append' || kind === 'new term') {
          if (kind === 'new term') term++;
          const added = entries(lastIndex + 1, lastIndex + count, term);
          await log.append({ entries: added, hardState: hardState(term) });
        } else if (kind === 'truncate') {
          const truncateFrom = Math.max(firstIndex, lastIndex + 1 - count);
          await log.append({ truncateFrom, entries: [], hardState: hardState(++term) });
        } else if (kind === 'snapshot') {
          const point = { index: lastIndex + count, term, chain: new Uint8Array(32).fill(count) };
          await log.append({ restartAfter: point, entries: [], hardState: hardState(term) });
        } else if (kind === 'prune') {
          await log.prune(lastIndex - count);
        } else if (kind === 'compress') {
          await log.compressClosed();
        } else {
          await log.close();
          log = await open(disk);
        }
        expect(log.failure).toBeUndefined();
      }
      await log.close();
      expect(log.failure).toBeUndefined();
    }),
    { numRuns: 60 },
  );
});

describe('an invariant that does not hold is named by its number', () => {
  const segment = (sequence: number, after: number): { readonly header: SegmentHeader } => ({
    header: { sequence, previous: { index: after, term: 1 } } as SegmentHeader,
  });
  const last = { index: 30, term: 2 };

  test('1: a segment is missing, or begins behind the end of the log', () => {
    checkSegments([segment(3, 0), segment(4, 20)], last);
    expect(() => checkSegments([], last)).toThrow('invariant 1 of the log: there is no segment');
    expect(() => checkSegments([segment(3, 0), segment(5, 20)], last)).toThrow('invariant 1');
    expect(() => checkSegments([segment(3, 0), segment(4, 31)], last)).toThrow('invariant 1');
  });

  test('2: an entry has no term, two, or one that is lower than that before it', () => {
    const base = { index: 10, term: 1 };
    const runs = [
      { from: 11, term: 1 },
      { from: 20, term: 2 },
    ];
    checkSuffix(base, runs, last);
    checkSuffix(last, [], last);
    expect(() => checkSuffix(base, [], last)).toThrow('invariant 2');
    expect(() => checkSuffix(base, runs.slice(1), last)).toThrow('invariant 2');
    expect(() => checkSuffix(base, runs.toReversed(), last)).toThrow('invariant 2');
    expect(() => checkSuffix(base, runs, { index: 19, term: 2 })).toThrow('invariant 2');
    expect(() => checkSuffix(base, runs, { index: 30, term: 3 })).toThrow('invariant 2');
  });

  test('3 and 4: the durable mark runs ahead of the syncs, or back', () => {
    const synced = { sequence: 3, offset: 500, index: 30 };
    checkMark(undefined, synced);
    checkMark(synced, synced);
    checkMark({ sequence: 2, offset: 900, index: 40 }, synced);
    checkMarkRises(undefined, synced);
    checkMarkRises(synced, { sequence: 4, offset: 100, index: 20 });
    for (const ahead of [{ sequence: 4 }, { offset: 501 }, { index: 31 }]) {
      expect(() => checkMark({ ...synced, ...ahead }, synced)).toThrow('invariant 3');
    }
    expect(() => checkMarkRises(synced, { ...synced, offset: 499 })).toThrow('invariant 4');
  });
});
