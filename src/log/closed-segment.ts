/**
 * Determines which entries each segment is authoritative for, and loads and verifies closed segments.
 *
 * A conflict starts a new segment below the end of the log, so an older segment may hold entries that were replaced.
 * Only the list of all segments shows up to which entry each segment is valid.
 *
 * A loaded segment holds every entry that it is authoritative for, and its hash chain connects to the next segment.
 */

import type { LogDamage } from './damage.ts';
import type { ReadModules } from './disk.ts';
import type { LogEntry, LogPoint } from './entry.ts';
import { chainOfFrame, entryAt } from './group.ts';
import { loadImage, nameOf } from './segment-file.ts';
import type { SegmentHeader } from './segment-header.ts';
import { samePoint, scanSegment, viewOf, type SegmentScan } from './segment.ts';

/** A segment on disk, described by its header. */
export interface SegmentRef {
  readonly header: SegmentHeader;
  readonly packed: boolean;
  /** The size of the segment's file. */
  readonly bytes: number;
  /** Whether the compressed file stores its readings by series. */
  readonly isBySeries?: boolean;
}

export interface SegmentInfo {
  readonly file: string;
  readonly sequence: number;
  /** The entries for which the segment is authoritative. There are none if `lastIndex` is below `firstIndex`. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly bytes: number;
  readonly closed: boolean;
  readonly compressed: boolean;
  readonly isBySeries: boolean;
}

/** A closed segment in memory. */
export interface LoadedSegment {
  readonly header: SegmentHeader;
  readonly image: Uint8Array;
  readonly scan: SegmentScan;
}

/** Returns, for each segment in the order of writing, the index of its last entry that no later segment replaces. */
export function lastIndexes(firstIndexes: readonly number[], lastIndex: number): number[] {
  let last = lastIndex;
  return firstIndexes
    .toReversed()
    .map((firstIndex) => {
      const own = last;
      last = Math.min(last, firstIndex - 1);
      return own;
    })
    .toReversed();
}

/** Describes the segments of a log. `lasts` is the result of {@link lastIndexes}, and the last segment is the active one. */
export function describeSegments(
  segments: readonly SegmentRef[],
  lasts: readonly number[],
  activeBytes: number,
): SegmentInfo[] {
  return segments.map(({ bytes, header, isBySeries = false, packed }, i) => {
    const closed = i < segments.length - 1;
    return {
      file: nameOf(header, packed),
      sequence: header.sequence,
      firstIndex: header.previous.index + 1,
      lastIndex: itemAt(lasts, i),
      bytes: closed ? bytes : activeBytes,
      closed,
      compressed: packed,
      isBySeries,
    };
  });
}

/** Returns the damage of a segment that is part of the log, but whose file is gone. */
export function missingFile({ header, packed }: SegmentRef): LogDamage {
  const { index } = header.previous;
  const file = nameOf(header, packed);
  return { file, offset: 0, what: 'the file is gone', index: index + 1, intactUpTo: index };
}

/** Returns the item at `position` of a list that has one item per segment. Throws if there is none, which is a bug. */
export function itemAt<T>(items: readonly T[], position: number): T {
  const item = items[position];
  if (item === undefined) throw new Error(`there is no segment at position ${position}`);
  return item;
}

/** Returns the position in `segments` of the segment that is authoritative for the entry at `index`, or -1. */
export function findSegment(segments: readonly SegmentRef[], index: number): number {
  return segments.findLastIndex(({ header }) => header.previous.index < index);
}

/**
 * Loads and verifies a closed segment that is authoritative for the entries up to `upTo`. `later` are the segments
 * after it. Returns undefined if its file is gone.
 */
export async function loadClosed(
  segment: SegmentRef,
  upTo: number,
  later: readonly SegmentRef[],
  modules: ReadModules,
): Promise<LoadedSegment | LogDamage | undefined> {
  const file = nameOf(segment.header, segment.packed);
  const loaded = await loadImage(file, modules);
  if (loaded === undefined) return undefined;
  const { image } = loaded;
  const scan = await scanSegment(image, segment.header, modules);
  const intactUpTo = Math.min(scan.tail.index, upTo);
  const damage = (offset: number, what: string): LogDamage => {
    return { file, offset, index: intactUpTo + 1, intactUpTo, what };
  };
  const fault = loaded.isWhole ? scan.fault : (loaded.fault ?? scan.fault);
  if (fault !== undefined) return damage(fault.offset, fault.what);
  if (scan.tail.index < upTo) return damage(scan.end, `entry ${scan.tail.index + 1} is missing`);
  const joint = later.find(({ header }) => header.previous.index === upTo)?.header.previous;
  if (upTo < segment.header.previous.index) return { header: segment.header, image, scan };
  if (joint !== undefined && !samePoint(joint, pointAt({ ...segment, image, scan }, upTo))) {
    return damage(scan.end, `the segment after it does not continue entry ${upTo}`);
  }
  return { header: segment.header, image, scan };
}

/** Returns the log point at an entry of a loaded segment, or at the entry just before the segment. */
export function pointAt({ header, image, scan }: LoadedSegment, index: number): LogPoint {
  const offset = scan.frames[index - header.previous.index - 1];
  if (offset === undefined) return header.previous;
  const term = scan.runs.findLast((run) => run.from <= index)?.term ?? header.previous.term;
  return { index, term, chain: chainOfFrame(image, offset) };
}

/** Yields the entries [from, to] of a loaded segment. Their `data` are views into its image. */
export function* entriesOf(
  { header, image, scan }: LoadedSegment,
  from: number,
  to: number,
): Generator<LogEntry> {
  const view = viewOf(image);
  const first = header.previous.index + 1;
  for (let index = from; index <= to; index++) {
    const offset = scan.frames[index - first];
    if (offset === undefined) return;
    yield entryAt(image, view, offset);
  }
}
