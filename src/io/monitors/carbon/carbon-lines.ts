/**
 * Parses carbon's plaintext protocol from the bytes of one sender: `name value [time]\n`.
 *
 * Promise: the same bytes give the same readings however they are cut into chunks; memory is one
 * line; an invalid line does not affect other lines. A known name never becomes a string: see
 * {@link SeriesTable}. A reading keeps its time, and is dropped if it arrives too late (docs/adr/0014).
 */

import type { Shard } from '../../../commands/config.ts';
import { foreignText, owns } from '../../../projections/match/ownership.ts';
import { hasMarkAt } from '../../lib/text/text.ts';
import type { Clock } from '../../ports/system.ts';
import { readDecimal, type Cursor } from './decimal.ts';
import type { DropReason, IngestCounters } from '../ingest-counters.ts';
import type { ReadingBatch } from '../reading-batch.ts';
import { lateBeforeSeconds, NOW_SECONDS, pointSeconds } from '../../lib/time/point-time.ts';
import { normalSeriesName } from '../series-name.ts';
import type { PrefixCutter } from './metric-prefix.ts';
import { bytesOf, type Bytes, type SeriesTable } from './series-table.ts';

/** Bytes of a line without its newline: twice the longest name, far above what collectors send. */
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
  /** Readings whose own time is further back than this are late; 0 for no limit. */
  readonly lateAfterMs: number;
  /** The address of the sender of a stream, without its port. */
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
  /** The start of an incomplete line, with space for the newline. */
  readonly #pending = bytesOf(Buffer.alloc(LINE_BYTES_MAX + 1));
  #pendingLength = 0;
  /** True in the rest of a line that was too long. */
  #skipping = false;
  /** The number of lines in the last received bytes that are no reading of a series with an id. */
  #slow = 0;
  /** The time of the last received bytes. */
  #lateBefore = -Infinity;
  /** Who sent the last received bytes. */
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
   * Reads the next bytes of a stream. Returns how many of their lines took long: readings of series
   * without an id, and lines that are no reading.
   */
  read(chunk: Buffer): number {
    this.#begin();
    const first = this.#pendingLength > 0 || this.#skipping ? this.#finishLine(chunk) : 0;
    const afterLast = chunk.lastIndexOf(NEWLINE) + 1;
    if (first < afterLast) this.#readLines(bytesOf(chunk), first, afterLast);
    this.#keep(chunk.subarray(Math.max(first, afterLast)));
    return this.#slow;
  }

  /** As {@link read}, for a datagram: it is complete, so its last line needs no newline. */
  readDatagram(datagram: Buffer, host?: string): number {
    this.#host = host;
    return this.read(datagram) + this.read(LINE_END);
  }

  /** As {@link read}, for one whole line whose name has spaces and ends at `nameEnd`. Only a pickle frame can carry such a name. */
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

  /** Counts the lines of a datagram that cannot wait to be read. */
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

  /** The sender has closed the stream in order, so its last line needs no newline. */
  end(): void {
    this.read(LINE_END);
  }

  /** The stream has broken. An incomplete line is not a reading, because its number may be cut. */
  abort(): void {
    if (this.#pendingLength > 0) this.#drop('cut-off', this.#pending.bytes, 0, this.#pendingLength);
    this.#pendingLength = 0;
  }

  /** Dropped input as the log may show it. */
  shown(sample: string): string {
    return this.#prefix?.hidden(sample) ?? sample;
  }

  #begin(): void {
    this.#slow = 0;
    this.#lateBefore = lateBeforeSeconds(this.#clock.now(), this.#lateAfterMs);
    this.#table.renew(this.#batch.renew());
    if (this.#prefix?.renew() === true) this.#table.clear();
  }

  /** Completes the pending line from a chunk; returns the offset after it. */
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
   * Reads whole lines; the byte before `end` is a newline, which every loop below stops at. V8 inlines only so much, so
   * a line with single spaces makes no call for its blanks.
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
   * Handles the first readings of a series, until the node has assigned an id and the table has it.
   * A late reading has no value, but still makes the series known, because a check for missing
   * readings may need it.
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
    const text = decoded(spelling);
    const name = normalSeriesName(this.#prefix?.cut(text) ?? text);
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
    // In the table, the name `a 1` would match the beginning of the line `a 1 -1`.
    if (id >= 0 && !spelling.includes(SPACE)) this.#table.add(spelling, id);
  }

  #dropForeign(shard: Shard, name: string): void {
    this.#ingestCounters.receive(1);
    this.#ingestCounters.drop(
      'other-shard',
      CARBON,
      1,
      () => this.shown(foreignText(shard, name)),
      this.#host,
    );
  }

  /** Skips a line that is not a reading, and reports the reason unless the line is empty. */
  #refuse(bytes: Buffer, lineAt: number, value: number): void {
    this.#slow++;
    if (hasMarkAt(bytes, lineAt)) {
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
    // Latin-1 shows every byte: characters outside ASCII look odd, but nothing is lost or guessed.
    this.#ingestCounters.drop(
      reason,
      CARBON,
      1,
      () => this.shown(bytes.toString('latin1', start, end)),
      this.#host,
    );
  }
}

/** The source of the readings. */
export const CARBON = 'carbon';

const NEWLINE = 0x0a;
const SPACE = 0x20;
const LINE_END = Buffer.of(NEWLINE);

/** A line whose value is one of the words for NaN or infinity. */
const NOT_FINITE = /^\s*\S+\s+[+-]?(?:nan|inf|infinity)(?:\s+\S+)?\s*$/i;

/** Tab, vertical tab, form feed, carriage return and space. */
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
 * Reads the third field, if there is one, and skips the blanks around it. Returns seconds since
 * 1970, or NaN for an invalid time. A missing time means now, and so do -1 and `N`.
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

/** It removes a byte order mark, which begins each file that a sender copies to the connection. */
const utf8 = new TextDecoder('utf-8', { fatal: true });

/** The text of a name, or the empty text, which names nothing, when it is not UTF-8. */
function decoded(bytes: Buffer): string {
  try {
    return utf8.decode(bytes);
  } catch {
    return '';
  }
}
