/**
 * The file format of a rollup, which holds the per-minute aggregates of all series in one closed segment of the log.
 *
 * One series can be read without reading the whole file. Each part has a digest, so damaged bytes are never mistaken
 * for readings. A rollup holds nothing that the log does not, so a damaged rollup is simply rebuilt.
 */

import { brotliCompressor } from '../../storage/disk/compressor.ts';
import { nodeDigest } from '../../storage/disk/digest.ts';
import type { MinuteColumns, Minutes } from './columns.ts';

/** The number of series ids that are compressed and read together as one block. */
const SERIES_PER_BLOCK = 1_024;
const MAGIC = 'TOCROLL1';
const HEAD_BYTES = MAGIC.length + 4;
const DIGEST_BYTES = 32;
/** A block that claims a larger unpacked size counts as damaged. A whole segment has only 16 MiB. */
const BLOCK_BYTES_MAX = 256 * 1024 * 1024;

/** The content of a segment's rollup. */
export interface SegmentMinutes {
  /** The times of the segment's first and last entry, as epoch milliseconds. */
  readonly fromAt: number;
  readonly toAt: number;
  /** The readings that came with the id of their series, keyed by that id. */
  readonly known: MinuteColumns;
  /** The readings that came with the name of their series, keyed by the position of the name in `names`. */
  readonly named: MinuteColumns;
  readonly names: readonly string[];
}

interface Directory {
  readonly fromAt: number;
  readonly toAt: number;
  /**
   * The location of each block. The keys are `0`, `1`, … for `known`; `n0`, `n1`, … for `named`; and `names` for the
   * list of names.
   */
  readonly blocks: Readonly<Record<string, BlockLocation>>;
}

type BlockLocation = readonly [offset: number, length: number, unpacked: number, digest: string];

export async function encodeRollup(segment: SegmentMinutes): Promise<Uint8Array> {
  const { fromAt, known, named, names, toAt } = segment;
  const blocks: Record<string, BlockLocation> = {};
  const parts: Uint8Array[] = [];
  let offset = 0;
  const put = async (name: string, bytes: Uint8Array): Promise<void> => {
    const packed = await brotliCompressor.compress(bytes);
    blocks[name] = [offset, packed.length, bytes.length, hex(nodeDigest.sha256(packed))];
    offset += packed.length;
    parts.push(packed);
  };
  for (const [letter, columns] of [
    ['', known],
    ['n', named],
  ] as const) {
    for (const [number, series] of blocksOf(columns)) {
      await put(`${letter}${number}`, encodeBlock(series));
    }
  }
  if (names.length > 0) await put('names', Buffer.from(JSON.stringify(names)));
  const directory = Buffer.from(JSON.stringify({ fromAt, toAt, blocks } satisfies Directory));
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(MAGIC);
  head.writeUInt32LE(directory.length, MAGIC.length);
  return Buffer.concat([head, directory, nodeDigest.sha256(directory), ...parts]);
}

type Series = readonly [id: number, minutes: Minutes];

function* blocksOf(columns: MinuteColumns): Generator<readonly [number: number, series: Series[]]> {
  let block: Series[] = [];
  let number = 0;
  for (const series of columns.series()) {
    const own = Math.floor(series[0] / SERIES_PER_BLOCK);
    if (own !== number && block.length > 0) {
      yield [number, block];
      block = [];
    }
    number = own;
    block.push(series);
  }
  if (block.length > 0) yield [number, block];
}

/**
 * Encodes a block: the number of series, then each series' id and number of minutes, then the four columns one after
 * another.
 */
function encodeBlock(series: readonly Series[]): Uint8Array {
  const heads = Int32Array.from([
    series.length,
    ...series.flatMap(([id, { minute }]) => [id, minute.length]),
  ]);
  const columns = (['minute', 'min', 'max', 'last'] as const).flatMap((name) =>
    series.map(([, minutes]) => bytesOf(minutes[name])),
  );
  return Buffer.concat([bytesOf(heads), ...columns]);
}

