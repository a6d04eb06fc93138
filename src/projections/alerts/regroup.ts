/**
 * What a new configuration does to groups: every alert is routed again and all timers restart, as
 * in Alertmanager.
 *
 * Promise: a group that is the same one for its receiver keeps its last notifications and its owed
 * ones. Owed notifications of a removed group are not sent; it stays without alerts while somebody waits
 * for the end of one (`on-call/departed.ts`). The old rows are held until the entry is
 * folded, so the new ones share their texts, and an alert that stays in its groups is not copied: a
 * reload that changes no group fits into the memory that a full node has left. With on-call keys a group
 * may also go on under other keys: see `reload/moves.ts`.
 */

import type { Config } from '../../commands/config.ts';
import { LIMITS } from '../../commands/limits.ts';
import { joinGroup } from './groups.ts';
import { FIRST_DEFINED_ROUTE } from '../match/own-routes.ts';
import { LargeMap } from '../store/large-map.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import {
  configOf,
  groupOf,
  routeAt,
  routesOfAlert,
  routingOf,
  type GroupIdentity,
  type RouteNode,
  type Routing,
} from '../match/routing.ts';
import { RELOAD } from '../reload/merges.ts';
import { continuations, settleEmptied } from '../reload/continuations.ts';
import { newName, type Pairing, type Renames } from '../reload/pairing.ts';
import { hasRule } from '../rules.ts';
import { awaitedOf, awaitsEnds, countAwaited, withOwedEnds } from '../on-call/departed.ts';
import { listHeld, unlistHeld } from '../on-call/digest-windows.ts';
import { filtered, usesOnCall, withPart } from '../on-call/group-parts.ts';
import { moveOffTick } from '../on-call/off-ticks.ts';
import type { Alert, Group } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import { get } from '../store/table.ts';
import type { Transaction } from '../transaction.ts';

/** Routes every alert that fires, or whose end is not notified yet, by the new tree. */
export function* regroup(
  tx: Transaction,
  routing: Routing,
  pairing: Pairing,
  before: Config | undefined,
): Steps<void> {
  tx.isRegroupDue = false;
  const previous = new PreviousGroups();
  /** The groups that there were, then those that alerts join. */
  const keys = new LargeMap<string, true>();
  for (const row of tx.walk('groups')) {
    yield* tx.pauseAmong('flushTimers');
    if (row === undefined) continue;
    const [key, group] = row;
    previous.add(key, group);
    tx.clearTimer('flushTimers', key, group.nextFlush);
    moveOffTick(tx, key, group, undefined);
    tx.remove('groups', key);
    keys.set(key, true);
    if (group.departed !== undefined) yield* countAwaited(tx, group.departed, -1);
  }
  yield* unlistHeld(tx);
  for (const row of tx.walk('alerts')) {
    yield* tx.pauseAmong('flushTimers');
    if (row === undefined) continue;
    const [fingerprint, alert] = row;
    if (!isGrouped(alert)) continue;
    const ungrouped = { ...alert, groups: [] };
    const joined = placesOf(tx, routing, alert, previous, pairing).map(([node, identity]) => {
      keys.set(identity.key, true);
      return joinGroup(tx, node, fingerprint, ungrouped, identity);
    });
    const isSame =
      joined.length === alert.groups.length && joined.every((key, i) => key === alert.groups[i]);
    // The keys differ from one another, because each begins with the position of its route.
    // An unchanged row is written too: the order of writes is that of the next walk in this entry.
    tx.put('alerts', fingerprint, isSame ? alert : { ...alert, groups: joined });
  }
  const moved = yield* continuations(tx, { before, keys, pairing, previous });
  for (const [key] of keys) {
    yield;
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    const old =
      moved === null ? previous.of(group.receiver, group.text)?.shift() : moved.byKey.get(key);
    if (old === undefined) continue;
    const owing = yield* withOwedEnds(tx, old, group.alerts);
    inherit(tx, key, group, owing, yield* departedFrom(tx, owing, group));
  }
  for (const key of moved?.emptied ?? []) yield settleEmptied(tx, key);
  // Beyond the routes, so that no alert joins such a group.
  let position = routing.nodes.length;
  for (const groups of moved?.removed ?? previous.all) {
    yield;
    for (const each of groups) {
      const old = yield* withOwedEnds(tx, each, []);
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
      const running = filtered(owed, (_, id) => !replaceNotification(tx, id, RELOAD));
      if (!usesOnCall(configOf(tx).command.config, old)) continue;
      const key = `${position} ${text}`.slice(0, LIMITS.groupKey).toWellFormed();
      if (yield* keepForEnds(tx, key, { ...old, owed: running })) position++;
    }
  }
}

/** Whether a reload puts the alert into groups. */
export function isGrouped(alert: Alert): boolean {
  return !alert.resolved || alert.groups.length > 0;
}

/**
 * Routes may have moved in the tree; a group with the same receiver and labels is the same group.
 */
class PreviousGroups {
  /** The lists of groups that are the same, in the order in which they began. */
  readonly all: Group[][] = [];
  readonly #byReceiver = new Map<string, LargeMap<string, Group[]>>();

  /** Those of the routes of the API's definitions, by key. */
  readonly defined = new LargeMap<string, Group>();

