/**
 * Counts the rows of the state that were read or written, as a measure of work that needs no clock.
 *
 * No result depends on the count. It only determines where long work yields, and how much time passes in the simulator.
 * The simulator charges time for each row, so that it can detect a scan that does not yield.
 */

/** Visiting this many nodes of an index counts as visiting one row. It is a power of two, so that sums are exact. */
export const NODES_PER_ROW = 32;

/**
 * The counter is in a typed array, because V8 allocates a heap number each time a fraction is assigned to a module
 * variable.
 */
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

/** Returns the number of rows visited since the process started. */
export function rowsVisited(): number {
  return count[0] as number;
}
