/**
 * Encodes and decodes the 256-byte header of a segment. It says who owns the segment, where it begins, and the log's
 * state at that point.
 *
 * A header is written, synced and renamed into place atomically, so it also records why the segment began: the previous
 * segment was full, a conflict truncated the log, a snapshot replaced it, or it was salvaged. These events therefore
 * need no records inside a segment, which always holds one unbroken run of entries.
 *
 * The headers alone show which entries each segment is authoritative for.
 */

import type { Digest } from './disk.ts';
import { ID_BYTES_MAX, type HardState, type LogIdentity, type LogPoint } from './entry.ts';
import { getUint64, putUint64 } from './uint64.ts';

/** Why a segment was begun. The position in this list is the value stored on disk. */
const BEGUN_BY = ['creation', 'rotation', 'conflict', 'snapshot', 'salvage'] as const;

export interface SegmentHeader extends LogIdentity {
  /** Starts at 1, increases by one for each segment, and is never reused. */
  readonly sequence: number;
  readonly begunBy: (typeof BEGUN_BY)[number];
  /** The entry just before this segment's first entry. */
  readonly previous: LogPoint;
  /** The entries before this index were dropped on purpose. Any other missing entry is damage. */
  readonly keptFrom: number;
  /** The hard state when the segment began, so that dropping earlier segments loses no vote. */
  readonly hardState: HardState;
  /** Whether entries were lost to damage and the leader has not resent them yet. */
  readonly isHealing: boolean;
}

export type DecodedHeader =
  | { readonly ok: true; readonly header: SegmentHeader; readonly isBySeries: boolean }
  | { readonly ok: false; readonly code: 'corrupt' | 'newer-format'; readonly what: string };

export const HEADER_BYTES = 256;

/** The format version of plain segments, and of the first compressed form. Every release reads these files. */
const FIRST_VERSION = 1;
/** The format version of a segment by series. Only such a file has it, so that earlier releases read all other files. */
export const BY_SERIES_VERSION = 2;
/** The highest version that this build reads. A form that an older reader would misread needs a new version. */
export const FORMAT_VERSION = 2;

// The magic, the version and the CRC keep their positions in every later version, so that an old
// program can distinguish a newer store from a damaged one.
const MAGIC = new TextEncoder().encode('TOCSINLG');
const AT = {
  version: 8,
  begunBy: 10,
  isHealing: 11,
  sequence: 16,
  previousIndex: 24,
  previousTerm: 32,
  previousChain: 40,
  keptFrom: 72,
  hardTerm: 80,
  hardCommit: 88,
  hardVote: 96,
  clusterId: 144,
  nodeId: 192,
  crc: HEADER_BYTES - 4,
} as const;

export function encodeHeader(header: SegmentHeader, digest: Digest): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  bytes.set(MAGIC);
  view.setUint16(AT.version, FIRST_VERSION, true);
  bytes[AT.begunBy] = BEGUN_BY.indexOf(header.begunBy);
  bytes[AT.isHealing] = Number(header.isHealing);
  putUint64(view, AT.sequence, header.sequence);
  putUint64(view, AT.previousIndex, header.previous.index);
  putUint64(view, AT.previousTerm, header.previous.term);
  bytes.set(header.previous.chain, AT.previousChain);
  putUint64(view, AT.keptFrom, header.keptFrom);
  putUint64(view, AT.hardTerm, header.hardState.term);
  putUint64(view, AT.hardCommit, header.hardState.commit);
  putId(bytes, AT.hardVote, storedVote(header.hardState.vote));
  putId(bytes, AT.clusterId, header.clusterId);
  putId(bytes, AT.nodeId, header.nodeId);
  view.setUint32(AT.crc, digest.crc32(bytes.subarray(0, AT.crc)), true);
  return bytes;
}

