/**
 * Encodes the values of one series as a *record*, which gives back every bit of each value.
 *
 * Monitors send decimals, and the next value of a series is usually near the last value. So a record holds whole
 * numbers of a common power of ten, each in as few bits as the record needs. If some value is no such decimal, the
 * record holds the two halves of each float instead. A record is not compressed further, so it can be read alone.
 */

import { MalformedPart, type ByteReader, type ByteWriter } from './numbers.ts';

/** The powers of ten that a float holds exactly. Dividing a whole number by one of them is the same on every machine. */
const POWERS = [
  1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17,
  1e18, 1e19, 1e20, 1e21, 1e22,
] as const;
/** The largest whole number of a decimal, 2^50. That holds the 15 digits of collectd, and keeps differences exact. */
const WHOLE_MAX = 0x4_0000_0000_0000;

/** The first byte of a record has the number of decimal places or `floats`, and the flag `hasRepeats`. */
const RECORD = { floats: 0x7f, hasRepeats: 0x80 } as const;
/** The first byte of a column has the bits of each number, and two flags. */
const COLUMN = { width: 0x3f, hasStep: 0x40, isDifferences: 0x80 } as const;
const WIDTH_MAX = 53;
/** Numbers are shifted in pieces of this many bits, so that a piece and the bits of an unfinished byte fit into 31 bits. */
const PIECE_BITS = 24;
const PIECE = 1 << PIECE_BITS;
/** Repeated values are left out if more than this part of the values are repeats. That costs one bit for each value. */
const REPEATS_PART_MIN = 1 / 8;

/** Three reusable arrays, because allocating them for each series would take longer than encoding the series. */
const scratch = [new Float64Array(0), new Float64Array(0), new Float64Array(0)];
/** A longer array is not kept for the next series. */
const SCRATCH_LENGTH_MAX = 65_536;
const float = new DataView(new ArrayBuffer(8));

function scratchArray(which: 0 | 1 | 2, length: number): Float64Array {
  if (length > SCRATCH_LENGTH_MAX) return new Float64Array(length);
  if ((scratch[which] as Float64Array).length < length) scratch[which] = new Float64Array(length);
  return scratch[which] as Float64Array;
}

/** Writes the record of the first `count` values. `count` is at least 1. */
export function writeRecord(out: ByteWriter, values: Float64Array, count: number): void {
  const isRepeat = scratchArray(0, count);
  const changes = scratchArray(1, count);
  const wholes = scratchArray(2, count);
  let changeCount = 0;
  for (let i = 0; i < count; i++) {
    isRepeat[i] = i > 0 && Object.is(values[i], values[i - 1]) ? 1 : 0;
    if (isRepeat[i] === 0) changes[changeCount++] = values[i] as number;
  }
  // A constant series needs no bits at all, so it gains nothing from leaving out its repeats.
  const hasRepeats = changeCount > 1 && count - changeCount > REPEATS_PART_MIN * count;
  const [stored, length] = hasRepeats ? [changes, changeCount] : [values, count];
  const places = toDecimals(stored, length, wholes);
  out.byte((places ?? RECORD.floats) | (hasRepeats ? RECORD.hasRepeats : 0));
  if (hasRepeats) writeColumn(out, isRepeat, count);
  if (places !== null) return writeColumn(out, wholes, length);
  for (const half of [0, 4]) {
    for (let i = 0; i < length; i++) {
      float.setFloat64(0, stored[i] as number);
      wholes[i] = float.getUint32(half);
    }
    writeColumn(out, wholes, length);
  }
}

/** Reads a record of `count` values. The result may be longer than `count`, and is valid only until the next call. */
export function readRecord(from: ByteReader, count: number): Float64Array {
  const first = from.byte();
  const values = scratchArray(1, count);
  const isRepeat = (first & RECORD.hasRepeats) === 0 ? null : scratchArray(0, count);
  let length = count;
  if (isRepeat !== null) {
    readColumn(from, isRepeat, count);
    if (isRepeat[0] !== 0) throw new MalformedPart('the first value of a series is a repeat');
    for (let i = 0; i < count; i++) if (isRepeat[i] !== 0) length--;
  }
  readColumn(from, values, length);
  const places = first & ~RECORD.hasRepeats;
  if (places === RECORD.floats) {
    const lowHalves = scratchArray(2, count);
    readColumn(from, lowHalves, length);
    for (let i = 0; i < length; i++) {
      float.setUint32(0, values[i] as number);
      float.setUint32(4, lowHalves[i] as number);
      values[i] = float.getFloat64(0);
    }
  } else {
    const power = POWERS[places];
    if (power === undefined) throw new MalformedPart('a record has too many decimal places');
    for (let i = 0; i < length; i++) values[i] = (values[i] as number) / power;
  }
  // Spread the values from the end, so that none is overwritten before it has been copied.
  for (let i = count - 1; isRepeat !== null && i > 0; i--) {
    values[i] = values[length - 1] as number;
    if (isRepeat[i] === 0) length--;
  }
  return values;
}

