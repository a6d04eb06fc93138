/**
 * Replaces the plain file of a closed segment by its compressed form.
 *
 * Promise: at every moment one of the two is whole and durable. The packed file is read back and
 * compared before the plain one goes, so an error of the compressor or the disk is detected.
 */

import type { SegmentRef } from './closed-segment.ts';
import type { DiskFile, LogModules } from './disk.ts';
import { pack, unpacksTo } from './packed.ts';
import { nameOf, UNFINISHED } from './segment-file.ts';

/** Segments differ a little in size, so the buffer is this much larger than the first. */
const SPARE_PART = 1 / 16;

/**
 * The modules for one run over closed segments. All use one buffer, because V8 collects its whole heap after each 64 MB of
 * buffers that are not short-lived.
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

/** Writes the packed form next to the plain one. Returns its size. */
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
