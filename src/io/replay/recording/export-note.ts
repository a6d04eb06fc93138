/** The description of an exported store, in `export.json`. */

import { readFile } from 'node:fs/promises';
import path from 'node:path';

export const EXPORT_FILE = 'export.json';

export interface ExportNote {
  readonly schema: 'tocsin.export/1';
  /** The entries that it holds; the state before the first is its oldest snapshot. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly clusterId: string;
  /** Who led at its first entry; absent where that is not known, or names are replaced. */
  readonly leader?: string | undefined;
  /** The version that wrote it. */
  readonly build: string;
  /** Whether labels, names and texts are replaced: then its hashes are those of the replaced content. */
  readonly isRedacted: boolean;
}

/** Null where the directory is that of a node. */
export async function exportNoteIn(directory: string): Promise<ExportNote | null> {
  try {
    const note = JSON.parse(
      await readFile(path.join(directory, EXPORT_FILE), 'utf8'),
    ) as ExportNote;
    if (note.leader !== undefined && typeof note.leader !== 'string') return null;
    return note.schema === 'tocsin.export/1' && Number.isSafeInteger(note.firstIndex) ? note : null;
  } catch {
    return null;
  }
}

/** Notes about those of some directories that are exports. */
export async function exportNotesOf(directories: readonly string[]): Promise<readonly string[]> {
  const notes: string[] = [];
  for (const directory of directories) {
    const note = await exportNoteIn(directory);
    if (note !== null) notes.push(noteText(note, directory));
  }
  return notes;
}

export function noteText(
  { build, clusterId, firstIndex, isRedacted, lastIndex }: ExportNote,
  directory: string,
): string {
  const what = `note: ${directory} is an export of entries ${firstIndex} to ${lastIndex} of ${isRedacted ? 'a cluster' : `cluster ${clusterId}`}`;
  const hashes =
    'labels, names and texts are replaced, and the hashes are those of the replaced content';
  return `${what}, written by tocsin ${build}${isRedacted ? `; ${hashes}` : ''}`;
}
