/**
 * The command `observe` holds readings from monitors, as parallel arrays of series ids and values.
 *
 * A known series is sent as its id. A new series is sent by name, and gets its id when the command is folded, so that
 * every node assigns the same id.
 *
 * A reading takes twelve bytes. An object for each reading would take a hundred times as long to encode and decode. In
 * usual traffic, the time that the sender gave a point adds at most one byte (docs/internals/adr/0014).
 */

import { LIMITS } from '../limits.ts';
import { MalformedCommand, flag, list, omittable, text, whole, type Schema } from '../schema.ts';

export interface Observe {
  readonly kind: 'observe';
  /** Where the readings come from: `carbon`, `push`, or the name of a monitor. */
  readonly source: string;
  /** The names of the series for which the proposing node knew no id. */
  readonly names: readonly string[];
  /** For each reading, the id of its series, or `-1 - i` if the series is `names[i]`. */
  readonly ids: Int32Array;
  /** One finite value for each id. */
  readonly values: Float64Array;
  /**
   * How many removals of series the proposing node had folded when it looked up the ids; absent means 0. A removal
   * frees ids for reuse, so the fold ignores a reading whose id has been freed since.
   */
  readonly generation?: number | undefined;
  /**
   * The time that the sender gave each point, packed by {@link packTimes}. Read a time with {@link timeOfPoint}. Absent
   * if no point has a time.
   */
  readonly times?: Uint8Array | undefined;
  /**
   * If true, a point replaces an earlier point with the same series and time. Polling monitors set this. Otherwise all
   * points count, even if their times are equal.
   */
  readonly replaces?: boolean | undefined;
}

/** The source name under which carbon readings are logged and counted. */
export const CARBON = 'carbon';

/** In an array of point times, this value means that the sender gave the point no time. */
export const NO_TIME = 0;

/** The latest time that the log can hold, in epoch milliseconds. */
export const POINT_TIME_MAX = 281_474_976_710_655;

/** A point whose time is further ahead of its arrival than this is assumed to come from a wrong clock. */
const AHEAD_MS_MAX = 60_000;

/**
 * Returns the time of the point at index `i` as its sender wrote it, in epoch milliseconds. Returns `at`, the time of
 * the log entry, if the point has no time or its time is more than a minute ahead of `at`.
 */
export function timeOfPoint(command: Observe, i: number, at: number): number {
  const times = sentTimes(command);
  return times === undefined ? at : timeOrArrival(times[i] as number, at);
}

/** Like {@link timeOfPoint}, but takes an item of the array that {@link sentTimes} returns. */
export function timeOrArrival(sentTime: number, at: number): number {
  return sentTime === NO_TIME || sentTime > at + AHEAD_MS_MAX ? at : sentTime;
}

/** Caches the times that were unpacked last. Times are unpacked on demand, because plain checks rarely need them. */
let lastUnpacked: { readonly packed: Uint8Array; readonly times: Float64Array } | undefined;

/**
 * Returns the time that the sender gave each point, or {@link NO_TIME} for a point without a time. Returns undefined if
 * no point has a time. The array is cached, so do not modify it.
 */
export function sentTimes({ ids, times: packed }: Observe): Float64Array | undefined {
  if (packed === undefined) return undefined;
  if (lastUnpacked?.packed !== packed) {
    const times = new Float64Array(ids.length);
    unpackTimes(packed, times);
    lastUnpacked = { packed, times };
  }
  return lastUnpacked.times;
}

/**
 * Returns the `times` field for a command whose points have the `given` times. The result is empty if no point has a
 * time.
 */
export function timesField(given: Float64Array | readonly number[]): Pick<Observe, 'times'> {
  const times = given instanceof Float64Array ? given : Float64Array.from(given);
  for (let i = 0; i < times.length; i++) {
    if (times[i] !== NO_TIME) return { times: packTimes(times) };
  }
  return {};
}

/**
 * Returns the fields `times` and `replaces` for a new command that keeps only the points of `command` at `positions`.
 */
export function timesAt(
  command: Observe,
  positions: readonly number[],
): Pick<Observe, 'times' | 'replaces'> {
  const times = sentTimes(command);
  return {
    // Pack the times even if none of the kept points has one. A caller that spreads the result over a copy of `command`
    // must overwrite the old times.
    ...(times && { times: packTimes(Float64Array.from(positions, (i) => times[i] as number)) }),
    ...(command.replaces === true && { replaces: true }),
  };
}

