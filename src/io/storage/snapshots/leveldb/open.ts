/**
 * Opens a LevelDB folder, and turns LevelDB's errors into messages for the operator.
 *
 * A folder that holds any data is never replaced by an empty database. LevelDB does not verify stored values, so the
 * code that reads a value must.
 */

import { chmod, mkdir, readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { Level } from 'level';
import { unlessMissing } from '#base/lib/missing-files.ts';

/**
 * The size of LevelDB's cache. A page is read once and then held by the state, so the default of 8 MiB would only waste
 * memory.
 */
const CACHE_BYTES = 1024 * 1024;
/**
 * The size of LevelDB's tables. A history query opens every table, so the default of 2 MiB would take thousands of
 * descriptors. Tables are no larger because a compaction needs space for copies of up to about 20 tables.
 */
const TABLE_BYTES = 8 * 1024 * 1024;
/**
 * LevelDB collects this many bytes in memory before it writes a table. A smaller buffer, such as the default of 4 MiB,
 * makes LevelDB rewrite its first levels more often.
 */
const WRITE_BUFFER_BYTES = 8 * 1024 * 1024;
/** The lowest limit that LevelDB accepts. It maps each open table into memory, which counts as resident. */
const OPEN_FILES_MAX = 74;

export type LevelFolder = Level<string, Uint8Array>;

export type LevelRefusalCode = 'locked' | 'damaged' | 'failed';

export type OpenedLevel =
  | { readonly ok: true; readonly db: LevelFolder }
  | { readonly ok: false; readonly code: LevelRefusalCode; readonly message: string };

/** Opens a folder for writing. Creates the database if the folder is missing or empty. */
export async function openLevel(folder: string): Promise<OpenedLevel> {
  // Keep other users out of the folder, even if someone else created the data directory. LevelDB creates its files as
  // the umask allows, and the state may hold secrets.
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await chmod(folder, 0o700).catch((error: NodeJS.ErrnoException) => {
    // Tolerate a volume that belongs to another user and is shared through its group.
    if (error.code !== 'EPERM') throw error;
  });
  return open(folder, await holdsNothing(folder));
}

/** Closes a database and opens it again. Rejects with LevelDB's own message, which tells damage from a full disk. */
export async function reopen(db: LevelFolder): Promise<void> {
  try {
    await db.close();
    await db.open({ createIfMissing: false });
  } catch (error) {
    throw new Error(causeOf(error).message, { cause: error });
  }
}

/**
 * Rewrites the tables in a key range without the deleted values. LevelDB does that on its own only after many further
 * writes.
 */
export function compactRange(db: LevelFolder, from: string, to: string): Promise<void> {
  return (db as unknown as Compactable).compactRange(from, to, { keyEncoding: 'utf8' });
}

/** The type `Level` lacks this method, because it also describes the browser implementation. */
interface Compactable {
  compactRange(from: string, to: string, options: { readonly keyEncoding: 'utf8' }): Promise<void>;
}

/** Returns the total size of the files in a folder. A file that disappears meanwhile counts as 0. */
export async function bytesIn(folder: string): Promise<number> {
  const names = (await readdir(folder).catch(unlessMissing)) ?? [];
  let bytes = 0;
  for (const name of names) {
    const found = await stat(path.join(folder, name)).catch(() => null);
    bytes += found?.size ?? 0;
  }
  return bytes;
}

/**
 * Whether a folder has no database files, so that it is safe to create a database there. LevelDB treats a folder
 * without CURRENT as new, and would delete any tables in it.
 */
export async function holdsNothing(folder: string): Promise<boolean> {
  const files = (await readdir(folder).catch(unlessMissing)) ?? [];
  return !files.some((name) => name === 'CURRENT' || /\.(ldb|sst|log)$/.test(name));
}

async function open(folder: string, createIfMissing: boolean): Promise<OpenedLevel> {
  const options = { keyEncoding: 'utf8', valueEncoding: 'view', createIfMissing } as const;
  const db: LevelFolder = new Level<string, Uint8Array>(folder, {
    ...options,
    cacheSize: CACHE_BYTES,
    maxFileSize: TABLE_BYTES,
    writeBufferSize: WRITE_BUFFER_BYTES,
    maxOpenFiles: OPEN_FILES_MAX,
  });
  try {
    await db.open();
    return { ok: true, db };
  } catch (error) {
    await db.close();
    return { ok: false, ...refusal(folder, causeOf(error)) };
  }
}

/** Returns LevelDB's own error. abstract-level wraps it in an error that only says "failed to open". */
function causeOf(error: unknown): { readonly code: string; readonly message: string } {
  const { cause } = error as { cause?: { code?: string; message?: string } };
  return { code: cause?.code ?? '', message: cause?.message ?? String(error) };
}

function refusal(
  folder: string,
  { code, message }: { readonly code: string; readonly message: string },
): { readonly code: LevelRefusalCode; readonly message: string } {
  if (code === 'LEVEL_LOCKED') {
    return {
      code: 'locked',
      message: `${folder} is in use by another process: stop the other tocsin, or use another data directory`,
    };
  }
  if (code === 'LEVEL_CORRUPTION' || LACKS_A_FILE.test(message)) {
    return {
      code: 'damaged',
      message:
        `${folder} is damaged: ${message}. \`tocsin snapshot verify\` shows what can still be ` +
        'read; if it is moved aside, it is rebuilt from the log',
    };
  }
  return { code: 'failed', message: `${folder} cannot be opened: ${message}` };
}

/** Matches LevelDB's errors for a missing CURRENT, or a missing file that CURRENT names. */
const LACKS_A_FILE = /create_if_missing is false|No such file or directory/;
