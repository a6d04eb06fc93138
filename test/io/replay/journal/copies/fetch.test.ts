/** A member fills a hole of its journal from the other members. */

import { readdir, readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { DAY_MS, MINUTE_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import {
  JOURNAL_PIECE_BYTES,
  type JournalPeers,
} from '../../../../../src/io/base/ports/journal-copies.ts';
import { storeCopy } from '../../../../../src/io/daemon/app/journal/copies.ts';
import { fetchHole } from '../../../../../src/io/daemon/app/journal/fetch.ts';
import { shareJournal } from '../../../../../src/io/daemon/app/journal/members.ts';
import { JournalServer } from '../../../../../src/io/daemon/app/journal/serve.ts';
import { decodeHead, encodeHead } from '../../../../../src/io/replay/journal/files.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { scratch } from '../../../../system/blackbox/program.ts';
import { KeepingLogger } from '../../../connectors/monitors/world.ts';
import { CLUSTER, damageDay, fileOfDay, flipped, journalOf, NOW, rangesIn } from './days.ts';

const ALL = { from: 1, fromAt: 0, to: 30 };
const flush = (): Promise<void> => Promise.resolve();

/** Members that serve these data directories. `onWire` may change each piece on its way. */
function peersOf(
  directories: readonly string[],
  onWire = (bytes: Uint8Array, _member: string) => bytes,
): JournalPeers {
  const servers = directories.map(
    (dataDirectory) => new JournalServer({ dataDirectory, flush }, new HandClock(0)),
  );
  return {
    members: () => Object.keys(servers),
    ask: async (member, request) => {
      const piece = await (servers[Number(member)] as JournalServer).serve('new', request);
      expect(piece.bytes.length).toBeLessThanOrEqual(JOURNAL_PIECE_BYTES);
      return { ...piece, bytes: onWire(piece.bytes, member) };
    },
  };
}

async function fetched(peers: JournalPeers, hole = ALL, bytesMax = Infinity): Promise<string> {
  const dataDirectory = await scratch();
  const logger = new KeepingLogger();
  const isFetched = await fetchHole(hole, {
    bytesMax,
    clusterId: CLUSTER,
    dataDirectory,
    logger,
    peers,
  });
  expect(isFetched).toBe((await rangesIn(dataDirectory)).length > 0);
  return dataDirectory;
}

it('a large file arrives unchanged, in pieces', async () => {
  const source = await journalOf(1, 2.5 * JOURNAL_PIECE_BYTES);
  const copy = await readFile(await fileOfDay(await fetched(peersOf([source])), 0));
  expect(copy.equals(await readFile(await fileOfDay(source, 0)))).toBe(true);
});

it.each([
  ['files outside the hole', { ...ALL, from: 11, to: 20 }, Infinity, ['11-20']],
  ['expired days', { ...ALL, fromAt: NOW - DAY_MS }, Infinity, ['11-20', '21-30']],
  ['older files beyond the size limit', ALL, 1, ['21-30']],
  ['entries that nobody has', { ...ALL, from: 31, to: 40 }, Infinity, []],
])('%s are not copied', async (_, hole, bytesMax, ranges) => {
  expect(await rangesIn(await fetched(peersOf([await journalOf(3)]), hole, bytesMax))).toEqual(
    ranges,
  );
});

it('a file that is damaged on one member comes from the next member', async () => {
  const first = await journalOf(3);
  const second = await journalOf(3);
  await damageDay(first, 1);
  const peers = peersOf([first, second]);
  expect(await rangesIn(await fetched(peers))).toEqual(['1-10', '21-30']);
  expect(await rangesIn(await fetched(peers, { ...ALL, from: 11, to: 20 }))).toEqual(['11-20']);
});

it('a file that arrives damaged is not stored, and comes from the next member', async () => {
  const first = await journalOf(3);
  const second = await journalOf(1);
  const peers = peersOf([first, second], (bytes, member) =>
    member === '0' ? flipped(bytes) : bytes,
  );
  expect(await rangesIn(await fetched(peers))).toEqual(['1-10']);
});

it.each([
  [{ day: '../2026-01-05' }, 'malformed'],
  [{ clusterId: 'another' }, 'belongs to the cluster another'],
  [{ bytes: 9_999 }, 'instead of 9999'],
  [{ format: 99 }, 'newer tocsin'],
])('a file whose head has %j is refused', async (change, problem) => {
  const bytes = await readFile(await fileOfDay(await journalOf(1), 0));
  const target = await scratch();
  bytes.set(encodeHead({ ...decodeHead(bytes), ...change }));
  expect(await storeCopy(target, CLUSTER, bytes)).toContain(problem);
  expect(await readdir(target)).toEqual([]);
});

it.each([true, false])(
  'an endless repair delays only a joining node (%s), for five minutes',
  (isJoining) => {
    const clock = new HandClock(0);
    const { isAwaitingJournal } = shareJournal(
      { clusterId: CLUSTER, dataDirectory: '', isJoining, retentionBytes: 1e9 },
      {
        clock,
        journal: { status: () => ({ isRepairPending: true }) } as never,
        logger: new KeepingLogger(),
        peers: () => peersOf([]),
      },
    );
    expect(isAwaitingJournal()).toBe(isJoining);
    clock.advance(5 * MINUTE_MS);
    expect(isAwaitingJournal()).toBe(false);
  },
);
