/**
 * A data directory opened for reading: its log and its snapshots, in place.
 *
 * Promise: nothing in the directory is written, locked or kept from a running daemon. For
 * unreadable data there is a message with the location and the fix.
 */

import { stat } from 'node:fs/promises';
import path from 'node:path';
import type { ReadModules } from '../../../log/disk.ts';
import type { LogEntry } from '../../../log/entry.ts';
import {
  loadEntries,
  readHardState,
  readLog,
  type LogItem,
  type LogRange,
  type SegmentEntries,
} from '../../../log/read-log.ts';
import { sortSegments, segmentFileName, withFile } from '../../../log/segment-file.ts';
import { decodeHeader, HEADER_BYTES } from '../../../log/segment-header.ts';
import { stateFrom, type StatePage } from '../../../projections/tables/snapshot-pages.ts';
import { REDUCERS_MAX } from '../../../projections/reducers.ts';
import type { State } from '../../../projections/state.ts';
import type { TableName } from '../../../projections/tables.ts';
import { brotliCompressor } from '../../disk/compressor.ts';
import { nodeDigest } from '../../disk/digest.ts';
import { createReadOnlyDisk } from '../../disk/real-disk.ts';
import { openSnapshotsReadOnly, type ReadOnlySnapshots } from '../../snapshots/read-only.ts';
import type { PageHashes } from '../../snapshots/root.ts';
import type { Manifest } from '../../ports/snapshots.ts';
import { exportNoteIn, noteText } from './export-note.ts';
import { lastOf, readJoined } from './joined-log.ts';
import { directoriesIn } from './directories.ts';
import { clustersProblem, joinSnapshots } from './joined-snapshots.ts';

/** What is kept of a manifest; its chunks are read again when they are needed. */
export type ManifestHead = Omit<Manifest, 'chunks' | 'config'>;

export interface Recording {
  /** The folder of the log, for messages; of several, that of the log that is the most up to date. */
  readonly logFolder: string;
  /** The entries of a range, and what is damaged between them. */
  read(range: LogRange): AsyncGenerator<LogItem, void, undefined>;
  /** The entries of one segment, many times faster; null where only {@link read} can give them. */
  load(range: Required<LogRange>): Promise<SegmentEntries | null>;
  /** The newest commit index that the log has recorded; entries behind it may be committed, too. */
  commitIndex(): Promise<number>;
  /**
   * Data that was missing in one directory and taken from another, as sentences; the list grows
   * while entries are read.
   */
  readonly healed: ReadonlySet<string>;
  /** The id of the cluster that owns the log now; null when no segment has it. */
  readonly clusterId: string | null;
  /** The first index that each segment can hold, ascending; at least one. */
  readonly segments: readonly number[];
  /** Snapshots whose manifest can be read, the oldest first. */
  readonly manifests: readonly ManifestHead[];
  /** Null when there are none, or they cannot be read. */
  readonly snapshots: ReadOnlySnapshots | null;
  /** What is damaged in the snapshot store. */
  readonly problems: readonly string[];
  /** The first entry of an export, which begins there on purpose; null for the directory of a node. */
  readonly exportedFrom: number | null;
  /** Who led at the first entry of an export; null where it does not say. */
  readonly exportedLeader: string | null;
  /** How the directory is read. */
  readonly remarks: readonly string[];
  /** What changes the meaning of all that a tool says: that the record is an export, and redacted. */
  readonly notes: readonly string[];
  close(): Promise<void>;
}

/** `refused`: the directory cannot be read, or records nothing. `corrupt`: its format is newer. */
type OpenFault = 'refused' | 'corrupt';

export type OpenedRecording =
  | { readonly ok: true; readonly recording: Recording }
  | { readonly ok: false; readonly code: OpenFault; readonly message: string };

/** One of the stores of a recording, with what joining them takes. */
type Part = Recording & { readonly log: ReadModules };

type OpenedPart =
  | { readonly ok: true; readonly part: Part }
  | { readonly ok: false; readonly code: OpenFault; readonly message: string };

/** Opens a data directory, or those of several members, separated by commas, as one recording. */
export async function openRecording(given: string): Promise<OpenedRecording> {
  const parts: Part[] = [];
  for (const directory of directoriesIn(given)) {
    const opened = await openPart(directory);
    if (!opened.ok) {
      for (const part of parts) await part.close();
      return opened;
    }
    parts.push(opened.part);
  }
  const [first, ...others] = parts;
  if (first === undefined) return { ok: false, code: 'refused', message: 'no directory is named' };
  const opened: OpenedRecording =
    others.length === 0 ? { ok: true, recording: first } : await joined(parts);
  return opened.ok ? { ok: true, recording: withFixedEnd(opened.recording) } : opened;
}

/** The log of a running node grows. Once a read has reached its end, all later reads end there. */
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
 * The same record up to an entry. What a log has behind the commit index of its node may never have happened, and
 * the next leader may overwrite it.
 */
export function limitedTo(recording: Recording, last: number): Recording {
  const { manifests, remarks, segments } = recording;
  const isWithin = (index: number): boolean => index <= Math.max(last, 1);
  return {
    ...recording,
    read: ({ from, to = last }) =>
      recording.read({ ...(from === undefined ? {} : { from }), to: Math.min(to, last) }),
    load: ({ from, to }) => recording.load({ from, to: Math.min(to, last) }),
    segments: segments.filter((first) => isWithin(first)),
    manifests: manifests.filter(({ index }) => isWithin(index)),
    remarks: [...remarks, `reading up to entry ${last}, the last one that this node has applied`],
  };
}

