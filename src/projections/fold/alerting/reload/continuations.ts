/**
 * Determines which old state each new group inherits after a reload has routed all alerts again. This applies only if
 * on-call is configured.
 */

import type { Config } from '#commands/config/config.ts';
import type { Labels } from '#commands/labels.ts';
import { hasRule } from '#state/fold-rules.ts';
import { pageFieldsOf } from '#state/match/page-routes.ts';
import {
  configOf,
  groupOf,
  routeAt,
  routesOfAlert,
  routesOf,
  routingOf,
  type RouteNode,
} from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { LargeMap } from '#state/store/large-map.ts';
import type { Transaction } from '#state/transaction.ts';
import { removeUnlessPaused } from '../alerts/groups.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import { directoryOf } from '../on-call/directory.ts';
import { isEmptied } from '../on-call/emptied-groups.ts';
import { withPause } from '../on-call/escalation-ends.ts';
import { mergeShares, RELOAD } from './merges.ts';
import { groupsOf, movesOf } from './moves.ts';
import { newName, type Pairing } from './pairing.ts';
import type { Share } from './shares.ts';

interface Reload {
  readonly before: Config | undefined;
  readonly pairing: Pairing;
  /** The keys of the new groups. This file adds the keys of the groups that it creates. */
  readonly keys: LargeMap<string, true>;
  readonly previous: {
    readonly all: readonly (readonly Group[])[];
    of(receiver: string, text: string): Group[] | undefined;
    keyOf(group: Group): string;
  };
}

export interface Continuations {
  /**
   * The old row that each new group inherits, by the key of the new group. It may be merged from several old groups.
   */
  readonly byKey: ReadonlyMap<string, Group>;
  /** The old groups that no new group continues, and the leftover rows that exist only to close an incident. */
  readonly removed: readonly (readonly Group[])[];
  /** The keys of the groups that were created without alerts, to hold a paused escalation or a paused deadline. */
  readonly emptied: readonly string[];
}

/**
 * Matches the old groups to the new groups. Returns null if on-call was not in use, in which case groups are matched by
 * key as in Alertmanager.
 */
export function* findContinuations(
  tx: Transaction,
  reload: Reload,
): Interruptible<Continuations | null> {
  const { before, keys, pairing, previous } = reload;
  if (before === undefined || !hasRule(tx, 'movedGroups') || !directoryOf(before).isInUse)
    return null;
  const formers = previous.all.flat();
  const emptied: string[] = [];
  const awaitedIn = new Map<string, readonly string[]>();
  const ofDeadlines = new Map<Group, string | undefined>();
  const create = (node: RouteNode, labels: Labels): string => {
    const key = ensureGroup(tx, node, labels, emptied);
    keys.set(key, true);
    return key;
  };
  for (const group of formers) {
    yield;
    yield* routeAlertsInDips(tx, group, awaitedIn, create);
    if (group.pausedDeadlines === undefined || group.escalation !== undefined) continue;
    const node = isEmptied(group) ? routeOfEmptied(tx, before, group) : undefined;
    ofDeadlines.set(group, node && create(node, group.labels));
  }
  const sameKeys = new Map<Group, string>();
  const sameGroups = new Map<string, Group>();
  for (const [key] of keys) {
    yield;
    const group = tx.get('groups', key);
    const former = group && previous.of(group.receiver, group.text)?.shift();
    if (former === undefined) continue;
    sameKeys.set(former, key);
    sameGroups.set(key, former);
  }
  const members = new Map<string, ReadonlySet<string>>();
  const wasIn = (alert: string, key: string): boolean => {
    if (!sameGroups.has(key)) return false;
    if (!members.has(key)) members.set(key, new Set(sameGroups.get(key)?.alerts));
    return members.get(key)?.has(alert) === true;
  };
  const shares = new Map<string, Share[]>();
  const removed: Group[][] = [];
  for (const group of formers) {
    yield;
    const policy = formerRoute(before, group)?.route.escalation;
    const policies = policy === undefined ? [] : [policy, newName(pairing.policies, policy)];
    const same = sameKeys.get(group) ?? ofDeadlines.get(group);
    const alerts = [...new Set(group.alerts.concat(group.escalation?.alerts ?? []))];
    const about = { group, key: previous.keyOf(group), policies, same };
    const moves = yield* movesOf(tx, { ...about, wasIn, alerts, awaitedIn });
    if (moves.length === 0) removed.push([group]);
    for (const [key, share] of moves) {
      const list = shares.get(key) ?? [];
      shares.set(key, list);
      if (key === same) list.unshift(share);
      else list.push(share);
    }
  }
  const byKey = new Map<string, Group>();
  for (const [key, all] of shares) {
    yield;
    const target = tx.get('groups', key) as Group;
    const former = sameGroups.get(key);
    if (all.length === 1 && all[0]?.group === former && former !== undefined) {
      byKey.set(key, former);
      continue;
    }
    const { group, remainders } = yield* mergeShares(tx, target, all);
    byKey.set(key, group);
    if (remainders.length > 0) removed.push([...remainders]);
  }
  return { byKey, removed, emptied };
}

