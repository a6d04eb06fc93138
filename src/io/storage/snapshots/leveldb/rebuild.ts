/**
 * Replaces a damaged LevelDB folder with a new folder that has all its intact values.
 *
 * LevelDB opens most damaged folders without an error. It then deletes what it cannot read, and refuses every write
 * once a compaction has hit the damage. So a folder is checked before LevelDB opens it.
 *
 * No file of the damaged folder is changed or deleted, and a crash at any point leaves one of the two folders in use.
 * The new folder may lack values or have outdated values. That is safe because the store verifies every value that it
 * reads.
 */

import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '#base/lib/durable-files.ts';
import type { KeyValueWrite } from '../key-value.ts';
import { LevelKeyValues, readNoteIn } from './key-values.ts';
import { holdsNothing, openLevel } from './open.ts';
import { findDamage, intactEntries } from './reader.ts';

/**
 * How many bytes of tables are checked in full, which takes about a fifth of a second. Damage in the rest is found when
 * it is read.
 */
const CHECKED_BYTES_MAX = 32 * 1024 * 1024;
const BATCH_BYTES = 1024 * 1024;

/**
 * Checks a folder that no process has open. Returns a message about its damage, or null. First completes an interrupted
 * {@link rebuild}.
 */
export async function damageIn(folder: string): Promise<string | null> {
  if (!existsSync(folder) && existsSync(copyOf(folder))) await move(copyOf(folder), folder);
  return (await holdsNothing(folder)) ? null : findDamage(folder, CHECKED_BYTES_MAX);
}

/**
 * Copies the intact values to a new folder, moves the damaged folder to `aside`, and puts the new folder in its place.
 */
export async function rebuild(folder: string, aside: string): Promise<void> {
  const copy = copyOf(folder);
  await rm(copy, { recursive: true, force: true });
  const opened = await openLevel(copy);
  if (!opened.ok) throw new Error(opened.message);
  const db = new LevelKeyValues(opened.db, copy);
  try {
    await copyValues(folder, db);
  } finally {
    await db.close();
  }
  await move(folder, aside);
  await move(copy, folder);
}

/** Undoes a {@link rebuild}. The database in the new folder must be closed. */
export async function undoRebuild(folder: string, aside: string): Promise<void> {
  await move(folder, copyOf(folder));
  await move(aside, folder);
  await rm(copyOf(folder), { recursive: true });
}

/** Copies the newest intact value of each key. It reads the files twice, so that only the keys have to be in memory. */
async function copyValues(folder: string, db: LevelKeyValues): Promise<void> {
  const newest = new Map<string, number>();
  for await (const { key, sequence } of intactEntries(folder)) {
    newest.set(key, Math.max(sequence, newest.get(key) ?? 0));
  }
  const writes: KeyValueWrite[] = [];
  let bytes = 0;
  for await (const { key, sequence, value } of intactEntries(folder)) {
    if (value === null || sequence !== newest.get(key)) continue;
    writes.push({ type: 'put', key, value });
    bytes += key.length + value.length;
    if (bytes < BATCH_BYTES) continue;
    await db.batch(writes.splice(0));
    bytes = 0;
  }
  await db.batch(writes, (await readNoteIn(folder)) ?? undefined);
  await db.syncDirectory();
}

function copyOf(folder: string): string {
  return `${folder}.new`;
}

async function move(from: string, to: string): Promise<void> {
  await rename(from, to);
  await syncDirectory(path.dirname(to));
}
