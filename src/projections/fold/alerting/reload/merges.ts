/**
 * Merges the shares of several old groups into the one row that a new group inherits. See `shares.ts` for what a share
 * is.
 *
 * The most advanced escalation continues, and nobody is notified of the same alert again. The new group keeps the group
 * key of the first primary share that has notified, so that incident services can close the incident that they opened
 * under that key. Each other open incident stays with a leftover row of its old group, which closes it later.
 */

import { REACHED_MAX } from '#commands/notifications/decisions.ts';
import type { Group, LastNotified, UncertainDelivery } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Transaction } from '#state/transaction.ts';
import type { GivenUp } from '#state/transitions.ts';
import { confirmedAlerts, UNCONFIRMED_KEPT } from '../notifications/followed.ts';
import { withUncertain } from '../notifications/uncertain-deliveries.ts';
import { recordedKeys } from '../on-call/announced.ts';
import { withPart } from '../on-call/group-parts.ts';
import { keepsIncidents } from './destinations.ts';
import {
  detachNotification,
  owedSteps,
  withDoubts,
  withOpenAlertsDue,
  withStepsDue,
} from './notified.ts';
import { sentText, withIntegrations, withoutEscalationPart, type Share } from './shares.ts';

/** The cause with which the owed notifications of a removed group are given up. */
export const RELOAD: GivenUp = { cause: 'reload', replacedBy: null };

export interface Merged {
  /** The merged row. Its `alerts` are the alerts of all shares. */
  readonly group: Group;
  /**
   * Leftover rows of old groups. Each has only the integrations that have an open incident under a different group key.
   */
  readonly remainders: readonly Group[];
}

/**
 * Merges `all` shares into the row that the new group `target` inherits. If `target` already existed, its own share
 * must come first.
 */
export function* mergeShares(
  tx: Transaction,
  target: Group,
  all: readonly Share[],
): Interruptible<Merged> {
  const first = all.find(({ group, isPrimary }) => isPrimary && recordedKeys(group).length > 0);
  const text = first === undefined ? target.text : sentText(first.group);
  const shares = first === undefined ? all : [first, ...all.filter((each) => each !== first)];
  const rows: Group[] = [];
  const remainders: Group[] = [];
  const stepsDue = new Set<string>();
  const withoutIncident = new Set<string>();
  const owed: Record<string, string> = {};
  for (const share of shares) {
    yield* tx.yieldWithTimers('attemptTimers');
    let { group } = share;
    const incidents = recordedKeys(group).filter(keepsIncidents);
    if (incidents.length > 0 && !(share.isPrimary && sentText(group) === text)) {
      const remainder = withoutEscalationPart(withIntegrations(group, keepsIncidents));
      if (share.isPrimary) remainders.push({ ...remainder, owesEnds: true });
      for (const key of incidents) withoutIncident.add(key);
      group = withIntegrations(group, (key) => !keepsIncidents(key));
    }
    for (const key of share.stepsDue) stepsDue.add(key);
    rows.push(withOwedTaken(tx, group, owed, stepsDue));
  }
  let group: Group = { ...(yield* unionOf(tx, rows)), owed };
  for (const [integration, id] of Object.entries(owed)) {
    if (tx.get('notifications', id) !== undefined && group.doubts?.[integration] !== undefined)
      tx.update('notifications', id, (row) => void (row.uncertain = true));
  }
  group = withStepsDue(tx, withOpenAlertsDue(tx, group, [...withoutIncident]), [...stepsDue]);
  const { formerText: _formerText, ...rest } = group;
  return { group: text === target.text ? rest : { ...rest, formerText: text }, remainders };
}

/**
 * Moves the owed notifications of a row into `owed`. A group can owe an integration only one notification, so a second
 * one is dropped, to be decided again. Returns the row; if a dropped notification had a running attempt, its delivery
 * is recorded as uncertain.
 */
function withOwedTaken(
  tx: Transaction,
  group: Group,
  owed: Record<string, string>,
  stepsDue: Set<string>,
): Group {
  const doubts = { ...group.doubts };
  for (const [integration, id] of Object.entries(group.owed)) {
    if ((owed[integration] ??= id) === id) continue;
    for (const key of owedSteps(tx, { [integration]: id })) stepsDue.add(key);
    const row = tx.get('notifications', id);
    if (row?.status === 'trying') doubts[integration] = withUncertain(doubts[integration], id, row);
    detachNotification(tx, id, RELOAD);
  }
  return withDoubts(group, doubts);
}

