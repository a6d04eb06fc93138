/** `tocsin snapshot show` prints a snapshot, or the state at any point of the log, as tables or as JSON. */

import { EXIT, type ExitCode } from '#base/exit.ts';
import type { Manifest } from '#base/ports/snapshots.ts';
import type { Clock } from '#replay/recording/point.ts';
import type { State } from '#state/state.ts';
import { rowsOfPage } from '#state/store/page-rows.ts';
import { pagesOf, stateFrom, storedPage, type StatePage } from '#state/tables/snapshot-pages.ts';
import { exitOf } from '../history/replay-summary.ts';
import { wrapLine } from '../shared/render-cells.ts';
import type { Format } from '../shared/render-table.ts';
import { damageOf, type LostPage } from './snapshot-damage.ts';
import type { RowFilter } from './snapshot-filter.ts';
import { StateNames } from './snapshot-names.ts';
import { overviewLines } from './snapshot-overview.ts';
import { atPoints, indexOf, isSnapshot, type FoldedPoint } from './snapshot-points.ts';
import { redactedPage, redactedState, type Redact } from './snapshot-redact.ts';
import { inSessionOrLog, type Session, type SnapshotIo } from './snapshot-session.ts';
import { pointLines, stateLines, summaryLines, type Summary } from './snapshot-tables.ts';

export interface ShowArgs {
  readonly dataDir: string;
  /** `latest`, `previous`, the index of a snapshot, or any point of the log. */
  readonly index: string;
  /** The path of the one page to show, such as `alerts/3/17`. Null shows all pages. */
  readonly path: string | null;
  readonly filter: RowFilter;
  readonly format: Format;
  readonly clock: Clock;
}

export function showCommand(args: ShowArgs, io: SnapshotIo): Promise<ExitCode> {
  return inSessionOrLog(args.dataDir, io, async (session) => {
    const listed = await session.listed();
    if (!isSnapshot(listed, args.index)) {
      const show = ([folded]: readonly FoldedPoint[]): Promise<ExitCode> =>
        folded === undefined
          ? Promise.resolve(EXIT.refused)
          : showFolded(session, folded, args, io.redact);
      const exit = await atPoints(
        session,
        { ...args, showsProof: true },
        [indexOf(listed, args.index)],
        show,
      );
      // Null means that there is no log. Continue with the snapshot store alone.
      if (exit !== null) return exit;
    }
    const manifest = await session.choose(listed, args.index);
    if (typeof manifest === 'number') return manifest;
    return args.path === null
      ? showState(session, manifest, args, io.redact)
      : showPage(session, manifest, { path: args.path, filter: args.filter }, io.redact);
  });
}

/** Prints a state that has no snapshot, and was folded from the log. */
async function showFolded(
  session: Session,
  folded: FoldedPoint,
  args: ShowArgs,
  redact: Redact,
): Promise<ExitCode> {
  const { filter, index: name, path } = args;
  const { at, index, replay, root } = folded;
  const state = redactedState(folded.state, redact);
  const head = { index, at, root, folded: true, chain: replay.chain };
  if (path !== null) {
    const pages = [...pagesOf(filter.narrow(state))].filter((each) => each.path === path);
    await session.out.lines(pages.map(pageText));
    if (pages.length > 0) return exitOf(replay);
    await session.printNotice(`error: the state at ${name} has no page ${path}`);
    return EXIT.refused;
  }
  const heading = (names: StateNames) => pointLines(folded, filter.about, names);
  await session.out.lines(
    linesOf(session, { head, heading, state, named: state, at: folded.askedAt }, args),
  );
  await session.printNotice(filter.noMatchNote());
  return exitOf(replay);
}

async function showState(
  session: Session,
  manifest: Manifest,
  args: ShowArgs,
  redact: Redact,
): Promise<ExitCode> {
  const { filter, format } = args;
  const chunks = manifest.chunks.filter(([path]) => filter.reads(path));
  const read = { ...manifest, chunks };
  const { pages, bytes, lost } = await goodPages(session, read, redact);
  const state = stateFrom(pages);
  const head = summaryOf(read, bytes, lost);
  const lacksNames = (format === 'table' || format === 'wide') && filter.tables !== null;
  const named = lacksNames ? await session.namingState(manifest) : state;
  const heading = (names: StateNames) => summaryLines(head, filter.about, names);
  await session.out.lines(linesOf(session, { head, heading, state, named, at: manifest.at }, args));
  await session.printNotice(filter.noMatchNote());
  return EXIT.ok;
}

interface Shown {
  /** The time that the user has asked for. */
  readonly at: number;
  readonly head: object;
  /** Returns the same information as `head`, as lines for text output. */
  readonly heading: (names: StateNames) => readonly string[];
  readonly state: State;
  /** A state with all tables that give names to ids. `state` may lack some of these tables. */
  readonly named: State;
}

