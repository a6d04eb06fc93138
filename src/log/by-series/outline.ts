/**
 * Encodes and decodes the *outline* of a segment by series, and its list of names. The outline lists the entries with
 * their times, the `observe` commands whose readings were cut out, the series, and the sizes of the file's other parts.
 *
 * In a decoded outline, the entries and their cuts lie inside the segment, in order and without overlap. So the size of
 * the segment bounds everything that a reader allocates.
 */

import { LIMITS } from '#commands/limits.ts';
import { entryFrameBytes } from '../group.ts';
import { IMAGE_BYTES_MAX } from '../packed.ts';
import { HEADER_BYTES } from '../segment-header.ts';
import { ByteReader, ByteWriter, MalformedPart } from './numbers.ts';

/** The most series in a block. Reading one series reads its whole block, and damage to a block loses all its series. */
export const BLOCK_SERIES = 256;
export const ID_BYTES = 4;
export const VALUE_BYTES = 8;
/** The tables of the blocks take at most this many bytes for each reading, even if each series has only one reading. */
const TABLE_BYTES_PER_READING_MAX = 24;

/** The fields of an `observe` command that many commands have in common. */
export interface Origin {
  readonly source: string;
  readonly generation: number;
  readonly replaces: boolean;
}

/** An `observe` command whose ids and values are stored by series. */
export interface Cut {
  /** The offsets of the command's two columns in the plain segment. */
  readonly idsAt: number;
  readonly valuesAt: number;
  readonly count: number;
  /** The number of readings in the earlier cuts of the segment. */
  readonly readingsBefore: number;
  readonly origin: Origin;
}

export interface OutlinedEntry {
  /** The offset of the entry's frame in the plain segment. */
  readonly offset: number;
  /** The log time. It is null if the entry is no readable batch of commands; nothing is cut out of such an entry. */
  readonly at: number | null;
  /** The tags of the entry's commands, apart from `observe`. */
  readonly tags: readonly number[];
  /** The entry has the cuts from `firstCut` up to, and not including, `endCut`. */
  readonly firstCut: number;
  readonly endCut: number;
}

/** A piece of the file that begins with a Brotli stream, and has one checksum. */
export interface Part {
  readonly bytes: number;
  readonly crc: number;
  /** The length of the Brotli stream, and of its content. */
  readonly packedBytes: number;
  readonly plainBytes: number;
}

export interface Outline {
  readonly firstIndex: number;
  readonly imageBytes: number;
  /** The length of the *remainder*: the compressed segment with zeros in place of the ids and values. */
  readonly remainderBytes: number;
  /** The distinct origins of the cuts. */
  readonly origins: readonly Origin[];
  readonly entries: readonly OutlinedEntry[];
  readonly cuts: readonly Cut[];
  /** The ids in the cuts, ascending. A negative id refers to a name, so its series differs from cut to cut. */
  readonly ids: Int32Array;
  readonly names: Part;
  /** One block for every {@link BLOCK_SERIES} ids. */
  readonly blocks: readonly Part[];
}

/** The names of new series, by the number of the cut whose command has them. */
export type Names = ReadonlyMap<number, readonly string[]>;

const NO_TAGS: readonly number[] = [];

/** Returns the number of readings in the cuts before the cut `end`. */
export function readingsUpTo(cuts: readonly Cut[], end: number = cuts.length): number {
  const last = end === 0 ? undefined : cuts[end - 1];
  return last === undefined ? 0 : last.readingsBefore + last.count;
}

export function encodeOutline(outline: Outline): Uint8Array {
  const { blocks, cuts, entries, firstIndex, ids, imageBytes, names, remainderBytes } = outline;
  const out = new ByteWriter();
  const origins = new Map(outline.origins.map((origin, position) => [origin, position]));
  for (const each of [firstIndex, imageBytes, remainderBytes, origins.size]) out.unsigned(each);
  for (const { generation, replaces, source } of origins.keys()) {
    out.text(source);
    out.unsigned(generation);
    out.unsigned(Number(replaces));
  }
  out.unsigned(entries.length);
  let position = HEADER_BYTES;
  let lastAt = 0;
  const moveTo = (offset: number, bytes: number): void => {
    out.unsigned(offset - position);
    position = offset + bytes;
  };
  for (const { at, endCut, firstCut, offset, tags } of entries) {
    moveTo(offset, entryFrameBytes(0));
    out.unsigned(at === null ? 0 : 1 + endCut - firstCut);
    if (at === null) continue;
    out.signed(at - lastAt);
    lastAt = at;
    for (const each of [tags.length, ...tags]) out.unsigned(each);
    for (const { count, idsAt, origin, valuesAt } of cuts.slice(firstCut, endCut)) {
      out.unsigned(origins.get(origin) ?? 0);
      out.unsigned(count);
      moveTo(idsAt, ID_BYTES * count);
      moveTo(valuesAt, VALUE_BYTES * count);
    }
  }
  writeIds(out, ids);
  for (const { bytes, crc, packedBytes, plainBytes } of [names, ...blocks]) {
    for (const each of [bytes, crc, packedBytes, plainBytes]) out.unsigned(each);
  }
  return out.written;
}

