/**
 * Ids of series: assigns one to a new name, and resolves an id that a sender looked up earlier.
 *
 * Promise: an id that a sender looked up refers to the name that it had then, or to nothing. Freed
 * ids are assigned again, the lowest first, so that pages stay full. Each removal of series begins
 * a new generation; the state has the generation in which an id was last freed, and a command is
 * valid for the id only if its generation is not older.
 */

import type { Facts } from '../state.ts';
import type { Transaction } from '../transaction.ts';

/** How many series there are. Without a series that was forgotten, no id below the count is free. */
export function seriesTotal({ forgotten, seriesCount }: Facts): number {
  return seriesCount - (forgotten?.free ?? 0);
}

/**
 * The number of removals of series, 0 at first; a sender names it with the ids that it has looked
 * up.
 */
export function seriesGenerationOf({ forgotten }: Facts): number {
  return forgotten?.generation ?? 0;
}

/** Takes an id for a new name. */
export function takeSeriesId(tx: Transaction): number {
  const { forgotten, seriesCount } = tx.facts;
  if (forgotten === undefined || forgotten.free === 0) {
    tx.facts = { ...tx.facts, seriesCount: seriesCount + 1 };
    return seriesCount;
  }
  let id = forgotten.firstFree;
  while (tx.rowAt('series', id) !== undefined) id++;
  const rest = { ...forgotten, free: forgotten.free - 1, firstFree: id + 1 };
  tx.facts = { ...tx.facts, forgotten: rest };
  return id;
}

/** Frees the ids of series whose rows were removed. */
export function freeSeriesIds(tx: Transaction, ids: readonly number[]): void {
  if (ids.length === 0) return;
  // The count begins with the first removed series.
  const { generation = 0, free = 0, firstFree = Infinity } = tx.facts.forgotten ?? {};
  const forgotten = {
    generation: generation + 1,
    free: free + ids.length,
    firstFree: ids.reduce((first, id) => Math.min(first, id), firstFree),
  };
  tx.facts = { ...tx.facts, forgotten };
  for (const id of ids) tx.setRow('generations', id, forgotten.generation);
}

/** Whether an id that was looked up in this generation was freed since; one without a row never was. */
export function isFreedSince(tx: Transaction, id: number, generation: number): boolean {
  return (tx.rowAt('generations', id) ?? 0) > generation;
}

/** The name of a series that breaches, timers or readings are about. Throws when there is none. */
export function seriesName(tx: Transaction, id: number): string {
  const name = tx.rowAt('series', id);
  if (name === undefined) throw new Error(`series ${id} has no name`);
  return name;
}
