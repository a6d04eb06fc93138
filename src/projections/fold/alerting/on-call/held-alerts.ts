/**
 * Keeps the acknowledgements of held alerts in line with the holds of their groups. An alert is held only while each of
 * its groups that has a policy holds it. `ack-holds.ts` begins and ends the holds, and `hold-decisions.ts` applies the
 * leader's list of held alerts.
 */

import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import {
  fingerprint as hashOf,
  labelPairs,
  labelsFrom,
  labelValue,
  sameLabels,
  type Labels,
} from '#commands/labels.ts';
import { isSameStatement, statementOf } from '#commands/on-call/acks.ts';
import { openAlertKey } from '#state/config/intakes.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert, Group, State } from '#state/state.ts';
import { positionsIn } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { AckHold } from '#state/tables/groups.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Transaction } from '#state/transaction.ts';
import { problemOnAnyMachine } from '../alerts/any-machine.ts';
import { isOfIntake, type AlertTexts } from '../alerts/machines.ts';
import { problemOf, TEXT_LABELS, type Problem } from '../alerts/same-problem.ts';
import { endAck, putAck } from './acks.ts';
import { escalatesIn, policyOfGroup } from './directory.ts';

/** The labels that commonly tell staging from production, or one site from another. */
export const ENVIRONMENT_LABELS = ['cluster', 'env', 'environment', 'namespace', 'region', 'stage'];

/** What alike alerts have in common. */
export type Likeness = Pick<
  AckHold,
  'alertname' | 'environment' | 'severity' | 'sharedLabels' | 'summaryHash'
>;

/** The alerts of an intake are alike only if these labels are equal too, so that each new id of a sender pages. */
const SENDERS_LABELS = [INTAKE_ID_LABEL, ...TEXT_LABELS];

/** Returns the likeness of an alert. Alerts are alike if they report the same problem: see `alerts/same-problem.ts`. */
export function likenessOf(
  state: Pick<State, 'reducers'>,
  alert: Pick<Alert, 'annotations' | 'labels' | 'origin'>,
): Likeness {
  if (!hasRule(state, 'alikeMachines')) return broadLikenessOf(state, alert);
  const { labels, words } = hasRule(state, 'sameProblem')
    ? heldProblemOf(alert)
    : problemOnAnyMachine(alert);
  return {
    alertname: labelValue(labels, 'alertname'),
    severity: labelValue(labels, 'severity'),
    sharedLabels: labels,
    ...(words !== '' && { summaryHash: hashOf([words]) }),
  };
}

function heldProblemOf(alert: AlertTexts): Problem {
  const problem = problemOf(alert);
  if (!isOfIntake(alert.labels)) return problem;
  const exact = [...labelPairs(alert.labels)].filter(([name]) => SENDERS_LABELS.includes(name));
  return { ...problem, labels: labelsFrom([...labelPairs(problem.labels), ...exact]) };
}

/**
 * Returns only the name, the severity and the environment of an alert. The search of incidents compares alerts by these,
 * and so do the holds and bundles of older reducer versions. Without `origin`, the id that an intake has given the alert is
 * ignored.
 */
export function broadLikenessOf(
  state: Pick<State, 'reducers'>,
  { labels, origin }: Pick<Alert, 'labels'> & Partial<Pick<Alert, 'origin'>>,
): Likeness {
  const name = labelValue(labels, 'alertname');
  // Most alerts of an intake have the intake's name, whatever their problem is. Such an alert is like no other alert.
  const isUnnamed = origin?.kind === 'intake' && origin.check === name;
  const alertname = isUnnamed ? openAlertKey(name, origin.intakeId ?? '') : name;
  const environment = hasRule(state, 'alikeEnvironments') ? environmentOf(labels) : [];
  return {
    alertname,
    severity: labelValue(labels, 'severity'),
    ...(environment.length > 0 && { environment }),
  };
}

/** Returns the labels that say in which environment an alert fires. */
export function environmentOf(labels: Labels): Labels {
  return labelsFrom([...labelPairs(labels)].filter(([name]) => ENVIRONMENT_LABELS.includes(name)));
}

export function areAlike(a: Likeness, b: Likeness): boolean {
  return (
    a.alertname === b.alertname &&
    a.severity === b.severity &&
    a.summaryHash === b.summaryHash &&
    sameLabels(a.sharedLabels ?? a.environment ?? [], b.sharedLabels ?? b.environment ?? [])
  );
}

/** Returns a text that is the same exactly for alike alerts and their holds. */
export function likenessKey(likeness: Likeness): string {
  const { alertname, environment = [], severity, sharedLabels, summaryHash = '' } = likeness;
  return JSON.stringify(
    sharedLabels ? [summaryHash, sharedLabels] : [alertname, severity, ...environment],
  );
}

/** Returns the time at which a hold ends, unless something ends it earlier. */
function endOfHold({ ackExpiresAt, until }: AckHold): number {
  return ackExpiresAt === 0 ? until : Math.min(until, ackExpiresAt);
}

/** The groups at the log time `at`. A transaction is such a view, and the leader makes one from a state. */
export interface GroupsAt extends Pick<State, 'config' | 'reducers'> {
  readonly at: number;
  get(table: 'groups', key: string): Group | undefined;
}

/** Returns the holds of a group that have not expired. A policy that has lost `ack_hold` has no running holds. */
export function runningHolds(tx: GroupsAt, group: Group): readonly AckHold[] {
  if (group.ackHolds === undefined || policyOfGroup(tx, group)?.ackHoldMs === undefined) return [];
  return group.ackHolds.filter((hold) => tx.at < endOfHold(hold));
}

