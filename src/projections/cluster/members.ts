/**
 * The projection of members: the announcement of each node, and the removed members.
 *
 * Promise: a removed node id never becomes a member again while it is among the last removed ones.
 * Raft decides who votes; this table has the names and addresses.
 */

import { LIMITS } from '../../commands/limits.ts';
import type { ForgetMember, SetMember } from '../../commands/membership.ts';
import type { Member } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import type { Transaction } from '../transaction.ts';

/** Folds an announcement, which replaces the earlier one of the node. */
export function setMember(tx: Transaction, command: SetMember): void {
  const { kind: _kind, node, ...said } = command;
  const before = tx.get('members', node);
  if (before?.removed === true) {
    const why = `${node} was removed for good`;
    tx.note({ kind: 'ignored', command: 'member', subject: node, why });
    return;
  }
  tx.put('members', node, {
    ...said,
    since: before?.since ?? tx.at,
    removed: false,
    removedAt: 0,
  });
}

/**
 * Folds the removal of a node, which is stored so that the node is refused when it tries to rejoin.
 */
export function forgetMember(tx: Transaction, { node }: ForgetMember): void {
  const member = tx.get('members', node);
  if (member === undefined || member.removed) {
    const why = member === undefined ? `there is no ${node}` : `${node} was removed before`;
    tx.note({ kind: 'ignored', command: 'forgetMember', subject: node, why });
    return;
  }
  tx.update('members', node, (row) => {
    row.removed = true;
    row.removedAt = tx.at;
  });
  tx.remove('requests', node);
  const removed = [...tx.entries('members')].filter(([, each]) => each.removed);
  for (const [id] of removed.toSorted(newestFirst).slice(LIMITS.removedMembers)) {
    tx.remove('members', id);
  }
}

type Row = readonly [node: string, member: Member];

function newestFirst([nodeA, a]: Row, [nodeB, b]: Row): number {
  return b.removedAt - a.removedAt || compareStrings(nodeA, nodeB);
}
