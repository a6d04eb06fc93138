/**
 * Reads the copies of the older log, which a member has fetched from other members, together with the member's own log.
 *
 * Each copy is an export of about an hour. The member has verified its hash chain before it gave the copy its name.
 * Opening costs one small file and one listing for each copy. Segments and snapshots are opened when they are read.
 */

import { readdir } from 'node:fs/promises';
import path from 'node:path';
import type { ManifestHead } from '#base/ports/snapshots.ts';
import type { SeriesSelection } from '#log/by-series/select.ts';
import type { ReadModules } from '#log/disk.ts';
import { epochOf } from '#log/epoch.ts';
import {
  loadEntries,
  readLog,
  type LogItem,
  type LogRange,
  type SegmentEntries,
} from '#log/read-log.ts';
import { seriesReader, type ReadSeries } from '#log/read-series.ts';
import { sortSegments } from '#log/segment-file.ts';
import { openSnapshotsReadOnly, type ReadOnlySnapshots } from '#storage/snapshots/read-only.ts';
import { exportNoteIn, type ExportNote } from './export-note.ts';
import { logIn, type MemberLog } from './joined-log.ts';
import { joinedManifests } from './joined-snapshots.ts';

/** The folder of the copies, inside the data directory. */
export const OLDER_LOG_FOLDER = 'older-log';
/** The most copies that are read, which is more than a year of hours. Older copies are ignored. */
const COPIES_MAX = 10_000;

export interface LogCopy {
  readonly folder: string;
  readonly note: ExportNote;
}

export function copyFolderName(note: Pick<ExportNote, 'firstIndex' | 'lastIndex'>): string {
  return `${note.firstIndex}-${note.lastIndex}`;
}

/** Returns the complete copies in a data directory, oldest first. Other files and folders are ignored. */
export async function copiesIn(dataDirectory: string): Promise<readonly LogCopy[]> {
  const parent = path.join(dataDirectory, OLDER_LOG_FOLDER);
  const names = (await readdir(parent).catch(() => [])).filter((name) => /^\d+-\d+$/.test(name));
  names.sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
  const copies: LogCopy[] = [];
  for (const name of names.slice(-COPIES_MAX)) {
    const folder = path.join(parent, name);
    const note = await exportNoteIn(folder);
    if (note !== null && copyFolderName(note) === name) copies.push({ folder, note });
  }
  return copies;
}

/** A copy, and the entries that are read from it because no newer piece of the log has them. */
interface Piece extends LogCopy, Required<LogRange> {
  readonly log: ReadModules;
  readonly segments: readonly number[];
}

/** The part of a recording that the copies extend. */
interface OwnLog extends MemberLog {
  readonly clusterId: string | null;
  readonly segments: readonly number[];
  readonly manifests: readonly ManifestHead[];
  readonly snapshots: ReadOnlySnapshots | null;
  load(range: Required<LogRange>): Promise<SegmentEntries | null>;
  selectSeries(selection: SeriesSelection): ReadSeries;
}

/** Returns the recording of one data directory, extended by the copies in that directory. */
export async function withOlderLog<Recording extends OwnLog>(
  own: Recording,
  dataDirectory: string,
): Promise<Recording> {
  const pieces = await piecesBefore(own, await copiesIn(dataDirectory));
  const [oldest] = pieces;
  if (oldest === undefined) return own;
  const [ownFrom = 1] = own.segments;
  const copied = pieces.flatMap(({ note }) => note.snapshots ?? []);
  const pieceOf = (range: Required<LogRange>): Piece | undefined =>
    pieces.find(({ from, to }) => from <= range.from && range.to <= to);
  return {
    ...own,
    async *read(range: LogRange) {
      const { from = 1, to = Infinity } = range;
      for (const piece of pieces) {
        const part = { from: Math.max(from, piece.from), to: Math.min(to, piece.to) };
        if (part.from <= part.to) yield* readPiece(piece, part, own.logFolder);
      }
      if (to >= ownFrom) yield* own.read(range);
    },
    load: async (range: Required<LogRange>) => {
      if (range.from >= ownFrom) return own.load(range);
      const piece = pieceOf(range);
      return piece === undefined ? null : loadEntries(range, piece.log).catch(ifDeleted(null));
    },
    selectSeries: (selection: SeriesSelection): ReadSeries => {
      const readOwn = own.selectSeries(selection);
      return async (range) => {
        if (range.from >= ownFrom) return readOwn(range);
        const piece = pieceOf(range);
        // A copy has only about an hour of segments, so listing it for each segment costs little.
        return piece ? seriesReader(selection, piece.log)(range).catch(ifDeleted(null)) : null;
      };
    },
    segments: [...pieces.flatMap(({ segments }) => segments), ...own.segments],
    manifests: joinedManifests([...own.manifests, ...copied]),
    snapshots: snapshotsOf(own, pieces),
    exportedLeader: oldest.note.leader ?? null,
  };
}

