/**
 * Recovers the valid readings from an `observe` command that the log has refused as a whole. A reading is dropped only
 * if it is itself invalid, and the other readings keep their order.
 */

import { timesAt, type Observe } from '#commands/input/observe.ts';
import { LIMITS } from '#commands/limits.ts';

export interface SeparatedReadings {
  /** The valid readings, as commands that pass every check that is possible before encoding. */
  readonly valid: readonly Observe[];
  readonly badCount: number;
  /** One of the invalid readings, formatted for a log message. */
  readonly sample: string;
}

/**
 * Removes the readings that the log would refuse. If every reading is valid, splits the command into two halves
 * instead.
 */
export function separateInvalid(readings: Observe): SeparatedReadings {
  const { ids, names, values } = readings;
  const isGoodName = names.map((name) => name.length <= LIMITS.seriesName && name.isWellFormed());
  const good: number[] = [];
  let badCount = 0;
  let sample = '';
  const count = Math.min(ids.length, values.length);
  for (let i = 0; i < count; i++) {
    const id = ids[i] as number;
    if (Number.isFinite(values[i]) && (id >= 0 || isGoodName[-1 - id] === true)) {
      good.push(i);
      continue;
    }
    badCount++;
    if (sample === '') sample = sampleOf(readings, i);
  }
  badCount += ids.length - count;
  if (badCount > 0)
    return { valid: good.length === 0 ? [] : [onlyReadings(readings, good)], badCount, sample };
  if (count < 2) return { valid: [], badCount: count, sample: sampleOf(readings, 0) };
  // Every reading is valid, so the command must be too large.
  const middle = count >> 1;
  return {
    valid: [
      onlyReadings(readings, good.slice(0, middle)),
      onlyReadings(readings, good.slice(middle)),
    ],
    badCount,
    sample,
  };
}

/** Returns the readings at `positions`, with only the new names that they refer to. */
export function onlyReadings(readings: Observe, positions: readonly number[]): Observe {
  const { generation, ids, names, source, values } = readings;
  const positionOf = new Map<number, number>();
  const newIds = Int32Array.from(positions, (i) => {
    const id = ids[i] as number;
    if (id >= 0) return id;
    const position = positionOf.get(id) ?? positionOf.size;
    positionOf.set(id, position);
    return -1 - position;
  });
  return {
    kind: 'observe',
    ...(generation === undefined ? {} : { generation }),
    source,
    names: [...positionOf.keys()].map((id) => names[-1 - id] ?? ''),
    ids: newIds,
    values: Float64Array.from(positions, (i) => values[i] as number),
    ...timesAt(readings, positions),
  };
}

function sampleOf({ ids, names, source, values }: Observe, i: number): string {
  const id = ids[i] ?? 0;
  const name = id >= 0 ? `series ${id}` : (names[-1 - id] ?? 'a name that is not there');
  return `${name.toWellFormed()} ${values[i]} from ${source}`;
}
