/**
 * Names, creates and loads segment files.
 *
 * File names sort in the order of writing. A loaded segment, called its image, is unmasked and decompressed, so other
 * modules need not know in which form it is stored.
 */

import { isBySeries } from './by-series/file.ts';
import { unpackSegment, type UnpackedSegment } from './by-series/unpack.ts';
import type { DiskFile, LogModules, ReadableDisk, ReadableFile, ReadModules } from './disk.ts';
import { applyMask } from './mask.ts';
import { IMAGE_BYTES_MAX, type Unpacked } from './packed.ts';
import { encodeHeader, HEADER_BYTES, type SegmentHeader } from './segment-header.ts';

/** The parts of a segment's file name. */
export interface SegmentName {
  readonly sequence: number;
  /** The index of the first entry that the segment can hold. */
  readonly firstIndex: number;
  /** Whether the segment is compressed. Only a closed segment can be. */
  readonly packed: boolean;
}

/** The suffix of a file that is not yet, or no longer, part of the log. Such a file is always safe to remove. */
export const UNFINISHED = '.tmp';

/** The message for a file on a bad sector. */
export const UNREADABLE = 'the disk cannot read it (EIO)';

const NOTHING = new Uint8Array(0);

const NAME = /^(\d{10})-(\d{16})\.(log|logz)$/;

/**
 * Returns a name such as `0000000003-0000000000000101.log`: the sequence number and the first index. A compressed
 * segment ends in `.logz`.
 */
export function segmentFileName(name: SegmentName): string {
  const sequence = String(name.sequence).padStart(10, '0');
  const firstIndex = String(name.firstIndex).padStart(16, '0');
  return `${sequence}-${firstIndex}.${name.packed ? 'logz' : 'log'}`;
}

/** Parses the name of a segment file. Returns undefined for any other file. */
export function parseSegmentFileName(file: string): SegmentName | undefined {
  const [, sequence, firstIndex, form] = NAME.exec(file) ?? [];
  if (sequence === undefined || firstIndex === undefined) return undefined;
  return { sequence: Number(sequence), firstIndex: Number(firstIndex), packed: form === 'logz' };
}

/** Returns the segments in the order of writing, and the leftovers of unfinished work. Other files are ignored. */
export function sortSegments(files: readonly string[]): {
  names: SegmentName[];
  leftovers: string[];
} {
  const names: SegmentName[] = [];
  const leftovers: string[] = [];
  for (const file of files.toSorted()) {
    const name = parseSegmentFileName(file);
    if (name === undefined) {
      if (file.endsWith(UNFINISHED)) leftovers.push(file);
      continue;
    }
    const before = names.at(-1);
    // If both forms exist, use the plain form, which sorts first. It is removed only after the compressed form is
    // durable.
    if (before?.sequence === name.sequence && before.firstIndex === name.firstIndex) {
      leftovers.push(file);
    } else {
      names.push(name);
    }
  }
  return { names, leftovers };
}

export function nameOf(header: SegmentHeader, packed: boolean): string {
  const firstIndex = header.previous.index + 1;
  return segmentFileName({ sequence: header.sequence, firstIndex, packed });
}

/** The bytes that are copied or unmasked between two yields, which takes about a millisecond. */
const PIECE_BYTES = 2 * 1024 * 1024;

/** Reads a whole segment. Returns undefined if the file is gone. A bad sector is returned as a fault. */
export async function loadImage(
  file: string,
  modules: ReadModules,
): Promise<UnpackedSegment | undefined> {
  const isPacked = parseSegmentFileName(file)?.packed === true;
  const bytes = await withFile(modules.disk, file, async (opened) => {
    const whole = await readWhole(opened, modules);
    if (!isPacked || !('fault' in whole) || whole.fault?.what !== UNREADABLE) return whole;
    // The parts of a segment by series have their own checksums, so a bad sector costs only its part.
    const readable = await readableSectors(opened);
    return isBySeries(readable) ? readable : whole;
  });
  if (bytes === undefined || 'fault' in bytes) return bytes;
  if (isPacked) return unpackSegment(bytes, modules);
  for (let at = HEADER_BYTES; at < bytes.length; at += PIECE_BYTES) {
    if (at > HEADER_BYTES) await modules.yieldToEventLoop?.();
    applyMask(bytes.subarray(at, at + PIECE_BYTES), at);
  }
  return { image: bytes, fault: undefined };
}

/** Opens a file, passes it to `use`, and closes it. Returns undefined if the file is missing. */
export async function withFile<T>(
  disk: ReadableDisk,
  name: string,
  use: (file: ReadableFile) => Promise<T>,
): Promise<T | undefined> {
  const file = await disk.openToRead(name);
  if (file === undefined) return undefined;
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/**
 * Creates a segment with only its header, and adds it to the log atomically. It does not exist before the rename, and
 * cannot vanish after the directory is synced.
 */
export async function createSegment(
  header: SegmentHeader,
  { disk, digest }: LogModules,
): Promise<DiskFile> {
  const name = nameOf(header, false);
  const file = await disk.create(name + UNFINISHED);
  await file.write(0, encodeHeader(header, digest));
  await file.sync();
  await disk.rename(name + UNFINISHED, name);
  await disk.syncDirectory();
  return file;
}

/** Deletes the files of these segments durably. */
export async function removeSegments(
  segments: readonly { readonly header: SegmentHeader; readonly packed: boolean }[],
  { disk }: LogModules,
): Promise<void> {
  for (const { header, packed } of segments) await disk.remove(nameOf(header, packed));
  await disk.syncDirectory();
}

/**
 * Reads bytes from a file. Returns no bytes at a bad sector, which counts as damage. Any other error says nothing about
 * the data, and is thrown.
 */
export async function readOrNothing(
  file: ReadableFile,
  offset: number,
  length: number,
): Promise<Uint8Array> {
  try {
    return await file.read(offset, length);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EIO') return NOTHING;
    throw error;
  }
}

/** Like {@link readOrNothing}, but reads a whole file into `buffer`. */
async function readInto(
  buffer: Uint8Array,
  file: ReadableFile,
  modules: ReadModules,
): Promise<Uint8Array> {
  for (let at = 0; at < buffer.length;) {
    const piece = await readOrNothing(file, at, Math.min(PIECE_BYTES, buffer.length - at));
    if (piece.length === 0) return NOTHING;
    buffer.set(piece, at);
    at += piece.length;
    await modules.yieldToEventLoop?.();
  }
  return buffer;
}

/** The unit in which a disk reports damage. */
const SECTOR_BYTES = 4_096;

/** Reads a file with zeros in place of its bad sectors. */
async function readableSectors(file: ReadableFile): Promise<Uint8Array> {
  const bytes = new Uint8Array(await file.size());
  for (let at = 0; at < bytes.length; at += SECTOR_BYTES)
    bytes.set(await readOrNothing(file, at, Math.min(SECTOR_BYTES, bytes.length - at)), at);
  return bytes;
}

async function readWhole(file: ReadableFile, modules: ReadModules): Promise<Uint8Array | Unpacked> {
  const size = await file.size();
  if (size <= IMAGE_BYTES_MAX) {
    const buffer = modules.bufferFor?.(size);
    const bytes = await (buffer === undefined
      ? readOrNothing(file, 0, size)
      : readInto(buffer, file, modules));
    if (bytes.length > 0 || size === 0) return bytes;
    return { image: bytes, fault: { offset: 0, what: UNREADABLE } };
  }
  const image = await file.read(0, HEADER_BYTES);
  const what = `the file has ${size} bytes, more than any segment holds`;
  return { image, fault: { offset: HEADER_BYTES, what } };
}
