/** Measures what a running node holds: memory, descriptors, threads and disk space. Also measures what it writes. */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { readlink } from 'node:fs/promises';
import path from 'node:path';

export interface Usage {
  /** Without the pages of mapped files, which the system can take back. LevelDB maps the files of the snapshots. */
  readonly residentMb: number;
  /** The heap of the main thread. */
  readonly heapMb: number;
  /** The buffers and typed arrays of the main thread, which are outside its heap. */
  readonly buffersMb: number;
  /** Without the files of the snapshots. History holds all of them open, and their number grows with the disk. */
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
  const folder = `/proc/${child.pid}/fd`;
  // A descriptor may be closed meanwhile.
  const files = await Promise.all(
    readdirSync(folder).map((number) => readlink(path.join(folder, number)).catch(() => null)),
  );
  return {
    residentMb: Number(/RssAnon:\s+(\d+)/.exec(status)?.[1]) / 1_024,
    heapMb: memory.heapUsed / MB,
    buffersMb: memory.external / MB,
    descriptors: files.filter((file) => file !== null && !file.includes('.ldb')).length,
    threads: Number(/Threads:\s+(\d+)/.exec(status)?.[1]),
  };
}

/** Returns the size of the files in `folder` and below. A file that the node removes meanwhile counts as empty. */
export function folderBytes(folder: string): number {
  const sizes = readdirSync(folder, { withFileTypes: true }).map((entry) => {
    const name = path.join(folder, entry.name);
    if (entry.isDirectory()) return folderBytes(name);
    return statSync(name, { throwIfNoEntry: false })?.size ?? 0;
  });
  return sizes.reduce((sum, size) => sum + size, 0);
}

/**
 * Returns the bytes that a process has written to disks so far, as Linux counts them: in whole pages. A temporary file that
 * was deleted before it reached the disk does not count.
 */
export function writtenBytes({ pid }: ChildProcess): number {
  const io = readFileSync(`/proc/${pid}/io`, 'utf8');
  const field = (name: string): number => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(io)?.[1]);
  return field('write_bytes') - field('cancelled_write_bytes');
}
