/**
 * Reads a log without owning it, for tools that run while a daemon may be writing to it.
 *
 * Segments are append-only and every group has its own checksum, so it is safe to read them while they grow. An
 * incomplete group at the end is the tail, and reading stops there. Damage is reported with its position, and reading
 * continues with the next readable entries.
 *
 * This module never writes, never takes a lock, and never returns an entry whose checksums do not match. Only `openLog`
 * decides whether a node may use the log.
 */

import type { PartialEntry } from './by-series/partial-entry.ts';
import type { UnpackedSegment } from './by-series/unpack.ts';
import { itemAt, lastIndexes } from './closed-segment.ts';
import type { LogDamage } from './damage.ts';
import type { Digest, ReadModules } from './disk.ts';
import { readMark, type DurablePosition } from './durable-mark.ts';
import { FRESH_HARD_STATE, type HardState, type LogEntry } from './entry.ts';
import { chainOfFrame, decodeFrame, decodeGroupHeader, GROUP_HEADER_BYTES } from './group.ts';
import { loadImage, segmentFileName, sortSegments, type SegmentName } from './segment-file.ts';
import { decodeHeader, HEADER_BYTES } from './segment-header.ts';
import { findLaterGroup, tailBefore, viewOf, walkGroup, type WalkTail } from './segment.ts';

export interface LogRange {
  /** The index of the first wanted entry. Defaults to the start of the log. */
  readonly from?: number;
  /** The index of the last wanted entry. Defaults to the end of the log. */
  readonly to?: number;
}

export type LogItem =
  | { readonly kind: 'entry'; readonly entry: LogEntry; readonly chain: Uint8Array }
  /**
   * A fault that no crash explains. Entries may be missing between it and the next returned entry. A damaged block of
   * readings is reported for each entry that has lost readings, and `remains` is then what is left of that entry.
   */
  | { readonly kind: 'damage'; readonly damage: LogDamage; readonly remains?: PartialEntry }
  /** Bytes at the end that are not a complete group. They are being written right now, or were cut off by a crash. */
  | {
      readonly kind: 'tail';
      readonly file: string;
      readonly offset: number;
      readonly bytes: number;
    };

/** Yields the entries of a range in order, and any damage between them. `data` and `chain` are views. */
export async function* readLog(
  range: LogRange,
  modules: ReadModules,
): AsyncGenerator<LogItem, void, undefined> {
  const { from = 1, to = Number.MAX_SAFE_INTEGER } = range;
  // Read the mark before the segments, so that it cannot be ahead of what we read from them.
  const mark = await readMark(modules);
  const { names } = sortSegments(await modules.disk.list());
  const firsts = names.map(({ firstIndex }) => firstIndex);
  const lasts = lastIndexes(firsts, Number.MAX_SAFE_INTEGER);
  for (const [i, name] of names.entries()) {
    const lastIndex = itemAt(lasts, i);
    if ((names[i - 1]?.sequence ?? name.sequence - 1) !== name.sequence - 1) {
      yield damaged(name, 0, 'the segment before it is missing', name.firstIndex - 1);
    }
    if (lastIndex < Math.max(from, name.firstIndex) || name.firstIndex > to) continue;
    const loaded = await loadEitherForm(name, modules);
    // If a segment has vanished, it was pruned meanwhile, along with all segments before it.
    if (loaded === undefined) continue;
    if (loaded.entries !== undefined) {
      yield* walkIncomplete(name, loaded, { from, to: Math.min(to, lastIndex) }, modules.digest);
      continue;
    }
    const required = requiredOf(name, i === names.length - 1, lastIndex, mark);
    for (const item of walk(name, loaded, required, modules.digest)) {
      if (item.kind !== 'entry') yield item;
      else if (item.entry.index > Math.min(to, lastIndex)) break;
      else if (item.entry.index >= from) yield item;
    }
  }
}

