/**
 * `tocsin review DATA-DIR` shows the incidents, interruptions and hours on call of a period, beside the period before.
 *
 * The data directory is only read. The exit code is 0 only if the whole period is known.
 */

import { Command, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { escapeMarkdown } from '#base/lib/text/markdown.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import { findingsOf } from '#replay/reader/findings.ts';
import { outageNotes } from '#replay/reader/outages.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { readReview } from '#replay/review/review.ts';
import { csvLines, terminalCells, type Cells } from '#replay/review/tables.ts';
import {
  REVIEW_TABLES,
  type Review,
  type ReviewPeriod,
  type ReviewTable,
} from '#service/api/review.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import {
  cellLines,
  cellText,
  outputOption,
  terminalLines,
  type Column,
} from '../shared/render-table.ts';
import { byOption } from './by-option.ts';
import { POINT_HELP, rangeOf, sentenceOf, zoneOption, type RangeFlags } from './range-options.ts';
import { inRange } from './recorded-range.ts';
import { Progress } from './replay-progress.ts';
import { exitOf } from './replay-summary.ts';

interface Flags extends RangeFlags {
  readonly team?: string;
  readonly table?: ReviewTable;
  readonly output: 'table' | 'json' | 'csv' | 'md';
}

export function reviewCommand(io: CommandIo): Command {
  const command: Command = new Command('review')
    .argument('<data-dir>', 'data directory of a node, which may be running, or a backup file')
    .option('--since, --from <point>', 'start of the period (default: 30 days before its end)')
    .option(
      '--until, --to <point>',
      'the period ends just before this point (default: the end of the history)',
    )
    .option('--team <name>', 'count only the incidents, pages and schedules of this team')
    .addOption(
      new Option('--table <name>', 'print only this table; the default for CSV is people').choices(
        REVIEW_TABLES,
      ),
    )
    .addOption(byOption())
    .addOption(zoneOption())
    .addOption(outputOption(['table', 'json', 'csv', 'md']))
    .addHelpText('after', HELP);
  return command.action(async (directory: string, flags: Flags) => {
    if (flags.output === 'json' && flags.table !== undefined)
      command.error('error: the JSON has all tables (hint: remove --table, or write -o csv)');
    const { range: written, remarks } = rangeOf(flags, command, true);
    await new Output(io.stderr).lines(remarks);
    const run = (recording: Recording, range: Range): Promise<ExitCode> =>
      printReview(recording, range, flags, io);
    io.finish(
      await inRange(
        { directory, written, readsOutside: true },
        { ...io, acceptsBackup: true },
        run,
      ),
    );
  });
}

const HELP = `${POINT_HELP}

Each figure is followed by the figure of the period before, in brackets.
  incidents      incidents with an urgent firing
  expired        unresolved incidents with an expired alert, so the problem may remain
  interruptions  delivered pages; the pages of a person within five minutes count once
  working        interruptions from 08:00 to 18:00, Monday to Friday
  sleep          interruptions from 22:00 to 08:00
  healed         the share of incidents that recovered before anybody answered
  quiet-for      the value of \`for\` that would have prevented the flaps, as in tocsin noise
  available      the share of the known time in which Tocsin was running and had a leader

Without --tz, days are in UTC, and a person's hours are in the time zone of their schedule.

Exit codes:
  0  success
  1  the replayed state differs from a snapshot
  2  invalid command line
  3  part of the period is not known
  5  stored data is damaged

Examples:
  tocsin review /var/lib/tocsin
  tocsin review /var/lib/tocsin --from 2026-01-01 --to 2026-02-01 --tz Europe/Berlin
  tocsin review /var/lib/tocsin --from -90d --table schedules -o csv`;

const HEADINGS: Readonly<Partial<Record<ReviewTable, string>>> = {
  summary: 'Summary',
  teams: 'Teams',
  people: 'People',
  schedules: 'Hours on call by schedule',
  alerts: 'The alerts that woke people most',
  availability: "Tocsin's own availability",
};

async function printReview(
  recording: Recording,
  range: Range,
  flags: Flags,
  { stderr, stdout }: Terminals,
): Promise<ExitCode> {
  const { output, table, team, tz } = flags;
  const out = new Output(stdout);
  const diagnostics = new Output(stderr);
  const progress = new Progress(stderr, recording, range.to);
  const onProgress = (index: number): void => progress.at(index);
  const zones = { zone: tz ?? 'UTC', hoursZone: tz ?? null };
  const read = await readReview(recording, { range, team, ...zones, onProgress });
  progress.clear();
  if (!read.ok) return diagnostics.fail(EXIT.usage, sentenceOf(read));
  const { review } = read.value;
  const { current, previous } = review.periods;
  const findings = findingsOf(read.value.reader);
  if (output === 'json') await out.lines([JSON.stringify(review, null, 2)]);
  else if (output === 'csv') await out.lines(csvLines(review, table ?? 'people'));
  else if (output === 'md') await out.lines(markdownLines(review, table));
  else await out.lines(textLines(review, table, stdout.columns));
  const { damages, proof, unreadable } = findings;
  await diagnostics.lines([
    ...damages.map((damage) => `damaged: ${damage}`),
    ...unreadable.map((problem) => `unreadable: ${problem}`),
    ...proof.differences.map(({ index }) => `differs: the snapshot of index ${index}`),
    ...(output === 'table' || output === 'md'
      ? []
      : [previous, current].flatMap((period) => unknownLines(period, review.zone))),
  ]);
  const exit = exitOf({ ...findings, unknown: [] });
  return exit === EXIT.ok && current.unknown.length > 0 ? EXIT.unknown : exit;
}