/** Returns a copy of an encoded header with another format version. */
export function withVersion(header: Uint8Array, version: number, digest: Digest): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  bytes.set(header);
  view.setUint16(AT.version, version, true);
  view.setUint32(AT.crc, digest.crc32(bytes.subarray(0, AT.crc)), true);
  return bytes;
}

/** Decodes the header at the start of a segment file. It accepts any bytes without throwing. */
export function decodeHeader(bytes: Uint8Array, digest: Digest): DecodedHeader {
  if (bytes.length < HEADER_BYTES) {
    return corrupt(`the file has ${bytes.length} bytes, less than the header of a segment`);
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES);
  if (MAGIC.some((byte, i) => bytes[i] !== byte)) return corrupt('this is not a segment of a log');
  if (view.getUint32(AT.crc, true) !== digest.crc32(bytes.subarray(0, AT.crc))) {
    return corrupt('the checksum of the segment header does not match');
  }
  const version = view.getUint16(AT.version, true);
  if (version > FORMAT_VERSION) {
    const what = `written in log format ${version}; this program reads up to ${FORMAT_VERSION}`;
    return { ok: false, code: 'newer-format', what };
  }
  const header = readFields(bytes, view);
  return header === undefined
    ? corrupt('the segment header holds values that no log has')
    : { ok: true, header, isBySeries: version === BY_SERIES_VERSION };
}

/** Returns the UTF-8 bytes of an id. Throws if they do not fit the id's field. */
export function encodeId(id: string): Uint8Array {
  const bytes = new TextEncoder().encode(id);
  if (bytes.length > ID_BYTES_MAX) {
    throw new RangeError(`the id "${id}" takes ${bytes.length} bytes, at most ${ID_BYTES_MAX} fit`);
  }
  return bytes;
}

function readFields(bytes: Uint8Array, view: DataView): SegmentHeader | undefined {
  const begunBy = BEGUN_BY[view.getUint8(AT.begunBy)];
  const healing = view.getUint8(AT.isHealing);
  const sequence = getUint64(view, AT.sequence);
  const index = getUint64(view, AT.previousIndex);
  const term = getUint64(view, AT.previousTerm);
  const keptFrom = getUint64(view, AT.keptFrom);
  const hardTerm = getUint64(view, AT.hardTerm);
  const commit = getUint64(view, AT.hardCommit);
  const vote = getId(bytes, AT.hardVote);
  const clusterId = getId(bytes, AT.clusterId);
  const nodeId = getId(bytes, AT.nodeId);
  if (begunBy === undefined || sequence === undefined || keptFrom === undefined) return undefined;
  if (index === undefined || term === undefined || healing > 1) return undefined;
  if (hardTerm === undefined || commit === undefined || vote === undefined) return undefined;
  if (clusterId === undefined || nodeId === undefined) return undefined;
  const chain = bytes.slice(AT.previousChain, AT.previousChain + 32);
  return {
    sequence,
    begunBy,
    previous: { index, term, chain },
    keptFrom,
    hardState: { term: hardTerm, vote: vote === '' ? null : vote, commit },
    isHealing: healing === 1,
    clusterId,
    nodeId,
  };
}

/** Returns the string to store for a vote. No node has an empty id, so the empty string means no vote. */
export function storedVote(vote: string | null): string {
  return vote ?? '';
}

/** Writes an id into its 48-byte field: one length byte, then the id. */
export function putId(bytes: Uint8Array, offset: number, id: string): void {
  const text = encodeId(id);
  bytes[offset] = text.length;
  bytes.set(text, offset + 1);
}

/** Reads an id. Returns undefined if its length is invalid. */
export function getId(bytes: Uint8Array, offset: number): string | undefined {
  const length = bytes[offset];
  if (length === undefined || length > ID_BYTES_MAX) return undefined;
  return new TextDecoder().decode(bytes.subarray(offset + 1, offset + 1 + length));
}

function corrupt(what: string): DecodedHeader {
  return { ok: false, code: 'corrupt', what };
}
