/** Reduces commands to what a leader of an old reducer version could append, so that a test folds a log that can exist. */

import type { Command } from '../../src/commands/command.ts';
import { readableCommands } from '../../src/projections/decisions/readable-commands.ts';

/** What each released version has added: kinds of command, fields of commands, and fields of an intake's events. */
const ADDED: readonly (readonly [
  since: number,
  kinds: string,
  fields: string,
  eventFields?: string,
])[] = [
  [3, 'admin', 'actor'],
  [4, 'imported forgetSeries', 'retryAfterMs receipt templates limits generation'],
  [5, 'lost', ''],
  [7, 'room', ''],
  [8, 'evaluation ping sender takeOver schedule pollers polls refresh', 'updatedAt routeLabels'],
  [8, 'ack unack override cancelOverride linkKey digest define', ''],
  [9, 'calendarLink revokeCalendarLink scheduleReview signIn signOut', 'times replaces'],
  [9, 'escalate page closePage answer edited connections', 'runId outputEnd'],
  [10, 'intake obstacle', 'take byHand movedShifts closedBy people obstacle'],
  [11, 'note reassign issueCode tryCode', 'absence', 'hasNewId note senderRank'],
  [12, 'lateNote withdrawNote', 'toCatchAll fromCatchAll coveredShifts', 'mayBeFall'],
  [12, 'invite password role token revokeToken', ''],
  [13, '', 'isTest comparison hasAccounts', 'members'],
];

/** Returns the commands without the kinds and fields that were added after `version`. */
export function commandsAt(version: number, commands: readonly Command[]): readonly Command[] {
  const later = ADDED.filter(([since]) => since > version);
  const namesIn = (column: 1 | 2 | 3) => later.flatMap((row) => row[column]?.split(' ') ?? []);
  return readableCommands({ reducers: { version } }, commands)
    .filter(({ kind }) => !namesIn(1).includes(kind))
    .map((each) => without(each, namesIn(2)))
    .map((each) =>
      each.kind === 'intake'
        ? { ...each, events: each.events.map((event) => without(event, namesIn(3))) }
        : each,
    );
}

function without<T extends object>(item: T, fields: readonly string[]): T {
  return Object.fromEntries(Object.entries(item).filter(([key]) => !fields.includes(key))) as T;
}
