/**
 * Encodes and decodes a *block*, which holds the readings of up to 256 series of a segment.
 *
 * A block has a table, which Brotli compresses, and then the record of each series' values. The table has each series'
 * *schedule*: for each reading its cut, its position in that cut, and the time that its sender gave it. Schedules are
 * written as differences, so that the series of one host get the same bytes, which are then stored once.
 */

import { POINT_TIME_MAX } from '#commands/input/observe.ts';
import { largeArray, type Codec } from '../packed.ts';
import { ByteReader, ByteWriter, isSameBytes, MalformedPart } from './numbers.ts';
import type { Cut } from './outline.ts';
import { readRecord, writeRecord } from './values.ts';

/** The readings of one series in the order of the log. Only the first `count` items of each array are valid. */
export interface Series {
  readonly count: number;
  /** For each reading, the number of its cut in the outline, and its position among the readings of that cut. */
  readonly cuts: Uint32Array;
  readonly positions: Uint16Array;
  readonly values: Float64Array;
  /** For each reading, the time that its sender gave it, or 0. */
  readonly times: Float64Array;
}

/** A block after its table is decompressed. */
export interface Block {
  readonly table: Uint8Array;
  readonly records: Uint8Array;
}

export function encodeBlock(series: Iterable<Series>): Block {
  const table = new ByteWriter();
  const schedules = new ByteWriter();
  const records = new ByteWriter();
  let slot = 0;
  /** The offset of the last schedule that was stored. */
  let storedAt = 0;
  for (const each of series) {
    const schedulesBefore = schedules.length;
    const recordsBefore = records.length;
    writeSchedule(schedules, each, slot++);
    const { written } = schedules;
    // A schedule of no bytes means that the series has the same schedule as the series before it.
    if (isSameBytes(written.subarray(storedAt, schedulesBefore), written.subarray(schedulesBefore)))
      schedules.length = schedulesBefore;
    else storedAt = schedulesBefore;
    writeRecord(records, each.values, each.count);
    table.unsigned(each.count);
    table.unsigned(schedules.length - schedulesBefore);
    table.unsigned(records.length - recordsBefore);
  }
  table.bytes(schedules.written);
  return { table: table.written, records: records.written };
}

/** `slot` is the position of the series in its block. The series of a host arrive in the order of their slots. */
function writeSchedule(out: ByteWriter, series: Series, slot: number): void {
  const { count, cuts, positions, times } = series;
  for (let i = 0, before = 0; i < count; before = cuts[i++] as number) {
    out.unsigned((cuts[i] as number) - before);
  }
  for (let i = 0, before = slot; i < count; before = positions[i++] as number) {
    out.signed((positions[i] as number) - before);
  }
  // A time is stored as its distance from the expected time, so a punctual series has only zeros after its second time.
  for (let i = 0, expected = 0; i < count; i++) {
    const time = times[i] as number;
    out.signed(time - expected);
    expected = i === 0 ? time : 2 * time - (times[i - 1] as number);
  }
}

/** Reads single series of a block. Its constructor and its methods throw {@link MalformedPart}. */
export class BlockReader {
  /** For each series, the number of its readings. */
  readonly counts: number[] = [];
  /** For each series, the offsets at which its schedule begins and ends. */
  readonly #scheduleAt: number[] = [];
  readonly #scheduleEnd: number[] = [];
  /** For each series, the offset of its record. The last item is the end of the last record. */
  readonly #recordAt = [0];
  readonly #schedules: Uint8Array;
  readonly #records: Uint8Array;
  readonly #cuts: readonly Cut[];
  #series = emptySeries(0);

  constructor({ records, table }: Block, seriesCount: number, cuts: readonly Cut[]) {
    const from = new ByteReader(table);
    let scheduleAt = 0;
    let scheduleEnd = 0;
    for (let slot = 0; slot < seriesCount; slot++) {
      const count = from.unsigned();
      const scheduleBytes = from.unsigned(table.length);
      if (scheduleBytes > 0) scheduleAt = scheduleEnd;
      scheduleEnd += scheduleBytes;
      // Each reading takes at least three bytes of the schedule, so the size of the table bounds a series.
      if (count === 0 || 3 * count > scheduleEnd - scheduleAt)
        throw new MalformedPart('a series has more readings than its schedule');
      this.counts.push(count);
      this.#scheduleAt.push(scheduleAt);
      this.#scheduleEnd.push(scheduleEnd);
      this.#recordAt.push((this.#recordAt[slot] as number) + from.unsigned(records.length));
    }
    this.#schedules = from.bytes(scheduleEnd);
    this.#records = records;
    this.#cuts = cuts;
  }

  /** Returns the series in a slot. The result is valid until any block is read again. */
  read(slot: number, { hasTimes }: { readonly hasTimes: boolean }): Series {
    const count = this.counts[slot] as number;
    if (this.#series.count < count) this.#series = emptySeries(count);
    const { cuts, positions, times } = this.#series;
    const from = new ByteReader(
      this.#schedules.subarray(this.#scheduleAt[slot], this.#scheduleEnd[slot]),
    );
    for (let i = 0, cut = 0; i < count; i++) {
      cut += from.unsigned(this.#cuts.length - 1 - cut);
      cuts[i] = cut;
    }
    for (let i = 0, position = slot; i < count; i++) {
      position += from.signed();
      if (position < 0 || position >= (this.#cuts[cuts[i] as number] as Cut).count) {
        throw new MalformedPart('a reading lies outside its command');
      }
      positions[i] = position;
    }
    for (let i = 0, expected = 0; hasTimes && i < count; i++) {
      const time = expected + from.signed();
      if (time < 0 || time > POINT_TIME_MAX) throw new MalformedPart('a time is out of range');
      times[i] = time;
      expected = i === 0 ? time : 2 * time - (times[i - 1] as number);
    }
    const record = this.#records.subarray(this.#recordAt[slot], this.#recordAt[slot + 1]);
    const values = readRecord(new ByteReader(record), count);
    return { count, cuts, positions, values, times };
  }
}

/** Returns arrays for `count` readings. */
export function emptySeries(count: number, codec?: Codec): Omit<Series, 'values'> {
  return {
    count,
    cuts: largeArray(Uint32Array, count, codec),
    positions: largeArray(Uint16Array, count, codec),
    times: largeArray(Float64Array, count, codec),
  };
}