/** Returns the output lines for the rows of the state that `filter` selects. */
function linesOf(
  session: Session,
  { at, head, heading, named, state }: Shown,
  { clock, filter, format }: ShowArgs,
): Iterable<string> {
  filter.select(state);
  const selected = filter.narrow(state);
  const about = filter.about === null ? head : { ...head, shown: filter.about };
  switch (format) {
    case 'json':
      return documentLines(about, selected, filter);
    case 'jsonl':
      return objectLines(about, selected, filter);
    default: {
      const names = new StateNames([named], clock.zone);
      const lines = heading(names);
      const width = session.widthFor(format);
      const namesEmptyTables = format !== 'wide' && !filter.hasNamedTables;
      if (format === 'wide' || filter.about !== null)
        return wrapped(
          width,
          lines,
          stateLines(selected, filter.about, names, { namesEmptyTables, width }),
        );
      // Hashes and other details of the heading follow the overview.
      const top = lines.filter((line) => /^(INDEX|AT|DAMAGED) /.test(line));
      const details = lines.filter((line) => !top.includes(line));
      return wrapped(width, top, overviewLines(selected, at, names, width), details);
    }
  }
}

function* wrapped(
  width: number | undefined,
  ...parts: readonly Iterable<string>[]
): Generator<string> {
  for (const part of parts) for (const line of part) yield* wrapLine(line, width);
}

async function showPage(
  session: Session,
  manifest: Manifest,
  { filter, path }: Pick<ShowArgs, 'filter'> & { readonly path: string },
  redact: Redact,
): Promise<ExitCode> {
  const chunks = manifest.chunks.filter(([each]) => each === path);
  if (chunks.length === 0) {
    const example = manifest.chunks[0]?.[0] ?? 'none';
    await session.printNotice(
      `error: snapshot ${manifest.index} has no page ${path}; one is ${example}`,
    );
    return EXIT.refused;
  }
  const { pages } = await goodPages(session, { ...manifest, chunks }, redact);
  await session.out.lines(pages.flatMap((each) => filter.narrowPage(each)).map(pageText));
  return EXIT.ok;
}

function pageText(page: StatePage): string {
  return JSON.stringify(storedPage(page), null, 2);
}

/**
 * Returns the readable pages with their secrets hidden. Unreadable pages are recorded as damage and returned in `lost`.
 */
async function goodPages(
  session: Session,
  manifest: Manifest,
  redact: Redact,
): Promise<{
  readonly pages: readonly StatePage[];
  readonly bytes: number;
  readonly lost: readonly LostPage[];
}> {
  const pages: StatePage[] = [];
  const lost: LostPage[] = [];
  let bytes = 0;
  for await (const read of session.snapshots.pages(manifest)) {
    if (!read.ok) {
      session.lostPage(manifest.index, read);
      lost.push(read);
      continue;
    }
    bytes += read.size;
    const { path, page } = read;
    pages.push({ path, page: redactedPage(path, page, redact) });
  }
  return { pages, bytes, lost };
}

function summaryOf(manifest: Manifest, bytes: number, lost: readonly LostPage[]): Summary {
  const state = lost.length === 0 ? 'good' : 'damaged';
  const damage = { state, damagedChunks: lost.length, damage: damageOf(lost) } as const;
  return { ...manifest, chunks: manifest.chunks.length, bytes, ...damage };
}

/** Yields one JSON document row by row, because a state with a million series does not fit into one string. */
function* documentLines(summary: object, state: State, filter: RowFilter): Generator<string> {
  yield `{"schema": "tocsin.snapshot/1", "snapshot": ${JSON.stringify(summary)},`;
  yield `"state": {`;
  let table = '';
  for (const { path, page } of pagesOf(state)) {
    if (!filter.shows(path)) continue;
    for (const each of rowsOfPage(path, page)) {
      const isSingle = each.table === each.key;
      const row = isSingle
        ? JSON.stringify(each.row)
        : `${JSON.stringify(each.key)}: ${JSON.stringify(each.row)}`;
      if (each.table === table) {
        yield `,${row}`;
        continue;
      }
      if (table !== '') yield `${closing(table)},`;
      table = each.table;
      yield `${JSON.stringify(table)}: ${isSingle ? '' : '{'}${row}`;
    }
  }
  yield `${closing(table)}}}`;
}

/** Returns the brace that closes a table. `config` and `facts` need none, because each is printed as a single row. */
function closing(table: string): string {
  return table === 'config' || table === 'facts' || table === '' ? '' : '}';
}

function* objectLines(summary: object, state: State, filter: RowFilter): Generator<string> {
  yield JSON.stringify({ snapshot: summary });
  for (const { path, page } of pagesOf(state)) {
    if (!filter.shows(path)) continue;
    for (const row of rowsOfPage(path, page)) yield JSON.stringify(row);
  }
}
