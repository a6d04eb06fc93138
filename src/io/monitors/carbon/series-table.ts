/**
 * The ids of known series by the bytes of their names, so that a reading of a known series does not
 * create a string.
 *
 * Promise: a result is correct (every byte is compared) and memory is bounded; a name that is
 * missing here is only slower. It does not parse lines or tags: two spellings of one name may both
 * be here with the same id. When series were forgotten, their ids may belong to others: then each
 * name is looked up once more.
 */

import type { Cursor } from './decimal.ts';

/** Bytes, and the same bytes as a view that reads four of them at once. */
export interface Bytes {
  readonly bytes: Buffer;
  readonly view: DataView;
}

export function bytesOf(bytes: Buffer): Bytes {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
}

export interface SeriesTableOptions {
  /**
   * The most names. Two million take about 150 MB, and are twice the number that a node is designed
   * for.
   */
  readonly namesMax: number;
  /** The most bytes of names, so that two million names of 4 KiB cannot take 8 GB. */
  readonly bytesMax: number;
}

const DEFAULTS: SeriesTableOptions = { namesMax: 2_000_000, bytesMax: 256 * 1024 * 1024 };

export class SeriesTable {
  readonly #options: SeriesTableOptions;
  /** The generation of series to which the ids belong. */
  #generation = 0;
  /** Records of id, length and name, consecutively in order of insertion. */
  #records = bytesOf(Buffer.alloc(32 * 1024));
  #recordsEnd = 0;
  #size = 0;
  /** Open addressing: the hash of a name, and the position of its record plus one; 0 is free. */
  #slots = new Int32Array(2_048);
  #slotMask = 1_023;
  /**
   * The record after the one found last, which is checked first, because senders usually repeat
   * their order.
   */
  #guess = 0;

  constructor(options: SeriesTableOptions = DEFAULTS) {
    this.#options = options;
  }

  /** The number of names. */
  get size(): number {
    return this.#size;
  }

  /** Forgets all ids if they belong to another generation of series. */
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
   * The id of the name at the cursor, or -1; either way the cursor moves to the name's end. A
   * name ends before the first byte that is a blank or a control character; there must be one.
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

  /** Remembers a name that {@link find} did not know. Does nothing when the table is full. */
  add(name: Buffer, id: number): void {
    const record = this.#recordsEnd;
    const end = record + HEAD + name.length;
    if (this.#size >= this.#options.namesMax || end > this.#options.bytesMax) return;
    this.#makeRoom(end);
    this.#records.view.setInt32(record, id);
    this.#records.view.setInt32(record + 4, name.length);
    this.#records.bytes.set(name, record + HEAD);
    this.#recordsEnd = end;
    this.#size++;
    this.#occupy(hashOf(name), record + 1);
  }

  /** The length of a record's name; 0 where there is no record. */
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
   * Puts a record in the first free slot. Names with too many hash collisions, which a sender may
   * craft, are left out.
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
  #makeRoom(end: number): void {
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

/** FNV mixes its high bits best, so they are combined with the low ones that select the slot. */
function firstSlot(hash: number): number {
  return hash ^ (hash >>> 15);
}

/**
 * Compares eight bytes at a time as floats. Only zeros are equal floats with different bytes, and a name has no zero byte.
 * NaN differs from itself, so single bytes decide where floats differ.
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
