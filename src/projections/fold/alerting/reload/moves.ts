/**
 * Finds the new groups that continue an old group, after a reload or a change of a definition has routed its alerts
 * differently.
 *
 * An escalation and its notification history follow the alerts to a group with the same policy. The notification
 * history of the route's receiver follows the alerts to a group with the same receiver.
 *
 * Only a group with an escalation policy, a fallback or a digest moves like this. For any other group, a new key means
 * a new group, as in Alertmanager.
 *
 * A move can repeat a message. A resolution can arrive twice if its alert leaves a route and comes back, or moves while it
 * is acknowledged. A notification in flight can arrive twice if its group splits. If a reload ends a paused escalation,
 * the alert pages from step 1 when it returns.
 */

import type { Route } from '#commands/config/config.ts';
import { configOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { firingSuccessors } from '../life-cycle/successors.ts';
import { receiverOfKey } from '../on-call/directory.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import { redirectFollowed } from './notified.ts';
import {
  sentText,
  sharesOf,
  withIntegrations,
  withoutEscalationPart,
  type Share,
} from './shares.ts';

export interface FormerGroup {
  readonly group: Group;
  /** The key of the old group. */
  readonly key: string;
  /** The old and the new name of the group's escalation policy; empty if it has no policy. */
  readonly policies: readonly string[];
  /** The key of the new group that has the same receiver and the same Alertmanager group key, if there is one. */
  readonly same: string | undefined;
  /**
   * Whether the alert was already in group `key` before the change. Such a group has its own history of the alert, so
   * it is the last choice as a target.
   */
  readonly wasIn: (alert: string, key: string) => boolean;
  /** The alerts that may move. They include the alerts of the escalation that are briefly resolved. */
  readonly alerts: readonly string[];
  /** For each briefly resolved alert, the keys of the groups that it would join if it fired again. */
  readonly awaitedIn: ReadonlyMap<string, readonly string[]>;
}

export type Move = readonly [key: string, share: Share];

/**
 * Splits an old group into shares, and returns each share with the key of its new group. The list is empty if no group
 * continues the old group. The alerts must already have been routed to their new groups.
 */
export function* movesOf(tx: Transaction, former: FormerGroup): Interruptible<readonly Move[]> {
  const { group, policies, same } = former;
  const receiver = routingOf(configOf(tx).command.config).receivers.get(group.receiver);
  const moves = policies.length > 0 || (receiver?.fallback ?? receiver?.digest) !== undefined;
  const hasPolicy = ({ escalation = '' }: Route): boolean => policies.includes(escalation);
  const hasReceiver = (route: Route): boolean => route.receiver === group.receiver;
  const ofReceiver = new Map<string, string>();
  const ofPolicy = new Map<string, string>();
  let isDivided = false;
  for (const [i, alert] of (moves ? former.alerts : []).entries()) {
    if (i % ALERTS_PER_YIELD === 0) yield;
    const keys = former.awaitedIn.get(alert) ?? groupsOf(tx, alert);
    const byPolicy = bestOf(tx, former, alert, keys, [hasPolicy, hasReceiver]);
    const byReceiver = bestOf(tx, former, alert, keys, [hasReceiver, hasPolicy]);
    const either = byPolicy ?? byReceiver;
    if (either === undefined) continue;
    ofPolicy.set(alert, either);
    ofReceiver.set(alert, byReceiver ?? either);
    isDivided ||= (byReceiver ?? either) !== either;
  }
  if (ofPolicy.size === 0 && same === undefined) return [];
  const isOfReceiver = (key: string): boolean =>
    receiverOfKey(group.fallbacks?.[key]?.standsFor ?? key) === group.receiver;
  const escalating = isDivided ? withIntegrations(group, (key) => !isOfReceiver(key)) : group;
  const all = yield* withEscalationsKept(
    tx,
    former,
    yield* splitGroup(tx, escalating, same, ofPolicy),
    hasPolicy,
  );
  const own = isDivided ? withoutEscalationPart(withIntegrations(group, isOfReceiver)) : null;
  const result = own === null ? all : [...(yield* splitGroup(tx, own, same, ofReceiver)), ...all];
  for (const [key, share] of result) {
    yield;
    if (share.isPrimary) redirectFollowed(tx, share.group, former.key, key);
    noteMove(tx, former.key, key, share.group.escalation);
  }
  return result;
}

/**
 * Records the transition of an escalation that continues in group `key`. Does nothing if there is no escalation, or if
 * it has not moved.
 */
export function noteMove(
  tx: Transaction,
  from: string,
  key: string,
  escalation: Group['escalation'],
): void {
  if (escalation === undefined || key === from) return;
  const groupLabels = tx.get('groups', key)?.labels ?? [];
  tx.note({ kind: 'escalationMoved', from, group: key, groupLabels, escalation });
}

/** The number of alerts to route before yielding to the event loop. */
const ALERTS_PER_YIELD = 256;

/**
 * Returns the keys of an alert's new groups. A replaced alert joins no new group, so the groups of its successors are
 * returned instead.
 */
export function groupsOf(tx: Transaction, fingerprint: string): readonly string[] {
  const alert = tx.get('alerts', fingerprint);
  if (alert?.replacedBy === undefined || alert.groups.length > 0) return alert?.groups ?? [];
  const successors = firingSuccessors((key) => tx.get('alerts', key), alert);
  return [...successors.values()].flatMap(({ groups }) => groups);
}

type Test = (route: Route) => boolean;

/**
 * Picks the best target for an alert among the groups in `keys` whose route passes the `required` test. The best is the
 * unchanged group. Next come groups that did not have the alert before, and among equals, groups that pass the
 * `preferred` test.
 */
function bestOf(
  tx: Transaction,
  { same, wasIn }: FormerGroup,
  alert: string,
  keys: readonly string[],
  [required, preferred]: readonly [Test, Test],
): string | undefined {
  let best: string | undefined = undefined;
  let bestRank: number = -1;
  for (const key of keys) {
    const route = routeOfKey(tx, key);
    if (route === undefined || !required(route)) continue;
    // The group of a reassignment continues no other group, even if it has the same policy.
    if (key !== same && tx.get('groups', key)?.isReassignment === true) continue;
    if (key === same) return key;
    const rank = (wasIn(alert, key) ? 0 : 2) + (preferred(route) ? 1 : 0);
    if (rank > bestRank) [best, bestRank] = [key, rank];
  }
  return best;
}

export function routeOfKey(tx: Transaction, key: string): Route | undefined {
  const group = tx.get('groups', key);
  return group && routeOfGroup(tx, group).route;
}

/**
 * Splits a group among the `targets` of its alerts, and chooses which target gets the primary share. That is the
 * unchanged group, unless all alerts have left it. Otherwise it is the group with the group key that receivers already
 * know, or else the first group by key.
 */
function* splitGroup(
  tx: Transaction,
  group: Group,
  same: string | undefined,
  targets: ReadonlyMap<string, string>,
): Interruptible<readonly Move[]> {
  // Sort the keys, because the order of a group's alerts depends on whether the group was loaded from a snapshot.
  const keys = yield* sortInterruptibly([...new Set(targets.values())], compareStrings);
  const hasSentText = (key: string): boolean => tx.get('groups', key)?.text === sentText(group);
  const isLeft =
    group.departed === undefined &&
    targets.size >= group.alerts.length &&
    keys.length > 0 &&
    !keys.includes(same ?? '');
  const primaryKey = (isLeft ? undefined : same) ?? keys.find(hasSentText) ?? keys[0] ?? '';
  const shares = yield* sharesOf(tx, group, primaryKey, targets);
  return [...new Set([primaryKey, ...keys])].map((key) => [key, shares.get(key) as Share]);
}

/**
 * Removes the escalation from the shares that cannot continue it. A share keeps the escalation only if it has some of
 * the escalation's alerts, and its new group is unchanged or has the same policy.
 */
function* withEscalationsKept(
  tx: Transaction,
  { group, key: formerKey, same }: FormerGroup,
  moves: readonly Move[],
  hasPolicy: Test,
): Interruptible<readonly Move[]> {
  const { escalation, labels } = group;
  if (escalation === undefined) return moves;
  const after: Move[] = [];
  for (const [key, share] of moves) {
    yield;
    const target = routeOfKey(tx, key);
    const goesOn = key === same || (target !== undefined && hasPolicy(target));
    if (goesOn && share.group.escalation?.alerts.length !== 0) after.push([key, share]);
    else {
      const ended = withoutOwedSteps(tx, withoutEscalationPart(share.group));
      after.push([key, { ...share, group: ended, stepsDue: [] }]);
    }
  }
  if (after.every(([, share]) => share.group.escalation === undefined)) {
    const about = { group: formerKey, groupLabels: labels, escalation };
    tx.note({ kind: 'escalationEnded', ...about, cause: 'reload' });
  }
  return after;
}
