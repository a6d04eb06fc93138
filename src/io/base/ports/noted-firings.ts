/** Declares the query with which a request for a note, or for its withdrawal, finds its firings in the history. */

import type { Actor } from '#commands/actor.ts';
import type { Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';

/** The path of the query. No HTTP route leads to it. Its parameter `query` holds a {@link WantedFirings} or a {@link WantedIncident}. */
export const NOTED_FIRINGS_PATH = '/noted-firings';

/** The most firings that one request may amend. Each amendment is an audit event, and pushes an older event out of the audit. */
export const AMENDED_FIRINGS_MAX = 1_000;

/** Selects one firing of each alert. The times are times of the wall clock. */
export interface WantedFirings {
  readonly alerts:
    | { readonly fingerprints: readonly string[] }
    | { readonly matchers: readonly Matcher[] };
  /** A time at which the alerts fired. Without it, the newest firings are wanted. */
  readonly firedAt?: number | undefined;
  /** The length of the period that begins at `firedAt`: a minute for 03:00, a second for 03:00:10. Default: 1. */
  readonly precisionMs?: number | undefined;
  /** The text of the note that is to be written or withdrawn. */
  readonly text: string;
  /** For a withdrawal, only a firing that has the note is wanted. `writtenAt` tells apart notes with the same text. */
  readonly withdrawal?: { readonly writtenAt?: number | undefined };
}

/**
 * Selects the firings of one incident. A new note goes to the alerts that still fire, or else to the first firing. A
 * withdrawal selects each firing that has the note.
 */
export interface WantedIncident extends Pick<WantedFirings, 'text' | 'withdrawal'> {
  /** The minute and the fingerprint in the id of the incident. */
  readonly incident: { readonly at: number; readonly fingerprint: string };
}

/** A firing in the answer to the query. Its times are log times. */
export interface NotedFiring {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly startedAt: number;
  readonly isCarried: boolean;
  /** The start by the wall clock, as the API writes a time. */
  readonly startText: string;
  /** Null while the alert fires. */
  readonly endedAt: number | null;
  /** The notes that have the wanted text. `fingerprint` names the alert that got the note. */
  readonly notes: readonly {
    readonly at: number;
    readonly author: string;
    readonly actor: Actor | null;
    readonly fingerprint: string;
    readonly text: string;
  }[];
}

/**
 * Returns the selected notes, and the other notes under the names of their authors. All `notes` have the same text and
 * the same firing or incident. A withdrawal removes all returned notes, so the client needs the permission for each note.
 */
export function withRepetitions<Note extends { readonly author: string }>(
  notes: readonly Note[],
  isSelected: (note: Note) => boolean,
): readonly Note[] {
  const authors = new Set(notes.filter(isSelected).map(({ author }) => author));
  return notes.filter(({ author }) => authors.has(author));
}

/** Returns the precision with which a time is written: a millisecond, a second, or else a minute. */
export function precisionMsOf(time: string): number {
  if (/:\d\d\.\d/.test(time)) return 1;
  return /:\d\d:\d\d/.test(time) ? 1_000 : 60_000;
}
