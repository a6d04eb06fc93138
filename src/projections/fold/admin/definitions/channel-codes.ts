/** Folds the codes that verify a person's new channel. It counts the codes and their tries, and ignores any beyond a limit. */

import {
  CODE_TRIES_MAX,
  CODE_WINDOW_MS,
  CODES_MAX,
  type IssueCode,
  type TryCode,
} from '#commands/on-call/channel-codes.ts';
import type { ChannelCode } from '#state/tables/on-call/channel-codes.ts';
import type { Transaction } from '#state/transaction.ts';

/** Returns the log times of a person's codes that still count towards {@link CODES_MAX} at the log time `at`. */
export function recentCodes(row: ChannelCode | undefined, at: number): readonly number[] {
  return row?.issuedAt.filter((each) => each + CODE_WINDOW_MS > at) ?? [];
}

export function foldChannelCode(tx: Transaction, command: IssueCode | TryCode): void {
  const row = tx.get('channelCodes', command.person);
  const why = command.kind === 'issueCode' ? issue(tx, command, row) : count(tx, command, row);
  if (why !== null) tx.note({ kind: 'ignored', command: command.kind, subject: command.id, why });
}

/** Stores a new code. Returns why the command is ignored, or null. */
function issue(tx: Transaction, command: IssueCode, row: ChannelCode | undefined): string | null {
  const { endsAt, id, person, sealed, to, type, user, version } = command;
  const recent = recentCodes(row, tx.at);
  if (recent.length >= CODES_MAX) return `the person has had ${CODES_MAX} codes within an hour`;
  const timer = `channelCode:${person}`;
  const previousAt = row?.issuedAt.at(-1);
  if (previousAt !== undefined) tx.clearTimer('foldTimers', timer, previousAt + CODE_WINDOW_MS);
  const code = { id, user, version, type, to, sealed, endsAt };
  tx.put('channelCodes', person, { ...code, issuedAt: [...recent, tx.at], attempts: [] });
  tx.setTimer('foldTimers', timer, tx.at + CODE_WINDOW_MS);
  return null;
}

/** Counts a try. Returns why the command is ignored, or null. */
function count(tx: Transaction, command: TryCode, row: ChannelCode | undefined): string | null {
  if (row?.id !== command.id) return 'there is no such code';
  if (row.attempts.length >= CODE_TRIES_MAX) return `the code has had ${CODE_TRIES_MAX} tries`;
  tx.update('channelCodes', command.person, (code) => void code.attempts.push(command.attempt));
  return null;
}
