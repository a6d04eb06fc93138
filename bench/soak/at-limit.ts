/**
 * Makes a data directory look as if its node had run under the ordinary load until it reached its size limit. Writing
 * two weeks of readings would take hours, so this appends made-up history of the right shape.
 *
 * - The snapshot store gets its full size, in chunks of the real size, spread over LevelDB's levels as after weeks of
 *   writing. The made-up chunks are random bytes, so these snapshots can be listed and dropped, but not loaded.
 * - Only the oldest part of the log gets its full size, because a benchmark ends before retention reaches the rest. The
 *   made-up entries hold no commands.
 * - The newest snapshot is real, and has the state with which the node stopped. Release 0.5.0 can start on it too.
 */

import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Level } from 'level';
import type { Manifest, SnapshotStore } from '../../src/io/base/ports/snapshots.ts';
import { WITNESS_FOLDER } from '../../src/io/daemon/app/data/storage.ts';
import { dayBytesOf } from '../../src/io/daemon/app/journal/limits.ts';
import { DEFAULT_RETENTION } from '../../src/io/daemon/app/options.ts';
import { toLogEntry } from '../../src/io/daemon/node/consensus/entries.ts';
import { hex } from '../../src/io/daemon/node/storage/restore.ts';
import { JournalWriter } from '../../src/io/replay/journal/writer.ts';
import { brotliCompressor } from '../../src/io/storage/disk/compressor.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { makePrivate } from '../../src/io/storage/disk/private-files.ts';
import { createRealDisk } from '../../src/io/storage/disk/real-disk.ts';
import {
  chunkKey,
  chunkList,
  encodeManifest,
  manifestKey,
  readingsKey,
  rootOfList,
  type Chunk,
} from '../../src/io/storage/snapshots/format.ts';
import { bytesIn } from '../../src/io/storage/snapshots/leveldb/open.ts';
import { openSnapshotStore } from '../../src/io/storage/snapshots/open.ts';
import type { Log } from '../../src/log/log.ts';
import { openLog } from '../../src/log/open-log.ts';
import { readLogIdentity } from '../../src/log/recovery.ts';
import type { State } from '../../src/projections/fold/state/state.ts';

export interface FilledDirectory {
  /** The value of `--retention` with which the directory is at its size limit. */
  readonly retention: string;
  /** The size in `retention`. The whole directory must stay within it. */
  readonly limitBytes: number;
}

const MB = 1_000_000;
/** A snapshot of the ordinary load rewrites this many pages of windows, of this compressed size each. */
const WINDOW_PAGES = 30;
const WINDOW_PAGE_BYTES = 80_000;
/** Each of the oldest made-up snapshots has one segment of log before it. These segments last for about three hours. */
const SEGMENTS = 48;
/** About the compressed size of a full segment of readings. */
const SEGMENT_BYTES = 4 * MB;
/** No build thins snapshots that have this many readings between them. */
const READINGS_BETWEEN = 10_000_000;
/** What LevelDB's levels 1 to 3 hold when they are nearly full. Older data is in level 4. */
const LEVEL_BYTES = [8 * MB, 95 * MB, 1_000 * MB];
const TABLE_BYTES = 8 * MB;
/** LevelDB has no compaction left if its list of files stays the same for this long. */
const SETTLED_MS = 1_000;
/** Retention begins to drop at 7/8 of what the journal leaves of `--retention`, if that is under 8 GB. */
const DROPPED_FROM_PART = (7 / 8) * (15 / 16);
/** What retention reserves for compaction and for writes in progress. */
const RESERVED_BYTES = 176 * 2 ** 20;

/**
 * Appends history to `dataDir`, with `snapshotMb` of snapshots, at most 6,000. The directory must belong to a cluster of one node
 * that was stopped with SIGTERM, or to an aged installation. Other members can join afterwards.
 */
export async function fillToLimit(dataDir: string, snapshotMb: number): Promise<FilledDirectory> {
  const folder = path.join(dataDir, 'snapshots');
  const log = await logOf(dataDir);
  const { manifest, readings, state } = await withStore(folder, async (store) => {
    const { good } = await store.list();
    return { ...(await store.load()), readings: good.at(-1)?.readings ?? 0 };
  });
  if (manifest?.index !== log.lastIndex)
    throw new Error(`${dataDir} does not end with a snapshot; stop its node with SIGTERM`);

  const count = Math.ceil((snapshotMb * MB) / (WINDOW_PAGES * WINDOW_PAGE_BYTES));
  const madeUp: Manifest[] = [];
  for (let i = 0; i < count; i++) {
    const position = await appendFiller(log, i < SEGMENTS ? SEGMENT_BYTES : 0);
    madeUp.push(withRandomWindows({ ...manifest, ...position }));
  }
  await writeMadeUpSnapshots(folder, madeUp, readings);

  const head = { ...manifest, ...(await appendFiller(log, 0)) };
  const folded = { since: head.index - 1, count: READINGS_BETWEEN };
  await withStore(folder, (store) => store.save(state, head, folded));
  // LevelDB compresses the newest snapshot when it is next opened. Only then does the store have its final size.
  // Compactions that are left over would run at the node's start, and their copies would make the node drop too much.
  const snapshotBytes = await withStore(folder, async (store) => {
    await untilSettled(folder);
    return store.bytes();
  });
  await coverInJournal(dataDir, log, manifest, state);
  await log.compressClosed();
  await log.close();
  await makePrivate(dataDir);

  const bytes = log.bytes + snapshotBytes + RESERVED_BYTES;
  const limitMb = Math.floor(bytes / DROPPED_FROM_PART / MB);
  return { retention: `14d,${limitMb}MB`, limitBytes: limitMb * MB };
}