const ONLY_URGENT =
  'A review counts only the incidents of urgent escalations. tocsin incidents and tocsin noise show the others too.';

function textLines(
  review: Review,
  only: ReviewTable | undefined,
  width: number | undefined,
): readonly string[] {
  return [
    ...openingLines(review),
    ...tablesOf(review, only).flatMap(({ columns, heading, rows }) => [
      '',
      ...(only ? [] : [heading]),
      ...terminalLines(columns, rows, width),
    ]),
  ];
}

function markdownLines(review: Review, only: ReviewTable | undefined): readonly string[] {
  const [title, ...remarks] = openingLines(review).map((line) => escapeMarkdown(line.trim()));
  return [
    `# ${title}`,
    ...remarks.flatMap((remark) => ['', remark]),
    ...tablesOf(review, only).flatMap(({ columns, heading, rows }) => [
      ...(only ? [] : ['', `## ${heading}`]),
      '',
      ...cellLines(columns, rows, 'md'),
    ]),
  ];
}

/** Returns the title of the review, and the remarks that apply to all its tables. */
function openingLines(review: Review): readonly string[] {
  const { periods, summary, team, zone } = review;
  return [
    `Review of ${team === undefined ? '' : `the team ${cellText(team)}, `}${periodText(periods.current, zone)} (${zone})`,
    ...(summary.previous === null
      ? [`The period before is unknown: ${periods.previous.unknown[0]?.reason}.`]
      : [
          `In brackets: ${periodText(periods.previous, zone)}`,
          ...unknownLines(periods.previous, zone),
        ]),
    ...unknownLines(periods.current, zone),
    ...dominantDayLines(review, 'current'),
    ...(summary.current?.incidents === 0 ? [ONLY_URGENT] : []),
    ...dominantDayLines(review, 'previous'),
  ];
}

interface PrintedTable {
  readonly heading: string;
  readonly columns: readonly Column<readonly string[]>[];
  readonly rows: Cells;
}

/** Returns the table `only`, or else the tables that have a heading. It leaves out a table without rows. */
function tablesOf(review: Review, only: ReviewTable | undefined): readonly PrintedTable[] {
  const tables = only === undefined ? REVIEW_TABLES.filter((each) => each in HEADINGS) : [only];
  return tables.flatMap((table) => {
    const cells = terminalCells(review, table);
    // These tables have many figures and few rows, so each figure gets a line.
    const [titles = [], ...rows] =
      table === 'summary' || table === 'teams' ? byFigure(cells, table) : cells;
    const columns = titles.map((title, i) => ({
      title: table === 'teams' && i > 0 ? cellText(title) : title.toUpperCase().replace(' ', '-'),
      text: (row: readonly string[]) => row[i] ?? '',
    }));
    return cells.length === 1 ? [] : { heading: HEADINGS[table] ?? '', columns, rows };
  });
}

/** Swaps the rows and the columns of a table. */
function byFigure(cells: Cells, table: 'summary' | 'teams'): Cells {
  const swapped = (cells[0] ?? []).map((_, i) => cells.map((row) => row[i] ?? ''));
  if (table === 'summary') return [['figure', 'value'], ...swapped];
  const [[, ...teams] = [], ...figures] = swapped;
  return [['figure', ...teams.map((team) => team || '(no team)')], ...figures];
}

/** Returns the lines about the times that may hide incidents: unknown parts and outages. */
function unknownLines({ outages = [], unknown }: ReviewPeriod, zone: string): readonly string[] {
  return [
    ...unknown.map((part) => `unknown: ${periodText(part, zone)}: ${part.reason}`),
    ...outageNotes(outages, zone === 'UTC' ? null : zone),
  ];
}

function dominantDayLines(
  { periods, summary }: Review,
  which: keyof Review['periods'],
): readonly string[] {
  const day = periods[which].days.find((each) => each.day === periods[which].dominantDay);
  if (day === undefined) return [];
  const period = which === 'current' ? 'this period' : 'the period before';
  // A day ends just before `to`, whereas the range of `tocsin incidents` includes its end.
  const to = new Date(Date.parse(day.to) - 1).toISOString();
  return [
    `${day.day} had ${day.incidents} of the ${summary[which]?.incidents} incidents of ${period}, so the medians mostly describe that day.`,
    `  To list its incidents: tocsin incidents --urgency high --from ${day.from} --to ${to}`,
  ];
}

function periodText({ from, to }: Pick<ReviewPeriod, 'from' | 'to'>, zone: string): string {
  return [from, to]
    .map((time) =>
      timeTextIn(Date.parse(time) || 1, zone)
        .slice(0, 16)
        .replace('T', ' '),
    )
    .join(' to ');
}
