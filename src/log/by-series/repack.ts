/**
 * Turns the file of a compressed segment into a segment by series, and proves that the new file may replace it.
 *
 * The proof has two halves, because the two readers use different parts of the file. Unpacking must give back every
 * byte. And the reader of single series must return every reading as the entry itself has it.
 */

import { readingsIn, tagOf } from '#commands/command.ts';
import { bytesOf, sentTimes, type Observe } from '#commands/input/observe.ts';
import type { LoadedSegment } from '../closed-segment.ts';
import type { Repacked } from '../disk.ts';
import type { LogEntry } from '../entry.ts';
import { entryAt } from '../group.ts';
import { unpack, type Codec } from '../packed.ts';
import { decodeHeader } from '../segment-header.ts';
import { scanSegment, viewOf } from '../segment.ts';
import { packBySeries } from './encode.ts';
import { SeriesFile, sourceOf } from './file.ts';
import { isSameBytes } from './numbers.ts';
import type { OutlinedEntry } from './outline.ts';
import { batchOf } from './partial-entry.ts';
import { selectEntries, type SelectedEntry, type SeriesSelection } from './select.ts';
import { unpackSegment } from './unpack.ts';

const ALL_SERIES: SeriesSelection = { ids: ({ ids }) => ids, hasName: () => true };

/**
 * The most readings of one series in a segment by series. A series is unpacked without a pause, and this many readings
 * take about 40 ms. A segment with a longer series keeps its earlier packing.
 */
const SERIES_READINGS_MAX = 100_000;

/** Returns the new file for `file`, or why `file` stays. This takes a second or two without a pause. */
export async function repack(file: Uint8Array, codec: Codec): Promise<Repacked> {
  const decoded = decodeHeader(file, codec.digest);
  if (!decoded.ok) return { outcome: 'damaged', problem: decoded.what };
  const { header } = decoded;
  const { fault, image } = await unpack(file, codec);
  const scan = await scanSegment(image, header, codec);
  const problem = (fault ?? scan.fault)?.what;
  if (problem !== undefined) return { outcome: 'damaged', problem };
  const segment = { header, image, scan };
  const bytes = await packBySeries(segment, codec);
  if (await hasLongSeries(bytes, codec)) return { outcome: 'series-too-long' };
  if (bytes.length >= file.length) return { outcome: 'no-smaller' };
  const difference = await differenceOf(bytes, segment, codec);
  return difference === null
    ? { outcome: 'repacked', bytes }
    : { outcome: 'failed', problem: difference };
}

async function hasLongSeries(bytes: Uint8Array, codec: Codec): Promise<boolean> {
  const file = await SeriesFile.open(sourceOf(bytes), codec);
  for await (const [, block] of file?.blocks([...file.outline.blocks.keys()]) ?? [])
    if (block?.counts.some((count) => count > SERIES_READINGS_MAX) === true) return true;
  return false;
}

/** Returns how the segment by series in `bytes` differs from `segment`, or null if both readers give `segment`. */
export async function differenceOf(
  bytes: Uint8Array,
  segment: LoadedSegment,
  codec: Codec,
): Promise<string | null> {
  const { header, image, scan } = segment;
  if (!(await unpacksTo(bytes, image, codec))) return 'the new file does not unpack to the segment';
  const file = await SeriesFile.open(sourceOf(bytes), codec);
  const range = { from: header.previous.index + 1, to: scan.tail.index, readingsMax: Infinity };
  const selected = file && (await selectEntries(file, ALL_SERIES, range, codec));
  if (file === null || selected === null) return 'the series of the new file cannot be read';
  const view = viewOf(image);
  let number = 0;
  for (const each of selected) {
    const { tags } = file.outline.entries[number] as OutlinedEntry;
    const entry = entryAt(image, view, scan.frames[number++] as number);
    if (!isSameEntry(each, tags, entry))
      return `the series of the new file differ in entry ${entry.index}`;
  }
  return null;
}

async function unpacksTo(bytes: Uint8Array, image: Uint8Array, codec: Codec): Promise<boolean> {
  const unpacked = await unpackSegment(bytes, codec);
  return unpacked.fault === undefined && isSameBytes(unpacked.image, image);
}

/** `tags` are the entry's tags in the outline, by which a query finds the other commands that it wants. */
function isSameEntry(selected: SelectedEntry, tags: readonly number[], entry: LogEntry): boolean {
  if (selected.index !== entry.index) return false;
  if ('data' in selected) {
    const { data, term, type } = selected;
    return type === entry.type && term === entry.term && isSameBytes(data, entry.data);
  }
  const batch = batchOf(entry);
  if (batch?.at !== selected.at || readingsIn(batch.commands) !== selected.readings) return false;
  // A selection leaves out an `observe` that has neither readings nor names.
  const observes = batch.commands
    .filter((each) => each.kind === 'observe')
    .filter(({ ids, names }) => ids.length + names.length > 0);
  return (
    batch.commands.every(({ kind }) => kind === 'observe' || tags.includes(tagOf(kind))) &&
    observes.length === selected.commands.length &&
    observes.every((each, i) => isSameObserve(each, selected.commands[i] as Observe))
  );
}

function isSameObserve(a: Observe, b: Observe): boolean {
  const timesOf = (each: Observe): Float64Array =>
    sentTimes(each) ?? new Float64Array(each.ids.length);
  return (
    a.source === b.source &&
    (a.generation ?? 0) === (b.generation ?? 0) &&
    (a.replaces ?? false) === (b.replaces ?? false) &&
    a.names.length === b.names.length &&
    a.names.every((name, i) => name === b.names[i]) &&
    isSameBytes(bytesOf(a.ids), bytesOf(b.ids)) &&
    isSameBytes(bytesOf(a.values), bytesOf(b.values)) &&
    isSameBytes(bytesOf(timesOf(a)), bytesOf(timesOf(b)))
  );
}