function formerRoute(before: Config, group: Group): RouteNode | undefined {
  return group.formerIntervalMs === undefined ? routeAt(routingOf(before), group.route) : undefined;
}

/**
 * Handles the alerts of an escalation that are briefly resolved and in no group. Records in `awaitedIn` which groups
 * each would join if it fired again, and creates these groups.
 */
function* routeAlertsInDips(
  tx: Transaction,
  { escalation }: Group,
  awaitedIn: Map<string, readonly string[]>,
  create: (node: RouteNode, labels: Labels) => string,
): Interruptible<void> {
  const routing = routingOf(configOf(tx).command.config);
  for (const fingerprint of escalation?.alerts ?? []) {
    const alert = tx.get('alerts', fingerprint);
    yield;
    if (alert?.resolved !== true || groupsOf(tx, fingerprint).length > 0) continue;
    const nodes = routesOfAlert(routing, alert).filter(
      ({ route }) => route.escalation !== undefined,
    );
    awaitedIn.set(
      fingerprint,
      nodes.map((node) => create(node, alert.labels)),
    );
  }
}

/**
 * Finds the new route of a group that has no alerts and is kept only for a paused deadline. Without alerts to route, it
 * uses the group's old route, its receiver and its labels.
 */
function routeOfEmptied(tx: Transaction, before: Config, group: Group): RouteNode | undefined {
  const routing = routingOf(configOf(tx).command.config);
  const former = formerRoute(before, group);
  const hasReceiver = ({ route }: RouteNode): boolean => route.receiver === group.receiver;
  const samePosition = routeAt(routing, group.route);
  if (samePosition !== undefined && samePosition.key === former?.key && hasReceiver(samePosition))
    return samePosition;
  return (
    routing.nodes.find((node) => node.key === former?.key && hasReceiver(node)) ??
    routesOf(routing, group.labels).find(hasReceiver)
  );
}

/**
 * Returns the key of the group that an alert with these labels would join on a route. If that group does not exist,
 * creates it without alerts and adds its key to `created`.
 */
export function ensureGroup(
  tx: Transaction,
  node: RouteNode,
  alertLabels: Labels,
  created: string[],
): string {
  const { key, labels, text } = groupOf(node, alertLabels);
  if (tx.get('groups', key) !== undefined) return key;
  const identity = { text, route: node.index, receiver: node.route.receiver, labels };
  const times = { createdAt: tx.at, nextFlush: tx.at, flushed: false };
  tx.put('groups', key, {
    ...identity,
    alerts: [],
    ...times,
    told: {},
    owed: {},
    leaving: [],
    last: null,
    ...pageFieldsOf(node),
  });
  created.push(key);
  return key;
}

/**
 * Removes a group that {@link ensureGroup} has created and that is still empty, unless it has inherited a pause or owes
 * a resolution.
 */
export function settleEmptied(tx: Transaction, key: string): void {
  const group = tx.get('groups', key);
  if (group === undefined || !isEmptied(group)) return;
  for (const id of Object.values(group.owed)) replaceNotification(tx, id, RELOAD);
  const idle = { ...group, owed: {} };
  // If the inherited escalation was running, pause it: all alerts that it brought to this group are resolved.
  const isPaused = group.escalation?.pause !== undefined;
  removeUnlessPaused(tx, key, isPaused ? idle : withPause(tx, key, idle, 'resolved'));
}
