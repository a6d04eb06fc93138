/** Makes changes of files survive a crash of the machine. */

import { open, rename } from 'node:fs/promises';
import path from 'node:path';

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
 * Writes `value` as JSON into a file that only its owner can read. After a crash, the file has either its old or its
 * new content.
 */
export async function replaceJsonFile(file: string, value: object): Promise<void> {
  const next = await open(`${file}.new`, 'w', 0o600);
  try {
    await next.writeFile(`${JSON.stringify(value, null, 2)}\n`);
    await next.sync();
  } finally {
    await next.close();
  }
  await rename(`${file}.new`, file);
  await syncDirectory(path.dirname(file));
}
