/**
 * Opens the log and the snapshots of a data directory for reading, without copying them.
 *
 * Nothing in the directory is written or locked, so a running daemon is not disturbed. Unreadable data produces a
 * message that gives the location and the fix.
 */

import { stat } from 'node:fs/promises';
import path from 'node:path';
import { headOf, type ManifestHead } from '#base/ports/snapshots.ts';
import type { SeriesSelection } from '#log/by-series/select.ts';
import { isShadowCluster } from '#log/cluster-id.ts';
import type { ReadModules } from '#log/disk.ts';
import type { LogEntry } from '#log/entry.ts';
import {
  loadEntries,
  readHardState,
  readLog,
  type LogItem,
  type LogRange,
  type SegmentEntries,
} from '#log/read-log.ts';
import { seriesReader, type ReadSeries } from '#log/read-series.ts';
import { sortSegments, segmentFileName, withFile } from '#log/segment-file.ts';
import { decodeHeader, HEADER_BYTES } from '#log/segment-header.ts';
import { REDUCERS_MAX } from '#state/reducers.ts';
import type { KeptState } from '#state/state.ts';
import type { TableName } from '#state/tables.ts';
import { stateFrom, type StatePage } from '#state/tables/snapshot-pages.ts';
import { isBackup } from '#storage/disk/backup-format.ts';
import { openSnapshotsReadOnly, type ReadOnlySnapshots } from '#storage/snapshots/read-only.ts';
import type { PageHashes } from '#storage/snapshots/root.ts';
import type { Journal } from '../journal/files.ts';
import { BelievedClock } from './believed-clock.ts';
import { directoriesIn } from './directories.ts';
import { exportNoteIn, noteText } from './export-note.ts';
import { lastOf, logIn, readJoined } from './joined-log.ts';
import { clustersProblem, joinedManifests, joinSnapshots } from './joined-snapshots.ts';
import { withOlderLog } from './older-log.ts';
import type { Unknown } from './unknown.ts';

export type { ManifestHead };

export interface Recording {
  /** The log's folder, for messages. With several directories, this is the folder of the most up-to-date log. */
  readonly logFolder: string;
  /** The data directories, whose journals belong to the recording. */
  readonly directories: readonly string[];
  /** Lets other queries run, and throws if the query is cancelled. Reads of the log and of snapshots do that themselves. */
  readonly checkpoint?: () => Promise<void> | undefined;
  /** The index after which the recording is cut off; Infinity if it ends with its log. */
  readonly lastIndex: number;
  /** Converts between log time and the wall clock. It converts nothing until `withTimes` has read the clock records. */
  readonly clock: BelievedClock;
  /** The times in which the cluster may have acted, although the log lacks no index. `withTimes` finds them. */
  readonly unrecorded: readonly Unknown[];
  /** Nothing has happened between the last entry and this log time. Set only by a running node that has caught up. */
  readonly quietUntil?: number | undefined;
  /** The journal's files, if they are in a backup, or if `withTimes` has listed all of them. A query then needs no second listing. */
  readonly journal?: Journal;
  /** Yields the entries of a range, and any damage between them. */
  read(range: LogRange): AsyncGenerator<LogItem, void, undefined>;
  /**
   * Loads the entries of one segment, many times faster than {@link read}. Returns null if only `read` can supply them.
   */
  load(range: Required<LogRange>): Promise<SegmentEntries | null>;
  /**
   * Returns a reader of some series, for one query. For a few series of a segment that is packed by series, it is a
   * hundred times faster than {@link load}.
   */
  selectSeries(selection: SeriesSelection): ReadSeries;
  /** Returns the newest commit index that the log has recorded. Later entries may also be committed. */
  commitIndex(): Promise<number>;
  /**
   * Sentences about data that was missing in one directory and taken from another. The set grows while entries are
   * read.
   */
  readonly healed: ReadonlySet<string>;
  /** The id of the cluster that owns the log now; null if no segment header could be read. */
  readonly clusterId: string | null;
  /** The first index of each segment, in ascending order. There is at least one segment. */
  readonly segments: readonly number[];
  /** The snapshots whose manifest can be read, oldest first. */
  readonly manifests: readonly ManifestHead[];
  /** The snapshot store; null if it is missing or cannot be read. */
  readonly snapshots: ReadOnlySnapshots | null;
  /** Descriptions of the damage in the snapshot store. */
  readonly problems: readonly string[];
  /**
   * The first index of an export, whose earlier entries were left out on purpose. Null for the data directory of a
   * node.
   */
  readonly exportedFrom: number | null;
  /** The leader at the first entry of an export; null if the export does not name it. */
  readonly exportedLeader: string | null;
  /** Remarks for the user on how the directory is read, for example that it has no snapshots. */
  readonly remarks: readonly string[];
  /**
   * Notes that affect the meaning of a tool's whole output: that the directory belongs to a shadow, that it is an
   * export, and whether it is redacted.
   */
  readonly notes: readonly string[];
  close(): Promise<void>;
}

