/**
 * Formats the timeline of `tocsin replay` as a table, CSV, Markdown, JSON lines or one JSON document.
 *
 * All formats are streamed: the first lines are printed before the replay ends, and memory does not grow with the log.
 */

import { eventJson } from '../../replay/timeline/event-json.ts';
import { Repeats, type Repeated } from '../../replay/timeline/repeats.ts';
import { timeTextIn } from '../../lib/time/time-text.ts';
import {
  detailText,
  whoText,
  type EventKind,
  type TimelineEvent,
} from '../../replay/timeline/timeline-event.ts';
import { csvHead, csvLine } from '../../lib/text/csv.ts';
import { fitLine, markdownHead, markdownLine } from '../shared/render-cells.ts';
import { cellText, type Format } from '../shared/render-table.ts';
import { padToWidth, widthOf } from '../shared/render-width.ts';

/** The summary at the end of `-o json` and `-o jsonl`. */
export type Summary = Readonly<Record<string, unknown>>;

export interface PrintOptions {
  readonly format: Format;
  readonly isColored: boolean;
  /** The width of the terminal. If undefined, lines are not shortened. */
  readonly width?: number | undefined;
  /** The time zone of tables. Null or undefined means UTC. JSON is always in UTC. */
  readonly zone?: string | null;
  /**
   * Turns a recorded cause of muting into a readable name. It looks the cause up in the state at the most recent event.
   */
  readonly causeText?: (recorded: string) => string;
}

/** Yields the output lines of a replay in the chosen format. `summary` is called after the last event. */
export async function* linesOf(
  events: AsyncIterable<TimelineEvent>,
  summary: () => Summary,
  options: PrintOptions,
): AsyncGenerator<string> {
  switch (options.format) {
    case 'table':
      yield* tableLines(collapseRepeats(events), options);
      return;
    case 'wide':
      yield* tableLines(each(events), { ...options, width: undefined });
      return;
    case 'csv':
      yield csvHead([...TITLES, DETAIL]);
      for await (const row of each(events)) yield csvLine(cellsOf(row, options));
      return;
    case 'md':
      yield* markdownHead([...TITLES, DETAIL]);
      for await (const row of collapseRepeats(events)) yield markdownLine(cellsOf(row, options));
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

async function* collapseRepeats(events: AsyncIterable<TimelineEvent>): AsyncGenerator<Repeated> {
  const repeats = new Repeats();
  for await (const event of events) yield* repeats.take(event);
  yield* repeats.end();
}

async function* each(events: AsyncIterable<TimelineEvent>): AsyncGenerator<Repeated> {
  for await (const event of events) yield { event, times: 1, since: event.at };
}

/**
 * Column widths are measured on this many rows before printing starts. A wider cell in a later row shifts only its own
 * line.
 */
const MEASURED_ROWS = 200;

interface Row {
  readonly what: EventKind;
  readonly cells: readonly string[];
}

async function* tableLines(
  repeated: AsyncIterable<Repeated>,
  options: PrintOptions,
): AsyncGenerator<string> {
  let waiting: Row[] | null = [];
  let widths: readonly number[] = TITLES.map((title) => title.length);
  for await (const each of repeated) {
    // Build the cells before reading the next event, because `causeText` uses the state at the current event.
    const row = { what: each.event.what, cells: cellsOf(each, options).map(cellText) };
    if (waiting === null) {
      yield rowLine(row, widths, options);
    } else if (waiting.push(row) === MEASURED_ROWS) {
      widths = widthsOf(waiting, widths);
      yield* firstLines(waiting, widths, options);
      waiting = null;
    }
  }
  if (waiting !== null) yield* firstLines(waiting, widthsOf(waiting, widths), options);
}

function* firstLines(
  rows: readonly Row[],
  widths: readonly number[],
  options: PrintOptions,
): Generator<string> {
  const titles = TITLES.map((title, i) => title.padEnd(widths[i] ?? 0)).join('  ');
  yield isNarrow(widths, options.width)
    ? fitLine(titles.trimEnd(), options.width)
    : `${titles}  ${DETAIL}`;
  for (const row of rows) yield rowLine(row, widths, options);
}

function cellsOf({ event, since, times }: Repeated, options: PrintOptions): readonly string[] {
  const { causeText, zone = null } = options;
  const detail = detailText(event, causeText);
  const often = times === 1 ? '' : `×${times} since ${timeTextIn(since, zone)}: `;
  const position = [String(event.index), timeTextIn(event.at, zone)];
  return [...position, event.what, whoText(event), often + detail];
}

function rowLine(
  { cells, what }: Row,
  widths: readonly number[],
  { isColored, width }: PrintOptions,
): string {
  const filled = cells.map((cell, i) => padToWidth(cell, widths[i] ?? 0));
  const detail = filled.at(-1) ?? '';
  const line = isNarrow(widths, width)
    ? [
        fitLine(filled.slice(0, -1).join('  ').trimEnd(), width),
        fitLine(' '.repeat((widths[0] ?? 0) + 2) + detail, width),
      ].join('\n')
    : fitLine(filled.join('  '), width);
  const color = isColored ? COLORS[what] : undefined;
  return color === undefined ? line : `\u001b[${color}m${line}\u001b[0m`;
}

/** The minimum useful width of the DETAIL column. If less width is left, each detail is printed on a separate line. */
const DETAIL_MIN = 40;

function isNarrow(widths: readonly number[], width: number | undefined): boolean {
  if (width === undefined) return false;
  return width - widths.reduce((sum, each) => sum + each + 2, 0) < DETAIL_MIN;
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

/** Returns the width of each column except the last, which needs no padding. `least` has the minimum widths. */
function widthsOf(rows: readonly Row[], least: readonly number[]): readonly number[] {
  return least.map((width, i) =>
    rows.reduce(
      (max, { cells }) => Math.max(max, Math.min(widthOf(cells[i] ?? ''), WIDTH_MAX)),
      width,
    ),
  );
}

/**
 * The maximum width of a column. Otherwise one alert with many labels would push the details of all rows off the
 * screen.
 */
const WIDTH_MAX = 60;
