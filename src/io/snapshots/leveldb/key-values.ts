/**
 * Implements the snapshot store's database on LevelDB, with the note in the file NEWEST.
 *
 * Every batch is synced. When LevelDB starts a new log file, it syncs the file but not its directory entry.
 * `syncDirectory` does that.
 */

import { readFile, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '../../lib/durable-files.ts';
import type { KeyRange, KeyValues, KeyValueWrite } from '../key-value.ts';
import { bytesIn, compactRange, type LevelFolder } from './open.ts';

const NOTE = 'NEWEST';

export class LevelKeyValues implements KeyValues {
  readonly location: string;
  readonly #db: LevelFolder;

  /** `folder` is the directory of the open database `db`. */
  constructor(db: LevelFolder, folder: string) {
    this.#db = db;
    this.location = folder;
  }

  get(key: string): Promise<Uint8Array | undefined> {
    return this.#db.get(key);
  }

  keys(range: KeyRange): AsyncIterable<string> {
    return this.#db.keys(range);
  }

  async batch(writes: readonly KeyValueWrite[], note?: string): Promise<void> {
    if (note === undefined) return this.#write(writes);
    const file = path.join(this.location, NOTE);
    // Sync the batch and the new note in parallel. Only then does the new note replace the old note.
    await Promise.all([
      this.#write(writes),
      writeFile(`${file}.new`, note, { mode: 0o600, flush: true }),
    ]);
    await rename(`${file}.new`, file);
  }

  /**
   * Uses a chained batch. Passing an array would take ten times as long on the event loop, because LevelDB's wrapper
   * copies each write.
   */
  #write(writes: readonly KeyValueWrite[]): Promise<void> {
    const batch = this.#db.batch();
    for (const write of writes) {
      if (write.type === 'put') batch.put(write.key, write.value);
      else batch.del(write.key);
    }
    return batch.write({ sync: true });
  }

  async syncDirectory(): Promise<void> {
    await syncDirectory(this.location);
  }

  readNote(): Promise<string | null> {
    return readNoteIn(this.location);
  }

  compact(from: string, to: string): Promise<void> {
    return compactRange(this.#db, from, to);
  }

  bytes(): Promise<number> {
    return bytesIn(this.location);
  }

  close(): Promise<void> {
    return this.#db.close();
  }
}

/**
 * Reads the note in `folder` without opening the database. Returns null if there is none, and an empty string if it
 * cannot be read.
 */
export function readNoteIn(folder: string): Promise<string | null> {
  return readFile(path.join(folder, NOTE), 'utf8').catch((error: NodeJS.ErrnoException) =>
    error.code === 'ENOENT' ? null : '',
  );
}