/** Writes the ids as runs of consecutive ids. Ids are assigned in order, so most segments have only a few runs. */
function writeIds(out: ByteWriter, ids: Int32Array): void {
  out.unsigned(ids.length);
  for (let first = 0, end = 1; first < ids.length; first = end++) {
    while (end < ids.length && ids[end] === (ids[end - 1] as number) + 1) end++;
    if (first === 0) out.signed(ids[0] as number);
    else out.unsigned((ids[first] as number) - (ids[first - 1] as number) - 1);
    out.unsigned(end - first - 1);
  }
}

/** Decoding yields after this many entries and cuts, which take a few milliseconds. */
const YIELD_ITEMS = 8_192;

type Pause = (() => Promise<void>) | undefined;

/** Rejects with {@link MalformedPart}. `pause` yields to the event loop. */
export async function decodeOutline(bytes: Uint8Array, pause: Pause): Promise<Outline> {
  const from = new ByteReader(bytes);
  const firstIndex = from.unsigned();
  const imageBytes = from.unsigned(IMAGE_BYTES_MAX);
  const remainderBytes = from.unsigned(IMAGE_BYTES_MAX);
  const origins: Origin[] = [];
  for (let left = from.unsigned(); left > 0; left--) {
    const source = from.text();
    const generation = from.unsigned();
    origins.push({ source, generation, replaces: from.unsigned(1) === 1 });
  }
  const { cuts, entries } = await readEntries(from, imageBytes, origins, pause);
  const readings = readingsUpTo(cuts);
  const ids = readIds(from, readings);
  const names = readPart(from, imageBytes);
  const blocks: Part[] = [];
  let tableBytesLeft = TABLE_BYTES_PER_READING_MAX * readings;
  while (blocks.length * BLOCK_SERIES < ids.length) {
    const block = readPart(from, Math.min(tableBytesLeft, IMAGE_BYTES_MAX));
    tableBytesLeft -= block.plainBytes;
    blocks.push(block);
  }
  return { firstIndex, imageBytes, remainderBytes, origins, entries, cuts, ids, names, blocks };
}

async function readEntries(
  from: ByteReader,
  imageBytes: number,
  origins: readonly Origin[],
  pause: Pause,
): Promise<Pick<Outline, 'cuts' | 'entries'>> {
  let pausedAt = 0;
  const entries: OutlinedEntry[] = [];
  const cuts: Cut[] = [];
  let position = HEADER_BYTES;
  let lastAt = 0;
  let readingsBefore = 0;
  const nextOffset = (bytes: number): number => {
    position += from.unsigned(imageBytes - position - bytes) + bytes;
    return position - bytes;
  };
  for (let left = from.unsigned(); left > 0; left--) {
    const offset = nextOffset(entryFrameBytes(0));
    const cutCount = from.unsigned(1 + LIMITS.commandsPerBatch) - 1;
    const firstCut = cuts.length;
    const at = cutCount < 0 ? null : (lastAt += from.signed());
    const tagCount = at === null ? 0 : from.unsigned(LIMITS.commandsPerBatch);
    const tags = tagCount === 0 ? NO_TAGS : Array.from({ length: tagCount }, () => from.unsigned());
    for (let i = 0; i < cutCount; i++) {
      const origin = origins[from.unsigned(origins.length - 1)] as Origin;
      const count = from.unsigned(LIMITS.readingsPerCommand);
      const idsAt = nextOffset(ID_BYTES * count);
      const valuesAt = nextOffset(VALUE_BYTES * count);
      cuts.push({ idsAt, valuesAt, count, readingsBefore, origin });
      readingsBefore += count;
    }
    entries.push({ offset, at, tags, firstCut, endCut: cuts.length });
    if (entries.length + cuts.length < pausedAt + YIELD_ITEMS) continue;
    pausedAt = entries.length + cuts.length;
    await pause?.();
  }
  return { cuts, entries };
}

function readIds(from: ByteReader, readings: number): Int32Array {
  const ids = new Int32Array(from.unsigned(readings));
  for (let at = 0; at < ids.length;) {
    const first = at === 0 ? from.signed() : (ids[at - 1] as number) + 1 + from.unsigned();
    const length = 1 + from.unsigned(ids.length - at - 1);
    if ((first | 0) !== first || first + length - 1 > LIMITS.seriesIds)
      throw new MalformedPart('an id has more than 32 bits');
    for (let id = first | 0, end = at + length; at < end; at++, id++) ids[at] = id;
  }
  return ids;
}

function readPart(from: ByteReader, plainBytesMax: number): Part {
  const bytes = from.unsigned(IMAGE_BYTES_MAX);
  const crc = from.unsigned();
  return {
    bytes,
    crc,
    packedBytes: from.unsigned(bytes),
    plainBytes: from.unsigned(plainBytesMax),
  };
}

export function encodeNames(names: Names): Uint8Array {
  const out = new ByteWriter();
  for (const [cut, own] of names) {
    out.unsigned(cut);
    out.unsigned(own.length);
    for (const name of own) out.text(name);
  }
  return out.written;
}

/** Throws {@link MalformedPart}. */
export function decodeNames(bytes: Uint8Array, { cuts }: Outline): Names {
  const from = new ByteReader(bytes);
  const names = new Map<number, readonly string[]>();
  while (from.left > 0) {
    const cut = from.unsigned(cuts.length - 1);
    const length = from.unsigned(LIMITS.namesPerCommand);
    const own = Array.from({ length }, () => from.text());
    names.set(cut, own);
  }
  return names;
}
