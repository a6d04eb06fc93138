/** Folds the command `note`, and turns the comment of an acknowledgement into a note. */

import { noteStatementOf, type Acknowledge, type AddNote } from '#commands/on-call/acks.ts';
import { audit } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import { subjectOf } from '../acks.ts';
import { withWorkSuspended } from './continuation.ts';
import { notesIn, putNotes } from './notes.ts';

/** Whether an alert can get a note from a person who saw log index `before`. A resolved alert can get a note too. */
export function canGetNote(alert: Alert | undefined, before: number): alert is Alert {
  return alert !== undefined && (alert.firedIndex ?? 0) < before;
}

export function* addNote(tx: Transaction, command: AddNote): Interruptible<void> {
  const { actor, alerts, author, text } = command;
  const noted = yield* writeNotes(tx, command, new Map());
  if (noted.length > 0)
    audit(tx, {
      action: 'note',
      subject: subjectOf(noted),
      detail: text,
      actor,
      createdBy: author,
    });
  else {
    const why = 'its alerts are gone, or have this note already';
    tx.note({ kind: 'ignored', command: 'note', subject: alerts[0] ?? '', why });
  }
}

/**
 * Keeps the comment of an acknowledgement as a note, also on an alert that somebody else has acknowledged first.
 * `acknowledged` has the alerts for which a transition reports the comment already.
 */
export function* noteComment(
  tx: Transaction,
  { actor, alerts, author, before, comment }: Acknowledge,
  acknowledged: ReadonlyMap<string, unknown>,
): Interruptible<void> {
  if (comment === '' || !hasRule(tx, 'notes')) return;
  yield* writeNotes(tx, { actor, alerts, author, before, text: comment }, acknowledged);
}

/** Returns the alerts that have got the note. A request that is sent again, such as for a longer acknowledgement, adds none. */
function* writeNotes(
  tx: Transaction,
  command: Omit<AddNote, 'kind'>,
  reported: ReadonlyMap<string, unknown>,
): Interruptible<readonly Alert[]> {
  const { actor, alerts, author, before, text } = command;
  const note = { at: tx.at, ...noteStatementOf(command), copies: alerts.length };
  const noted: Alert[] = [];
  for (const fingerprint of alerts) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    const notes = notesIn(tx, fingerprint);
    // A longer acknowledgement sends its comment again, also after somebody else has written a note.
    const compared = reported.has(fingerprint) ? notes : notes.slice(-1);
    const isRepeated = compared.some((each) => each.text === text && each.author === author);
    if (!canGetNote(alert, before) || isRepeated) continue;
    putNotes(tx, fingerprint, [...notes, note]);
    if (alert.resolved && alert.continuesUntil === undefined)
      tx.put('alerts', fingerprint, withWorkSuspended(tx, fingerprint, alert));
    noted.push(alert);
    if (reported.has(fingerprint)) continue;
    tx.note({
      kind: 'noted',
      fingerprint,
      labels: alert.labels,
      ...noteStatementOf(command),
      actor: actor ?? null,
      ...(alert.resolved &&
        hasRule(tx, 'lateNotes') && {
          incidentStartedAt: logTimeOf(alert.startsAt, alert),
          incidentEndedAt: logTimeOf(alert.endsAt, alert),
        }),
    });
  }
  return noted;
}
