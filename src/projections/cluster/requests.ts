/**
 * The projection of requests: a request that a node forwarded to a leader takes effect once,
 * however often it was repeated for lack of an answer.
 *
 * Promise: each request of the latest incarnation of a node has its own number. A request below all
 * open ones, or of an earlier incarnation, counts as done, because no client waits for it.
 */

import { LIMITS } from '../../commands/limits.ts';
import type { BeginRequest } from '../../commands/membership.ts';
import type { Requests } from '../state.ts';
import type { Transaction } from '../transaction.ts';

/** Identifies a request by the node, its incarnation and the number. */
export type RequestNumber = Pick<BeginRequest, 'incarnation' | 'sequence'>;

/** Folds the beginning of a request; returns whether the following commands take effect. */
export function beginRequest(tx: Transaction, command: BeginRequest): boolean {
  const { node, incarnation, sequence, settledBelow } = command;
  // The last requests of a removed node: they may take effect twice, which is better than not at
  // all.
  if (tx.get('members', node)?.removed === true) return true;
  const before = tx.get('requests', node);
  if (before !== undefined && incarnation < before.incarnation) return false;
  const known = before?.incarnation === incarnation ? before : NONE;
  const settled = Math.max(known.settledBelow, settledBelow);
  const isNew = !isDone({ ...known, incarnation, settledBelow: settled }, command);
  if (isNew || settled !== known.settledBelow) {
    const applied = isNew ? [...known.applied, sequence].sort((a, b) => a - b) : known.applied;
    tx.put('requests', node, { incarnation, ...withoutSettled(settled, applied) });
  }
  return isNew;
}

/** Whether a request took effect, or no client waits for it any more. */
export function isDone(row: Requests | undefined, request: RequestNumber): boolean {
  if (row === undefined || request.incarnation > row.incarnation) return false;
  return (
    request.incarnation < row.incarnation ||
    request.sequence < row.settledBelow ||
    row.applied.includes(request.sequence)
  );
}

const NONE: Requests = { incarnation: 0, settledBelow: 0, applied: [] };

/** Removes the numbers that `settledBelow` covers, and the lowest ones beyond the limit. */
function withoutSettled(
  settledBelow: number,
  applied: readonly number[],
): Pick<Requests, 'settledBelow' | 'applied'> {
  let below = settledBelow;
  const kept = applied.filter((sequence, i) => {
    if (sequence > below && applied.length - i <= LIMITS.requestsRemembered) return true;
    below = Math.max(below, sequence + 1);
    return false;
  });
  return { settledBelow: below, applied: kept };
}
