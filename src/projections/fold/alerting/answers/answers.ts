/** Folds the command `answer`, which lets an answer from a chat or a phone take effect only once. */

import type { TakeAnswer } from '#commands/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { addCopy, recordKey } from './messages.ts';

/** The most answers that are remembered. A further answer takes effect, but a replay of it would not be noticed. */
export const ANSWERS_MAX = 65_536;

/** How long an answer is remembered. By then its message can no longer be answered, so a replay fails anyway. */
const ANSWER_KEEP_MS = 25 * 3_600_000;

/** Returns how many of the following commands must be skipped, which is 0 unless the answer was taken before. */
export function takeAnswer(tx: Transaction, answer: TakeAnswer): number {
  const { call, copy, follows, id, refusal } = answer;
  if (tx.get('answers', id) !== undefined) {
    tx.note({ kind: 'ignored', command: 'answer', subject: id, why: 'it was taken before' });
    return follows;
  }
  if (copy !== undefined) addCopy(tx, copy.notification, copy.receipt);
  if (call !== undefined) recordKey(tx, call);
  if (tx.base.answers.size < ANSWERS_MAX) {
    tx.put('answers', id, { at: tx.at, ...(refusal && { refusal }) });
    tx.setTimer('foldTimers', `answer:${id}`, tx.at + ANSWER_KEEP_MS);
  }
  return 0;
}

export function answerDue(tx: Transaction, id: string): void {
  tx.remove('answers', id);
}
