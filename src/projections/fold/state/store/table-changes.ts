/**
 * Finds the changes between two versions of a table by comparing the identity of their pages.
 *
 * If one version was derived from the other, their unchanged pages are the same objects, so the cost depends only on
 * the changed pages. The result is correct for any two tables.
 */

import { NO_ROWS, type RowPage } from './row-page.ts';
import { entries, LEVEL_SLOTS, type Directories, type Table } from './table.ts';

export interface RowChange<Row> {
  readonly key: string;
  readonly before: Row | undefined;
  readonly after: Row | undefined;
}

/** Returns the indexes of the directories that are not the same object in both tables. */
export function changedDirectories<Row>(before: Table<Row>, after: Table<Row>): readonly number[] {
  return changedSlots(before.directories, after.directories);
}

type Level = Readonly<Record<number, object>>;

/** Returns the keys under which two levels of a table hold different objects. */
export function changedSlots(before: Level, after: Level): readonly number[] {
  if (before === after) return [];
  const positions = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...positions].map(Number).filter((position) => before[position] !== after[position]);
}

/** Returns the rows that differ between two tables in the directory at `position`. */
export function changesIn<Row>(
  before: Pick<Table<Row>, 'directories'>,
  after: Pick<Table<Row>, 'directories'>,
  position: number,
): readonly RowChange<Row>[] {
  // An empty directory is not stored.
  const old = before.directories[position] ?? {};
  const current = after.directories[position] ?? {};
  const changes: RowChange<Row>[] = [];
  // Loop over the numbers, because `Object.keys` would create a string for each.
  for (let slot = 0; slot < LEVEL_SLOTS; slot++) {
    const left = old[slot];
    const right = current[slot];
    if (left === right) continue;
    for (const change of changesOfPage<Row>(left ?? NO_ROWS, right ?? NO_ROWS)) {
      changes.push(change);
    }
  }
  return changes;
}

/** Yields the rows that differ between two pages, by merging their sorted keys. */
function* changesOfPage<Row>(before: RowPage<Row>, after: RowPage<Row>): Generator<RowChange<Row>> {
  if (before.keys === after.keys) {
    // The usual case: the keys are unchanged, and only rows differ.
    for (const [i, row] of after.rows.entries()) {
      if (row !== before.rows[i]) {
        yield { key: after.keys[i] as string, before: before.rows[i], after: row };
      }
    }
    return;
  }
  let i = 0;
  let j = 0;
  while (i < before.keys.length || j < after.keys.length) {
    const old = before.keys[i];
    const current = after.keys[j];
    const isInBefore = current === undefined || (old !== undefined && old <= current);
    const isInAfter = old === undefined || (current !== undefined && current <= old);
    const change = {
      key: (isInBefore ? old : current) as string,
      before: isInBefore ? before.rows[i++] : undefined,
      after: isInAfter ? after.rows[j++] : undefined,
    };
    if (change.before !== change.after) yield change;
  }
}

/** Yields the rows of one directory, in the same order as {@link entries}. */
export function entriesOf<Row>(
  directory: Directories<Row>[number],
): Generator<readonly [key: string, row: Row]> {
  return entries({ size: 0, directories: { 0: directory } });
}