/** Returns the copies of this cluster that reach further back than the member's own log, oldest first. */
async function piecesBefore(own: OwnLog, copies: readonly LogCopy[]): Promise<readonly Piece[]> {
  const { origin } = epochOf(own.clusterId ?? '');
  const pieces: Piece[] = [];
  let [next = 1] = own.segments;
  for (const { folder, note } of copies.toReversed()) {
    const from = note.firstIndex;
    const to = Math.min(note.lastIndex, next - 1);
    if (from > to || epochOf(note.clusterId).origin !== origin) continue;
    const log = logIn(folder);
    const { names } = sortSegments(await log.disk.list().catch(() => []));
    if (names.length === 0) continue;
    const starts = names.map(({ firstIndex }) => firstIndex);
    const segments = [from, ...starts.filter((first) => first > from && first <= to)];
    pieces.push({ folder, note, log, from, to, segments });
    next = from;
  }
  return pieces.toReversed();
}

/** Yields the entries of a copy. A damaged file is named by its path from `logFolder`, which messages put before it. */
async function* readPiece(
  { log }: Piece,
  range: LogRange,
  logFolder: string,
): AsyncGenerator<LogItem, void, undefined> {
  try {
    for await (const item of readLog(range, log)) {
      if (item.kind === 'entry') yield item;
      if (item.kind !== 'damage') continue;
      const file = path.relative(logFolder, path.join(log.disk.directory, item.damage.file));
      yield { ...item, damage: { ...item.damage, file } };
    }
  } catch (error) {
    ifDeleted(null)(error);
  }
}

/** Returns a handler for errors that tolerates a copy which retention has deleted while a tool reads it. */
function ifDeleted<Value>(value: Value): (error: unknown) => Value {
  return (error) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return value;
    throw error;
  };
}

/** Returns one store with the member's own snapshots and the snapshots of the copies. */
function snapshotsOf(own: OwnLog, copies: readonly LogCopy[]): ReadOnlySnapshots {
  const folders = new Map<number, string>();
  for (const { folder, note } of copies)
    for (const { index } of note.snapshots ?? []) folders.set(index, folder);
  for (const { index } of own.manifests) folders.delete(index);
  const { snapshots } = own;
  return {
    folder: snapshots?.folder ?? path.join(own.logFolder, '..', OLDER_LOG_FOLDER),
    list: async () => {
      const listing = (await snapshots?.list()) ?? { indexes: [], problems: [], lost: null };
      const indexes = new Set([...listing.indexes, ...folders.keys()]);
      return { ...listing, indexes: [...indexes].sort((a, b) => b - a) };
    },
    manifest: async (index, part) => {
      const folder = folders.get(index);
      if (folder === undefined) {
        const problem = `there is no snapshot ${index}`;
        return snapshots?.manifest(index, part) ?? { ok: false, code: 'damaged', problem };
      }
      const opened = await openSnapshotsReadOnly(folder);
      if (!opened.ok) return { ok: false, code: 'damaged', problem: opened.message };
      return opened.snapshots.manifest(index, part).finally(() => opened.snapshots.close());
    },
    async *pages(manifest) {
      const folder = folders.get(manifest.index);
      if (folder === undefined) {
        yield* snapshots?.pages(manifest) ?? [];
        return;
      }
      const opened = await openSnapshotsReadOnly(folder);
      if (!opened.ok) {
        yield { ok: false, path: '', hash: '', problem: opened.message, fault: 'cannot be read' };
        return;
      }
      try {
        yield* opened.snapshots.pages(manifest);
      } finally {
        await opened.snapshots.close();
      }
    },
    close: async () => snapshots?.close(),
  };
}
