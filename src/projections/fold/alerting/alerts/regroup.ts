/**
 * Rebuilds the groups after a reload. As in Alertmanager, every alert is routed again and all group timers restart.
 *
 * Guarantees:
 * - A group with the same receiver and the same Alertmanager group key keeps its past and owed notifications.
 * - The owed notifications of a removed group are not sent. The group stays, without alerts, while an integration is
 *   owed a resolution (see `on-call/departed.ts`).
 * - If on-call is configured, a group can also continue under other keys (see `reload/moves.ts`).
 * - A reload that changes no group fits into the memory that a full node has left. The old rows exist until the entry
 *   is folded, so the new rows share their strings, and an alert that stays in its groups is not copied.
 */

import type { Config } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { formerGroupKey } from '#state/match/group-identity.ts';
import { FIRST_DEFINED_ROUTE } from '#state/match/own-routes.ts';
import {
  configOf,
  groupOf,
  routeAt,
  routesOfAlert,
  routingOf,
  type GroupIdentity,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import type { Alert, Group } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { LargeMap } from '#state/store/large-map.ts';
import { get } from '#state/store/table.ts';
import type { Transaction } from '#state/transaction.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import {
  awaitedOf,
  awaitsResolutions,
  countAwaited,
  withOwedResolutions,
} from '../on-call/departed.ts';
import { clearDigestLists, listForDigest } from '../on-call/digest-windows.ts';
import { filterRecord, usesOnCall, withPart } from '../on-call/group-parts.ts';
import { findContinuations, settleEmptied } from '../reload/continuations.ts';
import { RELOAD } from '../reload/merges.ts';
import { newName, type Pairing, type Renames } from '../reload/pairing.ts';
import { joinGroup } from './groups.ts';

/** Routes every alert through the new routing tree, if the alert is firing or its resolution is not notified yet. */
export function* regroup(
  tx: Transaction,
  routing: Routing,
  pairing: Pairing,
  before: Config | undefined,
): Interruptible<void> {
  tx.isRegroupDue = false;
  const previous = new PreviousGroups();
  /** The keys of the old groups, followed by the keys of the new groups that alerts join. */
  const keys = new LargeMap<string, true>();
  for (const row of tx.walk('groups')) {
    yield;
    if (row === undefined) continue;
    const [key, group] = row;
    previous.add(key, group);
    tx.remove('groups', key);
    keys.set(key, true);
    if (group.departed !== undefined) yield* countAwaited(tx, group.departed, -1);
  }
  yield* clearDigestLists(tx);
  for (const row of tx.walk('alerts')) {
    yield;
    if (row === undefined) continue;
    const [fingerprint, alert] = row;
    if (!isGrouped(alert)) continue;
    const ungrouped = { ...alert, groups: [] };
    const joined = targetGroupsOf(tx, routing, alert, previous, pairing).map(([node, identity]) => {
      keys.set(identity.key, true);
      return joinGroup(tx, node, fingerprint, ungrouped, identity);
    });
    const isSame = isSameList(joined, alert.groups);
    // `joined` has no duplicates, because each key begins with the position of its route. Write the row even if it is
    // unchanged, because the order of writes determines the order of the next scan in this entry.
    tx.put('alerts', fingerprint, isSame ? alert : { ...alert, groups: joined });
  }
  const moved = yield* findContinuations(tx, { before, keys, pairing, previous });
  for (const [key] of keys) {
    yield;
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    const old =
      moved === null ? previous.of(group.receiver, group.text)?.shift() : moved.byKey.get(key);
    if (old === undefined) continue;
    const owing = yield* withOwedResolutions(tx, old, group.alerts);
    inherit(tx, key, group, owing, yield* departedFrom(tx, owing, group));
  }
  for (const key of moved?.emptied ?? []) yield settleEmptied(tx, key);
  // A removed group that still owes resolutions gets a key with a position beyond all routes, so that no alert can join
  // it.
  let position = routing.nodes.length;
  for (const groups of moved?.removed ?? previous.all) {
    yield;
    for (const each of groups) {
      const old = yield* withOwedResolutions(tx, each, []);
      const { escalation, labels, owed, route, text } = old;
      if (escalation !== undefined) {
        tx.note({
          kind: 'escalationEnded',
          group: `${route} ${text}`,
          groupLabels: labels,
          escalation,
          cause: 'reload',
        });
      }
      const running = filterRecord(owed, (_, id) => !replaceNotification(tx, id, RELOAD));
      if (!usesOnCall(configOf(tx).command.config, old)) continue;
      const key = formerGroupKey(position, text);
      if (yield* keepForResolutions(tx, key, { ...old, owed: running })) position++;
    }
  }
}

