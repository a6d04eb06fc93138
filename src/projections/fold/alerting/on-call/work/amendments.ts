/** Folds the commands `lateNote` and `withdrawNote`. The history applies their events to past firings. */

import { fingerprint, labelsText } from '#commands/labels.ts';
import type { AddLateNote, WithdrawNote } from '#commands/on-call/amendments.ts';
import { audit } from '#state/audit.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { notesIn, putNotes } from './notes.ts';

export function addLateNote(tx: Transaction, command: AddLateNote): void {
  const { actor, author: createdBy, labels, text: detail } = command;
  tx.note(command);
  audit(tx, { action: 'note', subject: labelsText(labels), detail, actor, createdBy });
}

/** Removes the note from the alert and its successors, and from each acknowledgement and hold that has it as a comment. */
export function* withdrawNote(tx: Transaction, command: WithdrawNote): Interruptible<void> {
  const { actor, author: createdBy, incidentEndedAt, labels, text, writtenBy } = command;
  tx.note(command);
  const detail = `written by ${writtenBy}`;
  audit(tx, { action: 'withdrawNote', subject: labelsText(labels), detail, actor, createdBy });
  const hasComment = (
    row: Readonly<Record<'author' | 'comment', string>>,
    since: number,
  ): boolean => row.author === writtenBy && row.comment === text && since <= incidentEndedAt;
  const clearComment = (row: { comment: string }): void => void (row.comment = '');
  const own = fingerprint(labels);
  for (const key of [own, ...(tx.get('alerts', own)?.replacedBy ?? [])]) {
    yield;
    const alert = tx.get('alerts', key);
    const ack = tx.get('acks', key);
    const notes = notesIn(tx, key);
    if (alert === undefined) continue;
    const kept = notes.filter(
      (note) =>
        note.author !== writtenBy || note.text !== text || !isWithdrawnTime(command, note.at),
    );
    if (kept.length < notes.length) putNotes(tx, key, kept);
    if (ack && hasComment(ack, ack.at)) tx.update('acks', key, clearComment);
    tx.update('alerts', key, ({ dip }) => {
      const suspended = dip?.suspended?.ack;
      if (suspended && hasComment(suspended, suspended.at)) clearComment(suspended);
    });
    for (const groupKey of alert.groups) {
      const group = tx.get('groups', groupKey);
      if (group?.ackHolds?.some((hold) => hasComment(hold, hold.since)) !== true) continue;
      tx.update('groups', groupKey, ({ ackHolds = [] }) => {
        for (const hold of ackHolds) if (hasComment(hold, hold.since)) clearComment(hold);
      });
      for (const other of group.alerts) {
        yield;
        const held = tx.get('acks', other);
        if (held?.isHeld && hasComment(held, 0)) tx.update('acks', other, clearComment);
      }
    }
  }
}

/**
 * Whether a withdrawal covers a note with its author and text that was written at the time `at`. It covers the whole
 * firing, because a longer acknowledgement repeats its comment. The same words on another firing stay.
 */
export function isWithdrawnTime(
  withdrawal: Pick<WithdrawNote, 'incidentEndedAt' | 'incidentStartedAt' | 'writtenAt'>,
  at: number,
): boolean {
  const { incidentEndedAt, incidentStartedAt, writtenAt } = withdrawal;
  return at === writtenAt || (at >= incidentStartedAt && at <= incidentEndedAt);
}