/**
 * Combines `rows` into one row with all their alerts, notifications, deadlines and escalations. `rows` must not be
 * empty.
 */
function* unionOf(tx: Transaction, rows: readonly Group[]): Interruptible<Group> {
  const [first] = rows as readonly [Group];
  const told = yield* mergeByIntegration(rows, (row) => row.told, mergeLastNotified);
  const held = yield* mergeByIntegration(rows, (row) => row.held, mergeHeld);
  const deadlines = yield* mergeByIntegration(rows, (row) => row.deadlines, earliest);
  const paused = yield* mergeByIntegration(rows, (row) => row.pausedDeadlines, shortest);
  const fallbacks = yield* mergeByIntegration(rows, (row) => row.fallbacks, mergeActiveFallbacks);
  const escalation = yield* mergeEscalations(
    tx,
    rows.flatMap((row) => row.escalation ?? []),
  );
  let group: Group = {
    ...withDoubts(withoutEscalationPart(first), yield* mergeUncertainDeliveries(rows)),
    alerts: yield* unionOfLists(rows.map(({ alerts }) => alerts)),
    told,
    ...(escalation && { escalation }),
    ...(rows.some(({ owesEnds }) => owesEnds === true) && { owesEnds: true }),
  };
  group = withPart(
    group,
    'departed',
    yield* unionOfLists(rows.map(({ departed = [] }) => departed)),
  );
  group = withPart(withPart(group, 'deadlines', deadlines), 'pausedDeadlines', paused);
  return withPart(withPart(group, 'fallbacks', fallbacks), 'held', held);
}

type Some<Value> = readonly [Value, ...Value[]];

/**
 * Merges one per-integration field of several rows. `merge` is called for each integration that has a value in more
 * than one row.
 */
function* mergeByIntegration<Value>(
  rows: readonly Group[],
  recordOf: (row: Group) => Readonly<Record<string, Value>> | undefined,
  merge: (values: Some<Value>) => Interruptible<Value>,
): Interruptible<Record<string, Value>> {
  const byKey = new Map<string, [Value, ...Value[]]>();
  for (const row of rows) {
    yield;
    for (const [key, value] of Object.entries(recordOf(row) ?? {})) addToList(byKey, key, value);
  }
  const record: Record<string, Value> = {};
  for (const [key, values] of byKey)
    record[key] = values.length === 1 ? values[0] : yield* merge(values);
  return record;
}

/** The number of fingerprints to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 4_096;

function* unionOfLists(lists: readonly (readonly string[])[]): Interruptible<readonly string[]> {
  if (lists.length === 1) return lists[0] as readonly string[];
  const all = new Set<string>();
  let count = 0;
  for (const list of lists) {
    for (const alert of list) {
      if (count++ % ALERTS_PER_YIELD === 0) yield;
      all.add(alert);
    }
  }
  return [...all];
}

function* earliest(times: Some<number>): Interruptible<number> {
  yield;
  return times.reduce((a, b) => Math.min(a, b));
}

function* shortest<Paused extends { readonly leftMs: number }>(
  all: Some<Paused>,
): Interruptible<Paused> {
  yield;
  return all.reduce((a, b) => (b.leftMs < a.leftMs ? b : a));
}

/**
 * Merges an integration's last notifications. The earliest time is kept, so that no repeat comes later than it would
 * have without the merge.
 */
function* mergeLastNotified(all: Some<LastNotified>): Interruptible<LastNotified> {
  const unresolved = yield* unionOfLists(all.map((each) => each.unresolved ?? []));
  const leftUntold = yield* unionOfLists(all.map((each) => each.leftUntold ?? []));
  return {
    ...all[0],
    ...(yield* mergeUnconfirmed(all)),
    ...(leftUntold.length > 0 && { leftUntold }),
    at: all.reduce((first, { at }) => Math.min(first, at), Infinity),
    firing: yield* unionOfLists(all.map(({ firing }) => firing)),
    resolved: yield* unionOfLists(all.map(({ resolved }) => resolved)),
    ...(unresolved.length > 0 && { unresolved }),
  };
}

/**
 * Merges an integration's unconfirmed notifications, so that the new group waits for the status of all of them. A
 * notification that reached nobody is treated as the latest. Returns null if there are none.
 */