/** Calls `take` with each entry. Returns false if it stopped at damage. */
export type SegmentEntries = (take: (entry: LogEntry) => void) => boolean;

/**
 * Loads a range that starts at the beginning of a segment and ends within it, for tools that scan millions of entries.
 * Checksums are verified, but the hash chain is not. Returns null if no single segment holds the range, or the segment
 * is damaged.
 */
export async function loadEntries(
  { from, to }: Required<LogRange>,
  modules: ReadModules,
): Promise<SegmentEntries | null> {
  const { names } = sortSegments(await modules.disk.list());
  const firsts = names.map(({ firstIndex }) => firstIndex);
  const lasts = lastIndexes(firsts, Number.MAX_SAFE_INTEGER);
  const name = names.find(({ firstIndex }, i) => firstIndex === from && itemAt(lasts, i) >= to);
  const loaded = name === undefined ? undefined : await loadEitherForm(name, modules);
  if (name === undefined || loaded === undefined) return null;
  if (loaded.fault !== undefined && !loaded.isWhole) return null;
  const { image } = loaded;
  const { digest } = modules;
  const view = viewOf(image);
  return (take) => {
    for (let offset = HEADER_BYTES; offset < image.length;) {
      const group = decodeGroupHeader(image, view, { sequence: name.sequence, offset }, digest);
      if (typeof group === 'string') return false;
      offset += GROUP_HEADER_BYTES;
      const end = offset + group.bodyBytes;
      if (end > image.length) return false;
      while (offset < end) {
        const frame = decodeFrame(image, view, offset, end, digest);
        if (typeof frame === 'string') return false;
        offset = frame.end;
        if (frame.kind !== 'entry') continue;
        if (frame.entry.index > to) return true;
        take(frame.entry);
      }
    }
    return true;
  };
}

/**
 * Returns the newest term, vote and commit index that a log has recorded. Entries after that index may be committed
 * too.
 */
export async function readHardState(modules: ReadModules): Promise<HardState> {
  const { names } = sortSegments(await modules.disk.list());
  const newest = names.at(-1);
  const loaded = newest === undefined ? undefined : await loadEitherForm(newest, modules);
  if (newest === undefined || loaded === undefined) return FRESH_HARD_STATE;
  const { image } = loaded;
  let { tail } = readHeader(newest, image, modules.digest);
  for (let offset = HEADER_BYTES; offset < image.length;) {
    const position = { sequence: newest.sequence, offset };
    const group = walkGroup(image, viewOf(image), position, tail, modules.digest);
    if (!('tail' in group)) break;
    ({ tail, end: offset } = group);
  }
  return tail.hardState;
}

/** What a segment must hold. If it holds less, data was lost. */
interface Wanted {
  readonly lastIndex: number;
  /** Everything before this offset was synced, so a fault there cannot be a torn write. */
  readonly bytes: number;
}

function requiredOf(
  name: SegmentName,
  isNewest: boolean,
  lastIndex: number,
  mark: DurablePosition | undefined,
): Wanted {
  if (!isNewest) return { lastIndex, bytes: Infinity };
  if (mark?.sequence === name.sequence) return { lastIndex: mark.index, bytes: mark.offset };
  // If the mark names a later segment, that segment is missing and this segment was already closed.
  const wasClosed = mark !== undefined && mark.sequence > name.sequence;
  return wasClosed ? { lastIndex: mark.index, bytes: Infinity } : { lastIndex: 0, bytes: 0 };
}

