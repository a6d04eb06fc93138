/**
 * Formats the timeline of `tocsin replay` as a table, CSV, Markdown, JSON lines or one JSON document.
 *
 * All formats are streamed: the first lines are printed before the replay ends, and memory does not grow with the log.
 */

import { csvHead, csvLine } from '#base/lib/text/csv.ts';
import { markdownHead, markdownLine } from '#base/lib/text/markdown.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import type { TableRow } from '#replay/table/table-rows.ts';
import { eventJson } from '#replay/timeline/event-json.ts';
import {
  detailText,
  whoText,
  type EventKind,
  type TimelineEvent,
} from '#replay/timeline/timeline-event.ts';
import { splitTime, WIDTH_MIN } from '../shared/render-cells.ts';
import { cellText, type Format } from '../shared/render-table.ts';
import { padToWidth, prefixOf, widthOf } from '../shared/render-width.ts';

/** The summary at the end of `-o json` and `-o jsonl`. */
export type Summary = Readonly<Record<string, unknown>>;

export interface PrintOptions {
  readonly format: Format;
  readonly isColored: boolean;
  /** The width of the terminal. If undefined, lines are not wrapped. */
  readonly width?: number | undefined;
  /** The time zone of tables. Null or undefined means UTC. JSON is always in UTC. */
  readonly zone?: string | null;
  /**
   * Turns a recorded cause of muting into a readable name. It looks the cause up in the state at the most recent event.
   */
  readonly causeText?: (recorded: string) => string;
  /** Turns the events into the rows of the default table. Without it, each row has all details of its event. */
  readonly rowsOf?: ((events: AsyncIterable<TimelineEvent>) => AsyncIterable<TableRow>) | undefined;
}

/** Yields the output lines of a replay in the chosen format. `summary` is called after the last event. */
export async function* linesOf(
  events: AsyncIterable<TimelineEvent>,
  summary: () => Summary,
  options: PrintOptions,
): AsyncGenerator<string> {
  const rows = rowsOf(events, options);
  switch (options.format) {
    case 'table':
      yield* tableLines(rows, options);
      return;
    case 'wide':
      yield* tableLines(rows, { ...options, width: undefined });
      return;
    case 'csv':
      yield csvHead([...TITLES, DETAIL]);
      for await (const { cells } of rows) yield csvLine(cells);
      return;
    case 'md':
      yield* markdownHead([...TITLES, DETAIL]);
      for await (const { cells } of rows) yield markdownLine(cells);
      return;
    case 'jsonl':
      for await (const event of events) yield JSON.stringify(eventJson(event));
      yield JSON.stringify({ what: 'summary', schema: SCHEMA, ...summary() });
      return;
    case 'json': {
      let before = `{"schema":"${SCHEMA}","moments":[`;
      for await (const event of events) {
        yield before + JSON.stringify(eventJson(event));
        before = ',';
      }
      yield `${before === ',' ? '' : before}],"summary":${JSON.stringify(summary())}}`;
    }
  }
}

const SCHEMA = 'tocsin.replay/1';

const TITLES = ['INDEX', 'TIME', 'WHAT', 'WHO/ALERT'] as const;
const DETAIL = 'DETAIL';

async function* rowsOf(
  events: AsyncIterable<TimelineEvent>,
  options: PrintOptions,
): AsyncGenerator<Row> {
  const time = (at: number): string => timeTextIn(at, options.zone ?? null);
  if (options.rowsOf === undefined) {
    for await (const event of events) {
      const { at, index, what } = event;
      const texts = [whoText(event), detailText(event, options.causeText)];
      yield { what, cells: [String(index), time(at), what, ...texts] };
    }
    return;
  }
  for await (const row of options.rowsOf(events)) {
    const { at, event, index, more, times, what } = row;
    const isTable = options.format === 'table';
    const timeInRow = (other: number): string =>
      isTable ? shortTime(time(other), time(at)) : time(other);
    const subject = more === 0 ? row.subject : `${row.subject} and ${more} more`;
    const often = times === 1 ? '' : ` (×${times}, last at ${timeInRow(row.until)})`;
    const text = isTable ? withTimesOf(event, row.detail, timeInRow) : row.detail;
    const detail = text + often + (row.lacksOutcome ? ' (no outcome yet)' : '');
    yield { what, cells: [String(index), time(at), what, subject, detail] };
  }
}

/** Shortens a time to whole seconds. It keeps its date only if the row's time `ofRow` has another date. */
function shortTime(time: string, ofRow: string): string {
  const { clock, day } = splitTime(time);
  const seconds = clock.slice(0, 'hh:mm:ss'.length);
  return day === splitTime(ofRow).day ? seconds : `${time.split('T')[0]} ${seconds}`;
}

/** Rewrites the times in a text that are fields of `event`. A time that a person has written stays as it is. */
function withTimesOf(event: TimelineEvent, text: string, write: (at: number) => string): string {
  return text.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]{12}Z/g, (time) => {
    const at = Date.parse(time);
    return Object.values(event).includes(at) ? write(at) : time;
  });
}

/**
 * Column widths are measured on this many rows before printing starts. A wider cell in a later row shifts only its own
 * line.
 */
const MEASURED_ROWS = 200;

