/**
 * Finds the groups in which a former group goes on, after a reload or a definition has routed its alerts differently.
 *
 * An escalation, with what it has notified, follows its alerts to a group with the same policy. What the receiver of the
 * route was notified of follows them to a group with the same receiver.
 *
 * Promise: only a group with a policy, a fallback or a digest moves. For any other group a new key is a new group, as in
 * Alertmanager.
 */

import type { Route } from '../../commands/config.ts';
import { firingSuccessors } from '../life-cycle/successors.ts';
import { configOf, routeOfGroup, routingOf } from '../match/routing.ts';
import { receiverOfKey } from '../on-call/directory.ts';
import { withoutOwedSteps } from '../on-call/escalation-ends.ts';
import type { Group } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sorted, type Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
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
  /** The key that it had. */
  readonly key: string;
  /** The names under which its policy may go on; empty without a policy. */
  readonly policies: readonly string[];
  /** The key of the group with the same receiver and group key, if there is one. */
  readonly same: string | undefined;
  /** Whether the alert was in the group with this key before, so that another former group has a better claim to it. */
  readonly wasIn: (alert: string, key: string) => boolean;
  /** The alerts that may move, with the alerts of its escalation that are in a dip. */
  readonly alerts: readonly string[];
  /** The groups to which each alert in a dip would return. */
  readonly awaitedIn: ReadonlyMap<string, readonly string[]>;
}

export type Move = readonly [key: string, share: Share];

/** The shares of a former group, each with its new group; empty if the group goes on nowhere. Alerts must have their new groups. */
export function* movesOf(tx: Transaction, former: FormerGroup): Steps<readonly Move[]> {
  const { group, policies, same } = former;
  const receiver = routingOf(configOf(tx).command.config).receivers.get(group.receiver);
  const moves = policies.length > 0 || (receiver?.fallback ?? receiver?.digest) !== undefined;
  const hasPolicy = ({ escalation = '' }: Route): boolean => policies.includes(escalation);
  const hasReceiver = (route: Route): boolean => route.receiver === group.receiver;
  const [ofReceiver, ofPolicy] = [new Map<string, string>(), new Map<string, string>()];
  let isDivided = false;
  for (const [i, alert] of (moves ? former.alerts : []).entries()) {
    if (i % ALERTS_PER_STEP === 0) yield;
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
    yield* divided(tx, escalating, same, ofPolicy),
    hasPolicy,
  );
  const own = isDivided ? withoutEscalationPart(withIntegrations(group, isOfReceiver)) : null;
  const result = own === null ? all : [...(yield* divided(tx, own, same, ofReceiver)), ...all];
  for (const [key, share] of result) {
    yield;
    if (share.isHeir) redirectFollowed(tx, share.group, former.key, key);
    noteMove(tx, former.key, key, share.group.escalation);
  }
  return result;
}

/** Notes that an escalation goes on in another group. It names the alerts that go with it. */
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

/** Alerts that are routed between two pauses. */
const ALERTS_PER_STEP = 256;

/** A replaced alert joins no new group, so it moves with its successors. */
export function groupsOf(tx: Transaction, fingerprint: string): readonly string[] {
  const alert = tx.get('alerts', fingerprint);
  if (alert?.replacedBy === undefined || alert.groups.length > 0) return alert?.groups ?? [];
  const successors = firingSuccessors((key) => tx.get('alerts', key), alert);
  return [...successors.values()].flatMap(({ groups }) => groups);
}

type Test = (route: Route) => boolean;

/** Of the groups whose route passes `required`: the same group as before, or else a group that is new to the alert. */
function bestOf(
  tx: Transaction,
  { same, wasIn }: FormerGroup,
  alert: string,
  keys: readonly string[],
  [required, preferred]: readonly [Test, Test],
): string | undefined {
  let [best, bestRank]: [string | undefined, number] = [undefined, -1];
  for (const key of keys) {
    const route = routeOfKey(tx, key);
    if (route === undefined || !required(route)) continue;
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

/** The heir is the same group unless all alerts have moved away, or else the group with the key that receivers know, or else the first by key. */
function* divided(
  tx: Transaction,
  group: Group,
  same: string | undefined,
  targets: ReadonlyMap<string, string>,
): Steps<readonly Move[]> {
  // The order of a group's alerts depends on whether it was read from a snapshot.
  const keys = yield* sorted([...new Set(targets.values())], compareStrings);
  const hasSentText = (key: string): boolean => tx.get('groups', key)?.text === sentText(group);
  const isLeft =
    group.departed === undefined &&
    targets.size >= group.alerts.length &&
    keys.length > 0 &&
    !keys.includes(same ?? '');
  const heir = (isLeft ? undefined : same) ?? keys.find(hasSentText) ?? keys[0] ?? '';
  const shares = yield* sharesOf(tx, group, heir, targets);
  return [...new Set([heir, ...keys])].map((key) => [key, shares.get(key) as Share]);
}

/** A share keeps the escalation if it has some of its alerts, and its group is the same or has the same policy. */
function* withEscalationsKept(
  tx: Transaction,
  { group, key: formerKey, same }: FormerGroup,
  moves: readonly Move[],
  hasPolicy: Test,
): Steps<readonly Move[]> {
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
