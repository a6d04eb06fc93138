/**
 * `observe`: readings of monitors, in columns of ids and numbers.
 *
 * A known series is sent as its id; a new one is sent as a name and gets its id when the command is
 * folded, so that every node gives it the same id. Twelve bytes a reading: an object for each would
 * cost a hundred times as much to code. A reading has no time of its own: it is
 * judged at the `at` of its entry (docs/adr/0002).
 */

import { LIMITS } from './limits.ts';
import { MalformedCommand, list, text, whole, type Schema } from './schema.ts';

export interface Observe {
  readonly kind: 'observe';
  /** The source: `carbon`, `push`, or the name of a monitor. */
  readonly source: string;
  /** Names for which the sender knew no id. */
  readonly names: readonly string[];
  /** A series id, or `-1 - i` for `names[i]`. */
  readonly ids: Int32Array;
  /** One finite value for each id. */
  readonly values: Float64Array;
  /**
   * The generation of series in which the ids were looked up: the number of removals of series in
   * the log that the sender had folded. An id that was assigned to another name since then is
   * ignored. Absent is 0.
   */
  readonly generation?: number | undefined;
}

/** The number of removals of series. */
export const seriesGeneration = whole(0, Number.MAX_SAFE_INTEGER);

const source = text(LIMITS.name);
const names = list(text(LIMITS.seriesName), LIMITS.namesPerCommand);

export const observeSchema: Schema<Observe> = {
  encode: (value, where) => {
    checkReadings(value, where);
    return [
      source.encode(value.source, `${where}.source`),
      names.encode(value.names, `${where}.names`),
      bytesOf(value.ids),
      bytesOf(value.values),
      // Absent while no series was ever removed.
      seriesGeneration.encode(value.generation ?? 0, `${where}.generation`),
    ];
  },
  decode: (wire, where) => {
    if (!Array.isArray(wire) || wire.length !== 5) {
      throw new MalformedCommand(where, 'is not a list of 5 fields');
    }
    const generation = seriesGeneration.decode(wire[4], `${where}.generation`);
    const observe: Observe = {
      kind: 'observe',
      source: source.decode(wire[0], `${where}.source`),
      names: names.decode(wire[1], `${where}.names`),
      ids: new Int32Array(column(wire[2], 4, `${where}.ids`)),
      values: new Float64Array(column(wire[3], 8, `${where}.values`)),
      ...(generation === 0 ? {} : { generation }),
    };
    checkReadings(observe, where);
    return observe;
  },
};

/** Checks what the types cannot express: columns of equal length, finite values, existing names. */
function checkReadings({ names: newNames, ids, values }: Observe, where: string): void {
  if (ids.length !== values.length) {
    throw new MalformedCommand(where, `has ${ids.length} ids for ${values.length} values`);
  }
  if (ids.length > LIMITS.readingsPerCommand) {
    throw new MalformedCommand(where, `has over ${LIMITS.readingsPerCommand} readings`);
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

export function bytesOf(column: Int32Array | Float64Array): Uint8Array {
  assertLittleEndian();
  return new Uint8Array(column.buffer, column.byteOffset, column.byteLength);
}

/** Copies a column out of its frame, since a typed array needs its own alignment. */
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
