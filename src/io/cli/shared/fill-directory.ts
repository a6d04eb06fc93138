/**
 * Fills an empty directory completely or not at all, and writes nothing outside that directory. So the directory may be a
 * mount point or a link, and its parent may belong to another user.
 *
 * The content is written into a subfolder, and then moved up. That takes several renames, so a marker file exists until
 * the last rename is durable. No node starts on a directory with this marker. The marker lists the names that are being
 * moved, so that the next attempt deletes exactly what a killed command has left.
 */

import { constants } from 'node:fs';
import { access, mkdir, readdir, readFile, rename, rm, rmdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { EXIT } from '#base/exit.ts';
import { syncDirectory, UNFINISHED_MARKER } from '#base/lib/durable-files.ts';
import { unlessMissing } from '#base/lib/missing-files.ts';
import { makePrivate } from '#storage/disk/private-files.ts';
import { lockDataDirectory } from '#storage/snapshots/leveldb/lock.ts';
import { CommandFailed } from './command-failed.ts';
import { withCleanup } from './unfinished.ts';

/** The folder that a new ext4 volume has in its root. A directory with only this folder counts as empty. */
export const LOST_AND_FOUND = 'lost+found';
const WORK_FOLDER = `${UNFINISHED_MARKER}.d`;
const LOCK_FOLDER = 'lock';

/**
 * Throws {@link CommandFailed} unless `directory` is missing, is empty, or has only what a killed command has left.
 * Returns the names of those leftovers.
 */
export async function requireEmpty(directory: string): Promise<readonly string[]> {
  const refusal = (what: string): CommandFailed =>
    new CommandFailed(
      EXIT.refused,
      `${directory} ${what}: give a directory that is empty or missing`,
    );
  const listed = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOTDIR') throw refusal('is a file');
    return unlessMissing(error);
  });
  const names = (listed ?? []).filter(
    (name) => ![LOST_AND_FOUND, LOCK_FOLDER, UNFINISHED_MARKER].includes(name),
  );
  const marker = await readFile(path.join(directory, UNFINISHED_MARKER), 'utf8').catch(
    unlessMissing,
  );
  const leftovers = [WORK_FOLDER, ...(marker?.split('\n') ?? [])];
  const other = names.find((name) => !leftovers.includes(name));
  if (other !== undefined) throw refusal(`is not empty, because it has ${JSON.stringify(other)}`);
  // A refused start leaves its lock behind. Any other folder of that name belongs to the user.
  if (listed?.includes(LOCK_FOLDER) === true) {
    const files = await readdir(path.join(directory, LOCK_FOLDER));
    if (files.length > 0 && !files.includes('LOCK') && !files.includes('LOG'))
      throw refusal(`is not empty, because it has "${LOCK_FOLDER}"`);
  }
  return names;
}

/**
 * Calls `fill` with an empty folder, and moves what it wrote into `directory`. Throws {@link CommandFailed}, an error of
 * the file system, or the error of `fill`.
 */
export async function fillDirectory<Result>(
  directory: string,
  fill: (folder: string) => Promise<Result>,
): Promise<Result> {
  const at = (name: string): string => path.resolve(directory, name);
  await requireEmpty(directory);
  const isNew = (await mkdir(at('.'), { recursive: true, mode: 0o700 })) !== undefined;
  await access(directory, constants.W_OK);
  await makePrivate(directory);
  const locked = await lockDataDirectory(directory);
  if (!locked.ok) {
    throw new CommandFailed(locked.code === 'in-use' ? EXIT.inUse : EXIT.refused, locked.message);
  }
  try {
    // Look again, because a node may have used the directory before this command got the lock.
    for (const name of await requireEmpty(directory)) await rm(at(name), { recursive: true });
    // The marker is removed after the content, so that it stays if the cleanup is interrupted too.
    const unwanted = [WORK_FOLDER, UNFINISHED_MARKER, LOCK_FOLDER, ...(isNew ? ['.'] : [])].map(at);
    return await withCleanup(unwanted, async () => {
      await writeFile(at(UNFINISHED_MARKER), '', { mode: 0o600 });
      await mkdir(at(WORK_FOLDER), { mode: 0o700 });
      await syncDirectory(directory);
      const result = await fill(at(WORK_FOLDER));
      const names = await readdir(at(WORK_FOLDER));
      await writeFile(at(UNFINISHED_MARKER), names.join('\n'), { flush: true });
      unwanted.unshift(...names.map(at));
      for (const name of names) await rename(path.join(at(WORK_FOLDER), name), at(name));
      await rmdir(at(WORK_FOLDER));
      await syncDirectory(directory);
      if (isNew) await syncDirectory(at('..'));
      unwanted.splice(0, unwanted.length, at(LOCK_FOLDER));
      await rm(at(UNFINISHED_MARKER));
      await syncDirectory(directory);
      return result;
    });
  } finally {
    await locked.lock.release();
  }
}
