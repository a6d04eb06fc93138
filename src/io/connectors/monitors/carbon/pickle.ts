/**
 * Parses the data in a Python pickle of protocol 0 to 5.
 *
 * Only the opcodes for data and for the memo are supported, so a pickle cannot import, construct or call anything. Time
 * and memory are linear in the input: nothing recurses, and a value that is referenced twice is shared. The result may
 * therefore contain cycles.
 */

import { pickledInteger, pickledNumber, quotedText, unicodeText } from './pickle-values.ts';

/**
 * A parsed value. Python's strings and bytes both become strings with one character for each byte of UTF-8. Booleans
 * become 0 and 1, and tuples become arrays. A symbol stands for None, a dictionary or a set.
 */
export type Pickled = number | string | symbol | Pickled[];

/**
 * An invalid pickle. It is not an Error, because capturing a stack trace would cost more than parsing a small frame.
 */
export interface BadPickle {
  readonly problem: string;
}

/**
 * The limit on each of: the number of sequences, the entries of the memo, the items of a list, and the items on the
 * stack. A megabyte of the shortest readings needs 260,000.
 */
const OBJECTS_MAX = 300_000;
const TOO_MANY = `makes over ${OBJECTS_MAX} values`;
const STEP_BYTES = 8_192;

const NONE = Symbol();
const DICT = Symbol();
const SET = Symbol();
const FROZEN_SET = Symbol();

/**
 * Parses a pickle, and yields after every few thousand bytes. As in Python, bytes after the end of the pickle are
 * ignored.
 */
export function* unpickle(bytes: Buffer): Generator<void, { readonly value: Pickled } | BadPickle> {
  const machine = new Machine(bytes);
  while (machine.runSome()) yield;
  return machine.result ?? { problem: 'it has no end' };
}

