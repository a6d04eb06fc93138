/**
 * Encodes and decodes write groups and the frames inside them.
 *
 * A group is what one write and one sync make durable. It counts either completely or not at all, so its header holds
 * its length, its segment and its offset. A later group proves that the earlier groups were on disk, because it was
 * written only after their sync.
 *
 * Every byte of a group is covered by a checksum or a check. Lengths are compared with the available bytes before
 * anything is allocated or followed, and decoding never throws on hostile bytes.
 */

import type { Digest } from './disk.ts';
import type { HardState, LogEntry, LogPoint } from './entry.ts';
import { encodeId, storedVote } from './segment-header.ts';
import { getUint64, putUint64, uint64At } from './uint64.ts';

export const GROUP_HEADER_BYTES = 32;

/** Every group and frame begins at a multiple of this, so that masking and scanning can work on whole words. */
export const ALIGNMENT = 8;

const GROUP_MAGIC = 0x50524754; // "TGRP"

const KIND = { entry: 1, hardState: 2, keptFrom: 3 } as const;

const PLAIN_FRAME_BYTES = 32;
const CHAIN_BYTES = 32;
const ENTRY_FRAME_BYTES = PLAIN_FRAME_BYTES + CHAIN_BYTES;

const GROUP_AT = { magic: 0, crc: 4, sequence: 8, offset: 16, length: 24, frames: 28 } as const;

// The offsets in a frame. The two checksums come first, so that the bytes that the chain hash covers are contiguous.
const FRAME_AT = {
  crc: 0,
  payloadCrc: 4,
  length: 8,
  kind: 12,
  type: 13,
  zero: 14,
  index: 16,
  term: 24,
  chain: PLAIN_FRAME_BYTES,
} as const;

/** The state of the log after the records up to some position. */
export interface Tail extends LogPoint {
  readonly hardState: HardState;
  /** The entries before this index were dropped on purpose. */
  readonly keptFrom: number;
}

/** The content of one group. Its entries follow the tail without a gap. */
export interface GroupContent {
  readonly hardState?: HardState;
  readonly keptFrom?: number;
  readonly entries: readonly LogEntry[];
}

export interface EncodedGroup {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly tail: Tail;
  /** The offset of each entry's frame in the segment file. */
  readonly frames: readonly number[];
}

export interface GroupHeader {
  readonly bodyBytes: number;
  readonly frameCount: number;
}

export type Frame =
  | { readonly kind: 'entry'; readonly entry: LogEntry; readonly end: number }
  | { readonly kind: 'hardState'; readonly hardState: HardState; readonly end: number }
  | { readonly kind: 'keptFrom'; readonly keptFrom: number; readonly end: number };

/** Returns the bytes that an entry takes on disk, not counting the group header. */
export function entryFrameBytes(dataBytes: number): number {
  return ENTRY_FRAME_BYTES + padded(dataBytes);
}

/** Encodes a group for `offset` in the segment with this sequence number. */
export function encodeGroup(
  content: GroupContent,
  position: { readonly sequence: number; readonly offset: number; readonly tail: Tail },
  digest: Digest,
): EncodedGroup {
  const vote = encodeId(storedVote(content.hardState?.vote ?? null));
  let size = GROUP_HEADER_BYTES;
  if (content.hardState !== undefined) size += PLAIN_FRAME_BYTES + padded(vote.length);
  if (content.keptFrom !== undefined) size += PLAIN_FRAME_BYTES;
  for (const entry of content.entries) size += entryFrameBytes(entry.data.length);

  const bytes = new Uint8Array(size);
  const view = new DataView(bytes.buffer);
  const frames: number[] = [];
  let at = GROUP_HEADER_BYTES;
  if (content.hardState !== undefined) {
    const { term, commit } = content.hardState;
    at = putFrame(
      bytes,
      view,
      at,
      { kind: KIND.hardState, index: commit, term, data: vote },
      digest,
    );
  }
  if (content.keptFrom !== undefined) {
    const frame = { kind: KIND.keptFrom, index: content.keptFrom, term: 0, data: NOTHING };
    at = putFrame(bytes, view, at, frame, digest);
  }
  let { chain } = position.tail;
  for (const entry of content.entries) {
    frames.push(position.offset + at);
    const start = at;
    at = putFrame(bytes, view, at, { kind: KIND.entry, ...entry }, digest, chain);
    chain = bytes.subarray(start + FRAME_AT.chain, start + ENTRY_FRAME_BYTES);
  }
  const count =
    frames.length +
    Number(content.hardState !== undefined) +
    Number(content.keptFrom !== undefined);
  putGroupHeader(view, bytes, { ...position, bodyBytes: size - GROUP_HEADER_BYTES, count }, digest);
  return { bytes, frames, tail: tailAfter(position.tail, content, chain.slice()) };
}

