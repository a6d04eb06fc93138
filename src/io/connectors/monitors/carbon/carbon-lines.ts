/**
 * Parses carbon's plaintext protocol, `name value [time]\n`, from the bytes of one sender.
 *
 * The readings do not depend on how the bytes are split into chunks. At most one line is buffered, and an invalid line
 * does not affect other lines. No string is created for the name of a known series; see {@link SeriesTable}. A reading
 * keeps its own timestamp, and is dropped if it arrives too late (docs/internals/adr/0014).
 */

import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { normalSeriesName } from '#base/lib/text/series-name.ts';
import { lateBeforeSeconds, NOW_SECONDS, pointSeconds } from '#base/lib/time/point-time.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Shard } from '#commands/config/config.ts';
import { CARBON } from '#commands/input/observe.ts';
import { foreignText, owns } from '#state/match/ownership.ts';
import type { DropReason, IngestCounters } from '../ingest-counters.ts';
import type { ReadingBatch } from '../reading-batch.ts';
import { readDecimal, type Cursor } from './decimal.ts';
import type { PrefixCutter } from './metric-prefix.ts';
import { bytesOf, type Bytes, type SeriesTable } from './series-table.ts';

/**
 * The maximum length of a line without its newline. It is twice the longest name, and far above what collectors send.
 */
export const LINE_BYTES_MAX = 8 * 1024;

export interface CarbonLinesModules {
  readonly table: SeriesTable;
  readonly batch: ReadingBatch;
  readonly ingestCounters: IngestCounters;
  readonly clock: Pick<Clock, 'now'>;
  readonly prefix?: PrefixCutter;
  readonly shard?: () => Shard | undefined;
}

export interface CarbonLinesOptions {
  /** A reading whose timestamp is older than this is dropped as late. 0 means no limit. */
  readonly lateAfterMs: number;
  /** The IP address of the sender of a stream, for log lines. */
  readonly host?: string | undefined;
}

export class CarbonLines {
  readonly #lateAfterMs: number;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #table: SeriesTable;
  readonly #batch: ReadingBatch;
  readonly #ingestCounters: IngestCounters;
  readonly #prefix: PrefixCutter | undefined;
  readonly #shard: CarbonLinesModules['shard'];
  readonly #cursor: Cursor = { at: 0 };
  /** Buffers a line that is split across chunks. The extra byte is for the newline. */
  readonly #pending = bytesOf(Buffer.alloc(LINE_BYTES_MAX + 1));
  #pendingLength = 0;
  /** True while the rest of an overlong line is being discarded. */
  #skipping = false;
  /** Whether the stream has had a newline. See {@link end}. */
  #hasNewline = false;
  /** The number of slow lines in the current chunk. See {@link read}. */
  #slow = 0;
  /** Readings from before this time, in epoch seconds, are late. It is updated for each chunk. */
  #lateBefore = -Infinity;
  /** The IP address of the sender of the current chunk. */
  #host: string | undefined;

  constructor({ host, lateAfterMs }: CarbonLinesOptions, modules: CarbonLinesModules) {
    this.#host = host;
    this.#lateAfterMs = lateAfterMs;
    this.#clock = modules.clock;
    this.#table = modules.table;
    this.#prefix = modules.prefix;
    this.#shard = modules.shard;
    this.#batch = modules.batch;
    this.#ingestCounters = modules.ingestCounters;
  }

  /**
   * Parses the next chunk of a stream. Returns the number of slow lines in it, from which the caller estimates the work
   * done. A line is slow if it is invalid, or if its series has no id in the table yet.
   */
  read(chunk: Buffer): number {
    this.#begin();
    const first = this.#pendingLength > 0 || this.#skipping ? this.#finishLine(chunk) : 0;
    const afterLast = chunk.lastIndexOf(NEWLINE) + 1;
    if (afterLast > 0) this.#hasNewline = true;
    if (first < afterLast) this.#readLines(bytesOf(chunk), first, afterLast);
    this.#keep(chunk.subarray(Math.max(first, afterLast)));
    return this.#slow;
  }

  /** Like {@link read}, but for a datagram. A datagram is complete, so its last line needs no newline. */
  readDatagram(datagram: Buffer, host?: string): number {
    this.#host = host;
    return this.read(datagram) + this.read(LINE_END);
  }

  /**
   * Like {@link read}, but for one whole line whose name contains spaces and ends at `nameEnd`. Only a pickle frame can
   * carry such a name.
   */
  readSpacedName(line: Buffer, nameEnd: number): number {
    this.#begin();
    const cursor = this.#cursor;
    cursor.at = nameEnd + 1;
    const value = readDecimal(line, cursor);
    const seconds = readTime(line, cursor);
    if (!(seconds >= 0) || line[cursor.at] !== NEWLINE || !Number.isFinite(value)) {
      const hasNoSize = NOT_FINITE.test(`name${line.toString('latin1', nameEnd)}`);
      this.#drop(hasNoSize ? 'not-a-number' : 'bad-line', line, 0, line.length - 1);
      return 1;
    }
    const isLate = seconds < this.#lateBefore;
    if (isLate) this.#drop('late', line, 0, cursor.at);
    this.#takeUnknown(line, 0, nameEnd, isLate ? null : value, seconds);
    return 1;
  }

