/**
 * One daemon for each data directory.
 *
 * The lock is the one that LevelDB holds on the LOCK file of an empty database kept for this purpose.
 * Node gives no access to flock or fcntl; among the locks that the kernel itself releases when a
 * process dies, this one comes with a dependency we have anyway, works across containers that share a
 * volume, and on every platform LevelDB runs on. A file with a pid in it would be judged by guessing:
 * pids are used again, mean something else in another container, and two starters can both find a
 * stale one. The pid is nevertheless stored next to the lock, but only for error texts.
 *
 * Promise: at most one holder, no lock left behind by `kill -9`, and a refusal that names the holder.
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

/** Takes the lock of a data directory, which is made when it is missing. */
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
  const message =
    `${dataDirectory} cannot be locked: ${opened.message}. The directory ${folder} contains nothing ` +
    'but the lock: if no daemon is running here, remove it and start again.';
  return { ok: false, code: 'unusable', message };
}

/** LevelDB takes the lock before it reads any other file, so a database that it finds damaged has no holder. */
async function openLock(folder: string): Promise<OpenedLevel> {
  const opened = await openLevel(folder);
  if (opened.ok || opened.code !== 'damaged') return opened;
  // LOCK stays, because another process may have taken it meanwhile.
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
 * Makes a folder and those above it. The `recursive` option of Node's `mkdir` never ends below a folder that
 * is there and takes no other, such as /proc.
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