/** Decodes the header of the group at `offset`. Returns a message if it is invalid. */
export function decodeGroupHeader(
  image: Uint8Array,
  view: DataView,
  position: { readonly sequence: number; readonly offset: number },
  digest: Digest,
): GroupHeader | string {
  const { offset } = position;
  if (image.length - offset < GROUP_HEADER_BYTES) return 'the file ends inside a group header';
  if (view.getUint32(offset + GROUP_AT.magic, true) !== GROUP_MAGIC) return 'no group begins here';
  const covered = image.subarray(offset + GROUP_AT.sequence, offset + GROUP_HEADER_BYTES);
  if (view.getUint32(offset + GROUP_AT.crc, true) !== digest.crc32(covered)) {
    return 'the checksum of the group header does not match';
  }
  const isHere =
    getUint64(view, offset + GROUP_AT.sequence) === position.sequence &&
    getUint64(view, offset + GROUP_AT.offset) === offset;
  if (!isHere) return 'the group header belongs to another position';
  return {
    bodyBytes: view.getUint32(offset + GROUP_AT.length, true),
    frameCount: view.getUint32(offset + GROUP_AT.frames, true),
  };
}

/** Decodes the frame at `offset`, which must not extend beyond `limit`. Returns a message if it is invalid. */
export function decodeFrame(
  image: Uint8Array,
  view: DataView,
  offset: number,
  limit: number,
  digest: Digest,
): Frame | string {
  if (limit - offset < PLAIN_FRAME_BYTES) return 'a frame does not fit its group';
  const kind = image[offset + FRAME_AT.kind];
  const headerBytes = kind === KIND.entry ? ENTRY_FRAME_BYTES : PLAIN_FRAME_BYTES;
  const length = view.getUint32(offset + FRAME_AT.length, true);
  const end = offset + headerBytes + padded(length);
  if (end > limit) return 'a frame does not fit its group';
  const covered = image.subarray(offset + FRAME_AT.payloadCrc, offset + headerBytes);
  if (view.getUint32(offset + FRAME_AT.crc, true) !== digest.crc32(covered)) {
    return 'the checksum of a frame header does not match';
  }
  const data = image.subarray(offset + headerBytes, offset + headerBytes + length);
  if (view.getUint32(offset + FRAME_AT.payloadCrc, true) !== digest.crc32(data)) {
    return 'the checksum of a payload does not match';
  }
  for (let at = offset + headerBytes + length; at < end; at++) {
    if (image[at] !== 0) return 'the padding of a frame is not zero';
  }
  const index = getUint64(view, offset + FRAME_AT.index);
  const term = getUint64(view, offset + FRAME_AT.term);
  if (index === undefined || term === undefined) return 'a frame holds a number beyond 2^53';
  switch (kind) {
    case KIND.entry:
      return { kind: 'entry', entry: entryAt(image, view, offset), end };
    case KIND.hardState: {
      const vote = length === 0 ? null : new TextDecoder().decode(data);
      return { kind: 'hardState', hardState: { term, vote, commit: index }, end };
    }
    case KIND.keptFrom:
      return { kind: 'keptFrom', keptFrom: index, end };
    default:
      return `a frame is of kind ${kind}, which this format does not have`;
  }
}

/** Returns the entry whose frame begins at `offset`. The bytes must have been verified before. */
export function entryAt(image: Uint8Array, view: DataView, offset: number): LogEntry {
  const start = offset + ENTRY_FRAME_BYTES;
  return {
    term: uint64At(view, offset + FRAME_AT.term),
    index: uint64At(view, offset + FRAME_AT.index),
    type: view.getUint8(offset + FRAME_AT.type),
    data: image.subarray(start, start + view.getUint32(offset + FRAME_AT.length, true)),
  };
}

/**
 * Like {@link entryAt}, but for a frame that cannot be verified because it lacks readings. It never throws if the
 * frame's header lies inside the image.
 */
export function payloadAt(image: Uint8Array, offset: number): Omit<LogEntry, 'index'> {
  const view = new DataView(image.buffer, image.byteOffset + offset, ENTRY_FRAME_BYTES);
  const start = offset + ENTRY_FRAME_BYTES;
  return {
    term: getUint64(view, FRAME_AT.term) ?? 0,
    type: view.getUint8(FRAME_AT.type),
    data: image.subarray(start, start + view.getUint32(FRAME_AT.length, true)),
  };
}