/**
 * `refused` means that the directory cannot be read or has no log. `corrupt` means that its format is newer than this
 * build.
 */
type OpenFault = 'refused' | 'corrupt';

export type OpenedRecording =
  | { readonly ok: true; readonly recording: Recording }
  | { readonly ok: false; readonly code: OpenFault; readonly message: string };

/**
 * Opens a data directory as a recording, with its copies of the older log. `given` may list the directories of several
 * members, separated by commas.
 *
 * A node passes the `heads` of its own snapshots, because reading a thousand manifests takes seconds.
 */
export function openRecording(
  given: string,
  heads?: readonly ManifestHead[],
): Promise<OpenedRecording> {
  return openParts(given, async (directory) => {
    const own = await openPart(directory, heads);
    return own.ok ? { ok: true, recording: await withOlderLog(own.recording, directory) } : own;
  });
}

/** Like {@link openRecording}, but leaves out the copies of the older log. */
export function openOwnRecording(given: string): Promise<OpenedRecording> {
  return openParts(given, openPart);
}

async function openParts(
  given: string,
  open: (directory: string) => Promise<OpenedRecording>,
): Promise<OpenedRecording> {
  const parts: Recording[] = [];
  for (const directory of directoriesIn(given)) {
    const opened = await open(directory);
    if (!opened.ok) {
      for (const part of parts) await part.close();
      return opened;
    }
    parts.push(opened.recording);
  }
  const [first, ...others] = parts;
  if (first === undefined) return { ok: false, code: 'refused', message: 'no directory is named' };
  const opened: OpenedRecording =
    others.length === 0 ? { ok: true, recording: first } : await joinParts(parts);
  return opened.ok ? { ok: true, recording: withFixedEnd(opened.recording) } : opened;
}

/**
 * Makes all reads end at the same entry, although the log of a running node grows. The first read that reaches the end
 * of the log fixes that entry.
 */
function withFixedEnd(recording: Recording): Recording {
  let end = Infinity;
  return {
    ...recording,
    async *read(range) {
      let last = Infinity;
      for await (const item of recording.read(range)) {
        if (item.kind === 'entry') last = item.entry.index;
        if (item.kind === 'entry' && last > end) return;
        yield item;
      }
      if (range.to === undefined) end = Math.min(end, last);
    },
  };
}

/**
 * Returns the recording cut off after the entry `last`. Entries after a node's commit index may never take effect,
 * because the next leader may overwrite them.
 */
export function limitedTo(recording: Recording, last: number): Recording {
  const { manifests, remarks, segments } = recording;
  const isWithin = (index: number): boolean => index <= Math.max(last, 1);
  return {
    ...recording,
    read: ({ from, to = last }) =>
      recording.read({ ...(from === undefined ? {} : { from }), to: Math.min(to, last) }),
    load: ({ from, to }) => recording.load({ from, to: Math.min(to, last) }),
    selectSeries: (selection) => {
      const read = recording.selectSeries(selection);
      return ({ from, to }) => read({ from, to: Math.min(to, last) });
    },
    lastIndex: Math.min(last, recording.lastIndex),
    segments: segments.filter((first) => isWithin(first)),
    manifests: manifests.filter(({ index }) => isWithin(index)),
    remarks: [...remarks, `reading up to entry ${last}, the last entry that this node has applied`],
  };
}