  /** Counts the lines of a datagram as dropped. Call it when there is no capacity to queue the datagram. */
  dropDatagram(datagram: Buffer): void {
    let count = 0;
    let before = NEWLINE;
    for (const byte of datagram) {
      if (before === NEWLINE && byte !== NEWLINE) count++;
      before = byte;
    }
    this.#ingestCounters.receive(count);
    this.#ingestCounters.drop(
      'queue-full',
      CARBON,
      count,
      () => 'too many datagrams wait to be read',
    );
  }

  /**
   * Call it when the sender has closed the stream cleanly. That does not prove that the last line is whole, because the
   * system also closes the connections of a killed process cleanly. So the last line needs a newline, unless it is the
   * only line, as in `printf 'a 1' | nc`.
   */
  end(): void {
    if (this.#hasNewline) this.abort();
    else this.read(LINE_END);
  }

  /**
   * Call it when the stream has broken. An incomplete last line is dropped, because digits of its value may be missing.
   */
  abort(): void {
    const line = this.#pending.bytes.subarray(0, this.#pendingLength);
    if (!line.every(isBlank)) this.#drop('cut-off', line, 0, line.length);
    this.#pendingLength = 0;
  }

  /** Returns a sample of dropped input with the secret metric prefix removed, so that it can be logged. */
  redact(sample: string): string {
    return this.#prefix?.redact(sample) ?? sample;
  }

  #begin(): void {
    this.#slow = 0;
    this.#lateBefore = lateBeforeSeconds(this.#clock.now(), this.#lateAfterMs);
    this.#table.renew(this.#batch.renew());
    if (this.#prefix?.renew() === true) this.#table.clear();
  }

  /**
   * Completes and parses the buffered line. Returns the offset in `chunk` after that line, or 0 if `chunk` has no
   * newline.
   */
  #finishLine(chunk: Buffer): number {
    const newline = chunk.indexOf(NEWLINE);
    if (newline < 0) return 0;
    this.#keep(chunk.subarray(0, newline));
    if (!this.#skipping) {
      this.#pending.bytes[this.#pendingLength] = NEWLINE;
      this.#readLines(this.#pending, 0, this.#pendingLength + 1);
    }
    this.#pendingLength = 0;
    this.#skipping = false;
    return newline + 1;
  }

  #keep(part: Buffer): void {
    if (this.#skipping) return;
    if (this.#pendingLength + part.length > LINE_BYTES_MAX) {
      this.#pending.bytes.set(
        part.subarray(0, LINE_BYTES_MAX - this.#pendingLength),
        this.#pendingLength,
      );
      this.#drop('too-long', this.#pending.bytes, 0, LINE_BYTES_MAX);
      this.#pendingLength = 0;
      this.#skipping = true;
      return;
    }
    this.#pending.bytes.set(part, this.#pendingLength);
    this.#pendingLength += part.length;
  }

  /**
   * Parses the whole lines from `start` to `end`. The byte before `end` must be a newline, because every loop below
   * stops at one.
   *
   * This is the hot loop, and V8 limits how much it inlines. So fields that are separated by a single space take a path
   * that does not call `skipBlanks`.
   */
  #readLines(text: Bytes, start: number, end: number): void {
    const { bytes } = text;
    const cursor = this.#cursor;
    for (cursor.at = start; cursor.at < end;) {
      const lineAt = cursor.at;
      if ((bytes[lineAt] as number) <= SPACE) skipBlanks(bytes, cursor);
      const nameAt = cursor.at;
      const id = this.#table.find(text, cursor);
      const nameEnd = cursor.at;
      if (isSingleSpace(bytes, nameEnd)) cursor.at++;
      else skipBlanks(bytes, cursor);
      const value = readDecimal(bytes, cursor);
      const seconds = bytes[cursor.at] === NEWLINE ? NOW_SECONDS : readTime(bytes, cursor);
      const whole = seconds >= 0 && bytes[cursor.at] === NEWLINE;
      const fits = cursor.at - lineAt <= LINE_BYTES_MAX;
      if (!whole || !fits || !Number.isFinite(value)) {
        this.#refuse(bytes, lineAt, value);
        continue;
      }
      const isLate = seconds < this.#lateBefore;
      if (isLate) this.#drop('late', bytes, lineAt, cursor.at);
      cursor.at++;
      if (id < 0) this.#takeUnknown(bytes, nameAt, nameEnd, isLate ? null : value, seconds);
      else if (!isLate) this.#batch.add(id, value, seconds);
    }
  }

  /**
   * Handles a reading whose name is not in the table, which is the case until the node has assigned the series an id.
   *
   * `value` is null for a late reading. Such a reading still registers the series, so that a check can report it as
   * missing.
   */
  #takeUnknown(
    bytes: Buffer,
    start: number,
    end: number,
    value: number | null,
    seconds: number,
  ): void {
    this.#slow++;
    const spelling = bytes.subarray(start, end);
    const text = decodeName(spelling);
    const name = normalSeriesName(this.#withoutPrefix(text));
    if (name === null) {
      if (value !== null) this.#drop('bad-name', bytes, start, end);
      return;
    }
    const shard = this.#shard?.();
    if (shard !== undefined && !owns(shard, name)) {
      if (value !== null) this.#dropForeign(shard, name);
      return;
    }
    const id =
      value === null ? this.#batch.mention(name) : this.#batch.addNamed(name, value, seconds);
    // A name with a space stays out of the table, or the name `a 1` would match the start of the line `a 1 -1`.
    if (id >= 0 && !spelling.includes(SPACE)) this.#table.add(spelling, id);
  }

  #dropForeign(shard: Shard, name: string): void {
    this.#ingestCounters.receive(1);
    this.#ingestCounters.drop(
      'other-shard',
      CARBON,
      1,
      () => this.redact(foreignText(shard, name)),
      this.#host,
    );
  }

  /**
   * Skips a line that is not a valid reading, and counts it as dropped unless it is empty. If the line begins with a
   * byte order mark, only the mark is skipped.
   */
  #refuse(bytes: Buffer, lineAt: number, value: number): void {
    this.#slow++;
    if (getBOMEncoding(bytes.subarray(lineAt, lineAt + 3)) === 'utf-8') {
      this.#cursor.at = lineAt + 3;
      return;
    }
    const newline = bytes.indexOf(NEWLINE, lineAt);
    this.#cursor.at = newline + 1;
    if (newline - lineAt > LINE_BYTES_MAX) return this.#drop('too-long', bytes, lineAt, newline);
    const line = bytes.toString('latin1', lineAt, newline);
    if (line.trim() === '') return;
    const hasNoSize = NOT_FINITE.test(line) || Math.abs(value) === Infinity;
    this.#drop(hasNoSize ? 'not-a-number' : 'bad-line', bytes, lineAt, newline);
  }

  #drop(reason: DropReason, bytes: Buffer, start: number, end: number): void {
    this.#ingestCounters.receive(1);
    // Decode the sample as Latin-1, which shows every byte. Non-ASCII characters look odd, but nothing is lost or
    // guessed.
    this.#ingestCounters.drop(
      reason,
      CARBON,
      1,
      () => this.redact(bytes.toString('latin1', start, end)),
      this.#host,
      () => this.#withoutPrefix(bytes.toString('utf8', start, end).trimStart()),
    );
  }

  #withoutPrefix(line: string): string {
    return this.#prefix?.cut(line) ?? line;
  }
}

