/**
 * Folds the table of members: what each node has announced about itself, and which nodes were removed. Raft decides who
 * votes; this table only holds names and addresses.
 *
 * A removed node id cannot become a member again for as long as it is among the most recently removed ids.
 */

import type { ForgetMember, SetMember } from '#commands/cluster/membership.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Member } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Transaction } from '#state/transaction.ts';

/** Folds a node's announcement, which replaces its previous announcement. */
export function setMember(tx: Transaction, command: SetMember): void {
  const { hasAccounts, kind: _kind, node, ...said } = command;
  const before = tx.get('members', node);
  if (before?.removed === true) {
    const why = `${node} was removed for good`;
    tx.note({ kind: 'ignored', command: 'member', subject: node, why });
    return;
  }
  // The field exists only under the fold rule `accountsRemembered`.
  if (hasAccounts === true) tx.facts = { ...tx.facts, hasRunWithAccounts: true };
  tx.put('members', node, {
    ...said,
    since: before?.since ?? tx.at,
    removed: false,
    removedAt: 0,
  });
}

/** Folds the removal of a node. The row is kept and marked, so that the node is refused if it tries to rejoin. */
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
