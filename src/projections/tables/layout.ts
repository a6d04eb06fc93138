/**
 * The layout of a table of the state: how its rows are stored, and how `tocsin snapshot show`
 * prints them. A file of this folder defines each table; `../tables.ts` lists them.
 */

import type { Pages } from '../store/pages.ts';
import type { UnderKeys } from '../store/row-page.ts';
import type { Steps } from '../store/steps.ts';
import { emptyTable, type Table } from '../store/table.ts';
import type { Timers } from '../store/timers.ts';

/** One row, which is one page. */
export interface WholeLayout<Row> {
  readonly layout: 'whole';
  /** The row before the first entry of a log. */
  readonly initial: Row;
  /**
   * False for a row that means the same as an absent page, so that the root hashes of older
   * snapshots do not change.
   */
  hasPage(row: Row): boolean;
  /** What tools show as a row: the whole, or each field under its name. */
  readonly rows: 'whole' | 'fields';
}

/** Rows by a text, such as a fingerprint or an id. */
export interface KeyedLayout<Row> {
  readonly layout: 'keyed';
  readonly initial: Table<Row>;
  /** For rows that snapshots and tools have in another form than the fold. */
  readonly form?: StoredForm<Row>;
}

/** Both ways between a row of the fold and the same row as it is stored and shown. */
export interface StoredForm<Row> {
  stored(row: Row, underKeys: UnderKeys): object;
  restored(stored: unknown): Row;
  /** For rows that can be large: a row with the same stored form, for which `stored` takes a short time. */
  prepared?(row: Row): Steps<Row>;
}

/** Rows by a small whole number. */
export interface NumberedLayout<Row> {
  readonly layout: 'numbered';
  readonly initial: Pages<Row>;
  readonly form?: StoredForm<Row>;
}

/** Times by key, found by the earliest. */
export interface TimersLayout {
  readonly layout: 'timers';
  readonly initial: Timers;
}

export function keyed<Row>(form?: StoredForm<Row>): KeyedLayout<Row> {
  const layout = { layout: 'keyed', initial: emptyTable<Row>() } as const;
  return form === undefined ? layout : { ...layout, form };
}

export function numbered<Row>(form?: StoredForm<Row>): NumberedLayout<Row> {
  const layout = { layout: 'numbered', initial: {} } as const;
  return form === undefined ? layout : { ...layout, form };
}

export function timers(): TimersLayout {
  return { layout: 'timers', initial: {} };
}

/** A log time as text in UTC; 0 is "not set". The pure folders have no time zones. */
export type TimeText = (epochMs: number) => string;

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row, timeText: TimeText) => string;
}

/** How a table is printed as text. `Needed` is the part of the state that it reads. */
export interface Section<Needed> {
  readonly title: string;
  /** Titles of columns; null where each row is a name with its value. */
  readonly columns: readonly string[] | null;
  /** The cells of the first `max` rows, and the number of all rows. */
  readonly print: (state: Needed, max: number, timeText: TimeText) => SectionRows;
}

export interface SectionRows {
  readonly rows: readonly (readonly string[])[];
  readonly count: number;
}

/** A section with one line for each row that `rowsOf` finds. */
export function section<Needed, Row>(
  title: string,
  rowsOf: (state: Needed) => Iterable<Row>,
  columns: readonly Column<Row>[],
): Section<Needed> {
  const print = (state: Needed, max: number, timeText: TimeText): SectionRows => {
    const all = [...rowsOf(state)];
    const rows = all.slice(0, max).map((row) => columns.map(({ cell }) => cell(row, timeText)));
    return { rows, count: all.length };
  };
  return { title, columns: columns.map((column) => column.title), print };
}

/** What `../tables.ts` requires of each table, in addition to its layout. */
export interface Presentation {
  /** Null for tables that only tools read: `-o json` has the rows of all. */
  readonly section: Section<never> | null;
  /** Whether `snapshot show` prints the number of rows, and whether it prints 0. */
  readonly counted: 'always' | 'with rows' | 'never';
}

type AnyLayout =
  | WholeLayout<unknown>
  | KeyedLayout<unknown>
  | NumberedLayout<unknown>
  | TimersLayout;

export type Layout = AnyLayout['layout'];

export type TableDefinition = Presentation & AnyLayout;
