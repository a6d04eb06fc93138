/**
 * Unpacks a segment by series to the plain segment, byte for byte. It unpacks the remainder, and writes each reading
 * back into its command.
 *
 * A damaged block leaves zeros in place of its readings. The entries with such zeros fail their own checksums, so no
 * reader takes them for whole entries. `UnpackedSegment.entries` has what is left of them.
 */

import { timesAt, type Observe } from '#commands/input/observe.ts';
import { payloadAt } from '../group.ts';
import { unpack, type Codec, type Unpacked } from '../packed.ts';
import { HEADER_BYTES } from '../segment-header.ts';
import { viewOf } from '../segment.ts';
import type { BlockReader } from './block.ts';
import { headerOf, isBySeries, SeriesFile, sourceOf, unlessMalformed } from './file.ts';
import { isSameBytes, MalformedPart } from './numbers.ts';
import {
  BLOCK_SERIES,
  ID_BYTES,
  readingsUpTo,
  VALUE_BYTES,
  type Cut,
  type Outline,
  type OutlinedEntry,
} from './outline.ts';
import { batchOf, type PartialEntry } from './partial-entry.ts';

/** Unpacking yields after this many readings, which take a few milliseconds. */
const YIELD_READINGS = 32_768;
/** The most damaged blocks whose ids a message lists. */
const LISTED_BLOCKS_MAX = 4;

export interface UnpackedSegment extends Unpacked {
  /**
   * Present only if readings are lost and the remainder is intact. It has every entry of the segment, with the offset of
   * its frame. An entry that has lost readings has `remains`, which decodes what is left of it.
   */
  readonly entries?: readonly {
    readonly offset: number;
    readonly remains: (() => PartialEntry | null) | null;
  }[];
  /** Set if the fault lies in a part that only repeats other parts, so that `image` is whole in spite of it. */
  readonly isWhole?: true;
}

/** Unpacks the bytes of a compressed segment in either form. */
export function unpackSegment(bytes: Uint8Array, codec: Codec): Promise<UnpackedSegment> {
  return isBySeries(bytes) ? unpackBySeries(bytes, codec) : unpack(bytes, codec);
}

async function unpackBySeries(bytes: Uint8Array, codec: Codec): Promise<UnpackedSegment> {
  const source = sourceOf(bytes);
  const first = await SeriesFile.open(source, codec);
  const file = first ?? (await SeriesFile.open(source, codec, 'copy'));
  if (file === null) {
    const what = 'the outline and its copy are damaged';
    return { image: bytes.slice(0, HEADER_BYTES), fault: { offset: HEADER_BYTES, what } };
  }
  const { outline } = file;
  const remainder = await unpack(await file.remainder(), codec);
  const { image } = remainder;
  const { isRestored, lostBlocks } = await restoreReadings(file, image, codec);
  if (remainder.fault !== undefined || image.length !== outline.imageBytes) {
    const { offset = 0, what = 'the remainder has the wrong size' } = remainder.fault ?? {};
    return { image, fault: { offset: file.remainderAt + offset, what } };
  }
  const [lost] = lostBlocks;
  if (lost !== undefined) {
    const fault = { offset: file.blocksAt[lost] as number, what: lossText(outline, lostBlocks) };
    const entries = outline.entries.map((entry, number) => {
      const [from, to] = [entry.firstCut, entry.endCut].map((i) => readingsUpTo(outline.cuts, i));
      const isWhole = !isRestored.subarray(from, to).includes(0);
      const remains = (): PartialEntry | null => remainsOf(image, outline, number, isRestored);
      return { offset: entry.offset, remains: isWhole ? null : remains };
    });
    return { image, fault, entries };
  }
  // The entries are whole, but `verify` must also report damage to the parts that only repeat them.
  const harmless = (offset: number, part: string): UnpackedSegment => {
    return {
      image,
      fault: { offset, what: `${part} is damaged, which loses no entry` },
      isWhole: true,
    };
  };
  if (first === null) return harmless(HEADER_BYTES, 'the first outline');
  if (!isSameBytes(bytes.subarray(0, HEADER_BYTES), headerOf(image, codec.digest)))
    return harmless(0, 'one copy of the header');
  if ((await file.names()) === null) return harmless(file.namesAt, 'the list of names');
  if (!(await file.hasCopy())) return harmless(file.copyAt, 'the copy of the outline');
  return { image, fault: undefined };
}

