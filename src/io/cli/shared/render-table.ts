/**
 * Formats lists in the output formats that all listing commands offer. Tables look like kubectl's tables: titles in
 * capitals, two spaces between columns, and no borders.
 */

import { Option } from 'commander';
import { escapedLine } from '#base/lib/text/characters.ts';
import { csvHead, csvLine } from '#base/lib/text/csv.ts';
import { markdownHead, markdownLine } from '#base/lib/text/markdown.ts';
import type { ListName, ListRow } from './documents.ts';
import { listSchemaName } from './list-schema.ts';
import { INDENT, WIDTH_MIN, wrapLine } from './render-cells.ts';
import { padToWidth, widthOf } from './render-width.ts';

/**
 * The output formats of a list. `table` fits the terminal, and `wide` prints each row in full on one line. `json` is
 * one document, and `jsonl` is one object per line. `csv` is for spreadsheets, and `md` is a Markdown table.
 */
export const FORMATS = ['table', 'wide', 'json', 'jsonl', 'csv', 'md'] as const;

export type Format = (typeof FORMATS)[number];

/** Returns the `--output` flag. The first of the formats is the default. */
export function outputOption(formats: readonly string[] = FORMATS): Option {
  return new Option('-o, --output <format>', 'output format').choices(formats).default(formats[0]);
}

export interface Column<Row> {
  readonly title: string;
  /** Returns the cell for people. An empty string means "nothing", and a table shows it as `-`. */
  readonly text: (row: Row) => string;
  /** Returns the CSV cell, if it differs from `text`. */
  readonly csvText?: (row: Row) => string;
}

/** Returns the lines of a table, beginning with the titles. */
export function tableLines<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
): readonly string[] {
  const { lines, widths } = measure(columns, rows);
  return lines.map((line) => joinCells(line, widths));
}

/**
 * Returns the lines of a table that fits a terminal. Columns that do not fit are not dropped: they continue on an
 * indented line below the row.
 */
export function terminalLines<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  width: number | undefined,
): readonly string[] {
  const { lines, widths } = measure(columns, rows);
  const columnRuns = columnRunsOf(widths, width);
  return lines.flatMap((line, row) =>
    columnRuns.flatMap(({ from, to }) => {
      const cells = line.slice(from, to);
      if (from === 0) return [joinCells(cells, widths)];
      if (row > 0 && cells.every((cell) => cell === '-')) return [];
      const text = INDENT + joinCells(cells, widths.slice(from, to));
      return to - from > 1 ? [text] : limitLines([...wrapLine(text, width)]);
    }),
  );
}

/** The maximum number of lines for one wrapped cell. `-o wide` shows the whole cell. */
const CELL_LINES_MAX = 4;

function limitLines(lines: readonly string[]): readonly string[] {
  if (lines.length <= CELL_LINES_MAX) return lines;
  const shown = lines.slice(0, CELL_LINES_MAX);
  return [...shown.slice(0, -1), `${shown.at(-1) ?? ''} …`];
}

interface ColumnRun {
  readonly from: number;
  readonly to: number;
}

/** Splits the columns into runs that each fit on one line of the terminal. */
function columnRunsOf(widths: readonly number[], width: number | undefined): readonly ColumnRun[] {
  const columnRuns: ColumnRun[] = [];
  let from = 0;
  let used = 0;
  for (const [i, own] of widths.entries()) {
    if (i > from && width !== undefined && width >= WIDTH_MIN && used + own > width) {
      columnRuns.push({ from, to: i });
      [from, used] = [i, INDENT.length];
    }
    used += own + 2;
  }
  return [...columnRuns, { from, to: widths.length }];
}

interface Measured {
  /** The cells of each line. The first line has the titles. */
  readonly lines: readonly (readonly string[])[];
  readonly widths: readonly number[];
}

function measure<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): Measured {
  const cells = rows.map((row) => columns.map(({ text }) => cellText(text(row))));
  const lines = [columns.map(({ title }) => title), ...cells];
  const widths = columns.map((_, i) => lines.reduce((max, line) => widest(max, line[i]), 0));
  return { lines, widths };
}

function joinCells(cells: readonly string[], widths: readonly number[]): string {
  return cells
    .map((cell, i) => (i === cells.length - 1 ? cell : padToWidth(cell, widths[i] ?? 0)))
    .join('  ')
    .trimEnd();
}

/**
 * Returns the lines of a list in the given format. `name` is the name of the list's JSON document. A tool that can run
 * inside a node must pass the `width` of its client's terminal.
 */
export function listLines<Name extends ListName, Row extends ListRow<Name>>(
  name: Name,
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  format: Format,
  width: number | undefined = terminalWidth(),
): readonly string[] {
  switch (format) {
    case 'json':
      return [JSON.stringify({ schema: listSchemaName(name), [name]: rows }, null, 2)];
    case 'jsonl':
      return rows.map((row) => JSON.stringify(row));
    case 'table':
      return terminalLines(columns, rows, width);
    case 'wide':
      return tableLines(columns, rows);
    case 'csv':
    case 'md':
      return cellLines(columns, rows, format);
  }
}

/** Returns the width of the terminal, or undefined if stdout is not a terminal. */
export function terminalWidth(): number | undefined {
  return process.stdout.isTTY ? process.stdout.columns : undefined;
}

/** Returns the lines of a CSV or Markdown table. No cell is shortened. */
export function cellLines<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  format: 'csv' | 'md',
): readonly string[] {
  if (format === 'md') {
    const lines = rows.map((row) => markdownLine(columns.map(({ text }) => text(row) || '-')));
    return [...markdownHead(columns.map(({ title }) => title)), ...lines];
  }
  const lines = rows.map((row) => csvLine(columns.map(({ text, csvText = text }) => csvText(row))));
  return [csvHead(columns.map(({ title }) => title)), ...lines];
}

function widest(max: number, cell: string | undefined): number {
  return Math.max(max, widthOf(cell ?? ''));
}

/**
 * Escapes control characters, so that untrusted text cannot move the cursor, colour the terminal or
 * begin a new line.
 */
export function cellText(text: string): string {
  return text === '' ? '-' : escapedLine(text);
}