function* mergeUnconfirmed(
  all: Some<LastNotified>,
): Interruptible<Pick<LastNotified, 'notification' | 'unconfirmed'> | null> {
  const open = all.flatMap(({ unconfirmed }) => unconfirmed ?? []);
  const undelivered = open.filter(({ isUndelivered }) => isUndelivered === true);
  const ordered = open.filter(({ isUndelivered }) => isUndelivered !== true).concat(undelivered);
  const notification = ordered.at(-1)?.notifications.at(-1);
  if (notification === undefined) return null;
  const ids = yield* unionOfLists(ordered.map(({ notifications }) => notifications));
  const confirmed = new Set(yield* unionOfLists(all.map(confirmedAlerts)));
  const alerts = yield* unionOfLists(open.map((each) => each.alerts));
  const others = ids.filter((each) => each !== notification);
  const unconfirmed = {
    notifications: [...others.slice(1 - UNCONFIRMED_KEPT), notification],
    alerts: alerts.filter((each) => !confirmed.has(each)),
    deliveredAt: open.reduce((last, { deliveredAt }) => Math.max(last, deliveredAt), 0),
    ...(undelivered.length > 0 && { isUndelivered: true as const }),
  };
  return { notification, unconfirmed };
}

/**
 * Merges the uncertain deliveries of `rows`. If only some rows have one for an integration, the alerts that the other
 * rows have notified are added to `surely`, because their delivery is certain.
 */
function* mergeUncertainDeliveries(
  rows: readonly Group[],
): Interruptible<Record<string, UncertainDelivery>> {
  const doubts = yield* mergeByIntegration(rows, (row) => row.doubts, mergeUncertainDelivery);
  for (const [key, doubt] of Object.entries(doubts)) {
    const certain = rows.map((row) => row.doubts?.[key]?.surely ?? row.told[key]?.firing ?? []);
    doubts[key] = { ...doubt, surely: yield* unionOfLists(certain) };
  }
  return doubts;
}

function* mergeUncertainDelivery(all: Some<UncertainDelivery>): Interruptible<UncertainDelivery> {
  return { ...all[0], maybe: yield* unionOfLists(all.map(({ maybe }) => maybe)) };
}

type Held = NonNullable<Group['held']>[string];

function* mergeHeld(all: Some<Held>): Interruptible<Held> {
  const alerts = yield* unionOfLists(all.map((each) => each.alerts));
  const sent = all.flatMap((each) => each.sent ?? []);
  const [first] = sent;
  if (first === undefined) return { alerts };
  const ofDigest = sent.filter(({ notification }) => notification === first.notification);
  const firing = yield* unionOfLists(ofDigest.map((each) => each.firing));
  const resolved = yield* unionOfLists(ofDigest.map((each) => each.resolved));
  return { alerts, sent: { ...first, firing, resolved } };
}

type ActiveFallback = NonNullable<Group['fallbacks']>[string];

function* mergeActiveFallbacks(all: Some<ActiveFallback>): Interruptible<ActiveFallback> {
  yield;
  return all.find(({ isOwed }) => isOwed) ?? all[0];
}

/**
 * Returns the most advanced of these escalations, extended with the alerts and the reached integrations of the others.
 * Returns undefined for an empty list.
 */
export function* mergeEscalations(
  tx: Transaction,
  all: readonly Escalation[],
): Interruptible<Escalation | undefined> {
  if (all.length === 0) return undefined;
  // Prefer running escalations. A paused escalation may be further along, but its people must not be notified of
  // another escalation's alerts.
  const running = all.filter(({ pause }) => pause === undefined);
  const candidates = running.length > 0 ? running : all;
  const furthest = candidates.reduce((best, each) => (isFurther(each, best) ? each : best));
  const reached = new Map(furthest.reached.map((reach) => [reach.integration, reach]));
  for (const each of candidates) {
    yield;
    for (const reach of each.reached)
      if (!reached.has(reach.integration)) reached.set(reach.integration, reach);
  }
  return {
    ...furthest,
    alerts: yield* unionOfLists(all.map(({ alerts }) => alerts)),
    reached: [...reached.values()].slice(0, REACHED_MAX),
    // Changing `index` makes the fold ignore any decision that the leader made before the move.
    index: tx.index,
  };
}

function isFurther(a: Escalation, b: Escalation): boolean {
  return (a.round - b.round || a.step - b.step || b.nextAt - a.nextAt) > 0;
}
