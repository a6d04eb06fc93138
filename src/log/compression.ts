/**
 * Replaces the plain file of a closed segment with its compressed form.
 *
 * At every moment, at least one of the two files is complete and durable. The compressed file is read back and compared
 * before the plain file is deleted, so a fault of the compressor or the disk is detected.
 */

import type { SegmentRef } from './closed-segment.ts';
import type { DiskFile, LogModules } from './disk.ts';
import { pack, unpacksTo } from './packed.ts';
import { nameOf, UNFINISHED } from './segment-file.ts';

/**
 * The buffer is this fraction larger than the segment that it is allocated for, because segments differ a little in
 * size.
 */
const SPARE_PART = 1 / 16;

/**
 * Returns the modules for one round of compression. All segments share one buffer, because V8 runs a full collection
 * after every 64 MB of long-lived buffers.
 */
export function forCompression(modules: LogModules, pause?: () => Promise<void>): LogModules {
  let buffer = new Uint8Array(0);
  return {
    ...modules,
    bufferFor: (bytes) => {
      if (buffer.length < bytes) buffer = new Uint8Array(Math.ceil(bytes * (1 + SPARE_PART)));
      return buffer.subarray(0, bytes);
    },
    yieldToEventLoop: async () => {
      await Promise.all([modules.yieldToEventLoop?.(), pause?.()]);
    },
  };
}

/** Writes the compressed file beside the plain file. Returns its size. */
export async function writePacked(
  { header }: SegmentRef,
  image: Uint8Array,
  modules: LogModules,
): Promise<number> {
  const { disk } = modules;
  const name = nameOf(header, true);
  const file = await disk.create(name + UNFINISHED);
  try {
    const size = await writeBlocks(file, image, modules);
    if (!(await unpacksTo(await file.read(0, size), image, modules))) {
      throw new Error(`${name} did not read back as it was written`);
    }
    await disk.rename(name + UNFINISHED, name);
    await disk.syncDirectory();
    return size;
  } finally {
    await file.close();
  }
}

async function writeBlocks(
  file: DiskFile,
  image: Uint8Array,
  modules: LogModules,
): Promise<number> {
  let size = 0;
  for await (const part of pack(image, modules)) {
    await file.write(size, part);
    size += part.length;
  }
  await file.sync();
  return size;
}
