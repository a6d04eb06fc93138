/**
 * Moves an escalation to the groups of its alerts' successors, after an edit has replaced these alerts.
 *
 * If the successor's route has the same policy, the escalation continues there with the same round, step and due time.
 * The group of the replaced alert keeps its record of past notifications, and later sends the resolution.
 */

import { hasRule } from '#state/fold-rules.ts';
import type { Group } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { firingSuccessors } from '../life-cycle/successors.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import { DEADLINE_MISSED } from '../on-call/fallbacks.ts';
import { filterRecord, withPart } from '../on-call/group-parts.ts';
import { wake } from '../on-call/pauses.ts';
import { mergeEscalations } from './merges.ts';
import { noteMove, routeOfKey } from './moves.ts';
import { owedSteps, withStepsDue } from './notified.ts';
import { withoutEscalationPart } from './shares.ts';

/**
 * Moves the escalations of the alerts in `tx.linkedAlerts`. Called at the end of an entry that has linked replaced
 * alerts to successors.
 */
export function* followSuccessors(tx: Transaction): Interruptible<void> {
  if (!hasRule(tx, 'movedGroups')) return;
  const keys = new Set<string>();
  for (const fingerprint of tx.linkedAlerts) {
    yield;
    for (const key of tx.get('alerts', fingerprint)?.groups ?? []) keys.add(key);
  }
  for (const key of yield* sortInterruptibly([...keys], compareStrings)) yield* follow(tx, key);
}

function* follow(tx: Transaction, key: string): Interruptible<void> {
  const group = tx.get('groups', key);
  const policy = routeOfKey(tx, key)?.escalation;
  if (group?.escalation === undefined || policy === undefined) return;
  const { escalation } = group;
  const successorsByGroup = new Map<string, string[]>();
  const staying: string[] = [];
  for (const fingerprint of escalation.alerts) {
    yield;
    const alert = tx.linkedAlerts.has(fingerprint) ? tx.get('alerts', fingerprint) : undefined;
    const successors = firingSuccessors((each) => tx.get('alerts', each), alert ?? {});
    let stays = successors.size === 0;
    for (const [successor, { groups }] of successors) {
      const withPolicy = groups.filter((each) => routeOfKey(tx, each)?.escalation === policy);
      const sameReceiver = withPolicy.find(
        (each) => tx.get('groups', each)?.receiver === group.receiver,
      );
      const target = groups.includes(key) ? undefined : (sameReceiver ?? withPolicy[0]);
      if (target === undefined) stays = true;
      else if (successorsByGroup.get(target)?.push(successor) === undefined)
        successorsByGroup.set(target, [successor]);
    }
    if (stays) staying.push(fingerprint);
  }
  if (successorsByGroup.size === 0) return;
  const stepsDue = [...owedSteps(tx, group.owed), ...unconfirmedPages(tx, group)];
  for (const [target, alerts] of successorsByGroup) {
    yield;
    const before = tx.get('groups', target) as Group;
    const all = [
      { ...escalation, alerts },
      ...(before.escalation === undefined ? [] : [before.escalation]),
    ];
    noteMove(tx, key, target, { ...escalation, alerts });
    const furthest = (yield* mergeEscalations(tx, all)) ?? escalation;
    // The delivery deadline of an undelivered step keeps running in the new group.
    const deadlines = {
      ...filterRecord(group.deadlines, (each) => stepsDue.includes(each)),
      ...before.deadlines,
    };
    const after = withPart({ ...before, escalation: furthest }, 'deadlines', deadlines);
    storeAndReview(tx, target, withStepsDue(tx, after, stepsDue));
    if (furthest.pause !== undefined) wake(tx, target);
  }
  const rest =
    staying.length === 0
      ? withoutOwedSteps(tx, withoutEscalationPart(group))
      : { ...group, escalation: { ...escalation, alerts: staying, index: tx.index } };
  storeAndReview(tx, key, rest);
}

/**
 * Returns the integrations whose page is unconfirmed and has a running delivery deadline. Only the old group learns
 * whether that page arrives, so the new group must send its own page, or else it would never notify the fallback.
 */
function unconfirmedPages(
  tx: Transaction,
  { deadlines, escalation, told }: Group,
): readonly string[] {
  if (!hasRule(tx, 'unconfirmedPagesMove')) return [];
  return (escalation?.reached ?? [])
    .map(({ integration }) => integration)
    .filter(
      (key) =>
        told[key]?.unconfirmed !== undefined &&
        (deadlines?.[key] ?? DEADLINE_MISSED) !== DEADLINE_MISSED,
    );
}

/** Stores a changed group, and has its escalation reviewed at the end of the entry. */
export function storeAndReview(tx: Transaction, key: string, group: Group): void {
  tx.put('groups', key, group);
  tx.escalationsToReview.add(key);
}
