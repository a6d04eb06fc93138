/** Prints a state as text tables, such as its series, firing alerts, notifications and timers. */

import { bytesText } from '#base/lib/text/counted.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import type { ConfState } from '#raft/types.ts';
import { rowsOfPage } from '#state/store/page-rows.ts';
import { TABLES, type State, type TableName } from '#state/tables.ts';
import type { SectionRows } from '#state/tables/layout.ts';
import { pagesOf, sizesOf, tableOf } from '#state/tables/snapshot-pages.ts';
import { cellText, terminalLines, type Column } from '../shared/render-table.ts';
import { padToWidth, widthOf } from '../shared/render-width.ts';
import type { Damage } from './snapshot-damage.ts';
import type { ShownRows } from './snapshot-filter.ts';
import type { StateNames } from './snapshot-names.ts';
import { TABLE_CONTENTS } from './snapshot-table-list.ts';

/** The maximum number of rows printed for one table. `-o jsonl` prints all rows. */
const ROWS_SHOWN_MAX = 1_000;

/** The fields of a manifest, without its list of chunks. */
export type Summary = Omit<Manifest, 'chunks'> & {
  readonly chunks: number;
  /** The total size of the readable chunks. */
  readonly bytes: number;
  readonly state: 'good' | 'damaged';
  readonly damagedChunks: number;
  readonly damage: readonly Damage[];
};

/** Returns the heading for a snapshot, with one line for each field of its manifest. */
export function summaryLines(
  summary: Summary,
  shown: ShownRows | null,
  names: StateNames,
): readonly string[] {
  const { index, term, at, root, clusterId, config, chain, reducerVersion, format } = summary;
  return pairLines([
    ['INDEX', String(index)],
    ['TERM', String(term)],
    ['AT', names.time(at)],
    ['ROOT', root],
    // A backup has no chain hash, and no voters.
    ...(chain === '' ? [] : [['CHAIN', chain] as const]),
    ['CLUSTER', clusterId],
    ...memberPairs(config.confState, names),
    ['FOLD', `version ${reducerVersion}`],
    ['FORMAT', String(format)],
    ['CHUNKS', `${summary.chunks}, ${bytesText(summary.bytes)}`],
    ...damagePairs(summary),
    ...wherePairs(shown),
  ]);
}

/** Returns the heading for a state that was folded from the log, and so has no manifest. */
export function pointLines(
  { at, index, root }: Pick<Manifest, 'at' | 'index' | 'root'>,
  shown: ShownRows | null,
  names: StateNames,
): readonly string[] {
  return pairLines([
    ['INDEX', String(index)],
    ['AT', names.time(at)],
    ['ROOT', root],
    ...wherePairs(shown),
  ]);
}

function wherePairs(shown: ShownRows | null): readonly Pair[] {
  return shown === null || shown.where === null ? [] : [['WHERE', shown.where]];
}

type Pair = readonly [name: string, value: string];

/** Returns the line of the heading that warns that rows are missing, if the snapshot is damaged. */
function damagePairs({ state, damagedChunks, damage }: Summary): readonly Pair[] {
  if (state === 'good') return [];
  const pages = damage.map(({ fault, pages: count }) => `${count}: ${fault}`).join('; ');
  return [['DAMAGED', `${damagedChunks} chunks, whose rows are omitted (${pages})`]];
}

/** Returns a line with the names of the voters, and a line for each other role that has members. */
function memberPairs(
  { voters, votersOutgoing, learners, learnersNext }: ConfState,
  names: StateNames,
): readonly Pair[] {
  const others: readonly (readonly [string, readonly string[]])[] = [
    ['VOTERS-OUTGOING', votersOutgoing],
    ['LEARNERS', learners],
    ['LEARNERS-NEXT', learnersNext],
  ];
  // The state has no name for a node that has never had another member beside it.
  const [only, ...more] = voters;
  if (only === undefined) return [];
  if (more.length === 0 && learners.length === 0 && names.member(only) === only)
    return [['VOTERS', `a single node, with the id ${only}`]];
  const filled = others.filter(([, nodes]) => nodes.length > 0);
  return [['VOTERS', voters] as const, ...filled].map(([name, nodes]) => [
    name,
    nodes.map((id) => names.member(id)).join(', '),
  ]);
}

