/**
 * Writes and checks the note beside the database, which holds the index of the last saved snapshot.
 *
 * The note reveals the loss of an acknowledged snapshot. One flipped bit in LevelDB's log makes LevelDB drop everything
 * after that bit without an error.
 */

export function newestNote(index: number): string {
  return `${index}\n`;
}

/** Returns the index in the note, or null if the note is missing or invalid. */
export function newestIndex(note: string | null): number | null {
  const digits = /^(\d{1,16})\n$/.exec(note ?? '')?.[1];
  return digits === undefined ? null : Number(digits);
}

/** Returns an error message if the note is damaged or its snapshot is not among `indexes`, otherwise null. */
export function lostSnapshot(note: string | null, indexes: readonly number[]): string | null {
  if (note === null) return null;
  const index = newestIndex(note);
  if (index === null) return 'the file NEWEST is damaged: it does not contain an index';
  return indexes.includes(index)
    ? null
    : `the latest snapshot, ${index}, is missing: LevelDB lost it`;
}
