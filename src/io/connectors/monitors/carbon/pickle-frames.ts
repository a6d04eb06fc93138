/**
 * Parses carbon's pickle protocol from the bytes of one sender. Each frame is a 4-byte length and a pickled list of
 * `(name, (time, value))`. Each item is converted to a line for {@link CarbonLines}, so both protocols follow the same
 * rules.
 *
 * The readings do not depend on how the bytes are split into chunks. An invalid frame or item does not affect the
 * others. Each call returns quickly, and the memory of all senders together is bounded.
 */

import { CARBON } from '#commands/input/observe.ts';
import type { DropReason, IngestCounters } from '../ingest-counters.ts';
import { LINE_BYTES_MAX, type CarbonLines } from './carbon-lines.ts';
import { unpickle, type Pickled } from './pickle.ts';

/** The maximum size of a frame, as in carbon. A larger frame closes the connection. */
export const FRAME_BYTES_MAX = 1024 * 1024;
/**
 * The maximum size of the lines that one frame expands to. Through pickle's memo, a frame can repeat a long name with
 * two bytes.
 */
const FRAME_LINES_BYTES_MAX = 32 * FRAME_BYTES_MAX;
/** The maximum size of the partly received frames of all senders together. Beyond it, the oldest frame is dropped. */
const UNFINISHED_BYTES_MAX = 32 * FRAME_BYTES_MAX;

const HEAD_BYTES = 4;
const STEP_BYTES = 8_192;
/** The estimated length of a line without its name: the time, the value and the blanks. */
const ITEM_BYTES = 32;
/** The cost of the work between two yields, in slow lines. See {@link CarbonLines.read}. */
const STEP_COST = 32;

/** The state that all pickle senders share. Only {@link PickleFrames} uses its fields. */
export class PickleWork {
  /**
   * The frame that is being decoded. Only one is decoded at a time, because its values take many times its size in
   * memory. Any sender's `read` continues this job.
   */
  job: { readonly owner: PickleFrames; readonly steps: Iterator<number, number> } | null = null;
  /** The senders that hold a partly received frame, oldest first. `bytes` is the total size of their buffers. */
  readonly unfinished = new Set<PickleFrames>();
  bytes = 0;
}

export interface PickleFramesModules {
  readonly work: PickleWork;
  readonly lines: Pick<CarbonLines, 'read' | 'readSpacedName' | 'redact'>;
  readonly ingestCounters: IngestCounters;
  /** The IP address of the sender. */
  readonly host: string | undefined;
  readonly close: () => void;
}

const EMPTY = Buffer.alloc(0);

export class PickleFrames {
  readonly #modules: PickleFramesModules;
  /** The offset in the current chunk up to which it has been read. */
  #at = 0;
  #isUnfinished = false;
  #isClosed = false;
  /** How many bytes of the frame's length header have been read, and the length that they encode. */
  #headBytes = 0;
  #length = 0;
  /**
   * How many bytes of the frame's body have been read. `#body` holds them, or is null if the frame is being discarded.
   */
  #bodyBytes = 0;
  #body: Buffer | null = EMPTY;

  constructor(modules: PickleFramesModules) {
    this.#modules = modules;
  }

  /** Whether {@link read} must be called again with the same chunk. */
  get isUnfinished(): boolean {
    return this.#isUnfinished;
  }

  /** Does a bounded amount of work on `chunk`. Returns the cost of that work as a number of slow lines. */
  read(chunk: Buffer): number {
    const { work } = this.#modules;
    let cost = 0;
    while (cost < STEP_COST && this.#hasWork(chunk)) {
      if (work.job === null) {
        this.#take(chunk);
        continue;
      }
      const step = work.job.steps.next();
      if (step.done === true) work.job = null;
      cost += step.value + (step.done === true ? 0 : STEP_COST);
    }
    this.#isUnfinished = this.#hasWork(chunk);
    if (!this.#isUnfinished) this.#at = 0;
    return cost;
  }

  /** Call it when the stream has ended. A partly received frame is dropped. */
  end(): void {
    if (this.#headBytes > 0 && this.#body !== null) {
      this.#drop('bad-pickle', 'the connection ended within a frame');
    }
    this.#release();
  }

  #hasWork(chunk: Buffer): boolean {
    return this.#modules.work.job?.owner === this || (this.#at < chunk.length && !this.#isClosed);
  }

