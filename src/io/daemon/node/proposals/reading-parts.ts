/**
 * Separates readings of known series from readings with new series names.
 *
 * Folding a new name costs several hundred times as much as folding a reading. So new names go into small separate
 * commands, and known series do not wait for thousands of new names in the same message.
 */

import type { Command } from '#commands/command.ts';
import { timesAt, type Observe } from '#commands/input/observe.ts';

/**
 * The most new names in one command, and the least that an entry may take. Folding them takes each member a few
 * milliseconds.
 */
export const NAMES_PER_PART = 512;

/** Up to this many new names cost about as much as one push of alerts, and are not paced. */
export const FEW_NAMES = 64;

/**
 * The most new names in one entry, however slow the disk is. Folding them takes each member about 25 ms. A reading that
 * fires an alert needs two or three consecutive entries before its notification is sent, and each of those entries can
 * be delayed by that much.
 */
export const NAMES_PER_ENTRY_MAX = 1_024;
/**
 * How long further new names are deferred after an entry with new names. Deferred names do not share an entry with
 * other inputs, and are not appended while a decision, an attempt or an outcome is in flight. Otherwise every entry of
 * a notification would wait for new names.
 */
const DEFERRED_MS_MAX = 50;
/** The most new series names per millisecond, which is about half of what a member can fold. */
const NAMES_PER_MS = 100;

/**
 * Returns how many new names an entry may have, given the time since the last entry with new names. Slower entries get
 * more.
 */
export function namesAfter(elapsedMs: number): number {
  return Math.min(NAMES_PER_ENTRY_MAX, Math.max(NAMES_PER_PART, elapsedMs * NAMES_PER_MS));
}

/** Whether new names may still be deferred, given the time since the last entry with new names. */
export function mayDefer(elapsedMs: number): boolean {
  return elapsedMs < DEFERRED_MS_MAX;
}

/** Returns the number of new series names in a command. */
export function namesIn(command: Command): number {
  return command.kind === 'observe' ? command.names.length : 0;
}

/** Returns the total number of new series names in `commands`. */
export function namesInAll(commands: readonly Command[]): number {
  return commands.reduce((sum, command) => sum + namesIn(command), 0);
}

/**
 * Splits `readings` into commands: first one with the readings of known series, then one for every {@link
 * NAMES_PER_PART} new names. Each reading is in exactly one command, together with its name.
 */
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

/** Returns the readings at `positions`, with the slice of names that starts at `firstName`. */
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