/** The schema of a series generation, which counts the removals of series. */
export const seriesGeneration = whole(0, Number.MAX_SAFE_INTEGER);

const source = text(LIMITS.name);
const replacesFlag = omittable(flag);
const names = list(text(LIMITS.seriesName), LIMITS.namesPerCommand);

export const observeSchema: Schema<Observe> = {
  encode: (value, where) => {
    checkReadings(value, where);
    return [
      source.encode(value.source, `${where}.source`),
      names.encode(value.names, `${where}.names`),
      bytesOf(value.ids),
      bytesOf(value.values),
      // The generation is 0 until series are removed for the first time.
      seriesGeneration.encode(value.generation ?? 0, `${where}.generation`),
      value.times ?? null,
      replacesFlag.encode(value.replaces === true ? true : undefined, `${where}.replaces`),
    ];
  },
  decode: (wire, where) => {
    if (!Array.isArray(wire) || wire.length !== 7) {
      throw new MalformedCommand(where, 'is not a list of 7 fields');
    }
    const generation = seriesGeneration.decode(wire[4], `${where}.generation`);
    const times: unknown = wire[5];
    if (times !== null && !(times instanceof Uint8Array)) {
      throw new MalformedCommand(`${where}.times`, 'is not a column of times');
    }
    const observe: Observe = {
      kind: 'observe',
      source: source.decode(wire[0], `${where}.source`),
      names: names.decode(wire[1], `${where}.names`),
      ids: new Int32Array(column(wire[2], 4, `${where}.ids`)),
      values: new Float64Array(column(wire[3], 8, `${where}.values`)),
      ...(generation === 0 ? {} : { generation }),
      // Copy the bytes, because the buffer of the frame may be reused.
      ...(times !== null && { times: new Uint8Array(times) }),
      ...(replacesFlag.decode(wire[6], `${where}.replaces`) === true && { replaces: true }),
    };
    checkReadings(observe, where);
    return observe;
  },
};

/**
 * Checks what the types cannot express: the arrays have equal lengths, the values are finite, and each negative id
 * refers to a name.
 */
function checkReadings({ names: newNames, ids, times, values }: Observe, where: string): void {
  if (ids.length !== values.length) {
    throw new MalformedCommand(where, `has ${ids.length} ids for ${values.length} values`);
  }
  if (ids.length > LIMITS.readingsPerCommand) {
    throw new MalformedCommand(where, `has over ${LIMITS.readingsPerCommand} readings`);
  }
  if (times !== undefined && unpackTimes(times) !== ids.length) {
    throw new MalformedCommand(`${where}.times`, 'does not have one valid time for each reading');
  }
  for (let i = 0; i < ids.length; i++) {
    const id = ids[i] as number;
    if (id < 0 && -1 - id >= newNames.length) {
      throw new MalformedCommand(`${where}.ids[${i}]`, 'points at a name that is not there');
    }
    // A finite number minus itself is zero; NaN and the infinities give NaN.
    const value = values[i] as number;
    if (value - value !== 0) {
      throw new MalformedCommand(`${where}.values[${i}]`, 'is not a finite number');
    }
  }
}

/**
 * The codes of packed times. Each code is one byte. Most codes give the time of the next point as a difference from the
 * previous time, which starts at 0.
 */
const CODE = {
  /** The codes 0 to 180 are differences of -90 to 90 whole seconds. */
  zeroSeconds: 90,
  /** The codes 181 to 251 are differences of -35 to 35 milliseconds. */
  zeroMs: 216,
  /** These two codes are followed by a number: the milliseconds by which the time is later or earlier. */
  later: 252,
  earlier: 253,
  /** The point has no time. */
  noTime: 254,
  /** This code is followed by a number: how many further points have the same time as the previous point. */
  repeat: 255,
} as const;
const SHORT_SECONDS_MAX = 90;
const SHORT_MS_MAX = 35;
/**
 * A number is stored with seven bits in each byte, the lowest bits first. The high bit of a byte says that another byte
 * follows.
 */
const NUMBER_BYTES_MAX = 7;

/** The scratch buffer of {@link packTimes}. It grows to fit the worst case of the largest command so far. */
let packing = new Uint8Array(0);

