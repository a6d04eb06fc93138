/**
 * `tocsin snapshot diff` says what has changed between two states. Pages that two snapshots share are not compared, and
 * are read only if text for people needs their names.
 */

import { createReadStream } from 'node:fs';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { counted } from '#base/lib/text/counted.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import { isSameData } from '#log/codec.ts';
import type { Clock } from '#replay/recording/point.ts';
import type { State } from '#state/state.ts';
import { rowsOfPage, type StateRow } from '#state/store/page-rows.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { pagesOf, stateFrom, type StatePage } from '#state/tables/snapshot-pages.ts';
import { isBackup, readBackup } from '#storage/disk/backup-format.ts';
import { redactedKey } from '#views/table-access.ts';
import { exitOf, worstOf } from '../history/replay-summary.ts';
import { wrapLine } from '../shared/render-cells.ts';
import { listLines, type Format } from '../shared/render-table.ts';
import type { Change } from './snapshot-change.ts';
import { csvColumns } from './snapshot-diff-csv.ts';
import { diffLines } from './snapshot-diff-text.ts';
import type { RowFilter } from './snapshot-filter.ts';
import { atPoints, indexOf, isSnapshot, type FoldedPoint } from './snapshot-points.ts';
import { redactedRow, redactedState, type Redact } from './snapshot-redact.ts';
import { describeChanges } from './snapshot-sentences.ts';
import { inSessionOrLog, type Session, type SnapshotIo } from './snapshot-session.ts';

export interface DiffArgs {
  readonly dataDir: string;
  /** The two states to compare. Each is `latest`, `previous`, the index of a snapshot, or any point of the log. */
  readonly from: string;
  readonly to: string;
  readonly filter: RowFilter;
  readonly format: Format;
  readonly clock: Clock;
}

export async function diffCommand(given: DiffArgs, io: SnapshotIo): Promise<ExitCode> {
  const args = await withSecondBackup(given);
  return inSessionOrLog(args.dataDir, io, async (session) => {
    const listed = await session.listed();
    if (![args.from, args.to].every((name) => isSnapshot(listed, name))) {
      if (await isBackup(args.dataDir)) {
        await session.printNotice(
          'error: a backup has only the state at its own time (hint: run tocsin backup again, and give both files to tocsin snapshot diff)',
        );
        return EXIT.unknown;
      }
      const names = [args.from, args.to].map((name) => indexOf(listed, name));
      const compare = (ends: readonly FoldedPoint[]): Promise<ExitCode> =>
        diffPoints(session, ends, args, io.redact);
      const exit = await atPoints(session, args, names, compare);
      // Null means that there is no log. Continue with the snapshot store alone.
      if (exit !== null) return exit;
    }
    const from = await session.choose(listed, args.from);
    if (typeof from === 'number') return from;
    const to = await session.choose(listed, args.to);
    if (typeof to === 'number') return to;
    const { filter } = args;
    if (filter.selects) {
      for (const each of [from, to]) filter.select(await stateFor(filter, session, each));
    }
    const { changes, unreadable } = await changesOf(session, from, to, filter);
    const rows = changes.map((change) => redactChange(change, io.redact));
    if (unreadable.length > 0) {
      const pages = counted(unreadable.length, 'page that differs', 'pages that differ');
      await session.printNotice(
        `from ${from.index} to ${to.index}: ${rowsText(rows)}, and ${pages} cannot be compared`,
      );
    }
    await printChanges(session, args, {
      changes: [...rows, ...unreadableRows(unreadable)],
      ends: [from, to],
      states: async () => [await session.namingState(from), await session.namingState(to)],
    });
    return EXIT.ok;
  });
}