interface Layout {
  readonly width: number | undefined;
  /** Whether one last line names the empty tables, instead of a section for each. */
  readonly namesEmptyTables: boolean;
}

/**
 * Yields a section for each table of the state that has rows. If `shown` is given, yields only the tables in it,
 * and also says which of these tables have no rows.
 */
export function* stateLines(
  state: State,
  shown: ShownRows | null,
  names: StateNames,
  layout: Layout,
): Generator<string> {
  if (shown !== null) {
    yield* shownLines(state, shown, names, layout);
    return;
  }
  const sizes = Object.entries(sizesOf(state)).map(([table, rows]) => [
    table,
    String(rows),
    TABLE_CONTENTS[table as TableName],
  ]);
  yield* sectionLines('SIZES', ['TABLE', 'ROWS', 'CONTENT'], { rows: sizes, count: sizes.length });
  for (const { section } of Object.values(TABLES)) {
    if (section === null) continue;
    const { columns, print, title } = section;
    yield* sectionLines(title, columns, print(state, ROWS_SHOWN_MAX, names));
  }
}

function* shownLines(
  state: State,
  { tables }: ShownRows,
  names: StateNames,
  { namesEmptyTables, width }: Layout,
): Generator<string> {
  const empty: TableName[] = [];
  for (const name of tables) {
    const section = TABLES[name].layout === 'timers' ? null : TABLES[name].section;
    const { columns, title } = section ?? { columns: ['KEY', 'ROW'], title: name.toUpperCase() };
    const rows = section?.print(state, ROWS_SHOWN_MAX, names) ?? rowsAsStored(state, name, names);
    // `--where` also selects the tables of expression checks, which most configurations do not have. Omit those
    // tables if they are empty.
    const isAskedFor = (name !== 'tracks' && name !== 'instances') || !tables.includes('breaches');
    if (!namesEmptyTables || rows.count > 0)
      yield* sectionLines(title, columns, rows, { width, isAskedFor });
    else if (isAskedFor) empty.push(name);
  }
  if (empty.length > 0) yield* ['', `No row matches in: ${empty.join(', ')}`];
}

/**
 * Returns the rows of a table as names and fields. This serves tables that have no section, or that share one with
 * other tables.
 */
function rowsAsStored(state: State, name: TableName, names: StateNames): SectionRows {
  const rows: (readonly string[])[] = [];
  let count = 0;
  for (const { page, path } of pagesOf(state)) {
    if (tableOf(path) !== name) continue;
    for (const { key, row } of rowsOfPage(path, page)) {
      if (count++ < ROWS_SHOWN_MAX) rows.push([names.key(name, key), names.row(name, row)]);
    }
  }
  return { rows, count };
}

interface SectionOptions {
  readonly width?: number | undefined;
  /** Whether to print the section even if it has no rows. */
  readonly isAskedFor?: boolean;
  /** Says how to see the rows that are left out. */
  readonly more?: string;
}

export function* sectionLines(
  title: string,
  columns: readonly string[] | null,
  { count, rows }: SectionRows,
  { isAskedFor = false, more = '-o jsonl shows all', width }: SectionOptions = {},
): Generator<string> {
  if (count === 0 && !isAskedFor) return;
  yield '';
  yield title;
  if (count === 0) {
    yield 'no rows';
    return;
  }
  yield* columns === null ? pairLines(rows) : terminalLines(columnsOf(columns), rows, width);
  if (count > rows.length) yield `… and ${count - rows.length} more: ${more}`;
}

function columnsOf(titles: readonly string[]): readonly Column<readonly string[]>[] {
  return titles.map((title, i) => ({ title, text: (cells) => cells[i] ?? '' }));
}

function pairLines(pairs: readonly (readonly string[])[]): readonly string[] {
  const width = pairs.reduce((max, [name = '']) => Math.max(max, widthOf(name)), 0);
  return pairs.map(([name = '', value = '']) => `${padToWidth(name, width)}  ${cellText(value)}`);
}
