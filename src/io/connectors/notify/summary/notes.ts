/** Finds the note that a message shows, and words it at the length for which the message has space. */

import { oneLine } from '#base/lib/text/message-words.ts';
import { notedAlertsOf } from '#base/lib/text/responder-summary.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { notesOf } from '#fold/alerting/on-call/work/notes.ts';
import type { NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Note } from '#state/tables/on-call/notes.ts';
import { listingOf, type Phrases } from './phrases.ts';
import type { Summarized } from './sections.ts';

/** Only this many firing alerts are searched for a note. */
const EXAMINED_MAX = 1_000;
/** The lengths to which a note is cut, until the message fits. */
const LENGTHS = [500, 300, 200, 150, 120, 100, 80, 60, 40, 20];
/** An SMS gives up hosts and words of the problem, so that this much of the note fits. */
export const NOTE_MIN = 60;

/** Returns the sentence with the note, which is cut to `max` characters. The list is empty if there is no note. */
export type NoteLines = (max: number) => readonly string[];

/**
 * Returns the newest note that the firing alerts had when the message was decided, and the alerts that have this note.
 * Returns null if there is no note, or if the message is a notice.
 */
export function* newestNoteOf(
  { notification, state }: Summarized,
  firing: readonly NotifiedAlert[],
): Interruptible<{ readonly note: Note; readonly alerts: readonly NotifiedAlert[] } | null> {
  if (state === undefined || isNotice(notification.reason)) return null;
  const examined = firing.slice(0, EXAMINED_MAX);
  let newest: Note | undefined;
  let alerts: NotifiedAlert[] = [];
  for (const alert of examined) {
    yield;
    const note = notedAlertsOf(alert)
      .flatMap((each) => notesOf(state(), each))
      .sort((one, other) => one.at - other.at)
      .findLast(({ at }) => at <= notification.decidedAt);
    if (note === undefined || note.at < (newest?.at ?? 0)) continue;
    if (note.at !== newest?.at || note.text !== newest.text) [newest, alerts] = [note, []];
    alerts.push(alert);
  }
  return newest === undefined ? null : { note: newest, alerts };
}

export function* noteLinesOf(
  delivery: Summarized,
  firing: readonly NotifiedAlert[],
  phrases: Phrases,
): Interruptible<NoteLines> {
  const { state } = delivery;
  const newest = yield* newestNoteOf(delivery, firing);
  if (state === undefined || newest === null) return () => [];
  const { alerts, note } = newest;
  const { at, author, text } = note;
  const earlier = notesOf(state(), alerts[0]?.fingerprint ?? '').findLastIndex(
    (each) => each.at === at && each.text === text,
  );
  const position = earlier > 0 ? ` (the last of ${earlier + 1})` : '';
  const isOnAll = alerts.length === Math.min(firing.length, EXAMINED_MAX);
  const place = isOnAll ? '' : ` on ${phrases.places(yield* listingOf(alerts), 1)}`;
  return (max) => [`Note from ${oneLine(author)}${place}${position}: ${oneLine(text, max)}`];
}

/** Returns the text with the longest note that fits, or else the text without the note. */
export function withLongestNote(
  note: NoteLines,
  textOf: (lines: readonly string[]) => string,
  fits: (text: string) => boolean,
): string {
  const texts = note(NOTE_MIN).length === 0 ? [] : LENGTHS.map((max) => textOf(note(max)));
  return texts.find(fits) ?? textOf([]);
}
