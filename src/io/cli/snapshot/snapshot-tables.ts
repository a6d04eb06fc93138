/** A state as tables: series, firing alerts, notifications, and due timers. */

import { rowsOfPage } from '../../../projections/store/page-rows.ts';
import { pagesOf, sizesOf, tableOf } from '../../../projections/tables/snapshot-pages.ts';
import { TABLES, type State, type TableName } from '../../../projections/tables.ts';
import type { SectionRows } from '../../../projections/tables/layout.ts';
import type { ConfState } from '../../../raft/types.ts';
import type { Manifest } from '../../ports/snapshots.ts';
import type { Damage } from './snapshot-damage.ts';
import type { ShownRows } from './snapshot-filter.ts';
import { bytesText, cellText, tableLines, type Column } from '../shared/render-table.ts';
import { padded, widthOf } from '../shared/render-width.ts';
import { timeText } from '../../lib/time/time-text.ts';

/** A table on a terminal; `-o jsonl` has all rows. */
const ROWS_SHOWN_MAX = 1_000;

/** The fields of a manifest, without its list of chunks. */
export type Summary = Omit<Manifest, 'chunks'> & {
  readonly chunks: number;
  /** Bytes of all chunks that can be read. */
  readonly bytes: number;
  readonly state: 'good' | 'damaged';
  readonly damagedChunks: number;
  readonly damage: readonly Damage[];
};

/** A line for each fact of a manifest. */
export function summaryLines(summary: Summary, shown: ShownRows | null): readonly string[] {
  const { index, term, at, root, clusterId, config, chain, reducerVersion, format } = summary;
  return pairLines([
    ['INDEX', String(index)],
    ['TERM', String(term)],
    ['AT', timeText(at)],
    ['ROOT', root],
    ['CHAIN', chain],
    ['CLUSTER', clusterId],
    ...memberPairs(config.confState),
    ['FOLD', `version ${reducerVersion}`],
    ['FORMAT', String(format)],
    ['CHUNKS', `${summary.chunks}, ${bytesText(summary.bytes)}`],
    ...damagePairs(summary),
    ...wherePairs(shown),
  ]);
}

/** The same for a state between two snapshots. */
export function pointLines(
  { at, index, root }: Pick<Manifest, 'at' | 'index' | 'root'>,
  shown: ShownRows | null,
): readonly string[] {
  return pairLines([
    ['INDEX', String(index)],
    ['AT', timeText(at)],
    ['ROOT', root],
    ...wherePairs(shown),
  ]);
}

function wherePairs(shown: ShownRows | null): readonly Pair[] {
  return shown === null || shown.where === null ? [] : [['WHERE', shown.where]];
}

type Pair = readonly [name: string, value: string];

/** The line above all rows that says that some of them are missing. */
function damagePairs({ state, damagedChunks, damage }: Summary): readonly Pair[] {
  if (state === 'good') return [];
  const pages = damage.map(({ fault, pages: count }) => `${count}: ${fault}`).join('; ');
  return [['DAMAGED', `${damagedChunks} chunks, whose rows are omitted (${pages})`]];
}

/** The members by role, with their node ids; an empty list is left out, except for the voters. */
function memberPairs({
  voters,
  votersOutgoing,
  learners,
  learnersNext,
}: ConfState): readonly Pair[] {
  const others: readonly (readonly [string, readonly string[]])[] = [
    ['VOTERS-OUTGOING', votersOutgoing],
    ['LEARNERS', learners],
    ['LEARNERS-NEXT', learnersNext],
  ];
  const filled = others.filter(([, nodes]) => nodes.length > 0);
  return [['VOTERS', voters] as const, ...filled].map(([name, nodes]) => [name, nodes.join(', ')]);
}

/**
 * The sections of a state; a table without rows is left out. Of `shown` tables each has a section,
 * because a query about them needs an answer.
 */
export function* stateLines(state: State, shown: ShownRows | null = null): Generator<string> {
  if (shown !== null) {
    yield* shownLines(state, shown);
    return;
  }
  const sizes = Object.entries(sizesOf(state)).map(([table, rows]) => [table, String(rows)]);
  yield* sectionLines('SIZES', ['TABLE', 'ROWS'], { rows: sizes, count: sizes.length });
  for (const { section } of Object.values(TABLES)) {
    if (section === null) continue;
    const { columns, print, title } = section;
    yield* sectionLines(title, columns, print(state, ROWS_SHOWN_MAX, timeText));
  }
}

function* shownLines(state: State, { tables }: ShownRows): Generator<string> {
  for (const name of tables) {
    const { section } = TABLES[name];
    if (section === null || TABLES[name].layout === 'timers') {
      yield* sectionLines(name.toUpperCase(), ['KEY', 'ROW'], rowsAsStored(state, name), true);
    } else {
      const { columns, print, title } = section;
      // Most configurations have no expression check, and `--where` selects their tables too.
      const isAskedFor =
        (name !== 'tracks' && name !== 'instances') || !tables.includes('breaches');
      yield* sectionLines(title, columns, print(state, ROWS_SHOWN_MAX, timeText), isAskedFor);
    }
  }
}

/** For a table without columns of its own, or with a section that it shares with others. */
function rowsAsStored(state: State, name: TableName): SectionRows {
  const rows: (readonly string[])[] = [];
  let count = 0;
  for (const { page, path } of pagesOf(state)) {
    if (tableOf(path) !== name) continue;
    for (const { key, row } of rowsOfPage(path, page)) {
      if (count++ < ROWS_SHOWN_MAX) rows.push([key, JSON.stringify(row)]);
    }
  }
  return { rows, count };
}

function* sectionLines(
  title: string,
  columns: readonly string[] | null,
  { count, rows }: SectionRows,
  isAskedFor = false,
): Generator<string> {
  if (count === 0 && !isAskedFor) return;
  yield '';
  yield title;
  if (count === 0) {
    yield 'no rows';
    return;
  }
  yield* columns === null ? pairLines(rows) : tableLines(columnsOf(columns), rows);
  const more = count - rows.length;
  if (more > 0) yield `… and ${more} more: -o jsonl shows all`;
}

function columnsOf(titles: readonly string[]): readonly Column<readonly string[]>[] {
  return titles.map((title, i) => ({ title, text: (cells) => cells[i] ?? '' }));
}

function pairLines(pairs: readonly (readonly string[])[]): readonly string[] {
  const width = pairs.reduce((max, [name = '']) => Math.max(max, widthOf(name)), 0);
  return pairs.map(([name = '', value = '']) => `${padded(name, width)}  ${cellText(value)}`);
}
