/**
 * Opens a snapshot store in place and read-only, for the tools.
 *
 * Nothing is written or locked, in the store or elsewhere, and the tool sees one consistent moment even while a daemon
 * writes to the store. A damaged store is read as far as possible. Each page is verified by its hash, so a page from a
 * damaged store is just as valid.
 */

import { stat } from 'node:fs/promises';
import path from 'node:path';
import type { Manifest } from '#base/ports/snapshots.ts';
import type { DecodedManifest, ManifestPart } from './format.ts';
import { readNoteIn } from './leveldb/key-values.ts';
import { readLevel, type LevelReader } from './leveldb/reader.ts';
import { lostSnapshot, newestIndex } from './newest.ts';
import {
  listSnapshots,
  readManifest,
  readPages,
  type ReadPage,
  type SnapshotListing,
} from './read.ts';

export interface ReadOnlyListing extends SnapshotListing {
  /**
   * The index of the last saved snapshot if it is missing from the list, otherwise null. It is also reported in
   * `problems`.
   */
  readonly lost: number | null;
}

export interface ReadOnlySnapshots {
  readonly folder: string;
  /** Lists the snapshots. The problems start with any damage to the database's files. */
  list(): Promise<ReadOnlyListing>;
  manifest(index: number, part?: ManifestPart): Promise<DecodedManifest>;
  pages(manifest: Manifest): AsyncGenerator<ReadPage>;
  close(): Promise<void>;
}

export type OpenedReadOnlySnapshots =
  | { readonly ok: true; readonly snapshots: ReadOnlySnapshots }
  | {
      readonly ok: false;
      readonly code: 'missing' | 'damaged' | 'failed';
      readonly message: string;
    };

/** Opens a store. `directory` is a data directory, or the store's own folder. */
export async function openSnapshotsReadOnly(directory: string): Promise<OpenedReadOnlySnapshots> {
  try {
    const folder = await storeFolderIn(directory);
    // Read the note first. The daemon writes it last, so the snapshot that it names is in the files that we open next.
    const newest = await readNoteIn(folder);
    const level = await readLevel(folder);
    if (level !== null) return { ok: true, snapshots: reader(folder, level, newest) };
    const lost = lostSnapshot(newest, []);
    return lost === null
      ? { ok: false, code: 'missing', message: `there is no snapshot store in ${folder}` }
      : { ok: false, code: 'damaged', message: `${folder}: ${lost}` };
  } catch (error) {
    return refusal(directory, error as NodeJS.ErrnoException);
  }
}

function refusal(directory: string, error: NodeJS.ErrnoException): OpenedReadOnlySnapshots {
  switch (error.code) {
    case 'ENOENT':
      return { ok: false, code: 'missing', message: `there is no directory ${directory}` };
    case 'ENOTDIR':
      return {
        ok: false,
        code: 'failed',
        message: `${directory} is a file: give the directory that was passed to \`tocsin start --data-dir\`, or an uncompressed file of \`tocsin backup\``,
      };
    case 'EMFILE':
      return {
        ok: false,
        code: 'failed',
        message: `${directory} has more files than this process may open: raise \`ulimit -n\``,
      };
    default:
      return {
        ok: false,
        code: 'failed',
        message: `${directory} cannot be read: ${error.message}`,
      };
  }
}

async function storeFolderIn(directory: string): Promise<string> {
  const inside = path.join(directory, 'snapshots');
  try {
    return (await stat(inside)).isDirectory() ? inside : directory;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return directory;
    throw error;
  }
}

function reader(folder: string, level: LevelReader, newest: string | null): ReadOnlySnapshots {
  return {
    folder,
    list: async () => {
      const { indexes, problems } = await listSnapshots(level);
      const inFiles = level.problems.map((problem) => `${folder}: ${problem}`);
      const lost = lostSnapshot(newest, indexes);
      return {
        indexes,
        problems: [...inFiles, ...(lost === null ? [] : [lost]), ...problems],
        lost: lost === null ? null : newestIndex(newest),
      };
    },
    manifest: (index, part) => readManifest(level, index, part),
    pages: (manifest) => readPages(level, manifest),
    close: () => level.close(),
  };
}
