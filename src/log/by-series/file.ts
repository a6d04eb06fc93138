/**
 * Joins the parts of a segment by series into a file, and reads single parts of such a file.
 *
 * The file has the segment's header, the outline, the remainder, the names, the blocks, and a copy of the outline. No
 * other part can be read without the outline, which is why it is there twice. Bytes are compared with their checksum
 * before they are decompressed or decoded.
 */

import type { Digest } from '../disk.ts';
import type { Codec } from '../packed.ts';
import { BY_SERIES_VERSION, HEADER_BYTES, withVersion } from '../segment-header.ts';
import { viewOf } from '../segment.ts';
import { BlockReader } from './block.ts';
import { isSameBytes, MalformedPart } from './numbers.ts';
import { BLOCK_SERIES, decodeOutline, encodeOutline, type Outline, type Part } from './outline.ts';

/** A *label* stands before the outline, and after its copy. It has the checksum and the lengths of the outline. */
const LABEL_BYTES = 16;
const LABEL_AT = { magic: 0, crc: 4, packedBytes: 8, plainBytes: 12 } as const;
const MAGIC = 0x52455354; // "TSER"
/**
 * The size limit of a decompressed outline, which bounds the memory for its entries. The outline of 16 MiB of the
 * smallest entries takes under half of this. A segment with a larger outline keeps its earlier packing.
 */
const OUTLINE_BYTES_MAX = 4 * 1024 * 1024;

/** The bytes of a file. `read` returns fewer bytes at the end of the file, and at a bad sector. */
export interface Source {
  readonly size: number;
  read(offset: number, length: number): Promise<Uint8Array>;
}

export function sourceOf(bytes: Uint8Array): Source {
  return {
    size: bytes.length,
    read: (offset, length) => Promise.resolve(bytes.subarray(offset, offset + length)),
  };
}

/** Whether the bytes of a compressed segment have a label at either end. One label suffices, if the other is damaged. */
export function isBySeries(bytes: Uint8Array): boolean {
  return startsBySeries(bytes) || isLabel(bytes.subarray(-LABEL_BYTES));
}

/** Whether the bytes of any segment, plain or compressed, have a label after the header. */
export function startsBySeries(bytes: Uint8Array): boolean {
  return isLabel(bytes.subarray(HEADER_BYTES, HEADER_BYTES + LABEL_BYTES));
}

function isLabel(bytes: Uint8Array): boolean {
  return bytes.length === LABEL_BYTES && viewOf(bytes).getUint32(LABEL_AT.magic, true) === MAGIC;
}

/** A part with its bytes. */
export interface EncodedPart extends Part {
  readonly content: Uint8Array;
}

/** Returns a part that has `compressible` as a Brotli stream, and then the bytes of `raw`. */
export async function encodePart(
  compressible: Uint8Array,
  raw: Uint8Array,
  { compressor, digest }: Codec,
): Promise<EncodedPart> {
  const packed = await compressor.compress(compressible);
  const content = joined([packed, raw]);
  const lengths = { packedBytes: packed.length, plainBytes: compressible.length };
  return { content, bytes: content.length, crc: digest.crc32(content), ...lengths };
}

/** Returns the whole file. `remainder` is a compressed segment in the first form, with its own header. */
export async function encodeFile(
  outline: Outline & { readonly names: EncodedPart; readonly blocks: readonly EncodedPart[] },
  remainder: Uint8Array,
  codec: Codec,
): Promise<Uint8Array> {
  const part = await encodePart(encodeOutline(outline), new Uint8Array(0), codec);
  const label = new Uint8Array(LABEL_BYTES);
  const view = viewOf(label);
  view.setUint32(LABEL_AT.magic, MAGIC, true);
  view.setUint32(LABEL_AT.packedBytes, part.packedBytes, true);
  view.setUint32(LABEL_AT.plainBytes, part.plainBytes, true);
  view.setUint32(LABEL_AT.crc, part.crc, true);
  const others = [outline.names, ...outline.blocks].map(({ content }) => content);
  const header = headerOf(remainder, codec.digest);
  return joined([header, label, part.content, remainder, ...others, part.content, label]);
}

/** Returns the header that the file of this segment has. */
export function headerOf(segment: Uint8Array, digest: Digest): Uint8Array {
  return withVersion(segment.subarray(0, HEADER_BYTES), BY_SERIES_VERSION, digest);
}

export function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}

/** An opened file. Its methods return null for a damaged part. */
export class SeriesFile {
  readonly outline: Outline;
  /** The offsets of the remainder, of the names, of each block, and of the outline's copy. */
  readonly remainderAt: number;
  readonly namesAt: number;
  readonly blocksAt: number[] = [];
  readonly copyAt: number;
  readonly #source: Source;
  readonly #codec: Codec;