/** Packs times into bytes. Each time is {@link NO_TIME}, or whole epoch milliseconds up to {@link POINT_TIME_MAX}. */
function packTimes(times: Float64Array): Uint8Array {
  const bytesMax = (1 + NUMBER_BYTES_MAX) * times.length;
  if (packing.length < bytesMax) packing = new Uint8Array(bytesMax);
  let length = 0;
  let lastTime = 0;
  for (let i = 0; i < times.length;) {
    const time = times[i] as number;
    if (time === NO_TIME) {
      packing[length++] = CODE.noTime;
    } else {
      length = packDifference(time - lastTime, length);
      lastTime = time;
    }
    const next = ++i;
    while (i < times.length && times[i] === time) i++;
    if (i - next > 1) length = packNumber(CODE.repeat, i - next, length);
    else if (i > next) packing[length++] = time === NO_TIME ? CODE.noTime : CODE.zeroSeconds;
  }
  return packing.slice(0, length);
}

/** Writes the code for a difference of `ms` at `offset` of the scratch buffer. Returns the offset after the code. */
function packDifference(ms: number, offset: number): number {
  const seconds = ms / 1_000;
  if (Number.isInteger(seconds) && Math.abs(seconds) <= SHORT_SECONDS_MAX) {
    packing[offset] = CODE.zeroSeconds + seconds;
  } else if (Math.abs(ms) <= SHORT_MS_MAX) {
    packing[offset] = CODE.zeroMs + ms;
  } else {
    return packNumber(ms > 0 ? CODE.later : CODE.earlier, Math.abs(ms), offset);
  }
  return offset + 1;
}

/** Writes a code and its number at `offset` of the scratch buffer. Returns the offset after the number. */
function packNumber(code: number, number: number, offset: number): number {
  let end = offset;
  packing[end++] = code;
  let rest = number;
  for (; rest >= 128; rest = Math.floor(rest / 128)) packing[end++] = 128 + (rest % 128);
  packing[end++] = rest;
  return end;
}

/**
 * Returns the number of times in `packed`, or -1 if the bytes are invalid. If `into` is given, the times are written to
 * it.
 */
export function unpackTimes(packed: Uint8Array, into?: Float64Array): number {
  let count = 0;
  let lastTime = 0;
  let time = NO_TIME;
  for (let offset = 0; offset < packed.length;) {
    const code = packed[offset++] as number;
    let number = 0;
    if (code >= CODE.later && code !== CODE.noTime) {
      for (let bytes = 0, byte = 128, weight = 1; byte >= 128; bytes++, weight *= 128) {
        if (offset === packed.length || bytes === NUMBER_BYTES_MAX) return -1;
        byte = packed[offset++] as number;
        number += (byte & 127) * weight;
      }
    }
    if (code === CODE.repeat) {
      into?.fill(time, count, count + number);
      count += number;
      continue;
    }
    if (code <= CODE.zeroSeconds + SHORT_SECONDS_MAX) lastTime += 1_000 * (code - CODE.zeroSeconds);
    else if (code < CODE.later) lastTime += code - CODE.zeroMs;
    else lastTime += code === CODE.earlier ? -number : number;
    if (lastTime < 0 || lastTime > POINT_TIME_MAX) return -1;
    time = code === CODE.noTime ? NO_TIME : lastTime;
    if (into !== undefined) into[count] = time;
    count++;
  }
  return count;
}

export function bytesOf(column: Int32Array | Float64Array): Uint8Array {
  assertLittleEndian();
  return new Uint8Array(column.buffer, column.byteOffset, column.byteLength);
}

/**
 * Returns a copy of an encoded array of `width`-byte numbers. A typed array cannot point into the frame, because the
 * bytes there may be unaligned.
 */
export function column(wire: unknown, width: number, where: string): ArrayBuffer {
  assertLittleEndian();
  if (!(wire instanceof Uint8Array) || wire.length % width !== 0) {
    throw new MalformedCommand(where, `is not a column of ${width}-byte numbers`);
  }
  if (wire.length / width > LIMITS.readingsPerCommand) {
    throw new MalformedCommand(where, `has over ${LIMITS.readingsPerCommand} numbers`);
  }
  const copy = new Uint8Array(wire.length);
  copy.set(wire);
  return copy.buffer;
}

const littleEndian = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1;

function assertLittleEndian(): void {
  if (!littleEndian) throw new Error('stored columns are little-endian; this processor is not');
}