/** Returns the chain hash stored in the entry frame at `offset`, as a view and not a copy. */
export function chainOfFrame(image: Uint8Array, offset: number): Uint8Array {
  return image.subarray(offset + FRAME_AT.chain, offset + ENTRY_FRAME_BYTES);
}

/** Whether the entry frame at `offset` continues the hash chain from `previous`. */
export function chainFollows(
  image: Uint8Array,
  offset: number,
  dataBytes: number,
  previous: Uint8Array,
  digest: Digest,
): boolean {
  const stored = chainOfFrame(image, offset);
  const expected = stored.slice();
  stored.set(previous);
  const hash = hashFrame(image, offset, dataBytes, digest);
  stored.set(expected);
  return hash.every((byte, i) => byte === expected[i]);
}

/**
 * Returns the chain hash of `entry` when it follows the hash `previous`. It is equal on every node that holds the same
 * entries.
 */
export function chainAfter(previous: Uint8Array, entry: LogEntry, digest: Digest): Uint8Array {
  const header = new Uint8Array(ENTRY_FRAME_BYTES);
  const view = new DataView(header.buffer);
  view.setUint32(FRAME_AT.length, entry.data.length, true);
  header[FRAME_AT.kind] = KIND.entry;
  header[FRAME_AT.type] = entry.type;
  putUint64(view, FRAME_AT.index, entry.index);
  putUint64(view, FRAME_AT.term, entry.term);
  header.set(previous, FRAME_AT.chain);
  return digest.sha256(header.subarray(FRAME_AT.length), entry.data);
}

interface RawFrame {
  readonly kind: number;
  /** The type of an entry. Frames of other kinds store 0. */
  readonly type?: number;
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

const NOTHING = new Uint8Array(0);

/** Writes a frame and returns the offset after it. Only entry frames carry a chain hash. */
function putFrame(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  frame: RawFrame,
  digest: Digest,
  previousChain?: Uint8Array,
): number {
  const headerBytes = previousChain === undefined ? PLAIN_FRAME_BYTES : ENTRY_FRAME_BYTES;
  view.setUint32(at + FRAME_AT.payloadCrc, digest.crc32(frame.data), true);
  view.setUint32(at + FRAME_AT.length, frame.data.length, true);
  bytes[at + FRAME_AT.kind] = frame.kind;
  bytes[at + FRAME_AT.type] = frame.type ?? 0;
  putUint64(view, at + FRAME_AT.index, frame.index);
  putUint64(view, at + FRAME_AT.term, frame.term);
  bytes.set(frame.data, at + headerBytes);
  if (previousChain !== undefined) {
    bytes.set(previousChain, at + FRAME_AT.chain);
    bytes.set(hashFrame(bytes, at, frame.data.length, digest), at + FRAME_AT.chain);
  }
  const covered = bytes.subarray(at + FRAME_AT.payloadCrc, at + headerBytes);
  view.setUint32(at + FRAME_AT.crc, digest.crc32(covered), true);
  return at + headerBytes + padded(frame.data.length);
}

/** Returns the SHA-256 of an entry frame whose chain field currently holds the previous entry's hash. */
function hashFrame(bytes: Uint8Array, at: number, dataBytes: number, digest: Digest): Uint8Array {
  return digest.sha256(bytes.subarray(at + FRAME_AT.length, at + ENTRY_FRAME_BYTES + dataBytes));
}

function putGroupHeader(
  view: DataView,
  bytes: Uint8Array,
  group: {
    readonly sequence: number;
    readonly offset: number;
    readonly bodyBytes: number;
    readonly count: number;
  },
  digest: Digest,
): void {
  view.setUint32(GROUP_AT.magic, GROUP_MAGIC, true);
  putUint64(view, GROUP_AT.sequence, group.sequence);
  putUint64(view, GROUP_AT.offset, group.offset);
  view.setUint32(GROUP_AT.length, group.bodyBytes, true);
  view.setUint32(GROUP_AT.frames, group.count, true);
  const covered = bytes.subarray(GROUP_AT.sequence, GROUP_HEADER_BYTES);
  view.setUint32(GROUP_AT.crc, digest.crc32(covered), true);
}

function tailAfter(tail: Tail, content: GroupContent, chain: Uint8Array): Tail {
  const last = content.entries.at(-1) ?? tail;
  return {
    index: last.index,
    term: last.term,
    chain,
    hardState: content.hardState ?? tail.hardState,
    keptFrom: content.keptFrom ?? tail.keptFrom,
  };
}

function padded(bytes: number): number {
  return Math.ceil(bytes / ALIGNMENT) * ALIGNMENT;
}
