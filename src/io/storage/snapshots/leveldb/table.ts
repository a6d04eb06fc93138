/**
 * Reads one LevelDB table (doc/table_format.md), block by block. A block is used only if its checksum is correct. Any
 * fault throws {@link LevelDamage} with the offset.
 */

import type { FileHandle } from 'node:fs/promises';
import { Cursor, MalformedBytes, hasChecksum, keyText, LevelDamage } from './bytes.ts';
import { unpackSnappy } from './snappy.ts';
import { TRAILER_BYTES } from './version.ts';

/** One version of a key. A higher `sequence` is newer. */
export interface Entry {
  readonly key: string;
  readonly sequence: number;
  /** Null when the key was deleted. */
  readonly value: Buffer | null;
}

/** The keys between `gt` and `lt`, excluding both. */
export interface KeyRange {
  readonly gt: string;
  readonly lt: string;
}

/** The size limit of the block cache, in uncompressed bytes. */
const KEPT_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Caches the most recently read blocks of all tables of a database. Chunks are not requested in key order, and a small
 * chunk may share its block with a chunk of several megabytes. Without the cache, that block would be read again for
 * each neighbour.
 */
export class BlockCache {
  /** The most recently used block is last. */
  readonly #blocks = new Map<string, Block>();
  #bytes = 0;

  get(cacheKey: string): Block | undefined {
    const block = this.#blocks.get(cacheKey);
    if (block === undefined) return undefined;
    this.#blocks.delete(cacheKey);
    this.#blocks.set(cacheKey, block);
    return block;
  }

  keep(cacheKey: string, block: Block): void {
    if (this.#blocks.has(cacheKey)) return;
    this.#blocks.set(cacheKey, block);
    this.#bytes += block.bytes;
    for (const [oldest, { bytes }] of this.#blocks) {
      if (this.#bytes <= KEPT_BYTES_MAX) return;
      this.#blocks.delete(oldest);
      this.#bytes -= bytes;
    }
  }
}

interface Block {
  readonly entries: readonly Entry[];
  /** The uncompressed size. */
  readonly bytes: number;
}

export class Table {
  readonly file: string;
  readonly #handle: FileHandle;
  readonly #size: number;
  readonly #kept: BlockCache;
  #index: Promise<readonly BlockHandle[]> | null = null;

  constructor(
    {
      file,
      handle,
      size,
    }: { readonly file: string; readonly handle: FileHandle; readonly size: number },
    kept: BlockCache,
  ) {
    this.file = file;
    this.#handle = handle;
    this.#size = size;
    this.#kept = kept;
  }

  /** Returns the newest entry for `key` in this table, or null if there is none. */
  async get(key: string): Promise<Entry | null> {
    const blocks = await this.#blocks();
    let low = 0;
    let high = blocks.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((blocks[middle] as BlockHandle).last < key) low = middle + 1;
      else high = middle;
    }
    const block = blocks[low];
    if (block === undefined) return null;
    return (await this.#entries(block)).find((entry) => entry.key === key) ?? null;
  }

  /** Yields all entries in a range of keys. For a damaged block it yields the error instead. */
  async *scan({ gt, lt }: KeyRange): AsyncGenerator<Entry | LevelDamage> {
    let isBehind = false;
    for (const block of await this.#blocks()) {
      if (block.last <= gt) continue;
      if (isBehind) return;
      isBehind = block.last >= lt;
      try {
        yield* (await this.#entries(block)).filter(({ key }) => key > gt && key < lt);
      } catch (error) {
        if (!(error instanceof LevelDamage)) throw error;
        yield error;
      }
    }
  }

  /** The size of the file in bytes. */
  get size(): number {
    return this.#size;
  }

  /**
   * Throws {@link LevelDamage} unless the index and the filter are intact. With `everything`, it also checks all data
   * blocks.
   */
  async check(depth: 'index' | 'everything'): Promise<void> {
    const blocks = await this.#blocks();
    // We never use the filter, but LevelDB does. With a damaged filter it would report existing keys as missing.
    for (const { at, size } of await this.#readIndex('filters')) await this.#block(at, size);
    if (depth === 'index') return;
    const bytes = await this.#read(0, this.#size);
    for (const { at, size } of blocks) {
      const end = at + size + BLOCK_TRAILER_BYTES;
      if (end > bytes.length) throw new LevelDamage(this.file, 'block lies outside the file', at);
      this.#requireChecksum(bytes.subarray(at, end), at);
    }
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  /** Returns the index, which is read only once. A failure is cached too. */
  #blocks(): Promise<readonly BlockHandle[]> {
    return (this.#index ??= this.#readIndex('data'));
  }

  async #readIndex(of: 'data' | 'filters'): Promise<readonly BlockHandle[]> {
    if (this.#size < FOOTER_BYTES) throw new LevelDamage(this.file, 'missing footer');
    const at = this.#size - FOOTER_BYTES;
    const footer = await this.#read(at, FOOTER_BYTES);
    if (footer.readBigUInt64LE(FOOTER_BYTES - 8) !== MAGIC) {
      throw new LevelDamage(this.file, 'missing footer', at);
    }
    const index = this.#parsed(at, () => {
      const cursor = new Cursor(footer);
      const filters = { at: cursor.varint(), size: cursor.varint() };
      return of === 'filters' ? filters : { at: cursor.varint(), size: cursor.varint() };
    });
    const block = await this.#block(index.at, index.size);
    return this.#parsed(index.at, () =>
      entriesIn(block).map(({ internal, value }) => {
        const cursor = new Cursor(value);
        const last = keyText(internal.subarray(0, -TRAILER_BYTES));
        return { last, at: cursor.varint(), size: cursor.varint() };
      }),
    );
  }

  async #entries({ at, size }: BlockHandle): Promise<readonly Entry[]> {
    const cacheKey = `${this.file} ${at}`;
    const kept = this.#kept.get(cacheKey);
    if (kept !== undefined) return kept.entries;
    const block = await this.#block(at, size);
    const entries = this.#parsed(at, () => entriesIn(block).map(entryOf));
    this.#kept.keep(cacheKey, { entries, bytes: block.length });
    return entries;
  }

  /** Reads a block, verifies its checksum, and decompresses it. */
  async #block(at: number, size: number): Promise<Buffer> {
    if (size > BLOCK_BYTES_MAX || at + size + BLOCK_TRAILER_BYTES > this.#size) {
      throw new LevelDamage(this.file, 'block lies outside the file', at);
    }
    const bytes = await this.#read(at, size + BLOCK_TRAILER_BYTES);
    this.#requireChecksum(bytes, at);
    const packed = bytes.subarray(0, size);
    const type = bytes[size];
    if (type === 0) return packed;
    if (type !== 1) throw new LevelDamage(this.file, `unknown block compression type ${type}`, at);
    return this.#parsed(at, () => unpackSnappy(packed, BLOCK_BYTES_MAX));
  }