  /** Consumes `chunk` up to the end of the current frame. A complete frame becomes the shared decoding job. */
  #take(chunk: Buffer): void {
    for (; this.#headBytes < HEAD_BYTES; this.#headBytes++) {
      if (this.#at === chunk.length) return;
      this.#length = this.#length * 256 + (chunk[this.#at++] as number);
    }
    if (this.#length > FRAME_BYTES_MAX) return this.#refuseLength();
    const part = chunk.subarray(this.#at, this.#at + this.#length - this.#bodyBytes);
    this.#at += part.length;
    const isWhole = part.length === this.#length;
    if (!isWhole) this.#keep(part);
    this.#bodyBytes += part.length;
    if (this.#bodyBytes < this.#length) return;
    const frame = isWhole ? part : this.#body;
    if (frame !== null) this.#modules.work.job = { owner: this, steps: this.#readFrame(frame) };
    this.#release();
    [this.#headBytes, this.#length, this.#bodyBytes, this.#body] = [0, 0, 0, EMPTY];
  }

  #refuseLength(): void {
    const sample = `a frame of ${this.#length} bytes, over ${FRAME_BYTES_MAX}: is the sender set to pickle?`;
    this.#drop('bad-pickle', sample);
    this.#isClosed = true;
    this.#body = null;
    this.#modules.close();
  }

  /** Appends to the frame's buffer. The buffer grows as bytes arrive, so a length header alone reserves no memory. */
  #keep(part: Buffer): void {
    const { work } = this.#modules;
    if (this.#body === null || part.length === 0) return;
    const needed = this.#bodyBytes + part.length;
    if (needed > this.#body.length) {
      const larger = Buffer.allocUnsafeSlow(Math.min(this.#length, 4 * needed));
      this.#body.copy(larger);
      work.bytes += larger.length - this.#body.length;
      work.unfinished.add(this);
      this.#body = larger;
    }
    part.copy(this.#body, this.#bodyBytes);
    for (const oldest of work.unfinished) {
      if (work.bytes <= UNFINISHED_BYTES_MAX) break;
      oldest.#drop('queue-full', 'a frame, because too many unfinished ones wait');
      oldest.#release();
    }
  }

  #release(): void {
    const { work } = this.#modules;
    if (work.unfinished.delete(this)) work.bytes -= this.#body?.length ?? 0;
    this.#body = null;
  }

  /** Decodes a frame and passes its items on as lines. Each yielded value, and the result, is a cost in slow lines. */
  *#readFrame(frame: Buffer): Generator<number, number> {
    const parser = unpickle(frame);
    let parsed = parser.next();
    for (; parsed.done !== true; parsed = parser.next()) yield 0;
    if ('problem' in parsed.value) return this.#drop('bad-pickle', parsed.value.problem);
    const items = parsed.value.value;
    if (!Array.isArray(items)) return this.#drop('bad-pickle', 'the frame is not a list');
    if (
      items.reduce<number>((sum, item) => sum + lineBytesOf(readingOf(item)), 0) >
      FRAME_LINES_BYTES_MAX
    ) {
      return this.#drop('bad-pickle', `its items have over ${FRAME_LINES_BYTES_MAX} bytes`);
    }
    const { lines } = this.#modules;
    let text = '';
    let bytes = 0;
    let slow = 0;
    const readText = (): void => {
      if (text !== '') slow += lines.read(Buffer.from(text, 'latin1'));
      text = '';
    };
    for (const item of items) {
      const reading = readingOf(item);
      const line = this.#lineOf(reading);
      if (line !== '' && reading?.name.includes(' ') === true) {
        readText();
        slow += lines.readSpacedName(Buffer.from(line, 'latin1'), reading.name.length);
      } else {
        text += line;
      }
      bytes += lineBytesOf(reading);
      if (bytes < STEP_BYTES) continue;
      readText();
      yield slow;
      [bytes, slow] = [0, 0];
    }
    readText();
    // Also charge for the lines since the last yield, because even a short frame can expand to many long lines.
    return slow + Math.floor((STEP_COST * bytes) / STEP_BYTES);
  }

  /**
   * Returns the plaintext line for an item. If no line can represent the item, counts it as dropped and returns the
   * empty string.
   */
  #lineOf(reading: Reading | null): string {
    if (reading === null) {
      this.#drop('bad-point', 'an item of a frame is not (name, (time, value))');
    } else if (lineBytesOf(reading) > LINE_BYTES_MAX + ITEM_BYTES) {
      this.#drop('too-long', reading.name);
    } else if (!NAME.test(reading.name)) {
      this.#drop('bad-name', reading.name);
    } else {
      const time = fieldOf(reading.time);
      const value = fieldOf(reading.value);
      if (time !== null && value !== null) return `${reading.name} ${value} ${time}\n`;
      this.#drop('bad-point', `${reading.name}: its time or value is not a number`);
    }
    return '';
  }

  /**
   * Counts one dropped reading, and returns its cost. A dropped frame also counts as one, because its number of items
   * is unknown.
   */
  #drop(reason: DropReason, sample: string): number {
    const { host, ingestCounters, lines } = this.#modules;
    ingestCounters.receive(1);
    ingestCounters.drop(reason, CARBON, 1, () => lines.redact(sample), host);
    return 1;
  }
}

interface Reading {
  readonly name: string;
  readonly time: Pickled | undefined;
  readonly value: Pickled | undefined;
}

function readingOf(item: Pickled): Reading | null {
  if (!Array.isArray(item) || item.length !== 2) return null;
  const [name, point] = item;
  if (typeof name !== 'string' || !Array.isArray(point) || point.length !== 2) return null;
  return { name, time: point[0], value: point[1] };
}

/** Estimates the length of the line for a reading. */
function lineBytesOf(reading: Reading | null): number {
  if (reading === null) return ITEM_BYTES;
  return ITEM_BYTES + reading.name.length + lengthOf(reading.time) + lengthOf(reading.value);
}

function lengthOf(value: Pickled | undefined): number {
  return typeof value === 'string' ? value.length : 0;
}

/**
 * A valid pickled name has no control character, and is not only spaces. It may contain spaces, because carbon keeps
 * them.
 */
const NAME = /^ *[!-\xff][ -\xff]*$/;

/** A valid time or value has no blank and no newline. */
const FIELD = /^[!-\xff]+$/;

/**
 * Returns a time or a value as a field of a line, or null if that is not possible. A string is trimmed, because Python
 * allows blanks around a number.
 */
function fieldOf(value: Pickled | undefined): string | null {
  if (typeof value === 'number') return String(value);
  const text = typeof value === 'string' ? value.trim() : '';
  return FIELD.test(text) ? text : null;
}
