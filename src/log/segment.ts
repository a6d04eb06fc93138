/**
 * Scans the in-memory image of one segment, and verifies all its groups.
 *
 * A group is accepted completely or not at all. The first fault stops the scan, and is reported with its offset. This
 * module also decides, from the bytes alone, whether that fault looks like a torn write or like damage.
 */

import type { Digest, ReadModules } from './disk.ts';
import type { LogPoint, TermRun } from './entry.ts';
import {
  ALIGNMENT,
  chainFollows,
  chainOfFrame,
  decodeFrame,
  decodeGroupHeader,
  GROUP_HEADER_BYTES,
  type Frame,
  type Tail,
} from './group.ts';
import { isUnwritten, SECTOR_BYTES } from './mask.ts';
import { HEADER_BYTES, type SegmentHeader } from './segment-header.ts';

/** The modules that a scan needs. See {@link ReadModules.yieldToEventLoop}. */
export type Scanning = Pick<ReadModules, 'digest' | 'yieldToEventLoop'>;

/**
 * A scan yields after this many bytes. That is about five milliseconds with small entries, and far less with large
 * entries.
 */
const YIELD_BYTES = 256 * 1024;

/** A position where the scan could not continue. */
export interface Fault {
  readonly offset: number;
  readonly what: string;
  /** Where the faulty group ends according to its header, or the end of the file if the header is invalid. */
  readonly groupEnd: number;
}

export interface SegmentScan {
  /** The offset of each entry's frame, in the order of the entries. */
  readonly frames: number[];
  /** The state of the log after the intact groups. */
  readonly tail: Tail;
  readonly runs: TermRun[];
  /** The offset of the last intact group, or {@link SegmentScan.end} if there is none. */
  readonly lastGroup: number;
  /** The offset at which the intact groups end. */
  readonly end: number;
  readonly fault: Fault | undefined;
}

/** Like {@link Tail}, but `chain` is undefined after skipped damage, where the hash cannot be compared. */
export type WalkTail = Omit<Tail, 'chain'> & { readonly chain: Uint8Array | undefined };

export interface WalkedGroup {
  readonly frames: readonly { readonly frame: Frame; readonly offset: number }[];
  readonly tail: WalkTail;
  readonly end: number;
}

/** Returns the tail from which a segment starts, according to its header. */
export function tailBefore(header: SegmentHeader): Tail {
  return { ...header.previous, hardState: header.hardState, keptFrom: header.keptFrom };
}

/** Checks a whole unmasked image and indexes its entries. */
export async function scanSegment(
  image: Uint8Array,
  header: SegmentHeader,
  { digest, yieldToEventLoop }: Scanning,
): Promise<SegmentScan> {
  const view = viewOf(image);
  const frames: number[] = [];
  const runs: TermRun[] = [];
  let tail: WalkTail = tailBefore(header);
  let { chain } = header.previous;
  let end = HEADER_BYTES;
  let lastGroup = end;
  let yieldedAt = end;
  let fault: Fault | undefined;
  while (end < image.length) {
    const group = walkGroup(image, view, { sequence: header.sequence, offset: end }, tail, digest);
    if ('what' in group) {
      fault = group;
      break;
    }
    for (const { frame, offset } of group.frames) {
      if (frame.kind !== 'entry') continue;
      frames.push(offset);
      noteTerm(runs, frame.entry);
    }
    lastGroup = end;
    ({ tail, end } = group);
    chain = tail.chain ?? chain;
    if (end - yieldedAt >= YIELD_BYTES) {
      await yieldToEventLoop?.();
      yieldedAt = end;
    }
  }
  return { frames, runs, lastGroup, end, fault, tail: { ...tail, chain } };
}

