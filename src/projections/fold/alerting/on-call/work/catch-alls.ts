/**
 * Gives an alert to its catch-alls (the subscriptions with `otherwise`) if the team that has taken it can wake nobody, or has not
 * answered in one round of its urgent policy. A team that has only its chat in a quiet policy keeps the alerts that the chat has got.
 *
 * Only the leader knows who is on call, so it tests the unanswered alerts at each decision about a team's group. The fold
 * then marks the alerts with `isWithCatchAll`, which adds the catch-alls to their routes. The alerts stay in the team's
 * groups too. An acknowledgement belongs to the alert, so one acknowledgement stops both escalations.
 *
 * The mark ends with a recovery that is no dip, or when an acknowledgement has run out and the team can wake somebody again.
 *
 * If an edit of a check changes the labels of a marked alert, the catch-all starts again at step 1.
 */

import { fingerprint as fingerprintOf, type Labels } from '#commands/labels.ts';
import type { Flush } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import {
  configOf,
  groupOf,
  ownRoutesOf,
  routingOf,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import { catchAllsOf } from '#state/match/subscriptions.ts';
import type { Alert, Group, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { AckHold, Escalation } from '#state/tables/groups.ts';
import type { Transaction } from '#state/transaction.ts';
import { tickNow } from '../../alerts/groups.ts';
import { escalatesIn, policyOf, receiverOfKey } from '../directory.ts';
import { isBeyondFirstRound } from '../escalations.ts';
import { holdOf, reviewHeld } from '../held-alerts.ts';
import { canWake, type Staff } from '../step-targets.ts';

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;
/** The most alerts that one decision moves, so that it fits into an entry. The next decision moves further alerts. */
const MOVED_MAX = 65_536;

/** Finds the alerts that need their catch-alls, in one state at one time. The leader and the views share this class. */
export class CatchAlls {
  readonly #staff: Staff;
  readonly #routing: Routing;
  readonly #canWakeByPolicy = new Map<string | undefined, boolean>();
  /** The firing alerts that the chats of each group have got, by the key of the group. */
  readonly #postedByGroup = new Map<string, ReadonlySet<string>>();

  /** `routing` may differ from the routing of the state by the draft of a subscription. */
  constructor(staff: Staff, routing = routingOf(configOf(staff.state).command.config)) {
    this.#staff = staff;
    this.#routing = routing;
  }

  /**
   * Whether a catch-all yields an alert with these labels and routes, but only to routes that can wake nobody or have had
   * their round. `isUnanswered` tells whether a route has had its round.
   */
  areNeeded(
    labels: Labels,
    routes: readonly RouteNode[],
    isUnanswered = (node: RouteNode): boolean => this.#isUnanswered(node, labels),
  ): boolean {
    const { yielding } = this.#routing;
    const takers = routes.filter((node) => yielding.isTaker(node));
    const keepers = takers.filter((node) =>
      this.#isUnreachableTaker(node) ? this.#hasChatGot(node, labels) : !isUnanswered(node),
    );
    if (keepers.length === takers.length) return false;
    return catchAllsOf(this.#routing, labels, routes).some(
      (from) => !keepers.some((to) => yielding.yieldsTo(from, to)),
    );
  }

  /** Returns the routes that an unanswered alert has after the leader's next test. `routes` are its present routes. */
  addTo(labels: Labels, routes: readonly RouteNode[]): readonly RouteNode[] {
    if (!this.areNeeded(labels, routes)) return routes;
    return [...routes, ...catchAllsOf(this.#routing, labels, routes)];
  }

  /**
   * Returns the alerts among `firing` that a decision about a team's group gives to their catch-alls. `next` is the group's
   * escalation after that decision.
   */
  *joining(
    group: Group,
    node: RouteNode,
    firing: readonly string[],
    next: Pick<Escalation, 'name' | 'round'> | undefined,
  ): Interruptible<readonly string[]> {
    const { state } = this.#staff;
    if (!this.#routing.yielding.isTaker(node)) return [];
    const hasHadRound = isBeyondFirstRound(state, next);
    const isUnreachable = this.#isUnreachableTaker(node);
    const { acks, alerts } = state;
    const shared = yield* holdsWithCatchAll(state, group, (each) => get(alerts, each));
    if (!isUnreachable && !hasHadRound && shared.length === 0) return [];
    // A held alert counts as answered only once somebody has been told of it.
    const announced = new Set(group.ackHolds?.flatMap((hold) => hold.announced));
    const joining: string[] = [];
    for (const fingerprint of firing) {
      yield;
      if (joining.length === MOVED_MAX) break;
      const alert = get(alerts, fingerprint);
      const ack = get(acks, fingerprint);
      if (alert === undefined || alert.isWithCatchAll || !escalatesIn(alert, group)) continue;
      const isUnannounced = ack?.isHeld === true && !announced.has(fingerprint);
      if (ack !== undefined && !isUnannounced) continue;
      const hasTeamFailed = isUnannounced
        ? holdOf(state, shared, alert, ack.heldLike) !== undefined
        : hasHadRound;
      const isUnanswered = (each: RouteNode): boolean =>
        each === node ? hasTeamFailed : this.#isUnanswered(each, alert.labels);
      if (this.areNeeded(alert.labels, ownRoutesOf(this.#routing, alert), isUnanswered))
        joining.push(fingerprint);
    }
    return joining;
  }

  /**
   * Returns the alerts that a decision about a catch-all's group leaves to their teams again: their acknowledgement has run
   * out, the catch-all has not paged for them since, and their team may keep them for a further round. A reassigned
   * alert stays, because neither its team nor its catch-all escalates it.
   */
  *leaving(group: Group, node: RouteNode): Interruptible<readonly string[]> {
    if (!this.#routing.yielding.isOtherwise(node)) return [];
    let escalated: ReadonlySet<string> | undefined;
    const leaving: string[] = [];
    for (const [i, fingerprint] of group.alerts.entries()) {
      if (i % ALERTS_PER_YIELD === 0) yield;
      const alert = get(this.#staff.state.alerts, fingerprint);
      if (leaving.length === MOVED_MAX) break;
      if (!alert?.isWithCatchAll || alert.expiredAck === undefined || alert.resolved) continue;
      escalated ??= new Set(group.escalation?.alerts);
      if (escalated.has(fingerprint) || !escalatesIn(alert, group)) continue;
      yield;
      const routes = ownRoutesOf(this.#routing, withoutCatchAll(alert));
      if (!routes.includes(node) && !this.areNeeded(alert.labels, routes))
        leaving.push(fingerprint);
    }
    return leaving;
  }

  /** Whether catch-alls can yield to the route, although its policy can wake nobody now. */
  #isUnreachableTaker(node: RouteNode): boolean {
    const isTaker = this.#routing.yielding.isTaker(node);
    return isTaker && hasRule(this.#staff.state, 'wakingTeams') && !this.#canWake(node);
  }

  /**
   * Whether the route's policy names only chats, and one of these chats has got the alert with these labels. Otherwise one
   * rejected message would send all standing warnings of a team to the catch-all.
   */
  #hasChatGot(node: RouteNode, labels: Labels): boolean {
    if (!this.#routing.yielding.isChatTaker(node)) return false;
    const { state } = this.#staff;
    const { key } = groupOf(node, labels);
    let posted = this.#postedByGroup.get(key);
    if (posted === undefined) {
      const policy = policyOf(configOf(state).command.config, node.route.escalation);
      const chats = policy?.steps.flatMap(({ notify }) => notify) ?? [];
      const told = Object.entries(get(state.groups, key)?.told ?? {});
      posted = new Set(
        told.flatMap(([to, { firing }]) => (chats.includes(receiverOfKey(to)) ? firing : [])),
      );
      this.#postedByGroup.set(key, posted);
    }
    return posted.has(fingerprintOf(labels));
  }

  /** Whether the route's group for these labels has escalated for a whole round, or finishes its first round now. */
  #isUnanswered(node: RouteNode, labels: Labels): boolean {
    const { onCall, state } = this.#staff;
    const { escalation } = get(state.groups, groupOf(node, labels).key) ?? {};
    if (escalation === undefined || escalation.pause !== undefined) return false;
    const { name, nextAt, round, step } = escalation;
    const steps = policyOf(configOf(state).command.config, name)?.steps.length ?? 0;
    const isRoundOver = step >= steps && nextAt <= onCall.now;
    return isBeyondFirstRound(state, { name, round: isRoundOver ? round + 1 : round });
  }

  #canWake({ route: { escalation } }: RouteNode): boolean {
    const known = this.#canWakeByPolicy.get(escalation);
    if (known !== undefined) return known;
    const policy = policyOf(configOf(this.#staff.state).command.config, escalation);
    const result = policy !== undefined && canWake(this.#staff, policy);
    this.#canWakeByPolicy.set(escalation, result);
    return result;
  }
}

/**
 * Returns each hold of a team's group that began with an alert that the catch-all had joined. The
 * person who answered may belong to the catch-all, and would hear nothing of the held alerts through the team's policy.
 */
function* holdsWithCatchAll(
  state: Pick<State, 'reducers'>,
  group: Group | undefined,
  alertOf: (fingerprint: string) => Alert | undefined,
): Interruptible<readonly AckHold[]> {
  const holds: AckHold[] = [];
  for (const hold of hasRule(state, 'oneRound') ? (group?.ackHolds ?? []) : []) {
    yield;
    if (hold.begunBy.some((each) => alertOf(each)?.isWithCatchAll)) holds.push(hold);
  }
  return holds;
}

function withoutCatchAll({ isWithCatchAll: _ended, ...alert }: Alert): Alert {
  return alert;
}

/** Folds the fields `toCatchAll` and `fromCatchAll` of a decision. The alerts change their groups at the end of the entry. */
export function* markCatchAllAlerts(tx: Transaction, command: Flush): Interruptible<void> {
  const { fromCatchAll = [], group: key, toCatchAll = [] } = command;
  const routing = routingOf(configOf(tx).command.config);
  const heldIn = toCatchAll.length === 0 ? undefined : tx.get('groups', key);
  const shared = yield* holdsWithCatchAll(tx, heldIn, (each) => tx.get('alerts', each));
  const teamCause = isBeyondFirstRound(tx, command.escalation?.next ?? undefined)
    ? 'team-unanswered'
    : 'team-unreachable';
  for (const [i, fingerprint] of toCatchAll.concat(fromCatchAll).entries()) {
    yield;
    const alert = tx.get('alerts', fingerprint);
    const isJoining = i < toCatchAll.length;
    if (alert?.resolved !== false || isJoining === (alert.isWithCatchAll === true)) continue;
    const { labels } = alert;
    const unmarked = withoutCatchAll(alert);
    const { heldLike, isHeld } = tx.get('acks', fingerprint) ?? {};
    const isInSharedHold = isHeld === true && holdOf(tx, shared, alert, heldLike) !== undefined;
    const joinCause = isInSharedHold ? 'held-with-catch-all' : teamCause;
    tx.update('alerts', fingerprint, (row) => {
      if (isJoining) row.isWithCatchAll = true;
      else delete row.isWithCatchAll;
    });
    tx.alertsToMove.add(fingerprint);
    for (const from of catchAllsOf(routing, labels, ownRoutesOf(routing, unmarked))) {
      const policy = from.route.escalation ?? '';
      const cause = isJoining ? joinCause : 'team-reachable';
      tx.note({ kind: 'catchAllChanged', fingerprint, labels, policy, cause });
    }
  }
  // Whoever the catch-all has told of a leaving alert is still owed its resolution.
  if (tx.get('groups', key) !== undefined && fromCatchAll.some((each) => tx.alertsToMove.has(each)))
    tx.update('groups', key, (group) => void (group.owesEnds = true));
}

/**
 * Gives a tick to each group that an alert has joined through its new mark. The alert has waited in the team's group
 * already. This runs at the end of the entry, so that no decision that was made without the alert consumes the tick.
 */
export function* tickCatchAlls(tx: Transaction): Interruptible<void> {
  const marked: string[] = [];
  for (const fingerprint of yield* sortInterruptibly([...tx.alertsToMove], compareStrings)) {
    yield;
    const before = get(tx.base.alerts, fingerprint);
    const alert = tx.get('alerts', fingerprint);
    if (!alert?.isWithCatchAll || before?.isWithCatchAll) continue;
    marked.push(fingerprint);
    for (const key of alert.groups)
      if (tx.get('groups', key) && before?.groups.includes(key) !== true) tickNow(tx, key);
  }
  // A hold in the team's group alone no longer covers the alert.
  yield* reviewHeld(tx, marked);
}
