/**
 * Reads some series from a segment by series, without unpacking the segment. It reads the outline, the names, and only
 * the blocks of these series.
 *
 * It repairs nothing. If a part that it needs is damaged, it returns null, and the caller reads the whole segment,
 * which also reports the damage.
 */

import type { Command } from '#commands/command.ts';
import { timeOrArrival, timesField, type Observe } from '#commands/input/observe.ts';
import type { LogEntry } from '../entry.ts';
import { payloadAt } from '../group.ts';
import { largeArray, unpack, type Codec } from '../packed.ts';
import type { BlockReader } from './block.ts';
import { unlessMalformed, type SeriesFile } from './file.ts';
import { MalformedPart } from './numbers.ts';
import {
  BLOCK_SERIES,
  decodeNames,
  readingsUpTo,
  type Cut,
  type Names,
  type Outline,
  type OutlinedEntry,
} from './outline.ts';
import { batchOf, type PartialEntry } from './partial-entry.ts';

/** What a query needs from each segment. */
export interface SeriesSelection {
  /** Returns the ids whose readings are wanted from a segment. It may return ids that the segment does not have. */
  ids(segment: SeriesOfSegment): Iterable<number> | Promise<Iterable<number>>;
  /** Whether the readings that came with this name, in place of an id, are wanted. */
  hasName(name: string): boolean;
  /** The tags of the other commands that are wanted. */
  readonly tags?: ReadonlySet<number>;
  /**
   * An entry that has nothing wanted is left out if this is true for it and for the entry before it. The next entry
   * counts it in `skipped`. The ends of a range are never left out, nor are the neighbours of an entry without a time.
   */
  readonly skips?: (index: number, at: number) => boolean;
  /**
   * If set, the readings of the whole segment go to this function series by series, and not into the entries. That saves
   * sorting them. It is called only once all needed blocks have proved intact.
   */
  readonly scan?: ScanSeries;
}

/** The first `count` items of the arrays are valid during the call. A point without a usable time has its time of arrival. */
type ScanSeries = (id: number, count: number, times: Float64Array, values: Float64Array) => void;

export interface SeriesOfSegment {
  /** The ids in the segment's readings, ascending. Negative ids refer to names, and need not be selected. */
  readonly ids: Int32Array;
  /** The lowest and the highest generation of ids in the segment's `observe` commands. */
  readonly generations: { readonly min: number; readonly max: number };
  readonly lastIndex: number;
}

/**
 * An entry of a selection. It has at least the wanted readings and commands, and may have more. An entry that is no
 * readable batch of commands is passed on whole.
 */
export type SelectedEntry = PartialEntry | LogEntry;

/**
 * The most readings that are selected from one segment. Sorting them takes about 30 ms without a pause. For many more,
 * unpacking the whole segment is quicker.
 */
const READINGS_MAX = 262_144;

/**
 * Returns the entries of the segment from `from` to `to`, in order. Returns null if the segment lacks some of these
 * entries, if a needed part is damaged, or if the selection has over `readingsMax` readings.
 */
export async function selectEntries(
  file: SeriesFile,
  selection: SeriesSelection,
  range: { readonly from: number; readonly to: number; readonly readingsMax?: number },
  codec: Codec,
): Promise<Iterable<SelectedEntry> | null> {
  const { outline } = file;
  const { entries, firstIndex, origins } = outline;
  const lastIndex = firstIndex + entries.length - 1;
  if (range.from < firstIndex || range.to > lastIndex) return null;
  const namesPart = outline.names.plainBytes === 0 ? new Uint8Array(0) : await file.names();
  const names = namesPart && unlessMalformed(() => decodeNames(namesPart, outline));
  if (names === null) return null;
  const generations = { min: origins[0]?.generation ?? 0, max: 0 };
  for (const { generation } of origins) {
    generations.min = Math.min(generations.min, generation);
    generations.max = Math.max(generations.max, generation);
  }
  const wantedIds = new Set(await selection.ids({ ids: outline.ids, generations, lastIndex }));
  const namingCuts = selectNames(names, selection, wantedIds);
  const wanted = await wantedSeries(file, wantedIds);
  if (wanted === null) return null;
  const { scan } = selection;
  if (scan && unlessMalformed(() => scanSeries(outline, wanted, scan)) === null) return null;
  const readings = readSeries(
    outline,
    scan ? [] : wanted,
    range.readingsMax ?? READINGS_MAX,
    codec,
  );
  if (readings === null) return null;
  const stored = await storedEntries(file, selection, codec);
  if (stored === null) return null;
  const found = { outline, names, namingCuts, readings, stored, skips: selection.skips };
  return entriesOf(found, range.from - firstIndex, range.to - firstIndex);
}

