/**
 * Implements the snapshot store's database on LevelDB, with the note in the file NEWEST.
 *
 * Every batch is synced. When LevelDB starts a new log file, it syncs the file but not its directory entry.
 * `syncDirectory` does that.
 *
 * LevelDB appends a record of every compaction to its files LOG and MANIFEST, and starts them anew only when it is
 * opened. So the database is reopened from time to time. Otherwise these files would grow for as long as a node runs,
 * and history queries would become slower, because they read all of MANIFEST.
 */

import { readFile, rename, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '#base/lib/durable-files.ts';
import type { KeyRange, KeyValues, KeyValueWrite } from '../key-value.ts';
import { bytesIn, compactRange, reopen, type LevelFolder } from './open.ts';

const NOTE = 'NEWEST';
/** The database is reopened when LevelDB's file LOG exceeds this size. MANIFEST grows at about the same rate. */
const LOG_BYTES_MAX = 1024 * 1024;
/**
 * The database is also reopened after a listing of this many keys, as at the start of a node. Such a listing reads whole
 * tables, and hundreds of megabytes of them would stay in resident memory for as long as LevelDB keeps them open.
 */
export const LONG_LISTING_KEYS = 10_000;

export class LevelKeyValues implements KeyValues {
  readonly location: string;
  readonly #db: LevelFolder;
  readonly #logBytesMax: number;
  /** The number of reads in progress. Writes never overlap each other, but reads may overlap a write. */
  #reads = 0;
  /** Whether a listing has had {@link LONG_LISTING_KEYS} keys since the database was last opened. */
  #hasListedMuch = false;
  /** Settles when the latest reopening has ended. Reads wait for it. */
  #reopened: Promise<void> = Promise.resolve();

  /** `folder` is the directory of the open database `db`. */
  constructor(db: LevelFolder, folder: string, logBytesMax = LOG_BYTES_MAX) {
    this.#db = db;
    this.#logBytesMax = logBytesMax;
    this.location = folder;
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    this.#reads++;
    try {
      await this.#reopened;
      return await this.#db.get(key);
    } finally {
      this.#reads--;
    }
  }

  async *keys(range: KeyRange): AsyncIterable<string> {
    this.#reads++;
    try {
      await this.#reopened;
      let count = 0;
      for await (const key of this.#db.keys(range)) {
        if (++count === LONG_LISTING_KEYS) this.#hasListedMuch = true;
        yield key;
      }
    } finally {
      this.#reads--;
    }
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
    // Each snapshot writes one note, so this is checked once for each snapshot.
    await this.#reopenIfDue();
  }

  /** Closing would abort a read in progress. In that case, the reopening is left to a later snapshot. */
  async #reopenIfDue(): Promise<void> {
    const log = await stat(path.join(this.location, 'LOG')).catch(() => null);
    const isDue = this.#hasListedMuch || (log !== null && log.size > this.#logBytesMax);
    if (!isDue || this.#reads > 0) return;
    this.#hasListedMuch = false;
    this.#reopened = reopen(this.#db);
    await this.#reopened;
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