/** In `tocsin snapshot diff OLDER NEWER`, both arguments are backup files. They are then read as one store. */
async function withSecondBackup(args: DiffArgs): Promise<DiffArgs> {
  const files = [args.dataDir, args.from];
  if (args.to !== 'latest') return args;
  // The directory is tested first, so that the client of a node cannot make the node open a file.
  for (const file of files) if (!(await isBackup(file))) return args;
  const [from = '', to = ''] = await Promise.all(files.map(indexOfBackup));
  return { ...args, dataDir: files.join(), from, to };
}

/** Returns the index of a backup's state. If the head is damaged, returns any name, because opening the backup will fail. */
async function indexOfBackup(file: string): Promise<string> {
  const source = createReadStream(file);
  const first = await readBackup(source)
    .next()
    .catch(() => null);
  source.destroy();
  return first?.done === false && first.value.kind === 'head'
    ? String(first.value.head.index)
    : 'latest';
}

function rowsText(changes: readonly Change[]): string {
  const { length } = changes.filter(({ change }) => change !== 'unreadable');
  return counted(length, 'row differs', 'rows differ');
}

interface Compared {
  readonly changes: readonly Change[];
  readonly ends: readonly Pick<Manifest, 'at' | 'index'>[];
  /** Returns the two states, with at least the tables that give names to ids. */
  readonly states: () => Promise<readonly [State, State]>;
  /** The series names for CSV output, which has them only for states that were folded from the log. */
  readonly series?: State['series'];
}

async function printChanges(
  session: Session,
  { clock, filter, format }: DiffArgs,
  { changes, ends, series = {}, states }: Compared,
): Promise<void> {
  const [from, to] = ends.map(({ at, index }) => `entry ${index} (${timeTextIn(at, clock.zone)})`);
  const summary = `from ${from} to ${to}: ${rowsText(changes)}`;
  await session.printNotice(filter.noMatchNote());
  if ((ends[0]?.index ?? 0) > (ends[1]?.index ?? 0))
    await session.printNotice(
      'note: this comparison goes backwards in time (hint: for the changes up to the present, give now as the second point)',
    );
  if (format === 'json' || format === 'jsonl' || format === 'csv') {
    await session.printDetail(summary);
    const columns = csvColumns((id) => rowAt(series, id));
    await session.out.lines(listLines('changes', columns, changes, format));
    return;
  }
  const described = describeChanges(changes, await states(), clock.zone, {
    lacksTables: filter.hasNamedTables,
    listsAll: format === 'wide' || filter.selects,
  });
  const lines = diffLines(changes, described, { filter, format, summary });
  const width = session.widthFor(format);
  await session.out.lines(lines.flatMap((line) => [...wrapLine(line, width)]));
}

/** Prints the rows that differ between two states that were folded from the log. */
async function diffPoints(
  session: Session,
  [from, to]: readonly FoldedPoint[],
  args: DiffArgs,
  redact: Redact,
): Promise<ExitCode> {
  const { filter } = args;
  if (from === undefined || to === undefined) return EXIT.refused;
  for (const { state } of [from, to]) filter.select(state);
  const [before, after] = [from, to].map(
    ({ state }) =>
      new Map([...pagesOf(redactedState(state, redact))].map((each) => [each.path, each.page])),
  );
  const rowsAtPath = (pages: typeof before, path: string): Rows => {
    const page = pages?.get(path);
    return page === undefined
      ? NO_ROWS
      : new Map([...rowsOfPage(path, page)].map((row) => [row.key, row]));
  };
  const paths = [...new Set([...(before?.keys() ?? []), ...(after?.keys() ?? [])])].sort();
  const changes = paths
    .filter((path) => filter.shows(path))
    .flatMap((path) => changesBetween(rowsAtPath(before, path), rowsAtPath(after, path)))
    .filter((change) => filter.has(change));
  await printChanges(session, args, {
    changes,
    ends: [from, to],
    states: () => Promise.resolve([from.state, to.state]),
    series: to.state.series,
  });
  return worstOf([from, to].map(({ replay }) => exitOf(replay)));
}

