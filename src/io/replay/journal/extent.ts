/**
 * Finds the first and the last entry that a range has in a file of the journal, and counts the entries and readings in
 * between. The file has these counts only once a minute, so exact ends need a short scan of the log.
 */

import { readingsIn } from '#commands/command.ts';
import { decodeBatch } from '#log/codec.ts';
import { COMMANDS } from '../recording/fold.ts';
import type { Recording } from '../recording/recording.ts';
import { bodiesOf, visitItems, type EntryPosition } from './chunks.ts';
import type { Chunk, JournalFile } from './files.ts';
import type { Counts } from './writer.ts';

export interface Extent {
  readonly first: EntryPosition;
  readonly last: EntryPosition;
  readonly counts: Counts;
}

interface Mark extends EntryPosition {
  /** The counts from the start of the file up to this entry. */
  readonly counts: Counts;
}

/** Returns -1 for an entry before the range, 0 for an entry in the range, and 1 for an entry after the range. */
export type SideOf = (entry: EntryPosition) => -1 | 0 | 1;

/** Returns null if no entry is known to lie in the range. Without `log`, the range shrinks to entries that have counts. */
export async function extentOf(
  { base, reach }: JournalFile,
  chunks: readonly Chunk[],
  sideOf: SideOf,
  log: Recording | null,
): Promise<Extent | null> {
  const marks: Mark[] = [{ ...base, counts: [0, 0] }];
  for (const mark of marksIn(chunks)) {
    const previous = marks.at(-1) as Mark;
    if (log !== null && previous.index > base.index && sideOf(previous) !== sideOf(mark))
      await addMarksUpTo(Math.min(mark.index - 1, reach.index), marks, log);
    marks.push(mark);
  }
  const position = marks.findIndex((mark) => sideOf(mark) === 0);
  const before = marks[position - 1];
  const first = marks[position];
  const last = marks.findLast((mark) => sideOf(mark) === 0);
  if (before === undefined || first === undefined || last === undefined) return null;
  const [entries, readings] =
    first.counts[0] - before.counts[0] === 1
      ? before.counts
      : [first.counts[0] - 1, first.counts[1]];
  return { first, last, counts: [last.counts[0] - entries, last.counts[1] - readings] };
}

/** Returns the entries whose counts the chunks have. The first entry of a file is always among them. */
export function marksIn(chunks: readonly Chunk[]): readonly Mark[] {
  const stored: Mark[] = [];
  for (const section of chunks.flatMap(({ sections }) => sections)) {
    if (section.name === 'counts')
      visitItems<Counts>(section, (counts, index, at) => void stored.push({ index, at, counts }));
  }
  return stored;
}

/**
 * Returns how many breaches a file has left out in a range. The number may include a minute beyond each end of the range.
 * `sideOf` is null if the range covers the whole file, which is quicker.
 */
export function breachesLeftOutIn(chunks: readonly Chunk[], sideOf: SideOf | null): number {
  const last = chunks.flatMap(({ sections }) => sections).findLast(({ name }) => name === 'counts');
  const total = (last && (JSON.parse(bodiesOf(last).at(-1) as string) as Counts)[2]) ?? 0;
  if (total === 0 || sideOf === null) return total;
  const marks = marksIn(chunks);
  const before = marks.findLast((mark) => sideOf(mark) < 0);
  const after = marks.find((mark) => sideOf(mark) > 0);
  return (after === undefined ? total : (after.counts[2] ?? 0)) - (before?.counts[2] ?? 0);
}

/** Appends a mark for each entry after the last mark, as far as the log has these entries without a gap. */
async function addMarksUpTo(to: number, marks: Mark[], log: Recording): Promise<void> {
  let { counts, index } = marks.at(-1) as Mark;
  if (index >= to || index + 1 < (log.segments[0] ?? 1)) return;
  for await (const item of log.read({ from: index + 1, to })) {
    if (item.kind !== 'entry' || item.entry.index !== ++index) return;
    if (item.entry.type !== COMMANDS) continue;
    const { at, commands } = decodeBatch(item.entry.data);
    counts = [counts[0] + 1, counts[1] + readingsIn(commands)];
    marks.push({ index, at, counts });
  }
}
