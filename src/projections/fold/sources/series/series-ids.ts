/**
 * Assigns ids to series names, and validates ids that a node looked up before it proposed a command.
 *
 * An id in a command refers either to the name that it had at the lookup, or to nothing. Freed ids are reused, the
 * lowest first, so that pages stay full. To detect reuse, each removal of series starts a new generation, and the state
 * records the generation in which each id was last freed. An id in a command is valid only if the command's generation
 * is at least that.
 */

import type { Facts, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { NameIndex } from '#state/store/name-index.ts';
import { idAt, pagesIn, rowsOf } from '#state/store/paged-table.ts';
import type { Transaction } from '#state/transaction.ts';

/** Builds the index from series names to series ids. */
export function* seriesIdsOf(state: State): Interruptible<NameIndex> {
  const ids = new NameIndex();
  for (const [id, name] of rowsOf(state.series)) {
    ids.set(name, id);
    yield;
  }
  return ids;
}

/** Returns the number of series: all ids that were ever assigned, minus the free ids. */
export function seriesTotal({ forgotten, seriesCount }: Facts): number {
  return seriesCount - (forgotten?.free ?? 0);
}

/**
 * Returns the current generation, which counts the removals of series and starts at 0. A command carries the generation
 * in which its ids were looked up.
 */
export function seriesGenerationOf({ forgotten }: Facts): number {
  return forgotten?.generation ?? 0;
}

/** Allocates an id for a new series. */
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
  const { generation = 0, free = 0, firstFree = Infinity } = tx.facts.forgotten ?? {};
  const forgotten = {
    generation: generation + 1,
    free: free + ids.length,
    firstFree: ids.reduce((first, id) => Math.min(first, id), firstFree),
  };
  tx.facts = { ...tx.facts, forgotten };
  for (const id of ids) tx.setRow('generations', id, forgotten.generation);
}

/**
 * Whether an id has been freed since it was looked up in `generation`. An id without a row in `generations` was never
 * freed.
 */
export function isFreedSince(tx: Transaction, id: number, generation: number): boolean {
  return (tx.rowAt('generations', id) ?? 0) > generation;
}

/** Returns the name of series `id`. Throws if there is no such series. */
export function seriesName(tx: Transaction, id: number): string {
  const name = tx.rowAt('series', id);
  if (name === undefined) throw new Error(`series ${id} has no name`);
  return name;
}

/** Returns the id of a series, or -1. It scans all names, because only a running node has an index of them. */
export function* seriesIdIn({ series }: State, name: string): Interruptible<number> {
  for (const [position, page] of pagesIn(series)) {
    const row = page.rows.indexOf(name);
    if (row >= 0) return idAt(position, page, row);
    yield;
  }
  return -1;
}
