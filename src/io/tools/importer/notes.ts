/** A note tells the user about one thing that an import could not carry over exactly. The report is made of notes. */

import { compareStrings } from '#state/store/compare-strings.ts';

/**
 * - `action`: somebody may miss a page, or get a false page, until the user has done what the note says.
 * - `approximated`: Tocsin does something similar, and the note says what.
 * - `dropped`: Tocsin has nothing like it.
 */
export type NoteLevel = 'action' | 'approximated' | 'dropped';

export type SubjectKind = 'person' | 'schedule' | 'policy' | 'heartbeat' | 'intake' | 'team';

/** An item of the account. `id` and `name` are the vendor's. The report adds the item's name in Tocsin, if it has one. */
export interface Subject {
  readonly kind: SubjectKind;
  readonly id: string;
  readonly name: string;
}

export interface Note {
  readonly level: NoteLevel;
  /**
   * Whole sentences that name no item. The report prints equal texts once, above the list of their subjects, so a text
   * must read well for one subject and for many.
   */
  readonly text: string;
  /** Null if the note is about the whole account. */
  readonly subject: Subject | null;
  /** Whether the note is an ordinary step of every move. The report prints such a note last in its section. */
  readonly isRoutine?: boolean;
  /** What is particular to this subject, such as the name of a missing person. */
  readonly detail?: string;
  /** A command that settles the note. The report prints it on one line, so that the user can copy it. */
  readonly command?: string;
}

/** Adds a note about one subject. An empty `detail` counts as no detail. */
export type AddNote = (level: NoteLevel, text: string, detail?: string) => void;

export function subjectOf(kind: SubjectKind, { id, name }: Omit<Subject, 'kind'>): Subject {
  return { kind, id, name };
}

/** Returns a function that appends notes about `subject` to `notes`. Null stands for the whole account. */
export function notesAbout(notes: Note[], subject: Subject | null): AddNote {
  return (level, text, detail) => {
    notes.push({ level, text, subject, ...(detail ? { detail } : {}) });
  };
}

/**
 * Returns each note once, sorted by level, text and subject. Answers arrive in any order, and the report must not
 * depend on that order.
 */
export function distinctNotes(notes: readonly Note[]): readonly Note[] {
  const keyOf = ({ detail, level, subject, text }: Note): string =>
    JSON.stringify([level, text, subject?.kind, subject?.name, subject?.id, detail]);
  return [...new Map(notes.map((note) => [keyOf(note), note]))]
    .sort(([a], [b]) => compareStrings(a, b))
    .map(([, note]) => note);
}