/** Whether a reload routes the alert again. It skips resolved alerts that have already left all their groups. */
export function isGrouped(alert: Alert): boolean {
  return !alert.resolved || alert.groups.length > 0;
}

/**
 * The groups before a reload. They are looked up by receiver and Alertmanager group key, because their routes may have
 * moved in the tree.
 */
class PreviousGroups {
  /**
   * One list for each combination of receiver and Alertmanager group key, in the order in which they were first added.
   */
  readonly all: Group[][] = [];
  readonly #byReceiver = new Map<string, LargeMap<string, Group[]>>();

  /** The groups whose routes belong to a definition of the API, by key. */
  readonly defined = new LargeMap<string, Group>();

  /** The key of each group whose key cannot be rebuilt from its `route` and `text`. */
  readonly #otherKeys = new Map<Group, string>();

  keyOf(group: Group): string {
    return this.#otherKeys.get(group) ?? `${group.route} ${group.text}`;
  }

  add(key: string, group: Group): void {
    if (key !== this.keyOf(group)) this.#otherKeys.set(group, key);
    if (group.route >= FIRST_DEFINED_ROUTE) this.defined.set(key, group);
    const { receiver, text } = group;
    const same = this.of(receiver, text);
    // A group without alerts, which only owes resolutions, goes behind the groups that have alerts.
    if (same?.[0]?.alerts.length === 0) return void same.unshift(group);
    if (same !== undefined) return void same.push(group);
    const byText = this.#byReceiver.get(receiver) ?? new LargeMap();
    const list = [group];
    byText.set(text, list);
    this.#byReceiver.set(receiver, byText);
    this.all.push(list);
  }

  of(receiver: string, text: string): Group[] | undefined {
    return this.#byReceiver.get(receiver)?.get(text) ?? undefined;
  }
}

type GroupTarget = readonly [node: RouteNode, identity: GroupIdentity];

/**
 * Returns the groups that an alert belongs in after the reload. A resolved alert stays in its groups on routes that the
 * API defined, because a reload of the file does not change these routes.
 */
function targetGroupsOf(
  tx: Transaction,
  routing: Routing,
  alert: Alert,
  previous: PreviousGroups,
  { receivers }: Pairing,
): readonly GroupTarget[] {
  const targets: GroupTarget[] = [];
  for (const key of alert.resolved ? alert.groups : []) {
    const old = previous.defined.get(key) ?? null;
    const node = old === null ? undefined : routeAt(routing, old.route);
    if (old !== null && node !== undefined)
      targets.push([node, { key, text: old.text, labels: old.labels }]);
  }
  if (targets.length > 0 && targets.length === alert.groups.length) return targets;
  const joinsNoGroup =
    alert.replacedBy !== undefined ||
    (alert.resolved && alert.origin !== null && hasRule(tx, 'successors'));
  const others = routesOfAlert(routing, alert)
    .filter((node) => !targets.some(([kept]) => kept === node))
    .map((node): GroupTarget => [node, sharedIdentity(node, alert, previous)])
    // A resolved or replaced alert that Tocsin raised joins no new group, because no new group has notified it. Its old
    // groups are kept to send its resolution.
    .filter(
      ([{ route }, { text }]) => !joinsNoGroup || wasIn(tx, alert, receivers, route.receiver, text),
    );
  return targets.concat(others);
}

function wasIn(
  tx: Transaction,
  { groups }: Alert,
  renames: Renames,
  receiver: string,
  text: string,
): boolean {
  return groups.some((key) => {
    const group = get(tx.base.groups, key);
    return group?.text === text && newName(renames, group.receiver) === receiver;
  });
}