interface Row {
  readonly what: EventKind;
  readonly cells: readonly string[];
  /** The date to print above the row. Present on the first row of a day, if the cells have only the time of day. */
  readonly day?: string;
}

/** Yields the lines of a table. The default table has each date only once, and no milliseconds. */
async function* tableLines(
  rows: AsyncIterable<Row>,
  options: PrintOptions,
): AsyncGenerator<string> {
  let lastDay = '';
  let waiting: Row[] | null = [];
  let widths: readonly number[] = [];
  for await (const { cells, what } of rows) {
    let row: Row = { what, cells: cells.map(cellText) };
    if (options.format === 'table') {
      const { clock, day } = splitTime(cells[1]);
      const isNewDay = day !== '' && day !== lastDay;
      row = { what, cells: row.cells.with(1, clock.slice(0, 8)), ...(isNewDay && { day }) };
      if (isNewDay) lastDay = day;
    }
    if (waiting === null) {
      yield rowLine(row, widths, options);
    } else if (waiting.push(row) === MEASURED_ROWS) {
      widths = widthsOf(waiting, options);
      yield* firstLines(waiting, widths, options);
      waiting = null;
    }
  }
  if (waiting !== null) yield* firstLines(waiting, widthsOf(waiting, options), options);
}

function* firstLines(
  rows: readonly Row[],
  widths: readonly number[],
  options: PrintOptions,
): Generator<string> {
  yield fitCells([...TITLES, DETAIL], widths, options.width);
  for (const row of rows) yield rowLine(row, widths, options);
}

function rowLine(
  { cells, day, what }: Row,
  widths: readonly number[],
  { isColored, width }: PrintOptions,
): string {
  const line = fitCells(cells, widths, width);
  const color = isColored ? COLORS[what] : undefined;
  const colored = color === undefined ? line : `\u001b[${color}m${line}\u001b[0m`;
  return day === undefined ? colored : `${day}\n${colored}`;
}

/** The minimum useful width of the DETAIL column. If less width is left, each detail begins on a separate line. */
const DETAIL_MIN = 36;
/** WHO/ALERT gets at most this share of the width that it divides with DETAIL. */
const SUBJECT_SHARE = 0.45;

/** Joins the cells of a row. On a terminal, a cell that is too wide goes on in further lines, so no text is lost. */
function fitCells(cells: readonly string[], widths: readonly number[], width = 0): string {
  const filled = cells.map((cell, i) => padToWidth(cell, widths[i] ?? 0));
  if (width < WIDTH_MIN) return filled.join('  ');
  const [indexWidth = 0, , , widestSubject = 0] = widths;
  const [, , , subject = '', detail = ''] = cells;
  const start = `${filled.slice(0, 3).join('  ')}  `;
  const subjectWidth = Math.min(widestSubject, Math.floor((width - start.length) * SUBJECT_SHARE));
  const detailWidth = width - start.length - subjectWidth - 2;
  if (detailWidth < DETAIL_MIN) {
    const indent = ' '.repeat(indexWidth + 2);
    const [first, rest] = cut(start + subject, width);
    const below = [rest, detail].flatMap((text) => wrap(text, width - indent.length));
    return [first, ...below.map((line) => indent + line)].join('\n');
  }
  const left = wrap(subject, subjectWidth);
  const right = wrap(detail, detailWidth);
  return Array.from({ length: Math.max(left.length, right.length) }, (_, i) => {
    const lead = (i === 0 ? start : '').padEnd(start.length);
    return `${lead}${padToWidth(left[i] ?? '', subjectWidth)}  ${right[i] ?? ''}`.trimEnd();
  }).join('\n');
}

function wrap(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (let [line, rest] = cut(text, width); line + rest !== ''; [line, rest] = cut(rest, width))
    lines.push(line);
  return lines;
}

/** Splits a text after the last word that fits `width`. A word that is wider than that is split itself. */
function cut(text: string, width: number): readonly [first: string, rest: string] {
  const fits = prefixOf(text, width).length;
  const space = text.lastIndexOf(' ', fits);
  const end = fits < text.length && space > 0 ? space : fits;
  return [text.slice(0, end).trimEnd(), text.slice(end).trimStart()];
}

/**
 * The ANSI styles that emphasize important rows, such as bold for notifications, red for firing and green for resolved
 * alerts.
 */
const COLORS: Partial<Readonly<Record<EventKind, string>>> = {
  firing: '31',
  resolved: '32',
  notify: '1',
  withhold: '33',
  damage: '1;31',
  unreadable: '1;31',
  gap: '35',
};

/** Returns the width of each column except the last, which needs no padding. */
function widthsOf(rows: readonly Row[], { format }: PrintOptions): readonly number[] {
  const widthMax = format === 'wide' ? WIDE_COLUMN_MAX : COLUMN_MAX;
  return TITLES.map((title, i) =>
    rows.reduce(
      (max, { cells }) => Math.max(max, Math.min(widthOf(cells[i] ?? ''), widthMax)),
      title.length,
    ),
  );
}

/**
 * The maximum width of a column, by default and with `--full`. Otherwise one alert with many labels would push the
 * details of all rows off the screen.
 */
const COLUMN_MAX = 40;
const WIDE_COLUMN_MAX = 60;