/** Returns the holds that end with the group's next tick, because the alerts that people had acknowledged have all ended. */
export function endingHolds(
  state: Pick<State, 'reducers'>,
  { ackHolds }: Group,
  ackOf: (fingerprint: string) => Ack | undefined,
): readonly AckHold[] {
  if (ackHolds === undefined || !hasRule(state, 'holdsEndWithAcks')) return [];
  return ackHolds.filter(({ begunBy }) => begunBy.every((each) => ackOf(each) === undefined));
}

/**
 * Returns the hold that covers an alert, or undefined if none of `holds` does. `like` is the acknowledged alert that the
 * leader has found the alert to be like. It is undefined before reducer version 14, and for an alert that the leader has not
 * compared yet since the switch of the version or since an edit. The fold then compares the alert itself.
 */
export function holdOf<Hold extends AckHold>(
  state: Pick<State, 'reducers'>,
  holds: readonly Hold[],
  alert: Alert,
  like: string | undefined,
): Hold | undefined {
  if (like !== undefined) return holds.find(({ begunBy }) => positionsIn(begunBy).has(like));
  const likeness = holds.length === 0 ? undefined : likenessOf(state, alert);
  return likeness && holds.find((each) => areAlike(each, likeness));
}

/** Returns the groups of an alert whose policies escalate it. */
function escalatingGroupsOf(tx: GroupsAt, alert: Alert): readonly Group[] {
  return alert.groups
    .flatMap((key) => tx.get('groups', key) ?? [])
    .filter((group) => policyOfGroup(tx, group) !== undefined && escalatesIn(alert, group));
}

/**
 * Whether the next decision may hold an open alert: the alert has fired during a hold, or a hold has just begun. An alert
 * that has paged because its acknowledgement expired stays open. With `like`, only the hold of that acknowledged alert counts.
 */
export function isHoldCandidate(tx: GroupsAt, alert: Alert, like?: string): boolean {
  if (alert.resolved || alert.expiredAck !== undefined) return false;
  const hasNewHold = ({ ackHolds = [] }: Group): boolean =>
    ackHolds.some(
      ({ begunBy, isNew }) => isNew && (like === undefined || positionsIn(begunBy).has(like)),
    );
  return alert.mayBeHeld === true || escalatingGroupsOf(tx, alert).every(hasNewHold);
}

/**
 * Returns the acknowledgement that the holds of its groups give an alert, or undefined if they do not all hold it. For
 * `like`, see {@link holdOf}.
 */
export function heldAckOf(tx: GroupsAt, alert: Alert, like: string | undefined): Ack | undefined {
  const holds: AckHold[] = [];
  for (const group of escalatingGroupsOf(tx, alert)) {
    const hold = holdOf(tx, runningHolds(tx, group), alert, like);
    if (hold === undefined) return undefined;
    holds.push(hold);
  }
  if (holds[0] === undefined) return undefined;
  const expiresAt = Math.min(...holds.map(endOfHold));
  const lastSteps = holds.flatMap((each) => each.lastSteps);
  return {
    ...statementOf(holds[0]),
    at: tx.at,
    expiresAt,
    isHeld: true,
    ...(like !== undefined && { heldLike: like }),
    ...(lastSteps.length > 0 && { lastSteps }),
  };
}

/**
 * Acknowledges a firing, unacknowledged alert if its groups hold it. Since reducer version 14, this holds only an alert that
 * a person has acknowledged during the hold, and that returns from a dip. Any other alert waits for the leader's decision.
 */
export function holdAlert(tx: Transaction, fingerprint: string, alert: Alert): void {
  const isForLeader = hasRule(tx, 'decidedHolds');
  const ack = heldAckOf(tx, alert, isForLeader ? fingerprint : undefined);
  if (ack === undefined) {
    if (isForLeader) tx.update('alerts', fingerprint, (row) => void (row.mayBeHeld = true));
    return;
  }
  putAck(tx, fingerprint, ack);
  tx.note({ kind: 'acknowledged', fingerprint, labels: alert.labels, ack, actor: null });
  tx.acknowledgedAlerts.add(fingerprint);
  for (const key of alert.groups) tx.escalationsToReview.add(key);
}

/** Ends the acknowledgement of a held alert. */
export function releaseAlert(tx: Transaction, fingerprint: string): void {
  endAck(tx, fingerprint, 'hold ended');
  // A hold earlier in this entry must not end an escalation when the entry is reviewed.
  tx.acknowledgedAlerts.delete(fingerprint);
}

/** Ends or updates the acknowledgement of each held alert among `alerts`, after holds have ended or changed. */
export function* reviewHeld(tx: Transaction, alerts: readonly string[]): Interruptible<void> {
  // Sort the alerts, because their order in a group or a table differs between members.
  for (const fingerprint of yield* sortInterruptibly(alerts, compareStrings)) {
    yield;
    const before = tx.get('acks', fingerprint);
    const alert = tx.get('alerts', fingerprint);
    if (before?.isHeld !== true || alert === undefined) continue;
    const due = heldAckOf(tx, alert, before.heldLike);
    if (due === undefined) {
      releaseAlert(tx, fingerprint);
    } else if (due.expiresAt !== before.expiresAt || !isSameStatement(due, before)) {
      const ack = { ...before, ...statementOf(due), expiresAt: due.expiresAt };
      putAck(tx, fingerprint, ack);
      tx.note({ kind: 'acknowledged', fingerprint, labels: alert.labels, ack, actor: null });
    }
  }
}

/** Reviews all held alerts, after an edit that may have changed their groups, their labels or their policies. */
export function* reviewAllHeld(tx: Transaction): Interruptible<void> {
  if (!tx.mayHaveRows('acks')) return;
  const held = yield* tx.selected('acks', ({ isHeld }) => isHeld === true);
  yield* reviewHeld(tx, [...held.keys()]);
}