class Machine {
  result: { readonly value: Pickled } | BadPickle | null = null;
  readonly #bytes: Buffer;
  readonly #stack: Pickled[] = [];
  /** The height of the stack at each open MARK. */
  readonly #marks: number[] = [];
  readonly #memo = new Map<number, Pickled>();
  readonly #lists = new Set<Pickled>();
  #sequences = 0;
  #at = 0;
  #opcodeAt = 0;
  /**
   * The offset at which to yield next. After a long value, the next calls of `runSome` do nothing, so the number of
   * yields stays proportional to the bytes.
   */
  #stepEnd = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Executes the opcodes in the next {@link STEP_BYTES} bytes. Returns whether more input remains. */
  runSome(): boolean {
    this.#stepEnd += STEP_BYTES;
    const end = Math.min(this.#stepEnd, this.#bytes.length);
    while (this.result === null && this.#at < end) {
      this.#opcodeAt = this.#at;
      const opcode = this.#bytes[this.#at++] as number;
      const value = this.#scalar(opcode);
      if (value === undefined) this.#operate(opcode);
      else this.#stack.push(value);
    }
    if (this.#stack.length + this.#marks.length > OBJECTS_MAX) this.#fail(TOO_MANY);
    return this.result === null && this.#at < this.#bytes.length;
  }

  /** Reads the value of an opcode that pushes a number, a string or None. Returns undefined for any other opcode. */
  #scalar(opcode: number): Pickled | undefined {
    switch (opcode) {
      case 0x4b: // BININT1
        return this.#unsigned(1);
      case 0x4d: // BININT2
        return this.#unsigned(2);
      case 0x4a: // BININT
        return this.#unsigned(4) | 0;
      case 0x47: // BINFLOAT
        return this.#skip(8) ? this.#bytes.readDoubleBE(this.#at - 8) : NONE;
      case 0x8a: // LONG1
      case 0x8b: // LONG4
        return pickledInteger(Buffer.from(this.#counted(opcode === 0x8a ? 1 : 4), 'latin1'));
      case 0x49: // INT
      case 0x4c: // LONG
      case 0x46: // FLOAT
        return pickledNumber(this.#line(), opcode === 0x46) ?? this.#fail('has no number');
      case 0x88: // NEWTRUE
        return 1;
      case 0x89: // NEWFALSE
        return 0;
      case 0x4e: // NONE
        return NONE;
      case 0x55: // SHORT_BINSTRING
      case 0x43: // SHORT_BINBYTES
      case 0x8c: // SHORT_BINUNICODE
        return this.#counted(1);
      case 0x54: // BINSTRING
      case 0x42: // BINBYTES
      case 0x58: // BINUNICODE
        return this.#counted(4);
      case 0x8d: // BINUNICODE8
      case 0x8e: // BINBYTES8
      case 0x96: // BYTEARRAY8
        return this.#counted(8);
      case 0x53: // STRING
        return quotedText(this.#line()) ?? this.#fail('has no quoted text');
      case 0x56: // UNICODE
        return unicodeText(this.#line());
      default:
        return undefined;
    }
  }

  #operate(opcode: number): unknown {
    switch (opcode) {
      case 0x85: // TUPLE1
      case 0x86: // TUPLE2
      case 0x87: // TUPLE3
        return this.#pushSequence(this.#pop(opcode - 0x84), false);
      case 0x29: // EMPTY_TUPLE
      case 0x5d: // EMPTY_LIST
        return this.#pushSequence([], opcode === 0x5d);
      case 0x74: // TUPLE
      case 0x6c: // LIST
        return this.#pushSequence(this.#popMarked(), opcode === 0x6c);
      case 0x61: // APPEND
        return this.#append(this.#pop(1));
      case 0x65: // APPENDS
        return this.#append(this.#popMarked());
      case 0x94: // MEMOIZE
        return this.#put(this.#memo.size);
      case 0x71: // BINPUT
      case 0x72: // LONG_BINPUT
        return this.#put(this.#unsigned(opcode === 0x71 ? 1 : 4));
      case 0x70: // PUT
        return this.#put(this.#index());
      case 0x68: // BINGET
      case 0x6a: // LONG_BINGET
        return this.#get(this.#unsigned(opcode === 0x68 ? 1 : 4));
      case 0x67: // GET
        return this.#get(this.#index());
      case 0x28: // MARK
        return this.#marks.push(this.#stack.length);
      case 0x30: // POP
        return this.#height() === 0 ? this.#popMarked() : this.#stack.pop();
      case 0x31: // POP_MARK
        return this.#popMarked();
      case 0x32: // DUP
        return this.#stack.push(this.#top());
      case 0x80: // PROTO
        return this.#unsigned(1) <= 5 || this.#fail('names a protocol over 5');
      case 0x95: // FRAME
        return this.#unsigned(8) <= this.#bytes.length - this.#at || this.#fail('is cut off');
      case 0x2e: {
        // STOP
        const value = this.#top();
        return (this.result ??= { value });
      }
      default:
        return this.#operateOnOthers(opcode);
    }
  }

  /** Handles dictionaries and sets. They are valid data but never a reading, so their items are discarded. */
  #operateOnOthers(opcode: number): unknown {
    switch (opcode) {
      case 0x7d: // EMPTY_DICT
      case 0x8f: // EMPTY_SET
        return this.#stack.push(opcode === 0x7d ? DICT : SET);
      case 0x64: // DICT
      case 0x91: // FROZENSET
        this.#popMarked();
        return this.#stack.push(opcode === 0x64 ? DICT : FROZEN_SET);
      case 0x73: // SETITEM
        this.#pop(2);
        return this.#top() === DICT || this.#fail('has no dictionary');
      case 0x75: // SETITEMS
      case 0x90: // ADDITEMS
        this.#popMarked();
        return this.#top() === (opcode === 0x75 ? DICT : SET) || this.#fail('has no collection');
      default:
        return this.#fail('is not data');
    }
  }

  /** Records the first problem, which stops the machine after the current opcode. Returns a dummy value. */
  #fail(why: string): symbol {
    const opcode = this.#bytes.toString('hex', this.#opcodeAt, this.#opcodeAt + 1);
    this.result ??= { problem: `opcode 0x${opcode} at byte ${this.#opcodeAt} ${why}` };
    return NONE;
  }

  #skip(count: number): boolean {
    if (count > this.#bytes.length - this.#at) this.#fail('is cut off');
    else this.#at += count;
    return this.result === null;
  }

  /** Reads an unsigned little-endian integer of `count` bytes. */
  #unsigned(count: number): number {
    if (!this.#skip(count)) return 0;
    let value = 0;
    for (let i = 1; i <= count; i++) value = value * 256 + (this.#bytes[this.#at - i] as number);
    return value;
  }

  /** Reads a length of `lengthBytes` bytes, and then a string of that length. */
  #counted(lengthBytes: number): string {
    const length = this.#unsigned(lengthBytes);
    return this.#skip(length) ? this.#bytes.toString('latin1', this.#at - length, this.#at) : '';
  }

  #line(): string {
    const start = this.#at;
    const end = this.#bytes.indexOf(0x0a, this.#at);
    const isWhole = this.#skip(end < 0 ? Infinity : end + 1 - start);
    return isWhole ? this.#bytes.toString('latin1', start, end) : '';
  }

  #index(): number {
    const line = this.#line();
    if (!/^\d{1,15}$/.test(line)) this.#fail('has no index');
    return Number(line);
  }

  /** The number of values above the last mark. */
  #height(): number {
    return this.#stack.length - (this.#marks.at(-1) ?? 0);
  }

  #top(): Pickled {
    return this.#height() > 0 ? (this.#stack.at(-1) as Pickled) : this.#fail('lacks a value');
  }

  #pop(count: number): Pickled[] {
    if (this.#height() < count) this.#fail('lacks a value');
    return this.#stack.splice(-count);
  }

  #popMarked(): Pickled[] {
    const mark = this.#marks.pop();
    if (mark === undefined) this.#fail('lacks a mark');
    return this.#stack.splice(mark ?? 0);
  }

  #pushSequence(items: Pickled[], isList: boolean): void {
    if (++this.#sequences > OBJECTS_MAX) this.#fail(TOO_MANY);
    if (isList) this.#lists.add(items);
    this.#stack.push(items);
  }

  #append(items: readonly Pickled[]): void {
    const list = this.#top();
    if (!Array.isArray(list) || !this.#lists.has(list)) return void this.#fail('has no list');
    for (const item of items) list.push(item);
    if (list.length > OBJECTS_MAX) this.#fail(TOO_MANY);
  }

  #put(index: number): void {
    this.#memo.set(index, this.#top());
    if (this.#memo.size > OBJECTS_MAX) this.#fail(TOO_MANY);
  }

  #get(index: number): void {
    this.#stack.push(this.#memo.get(index) ?? this.#fail('names nothing in the memo'));
  }
}