/**
 * Writes the readings of all intact blocks into `image`. In the result, `isRestored` has a 1 for each such reading, in
 * the order of the log.
 */
async function restoreReadings(
  file: SeriesFile,
  image: Uint8Array,
  codec: Codec,
): Promise<{ readonly isRestored: Uint8Array; readonly lostBlocks: readonly number[] }> {
  const { blocks, cuts, ids } = file.outline;
  const view = viewOf(image);
  const isRestored = new Uint8Array(readingsUpTo(cuts));
  let readingsLeft = isRestored.length;
  const restore = (block: BlockReader, slot: number, id: number): number => {
    readingsLeft -= block.counts[slot] as number;
    if (readingsLeft < 0) throw new MalformedPart('the blocks have more readings than the segment');
    const { count, cuts: numbers, positions, values } = block.read(slot, { hasTimes: false });
    for (let i = 0; i < count; i++) {
      const cut = cuts[numbers[i] as number] as Cut;
      const position = positions[i] as number;
      const valueAt = cut.valuesAt + VALUE_BYTES * position;
      // A damaged remainder may be shorter than the segment.
      if (valueAt + VALUE_BYTES > image.length) break;
      view.setInt32(cut.idsAt + ID_BYTES * position, id, true);
      view.setFloat64(valueAt, values[i] as number, true);
      isRestored[cut.readingsBefore + position] = 1;
    }
    return count;
  };
  const lostBlocks: number[] = [];
  let sinceYield = 0;
  for await (const [number, block] of file.blocks([...blocks.keys()])) {
    let count: number | null = block && 0;
    for (let slot = 0; block !== null && count !== null && slot < block.counts.length; slot++) {
      const id = ids[number * BLOCK_SERIES + slot] as number;
      count = unlessMalformed(() => restore(block, slot, id));
      if ((sinceYield += count ?? 0) < YIELD_READINGS) continue;
      sinceYield = 0;
      await codec.yieldToEventLoop?.();
    }
    if (count === null) lostBlocks.push(number);
  }
  return { isRestored, lostBlocks };
}

function lossText({ entries, firstIndex, ids }: Outline, lostBlocks: readonly number[]): string {
  const listed = lostBlocks.slice(0, LISTED_BLOCKS_MAX).map((number) => {
    const own = ids.subarray(number * BLOCK_SERIES, (number + 1) * BLOCK_SERIES);
    const known = own.filter((id) => id >= 0);
    return [
      ...(known.length < own.length ? ['some new series'] : []),
      ...(known.length > 0 ? [`the series with the ids ${known[0]} to ${known.at(-1)}`] : []),
    ].join(' and ');
  });
  const others = lostBlocks.length - listed.length;
  const series = [...listed, ...(others > 0 ? [`the series of ${others} more blocks`] : [])];
  return (
    `a block of readings is damaged, so entries ${firstIndex} to ${firstIndex + entries.length - 1} ` +
    `lack the readings of ${series.join(', and of ')}`
  );
}

/** Decodes the entry with this number in the outline, and leaves out its lost readings. */
function remainsOf(
  image: Uint8Array,
  { cuts, entries, firstIndex }: Outline,
  number: number,
  isRestored: Uint8Array,
): PartialEntry | null {
  const { endCut, firstCut, offset } = entries[number] as OutlinedEntry;
  const batch = batchOf(payloadAt(image, offset));
  let next = firstCut;
  const withoutLost = (command: Observe): Observe => {
    const before = readingsUpTo(cuts, next++);
    const kept = [...command.ids.keys()].filter((i) => isRestored[before + i] === 1);
    const ids = Int32Array.from(kept, (i) => command.ids[i] as number);
    const values = Float64Array.from(kept, (i) => command.values[i] as number);
    return { ...command, ids, values, ...timesAt(command, kept) };
  };
  if (batch === null) return null;
  return {
    index: firstIndex + number,
    at: batch.at,
    commands: batch.commands.map((each) => (each.kind === 'observe' ? withoutLost(each) : each)),
    readings: readingsUpTo(cuts, endCut) - readingsUpTo(cuts, firstCut),
    hasLoss: true,
  };
}
