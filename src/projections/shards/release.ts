/**
 * What a reload that changes `shard` does to the series, instances and heartbeats that get another owner.
 *
 * Promise: what moves away leaves no row, and its alerts are removed without an end, because they may still fire on their
 * new shard. What moves here is waited for from the reload on.
 */

import type { Shard } from '../../commands/config.ts';
import { withoutMembers } from '../alerts/groups.ts';
import { expressionChecksOf, requiredSeries } from '../conditions/compiled-checks.ts';
import { ensureInstance, instanceKey, removeInstance } from '../conditions/instance-rows.ts';
import { heartbeatsOf } from '../heartbeats/definitions.ts';
import { removeHeartbeat } from '../heartbeats/heartbeats.ts';
import { endAlert } from '../life-cycle/life-cycle.ts';
import { withPart } from '../on-call/group-parts.ts';
import { countCheckAlert } from '../alerts/deferrals.ts';
import { removeSeries } from '../series/series-forgetting.ts';
import { freeSeriesIds } from '../series/series-ids.ts';
import { dropBreach, plainAlert } from '../series/breaches.ts';
import { requireSeries, watchers } from '../series/series.ts';
import type { Group } from '../state.ts';
import { LargeMap } from '../store/large-map.ts';
import type { Steps } from '../store/steps.ts';
import { integrationOfSeries } from '../tables/failures.ts';
import { breachOf } from '../tables/series.ts';
import type { Transaction } from '../transaction.ts';
import { isHomeOf } from '../conditions/check-placement.ts';
import { owns, shardOf } from '../match/ownership.ts';

/** Ids that are freed at once: about a millisecond. */
const IDS_PER_STEP = 1_024;

/** Called while the former configuration is applied. Groups may be left empty, so the reload must regroup. */
export function* releaseMoved(tx: Transaction, next: Shard | undefined): Steps<void> {
  const first = tx.transitions.length;
  yield* releaseSeries(tx, next);
  yield* restartInstances(tx, next);
  yield* restartHeartbeats(tx, next);
  yield* removeReleasedAlerts(tx, first);
}

/** Called when the checks of the new configuration run: starts `missing` of expression checks. */
export function* requireOwnSeries(tx: Transaction): Steps<void> {
  for (const compiled of expressionChecksOf(tx).all) {
    yield;
    requireSeries(tx, requiredSeries(compiled));
  }
}

function* releaseSeries(tx: Transaction, next: Shard | undefined): Steps<void> {
  const last = shardOf(tx);
  const freed: number[] = [];
  for (const row of tx.rows('series')) {
    yield* tx.pauseAmong('foldTimers');
    if (row === undefined) continue;
    const [id, name] = row;
    // A series that another shard owned before was made here, as is that of a failing integration.
    if (owns(next, name) || !owns(last, name) || integrationOfSeries(name) !== null) continue;
    for (const { check, id: checkId } of watchers(tx, id)) {
      const isFiring = breachOf(tx.breachesAt(id), checkId)?.firesAt === 0;
      if (isFiring) endAlert(tx, plainAlert(tx, check, id), 'firing', 'released');
      dropBreach(tx, id, checkId);
    }
    removeSeries(tx, id, name, 'released');
    if (freed.push(id) === IDS_PER_STEP) freeSeriesIds(tx, freed.splice(0));
  }
  freeSeriesIds(tx, freed);
}

/** An instance without captures exists on every shard. It begins again, unless it has series of monitors. */
function* restartInstances(tx: Transaction, next: Shard | undefined): Steps<void> {
  for (const compiled of expressionChecksOf(tx).all) {
    yield* tx.pauseAmong('foldTimers');
    const { check, formula, id } = compiled;
    if (!check.isNamed || formula.captures.length > 0) continue;
    if (isHomeOf(next, check) === isHomeOf(shardOf(tx), check)) continue;
    const key = instanceKey(id, []);
    const row = tx.get('instances', key);
    if (row === undefined || row.series.some((list) => list.length > 0)) continue;
    removeInstance(tx, key, row, 'released');
    ensureInstance(tx, compiled, []);
  }
}

/** The reload gives a heartbeat without a row a new one. One that moves here and already gets its pings goes on. */
function* restartHeartbeats(tx: Transaction, next: Shard | undefined): Steps<void> {
  for (const [name, heartbeat] of heartbeatsOf(tx)) {
    yield* tx.pauseAmong('foldTimers');
    const row = tx.get('heartbeats', name);
    const isOwn = owns(next, name);
    if (row === undefined || isOwn === owns(shardOf(tx), name)) continue;
    if (!isOwn || row.lastPingAt === 0) removeHeartbeat(tx, heartbeat, row, 'released');
  }
}

/** Removes the alerts of the transitions from `first` on, so that no notification has their end. */
function* removeReleasedAlerts(tx: Transaction, first: number): Steps<void> {
  const released = new LargeMap<string, true>();
  for (const transition of tx.transitions.slice(first)) {
    yield* tx.pauseAmong('foldTimers');
    if (transition.kind !== 'resolved') continue;
    // An alert that an edit has replaced goes with the last of its successors. The iteration reaches the added keys.
    const keys = [transition.fingerprint];
    for (const key of keys) {
      const alert = tx.get('alerts', key);
      if (alert === undefined) continue;
      if (alert.replacedBy?.some((each) => released.get(each) !== true) === true) continue;
      tx.clearTimer('foldTimers', `alert:${key}`, alert.wakeAt);
      tx.remove('alerts', key);
      if (alert.origin !== null) countCheckAlert(tx, -1);
      released.set(key, true);
      for (const each of alert.replaces ?? []) {
        yield;
        if (tx.get('alerts', each)?.replacedBy?.includes(key) === true) keys.push(each);
      }
    }
  }
  if (released.size === 0) return;
  for (const row of tx.walk('groups')) {
    yield;
    if (row === undefined) continue;
    const [key, group] = row;
    const gone = group.alerts.concat(group.departed ?? []).filter((each) => released.get(each));
    if (gone.length > 0) tx.put('groups', key, without(group, gone));
  }
}

function without(group: Group, alerts: readonly string[]): Group {
  const gone = new Set(alerts);
  const rest = (list: readonly string[] = []): readonly string[] =>
    list.filter((each) => !gone.has(each));
  const held = Object.entries(group.held ?? {}).map(
    ([key, each]) => [key, { ...each, alerts: rest(each.alerts) }] as const,
  );
  const smaller = withPart(withoutMembers(group, alerts, []), 'departed', rest(group.departed));
  return withPart(smaller, 'held', Object.fromEntries(held));
}
