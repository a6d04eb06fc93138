/**
 * Types and helpers to define a table of the state: how its rows are stored, and how `tocsin snapshot show` prints
 * them. Each table is defined in a file of this folder, and `../tables.ts` lists them all.
 */

import type { Interruptible } from '../store/interruptible.ts';
import type { PagedTable } from '../store/paged-table.ts';
import type { UnderKeys } from '../store/row-page.ts';
import { emptyTable, type Table } from '../store/table.ts';
import type { Timers } from '../store/timers.ts';

/** A table that consists of a single row, stored as one page. */
export interface WholeLayout<Row> {
  readonly layout: 'whole';
  /** The row before the first entry of a log. */
  readonly initial: Row;
  /**
   * Whether the row is stored at all. Return false for a row that means the same as a missing page, so that the root
   * hashes of older snapshots do not change.
   */
  hasPage(row: Row): boolean;
  /** Whether tools show the table as one row (`whole`), or each of its fields as a separate row (`fields`). */
  readonly rows: 'whole' | 'fields';
}

/** A table whose rows are keyed by a string, such as a fingerprint or an id. */
export interface KeyedLayout<Row> {
  readonly layout: 'keyed';
  readonly initial: Table<Row>;
  /** Present if snapshots and tools use a different form of the rows than the fold does. */
  readonly form?: StoredForm<Row>;
}

/** Converts a row between its form in memory and the form in which it is stored and shown. */
export interface StoredForm<Row> {
  stored(row: Row, underKeys: UnderKeys): object;
  restored(stored: unknown): Row;
  /**
   * Does the slow part of converting a large row in advance, yielding to the event loop. Returns an equivalent row for
   * which `stored` is fast.
   */
  prepared?(row: Row): Interruptible<Row>;
}

/** A table whose rows are keyed by a small integer. */
export interface NumberedLayout<Row> {
  readonly layout: 'numbered';
  readonly initial: PagedTable<Row>;
  readonly form?: StoredForm<Row>;
}

/** A table of timers: a time for each key, indexed so that the earliest is found quickly. */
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

/**
 * Formats a log time, where 0 means "not set". The caller supplies it, because the pure folders have no date
 * formatting.
 */
export type TimeText = (epochMs: number) => string;

/** Turns times and ids into text for people. An id whose name is not known is returned as it is. */
export interface Names {
  readonly time: TimeText;
  alert(fingerprint: string): string;
  /** Names the alerts of a notification. */
  notified(
    alerts: Readonly<Record<'firing' | 'resolved' | 'groupLabels', readonly string[]>>,
  ): string;
  member(id: string): string;
  rule(id: string): string;
  silence(id: string): string;
  /** Says what a timer is about, and what happens at its time. */
  timer(table: string, key: string): string;
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row, timeText: TimeText, names: Names) => string;
}

/** Describes how a table is printed as text. `Needed` is the part of the state that printing reads. */
export interface Section<Needed> {
  readonly title: string;
  /** The titles of the columns; null if each row is a name with its value. */
  readonly columns: readonly string[] | null;
  /** Returns the cells of the first `max` rows, and the total number of rows. */
  readonly print: (state: Needed, max: number, names: Names) => SectionRows;
}

export interface SectionRows {
  readonly rows: readonly (readonly string[])[];
  readonly count: number;
}

/** Creates a section that prints one line for each row that `rowsOf` returns. */
export function section<Needed, Row>(
  title: string,
  rowsOf: (state: Needed) => Iterable<Row>,
  columns: readonly Column<Row>[],
): Section<Needed> {
  const print = (state: Needed, max: number, names: Names): SectionRows => {
    const all = [...rowsOf(state)];
    const rows = all
      .slice(0, max)
      .map((row) => columns.map(({ cell }) => cell(row, names.time, names)));
    return { rows, count: all.length };
  };
  return { title, columns: columns.map((column) => column.title), print };
}

/** What `../tables.ts` requires of each table, in addition to its layout. */
export interface Presentation {
  /** How the table is printed as text. Null if it has no text section; `-o json` still includes its rows. */
  readonly section: Section<never> | null;
  /** When `snapshot show` prints the table's number of rows: always, only if it has rows, or never. */
  readonly counted: 'always' | 'with rows' | 'never';
}

type AnyLayout =
  | WholeLayout<unknown>
  | KeyedLayout<unknown>
  | NumberedLayout<unknown>
  | TimersLayout;

export type Layout = AnyLayout['layout'];

export type TableDefinition = Presentation & AnyLayout;
