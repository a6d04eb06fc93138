/** Declares a row that differs between two states. This is also its shape in JSON output. */

export interface Change {
  /** `unreadable` stands for pages of a table that differ but cannot be compared, because one side cannot be read. */
  readonly change: 'added' | 'removed' | 'changed' | 'unreadable';
  readonly table: string;
  /** The key of the row. Empty if `change` is `unreadable`. */
  readonly key: string;
  /** The number of unreadable pages, if `change` is `unreadable`. */
  readonly pages?: number;
  /** The row in the first state. Absent if the row was added. */
  readonly before?: unknown;
  /** The row in the second state. Absent if the row was removed. */
  readonly after?: unknown;
}

const TIMES = { from: Date.parse('2001-09-09'), to: Date.parse('2200-01-01') } as const;

/** Returns whether a number in a row lies in the range of times, which rows store as epoch milliseconds. */
export function mayBeTime(value: number): boolean {
  return value > TIMES.from && value < TIMES.to;
}
