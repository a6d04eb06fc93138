/** Words the verdict of a plan, and prints the plan for a terminal or for a review comment. */

import { EXIT } from '#base/exit.ts';
import { escapedLine } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { escapeMarkdown } from '#base/lib/text/markdown.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import type { PlanDocument } from '#service/api/plan.ts';
import type { Fail, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { tableLines } from '../shared/render-table.ts';
import { truncateToWidth } from '../shared/render-width.ts';

export const PLAN_FORMATS = ['text', 'json', 'md'] as const;
export type PlanFormat = (typeof PLAN_FORMATS)[number];

type Findings = Omit<PlanDocument, 'schema' | 'summary' | 'verdict'>;
type History = NonNullable<PlanDocument['history']>;

/** The most lines of a review comment, and of the text without `--verbose`. */
const LINES_MAX = 40;
/** The most columns of one of these lines. GitHub refuses a comment of over 65,536 characters. */
const WIDTH_MAX = 500;
const NAMES_MAX = 3;

export function withVerdict(findings: Findings, isStrict: boolean): PlanDocument {
  const [verdict, summary] = verdictOf(findings, isStrict);
  return { schema: 'tocsin.plan/1', verdict, summary, ...findings };
}

function verdictOf(
  findings: Findings,
  isStrict: boolean,
): readonly [PlanDocument['verdict'], string] {
  const { edits, file, firing, history, incomplete, refusals, warnings } = findings;
  if (refusals.length > 0) return ['refused', `${file} would be refused.`];
  const incidents = history?.lostIncidents ?? [];
  const woken = incidents.filter(({ hasWoken }) => hasWoken).length;
  const unwatched = findings.checksLosingSeries.length;
  const losses = (
    [
      [woken, 'past incident', 'would have woken nobody'],
      [
        incidents.length - woken,
        woken > 0 ? 'other incident' : 'past incident',
        'would have been missed',
      ],
      [firing?.lostCount ?? 0, 'firing alert', 'would stop paging'],
      [unwatched, 'paging check', `would lose ${unwatched === 1 ? 'its' : 'their'} series`],
    ] as const
  ).flatMap(([count, noun, what]) => (count === 0 ? [] : `${counted(count, noun)} ${what}`));
  if (losses.length > 0) return ['lost', `${losses.join(', and ')}.`];
  const warned = counted(warnings.length, 'warning');
  const added = warnings.filter(({ isNew }) => isNew).length;
  if (isStrict && added > 0)
    return ['warnings', `${file} has ${counted(added, 'new warning')}, and --strict allows none.`];
  const readNew = `read the ${counted(added, 'new warning')} below`;
  if (incomplete.length > 0)
    return [
      'incomplete',
      `no lost page was found, but not everything could be checked${added > 0 ? `; also ${readNew}` : ''}.`,
    ];
  if (added > 0) return ['ok', `no lost page was found, but ${readNew}.`];
  const result =
    edits.length === 0
      ? `${file} has no edits (secrets are not compared)`
      : 'no page would be lost';
  return ['ok', warnings.length === 0 ? `${result}.` : `${result}, but see the ${warned} below.`];
}

const LABELS = {
  refused: 'FAIL',
  lost: 'FAIL',
  warnings: 'FAIL',
  incomplete: 'INCOMPLETE',
  ok: 'OK',
} as const;

interface Section {
  readonly title: string;
  /** A row of a table has a cell for each column. Any other row has one cell. */
  readonly rows: readonly (readonly string[])[];
  readonly columns?: readonly string[];
  /** The number of rows in all, if `rows` has only the first. */
  readonly total?: number;
}

export function planLines(
  document: PlanDocument,
  {
    output,
    tz,
    verbose,
  }: { readonly output: PlanFormat; readonly tz?: string | undefined; readonly verbose?: true },
): readonly string[] {
  if (output === 'json') return [JSON.stringify(document, null, 2)];
  const style = output === 'md' ? MARKDOWN : TEXT;
  const isWhole = verbose === true && output === 'text';
  const sections = sectionsOf(document, tz ?? null);
  const isWarned = document.verdict === 'ok' && document.warnings.some(({ isNew }) => isNew);
  const linesWith = (rowsMax: readonly number[]): readonly string[] => [
    style.verdict(`${isWarned ? 'WARNING' : LABELS[document.verdict]}: ${document.summary}`),
    ...sections.flatMap((section, i) => sectionLines(section, rowsMax[i] ?? 0, style, isWhole)),
  ];
  if (isWhole) return linesWith(sections.map(({ rows }) => rows.length));
  // Take one row at a time from the longest section, and among equally long sections from the last.
  const rowsMax = sections.map(({ rows }) => Math.min(rows.length, LINES_MAX));
  while (linesWith(rowsMax).length > LINES_MAX && Math.max(...rowsMax) > 0) {
    const longest = rowsMax.lastIndexOf(Math.max(...rowsMax));
    rowsMax[longest] = (rowsMax[longest] ?? 0) - 1;
  }
  return linesWith(rowsMax);
}

/**
 * Returns the function that ends a plan with an error. A CI job posts the output of `-o md` in any case, so that output has
 * the error too. The exit code 1 is left to the verdict.
 */
export function planFailure({ stderr, stdout }: Terminals, isMarkdown: boolean): Fail {
  return async (exit, message) => {
    const rows = message.split('\n').map((line) => [line]);
    const section = { title: 'The error', rows };
    if (isMarkdown)
      await new Output(stdout).lines([
        MARKDOWN.verdict('ERROR: the plan could not be made, so the file was not checked.'),
        ...sectionLines(section, LINES_MAX - 3, MARKDOWN, false),
      ]);
    return new Output(stderr).fail(exit === EXIT.refused ? EXIT.usage : exit, message);
  };
}

function sectionLines(
  section: Section,
  rowsMax: number,
  style: Style,
  isWhole: boolean,
): readonly string[] {
  const { columns, title, total = section.rows.length } = section;
  const shorten = (text: string): string => (isWhole ? text : truncateToWidth(text, WIDTH_MAX));
  // A line that counts one further row is no shorter than that row.
  const shown = total === rowsMax + 1 ? total : rowsMax;
  const rows = section.rows.slice(0, shown).map((row) => row.map(shorten));
  const more = total > rows.length ? [[`… and ${total - rows.length} more`]] : [];
  if (columns === undefined || rows.length === 0)
    return [
      ...style.title(shorten(title)),
      ...[...rows, ...more].map(([text = '']) => style.item(text)),
    ];
  return [...style.title(shorten(title)), ...style.table(columns, [...rows, ...more])];
}

interface Style {
  readonly verdict: (text: string) => string;
  readonly title: (text: string) => readonly string[];
  readonly item: (text: string) => string;
  readonly table: (columns: readonly string[], rows: Section['rows']) => readonly string[];
}

const TEXT: Style = {
  verdict: escapedLine,
  title: (text) => ['', escapedLine(text)],
  item: (text) => `  ${escapedLine(text)}`,
  table: (titles, rows) => {
    const columns = titles.map((title, i) => ({
      title: title.toUpperCase(),
      text: (row: readonly string[]) => row[i] ?? ' ',
    }));
    return tableLines(columns, rows).map((line) => `  ${line.trimEnd()}`);
  },
};

const MARKDOWN: Style = {
  verdict: (text) => `### ${commentText(text)}`,
  title: (text) => [`#### ${commentText(text)}`],
  item: (text) =>
    `- ${commentText(text).replace(/^\s*(\d*)([-+.)])(?=\s|$)|^\s*-/, (all) => all.replace(/.$/, '\\$&'))}`,
  table: (columns, rows) => {
    const line = (cells: readonly string[]): string =>
      `| ${columns.map((_, i) => commentText(cells[i] ?? '')).join(' | ')} |`;
    return [line(columns), `|${'---|'.repeat(columns.length)}`, ...rows.map(line)];
  },
};

/** Escapes a text for a review comment. There, `@name` would notify somebody, and a URL would become a link, unless they are code. */
function commentText(text: string): string {
  return escapedLine(text)
    .split(/((?:https?:\/\/|www\.|@)[^\s`|"'<>()[\]{},\\]+)/i)
    .map((part, i) => (i % 2 === 1 ? `\`${part}\`` : escapeMarkdown(part).replaceAll('$', '\\$')))
    .join('');
}

function sectionsOf(document: PlanDocument, zone: string | null): readonly Section[] {
  const { base, edits, firing, history, incomplete, kind, notes, refusals, warnings } = document;
  const list = (title: string, texts: readonly string[]): readonly Section[] =>
    texts.length === 0 ? [] : [{ title, rows: texts.map((text) => [text]) }];
  const time = (text: string): string => minuteText(text, zone);
  const incidents =
    history?.lostIncidents.toSorted((a, b) => Number(b.hasWoken) - Number(a.hasWoken)) ?? [];
  return [
    ...list('Why the file would be refused', refusals),
    ...list(`${counted(edits.length, 'edit')} against ${base ?? `the ${kind} in force`}`, edits),
    ...list(
      counted(warnings.length, 'warning'),
      warnings.map(({ isNew, text }) => (isNew ? text : `as before: ${text}`)),
    ),
    ...list('What could not be checked', incomplete),
    ...(firing === null ? [] : [firingSection(firing)]),
    ...(history === null
      ? []
      : historySections(history, `From ${time(history.from)} to ${time(history.to)}`)),
    ...list(
      'Incidents that would have been lost',
      incidents.map((each) => `${time(each.at)}  ${incidentText(each)}`),
    ),
    ...list(
      'Incidents that would have woken somebody only with the edits',
      (history?.newIncidents ?? []).map(
        (each) => `${time(each.at)}  ${namesOf(each).join(' would have reached ')}`,
      ),
    ),
    ...list('Notes', notes),
  ];
}

/** Formats a time to the minute, such as `2026-01-05 03:00Z`. */
function minuteText(time: string, zone: string | null): string {
  return timeTextIn(Date.parse(time), zone).replace(/T(\d\d:\d\d):[\d.]+/, ' $1');
}

function firingSection({
  changed,
  changedCount,
  count,
}: NonNullable<PlanDocument['firing']>): Section {
  const none =
    changedCount === 0
      ? 'No alert fires now'
      : `No alert fires without the edits, but ${changedCount} would fire with them`;
  const now = count === 0 ? none : `${counted(count, 'alert fires', 'alerts fire')} now`;
  const title = changedCount === 0 && count > 0 ? `${now}, and would go on as before` : now;
  return {
    title,
    rows: changed.map(({ alert, effect }) => [`${alert} ${effect}`]),
    total: changedCount,
  };
}

function historySections(
  { differences, people, receivers }: History,
  range: string,
): readonly Section[] {
  if (differences === 0) {
    const sent = receivers.reduce((sum, { a }) => sum + a, 0);
    const same =
      sent === 0
        ? 'nobody was notified, with or without the edits'
        : `the ${counted(sent, 'notification')} would have been the same`;
    return [{ title: `${range}, ${same}`, rows: [] }];
  }
  const change = (a: number, b: number): string => (a === b ? String(a) : `${a} → ${b}`);
  const size = ({ a, b }: { readonly a: number; readonly b: number }): number => Math.abs(a - b);
  const ofPeople = people
    .filter(({ a, b, nightA, nightB }) => a !== b || nightA !== nightB)
    .sort((one, other) => size(other) - size(one))
    .map(({ a, b, name, nightA, nightB }) => [
      name,
      change(a - nightA, b - nightB),
      change(nightA, nightB),
    ]);
  const listed = new Set(ofPeople.map(([name]) => name));
  const ofOthers = receivers
    .filter(({ a, b, earlierB, laterB }) => a !== b || earlierB + laterB > 0)
    .filter(({ name }) => !listed.has(name.slice(0, name.lastIndexOf('/'))))
    .sort((one, other) => size(other) - size(one))
    .map(({ a, b, earlierB, laterB, name }) => [
      name,
      change(a, b),
      String(earlierB),
      String(laterB),
    ]);
  const title = `${range}, ${counted(differences, 'notification')} would have differed`;
  const others = { rows: ofOthers, columns: ['Channel', 'Notifications', 'Earlier', 'Later'] };
  if (ofPeople.length + ofOthers.length === 0)
    return [{ title: `${title}, but everybody would have got as many, and as early`, rows: [] }];
  if (ofPeople.length === 0) return [{ title, ...others }];
  return [
    { title, rows: ofPeople, columns: ['Person', 'Pages by day', 'Pages at night'] },
    ...(ofOthers.length === 0 ? [] : [{ title: 'Other channels', ...others }]),
  ];
}

type Incident = History['lostIncidents'][number];

function namesOf({
  alertCount,
  alerts,
  receivers,
}: Incident): readonly [what: string, who: string] {
  const names = [...new Set(alerts)];
  const what = listText(names.slice(0, NAMES_MAX), names.length + alertCount - alerts.length);
  return [what, listText(receivers.slice(0, NAMES_MAX), receivers.length)];
}

function incidentText(incident: Incident): string {
  const { hasWoken, isStillNotified } = incident;
  const [what, who] = namesOf(incident);
  if (hasWoken) return `${what} reached ${who}, and would have woken nobody`;
  return `${what} reached ${who}, and would have reached ${isStillNotified ? 'only other channels, which may wake nobody' : 'nobody'}`;
}
