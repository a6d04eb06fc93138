/**
 * Verifies a segment that has come from another member or from the former log, and adds it to the unfinished copy. This
 * runs in the history thread, because it unpacks and hashes every entry.
 *
 * Nearly all segments are kept byte for byte. A segment is written anew only if it is not compressed, has entries that
 * are not wanted, or does not have the next sequence number of the copy.
 */

import { readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '#base/lib/durable-files.ts';
import { startsBySeries } from '#log/by-series/file.ts';
import { unpackSegment } from '#log/by-series/unpack.ts';
import { entriesOf, pointAt, type LoadedSegment } from '#log/closed-segment.ts';
import { decodeBatch } from '#log/codec.ts';
import type { ReadModules } from '#log/disk.ts';
import type { LogEntry } from '#log/entry.ts';
import { committedUpTo } from '#log/former-segments.ts';
import { encodeGroup } from '#log/group.ts';
import { applyMask } from '#log/mask.ts';
import { isPacked, pack } from '#log/packed.ts';
import { nameOf } from '#log/segment-file.ts';
import {
  decodeHeader,
  encodeHeader,
  HEADER_BYTES,
  type SegmentHeader,
} from '#log/segment-header.ts';
import { scanSegment, tailBefore } from '#log/segment.ts';
import type { Checkpoint } from '#replay/recording/checkpoints.ts';
import { COMMANDS } from '#replay/recording/fold.ts';
import { brotliCompressor } from '#storage/disk/compressor.ts';
import { nodeDigest } from '#storage/disk/digest.ts';
import { bytesOfHex, hex } from '../../node/storage/restore.ts';

/** The most entries in a group of a segment that is written anew. The thread can pause only between groups. */
const GROUP_ENTRIES = 256;

export interface SegmentOrder {
  /** The synced file as it has arrived. It lies in the `log` folder of the unfinished copy. */
  readonly file: string;
  /** The entries to keep. */
  readonly from: number;
  readonly to: number;
  /** The sequence number that the segment needs in the copy; null for the first segment, which keeps its number. */
  readonly sequence: number | null;
  /** The indexes whose hash chains are wanted, from `from - 1` to `to`. */
  readonly chainsAt: readonly number[];
}

export interface FormerOrder extends Pick<SegmentOrder, 'file' | 'from' | 'to'> {
  /** The segment is kept only if its entries are committed at least up to this index. */
  readonly toMin: number;
  readonly clusterId: string;
  /** Entries that are known to be committed, with their hash chains in hex. */
  readonly points: readonly { readonly index: number; readonly chain: string }[];
}

export interface StoredSegment extends Pick<SegmentOrder, 'from' | 'to'> {
  readonly clusterId: string;
  readonly sequence: number;
  /** The wanted hash chains in hex, by index. */
  readonly chains: Readonly<Record<number, string>>;
  /** The log times of the first and the last entry with commands; 0 if there is no such entry. */
  readonly firstAt: number;
  readonly lastAt: number;
}

/** A segment that is verified up to its first fault. */
interface ReadSegment extends LoadedSegment {
  readonly wasPacked: boolean;
  readonly fault: { readonly what: string } | undefined;
}

/** Rejects if the file does not hold the wanted entries intact. */
export async function storeSegment(
  order: SegmentOrder,
  checkpoint: Checkpoint,
): Promise<StoredSegment> {
  const { file, from, to } = order;
  const segment = await readSegment(file, checkpoint);
  if (typeof segment === 'string')
    throw new Error(`the segment with entry ${from} is damaged: ${segment}`);
  // A fault after the wanted entries does no harm. The member may have been writing to the segment.
  const { fault, header, scan } = segment;
  if (header.previous.index >= from || scan.tail.index < to)
    throw new Error(`entries ${from} to ${to} are damaged: ${fault?.what ?? 'some are missing'}`);
  return writeSegment(segment, order, checkpoint);
}

/** Stores the wanted entries of a former segment, as far as they are intact and committed. Returns null if too few are. */
export async function storeFormer(
  { clusterId, file, from, points, to: toMax, toMin }: FormerOrder,
  checkpoint: Checkpoint,
): Promise<StoredSegment | null> {
  const segment = await readSegment(file, checkpoint);
  if (typeof segment === 'string' || segment.header.previous.index !== from - 1) return null;
  const known = points.map(({ chain, index }) => ({ index, chain: bytesOfHex(chain) }));
  const to = Math.min(toMax, committedUpTo(segment, { clusterId, points: known }));
  const order = { file, from, to, sequence: null, chainsAt: [from - 1, to] };
  return to < toMin ? null : writeSegment(segment, order, checkpoint);
}

function codecOf(checkpoint: Checkpoint): Omit<ReadModules, 'disk'> {
  const yieldToEventLoop = async (): Promise<void> => checkpoint();
  return { digest: nodeDigest, compressor: brotliCompressor, yieldToEventLoop };
}

/** Returns a message if the header of the segment is damaged. */
async function readSegment(file: string, checkpoint: Checkpoint): Promise<ReadSegment | string> {
  const codec = codecOf(checkpoint);
  const bytes = new Uint8Array(await readFile(file));
  const decoded = decodeHeader(bytes, nodeDigest);
  if (!decoded.ok) return decoded.what;
  const { header } = decoded;
  const wasPacked = isPacked(bytes) || startsBySeries(bytes);
  if (!wasPacked) applyMask(bytes.subarray(HEADER_BYTES), HEADER_BYTES);
  const unpacked = wasPacked
    ? await unpackSegment(bytes, codec)
    : { image: bytes, fault: undefined };
  const scan = await scanSegment(unpacked.image, header, codec);
  return { header, image: unpacked.image, scan, wasPacked, fault: unpacked.fault ?? scan.fault };
}

async function writeSegment(
  segment: ReadSegment,
  { chainsAt, file, from, sequence, to }: SegmentOrder,
  checkpoint: Checkpoint,
): Promise<StoredSegment> {
  const { fault, header, scan, wasPacked } = segment;
  const previous = pointAt(segment, from - 1);
  const stored = { ...header, previous, sequence: sequence ?? header.sequence };
  const target = path.join(path.dirname(file), nameOf(stored, true));
  const entries = [...entriesOf(segment, from, to)];
  const isWhole = fault === undefined && entries.length === scan.frames.length;
  if (wasPacked && isWhole && stored.sequence === header.sequence) {
    await rename(file, target);
  } else {
    const parts: Uint8Array[] = [];
    const image = await imageOf(stored, entries, checkpoint);
    for await (const part of pack(image, codecOf(checkpoint))) parts.push(part);
    await replaceFile(target, Buffer.concat(parts));
    await rm(file);
  }
  return {
    from,
    to,
    clusterId: header.clusterId,
    sequence: stored.sequence,
    chains: Object.fromEntries(
      chainsAt.map((index) => [index, hex(pointAt(segment, index).chain)]),
    ),
    firstAt: timeOf(entries.find(({ type }) => type === COMMANDS)),
    lastAt: timeOf(entries.findLast(({ type }) => type === COMMANDS)),
  };
}

async function imageOf(
  header: SegmentHeader,
  entries: readonly LogEntry[],
  checkpoint: Checkpoint,
): Promise<Uint8Array> {
  const parts = [encodeHeader(header, nodeDigest)];
  let position = { sequence: header.sequence, offset: HEADER_BYTES, tail: tailBefore(header) };
  for (let first = 0; first < entries.length; first += GROUP_ENTRIES) {
    const content = { entries: entries.slice(first, first + GROUP_ENTRIES) };
    const { bytes, tail } = encodeGroup(content, position, nodeDigest);
    parts.push(bytes);
    position = { ...position, offset: position.offset + bytes.length, tail };
    await checkpoint();
  }
  return Buffer.concat(parts);
}

function timeOf(entry: LogEntry | undefined): number {
  return entry === undefined ? 0 : decodeBatch(entry.data).at;
}
