/**
 * Counts the rows that walks over the state have read, and those that were written.
 *
 * Promise: no result depends on the count, only the points at which work pauses, and simulated time: a simulation adds
 * time for each row, so that long work also takes long there, and detects a walk that does not pause.
 */

/** So many nodes of an index take as long as one row. A power of two, so that sums are exact. */
export const NODES_PER_ROW = 32;

/** In a typed array, because V8 allocates each fraction that is assigned to a variable of a module. */
const count = new Float64Array(1);

export function visitRow(): void {
  visitRows(1);
}

export function visitRows(more: number): void {
  count[0] = rowsVisited() + more;
}

export function visitNodes(nodes: number): void {
  visitRows(nodes / NODES_PER_ROW);
}

/** Rows since the process began. */
export function rowsVisited(): number {
  return count[0] as number;
}
