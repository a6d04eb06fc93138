/** Puts the journal into a backup, and restores it from a backup. Damage to the journal only causes warnings. */

import path from 'node:path';
import { syncDirectory } from '#base/lib/durable-files.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { KeptView, View } from '#base/ports/node.ts';
import {
  closedCopy,
  JOURNAL_FOLDER,
  listJournal,
  type JournalFile,
} from '#replay/journal/files.ts';
import { stretchesOf } from '#replay/journal/stretches.ts';
import { backupOf, type BackupPart, type JournalPart } from '#storage/disk/backup-format.ts';
import { storeCopy, type CopiedJournal } from './copies.ts';

/** How long a backup waits for the newest records. This is below the default `--timeout` of `tocsin backup`. */
const FLUSH_WAIT_MS = 3_000;

/** Yields the bytes of a backup of the view, with the journal up to the view's index. */
export function backupFor(
  view: KeptView,
  clusterId: string,
  journal: CopiedJournal,
): AsyncGenerator<Uint8Array> {
  return backupOf(view, clusterId, journalUpTo(view, journal));
}

async function* journalUpTo(
  { at, index }: View,
  { dataDirectory, flush }: CopiedJournal,
): AsyncGenerator<JournalPart> {
  await flush(FLUSH_WAIT_MS);
  const { damaged, files } = await listJournal([dataDirectory]);
  for (const { problem } of damaged) yield leftOut(problem);
  const copied: JournalFile[] = [];
  for (const file of files.filter(({ base }) => base.index < index)) {
    // A restored cluster gives the indexes after the backup to other entries, so no file may reach further. It also
    // starts a new hash chain at the backup's index, which the old chain hash would contradict.
    const reach = file.reach.index >= index ? { index, at, chain: '' } : file.reach;
    try {
      yield { kind: 'journal', bytes: (await closedCopy(file, { reach })).bytes };
      copied.push(file);
    } catch (error) {
      yield leftOut(`${file.path}: ${(error as Error).message}`);
    }
  }
  for (const { file, from, fromAt, to, toAt } of stretchesOf(copied)) {
    // The entries before the oldest file have expired.
    if (file !== null || from > index || (from === 1 && to < index)) continue;
    const entries = `the entries ${from} to ${Math.min(to, index)}`;
    const times = `${from === 1 ? 'up' : `from ${timeText(fromAt)}`} to ${timeText(Math.min(toAt, at))}`;
    yield { kind: 'warning', text: `the backup has no history of ${entries}, ${times}` };
  }
}

function leftOut(problem: string): JournalPart {
  return { kind: 'warning', text: `a file of the journal is left out of the backup: ${problem}` };
}

/** Writes the journal files among `parts` into a data directory. Rejects only with an error of the file system. */
export async function restoreJournal(
  dataDirectory: string,
  clusterId: string,
  parts: AsyncIterable<BackupPart>,
  warn: (text: string) => Promise<unknown>,
): Promise<void> {
  let hasFiles = false;
  for await (const part of parts) {
    if (part.kind === 'warning') await warn(part.text);
    if (part.kind !== 'journal') continue;
    const problem = await storeCopy(dataDirectory, clusterId, part.bytes);
    if (problem === null) hasFiles = true;
    else await warn(`a file of the journal is not restored: ${problem}`);
  }
  if (!hasFiles) return;
  await syncDirectory(path.join(dataDirectory, JOURNAL_FOLDER));
  await syncDirectory(dataDirectory);
}
