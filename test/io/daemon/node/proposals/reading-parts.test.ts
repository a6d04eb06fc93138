/**
 * A message with thousands of new names and one known series that fires: the known series does not
 * wait.
 */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import type { Observe } from '../../../../../src/commands/input/observe.ts';
import { ProposalQueue } from '../../../../../src/io/daemon/node/proposals/proposals.ts';
import {
  inParts,
  namesAfter,
  namesIn,
  NAMES_PER_PART,
} from '../../../../../src/io/daemon/node/proposals/reading-parts.ts';
import { Requests } from '../../../../../src/io/daemon/node/proposals/requests.ts';

function observe(names: number, ids: readonly number[]): Observe {
  return {
    kind: 'observe',
    source: 'carbon',
    names: Array.from({ length: names }, (_, i) => `n${i}`),
    ids: Int32Array.from(ids),
    values: Float64Array.from(ids, (_, i) => i),
  };
}

/** Readings as `series=value`, and the new names. */
function said({ ids, names, values }: Observe): readonly string[] {
  return [...ids].map((id, i) => `${id >= 0 ? id : names[-1 - id]}=${values[i]}`);
}

it('parts have the same readings and names, and the readings of each series keep their order', async () => {
  const readings = fc
    .integer({ min: 1, max: 3 * NAMES_PER_PART })
    .chain((names) =>
      fc.array(fc.integer({ min: -names, max: 50 })).map((ids) => observe(names, ids)),
    );
  await fc.assert(
    fc.property(readings, (all) => {
      const parts = inParts(all);
      expect(parts.flatMap(said).toSorted()).toEqual(said(all).toSorted());
      expect(parts.flatMap(({ names }) => names)).toEqual(all.names);
      for (const { ids, names } of parts) {
        expect(names.length).toBeLessThanOrEqual(NAMES_PER_PART);
        expect(ids.every((id) => id >= -names.length)).toBe(true);
      }
    }),
  );
});

it('a hundred thousand new names leave room for the reading of a known series, and are appended after it', () => {
  const queue = new ProposalQueue();
  const requests = new Requests(queue);
  const lost = (): void => undefined;
  const nowMs = 0;
  /** The commands that go to the leader next; null for none. */
  const next = (): readonly Command[] | null => {
    const request = requests.next(4 * 1024 * 1024, nowMs);
    if (request !== null) requests.markSent(request, 'n1', 1);
    return request?.commands ?? null;
  };
  for (let i = 0; i < 200; i++)
    queue.addOffered({ readings: observe(NAMES_PER_PART, [-1]), lost }, 0);
  expect(next()).toHaveLength(1);
  queue.addOffered({ readings: observe(0, [7]), lost }, 0);
  const namesOfNext = (): unknown =>
    next()?.map((command) => 'names' in command && command.names.length);
  expect(namesOfNext()).toEqual([0]);
  expect(namesOfNext()).toEqual([NAMES_PER_PART]);
  // Two new names are being appended: further ones wait, and a reading does not.
  expect(next()).toBeNull();
  queue.addOffered({ readings: observe(0, [7]), lost }, 0);
  expect(next()).toHaveLength(1);
});

it('new names are deferred while a leader decides and beside other readings, for 50 ms at most', () => {
  const queue = new ProposalQueue();
  const requests = new Requests(queue);
  const lost = (): void => undefined;
  /** New names in what a leader appends next; null for nothing. */
  const next = (nowMs: number, isUrgent: boolean): number | null => {
    const request = requests.next(4 * 1024 * 1024, nowMs, { isUrgent });
    if (request === null) return null;
    requests.settle(request, { ok: true, index: 1, at: 1 });
    return request.commands.reduce((sum, command) => sum + namesIn(command), 0);
  };
  for (let i = 0; i < 200; i++)
    queue.addOffered({ readings: observe(NAMES_PER_PART, [-1]), lost }, 0);
  expect(next(1_000, false)).toBe(2 * NAMES_PER_PART);
  expect(next(1_049, true)).toBeNull();
  queue.addOffered({ readings: observe(0, [7]), lost }, 0);
  expect(next(1_049, false)).toBe(0);
  queue.addOffered({ readings: observe(0, [7]), lost }, 0);
  expect(next(1_050, true)).toBe(NAMES_PER_PART);
});

it('a follower has one part of new names under way while the cluster notifies, and more afterwards', () => {
  const queue = new ProposalQueue();
  const requests = new Requests(queue);
  const forwarded = (nowMs: number): number | null => {
    const request = requests.next(4 * 1024 * 1024, nowMs);
    if (request === null) return null;
    requests.markSent(request, 'leader', 0);
    return request.commands.reduce((sum, command) => sum + namesIn(command), 0);
  };
  const named = { readings: observe(NAMES_PER_PART, [-1]), lost: () => undefined };
  for (let i = 0; i < 9; i++) queue.addOffered(named, 0);

  requests.noteAttempt(1_000);

  expect([1_000, 1_249, 1_250].map(forwarded)).toEqual([NAMES_PER_PART, null, 2 * NAMES_PER_PART]);
});

it('when entries are slow, each has more names, but never so many that an alert waits for them', () => {
  expect([0, 5, 8, 1_000].map(namesAfter)).toEqual([512, 512, 800, 1_024]);
});

it('names for which there is no room are lost, and the readings of a firing series are accepted', () => {
  const queue = new ProposalQueue(100_000);
  const lost = (): void => undefined;
  const named = { readings: observe(NAMES_PER_PART, [-1]), lost };
  while (queue.addOffered(named, 0));
  expect(queue.addOffered({ readings: observe(0, [7]), lost }, 0)).toBe(true);
  expect(queue.add([{ kind: 'alerts', source: 'p', alerts: [] }], 0)).toBe(true);
});