async function logOf(dataDir: string): Promise<Log> {
  const modules = {
    disk: await createRealDisk({ directory: path.join(dataDir, 'log') }),
    witness: await createRealDisk({ directory: path.join(dataDir, WITNESS_FOLDER) }),
    digest: nodeDigest,
    compressor: brotliCompressor,
  };
  const identity = await readLogIdentity(modules);
  if (identity === undefined) throw new Error(`${dataDir} has no log; run a node on it first`);
  const options = { ...identity, create: false, segmentBytesMax: SEGMENT_BYTES };
  const opened = await openLog(options, modules);
  if (!opened.ok) throw new Error(opened.refusal.message);
  return opened.log;
}

async function withStore<T>(folder: string, use: (store: SnapshotStore) => Promise<T>): Promise<T> {
  const opened = await openSnapshotStore({ folder });
  if (!opened.ok) throw new Error(opened.message);
  return use(opened.store).finally(() => opened.store.close());
}

/** Appends a committed entry that has `bytes` random bytes and no commands. Returns its position. */
async function appendFiller(log: Log, bytes: number): Promise<Pick<Manifest, 'chain' | 'index'>> {
  const index = log.lastIndex + 1;
  const entry = toLogEntry({ term: log.lastTerm, index, type: 'noop', data: randomBytes(bytes) });
  await log.append({ hardState: { ...log.hardState, commit: index }, entries: [entry] });
  return { index, chain: hex(log.lastChain) };
}

function isWindowPage([page]: Chunk): boolean {
  return page.startsWith('tracks/');
}

/** Returns a manifest whose pages of windows have random hashes. It shares its other pages with the real snapshot. */
function withRandomWindows(manifest: Manifest): Manifest {
  const windows = Array.from({ length: WINDOW_PAGES }, (_, page): Chunk => {
    return [`tracks/0/${page}`, randomBytes(32).toString('hex')];
  });
  const list = chunkList([...manifest.chunks.filter((chunk) => !isWindowPage(chunk)), ...windows]);
  return { ...manifest, chunks: list.chunks, root: rootOfList(manifest.reducerVersion, list) };
}

/**
 * Writes the chunks of one level at a time, oldest first, and in the order of their keys. LevelDB then rewrites far less
 * than with keys in random order, and yet each level ends up with keys from the whole range.
 */
async function writeMadeUpSnapshots(
  folder: string,
  manifests: readonly Manifest[],
  readingsBefore: number,
): Promise<void> {
  const options = { writeBufferSize: TABLE_BYTES, maxFileSize: TABLE_BYTES };
  const db = new Level<string, Uint8Array>(folder, { ...options, valueEncoding: 'view' });
  const keys = manifests.flatMap(({ chunks }) =>
    chunks.filter((chunk) => isWindowPage(chunk)).map(([, hash]) => chunkKey(hash)),
  );
  const newestFirst = LEVEL_BYTES.map((bytes) => keys.splice(-bytes / WINDOW_PAGE_BYTES));
  const value = randomBytes(WINDOW_PAGE_BYTES);
  for (const level of [keys, ...newestFirst.toReversed()]) {
    for (const key of level.toSorted()) await db.put(key, value);
  }
  for (const [i, manifest] of manifests.entries()) {
    const readings = readingsBefore + (i + 1) * READINGS_BETWEEN;
    await db.put(manifestKey(manifest.index), encodeManifest(manifest, chunkList(manifest.chunks)));
    await db.put(readingsKey(manifest.index), Buffer.from(String(readings)));
  }
  await untilSettled(folder);
  await db.close();
}

/** Waits for LevelDB's compactions, which would otherwise count as writes of the measured node. */
async function untilSettled(folder: string): Promise<void> {
  for (let before = -1, bytes = 0; bytes !== before; bytes = await bytesIn(folder)) {
    before = bytes;
    await setTimeout(SETTLED_MS);
  }
}

/** Records that nothing happened in the made-up entries. Otherwise the node would find a hole, and try to fill it. */
async function coverInJournal(
  dataDirectory: string,
  log: Log,
  { at, clusterId, index }: Manifest,
  state: State,
): Promise<void> {
  const writer = new JournalWriter(
    { at, index, state, leader: null },
    {
      dataDirectory,
      clusterId,
      dayBytesMax: dayBytesOf(DEFAULT_RETENTION.bytes),
      chainAt: (entry) => log.chainAt(entry),
    },
  );
  await writer.open();
  writer.skipTo(log.lastIndex);
  await writer.close();
}
