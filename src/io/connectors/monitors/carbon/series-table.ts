/**
 * A hash table from the bytes of a series name to the series' id, so that a reading of a known series creates no
 * string.
 *
 * The table is a bounded cache: a name that is missing from it only takes a slower path. A hit is always correct,
 * because every byte is compared. Names are not normalized, so two spellings of one name may both be here with the same
 * id.
 *
 * When the node forgets series, it may reuse their ids. The table is then cleared.
 */

import type { Cursor } from './decimal.ts';

/** A buffer, and a view of the same bytes for reading several at once. */
export interface Bytes {
  readonly bytes: Buffer;
  readonly view: DataView;
}

export function bytesOf(bytes: Buffer): Bytes {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
}

export interface SeriesTableOptions {
  /**
   * The maximum number of names. The default of two million takes about 150 MB, and is twice what a node is designed
   * for.
   */
  readonly namesMax: number;
  /** The maximum total size of the names. Without it, two million names of 4 KiB would take 8 GB. */
  readonly bytesMax: number;
}

const DEFAULTS: SeriesTableOptions = { namesMax: 2_000_000, bytesMax: 256 * 1024 * 1024 };

export class SeriesTable {
  readonly #options: SeriesTableOptions;
  /** The generation of series to which the ids belong. */
  #generation = 0;
  /** The records, back to back in order of insertion. Each has an id, the length of the name, and the name. */
  #records = bytesOf(Buffer.alloc(32 * 1024));
  #recordsEnd = 0;
  #size = 0;
  /**
   * Open addressing. Each slot has two numbers: the hash of a name, and the offset of its record plus one. 0 marks a
   * free slot.
   */
  #slots = new Int32Array(2_048);
  #slotMask = 1_023;
  /**
   * The offset of the record after the last hit. It is tried first, because senders usually send their series in the
   * same order each time.
   */
  #guess = 0;

  constructor(options: SeriesTableOptions = DEFAULTS) {
    this.#options = options;
  }

  /** The number of names. */
  get size(): number {
    return this.#size;
  }

  /** Clears the table if the generation of series has changed, because ids may have been reused. */
  renew(generation: number): void {
    if (generation === this.#generation) return;
    this.#generation = generation;
    this.clear();
  }

  clear(): void {
    this.#recordsEnd = 0;
    this.#guess = 0;
    this.#size = 0;
    this.#slots.fill(0);
  }

  /**
   * Returns the id of the name at the cursor, or -1 if it is unknown. Either way, moves the cursor to the end of the
   * name. A name ends at a blank or a control character, and the buffer must contain one.
   */
  find(text: Bytes, cursor: Cursor): number {
    const start = cursor.at;
    if (this.#guess === this.#recordsEnd) this.#guess = 0;
    const guess = this.#guess;
    const length = this.#lengthAt(guess);
    if (
      length > 0 &&
      endsAt(text.bytes, start + length) &&
      this.#isAt(guess, text, start, length)
    ) {
      cursor.at = start + length;
      this.#guess = guess + HEAD + length;
      return this.#records.view.getInt32(guess);
    }
    const hash = readName(text.bytes, cursor);
    return this.#probe(text, start, cursor.at - start, hash);
  }

  /** Adds a name that {@link find} did not know. Does nothing if the table is full. */
  add(name: Buffer, id: number): void {
    const record = this.#recordsEnd;
    const end = record + HEAD + name.length;
    if (this.#size >= this.#options.namesMax || end > this.#options.bytesMax) return;
    this.#ensureCapacity(end);
    this.#records.view.setInt32(record, id);
    this.#records.view.setInt32(record + 4, name.length);
    this.#records.bytes.set(name, record + HEAD);
    this.#recordsEnd = end;
    this.#size++;
    this.#occupy(hashOf(name), record + 1);
  }

  /** Returns the length of a record's name, or 0 if the table is empty. */
  #lengthAt(record: number): number {
    return this.#size === 0 ? 0 : this.#records.view.getInt32(record + 4);
  }

  #isAt(record: number, text: Bytes, start: number, length: number): boolean {
    return sameBytes(this.#records.view, record + HEAD, text.view, start, length);
  }

  #probe(text: Bytes, start: number, length: number, hash: number): number {
    const slots = this.#slots;
    let at = firstSlot(hash) & this.#slotMask;
    for (let probes = 0; probes < PROBES_MAX; probes++) {
      const record = (slots[2 * at + 1] as number) - 1;
      if (record < 0) return -1;
      if (
        slots[2 * at] === hash &&
        this.#lengthAt(record) === length &&
        this.#isAt(record, text, start, length)
      ) {
        this.#guess = record + HEAD + length;
        return this.#records.view.getInt32(record);
      }
      at = (at + 1) & this.#slotMask;
    }
    return -1;
  }

  /**
   * Puts a record into the first free slot. After too many collisions, which a sender could craft, the name is left
   * out.
   */
  #occupy(hash: number, recordPlusOne: number): void {
    let at = firstSlot(hash) & this.#slotMask;
    for (let probes = 0; probes < PROBES_MAX; probes++) {
      if (this.#slots[2 * at + 1] === 0) {
        this.#slots[2 * at] = hash;
        this.#slots[2 * at + 1] = recordPlusOne;
        return;
      }
      at = (at + 1) & this.#slotMask;
    }
  }

