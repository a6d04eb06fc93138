/**
 * The note beside the database: the index of the snapshot that was saved last.
 *
 * Promise: the loss of an acknowledged snapshot is detected. One flipped bit in LevelDB's
 * log makes it drop everything after it without an error; this note is how that is noticed.
 */

export function newestNote(index: number): string {
  return `${index}\n`;
}

/** The index of the snapshot that was saved last, or null when the note has none. */
export function newestIndex(note: string | null): number | null {
  const digits = /^(\d{1,16})\n$/.exec(note ?? '')?.[1];
  return digits === undefined ? null : Number(digits);
}

/** A sentence when the snapshot that was saved last is not among `indexes`; null when all is well. */
export function lostSnapshot(note: string | null, indexes: readonly number[]): string | null {
  if (note === null) return null;
  const index = newestIndex(note);
  if (index === null) return 'the file NEWEST is damaged: it does not contain an index';
  return indexes.includes(index)
    ? null
    : `the latest snapshot, ${index}, is missing: LevelDB lost it`;
}
