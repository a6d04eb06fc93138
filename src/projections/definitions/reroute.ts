/**
 * Moves the firing alerts of some definitions to the groups of their new routes.
 *
 * Promise: no other alert moves, and a group that stays keeps its timers. A resolved alert stays where its end is owed.
 */

import { joinGroup, removeGroup, withoutMembers } from '../alerts/groups.ts';
import { RELOAD } from '../alerts/regroup.ts';
import { configOf, groupOf, ownerOf, routesOf, routingOf } from '../match/routing.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import { awaitedOf, countAwaited } from '../on-call/departed.ts';
import { usesOnCall, withPart } from '../on-call/group-parts.ts';
import type { Alert } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';

/** `owners` are keys of definitions. */
export function* reroute(tx: Transaction, owners: ReadonlySet<string>): Steps<void> {
  const own: (readonly [fingerprint: string, alert: Alert])[] = [];
  for (const row of tx.walk('alerts')) {
    yield;
    if (row === undefined || row[1].resolved || row[1].origin === null) continue;
    if (owners.has(ownerOf(row[1].origin))) own.push(row);
  }
  const routing = routingOf(configOf(tx).command.config);
  const leaving = new Map<string, string[]>();
  for (const [fingerprint, alert] of own.sort(([a], [b]) => (a < b ? -1 : 1))) {
    yield* tx.pauseAmong('flushTimers');
    const groups = routesOf(routing, alert.labels, alert.origin).map((node) => {
      const identity = groupOf(node, alert.labels);
      if (alert.groups.includes(identity.key)) return identity.key;
      return joinGroup(tx, node, fingerprint, alert, identity);
    });
    for (const key of alert.groups.filter((each) => !groups.includes(each))) {
      const list = leaving.get(key) ?? [];
      list.push(fingerprint);
      leaving.set(key, list);
    }
    tx.put('alerts', fingerprint, { ...alert, groups });
    for (const key of groups) yield* endDeparture(tx, key, fingerprint);
  }
  for (const [key, alerts] of leaving) yield* leave(tx, key, alerts);
}

/** An alert may return to a group that still waits for its end. */
function* endDeparture(tx: Transaction, key: string, fingerprint: string): Steps<void> {
  const group = tx.get('groups', key);
  if (group?.departed?.includes(fingerprint) !== true) return;
  const departed = group.departed.filter((each) => each !== fingerprint);
  tx.put('groups', key, withPart(group, 'departed', departed));
  yield* countAwaited(tx, [fingerprint], -1);
}

function* leave(tx: Transaction, key: string, alerts: readonly string[]): Steps<void> {
  yield* tx.pauseAmong('flushTimers');
  const group = tx.get('groups', key);
  if (group === undefined) return;
  const isInUse = usesOnCall(configOf(tx).command.config, group);
  const awaited = isInUse ? yield* awaitedOf(tx, group, alerts) : [];
  yield* countAwaited(tx, awaited, 1);
  const departed = [...(group.departed ?? []), ...awaited].sort();
  const rest = withPart(withoutMembers(group, alerts, awaited), 'departed', departed);
  if (rest.alerts.length + departed.length > 0) {
    tx.put('groups', key, rest);
    if (rest.escalation !== undefined) tx.escalationsToReview.add(key);
    return;
  }
  removeGroup(tx, key, group);
  for (const id of Object.values(group.owed)) replaceNotification(tx, id, RELOAD);
}
