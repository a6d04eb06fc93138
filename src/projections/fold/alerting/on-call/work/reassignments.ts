/**
 * Folds the command `reassign`, and gives an alert back to its routes when its new policy can no longer handle it.
 *
 * A reassigned alert stays in the groups of its routes. So their receivers hear what they would have heard, and whoever
 * was paged gets the resolution. But only the group of the reassignment escalates the alert: see `escalatesIn`.
 */

import type { Config } from '#commands/config/config.ts';
import type { Flush } from '#commands/notifications/decisions.ts';
import type { Reassign } from '#commands/on-call/acks.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { audit } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, groupOf, ownRoutesOf, routingOf, type RouteNode } from '#state/match/routing.ts';
import type { Alert, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import type { ReassignmentEndCause } from '#state/transitions.ts';
import { joinGroup } from '../../alerts/groups.ts';
import { markEscalatedSirens } from '../../answers/messages.ts';
import { announceReassignment } from '../../notifications/ack-notices.ts';
import { leave } from '../../reload/leave-group.ts';
import { endHoldsBegunBy } from '../ack-holds.ts';
import { endAck, isOccurrenceBefore, subjectOf } from '../acks.ts';
import { directoryOf, escalatingRoutesOf, policyOf } from '../directory.ts';
import { withoutOwedSteps } from '../escalation-ends.ts';
import { isBeyondFirstRound, withoutEscalation } from '../escalations.ts';
import { isUnstaffed, scheduleExtraTick } from '../pauses.ts';

/** Whether the alert pages somebody now, and would only cause quiet messages under `policy`. */
export function wouldLowerUrgency(
  state: Pick<State, 'config'>,
  alert: Alert,
  policy: EscalationPolicy,
): boolean {
  const { config } = configOf(state).command;
  return policy.urgency === 'low' && hasUrgentPolicy(config, escalatingRoutesOf(state, alert));
}

function hasUrgentPolicy(config: Config, routes: readonly RouteNode[]): boolean {
  return routes.some(({ route }) => {
    const policy = policyOf(config, route.escalation);
    return policy !== undefined && policy.urgency !== 'low';
  });
}

/** Folds a `reassign` command. A request that is sent again changes nothing, unless somebody has acknowledged the alert since. */
export function* reassign(tx: Transaction, command: Reassign): Interruptible<void> {
  const { actor, author, before, to } = command;
  const policy = tx.config && directoryOf(tx.config.command.config).policies.get(to);
  const taken = new Map<string, Alert>();
  const freed = new Map<string, Alert>();
  const formerAuthors = new Map<string, string>();
  for (const fingerprint of policy ? new Set(command.alerts) : []) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    if (!policy || !isOccurrenceBefore(alert, before) || wouldLowerUrgency(tx, alert, policy))
      continue;
    if (alert.reassigned?.to === to && tx.get('acks', fingerprint) === undefined) continue;
    const { labels } = alert;
    tx.note({ kind: 'reassigned', fingerprint, labels, policy: to, author, actor: actor ?? null });
    const formerAuthor = tx.get('acks', fingerprint)?.author;
    if (formerAuthor !== undefined) formerAuthors.set(fingerprint, formerAuthor);
    if (endAck(tx, fingerprint, 'reassigned', actor)) freed.set(fingerprint, alert);
    // An acknowledgement earlier in this entry must not count when the entry is reviewed.
    tx.acknowledgedAlerts.delete(fingerprint);
    taken.set(fingerprint, alert);
  }
  if (!policy || taken.size === 0) {
    const why = 'its policy is gone or has a lower urgency, or none of its alerts fires elsewhere';
    return tx.note({ kind: 'ignored', command: 'reassign', subject: command.alerts[0] ?? '', why });
  }
  yield* endHoldsBegunBy(tx, freed);
  // This comes first, because the group of an earlier reassignment may be removed when its alerts leave.
  if (hasRule(tx, 'takenNotices'))
    yield* announceReassignment(tx, { author, to }, taken.keys(), formerAuthors);
  yield* leaveEscalations(tx, [...taken.keys()]);
  const at = yield* unusedTime(tx, to, taken);
  const reassigned = { to, author, at, index: tx.index, isUrgent: policy.urgency !== 'low' };
  const node = routingOf(configOf(tx).command.config).pages.reassignment(to, at);
  for (const fingerprint of taken.keys()) {
    yield;
    const key = joinGroup(tx, node, fingerprint, tx.get('alerts', fingerprint) as Alert);
    tx.update('alerts', fingerprint, (alert) => {
      alert.reassigned = reassigned;
      alert.groups.push(key);
    });
  }
  yield* markEscalatedSirens(tx, new Set(taken.keys()));
  const subject = subjectOf([...taken.values()]);
  audit(tx, { action: 'reassign', subject, detail: to, actor, createdBy: author });
}

/** Returns the time that identifies a new reassignment. It is later than now if another reassignment has that time. */
function* unusedTime(
  tx: Transaction,
  to: string,
  alerts: ReadonlyMap<string, Alert>,
): Interruptible<number> {
  const { pages } = routingOf(configOf(tx).command.config);
  for (let at = tx.at; ; at++) {
    const node = pages.reassignment(to, at);
    let isUsed = false;
    for (const { labels } of alerts.values()) {
      isUsed ||= tx.get('groups', groupOf(node, labels).key) !== undefined;
      yield;
    }
    if (!isUsed) return at;
  }
}