/**
 * Fills `wholes` with the values times a power of ten, and returns the exponent. Returns null if no power gives back
 * every value exactly.
 */
function toDecimals(values: Float64Array, count: number, wholes: Float64Array): number | null {
  let places = 0;
  for (let i = 0; i < count;) {
    const power = POWERS[places];
    if (power === undefined) return null;
    const value = values[i] as number;
    // Adding 0 turns -0 into 0, as a column would. The comparison below then refuses the value -0.
    const whole = Math.round(value * power) + 0;
    if (!(Math.abs(whole) <= WHOLE_MAX)) return null;
    if (Object.is(whole / power, value)) wholes[i++] = whole;
    else [places, i] = [places + 1, 0];
  }
  return places;
}

/**
 * Writes whole numbers as a *column*: either the numbers or their differences, whichever lie closer together. Each is
 * stored as its distance from the lowest, in a fixed number of bits. The distances are divided by their greatest common
 * divisor, the *step*, because sizes of memory and disks are multiples of 4,096.
 */
function writeColumn(out: ByteWriter, numbers: Float64Array, count: number): void {
  const first = numbers[0] as number;
  let min = first;
  let max = first;
  let differenceMin = Infinity;
  let differenceMax = -Infinity;
  let step = 0;
  for (let i = 1; i < count; i++) {
    const number = numbers[i] as number;
    const difference = number - (numbers[i - 1] as number);
    min = Math.min(min, number);
    max = Math.max(max, number);
    differenceMin = Math.min(differenceMin, difference);
    differenceMax = Math.max(differenceMax, difference);
    if (step !== 1) step = commonDivisor(Math.abs(difference), step);
  }
  step ||= 1;
  const isDifferences = count > 1 && 2 * (differenceMax - differenceMin) < max - min;
  const [base, top] = isDifferences ? [differenceMin, differenceMax] : [min, max];
  let width = 0;
  for (let limit = 1; limit <= (top - base) / step; limit *= 2) width++;
  out.byte(width | (step > 1 ? COLUMN.hasStep : 0) | (isDifferences ? COLUMN.isDifferences : 0));
  if (isDifferences) out.signed(first);
  out.signed(base);
  if (step > 1) out.unsigned(step);
  let pending = 0;
  let pendingBits = 0;
  for (let i = Number(isDifferences); i < count; i++) {
    const before = isDifferences ? (numbers[i - 1] as number) : 0;
    let rest = ((numbers[i] as number) - before - base) / step;
    for (let left = width; left > 0; left -= PIECE_BITS) {
      const higher = Math.floor(rest / PIECE);
      pending |= (rest - higher * PIECE) << pendingBits;
      rest = higher;
      for (pendingBits += Math.min(left, PIECE_BITS); pendingBits >= 8; pendingBits -= 8) {
        out.byte(pending);
        pending >>= 8;
      }
    }
  }
  if (pendingBits > 0) out.byte(pending);
}

function readColumn(from: ByteReader, numbers: Float64Array, count: number): void {
  const first = from.byte();
  const width = first & COLUMN.width;
  if (width > WIDTH_MAX) throw new MalformedPart('a column is too wide');
  const isDifferences = (first & COLUMN.isDifferences) !== 0;
  if (isDifferences) numbers[0] = from.signed();
  const base = from.signed();
  const step = (first & COLUMN.hasStep) === 0 ? 1 : from.unsigned();
  let pending = 0;
  let pendingBits = 0;
  for (let i = Number(isDifferences); i < count; i++) {
    let distance = 0;
    for (let left = width, weight = 1; left > 0; left -= PIECE_BITS, weight *= PIECE) {
      const bits = Math.min(left, PIECE_BITS);
      for (; pendingBits < bits; pendingBits += 8) pending |= from.byte() << pendingBits;
      distance += (pending & ((1 << bits) - 1)) * weight;
      pending >>= bits;
      pendingBits -= bits;
    }
    numbers[i] = base + distance * step + (isDifferences ? (numbers[i - 1] as number) : 0);
  }
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}
