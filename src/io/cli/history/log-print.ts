/** Formats the rows of `tocsin log`. Every format is streamed, so memory does not grow with the range. */

import { csvHead, csvLine } from '#base/lib/text/csv.ts';
import { markdownHead, markdownLine } from '#base/lib/text/markdown.ts';
import { timeOrNull, timeTextIn } from '#base/lib/time/time-text.ts';
import type { CommandRow, ReadingRow } from '#replay/entries/entry-rows.ts';
import { fitLine, splitTime, wrapLine } from '../shared/render-cells.ts';
import { cellText, type Format } from '../shared/render-table.ts';
import { padToWidth, widthOf } from '../shared/render-width.ts';
import { flushText } from './log-flushes.ts';

type Row = CommandRow | ReadingRow;

export interface LogLayout {
  /** What the rows are. It is also the name of the JSON document, and of its list. */
  readonly name: 'commands' | 'readings';
  readonly format: Format;
  readonly zone: string | null;
  /** The width of the terminal. If undefined, lines are not shortened. */
  readonly width: number | undefined;
}

const TITLES = {
  commands: ['INDEX', 'TIME', 'KIND', 'CONTENT'],
  readings: ['INDEX', 'TIME', 'SERIES', 'VALUE', 'OWN TIME', 'SOURCE'],
} as const;

/** On a terminal, a row is cut after about this many lines. `-o wide` shows the whole row. */
const ROW_LINES_MAX = 3;

/** In a pipe, this many rows are aligned together. Few rows keep `| head` prompt. */
const ALIGNED_ROWS = 32;

/** Yields the output lines of each batch of rows. `summary` is called after the last row. */
export async function* logLines(
  batches: AsyncIterable<readonly Row[]>,
  summary: () => object,
  { format, name, width, zone }: LogLayout,
): AsyncGenerator<readonly string[]> {
  const titles = TITLES[name];
  const widths = titles.map(() => 0);
  const terminal =
    name === 'readings' && format === 'table' && width ? { width, widths, day: '' } : null;
  let isFirst = true;
  if (format === 'json') yield [`{"schema":"tocsin.${name}/1","${name}":[`];
  if (format === 'csv') yield [csvHead(titles)];
  if (format === 'md') yield markdownHead(titles);
  const isPiped = width === undefined && (format === 'table' || format === 'wide');
  for await (const rows of isPiped ? evenly(batches) : batches) {
    if (format === 'jsonl') yield rows.map(jsonText);
    else if (format === 'json')
      yield rows.map((row, i) => (isFirst && i === 0 ? '' : ',') + jsonText(row));
    else if (format === 'csv') yield rows.map((row) => csvLine(cellsOf(row, zone)));
    else if (format === 'md')
      yield rows.map((row) => markdownLine(cellsOf(row, zone).map(cellText)));
    else {
      const table = [
        ...(isFirst ? [titles] : []),
        ...rows.map((row) =>
          (format === 'table' ? shortCellsOf : cellsOf)(row, zone).map(cellText),
        ),
      ];
      if (terminal) yield [...readingLines(table, terminal)];
      else
        yield alignedLines(table, widths).flatMap((line) =>
          format === 'table' ? fitted(line, width) : line,
        );
    }
    isFirst = false;
  }
  if (format === 'json') yield [`],"summary":${JSON.stringify(summary())}}`];
}

/** Batches end wherever a read has paused. With batches of one size, the same rows always get the same column widths. */
async function* evenly(batches: AsyncIterable<readonly Row[]>): AsyncGenerator<readonly Row[]> {
  let rows: Row[] = [];
  for await (const batch of batches) {
    for (const row of batch) {
      if (rows.push(row) < ALIGNED_ROWS) continue;
      yield rows;
      rows = [];
    }
  }
  if (rows.length > 0) yield rows;
}

/** Returns the cells for the default table, in which a `flush` is a sentence, and a `request` has short ids. */
function shortCellsOf(row: Row, zone: string | null): readonly string[] {
  if ('series' in row || (row.kind !== 'request' && row.kind !== 'flush'))
    return cellsOf(row, zone);
  const { node, sequence } = row.content;
  const text =
    row.kind === 'flush'
      ? flushText(row)
      : fieldsText({ node: String(node).slice(0, 8), sequence });
  return cellsOf({ ...row, content: {} }, zone).with(3, text);
}

function jsonText(row: Row): string {
  const own = 'series' in row && { ownTime: timeOrNull(row.ownTime) };
  return JSON.stringify({ ...row, at: timeOrNull(row.at), ...own });
}

function cellsOf(row: Row, zone: string | null): readonly string[] {
  const timeCell = (at: number): string => (at === 0 ? '' : timeTextIn(at, zone));
  const position = [String(row.index), timeCell(row.at)];
  return 'series' in row
    ? [...position, row.series, numberText(row.value), timeCell(row.ownTime), row.source]
    : [...position, row.kind, fieldsText(row.content)];
}

/** CSV would escape a number such as -1e-7 as a formula, so a negative number gets no exponent. */
function numberText(value: number): string {
  if (!/^-.*e/.test(String(value))) return String(value);
  return value.toLocaleString('en-US', { useGrouping: false, maximumSignificantDigits: 17 });
}

/** Formats an object as `name=value name=value`, without its empty fields. */
function fieldsText(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => [name, valueText(value)])
    .flatMap(([name, text]) => (text === '' ? [] : `${name}=${text}`))
    .join(' ');
}

function valueText(value: unknown): string {
  if (value === null || value === undefined) return '';
  if (Array.isArray(value)) return value.length === 0 ? '' : `[${value.map(valueText).join(', ')}]`;
  if (typeof value === 'object') return fieldsText(value).replace(/^.+$/s, '{$&}');
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  // A key of a group and a matcher have their own quotes, and are easier to read without escapes.
  return /\s/.test(text) && !text.includes('="') ? JSON.stringify(text) : text;
}

/** Pads the cells of a batch. `widths` holds the widest cell of each column so far, and is updated. */
function alignedLines(table: readonly (readonly string[])[], widths: number[]): readonly string[] {
  const last = widths.length - 1;
  for (const cells of table)
    for (let i = 0; i < last; i++) widths[i] = Math.max(widths[i] ?? 0, widthOf(cells[i] ?? ''));
  return table.map((cells) => cells.map((cell, i) => padToWidth(cell, widths[i] ?? 0)).join('  '));
}

/**
 * Yields one line for each reading, and a line with the date before the first reading of a day. `terminal` holds the
 * column widths and the last printed date, and is updated.
 */
function* readingLines(
  table: readonly (readonly string[])[],
  terminal: { readonly width: number; readonly widths: number[]; day: string },
): Generator<string> {
  const short = table.map((cells) => {
    const time = splitTime(cells[1]);
    const own = splitTime(cells[4]);
    return (own.day === time.day ? cells.with(4, own.clock) : cells).with(1, time.clock);
  });
  for (const [i, line] of alignedLines(short, terminal.widths).entries()) {
    const { day } = splitTime(table[i]?.[1]);
    if (day !== terminal.day) yield (terminal.day = day);
    // Only OWN TIME and SOURCE may be cut, because a part of a name or of a value would mislead.
    const uncutWidth = terminal.widths.slice(0, 4).reduce((sum, each) => sum + each + 2, 0);
    yield fitLine(line, Math.max(terminal.width, uncutWidth));
  }
}

function fitted(line: string, width: number | undefined): readonly string[] {
  const lines = wrapLine(fitLine(line, width && ROW_LINES_MAX * width), width);
  return Array.from(lines, (each) => fitLine(each, width));
}