const NEWLINE = 0x0a;
const SPACE = 0x20;
const LINE_END = Buffer.of(NEWLINE);

/** Matches a line whose value is a word for NaN or infinity. */
const NOT_FINITE = /^\s*\S+\s+[+-]?(?:nan|inf|infinity)(?:\s+\S+)?\s*$/i;

/** Whether a byte is a space, tab, vertical tab, form feed or carriage return. */
function isBlank(byte: number): boolean {
  return byte === SPACE || (byte > NEWLINE && byte <= 0x0d) || byte === 0x09;
}

function isSingleSpace(bytes: Buffer, at: number): boolean {
  return bytes[at] === SPACE && (bytes[at + 1] as number) > SPACE;
}

function skipBlanks(bytes: Buffer, cursor: Cursor): void {
  while (isBlank(bytes[cursor.at] as number)) cursor.at++;
}

/**
 * Reads the optional timestamp of a line and skips the blanks around it. Returns epoch seconds, or NaN for an invalid
 * timestamp. A missing timestamp, -1 and `N` all mean now.
 */
function readTime(bytes: Buffer, cursor: Cursor): number {
  const valueEnd = cursor.at;
  if (isSingleSpace(bytes, valueEnd)) cursor.at++;
  else skipBlanks(bytes, cursor);
  if (bytes[cursor.at] === NEWLINE) return NOW_SECONDS;
  if (cursor.at === valueEnd) return NaN;
  if (bytes[cursor.at] === LETTER_N) {
    cursor.at++;
    skipBlanks(bytes, cursor);
    return NOW_SECONDS;
  }
  const seconds = pointSeconds(readDecimal(bytes, cursor));
  if (bytes[cursor.at] !== NEWLINE) skipBlanks(bytes, cursor);
  return seconds;
}

const LETTER_N = 0x4e;

/** This decoder also removes a byte order mark, which appears if a sender copies a file to the connection. */
const utf8 = new TextDecoder('utf-8', { fatal: true });

/** Decodes a series name. Returns the empty string, which is not a valid name, if the bytes are not UTF-8. */
function decodeName(bytes: Buffer): string {
  try {
    return utf8.decode(bytes);
  } catch {
    return '';
  }
}
