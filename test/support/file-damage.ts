/** Ways in which a disk or a careless copy damages one file. */

import { readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import path from 'node:path';

/** Overwrites `length` bytes from the middle on with other bytes. */
async function invert(file: string, length: number): Promise<void> {
  const bytes = await readFile(file);
  const from = bytes.length >> 1;
  await writeFile(
    file,
    bytes.map((byte, i) => (i >= from && i < from + length ? ~byte : byte)),
  );
}

export const DAMAGES: Readonly<Record<string, (file: string) => Promise<void>>> = {
  'cut short': async (file) => truncate(file, (await stat(file)).size >> 1),
  'overwritten in part': (file) => invert(file, 16),
  zeroed: async (file) => writeFile(file, Buffer.alloc((await stat(file)).size)),
  missing: (file) => rm(file),
};

/** The paths of all files below a folder, relative to it. */
export async function filesBelow(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  return files
    .map(({ name, parentPath }) => path.relative(folder, path.join(parentPath, name)))
    .toSorted();
}