async function joined(parts: readonly Part[]): Promise<OpenedRecording> {
  const ids = new Set(parts.flatMap(({ clusterId }) => (clusterId === null ? [] : [clusterId])));
  const message = clustersProblem(ids);
  if (message !== null) {
    for (const part of parts) await part.close();
    return { ok: false, code: 'refused', message };
  }
  const ends = new Map<Part, Pick<LogEntry, 'index' | 'term'>>();
  for (const part of parts) ends.set(part, await lastOf(part.log, part.segments));
  const endOf = (part: Part): Pick<LogEntry, 'index' | 'term'> =>
    ends.get(part) ?? { index: 0, term: 0 };
  // What a log has beyond the most up-to-date one was never committed.
  const sorted = parts.toSorted((one, other) => {
    const [a, b] = [endOf(one), endOf(other)];
    return b.term - a.term || b.index - a.index;
  });
  const [first] = sorted;
  if (first === undefined) return { ok: false, code: 'refused', message: 'no directory is named' };
  const last = endOf(first).index;
  const starts = new Set(sorted.flatMap(({ segments }) => segments));
  const healed = new Set<string>();
  const logs = sorted.map(({ log }) => log);
  const stores = sorted.flatMap(({ snapshots }) => (snapshots === null ? [] : [snapshots]));
  const isOneWhole = sorted.some(
    ({ problems, snapshots }) => snapshots !== null && problems.length === 0,
  );
  const problems = sorted.flatMap((part) => part.problems);
  if (isOneWhole)
    for (const problem of problems) healed.add(`${problem}; another directory has it`);
  const recording: Recording = {
    logFolder: first.logFolder,
    read: (range) => readJoined(range, logs, healed),
    load: () => Promise.resolve(null),
    commitIndex: () => first.commitIndex(),
    healed,
    clusterId: first.clusterId,
    segments: [...starts].filter((from) => from <= Math.max(last, 1)).sort((a, b) => a - b),
    manifests: joinedManifests(sorted),
    snapshots: joinSnapshots(stores),
    problems: isOneWhole ? [] : problems,
    exportedFrom: sorted.every(({ exportedFrom }) => exportedFrom !== null)
      ? (first.segments[0] ?? null)
      : null,
    exportedLeader:
      sorted.find(({ segments }) => segments[0] === Math.min(...starts))?.exportedLeader ?? null,
    remarks: sorted.flatMap(({ remarks }) => remarks),
    notes: sorted.flatMap(({ notes }) => notes),
    close: async () => {
      for (const part of parts) await part.close();
    },
  };
  return { ok: true, recording };
}

/** Members take snapshots at the same indexes: one of each that is equal is enough. */
function joinedManifests(parts: readonly Part[]): readonly ManifestHead[] {
  const found = new Map<string, ManifestHead>();
  for (const manifest of parts.flatMap(({ manifests }) => manifests)) {
    const { chain, index, root } = manifest;
    const key = `${index} ${root} ${chain}`;
    if (!found.has(key)) found.set(key, manifest);
  }
  return [...found.values()].sort((a, b) => a.index - b.index);
}

async function openPart(directory: string): Promise<OpenedPart> {
  const log: ReadModules = {
    disk: createReadOnlyDisk({ directory: path.join(directory, 'log') }),
    digest: nodeDigest,
    compressor: brotliCompressor,
  };
  const found = await segmentsIn(log, directory);
  if (!found.ok) return found;
  const { snapshots, problem, remarks } = await openSnapshots(path.join(directory, 'snapshots'));
  const { manifests, problems } = await manifestsIn(snapshots);
  const note = await exportNoteIn(directory);
  return {
    ok: true,
    part: {
      log,
      logFolder: log.disk.directory,
      read: (range) => readLog(range, log),
      load: (range) => loadEntries(range, log),
      commitIndex: async () => (await readHardState(log)).commit,
      healed: new Set(),
      clusterId: found.clusterId,
      segments: found.segments,
      manifests,
      snapshots,
      problems: [...problem, ...problems],
      exportedFrom: note?.firstIndex ?? null,
      exportedLeader: note?.leader ?? null,
      notes: note === null ? [] : [noteText(note, directory)],
      remarks,
      close: async () => snapshots?.close(),
    },
  };
}

/**
 * The state of a snapshot, every page proved by its hash; or a sentence about what is wrong. Where `tables` are named,
 * all others are empty.
 */
export async function recordedState(
  { snapshots }: Recording,
  { index, reducerVersion }: ManifestHead,
  hashes: PageHashes,
  tables: readonly TableName[] | null = null,
): Promise<State | string> {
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
  for (const name of names) {
    const file = segmentFileName(name);
    const header = await withFile(log.disk, file, (each) => each.read(0, HEADER_BYTES));
    const decoded = header === undefined ? undefined : decodeHeader(header, log.digest);
    // A damaged header is for readLog to report, with what stands behind it.
    if (decoded?.ok === true) ({ clusterId } = decoded.header);
    if (decoded === undefined || decoded.ok || decoded.code === 'corrupt') continue;
    const message = `${log.disk.directory}/${file} was ${decoded.what}: use a newer tocsin`;
    return { ok: false, code: 'corrupt', message };
  }
  return { ok: true, clusterId, segments: names.map(({ firstIndex }) => firstIndex) };
}

async function nothingRecorded(directory: string, isMissing: boolean): Promise<FoundSegments> {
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
    const read = await snapshots.manifest(index);
    if (read.ok) {
      const { chunks: _chunks, config: _config, ...head } = read.manifest;
      manifests.push(head);
    } else {
      problems.push(read.problem);
    }
  }
  return { manifests, problems };
}