/**
 * Takes alerts out of all their escalations, which go on for their other alerts. The alerts also leave the groups of
 * earlier reassignments, which then only owe the resolution.
 */
function* leaveEscalations(tx: Transaction, alerts: readonly string[]): Interruptible<void> {
  const byGroup = new Map<string, string[]>();
  for (const fingerprint of alerts) {
    yield;
    const alert = tx.get('alerts', fingerprint) as Alert;
    for (const key of alert.groups) addToList(byGroup, key, fingerprint);
    const groups = alert.groups.filter((key) => tx.get('groups', key)?.isReassignment !== true);
    tx.update('alerts', fingerprint, (row) => void (row.groups = groups));
  }
  for (const [key, members] of byGroup) {
    yield;
    const group = tx.get('groups', key);
    if (group?.escalation !== undefined) {
      const left = new Set(members);
      const staying = group.escalation.alerts.filter((each) => !left.has(each));
      if (staying.length === 0) endEscalation(tx, key);
      else
        tx.update('groups', key, ({ escalation }) => {
          // Changing `index` would make an alert that has fired again since count as notified, so it stays as it is.
          if (escalation !== undefined) escalation.alerts = staying;
        });
      tx.escalationsToReview.add(key);
    }
    if (group?.isReassignment === true) yield* leave(tx, key, members);
  }
}

function endEscalation(tx: Transaction, key: string): void {
  const group = tx.get('groups', key);
  if (group?.escalation !== undefined)
    tx.put('groups', key, withoutOwedSteps(tx, withoutEscalation(tx, key, group, 'reassigned')));
}

/** Ends the reassignments whose policy an edit has deleted, or has left less urgent than it was or than the alert's routes. */
export function* reviewReassignments(tx: Transaction): Interruptible<void> {
  const before = tx.base.config?.command.config;
  const { config } = configOf(tx).command;
  const isUnchanged =
    before?.escalations === config.escalations &&
    before?.route === config.route &&
    before.defined?.routes === config.defined?.routes;
  if (isUnchanged || !hasRule(tx, 'reassignments')) return;
  const alerts = yield* tx.selected('alerts', ({ reassigned }) => reassigned !== undefined);
  const deleted: string[] = [];
  const lowered: string[] = [];
  // Sort the keys, because members iterate over a table in different orders.
  for (const fingerprint of yield* sortInterruptibly([...alerts.keys()], compareStrings)) {
    yield;
    const alert = alerts.get(fingerprint) as Alert;
    const policy = directoryOf(config).policies.get(alert.reassigned?.to ?? '');
    const mustPage = (): boolean =>
      alert.reassigned?.isUrgent === true ||
      hasUrgentPolicy(config, ownRoutesOf(routingOf(config), alert));
    if (policy === undefined) deleted.push(fingerprint);
    else if (policy.urgency === 'low' && mustPage()) lowered.push(fingerprint);
  }
  yield* endReassignments(tx, deleted, 'deleted');
  yield* endReassignments(tx, lowered, 'lowered');
}

/**
 * Folds a decision about the group of a reassignment. The open alerts go back to their routes if the policy can wake nobody.
 * After a round without an answer they go back too, unless their routes would wake nobody.
 */
export function* endFailedReassignments(
  tx: Transaction,
  { escalation, firing, group, verdicts }: Flush,
): Interruptible<void> {
  const cause = isUnstaffed(verdicts) ? 'unstaffed' : 'unanswered';
  if (cause === 'unanswered' && !isBeyondFirstRound(tx, escalation?.next ?? undefined)) return;
  const { config } = configOf(tx).command;
  const open: string[] = [];
  for (const fingerprint of firing) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    const isOfGroup = alert?.reassigned !== undefined && alert.groups.includes(group);
    if (!isOfGroup || tx.get('acks', fingerprint) !== undefined) continue;
    if (cause === 'unstaffed' || hasUrgentPolicy(config, ownRoutesOf(routingOf(config), alert)))
      open.push(fingerprint);
  }
  yield* endReassignments(tx, open, cause);
}

/** Gives alerts back to their routes. The escalation of each open alert begins again at step 1. */
function* endReassignments(
  tx: Transaction,
  alerts: readonly string[],
  cause: ReassignmentEndCause,
): Interruptible<void> {
  yield* leaveEscalations(tx, alerts);
  const restarted = new Set<string>();
  for (const fingerprint of alerts) {
    yield;
    const { author = '', to: policy = '' } = tx.get('alerts', fingerprint)?.reassigned ?? {};
    const alert = tx.update('alerts', fingerprint, (row) => {
      delete row.reassigned;
    });
    const about = { fingerprint, labels: alert.labels, policy, author, actor: null };
    tx.note({ kind: 'reassignmentEnded', ...about, cause });
    if (tx.get('acks', fingerprint)?.isHeld === true) endAck(tx, fingerprint, 'hold ended');
    if (!alert.resolved && tx.get('acks', fingerprint) === undefined)
      for (const key of alert.groups) restarted.add(key);
  }
  for (const key of restarted) {
    yield endEscalation(tx, key);
    scheduleExtraTick(tx, key);
  }
}