async function joinParts(parts: readonly Recording[]): Promise<OpenedRecording> {
  const ids = new Set(parts.flatMap(({ clusterId }) => (clusterId === null ? [] : [clusterId])));
  const message = clustersProblem(ids);
  if (message !== null) {
    for (const part of parts) await part.close();
    return { ok: false, code: 'refused', message };
  }
  const ends = new Map<Recording, Pick<LogEntry, 'index' | 'term'>>();
  for (const part of parts) ends.set(part, await lastOf(part, part.segments));
  const endOf = (part: Recording): Pick<LogEntry, 'index' | 'term'> =>
    ends.get(part) ?? { index: 0, term: 0 };
  // Sort the most up-to-date log first. Entries that other logs have beyond its end were never committed.
  const sorted = parts.toSorted((one, other) => {
    const a = endOf(one);
    const b = endOf(other);
    return b.term - a.term || b.index - a.index;
  });
  const [first] = sorted;
  if (first === undefined) return { ok: false, code: 'refused', message: 'no directory is named' };
  const last = endOf(first).index;
  const starts = new Set(sorted.flatMap(({ segments }) => segments));
  const healed = new Set<string>();
  const stores = sorted.flatMap(({ snapshots }) => (snapshots === null ? [] : [snapshots]));
  const isOneWhole = sorted.some(
    ({ problems, snapshots }) => snapshots !== null && problems.length === 0,
  );
  const problems = sorted.flatMap((part) => part.problems);
  if (isOneWhole)
    for (const problem of problems) healed.add(`${problem}; another directory has it`);
  const recording: Recording = {
    logFolder: first.logFolder,
    directories: sorted.flatMap(({ directories }) => directories),
    lastIndex: Infinity,
    clock: first.clock,
    unrecorded: [],
    read: (range) => readJoined(range, sorted, healed),
    load: () => Promise.resolve(null),
    selectSeries: () => () => Promise.resolve(null),
    commitIndex: () => first.commitIndex(),
    healed,
    clusterId: first.clusterId,
    segments: [...starts].filter((from) => from <= Math.max(last, 1)).sort((a, b) => a - b),
    manifests: joinedManifests(sorted.flatMap(({ manifests }) => manifests)),
    snapshots: joinSnapshots(stores),
    problems: isOneWhole ? [] : problems,
    exportedFrom: sorted.every(({ exportedFrom }) => exportedFrom !== null)
      ? (first.segments[0] ?? null)
      : null,
    exportedLeader:
      sorted.find(({ segments }) => segments[0] === Math.min(...starts))?.exportedLeader ?? null,
    remarks: sorted.flatMap(({ remarks }) => remarks),
    notes: [...new Set(sorted.flatMap(({ notes }) => notes))],
    close: async () => {
      for (const part of parts) await part.close();
    },
  };
  return { ok: true, recording };
}

/** A shadow records its notifications as delivered, so its history reads as if people had been paged. */
export function shadowNotes(clusterId: string | null): readonly string[] {
  return clusterId !== null && isShadowCluster(clusterId)
    ? ['note: this is the history of a shadow, which has sent none of its pages and notifications']
    : [];
}

async function openPart(
  directory: string,
  heads?: readonly ManifestHead[],
): Promise<OpenedRecording> {
  const log = logIn(directory);
  const found = await segmentsIn(log, directory);
  if (!found.ok) return found;
  const { snapshots, problem, remarks } = await openSnapshots(path.join(directory, 'snapshots'));
  const { manifests, problems } =
    heads && snapshots ? { manifests: heads, problems: [] } : await manifestsIn(snapshots);
  const note = await exportNoteIn(directory);
  return {
    ok: true,
    recording: {
      logFolder: log.disk.directory,
      directories: [directory],
      lastIndex: Infinity,
      clock: new BelievedClock(),
      unrecorded: [],
      read: (range) => readLog(range, log),
      load: (range) => loadEntries(range, log),
      selectSeries: (selection) => seriesReader(selection, log),
      commitIndex: async () => (await readHardState(log)).commit,
      healed: new Set(),
      clusterId: found.clusterId,
      segments: found.segments,
      manifests,
      snapshots,
      problems: [...problem, ...problems],
      exportedFrom: note?.firstIndex ?? null,
      exportedLeader: note?.leader ?? null,
      notes: [
        ...(note === null ? [] : [noteText(note, directory)]),
        ...shadowNotes(found.clusterId),
      ],
      remarks,
      close: async () => snapshots?.close(),
    },
  };
}

/**
 * Loads the state of a snapshot, and verifies the hash of every page. Returns an error message if that fails. If
 * `tables` is given, all other tables are left empty.
 */
export async function recordedState(
  { snapshots }: Recording,
  { index, reducerVersion }: ManifestHead,
  hashes: PageHashes,
  tables: readonly TableName[] | null = null,
): Promise<KeptState | string> {
  if (reducerVersion > REDUCERS_MAX) {
    const versions = `version ${reducerVersion}, but this build has version ${REDUCERS_MAX}`;
    return `snapshot ${index}: it has reducer ${versions}: use a newer tocsin`;
  }
  const read = await snapshots?.manifest(index);
  if (snapshots === null || read === undefined) return 'there are no snapshots';
  if (!read.ok) return read.problem;
  const pages: StatePage[] = [];
  const chunks = read.manifest.chunks.filter(
    ([path]) => tables === null || tables.some((table) => `${path}/`.startsWith(`${table}/`)),
  );
  for await (const page of snapshots.pages({ ...read.manifest, chunks })) {
    if (!page.ok) return page.problem;
    pages.push(page);
    hashes.set(page.page, page.hash);
  }
  try {
    return stateFrom(pages);
  } catch (error) {
    return `snapshot ${index}: ${(error as Error).message}`;
  }
}

