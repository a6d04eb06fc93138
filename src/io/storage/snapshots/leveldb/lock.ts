/**
 * Locks a data directory, so that only one daemon uses it. There is at most one holder, `kill -9` leaves no lock
 * behind, and a refusal names the holder.
 *
 * Node.js offers neither flock nor fcntl. So we open an empty LevelDB database, and use the lock that LevelDB holds on
 * its LOCK file. The kernel releases that lock when the process dies. It needs no further dependency, and works across
 * containers that share a volume and on every platform that LevelDB supports.
 *
 * A pid file would be unreliable: pids are reused, they mean something else in another container, and two starting
 * processes can both find the file stale. The pid is still stored beside the lock, but only for error messages.
 */

import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import path from 'node:path';
import { openLevel, type OpenedLevel } from './open.ts';

export interface DirectoryLock {
  release(): Promise<void>;
}

export type LockResult =
  | { readonly ok: true; readonly lock: DirectoryLock }
  | { readonly ok: false; readonly code: 'in-use' | 'unusable'; readonly message: string };

/** Matches LevelDB's errors for a full disk, which have no error code of their own. */
export const DISK_FULL = /no space left on device|quota exceeded/i;

/** Takes the lock of a data directory, and creates the directory if it is missing. */
export async function lockDataDirectory(dataDirectory: string): Promise<LockResult> {
  const folder = path.join(path.resolve(dataDirectory), 'lock');
  try {
    await makeFolder(folder);
  } catch (error) {
    const message =
      `${dataDirectory} cannot be used as a data directory: ${(error as Error).message}. ` +
      'Make it writable for the current user, or choose another one with --data-dir.';
    return { ok: false, code: 'unusable', message };
  }
  const holder = path.join(folder, 'holder');
  const opened = await openLock(folder);
  if (opened.ok) {
    await writeFile(holder, `process ${process.pid} on ${hostname()}\n`, { mode: 0o600 });
    return { ok: true, lock: { release: () => opened.db.close() } };
  }
  if (opened.code === 'locked') {
    return { ok: false, code: 'in-use', message: await inUse(dataDirectory, holder) };
  }
  const remedy = DISK_FULL.test(opened.message)
    ? 'Free some space on that disk, and try again.'
    : `The directory ${folder} contains nothing but the lock: if no daemon is running here, remove it and start again.`;
  const message = `${dataDirectory} cannot be locked: ${opened.message}. ${remedy}`;
  return { ok: false, code: 'unusable', message };
}

/**
 * Opens the lock database, and recreates it if it is damaged. That is safe: LevelDB takes the lock before it reads any
 * other file, so no other process held it.
 */
async function openLock(folder: string): Promise<OpenedLevel> {
  const opened = await openLevel(folder);
  if (opened.ok || opened.code !== 'damaged') return opened;
  // Keep LOCK, because another process may have locked it meanwhile.
  for (const name of await readdir(folder)) {
    if (name !== 'LOCK') await rm(path.join(folder, name), { recursive: true, force: true });
  }
  return openLevel(folder);
}

async function inUse(dataDirectory: string, holder: string): Promise<string> {
  const who = await readFile(holder, 'utf8').catch(() => 'another process');
  return (
    `${dataDirectory} is in use by ${who.trim()}. ` +
    'Stop it first, or give this node a data directory of its own.'
  );
}

/**
 * Creates a folder and its parents. Node's `mkdir` with `recursive` loops forever below a folder that exists but
 * accepts no subfolders, such as /proc.
 */
async function makeFolder(folder: string): Promise<void> {
  const make = async (): Promise<string> => {
    try {
      await mkdir(folder, { mode: 0o700 });
      return 'made';
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (code !== 'EEXIST' && code !== 'ENOENT') throw error;
      return code;
    }
  };
  if ((await make()) !== 'ENOENT') return;
  await makeFolder(path.dirname(folder));
  if ((await make()) === 'ENOENT')
    throw new Error(`${path.dirname(folder)} does not accept a directory`);
}
