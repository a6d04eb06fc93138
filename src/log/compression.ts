/**
 * Replaces the plain file of a closed segment with its compressed form, and either of these files with the form by series.
 *
 * At every moment, at least one file of the segment is complete and durable. A new file is read back and compared
 * before it replaces the old file, so a fault of the compressor or the disk is detected.
 */

import { joined } from './by-series/file.ts';
import { isSameBytes } from './by-series/numbers.ts';
import type { LoadedSegment, SegmentRef } from './closed-segment.ts';
import type { LogModules, Repacked } from './disk.ts';
import { IMAGE_BYTES_MAX, pack, unpacksTo } from './packed.ts';
import { nameOf, readOrNothing, UNFINISHED, UNREADABLE, withFile } from './segment-file.ts';

/**
 * The buffer is this fraction larger than the segment that it is allocated for, because segments differ a little in
 * size.
 */
const SPARE_PART = 1 / 16;

/**
 * Runs one round of compression. All its segments share one buffer, because V8 runs a full collection after every 64 MB of
 * long-lived buffers. The buffer is freed when `work` ends, because a calm node may not collect it for minutes.
 */
export async function compressing<Result>(
  modules: LogModules,
  pause: (() => Promise<void>) | undefined,
  work: (modules: LogModules) => Promise<Result>,
): Promise<Result> {
  let buffer = new ArrayBuffer(0);
  const bufferFor = (bytes: number): Uint8Array => {
    if (buffer.byteLength < bytes) buffer = new ArrayBuffer(Math.ceil(bytes * (1 + SPARE_PART)));
    return new Uint8Array(buffer, 0, bytes);
  };
  const yieldToEventLoop = async (): Promise<void> => {
    await Promise.all([modules.yieldToEventLoop?.(), pause?.()]);
  };
  try {
    return await work({ ...modules, bufferFor, yieldToEventLoop });
  } finally {
    buffer.transfer(0);
  }
}

/** Writes the compressed file beside the plain file. */
export async function writePacked(
  segment: SegmentRef,
  image: Uint8Array,
  modules: LogModules,
): Promise<SegmentRef> {
  const { header } = segment;
  const isRight = (written: Uint8Array): Promise<boolean> => unpacksTo(written, image, modules);
  const size = await writeChecked(nameOf(header, true), pack(image, modules), isRight, modules);
  await modules.disk.syncDirectory();
  return { ...segment, packed: true, bytes: size };
}

/** Computes the form by series of a closed segment, and writes nothing. `load` reads a segment that is still plain. */
export async function repackedFile(
  segment: SegmentRef | undefined,
  modules: LogModules,
  pause: (() => Promise<void>) | undefined,
  load: (plain: SegmentRef, modules: LogModules) => Promise<LoadedSegment>,
): Promise<Repacked> {
  const { disk, repack } = modules;
  if (repack === undefined || segment === undefined || segment.isBySeries === true)
    return { outcome: 'postponed' };
  if (!segment.packed) {
    // The ordinary compression meets the same error later, and reports it.
    const file = await compressing(modules, pause, async (paced) =>
      packedInMemory((await load(segment, paced)).image, paced),
    ).catch(() => null);
    return file === null ? { outcome: 'postponed' } : repack(file);
  }
  const bytes = await withFile(disk, nameOf(segment.header, true), async (file) =>
    readOrNothing(file, 0, Math.min(await file.size(), IMAGE_BYTES_MAX)),
  ).catch((error: unknown) => error as Error);
  // Nothing was changed, so an error such as a lack of file descriptors need not end the node.
  if (bytes instanceof Error) return { outcome: 'failed', problem: bytes.message };
  // The file was pruned meanwhile.
  if (bytes === undefined) return { outcome: 'postponed' };
  return bytes.length === 0 ? { outcome: 'damaged', problem: UNREADABLE } : repack(bytes);
}

/** Returns the bytes that {@link writePacked} would write, or null if they do not unpack to `image`. */
async function packedInMemory(image: Uint8Array, modules: LogModules): Promise<Uint8Array | null> {
  const file = joined(await Array.fromAsync(pack(image, modules)));
  return (await unpacksTo(file, image, modules)) ? file : null;
}

/** Writes the form by series of a segment. It has the name of the compressed file, so one rename replaces that file. */
export async function writeRepacked(
  segment: SegmentRef,
  bytes: Uint8Array,
  modules: LogModules,
): Promise<SegmentRef> {
  const isRight = (written: Uint8Array): boolean => isSameBytes(written, bytes);
  await writeChecked(nameOf(segment.header, true), [bytes], isRight, modules);
  // If the rename is not durable, a crash brings back the compressed file, which is whole too. But a plain file is
  // removed next.
  const synced = modules.disk.syncDirectory();
  await (segment.packed ? synced.catch(() => undefined) : synced);
  return { ...segment, packed: true, bytes: bytes.length, isBySeries: true };
}

/**
 * Writes a file under a temporary name, syncs it, reads it back, and only then gives it its name. Returns its size. After
 * a failure it removes the temporary file, which could otherwise keep the disk full.
 */
async function writeChecked(
  name: string,
  parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  isRight: (written: Uint8Array) => Promise<boolean> | boolean,
  { disk }: LogModules,
): Promise<number> {
  const file = await disk.create(name + UNFINISHED);
  try {
    let size = 0;
    for await (const part of parts) {
      await file.write(size, part);
      size += part.length;
    }
    await file.sync();
    if (!(await isRight(await file.read(0, size)))) {
      throw new Error(`${name} did not read back as it was written`);
    }
    await disk.rename(name + UNFINISHED, name);
    return size;
  } catch (error) {
    await disk.remove(name + UNFINISHED).catch(() => undefined);
    throw error;
  } finally {
    await file.close();
  }
}