function bytesOf({ buffer, byteLength, byteOffset }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

/** Reads `length` bytes at `offset`, or fewer if the file ends earlier. */
export type ReadBytes = (offset: number, length: number) => Promise<Uint8Array>;

/** Reads parts of a rollup file on demand. Each method returns null if the bytes that it needs are damaged. */
export class Rollup {
  readonly fromAt: number;
  readonly toAt: number;
  readonly #read: ReadBytes;
  readonly #blocks: Directory['blocks'];
  readonly #begin: number;

  private constructor(read: ReadBytes, { blocks, fromAt, toAt }: Directory, begin: number) {
    this.#read = read;
    this.#blocks = blocks;
    this.#begin = begin;
    this.fromAt = fromAt;
    this.toAt = toAt;
  }

  static async open(read: ReadBytes): Promise<Rollup | null> {
    const head = Buffer.from(await read(0, HEAD_BYTES));
    if (head.length < HEAD_BYTES || head.toString('latin1', 0, MAGIC.length) !== MAGIC) return null;
    const length = head.readUInt32LE(MAGIC.length);
    const bytes = Buffer.from(await read(HEAD_BYTES, length + DIGEST_BYTES));
    const directory = bytes.subarray(0, length);
    if (!bytes.subarray(length).equals(nodeDigest.sha256(directory))) return null;
    const begin = HEAD_BYTES + length + DIGEST_BYTES;
    return new Rollup(read, JSON.parse(directory.toString()) as Directory, begin);
  }

  /**
   * Returns the minutes of a series, whether its readings came with its id or with its name. Returns null if a block is
   * damaged.
   */
  async minutes(id: number, name: string): Promise<readonly Minutes[] | null> {
    const known = await this.#series('', id);
    const names = await this.#block('names');
    if (known === null || names === null) return null;
    const position = names.length === 0 ? -1 : namesIn(names).indexOf(name);
    const named = await this.#series('n', position);
    return named === null ? null : [...named, ...known];
  }

  async #series(letter: string, id: number): Promise<readonly Minutes[] | null> {
    if (id < 0) return [];
    const bytes = await this.#block(`${letter}${Math.floor(id / SERIES_PER_BLOCK)}`);
    if (bytes === null) return null;
    const found = bytes.length === 0 ? null : seriesIn(bytes, id);
    return found === null ? [] : [found];
  }

  /** Returns the unpacked block: empty if there is no block of that name, null if the block is damaged. */
  async #block(name: string): Promise<Uint8Array | null> {
    const location = this.#blocks[name];
    if (location === undefined) return new Uint8Array(0);
    const [offset, length, unpacked, digest] = location;
    const packed = await this.#read(this.#begin + offset, length);
    if (hex(nodeDigest.sha256(packed)) !== digest || unpacked > BLOCK_BYTES_MAX) return null;
    return brotliCompressor.decompress(packed, unpacked);
  }
}

function namesIn(bytes: Uint8Array): readonly string[] {
  return JSON.parse(Buffer.from(bytes).toString()) as readonly string[];
}

function seriesIn(bytes: Uint8Array, wanted: number): Minutes | null {
  // Copy the bytes, because typed arrays need an aligned start. `Buffer.slice` would return a view and not a copy.
  const { buffer } = new Uint8Array(bytes);
  const count = new Int32Array(buffer, 0, 1)[0] as number;
  const heads = new Int32Array(buffer, 4, 2 * count);
  let [before, own, all] = [-1, 0, 0];
  for (let i = 0; i < count; i++) {
    const rows = heads[2 * i + 1] as number;
    if (heads[2 * i] === wanted) [before, own] = [all, rows];
    all += rows;
  }
  if (before < 0) return null;
  const begin = 4 * (1 + 2 * count);
  const numbers = (column: number): Float64Array => {
    const at = begin + 4 * all + 8 * (column * all + before);
    return new Float64Array(buffer.slice(at, at + 8 * own));
  };
  const minute = new Uint32Array(buffer.slice(begin + 4 * before, begin + 4 * (before + own)));
  return { minute, min: numbers(0), max: numbers(1), last: numbers(2) };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
