/** Makes changes of files survive a crash of the machine. */

import { open, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';

/** The file that marks a directory which `tocsin restore` or `tocsin export` has not finished filling. */
export const UNFINISHED_MARKER = 'tocsin.unfinished';

/** Syncs a directory. A file that was created or renamed in the directory is durable only after this. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/**
 * Writes `content` to the path `temporary`, syncs it, and renames it to `file`. After a crash, `file` has either its old
 * or its new content. Only the owner can read the file.
 */
export async function replaceFile(
  file: string,
  content: string | Uint8Array,
  temporary = `${file}.new`,
): Promise<void> {
  try {
    await writeFile(temporary, content, { mode: 0o600, flush: true });
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
}

/** Replaces a file with `value` as JSON, and syncs its directory. */
export async function replaceJsonFile(file: string, value: object): Promise<void> {
  await replaceFile(file, `${JSON.stringify(value, null, 2)}\n`);
  await syncDirectory(path.dirname(file));
}
