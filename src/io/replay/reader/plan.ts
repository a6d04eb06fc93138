/** Finds out which stretches of a range the journal has, and which stretches must be read from the log. */

import { stat } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { marksIn } from '../journal/extent.ts';
import { listJournal, loadChunks, type Journal, type JournalFile } from '../journal/files.ts';
import { stretchesOf, type Stretch } from '../journal/stretches.ts';
import { isAfter, isBefore, type Range } from '../recording/point.ts';
import { endOf } from '../recording/range.ts';
import type { Recording } from '../recording/recording.ts';

/** A running node flushes its journal every second. Waiting this long for a flush is quicker than folding the log's end. */
const FLUSH_WAIT_MS = 2_000;
const FLUSH_POLL_MS = 100;

/** A restore this soon after its backup counts as a planned move, whose gap is a time in which nobody listened. */
export const PLANNED_MOVE_MS = 5 * MINUTE_MS;

/** A journal, with the last index of its log. That index is Infinity if the log's end was not looked up. */
export interface ListedJournal extends Journal {
  readonly lastIndex: number;
}

/** Adds the journal to a question that lacks it, so that several readings for that question list the journal only once. */
export async function withJournal<Asked extends { readonly journal?: ListedJournal | undefined }>(
  recording: Recording,
  asked: Asked,
): Promise<Asked & { readonly journal: ListedJournal }> {
  return { ...asked, journal: asked.journal ?? (await journalOf(recording)) };
}

/** Lists the journal of a recording, for a question that ends at `to`. */
export async function journalOf(
  recording: Recording,
  to: Range['to'] = null,
): Promise<ListedJournal> {
  let journal = recording.journal ?? (await listJournal(recording.directories));
  const newest = (): JournalFile | undefined =>
    journal.files.toSorted((a, b) => a.reach.index - b.reach.index).at(-1);
  const file = newest();
  if (file === undefined) return { ...journal, lastIndex: Infinity };
  if (recording.lastIndex < Infinity || (to && isBefore(to, file.reach.index + 1, file.reach.at)))
    return { ...journal, lastIndex: recording.lastIndex };
  const end = await endOf(recording);
  // A replay must find out what a damaged end of the log may have held.
  if (end.isDamaged || end.index < (recording.manifests.at(-1)?.index ?? 0))
    return { ...journal, lastIndex: Infinity };
  const writtenAt = (await stat(file.path).catch(() => null))?.mtimeMs ?? 0;
  const waitMs = file.openBytes === null ? 0 : writtenAt + FLUSH_WAIT_MS - Date.now();
  for (let ms = 0; ms < Math.min(waitMs, FLUSH_WAIT_MS); ms += FLUSH_POLL_MS) {
    if ((newest()?.reach.index ?? 0) >= end.index) break;
    await setTimeout(FLUSH_POLL_MS);
    journal = await listJournal(recording.directories);
  }
  return { ...journal, lastIndex: Math.max(end.index, file.reach.index) };
}

/**
 * Returns the stretches that overlap a range. If the range begins after the last entry, the result is the last stretch,
 * which has the state during the range.
 */
export function stretchesIn(
  { files, lastIndex }: Pick<ListedJournal, 'files' | 'lastIndex'>,
  { from, to }: Range,
): readonly Stretch[] {
  const upToEnd = stretchesOf(files)
    .filter((each) => each.from <= lastIndex)
    .filter((each) => each.from === 1 || to === null || !isBefore(to, each.from, each.fromAt))
    .map((each) => (each.file === null ? each : { ...each, to: Math.min(each.to, lastIndex) }));
  const overlapping = upToEnd.filter((each) => from === null || !isAfter(from, each.to, each.toAt));
  return overlapping.length > 0 ? overlapping : upToEnd.slice(-1);
}

/** Returns the stretches that replace `stretch` if the journal has only these files. */
export function replacing(stretch: Stretch, files: readonly JournalFile[]): readonly Stretch[] {
  const { from, fromAt, to, toAt } = stretch;
  return stretchesOf(files)
    .filter((each) => each.to >= from && each.from <= to)
    .map((each) => ({
      ...each,
      ...(each.from < from && { from, fromAt }),
      ...(each.to > to && { to, toAt }),
    }));
}

/** Whether a stretch begins a new epoch of the cluster, after a restore or another forced recovery. */
export function beginsEpoch({ file, from }: Stretch, files: readonly JournalFile[]): boolean {
  const earlier = files.find(({ reach }) => reach.index === from - 1);
  return file?.base.index === from - 1 && (earlier ?? file).clusterId !== file.clusterId;
}

/**
 * If a stretch begins a new epoch of the cluster, returns the time before its first entry. No entry is missing there, but
 * the earlier epoch may have gone on paging. Returns null for any other stretch.
 */
export async function lostByRestore(
  stretch: Stretch,
  files: readonly JournalFile[],
): Promise<Stretch | null> {
  const { file, from, fromAt } = stretch;
  if (file === null || !beginsEpoch(stretch, files)) return null;
  // Damage is reported when the stretch is read.
  const [first] = marksIn(await loadChunks(file, (name) => name === 'counts').catch(() => []));
  if (first === undefined || first.at - fromAt < PLANNED_MOVE_MS) return null;
  return { from, fromAt, to: from - 1, toAt: first.at - 1, file: null };
}