/**
 * Opening reads the headers of this many of the newest segments, because a log may have thousands. A fault in an older
 * header is reported when its segment is read.
 */
const HEADERS_MAX = 16;

type FoundSegments =
  | { readonly ok: true; readonly clusterId: string | null; readonly segments: readonly number[] }
  | { readonly ok: false; readonly code: OpenFault; readonly message: string };

async function segmentsIn(log: ReadModules, directory: string): Promise<FoundSegments> {
  const files = await log.disk.list().catch((error: unknown) => error as NodeJS.ErrnoException);
  if (files instanceof Error && files.code !== 'ENOENT' && files.code !== 'ENOTDIR') {
    return {
      ok: false,
      code: 'refused',
      message: `${directory} cannot be read: ${files.message}`,
    };
  }
  const { names } = sortSegments(files instanceof Error ? [] : files);
  if (names.length === 0) return nothingRecorded(directory, files instanceof Error);
  let clusterId: string | null = null;
  for (const name of names.slice(-HEADERS_MAX)) {
    const file = segmentFileName(name);
    const header = await withFile(log.disk, file, (each) => each.read(0, HEADER_BYTES));
    const decoded = header === undefined ? undefined : decodeHeader(header, log.digest);
    // Skip a damaged header here. `readLog` reports it, together with what follows it.
    if (decoded?.ok === true) ({ clusterId } = decoded.header);
    if (decoded === undefined || decoded.ok || decoded.code === 'corrupt') continue;
    const message = `${log.disk.directory}/${file} was ${decoded.what}: use a newer tocsin`;
    return { ok: false, code: 'corrupt', message };
  }
  return { ok: true, clusterId, segments: names.map(({ firstIndex }) => firstIndex) };
}

async function nothingRecorded(directory: string, isMissing: boolean): Promise<FoundSegments> {
  if (await isBackup(directory)) {
    const message =
      `${directory} is a backup, which has the state and the journal, but not the log that this command needs ` +
      `(hint: try tocsin incidents ${directory}; replay --no-prove, explain, report, noise, review, config and snapshot also read a single backup)`;
    return { ok: false, code: 'refused', message };
  }
  const what = isMissing ? await whatIsThere(directory) : 'the log is empty';
  const message =
    `${directory}: ${what}, so there is nothing to replay. ` +
    'Give the directory that was passed to `tocsin start --data-dir`.';
  return { ok: false, code: 'refused', message };
}

async function whatIsThere(directory: string): Promise<string> {
  try {
    return (await stat(directory)).isDirectory() ? 'there is no log' : 'this is a file';
  } catch {
    return 'there is no such directory';
  }
}

async function openSnapshots(folder: string): Promise<{
  readonly snapshots: ReadOnlySnapshots | null;
  readonly problem: readonly string[];
  readonly remarks: readonly string[];
}> {
  const opened = await openSnapshotsReadOnly(folder);
  if (opened.ok) return { snapshots: opened.snapshots, problem: [], remarks: [] };
  const remarks = [`no snapshots to compare with: ${opened.message}`];
  return { snapshots: null, problem: opened.code === 'missing' ? [] : [opened.message], remarks };
}

async function manifestsIn(snapshots: ReadOnlySnapshots | null): Promise<{
  readonly manifests: readonly ManifestHead[];
  readonly problems: readonly string[];
}> {
  if (snapshots === null) return { manifests: [], problems: [] };
  const listing = await snapshots.list();
  const manifests: ManifestHead[] = [];
  const problems = [...listing.problems];
  for (const index of listing.indexes.toReversed()) {
    const read = await snapshots.manifest(index, 'head');
    if (read.ok) manifests.push(headOf(read.manifest));
    else problems.push(read.problem);
  }
  return { manifests, problems };
}

/** Returns the log time at which the known history ends. `lastAt` is the time of the recording's last entry. */
export function knownUntil({ quietUntil = 0 }: Recording, lastAt: number): number {
  return Math.max(lastAt, quietUntil);
}
