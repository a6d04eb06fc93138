/**
 * Handles a reload that changes `shard`, for the series, instances and heartbeats that get a new owner.
 *
 * Whatever moves away leaves no row behind. Its alerts are removed without a resolved notification, because they may
 * still be firing on their new shard. For whatever moves here, the wait for readings or pings starts at the reload.
 */

import type { Shard } from '#commands/config/config.ts';
import { owns, shardOf } from '#state/match/ownership.ts';
import type { Group } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { LargeMap } from '#state/store/large-map.ts';
import { integrationOfSeries } from '#state/tables/failures.ts';
import { breachOf } from '#state/tables/series.ts';
import type { Transaction } from '#state/transaction.ts';
import { countCheckAlert } from '../../alerting/alerts/deferrals.ts';
import { withoutMembers } from '../../alerting/alerts/groups.ts';
import { endAlert } from '../../alerting/life-cycle/life-cycle.ts';
import { withPart } from '../../alerting/on-call/group-parts.ts';
import { removeNotes } from '../../alerting/on-call/work/notes.ts';
import { isHomeOf } from '../conditions/check-placement.ts';
import { expressionChecksOf, requiredSeries } from '../conditions/compiled-checks.ts';
import { ensureInstance, instanceKey, removeInstance } from '../conditions/instance-rows.ts';
import { heartbeatsOf } from '../heartbeats/definitions.ts';
import { removeHeartbeat } from '../heartbeats/heartbeats.ts';
import { dropBreach, plainAlert } from '../series/breaches.ts';
import { removeSeries } from '../series/series-forgetting.ts';
import { freeSeriesIds } from '../series/series-ids.ts';
import { requireSeries, watchers } from '../series/series.ts';

/** The number of series ids to free at once, which takes about a millisecond. */
const IDS_PER_YIELD = 1_024;

/**
 * Removes everything that moves to another shard under the setting `next`. Call this while the old configuration is
 * still applied. It may leave empty groups, so the reload must regroup afterwards.
 */
export function* releaseMoved(tx: Transaction, next: Shard | undefined): Interruptible<void> {
  const first = tx.transitions.length;
  yield* releaseSeries(tx, next);
  yield* restartInstances(tx, next);
  yield* restartHeartbeats(tx, next);
  yield* removeReleasedAlerts(tx, first);
}

/**
 * Creates the series that expression checks require and that this shard now owns, so that they can be reported as
 * missing. Call this once the new checks are compiled.
 */
export function* requireOwnSeries(tx: Transaction): Interruptible<void> {
  for (const compiled of expressionChecksOf(tx).all) {
    yield;
    requireSeries(tx, requiredSeries(compiled));
  }
}

function* releaseSeries(tx: Transaction, next: Shard | undefined): Interruptible<void> {
  const last = shardOf(tx);
  const freed: number[] = [];
  for (const row of tx.rows('series')) {
    yield* tx.yieldWithTimers('foldTimers');
    if (row === undefined) continue;
    const [id, name] = row;
    // Keep series that were created here rather than sent by the relay: series that another shard already owned, and
    // the series of failing integrations.
    if (owns(next, name) || !owns(last, name) || integrationOfSeries(name) !== null) continue;
    for (const { check, id: checkId } of watchers(tx, id)) {
      const isFiring = breachOf(tx.breachesAt(id), checkId)?.firesAt === 0;
      if (isFiring) endAlert(tx, plainAlert(tx, check, id), 'firing', 'released');
      dropBreach(tx, id, checkId);
    }
    removeSeries(tx, id, name, 'released');
    if (freed.push(id) === IDS_PER_YIELD) freeSeriesIds(tx, freed.splice(0));
  }
  freeSeriesIds(tx, freed);
}

/**
 * Restarts the instances without captures whose responsible shard changes. Such an instance exists on every shard. It
 * is left alone if it still has series, which then come from monitors.
 */
function* restartInstances(tx: Transaction, next: Shard | undefined): Interruptible<void> {
  for (const compiled of expressionChecksOf(tx).all) {
    yield* tx.yieldWithTimers('foldTimers');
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

/**
 * Removes the rows of the heartbeats that change their owner; the reload then creates fresh rows. A heartbeat that
 * moves here and is already getting pings keeps its row.
 */
function* restartHeartbeats(tx: Transaction, next: Shard | undefined): Interruptible<void> {
  for (const [name, heartbeat] of heartbeatsOf(tx)) {
    yield* tx.yieldWithTimers('foldTimers');
    const row = tx.get('heartbeats', name);
    const isOwn = owns(next, name);
    if (row === undefined || isOwn === owns(shardOf(tx), name)) continue;
    if (!isOwn || row.lastPingAt === 0) removeHeartbeat(tx, heartbeat, row, 'released');
  }
}

/**
 * Removes the alerts that were resolved by the transitions from index `first` on, so that no notification reports their
 * resolution.
 */
function* removeReleasedAlerts(tx: Transaction, first: number): Interruptible<void> {
  const released = new LargeMap<string, true>();
  for (const transition of tx.transitions.slice(first)) {
    yield* tx.yieldWithTimers('foldTimers');
    if (transition.kind !== 'resolved') continue;
    // A replaced alert is removed together with the last of its successors. The loop also visits the keys that it
    // appends.
    const keys = [transition.fingerprint];
    for (const key of keys) {
      const alert = tx.get('alerts', key);
      if (alert === undefined) continue;
      if (alert.replacedBy?.some((each) => released.get(each) !== true) === true) continue;
      tx.clearTimer('foldTimers', `alert:${key}`, alert.wakeAt);
      tx.remove('alerts', key);
      removeNotes(tx, key);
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