/** Adds the negative ids of the wanted names to `wantedIds`. Returns the numbers of the cuts that have such a name. */
function selectNames(
  names: Names,
  selection: SeriesSelection,
  wantedIds: Set<number>,
): ReadonlySet<number> {
  const namingCuts = new Set<number>();
  for (const [cut, own] of names) {
    own.forEach((name, i) => {
      if (!selection.hasName(name)) return;
      wantedIds.add(-1 - i);
      namingCuts.add(cut);
    });
  }
  return namingCuts;
}

/** The selected readings, series by series. */
interface Readings {
  readonly ids: Int32Array;
  readonly values: Float64Array;
  readonly times: Float64Array;
  /**
   * One key for each reading, ascending, which is the order of the log. A key is the number of the reading in the
   * segment, times the number of selected readings, plus the position of the reading in the arrays above.
   */
  readonly keys: Float64Array;
}

/** A series of the segment, and where its readings are. */
interface StoredSeries {
  readonly id: number;
  readonly block: BlockReader;
  readonly slot: number;
}

/** Reads the blocks of the wanted series. Returns null if one of them is damaged. */
async function wantedSeries(
  file: SeriesFile,
  wantedIds: ReadonlySet<number>,
): Promise<readonly StoredSeries[] | null> {
  const { ids } = file.outline;
  const ranks = Array.from(wantedIds, (id) => rankOf(ids, id)).filter((rank) => rank >= 0);
  const blockOf = (rank: number): number => Math.floor(rank / BLOCK_SERIES);
  const blocks = new Map<number, BlockReader>();
  for await (const [number, block] of file.blocks([...new Set(ranks.map(blockOf))])) {
    if (block === null) return null;
    blocks.set(number, block);
  }
  return ranks.map((rank) => ({
    id: ids[rank] as number,
    block: blocks.get(blockOf(rank)) as BlockReader,
    slot: rank % BLOCK_SERIES,
  }));
}

function scanSeries(outline: Outline, wanted: readonly StoredSeries[], scan: ScanSeries): void {
  const arrivals = new Float64Array(outline.cuts.length);
  for (const { at, endCut, firstCut } of outline.entries) arrivals.fill(at ?? 0, firstCut, endCut);
  for (const { block, id, slot } of wanted) {
    const { count, cuts, times, values } = block.read(slot, { hasTimes: true });
    for (let i = 0; i < count; i++)
      times[i] = timeOrArrival(times[i] as number, arrivals[cuts[i] as number] as number);
    scan(id, count, times, values);
  }
}

function readSeries(
  { cuts }: Outline,
  wanted: readonly StoredSeries[],
  readingsMax: number,
  codec: Codec,
): Readings | null {
  let total = 0;
  for (const { block, slot } of wanted) total += block.counts[slot] ?? 0;
  if (total > Math.min(readingsMax, readingsUpTo(cuts))) return null;
  const floats = (): Float64Array => largeArray(Float64Array, total, codec);
  const values = floats();
  const times = floats();
  const keys = floats();
  const ids = largeArray(Int32Array, total, codec);
  // If all readings are selected, each key goes straight to its place, so the keys need no sorting.
  const hasAll = total === readingsUpTo(cuts);
  if (hasAll) keys.fill(-1);
  return unlessMalformed(() => {
    let at = 0;
    for (const { block, id, slot } of wanted) {
      const series = block.read(slot, { hasTimes: true });
      for (let i = 0; i < series.count; i++, at++) {
        const { readingsBefore } = cuts[series.cuts[i] as number] as Cut;
        const reading = readingsBefore + (series.positions[i] as number);
        if (hasAll && keys[reading] !== -1)
          throw new MalformedPart('two readings have one position');
        keys[hasAll ? reading : at] = reading * total + at;
        ids[at] = id;
        values[at] = series.values[i] as number;
        times[at] = series.times[i] as number;
      }
    }
    return { ids, values, times, keys: hasAll ? keys : keys.sort() };
  });
}

/** Returns the position of `id` in the ascending `ids`, or -1. */
function rankOf(ids: Int32Array, id: number): number {
  let low = 0;
  let high = ids.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ids[middle] as number) < id) low = middle + 1;
    else high = middle;
  }
  return ids[low] === id ? low : -1;
}

/** An entry from the remainder: either the whole entry, or its commands with null in place of each `observe`. */
type StoredEntry = LogEntry | { readonly commands: readonly (Command | null)[] };

/**
 * Returns the entries that must be taken from the remainder, by their number in the outline. It unpacks only the blocks
 * of the remainder that hold them. Returns null at damage, and if this build cannot decode a wanted command.
 */
