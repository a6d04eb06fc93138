/** Measures what a running node holds: memory, descriptors, threads and disk space. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';

export interface Usage {
  readonly residentMb: number;
  /** The heap of the main thread. */
  readonly heapMb: number;
  /** The buffers and typed arrays of the main thread, which are outside its heap. */
  readonly buffersMb: number;
  readonly descriptors: number;
  readonly threads: number;
}

export const HEAP_PROBE = new URL('heap-probe.js', import.meta.url);
const MB = 2 ** 20;

/** The node must have been started with {@link HEAP_PROBE}. */
export async function usageOf(child: ChildProcess): Promise<Usage> {
  child.send('measure');
  const [memory] = (await once(child, 'message')) as [NodeJS.MemoryUsage];
  const status = readFileSync(`/proc/${child.pid}/status`, 'utf8');
  return {
    residentMb: memory.rss / MB,
    heapMb: memory.heapUsed / MB,
    buffersMb: memory.external / MB,
    descriptors: readdirSync(`/proc/${child.pid}/fd`).length,
    threads: Number(/Threads:\s+(\d+)/.exec(status)?.[1]),
  };
}

/** Returns the size of the files in `folder`. A file that the node removes meanwhile counts as empty. */
export function folderMb(folder: string): number {
  const sizes = readdirSync(folder).map(
    (name) => statSync(path.join(folder, name), { throwIfNoEntry: false })?.size ?? 0,
  );
  return sizes.reduce((sum, size) => sum + size, 0) / MB;
}
