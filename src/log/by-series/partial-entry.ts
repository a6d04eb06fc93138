/** Declares an entry of which only some readings are present, and decodes the entries that readings are cut out of. */

import type { Batch } from '#commands/command.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { decodeBatch } from '../codec.ts';
import type { LogEntry } from '../entry.ts';

/**
 * An entry with only the readings that a query has selected, or that damage has spared. The readings keep their order.
 * A node must never fold such an entry.
 */
export interface PartialEntry extends Batch {
  readonly index: number;
  /** The number of readings in the whole entry. */
  readonly readings: number;
  /** The number of entries directly before this entry that a query has left out. See `SeriesSelection.skips`. */
  readonly skipped?: number;
  /** Set if damage has cost readings of this entry. Otherwise the entry has all the selected readings. */
  readonly hasLoss?: true;
}

/** The type of an entry that holds a batch of commands. The log knows no other type, and only packing needs this one. */
const BATCH_TYPE = 1;

/** Returns the batch of an entry, or null if the entry is of another type or this build cannot decode it. */
export function batchOf({ data, type }: Pick<LogEntry, 'data' | 'type'>): Batch | null {
  try {
    return type === BATCH_TYPE ? decodeBatch(data) : null;
  } catch (error) {
    if (error instanceof MalformedCommand) return null;
    throw error;
  }
}