/** Verifies one group, and checks that it continues the tail `before`. */
export function walkGroup(
  image: Uint8Array,
  view: DataView,
  position: { readonly sequence: number; readonly offset: number },
  before: WalkTail,
  digest: Digest,
): WalkedGroup | Fault {
  const header = decodeGroupHeader(image, view, position, digest);
  if (typeof header === 'string') {
    return { offset: position.offset, what: header, groupEnd: image.length };
  }
  const end = position.offset + GROUP_HEADER_BYTES + header.bodyBytes;
  const faultAt = (offset: number, what: string): Fault => ({ offset, what, groupEnd: end });
  if (end > image.length) return faultAt(position.offset, 'the file ends inside a group');

  const frames: { frame: Frame; offset: number }[] = [];
  let tail = before;
  let offset = position.offset + GROUP_HEADER_BYTES;
  while (offset < end) {
    const frame = decodeFrame(image, view, offset, end, digest);
    if (typeof frame === 'string') return faultAt(offset, frame);
    const next = follow(tail, frame, image, offset, digest);
    if (typeof next === 'string') return faultAt(offset, next);
    frames.push({ frame, offset });
    tail = next;
    offset = frame.end;
  }
  if (frames.length !== header.frameCount) {
    return faultAt(offset, `the group has ${frames.length} frames, not ${header.frameCount}`);
  }
  return { frames, tail, end };
}

/**
 * Returns the offset of the next valid group header after `offset`, or undefined. Such a header proves that all data
 * before it was synced.
 */
export function findLaterGroup(
  image: Uint8Array,
  position: { readonly sequence: number; readonly offset: number },
  digest: Digest,
): number | undefined {
  const view = viewOf(image);
  const first = (Math.floor(position.offset / ALIGNMENT) + 1) * ALIGNMENT;
  for (let offset = first; offset + GROUP_HEADER_BYTES <= image.length; offset += ALIGNMENT) {
    const header = decodeGroupHeader(image, view, { sequence: position.sequence, offset }, digest);
    if (typeof header !== 'string') return offset;
  }
  return undefined;
}

/**
 * Whether the group at `groupAt` looks like a write that a crash interrupted: the file ends inside it, or one of its
 * sectors was never written. etcd's WAL uses the same rule.
 */
export function looksTorn(image: Uint8Array, groupAt: number, fault: Fault): boolean {
  const endsEarly = image.length - groupAt < GROUP_HEADER_BYTES || fault.groupEnd > image.length;
  if (endsEarly) return true;
  // Bytes after the group prove that it was synced, because nothing is written after a group before its sync.
  if (image.length > fault.groupEnd) return false;
  let from = groupAt;
  while (from < fault.groupEnd) {
    const sectorEnd = (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES;
    const to = Math.min(sectorEnd, fault.groupEnd);
    if (isUnwritten(image, from, to)) return true;
    from = to;
  }
  return false;
}

/** Starts a new run if `entry` has a different term than the last run. */
export function noteTerm(
  runs: TermRun[],
  entry: { readonly index: number; readonly term: number },
): void {
  if (runs.at(-1)?.term !== entry.term) runs.push({ from: entry.index, term: entry.term });
}

export function viewOf(image: Uint8Array): DataView {
  return new DataView(image.buffer, image.byteOffset, image.byteLength);
}

/** Returns the tail after one more frame, or a message if the frame is invalid here. */
function follow(
  tail: WalkTail,
  frame: Frame,
  image: Uint8Array,
  offset: number,
  digest: Digest,
): WalkTail | string {
  switch (frame.kind) {
    case 'hardState':
      return { ...tail, hardState: frame.hardState };
    case 'keptFrom':
      return { ...tail, keptFrom: frame.keptFrom };
    case 'entry': {
      const { index, term, data } = frame.entry;
      const follows = tail.chain === undefined ? index > tail.index : index === tail.index + 1;
      if (!follows) return `entry ${index} is where entry ${tail.index + 1} belongs`;
      if (term < tail.term) return `entry ${index} is of term ${term}, after term ${tail.term}`;
      if (
        tail.chain !== undefined &&
        !chainFollows(image, offset, data.length, tail.chain, digest)
      ) {
        return `entry ${index} does not continue the hash chain`;
      }
      const { hardState, keptFrom } = tail;
      return { index, term, chain: chainOfFrame(image, offset), hardState, keptFrom };
    }
  }
}

/** Whether two points have the same index, term and chain hash, and so the same history. */
export function samePoint(a: LogPoint, b: LogPoint): boolean {
  return (
    a.index === b.index && a.term === b.term && a.chain.every((byte, i) => byte === b.chain[i])
  );
}
