/** LevelDB's own files LOG and MANIFEST grow with every compaction, until the database is opened again. */

import { readdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, expect, it } from 'vitest';
import {
  LevelKeyValues,
  LONG_LISTING_KEYS,
} from '../../../../src/io/storage/snapshots/leveldb/key-values.ts';
import { openLevel } from '../../../../src/io/storage/snapshots/leveldb/open.ts';
import { removeTemporaryFolders, temporaryFolder } from './store.ts';

afterEach(removeTemporaryFolders);

const LOG_BYTES_MAX = 2_000;
const ALL_KEYS = { gt: '', lt: 'z' };

async function database(folder: string, logBytesMax: number): Promise<LevelKeyValues> {
  const opened = await openLevel(folder);
  if (!opened.ok) throw new Error(opened.message);
  return new LevelKeyValues(opened.db, folder, logBytesMax);
}

/** Writes a value with a note, as the last write of a snapshot does. */
function put(db: LevelKeyValues, key: string, byte: number): Promise<void> {
  return db.batch([{ type: 'put', key, value: Uint8Array.of(byte) }], 'note');
}

async function keysOf(db: LevelKeyValues): Promise<readonly string[]> {
  const keys: string[] = [];
  for await (const key of db.keys(ALL_KEYS)) keys.push(key);
  return keys;
}

it('keeps LOG and MANIFEST small, however many compactions there are', async () => {
  const folder = temporaryFolder();
  const db = await database(folder, LOG_BYTES_MAX);

  for (let round = 0; round < 40; round++) {
    await put(db, 'key', round);
    await db.compact('a', 'z');
  }

  const sizes = readdirSync(folder)
    .filter((name) => /^(LOG|MANIFEST)/.test(name))
    .map((name) => statSync(path.join(folder, name)).size);
  expect(Math.max(...sizes)).toBeLessThan(2 * LOG_BYTES_MAX);
  expect([...((await db.get('key')) ?? [])]).toEqual([39]);
  await db.close();
});

it('answers reads that begin at any moment of a write that reopens the database', async () => {
  const folder = temporaryFolder();
  const db = await database(folder, 0);
  await put(db, 'key', 1);
  const manifest = (): string | undefined =>
    readdirSync(folder).find((name) => name.startsWith('MANIFEST'));
  const manifestBefore = manifest();

  const reads: Promise<unknown>[] = [];
  const reading = setInterval(() => reads.push(Promise.all([db.get('key'), keysOf(db)])), 2);
  while (manifest() === manifestBefore || reads.length < 20) await put(db, 'key', 1);
  clearInterval(reading);

  for (const read of reads) expect(await read).toEqual([expect.anything(), ['key']]);
  await db.close();
});

it('reopens the database once after a long listing, which releases the mapped tables', async () => {
  const folder = temporaryFolder();
  const db = await database(folder, Infinity);
  const value = Uint8Array.of(1);
  await db.batch(
    Array.from({ length: LONG_LISTING_KEYS }, (_, i) => ({ type: 'put', key: `k${i}`, value })),
  );
  const manifestAfterWrite = async (): Promise<string | undefined> => {
    await put(db, 'key', 1);
    return readdirSync(folder).find((name) => name.startsWith('MANIFEST'));
  };
  const before = await manifestAfterWrite();

  await keysOf(db);

  const after = await manifestAfterWrite();
  expect(after).not.toBe(before);
  expect(await manifestAfterWrite()).toBe(after);
  await db.close();
});

it('does not interrupt a listing of keys', async () => {
  const db = await database(temporaryFolder(), 0);
  await put(db, 'a', 1);
  await put(db, 'b', 1);

  const listed: string[] = [];
  for await (const key of db.keys(ALL_KEYS)) {
    listed.push(key);
    await put(db, 'a', 2);
  }

  expect(listed).toEqual(['a', 'b']);
  await db.close();
});

it("gives LevelDB's own reason if the reopening fails, so that the node can heal damage", async () => {
  const folder = temporaryFolder();
  const db = await database(folder, 0);
  writeFileSync(path.join(folder, 'CURRENT'), 'damaged');

  await expect(put(db, 'key', 1)).rejects.toThrow(/^Corruption: /);
  await expect(db.get('key')).rejects.toThrow(/^Corruption: /);
  await db.close();
});