async function storedEntries(
  file: SeriesFile,
  { tags: wanted }: SeriesSelection,
  codec: Codec,
): Promise<ReadonlyMap<number, StoredEntry> | null> {
  const { entries, firstIndex, imageBytes } = file.outline;
  const needed: (OutlinedEntry & { readonly number: number; readonly end: number })[] = [];
  entries.forEach((entry, number) => {
    if (entry.at === null || (wanted && entry.tags.some((tag) => wanted.has(tag))))
      needed.push({ ...entry, number, end: entries[number + 1]?.offset ?? imageBytes });
  });
  const stored = new Map<number, StoredEntry>();
  if (needed.length === 0) return stored;
  const { fault, image } = await unpack(await file.remainder(), codec, (from, to) =>
    needed.some(({ end, offset }) => offset < to && end > from),
  );
  if (fault !== undefined || image.length !== imageBytes) return null;
  for (const { at, end, endCut, firstCut, number, offset } of needed) {
    const entry = { ...payloadAt(image.subarray(0, end), offset), index: firstIndex + number };
    const commands = batchOf(entry)?.commands.map((it) => (it.kind === 'observe' ? null : it));
    if (at === null) stored.set(number, entry);
    else if (commands?.filter((it) => it === null).length !== endCut - firstCut) return null;
    else stored.set(number, { commands });
  }
  return stored;
}

interface Found {
  readonly outline: Outline;
  readonly names: Names;
  /** The cuts that have a wanted name. */
  readonly namingCuts: ReadonlySet<number>;
  readonly readings: Readings;
  readonly stored: ReadonlyMap<number, StoredEntry>;
  readonly skips: SeriesSelection['skips'];
}

/** Yields the entries whose numbers in the outline are `first` to `last`. */
function* entriesOf(found: Found, first: number, last: number): Generator<SelectedEntry> {
  const { namingCuts, outline, readings } = found;
  const { cuts, entries, firstIndex } = outline;
  const { keys } = readings;
  let next = 0;
  /** Moves `next` beyond the selected readings that come before the cut `end`. */
  const skipTo = (end: number): void => {
    const limit = readingsUpTo(cuts, end) * keys.length;
    while (next < keys.length && (keys[next] as number) < limit) next++;
  };
  /** Returns the command of a cut, or null if nothing in it is wanted. Call it for each cut in order. */
  const commandOf = (cut: number): Observe | null => {
    const from = next;
    skipTo(cut + 1);
    return next > from || namingCuts.has(cut) ? observeOf(found, cut, from, next) : null;
  };
  skipTo(entries[first]?.firstCut ?? 0);
  for (let number = first; number <= last; number++) {
    const wantedAt =
      next < keys.length ? Math.floor((keys[next] as number) / keys.length) : Infinity;
    const skipped = number === first ? 0 : skippedFrom(found, number, last, wantedAt);
    number += skipped;
    const { at, endCut, firstCut } = entries[number] as OutlinedEntry;
    const stored = found.stored.get(number);
    if (stored !== undefined && 'data' in stored) {
      yield stored;
      continue;
    }
    const commands: Command[] = [];
    for (let i = 0, cut = firstCut; i < (stored?.commands.length ?? endCut - firstCut); i++) {
      const command = stored?.commands[i] ?? commandOf(cut++);
      if (command !== null) commands.push(command);
    }
    const count = readingsUpTo(cuts, endCut) - readingsUpTo(cuts, firstCut);
    yield { index: firstIndex + number, at: at ?? 0, commands, readings: count, skipped };
  }
}

/**
 * Returns how many entries are left out, from the entry `first` on and before the entry `last`. `wantedAt` is the
 * number in the segment of the next selected reading. Most entries of a query about one series pass only this loop.
 */
function skippedFrom(found: Found, first: number, last: number, wantedAt: number): number {
  const { namingCuts, outline, skips, stored } = found;
  const { cuts, entries, firstIndex } = outline;
  // A new name may be wanted without a reading. Few segments have such a name, so they skip nothing.
  if (skips === undefined || namingCuts.size > 0) return 0;
  const { at: atBefore } = entries[first - 1] as OutlinedEntry;
  if (atBefore === null || !skips(firstIndex + first - 1, atBefore)) return 0;
  let number = first;
  for (; number < last; number++) {
    const { at, endCut } = entries[number] as OutlinedEntry;
    if (at === null || entries[number + 1]?.at === null || stored.has(number)) break;
    if (readingsUpTo(cuts, endCut) > wantedAt || !skips(firstIndex + number, at)) break;
  }
  return number - first;
}

/** Returns the command of a cut with the readings whose keys are at `from` up to, and not including, `to`. */
function observeOf(found: Found, cut: number, from: number, to: number): Observe {
  const { readings } = found;
  const { generation, replaces, source } = (found.outline.cuts[cut] as Cut).origin;
  const ids = new Int32Array(to - from);
  const values = new Float64Array(to - from);
  const times = new Float64Array(to - from);
  const total = readings.keys.length;
  for (let i = 0; i < ids.length; i++) {
    const key = readings.keys[from + i] as number;
    const at = key - Math.floor(key / total) * total;
    ids[i] = readings.ids[at] as number;
    values[i] = readings.values[at] as number;
    times[i] = readings.times[at] as number;
  }
  const names = found.names.get(cut) ?? [];
  return {
    kind: 'observe',
    source,
    names,
    ids,
    values,
    generation,
    replaces,
    ...timesField(times),
  };
}
