/**
 * What a new configuration does to groups: every alert is routed again and all timers restart, as
 * in Alertmanager.
 *
 * Promise: a group that is the same one for its receiver keeps its last notifications and its owed
 * ones. Owed notifications of a removed group are not sent.
 */

import { castDraft } from 'immer';
import { joinGroup } from './groups.ts';
import { replaceNotification } from './notifications.ts';
import { routesOf, type Routing } from './routing.ts';
import type { Group } from './state.ts';
import type { Steps } from './steps.ts';
import type { Transaction } from './transaction.ts';
import type { GivenUp } from './transitions.ts';

/** Why the owed notifications of a removed group are not sent. */
const RELOAD: GivenUp = { cause: 'reload', replacedBy: null };

/** Routes every alert that fires, or whose end is not notified yet, by the new tree. */
export function* regroup(tx: Transaction, routing: Routing): Steps<void> {
  const previousGroups = new Map<string, Group[]>();
  /** The groups that there were, then those that alerts join. */
  const keys = new Set<string>();
  for (const row of tx.walk('groups')) {
    yield* tx.pauseAmong('flushTimers');
    if (row === undefined) continue;
    const [key, group] = row;
    const same = previousGroups.get(successorKey(group));
    if (same === undefined) previousGroups.set(successorKey(group), [group]);
    else same.push(group);
    tx.clearTimer('flushTimers', key, group.nextFlush);
    tx.remove('groups', key);
    keys.add(key);
  }
  for (const row of tx.walk('alerts')) {
    yield* tx.pauseAmong('flushTimers');
    if (row === undefined) continue;
    const [fingerprint, alert] = row;
    if (alert.resolved && alert.groups.length === 0) continue;
    const ungrouped = { ...alert, groups: [] };
    const groups = routesOf(routing, alert.labels).map((node) =>
      joinGroup(tx, node, fingerprint, ungrouped),
    );
    tx.update('alerts', fingerprint, (row) => {
      row.groups = [...new Set(groups)];
    });
    for (const key of groups) keys.add(key);
  }
  for (const key of keys) {
    yield;
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    const old = previousGroups.get(successorKey(group))?.shift();
    if (old !== undefined) inherit(tx, key, old);
  }
  for (const groups of previousGroups.values()) {
    yield;
    for (const { owed } of groups) {
      for (const id of Object.values(owed)) replaceNotification(tx, id, RELOAD);
    }
  }
}

/**
 * Routes may have moved in the tree; a group with the same receiver and labels is the same group.
 */
function successorKey(group: Group): string {
  return `${group.receiver} ${group.text}`;
}

function inherit(tx: Transaction, key: string, old: Group): void {
  const { told, doubts, owed, last } = castDraft(old);
  tx.update('groups', key, (successor) => {
    successor.told = told;
    successor.owed = owed;
    successor.last = last;
    if (doubts !== undefined) successor.doubts = doubts;
  });
  for (const id of Object.values(owed)) {
    // A final notification may have been removed.
    if (tx.get('notifications', id) === undefined) continue;
    tx.update('notifications', id, (row) => {
      row.group = key;
    });
  }
}
