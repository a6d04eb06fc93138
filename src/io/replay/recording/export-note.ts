/** Reads `export.json`, the file that describes an exported store. */

import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { ManifestHead } from '#base/ports/snapshots.ts';

export const EXPORT_FILE = 'export.json';

export interface ExportNote {
  readonly schema: 'tocsin.export/1';
  /** The range of entries in the export. Its oldest snapshot holds the state before `firstIndex`. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly clusterId: string;
  /** The leader at the first entry. Absent if the leader is unknown, or if the export has pseudonyms. */
  readonly leader?: string | undefined;
  /** The version of Tocsin that wrote the export. */
  readonly build: string;
  /** Whether labels, names and other strings were replaced. If so, the export's hashes cover the replaced content. */
  readonly isRedacted: boolean;
  /** Present if a redacted export has the real names, and lacks only secrets, settings and free text. */
  readonly keepsNames?: true;
  /** The snapshots of the export, oldest first. With this list, a tool joins many exports without opening their stores. */
  readonly snapshots?: readonly ManifestHead[];
}

/** Returns the description of an export, or null if the directory is not an export. */
export async function exportNoteIn(directory: string): Promise<ExportNote | null> {
  try {
    const note = JSON.parse(
      await readFile(path.join(directory, EXPORT_FILE), 'utf8'),
    ) as ExportNote;
    if (note.leader !== undefined && typeof note.leader !== 'string') return null;
    if (note.snapshots?.every(({ index }) => Number.isSafeInteger(index)) === false) return null;
    return note.schema === 'tocsin.export/1' && Number.isSafeInteger(note.firstIndex) ? note : null;
  } catch {
    return null;
  }
}

/** Returns a note for the user about each directory that is an export. */
export async function exportNotesOf(directories: readonly string[]): Promise<readonly string[]> {
  const notes: string[] = [];
  for (const directory of directories) {
    const note = await exportNoteIn(directory);
    if (note !== null) notes.push(noteText(note, directory));
  }
  return notes;
}

export function noteText(
  { build, clusterId, firstIndex, isRedacted, keepsNames, lastIndex }: ExportNote,
  directory: string,
): string {
  const what = `note: ${directory} is an export of entries ${firstIndex} to ${lastIndex} of ${isRedacted ? 'a cluster' : `cluster ${clusterId}`}`;
  const replaced = keepsNames ? 'secrets, settings and free text' : 'labels, names and texts';
  const hashes = `${replaced} are replaced, and the hashes are computed from the replaced content`;
  return `${what}, written by tocsin ${build}${isRedacted ? `; ${hashes}` : ''}`;
}
