/** The table of notes, keyed by the fingerprint of their alert. A row never outlasts the row of its alert. */

import type { NoteStatement } from '#commands/on-call/acks.ts';
import { entries, type Table } from '../../store/table.ts';
import { keyed, section } from '../layout.ts';

export interface Note extends NoteStatement {
  readonly at: number;
  /** How many alerts got the note in one command. */
  readonly copies: number;
}

export interface AlertNotes {
  /** The oldest first. The list is never empty. */
  readonly notes: readonly Note[];
}

export const NOTES = {
  ...keyed<AlertNotes>(),
  counted: 'with rows',
  section: section('NOTES', allNotes, [
    { title: 'ALERT', cell: ([fingerprint], _, names) => names.alert(fingerprint) },
    { title: 'AT', cell: ([, { at }], timeText) => timeText(at) },
    { title: 'AUTHOR', cell: ([, { author }]) => author },
    { title: 'TEXT', cell: ([, { text }]) => text },
  ]),
} as const;

function allNotes(state: {
  readonly notes: Table<AlertNotes>;
}): readonly (readonly [string, Note])[] {
  // oxlint-disable-next-line walks/interruptible -- only the snapshot tool prints a table
  return [...entries(state.notes)].flatMap(([fingerprint, { notes }]) =>
    notes.map((note) => [fingerprint, note] as const),
  );
}
