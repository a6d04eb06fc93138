/**
 * Moves escalations and the records of past notifications along with their alerts, after a definition of the API has
 * routed these alerts to other groups.
 */

import { hasRule } from '#state/fold-rules.ts';
import { configOf, routeOfGroup } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import { inherit } from '../alerts/regroup.ts';
import { directoryOf } from '../on-call/directory.ts';
import { mergeShares } from './merges.ts';
import { movesOf } from './moves.ts';
import { wholeShare, withIntegrations, withoutEscalationPart } from './shares.ts';

/**
 * Moves what group `key` has recorded about `alerts` to their new groups, which they must already have joined. Returns
 * the alerts that the caller still has to remove from group `key`.
 */
export function* moveNotified(
  tx: Transaction,
  key: string,
  alerts: readonly string[],
): Interruptible<readonly string[]> {
  const stored = tx.get('groups', key);
  const { isInUse } = directoryOf(configOf(tx).command.config);
  if (stored === undefined || !isInUse || !hasRule(tx, 'movedGroups')) return alerts;

  const policy = routeOfGroup(tx, stored).route.escalation;
  const moves = yield* movesOf(tx, {
    group: stored,
    key,
    policies: policy === undefined ? [] : [policy],
    same: key,
    wasIn: (alert, other) => get(tx.base.alerts, alert)?.groups.includes(other) === true,
    alerts,
    awaitedIn: new Map(),
  });
  if (moves.every(([target]) => target === key)) return alerts;
  const staying = moves.filter(([target]) => target === key).map(([, share]) => share);
  for (const [target, share] of moves) {
    yield;
    const before = tx.get('groups', target);
    if (target === key || before === undefined) continue;
    const { group: after, remainders } = yield* mergeShares(tx, before, [
      wholeShare(before),
      share,
    ]);
    replaceRow(tx, target, before, before, after);
    for (const each of remainders) staying.push(wholeShare(each));
  }
  const nothing = { ...withoutEscalationPart(withIntegrations(stored, () => false)), alerts: [] };
  const rest = staying.length === 0 ? nothing : (yield* mergeShares(tx, stored, staying)).group;
  const owes = stored.owesEnds ?? rest.owesEnds;
  replaceRow(
    tx,
    key,
    stored,
    { ...stored, alerts: rest.alerts, leaving: [], ...(owes && { owesEnds: owes }) },
    rest,
  );
  const left = new Set(rest.alerts);
  return alerts.filter((each) => left.has(each));
}

/** Replaces the group's row `before` with `row`, taking the notifications, deadlines and escalation from `notified`. */
function replaceRow(
  tx: Transaction,
  key: string,
  before: Group,
  row: Group,
  notified: Group,
): void {
  const { formerText: _formerText, ...blank } = withoutEscalationPart(
    withIntegrations(row, () => false),
  );
  inherit(tx, key, blank, notified, before.departed ?? []);
}
