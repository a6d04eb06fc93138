/**
 * Separates readings of known series from those with new names.
 *
 * A new name costs the fold some hundred times as much as a reading. So new names are in small
 * separate commands, and no known series waits for thousands of names of the same message.
 */

import type { Command } from '../../../commands/command.ts';
import { timesAt, type Observe } from '../../../commands/observe.ts';

/** New names in one part, and at least as many in one entry: a few milliseconds of work for each member. */
export const NAMES_PER_PART = 512;

/** So many new names cost an entry about as much as a request of alerts, and are not paced. */
export const FEW_NAMES = 64;

/**
 * New names in one entry, however long the disk takes for it: some 25 ms of work for each member. A reading that fires
 * needs two or three entries until its notification leaves, and each of them waits for the one before.
 */
export const NAMES_PER_ENTRY_MAX = 1_024;
/**
 * For so long after an entry with new names, further ones are deferred: they share no entry with anything else, and none
 * is made while a decision, an attempt or an outcome is being appended. Each entry of a notification
 * would wait for the names.
 */
const DEFERRED_MS_MAX = 50;
/** The highest rate of new names per millisecond: about half of what a member can fold. */
const NAMES_PER_MS = 100;

/**
 * How many new names an entry may have, by the time since the last one with new names: more if
 * entries are slow.
 */
export function namesAfter(elapsedMs: number): number {
  return Math.min(NAMES_PER_ENTRY_MAX, Math.max(NAMES_PER_PART, elapsedMs * NAMES_PER_MS));
}

/** Whether new names may still be deferred, by the time since the last entry with some. */
export function mayDefer(elapsedMs: number): boolean {
  return elapsedMs < DEFERRED_MS_MAX;
}

/** The number of new names in a command. */
export function namesIn(command: Command): number {
  return command.kind === 'observe' ? command.names.length : 0;
}

/** The same for several. */
export function namesInAll(commands: readonly Command[]): number {
  return commands.reduce((sum, command) => sum + namesIn(command), 0);
}

/** The same readings, each once and with its name: first those of known series, then a part for each few names. */
export function inParts(readings: Observe): readonly Observe[] {
  const { ids, names } = readings;
  if (names.length === 0) return [readings];
  const known: number[] = [];
  const fresh = Array.from(
    { length: Math.ceil(names.length / NAMES_PER_PART) },
    (): number[] => [],
  );
  for (let i = 0; i < ids.length; i++) {
    const id = ids[i] as number;
    if (id >= 0) known.push(i);
    else fresh[Math.floor((-1 - id) / NAMES_PER_PART)]?.push(i);
  }
  if (known.length === 0 && fresh.length === 1) return [readings];
  const parts = fresh.map((positions, part) => partOf(readings, positions, part * NAMES_PER_PART));
  return known.length === 0 ? parts : [{ ...partOf(readings, known, 0), names: [] }, ...parts];
}

/** Readings at these positions, with the names from `firstName` on. */
function partOf(readings: Observe, positions: readonly number[], firstName: number): Observe {
  const { ids, names, values } = readings;
  const part = {
    ids: new Int32Array(positions.length),
    values: new Float64Array(positions.length),
  };
  for (let i = 0; i < positions.length; i++) {
    const position = positions[i] as number;
    const id = ids[position] as number;
    part.ids[i] = id >= 0 ? id : id + firstName;
    part.values[i] = values[position] as number;
  }
  return {
    ...readings,
    ...part,
    ...timesAt(readings, positions),
    names: names.slice(firstName, firstName + NAMES_PER_PART),
  };
}