/**
 * Returns the identity of an alert's group on a route. Strings that the state already has are reused, to save memory.
 */
function sharedIdentity(node: RouteNode, alert: Alert, previous: PreviousGroups): GroupIdentity {
  const { key, labels, text } = groupOf(node, alert.labels);
  return {
    key: alert.groups.find((each) => each === key) ?? key,
    text: previous.of(node.route.receiver, text)?.[0]?.text ?? text,
    labels,
  };
}

/**
 * Returns the alerts of group `old` that are not in the group that continues it, and whose resolution is still owed.
 * Increments their `awaitedBy`.
 */
function* departedFrom(
  tx: Transaction,
  old: Group,
  successor?: Group,
): Interruptible<readonly string[]> {
  if (!usesOnCall(configOf(tx).command.config, old)) return [];
  const stay = new Set(successor?.alerts);
  const gone = old.alerts.concat(old.departed ?? []).filter((each) => !stay.has(each));
  const departed = gone.length === 0 ? gone : yield* awaitedOf(tx, old, [...new Set(gone)]);
  yield* countAwaited(tx, departed, 1);
  return departed;
}

/**
 * Keeps a removed group under `key`, without alerts, so that it can send the resolutions that it owes. Returns false
 * and keeps nothing if it owes none.
 */
function* keepForResolutions(tx: Transaction, key: string, old: Group): Interruptible<boolean> {
  const departed = yield* departedFrom(tx, old);
  if (departed.length === 0) return false;
  const {
    deadlines: _deadlines,
    doubts,
    escalation: _escalation,
    pausedDeadlines: _pausedDeadlines,
    regularTick: _tick,
    ...rest
  } = old;
  const waits = (each: string): boolean =>
    awaitsResolutions(tx, old, each) || old.held?.[each] !== undefined;
  const before = routingOf((tx.base.config ?? configOf(tx)).command.config);
  const formerIntervalMs =
    old.formerIntervalMs ?? (routeAt(before, old.route) ?? before.root).route.groupIntervalMs;
  const uncertain = filterRecord(doubts, waits);
  const kept: Group = {
    ...rest,
    route: 0,
    alerts: [],
    leaving: [],
    nextFlush: Math.max(tx.at, old.nextFlush),
    formerIntervalMs,
    told: filterRecord(old.told, waits),
    owed: filterRecord(old.owed, waits),
    ...(Object.keys(uncertain).length === 0 ? {} : { doubts: uncertain }),
  };
  inherit(tx, key, kept, kept, departed);
  return true;
}

/**
 * Stores `group` under `key`, carrying over from `old` its past and owed notifications, what is collected for digests, deadlines,
 * fallbacks and escalation. The holds of acknowledgements end if the alerts were regrouped. The row is new, so it is
 * written directly.
 */
export function inherit(
  tx: Transaction,
  key: string,
  group: Group,
  old: Group,
  departed: readonly string[],
): void {
  const { told, deadlines, doubts, escalation, fallbacks, held, owed, last } = old;
  for (const integration of Object.keys(held ?? {})) listForDigest(tx, integration, key);
  if (escalation !== undefined) tx.escalationsToReview.add(key);
  tx.put('groups', key, {
    ...withPart(group, 'departed', departed),
    ...(old.owesEnds === true && departed.length > 0 && { owesEnds: true }),
    told,
    owed,
    last,
    ...(old.formerText !== undefined && { formerText: old.formerText }),
    ...(old.pausedDeadlines !== undefined && { pausedDeadlines: old.pausedDeadlines }),
    ...(old.ackHolds !== undefined && old.text === group.text && { ackHolds: old.ackHolds }),
    ...(doubts === undefined ? {} : { doubts }),
    ...(escalation === undefined ? {} : { escalation }),
    ...(deadlines === undefined ? {} : { deadlines }),
    ...(fallbacks === undefined ? {} : { fallbacks }),
    ...(held === undefined ? {} : { held }),
  });
  for (const id of Object.values(owed)) {
    // The row of a finished notification may already have been removed.
    if (tx.get('notifications', id) === undefined) continue;
    tx.update('notifications', id, (row) => void (row.group = key));
  }
}
