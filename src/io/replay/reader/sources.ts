/** Compares what the journal and the log have of a range, so that `tocsin replay` can choose between them. */

import { marksIn } from '../journal/extent.ts';
import { loadChunks, type JournalFile } from '../journal/files.ts';
import type { Stretch } from '../journal/stretches.ts';
import { isAfter, isBefore, type Range } from '../recording/point.ts';
import type { Recording } from '../recording/recording.ts';
import { narrowed } from './from-log.ts';
import { stretchesIn } from './plan.ts';

/** From this number of readings on, a fold counts as long. It takes about two seconds. */
const LONG_FOLD_READINGS = 500_000;

/**
 * Returns the index of the entry after which a fold of a range starts: the newest snapshot before the range, or 0 for the
 * start of the log. Returns null if the log does not have the state at the start of the range.
 */
export function foldStartOf({ manifests, segments }: Recording, { from }: Range): number | null {
  const logFrom = segments[0] ?? 1;
  const snapshot = manifests.findLast(
    ({ at, index }) => from !== null && index >= logFrom - 1 && isAfter(from, index, at),
  );
  return snapshot?.index ?? (logFrom === 1 ? 0 : null);
}

/** Whether the journal has a part of a range that the log no longer has. */
export function reachesBeyondLog(recording: Recording, range: Range): boolean {
  return stretchesOfRange(recording, range).some(
    (stretch) => stretch.file !== null && foldStartOf(recording, narrowed(range, stretch)) === null,
  );
}

/** Whether a fold of a range is long, according to the counts of the journal. A hole of the journal counts as empty. */
export async function isLongFold(recording: Recording, range: Range): Promise<boolean> {
  const index = (foldStartOf(recording, range) ?? (recording.segments[0] ?? 1) - 1) + 1;
  const folded = { from: { kind: 'index', index }, to: range.to } as const;
  let readings = 0;
  for (const { file } of stretchesOfRange(recording, folded)) {
    if (file !== null) readings += (await countsIn(file, folded)).readings;
    if (readings >= LONG_FOLD_READINGS) return true;
  }
  return false;
}

/** Returns what a file has counted in a range. The numbers may include a minute beyond each end of the range. */
export async function countsIn(
  file: JournalFile,
  { from, to }: Range,
): Promise<{ readonly readings: number; readonly breachesLeftOut: number }> {
  // Damage is reported when the file's events are read.
  const marks = marksIn(await loadChunks(file, (name) => name === 'counts').catch(() => []));
  const before = marks.findLast(({ at, index }) => from !== null && isAfter(from, index, at));
  const after = marks.find(({ at, index }) => to !== null && isBefore(to, index, at));
  const countOf = (position: 1 | 2): number =>
    ((after ?? marks.at(-1))?.counts[position] ?? 0) - (before?.counts[position] ?? 0);
  return { readings: countOf(1), breachesLeftOut: countOf(2) };
}

function stretchesOfRange({ journal, lastIndex }: Recording, range: Range): readonly Stretch[] {
  return stretchesIn({ files: journal?.files ?? [], lastIndex }, range);
}
