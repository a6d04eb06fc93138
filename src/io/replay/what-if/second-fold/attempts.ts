/** Tests whether a recorded attempt or outcome fits a notification, in the record (A) or in the second fold (B). */

import type { Batch } from '#commands/command.ts';
import type { Attempt, Outcome } from '#commands/notifications/delivery.ts';
import type { Notification, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';

/** Returns the attempts that began in the same entry as their decisions. `before` and `after` are the states of A. */
export function firstAttemptsOf(
  { commands }: Batch,
  before: State,
  after: State,
): readonly Attempt[] {
  return commands.flatMap((command) => {
    if (command.kind !== 'attempt') return [];
    const isNew = get(before.notifications, command.notification) === undefined;
    const isBegun = get(after.notifications, command.notification)?.status === 'trying';
    return isNew && isBegun ? command : [];
  });
}

/** Whether a notification of B waits for a bundle exactly as long as the recorded notification does. */
export function waitsAlike(a: State, recorded: string, { waitsUntil }: Notification): boolean {
  return get(a.notifications, recorded)?.waitsUntil === waitsUntil;
}

/**
 * Returns whether the notification's row expects this command next: the next attempt, or the outcome of
 * the current attempt.
 */
export function isNext(command: Attempt | Outcome, row: Notification | undefined): boolean {
  if (row === undefined) return false;
  return command.kind === 'attempt'
    ? row.status === 'owed' && row.tries + 1 === command.try
    : (row.status === 'trying' || row.status === 'unconfirmed') && row.tries === command.try;
}

export function isFinal({ status }: Notification): boolean {
  return status !== 'owed' && status !== 'trying' && status !== 'unconfirmed';
}
