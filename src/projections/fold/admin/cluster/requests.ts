/**
 * Deduplicates requests. A node forwards a request to the leader again if it gets no answer, and the request must still
 * take effect only once.
 *
 * Each request of a node has a unique number within the node's incarnation (its current run). A request also counts as
 * done if it is older than all requests that the node still waits for, or comes from an earlier incarnation, because no
 * client waits for it.
 */

import type { BeginRequest } from '#commands/cluster/membership.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Requests } from '#state/state.ts';
import type { Transaction } from '#state/transaction.ts';

/** Identifies a request among the requests of one node. */
export type RequestNumber = Pick<BeginRequest, 'incarnation' | 'sequence'>;

/**
 * Folds the start of a request. Returns true if the commands that follow it must be applied, and false if the request
 * is a duplicate.
 */
export function beginRequest(tx: Transaction, command: BeginRequest): boolean {
  const { node, incarnation, sequence, settledBelow } = command;
  // A removed node has no row to check for duplicates. Apply its last requests anyway: twice is better than not at all.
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

/** Whether a request has taken effect, or was abandoned by its client. */
export function isDone(row: Requests | undefined, request: RequestNumber): boolean {
  if (row === undefined || request.incarnation > row.incarnation) return false;
  return (
    request.incarnation < row.incarnation ||
    request.sequence < row.settledBelow ||
    row.applied.includes(request.sequence)
  );
}

const NONE: Requests = { incarnation: 0, settledBelow: 0, applied: [] };

/**
 * Compacts the list of applied requests. Numbers up to `settledBelow` are dropped, and so are the lowest numbers if the
 * list is too long. `settledBelow` is raised past the dropped numbers.
 */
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