  private constructor(outline: Outline, outlineBytes: number, source: Source, codec: Codec) {
    this.outline = outline;
    this.#source = source;
    this.#codec = codec;
    this.remainderAt = HEADER_BYTES + LABEL_BYTES + outlineBytes;
    this.namesAt = this.remainderAt + outline.remainderBytes;
    this.copyAt = this.namesAt + outline.names.bytes;
    for (const { bytes } of outline.blocks) {
      this.blocksAt.push(this.copyAt);
      this.copyAt += bytes;
    }
  }

  /** Opens a file by its outline, or by the copy at its end. Returns null if that outline is damaged. */
  static async open(
    source: Source,
    codec: Codec,
    which: 'outline' | 'copy' = 'outline',
  ): Promise<SeriesFile | null> {
    const labelAt = which === 'outline' ? HEADER_BYTES : source.size - LABEL_BYTES;
    const label = await source.read(labelAt, LABEL_BYTES);
    if (!isLabel(label)) return null;
    const field = (offset: number): number => viewOf(label).getUint32(offset, true);
    const bytes = field(LABEL_AT.packedBytes);
    const plainBytes = field(LABEL_AT.plainBytes);
    if (plainBytes > OUTLINE_BYTES_MAX) return null;
    const at = which === 'outline' ? labelAt + LABEL_BYTES : labelAt - bytes;
    const part = { bytes, crc: field(LABEL_AT.crc), packedBytes: bytes, plainBytes };
    const read = await readPart(source, at, part, codec);
    const outline =
      read && (await decodeOutline(read.plain, codec.yieldToEventLoop).catch(nullIfMalformed));
    return outline && new SeriesFile(outline, bytes, source, codec);
  }

  /** Whether the file ends with an exact copy of its first outline, and then of that outline's label. */
  async hasCopy(): Promise<boolean> {
    const first = await this.#source.read(HEADER_BYTES, this.remainderAt - HEADER_BYTES);
    const copy = await this.#source.read(this.copyAt, first.length + 1);
    return isSameBytes(copy, joined([first.subarray(LABEL_BYTES), first.subarray(0, LABEL_BYTES)]));
  }

  /** Returns the remainder as it is stored. Its blocks have checksums of their own. */
  remainder(): Promise<Uint8Array> {
    return this.#source.read(this.remainderAt, this.outline.remainderBytes);
  }

  async names(): Promise<Uint8Array | null> {
    const read = await readPart(this.#source, this.namesAt, this.outline.names, this.#codec);
    return read && read.plain;
  }

  async block(number: number): Promise<BlockReader | null> {
    const { blocks, cuts, ids } = this.outline;
    const at = this.blocksAt[number] as number;
    const part = blocks[number] as Part;
    const read = await readPart(this.#source, at, part, this.#codec);
    if (read === null) return null;
    const seriesCount = Math.min(BLOCK_SERIES, ids.length - number * BLOCK_SERIES);
    const block = { table: read.plain, records: read.raw };
    return unlessMalformed(() => new BlockReader(block, seriesCount, cuts));
  }

  /** Yields the blocks with these numbers in order. It reads several at once, because each read waits for a thread. */
  async *blocks(numbers: readonly number[]): AsyncGenerator<readonly [number, BlockReader | null]> {
    for (let first = 0; first < numbers.length; first += BLOCKS_AT_ONCE) {
      const some = numbers.slice(first, first + BLOCKS_AT_ONCE);
      yield* await Promise.all(some.map(async (each) => [each, await this.block(each)] as const));
    }
  }
}

/** How many blocks are read at once. Each read occupies a thread of the pool for a fraction of a millisecond. */
const BLOCKS_AT_ONCE = 8;

async function readPart(
  source: Source,
  at: number,
  part: Part,
  { compressor, digest }: Codec,
): Promise<{ readonly plain: Uint8Array; readonly raw: Uint8Array } | null> {
  if (at < 0 || at + part.bytes > source.size) return null;
  const bytes = await source.read(at, part.bytes);
  if (bytes.length !== part.bytes || digest.crc32(bytes) !== part.crc) return null;
  const packed = bytes.subarray(0, part.packedBytes);
  // Bytes that match their checksum but do not decompress can only come from another program.
  const plain = await compressor.decompress(packed, part.plainBytes).catch(() => null);
  return plain?.length === part.plainBytes ? { plain, raw: bytes.subarray(packed.length) } : null;
}

/** Returns the result of `decode`, or null if it throws {@link MalformedPart}. */
export function unlessMalformed<Result>(decode: () => Result): Result | null {
  try {
    return decode();
  } catch (error) {
    return nullIfMalformed(error);
  }
}

function nullIfMalformed(error: unknown): null {
  if (error instanceof MalformedPart) return null;
  throw error;
}