/** Returns one `unreadable` row for each table that has pages among `paths`. */
function unreadableRows(paths: readonly string[]): readonly Change[] {
  const counts = new Map<string, number>();
  for (const each of paths) {
    const [table = ''] = each.split('/');
    counts.set(table, (counts.get(table) ?? 0) + 1);
  }
  return [...counts].map(([table, pages]) => ({ change: 'unreadable', table, key: '', pages }));
}

/** Reads only the pages of a snapshot that `filter` needs to select its rows, and returns them as a partial state. */
async function stateFor(filter: RowFilter, session: Session, manifest: Manifest): Promise<State> {
  const chunks = manifest.chunks.filter(([path]) => filter.reads(path));
  const pages: StatePage[] = [];
  for await (const read of session.snapshots.pages({ ...manifest, chunks })) {
    if (read.ok) pages.push(read);
    else session.lostPage(manifest.index, read);
  }
  return stateFrom(pages);
}

/** Returns the rows that differ between two snapshots, and the paths of pages that differ but cannot be read. */
async function changesOf(
  session: Session,
  from: Manifest,
  to: Manifest,
  filter: RowFilter,
): Promise<{ readonly changes: readonly Change[]; readonly unreadable: readonly string[] }> {
  const before = new Map(from.chunks);
  const after = new Map(to.chunks);
  const paths = [...new Set([...before.keys(), ...after.keys()])]
    .filter((path) => filter.shows(path) && before.get(path) !== after.get(path))
    .sort();
  const rowsBefore = await rowsAt(session, from, new Set(paths));
  const rowsAfter = await rowsAt(session, to, new Set(paths));
  const unreadable: string[] = [];
  const changes = paths.flatMap((path) => {
    const was = before.has(path) ? rowsBefore.get(path) : NO_ROWS;
    const is = after.has(path) ? rowsAfter.get(path) : NO_ROWS;
    if (was !== undefined && is !== undefined) {
      return changesBetween(was, is).filter((change) => filter.has(change));
    }
    // One side of the page is unreadable. Its rows must not be reported as added or removed.
    unreadable.push(path);
    return [];
  });
  return { changes, unreadable };
}

type Rows = ReadonlyMap<string, StateRow>;

const NO_ROWS: Rows = new Map();

/**
 * Reads the pages at `paths` from a snapshot, and returns their rows by path and then by key. Unreadable pages are
 * missing from the result.
 */
async function rowsAt(
  session: Session,
  manifest: Manifest,
  paths: ReadonlySet<string>,
): Promise<ReadonlyMap<string, Rows>> {
  const byPath = new Map<string, Rows>();
  const chunks = manifest.chunks.filter(([path]) => paths.has(path));
  for await (const read of session.snapshots.pages({ ...manifest, chunks })) {
    if (!read.ok) {
      session.lostPage(manifest.index, read);
      continue;
    }
    const rows = [...rowsOfPage(read.path, read.page)];
    byPath.set(read.path, new Map(rows.map((row) => [row.key, row])));
  }
  return byPath;
}

function changesBetween(before: Rows, after: Rows): readonly Change[] {
  const changes: Change[] = [];
  for (const [key, { table, row }] of before) {
    const now = after.get(key);
    if (now === undefined) changes.push({ change: 'removed', table, key, before: row });
    else if (!isSameData(row, now.row)) {
      changes.push({ change: 'changed', table, key, before: row, after: now.row });
    }
  }
  for (const [key, { table, row }] of after) {
    if (!before.has(key)) changes.push({ change: 'added', table, key, after: row });
  }
  return changes;
}

function redactChange(change: Change, redact: Redact): Change {
  const { before, after, key, table } = change;
  return {
    ...change,
    key: redactedKey(table, key),
    ...(before === undefined ? {} : { before: redactedRow(table, before, redact) }),
    ...(after === undefined ? {} : { after: redactedRow(table, after, redact) }),
  };
}
