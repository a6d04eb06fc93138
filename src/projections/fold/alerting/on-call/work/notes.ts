/** Stores the notes of alerts within their limits. The journal keeps every note, also after the state has dropped it. */

import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Note } from '#state/tables/on-call/notes.ts';
import type { Transaction } from '#state/transaction.ts';

/** The most notes of one alert. A further note replaces the oldest. */
export const NOTES_PER_ALERT = 20;
/** The most characters in all notes together. Each note also counts {@link NOTE_OVERHEAD}. */
export const NOTES_SIZE_MAX = 4_000_000;
const NOTE_OVERHEAD = 128;

/** Returns the notes of an alert's current or last firing, the oldest first. */
export function notesOf(state: Pick<State, 'notes'>, fingerprint: string): readonly Note[] {
  return get(state.notes, fingerprint)?.notes ?? [];
}

export function notesIn(tx: Transaction, fingerprint: string): readonly Note[] {
  return (tx.facts.notesSize === undefined ? undefined : tx.get('notes', fingerprint))?.notes ?? [];
}

/** Replaces the notes of an alert, and keeps the newest if there are too many. */
export function putNotes(tx: Transaction, fingerprint: string, all: readonly Note[]): void {
  const notes = all.slice(-NOTES_PER_ALERT);
  const { notesSize: before = 0, ...facts } = tx.facts;
  const notesSize = before - sizeOf(notesIn(tx, fingerprint)) + sizeOf(notes);
  tx.facts = notesSize === 0 ? facts : { ...facts, notesSize };
  if (notes.length === 0) tx.remove('notes', fingerprint);
  else tx.put('notes', fingerprint, { notes });
}

export function removeNotes(tx: Transaction, fingerprint: string): void {
  if (notesIn(tx, fingerprint).length > 0) putNotes(tx, fingerprint, []);
}

/** Copies the notes of the replaced alert `from` to its successor `to`, unless the successor has notes already. */
export function passNotes(tx: Transaction, from: string, to: string): void {
  const notes = notesIn(tx, from);
  if (notes.length > 0 && notesIn(tx, to).length === 0) putNotes(tx, to, notes);
}

/**
 * If the notes exceed their budget, drops notes until a quarter of the budget is free. The notes that were written on
 * the most alerts at once go first, and then the oldest. So one comment on a storm cannot displace all other notes.
 */
export function* trimNotes(tx: Transaction): Interruptible<void> {
  if ((tx.facts.notesSize ?? 0) <= NOTES_SIZE_MAX) return;
  const all: { readonly fingerprint: string; readonly note: Note }[] = [];
  for (const row of tx.walk('notes')) {
    yield;
    if (row !== undefined) for (const note of row[1].notes) all.push({ fingerprint: row[0], note });
  }
  const sorted = yield* sortInterruptibly(
    all,
    (a, b) =>
      b.note.copies - a.note.copies ||
      a.note.at - b.note.at ||
      compareStrings(a.fingerprint, b.fingerprint),
  );
  for (const { fingerprint, note } of sorted) {
    if ((tx.facts.notesSize ?? 0) <= 0.75 * NOTES_SIZE_MAX) return;
    const notes = notesIn(tx, fingerprint);
    yield putNotes(tx, fingerprint, notes.toSpliced(notes.indexOf(note), 1));
  }
}

export function sizeOf(notes: readonly Note[]): number {
  return notes.reduce(
    (sum, { author, text }) => sum + NOTE_OVERHEAD + author.length + text.length,
    0,
  );
}