  /** `bytes` are a block with its trailer. */
  #requireChecksum(bytes: Buffer, at: number): void {
    if (hasChecksum(bytes.subarray(0, -4), bytes.readUInt32LE(bytes.length - 4))) return;
    throw new LevelDamage(this.file, 'block checksum mismatch', at);
  }

  async #read(at: number, length: number): Promise<Buffer> {
    const bytes = Buffer.alloc(length);
    let done = 0;
    while (done < length) {
      const { bytesRead } = await this.#handle
        .read(bytes, done, length - done, at + done)
        .catch((error: Error) => {
          throw new LevelDamage(this.file, error.message, at);
        });
      if (bytesRead === 0) throw new LevelDamage(this.file, 'file is truncated', at);
      done += bytesRead;
    }
    return bytes;
  }

  #parsed<T>(at: number, parse: () => T): T {
    try {
      return parse();
    } catch (error) {
      if (error instanceof MalformedBytes) throw new LevelDamage(this.file, error.message, at);
      throw error;
    }
  }
}

interface BlockHandle {
  /** An upper bound for the keys in this block, and a lower bound for the keys in the next block. */
  readonly last: string;
  readonly at: number;
  readonly size: number;
}

const FOOTER_BYTES = 48;
const MAGIC = 0xdb4775248b80fb57n;

/** Each block is followed by its compression type and a checksum. */
const BLOCK_TRAILER_BYTES = 5;

/**
 * The largest block that is read. A block holds at least one whole value, and none of our values comes near this size.
 */
const BLOCK_BYTES_MAX = 256 * 1024 * 1024;

interface BlockEntry {
  readonly internal: Buffer;
  readonly value: Buffer;
}

/**
 * Parses the entries of a block. Each key shares a prefix with the previous key. A sequential read does not need the
 * restart points.
 */
function entriesIn(block: Buffer): BlockEntry[] {
  if (block.length < 4) throw new MalformedBytes('block too short');
  const end = block.length - 4 - 4 * block.readUInt32LE(block.length - 4);
  if (end < 0) throw new MalformedBytes('block too short');
  const cursor = new Cursor(block.subarray(0, end));
  const entries: BlockEntry[] = [];
  let before: Buffer = Buffer.alloc(0);
  while (!cursor.isAtEnd) {
    const shared = cursor.varint();
    const own = cursor.varint();
    const length = cursor.varint();
    if (shared > before.length) throw new MalformedBytes('invalid shared key prefix');
    const rest = cursor.take(own);
    // A key without a shared prefix is not copied. All keys of an index block are of this kind.
    const internal = shared === 0 ? rest : Buffer.concat([before.subarray(0, shared), rest]);
    if (internal.length < TRAILER_BYTES) throw new MalformedBytes('key too short');
    entries.push({ internal, value: cursor.take(length) });
    before = internal;
  }
  return entries;
}

function entryOf({ internal, value }: BlockEntry): Entry {
  const at = internal.length - TRAILER_BYTES;
  // The lowest of the eight trailer bytes is the type: 1 for a value, 0 for a deletion.
  const sequence = internal.readUIntLE(at + 1, 6) + (internal[at + 7] as number) * 2 ** 48;
  const isDeleted = internal[at] === 0;
  return { key: keyText(internal.subarray(0, at)), sequence, value: isDeleted ? null : value };
}