/** Yields everything in a segment. After damage, it skips to the next intact group. */
function* walk(
  name: SegmentName,
  loaded: UnpackedSegment,
  required: Wanted,
  digest: Digest,
): Generator<LogItem> {
  const { image } = loaded;
  const { sequence } = name;
  const view = viewOf(image);
  const start = readHeader(name, image, digest);
  if (start.what !== undefined) yield damaged(name, 0, start.what, name.firstIndex - 1);
  if (loaded.fault !== undefined) {
    yield damaged(name, loaded.fault.offset, loaded.fault.what, name.firstIndex - 1);
  }
  let { tail } = start;
  for (let offset = HEADER_BYTES; offset < image.length;) {
    const group = walkGroup(image, view, { sequence, offset }, tail, digest);
    if ('tail' in group) {
      for (const { frame, offset: at } of group.frames) {
        if (frame.kind !== 'entry') continue;
        yield { kind: 'entry', entry: frame.entry, chain: chainOfFrame(image, at) };
      }
      ({ tail, end: offset } = group);
      continue;
    }
    const next = findLaterGroup(image, { sequence, offset }, digest);
    if (next === undefined && offset >= required.bytes) {
      yield { kind: 'tail', file: segmentFileName(name), offset, bytes: image.length - offset };
      return;
    }
    yield damaged(name, group.offset, group.what, tail.index);
    if (next === undefined) return;
    offset = next;
    tail = { ...tail, chain: undefined };
  }
  if (tail.index < required.lastIndex) {
    const what = `the file ends before entry ${required.lastIndex}, which it held`;
    yield damaged(name, image.length, what, tail.index);
  }
}

/**
 * Yields a range of a segment by series that has lost some readings. It goes entry by entry, and not group by group, so
 * that an entry with lost readings does not take the other entries of its group with it.
 */
function* walkIncomplete(
  name: SegmentName,
  { entries = [], fault, image }: UnpackedSegment,
  { from, to }: Required<LogRange>,
  digest: Digest,
): Generator<LogItem> {
  const view = viewOf(image);
  for (const [i, { offset, remains }] of entries.entries()) {
    const index = name.firstIndex + i;
    if (index < from || index > to) continue;
    const frame = decodeFrame(image, view, offset, image.length, digest);
    if (typeof frame !== 'string' && frame.kind === 'entry' && frame.entry.index === index) {
      yield { kind: 'entry', entry: frame.entry, chain: chainOfFrame(image, offset) };
      continue;
    }
    const left = remains?.();
    const item = damaged(name, fault?.offset ?? 0, fault?.what ?? '', index - 1);
    yield left?.index === index ? { ...item, remains: left } : item;
  }
  const end = name.firstIndex + entries.length - 1;
  if (end < to && to < Number.MAX_SAFE_INTEGER)
    yield damaged(name, image.length, `the file ends before entry ${to}, which it held`, end);
}

/** Returns the tail from which a segment starts. If the header is unreadable, it is derived from the file name. */
function readHeader(
  name: SegmentName,
  image: Uint8Array,
  digest: Digest,
): { readonly tail: WalkTail; readonly what?: string } {
  const decoded = decodeHeader(image, digest);
  const isNamedRight =
    decoded.ok &&
    decoded.header.sequence === name.sequence &&
    decoded.header.previous.index === name.firstIndex - 1;
  if (isNamedRight) return { tail: tailBefore(decoded.header) };
  const tail: WalkTail = {
    index: name.firstIndex - 1,
    term: 0,
    chain: undefined,
    hardState: FRESH_HARD_STATE,
    keptFrom: 1,
  };
  return { tail, what: decoded.ok ? 'it is another segment under this name' : decoded.what };
}

/** Loads a segment as listed or compressed, because the daemon may compress it between our listing and our reading. */
async function loadEitherForm(
  name: SegmentName,
  modules: ReadModules,
): Promise<UnpackedSegment | undefined> {
  const listed = await loadImage(segmentFileName(name), modules);
  return listed ?? loadImage(segmentFileName({ ...name, packed: true }), modules);
}

function damaged(
  name: SegmentName,
  offset: number,
  what: string,
  intactUpTo: number,
): Extract<LogItem, { readonly kind: 'damage' }> {
  const file = segmentFileName(name);
  return { kind: 'damage', damage: { file, offset, what, index: intactUpTo + 1, intactUpTo } };
}