  /**
   * Doubles the arrays that are full: at most half of the slots are used, which keeps probes short.
   */
  #ensureCapacity(end: number): void {
    if (end > this.#records.bytes.length) {
      const grown = Buffer.alloc(Math.max(end, 2 * this.#records.bytes.length));
      grown.set(this.#records.bytes);
      this.#records = bytesOf(grown);
    }
    if (2 * this.#size > this.#slotMask) this.#rehash();
  }

  #rehash(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(2 * old.length);
    this.#slotMask = old.length - 1;
    for (let i = 0; i < old.length; i += 2) {
      if (old[i + 1] !== 0) this.#occupy(old[i] as number, old[i + 1] as number);
    }
  }
}

/** Bytes of a record before its name: the id and the length. */
const HEAD = 8;

/** The most slots to probe, which limits the cost of names that are crafted to collide. */
const PROBES_MAX = 64;

/** All bytes up to the blank (0x20) end a name: names have no control characters. */
const BLANK = 0x20;

/** 32-bit FNV-1a: one multiplication for each byte, in the loop that reads the bytes anyway. */
const HASH_SEED = 0x811c9dc5 | 0;
const HASH_PRIME = 0x01000193;

function endsAt(bytes: Buffer, at: number): boolean {
  return at < bytes.length && (bytes[at] as number) <= BLANK;
}

/** Moves the cursor to the end of the name and returns the name's hash. */
function readName(bytes: Buffer, cursor: Cursor): number {
  let at = cursor.at;
  let hash = HASH_SEED;
  let byte = bytes[at] as number;
  while (byte > BLANK) {
    hash = Math.imul(hash ^ byte, HASH_PRIME);
    byte = bytes[++at] as number;
  }
  cursor.at = at;
  return hash;
}

function hashOf(name: Buffer): number {
  return name.reduce((hash, byte) => Math.imul(hash ^ byte, HASH_PRIME), HASH_SEED);
}

/** Folds the high bits of the hash, which FNV mixes best, into the low bits, which select the slot. */
function firstSlot(hash: number): number {
  return hash ^ (hash >>> 15);
}

/**
 * Compares two byte ranges, eight bytes at a time as floats.
 *
 * Floats that are equal have equal bytes, except for 0 and -0, and a name has no zero byte. Floats that differ may
 * still have equal bytes (NaN), so single bytes are compared from there on.
 */
function sameBytes(
  name: DataView,
  nameAt: number,
  text: DataView,
  textAt: number,
  length: number,
): boolean {
  const last = length - 8;
  let i = 0;
  while (i <= last && name.getFloat64(nameAt + i, true) === text.getFloat64(textAt + i, true)) {
    if (i === last) return true;
    i = Math.min(i + 8, last);
  }
  for (; i < length; i++) {
    if (name.getUint8(nameAt + i) !== text.getUint8(textAt + i)) return false;
  }
  return true;
}
