/** Reports the size and free space of the file system that holds a node's data. */

import { statfs } from 'node:fs/promises';
import type { NodeStatusAnswer } from '#service/api/status.ts';

/** Resolves to null if the system does not report them. */
export async function diskOf(folder: string): Promise<NodeStatusAnswer['disk']> {
  const found = await statfs(folder).catch(() => null);
  if (found === null) return null;
  const { bavail, blocks, bsize } = found;
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}
