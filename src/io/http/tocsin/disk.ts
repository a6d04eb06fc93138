/** Disk usage and free space of a node. */

import { statfs } from 'node:fs/promises';
import type { NodeStatusAnswer } from '../../api/status.ts';

/** Null where the system does not say. */
export async function diskOf(folder: string): Promise<NodeStatusAnswer['disk']> {
  const found = await statfs(folder).catch(() => null);
  if (found === null) return null;
  const { bavail, blocks, bsize } = found;
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}
