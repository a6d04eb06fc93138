/**
 * The changes between two versions of a table, found by comparing the identity of pages.
 *
 * Promise: equal pages are the same objects when one version was made from the other, so the cost
 * depends on the changed pages. The result is correct for any two tables.
 */

import { NO_ROWS, type RowPage } from './row-page.ts';
import { entries, LEVEL_SLOTS, type Directories, type Table } from './table.ts';

export interface RowChange<Row> {
  readonly key: string;
  readonly before: Row | undefined;
  readonly after: Row | undefined;
}

/** The indexes of all directories that are not the same object in both tables. */
export function changedDirectories<Row>(before: Table<Row>, after: Table<Row>): readonly number[] {
  return changedSlots(before.directories, after.directories);
}

type Level = Readonly<Record<number, object>>;

/** The numbers under which two levels of a table do not have the same object. */
export function changedSlots(before: Level, after: Level): readonly number[] {
  if (before === after) return [];
  const positions = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...positions].map(Number).filter((position) => before[position] !== after[position]);
}

/** The rows that differ in the directory at `position`. */
export function changesIn<Row>(
  before: Pick<Table<Row>, 'directories'>,
  after: Pick<Table<Row>, 'directories'>,
  position: number,
): readonly RowChange<Row>[] {
  // A directory without rows does not exist.
  const [old, current] = [before.directories[position] ?? {}, after.directories[position] ?? {}];
  const changes: RowChange<Row>[] = [];
  // To list the keys of a directory would make a text of each number.
  for (let slot = 0; slot < LEVEL_SLOTS; slot++) {
    const [left, right] = [old[slot], current[slot]];
    if (left === right) continue;
    for (const change of changesOfPage<Row>(left ?? NO_ROWS, right ?? NO_ROWS)) {
      changes.push(change);
    }
  }
  return changes;
}

/** The rows that differ between two pages: both have their keys in the same order. */
function* changesOfPage<Row>(before: RowPage<Row>, after: RowPage<Row>): Generator<RowChange<Row>> {
  if (before.keys === after.keys) {
    // The usual case: only rows have changed.
    for (const [i, row] of after.rows.entries()) {
      if (row !== before.rows[i]) {
        yield { key: after.keys[i] as string, before: before.rows[i], after: row };
      }
    }
    return;
  }
  let [i, j] = [0, 0];
  while (i < before.keys.length || j < after.keys.length) {
    const [old, current] = [before.keys[i], after.keys[j]];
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

/** The rows of the directory at `position`, in the order of {@link entries}. */
export function entriesOf<Row>(
  directory: Directories<Row>[number],
): Generator<readonly [key: string, row: Row]> {
  return entries({ size: 0, directories: { 0: directory } });
}