  /** Only the keys that are not the route and the text of their group. */
  readonly #otherKeys = new Map<Group, string>();

  keyOf(group: Group): string {
    return this.#otherKeys.get(group) ?? `${group.route} ${group.text}`;
  }

  add(key: string, group: Group): void {
    if (key !== this.keyOf(group)) this.#otherKeys.set(group, key);
    if (group.route >= FIRST_DEFINED_ROUTE) this.defined.set(key, group);
    const { receiver, text } = group;
    const same = this.of(receiver, text);
    // One that only waits for ends comes last.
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

type Place = readonly [node: RouteNode, identity: GroupIdentity];

/** The groups of an alert. The routes of the API are no part of the file, so the ends that they owe stay with them. */
function placesOf(
  tx: Transaction,
  routing: Routing,
  alert: Alert,
  previous: PreviousGroups,
  { receivers }: Pairing,
): readonly Place[] {
  const places: Place[] = [];
  for (const key of alert.resolved ? alert.groups : []) {
    const old = previous.defined.get(key) ?? null;
    const node = old === null ? undefined : routeAt(routing, old.route);
    if (old !== null && node !== undefined)
      places.push([node, { key, text: old.text, labels: old.labels }]);
  }
  if (places.length > 0 && places.length === alert.groups.length) return places;
  const joinsNoGroup =
    alert.replacedBy !== undefined ||
    (alert.resolved && alert.origin !== null && hasRule(tx, 'successors'));
  const others = routesOfAlert(routing, alert)
    .filter((node) => !places.some(([kept]) => kept === node))
    .map((node): Place => [node, sharedIdentity(node, alert, previous)])
    // The groups that had it stay for its resolution, and no other group was told of it.
    .filter(
      ([{ route }, { text }]) => !joinsNoGroup || wasIn(tx, alert, receivers, route.receiver, text),
    );
  return places.concat(others);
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

/** The group of an alert on a route, with the strings that the state has already in place of equal new ones. */
function sharedIdentity(node: RouteNode, alert: Alert, previous: PreviousGroups): GroupIdentity {
  const { key, labels, text } = groupOf(node, alert.labels);
  return {
    key: alert.groups.find((each) => each === key) ?? key,
    text: previous.of(node.route.receiver, text)?.[0]?.text ?? text,
    labels,
  };
}

/** The alerts of an old group that its successor does not have, and whose end somebody waits for. */
function* departedFrom(tx: Transaction, old: Group, successor?: Group): Steps<readonly string[]> {
  if (!usesOnCall(configOf(tx).command.config, old)) return [];
  const stay = new Set(successor?.alerts);
  const gone = old.alerts.concat(old.departed ?? []).filter((each) => !stay.has(each));
  const departed = gone.length === 0 ? gone : yield* awaitedOf(tx, old, [...new Set(gone)]);
  yield* countAwaited(tx, departed, 1);
  return departed;
}

/** Keeps a removed group under `key` for the integrations that wait for ends; false if none does. */
function* keepForEnds(tx: Transaction, key: string, old: Group): Steps<boolean> {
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
    awaitsEnds(tx, old, each) || old.held?.[each] !== undefined;
  const before = routingOf((tx.base.config ?? configOf(tx)).command.config);
  const formerIntervalMs =
    old.formerIntervalMs ?? (routeAt(before, old.route) ?? before.root).route.groupIntervalMs;
  const uncertain = filtered(doubts, waits);
  const kept: Group = {
    ...rest,
    route: 0,
    alerts: [],
    leaving: [],
    nextFlush: Math.max(tx.at, old.nextFlush),
    formerIntervalMs,
    told: filtered(old.told, waits),
    owed: filtered(old.owed, waits),
    ...(Object.keys(uncertain).length === 0 ? {} : { doubts: uncertain }),
  };
  tx.setTimer('flushTimers', key, kept.nextFlush);
  inherit(tx, key, kept, kept, departed);
  return true;
}

/** Stores `group` under `key`, with all that `old` has notified, owes, holds and escalates. */
export function inherit(
  tx: Transaction,
  key: string,
  group: Group,
  old: Group,
  departed: readonly string[],
): void {
  const { told, deadlines, doubts, escalation, fallbacks, held, owed, last } = old;
  moveOffTick(tx, key, undefined, old);
  for (const integration of Object.keys(held ?? {})) listHeld(tx, integration, key);
  if (escalation !== undefined) tx.escalationsToReview.add(key);
  tx.put('groups', key, {
    ...withPart(group, 'departed', departed),
    ...(old.owesEnds === true && departed.length > 0 && { owesEnds: true }),
    told,
    owed,
    last,
    ...(old.formerText !== undefined && { formerText: old.formerText }),
    ...(old.pausedDeadlines !== undefined && { pausedDeadlines: old.pausedDeadlines }),
    ...(doubts === undefined ? {} : { doubts }),
    ...(escalation === undefined ? {} : { escalation }),
    ...(deadlines === undefined ? {} : { deadlines }),
    ...(fallbacks === undefined ? {} : { fallbacks }),
    ...(held === undefined ? {} : { held }),
  });
  for (const id of Object.values(owed)) {
    // A final notification may have been removed.
    if (tx.get('notifications', id) === undefined) continue;
    tx.update('notifications', id, (row) => {
      row.group = key;
    });
  }
}
