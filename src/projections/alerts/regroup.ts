/**
 * What a new configuration does to groups: every alert is routed again and all timers restart, as
 * in Alertmanager.
 *
 * Promise: a group that is the same one for its receiver keeps its last notifications and its owed
 * ones. Owed notifications of a removed group are not sent. The old rows are held until the entry is
 * folded, so the new ones share their texts, and an alert that stays in its groups is not copied: a
 * reload that changes no group fits into the memory that a full node has left.
 */

import { joinGroup } from './groups.ts';
import { LargeMap } from '../store/large-map.ts';
import { replaceNotification } from '../notifications/notifications.ts';
import {
  groupOf,
  routesOf,
  type GroupIdentity,
  type RouteNode,
  type Routing,
} from '../match/routing.ts';
import { moveOffTick } from '../on-call/off-ticks.ts';
import type { Alert, Group } from '../state.ts';
import type { Steps } from '../store/steps.ts';
import type { Transaction } from '../transaction.ts';
import type { GivenUp } from '../transitions.ts';

/** Why the owed notifications of a removed group are not sent. */
const RELOAD: GivenUp = { cause: 'reload', replacedBy: null };

/** Routes every alert that fires, or whose end is not notified yet, by the new tree. */
export function* regroup(tx: Transaction, routing: Routing): Steps<void> {
  const previous = new PreviousGroups();
  /** The groups that there were, then those that alerts join. */
  const keys = new LargeMap<string, true>();
  for (const row of tx.walk('groups')) {
    yield* tx.pauseAmong('flushTimers');
    if (row === undefined) continue;
    const [key, group] = row;
    previous.add(group);
    tx.clearTimer('flushTimers', key, group.nextFlush);
    moveOffTick(tx, key, group, undefined);
    tx.remove('groups', key);
    keys.set(key, true);
  }
  for (const row of tx.walk('alerts')) {
    yield* tx.pauseAmong('flushTimers');
    if (row === undefined) continue;
    const [fingerprint, alert] = row;
    if (!isGrouped(alert)) continue;
    const ungrouped = { ...alert, groups: [] };
    const joined = routesOf(routing, alert.labels, alert.origin).map((node) => {
      const identity = sharedIdentity(node, alert, previous);
      keys.set(identity.key, true);
      return joinGroup(tx, node, fingerprint, ungrouped, identity);
    });
    const isSame =
      joined.length === alert.groups.length && joined.every((key, i) => key === alert.groups[i]);
    // The keys differ from one another, because each begins with the position of its route.
    // An unchanged row is written too: the order of writes is that of the next walk in this entry.
    tx.put('alerts', fingerprint, isSame ? alert : { ...alert, groups: joined });
  }
  for (const [key] of keys) {
    yield;
    const group = tx.get('groups', key);
    if (group === undefined) continue;
    const old = previous.of(group.receiver, group.text)?.shift();
    if (old !== undefined) inherit(tx, key, group, old);
  }
  for (const groups of previous.all) {
    yield;
    for (const { escalation, labels, owed, route, text } of groups) {
      if (escalation !== undefined) {
        tx.note({
          kind: 'escalationEnded',
          group: `${route} ${text}`,
          groupLabels: labels,
          escalation,
          cause: 'reload',
        });
      }
      for (const id of Object.values(owed)) replaceNotification(tx, id, RELOAD);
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

  add(group: Group): void {
    const { receiver, text } = group;
    const same = this.of(receiver, text);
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

/** The group of an alert on a route, with the strings that the state has already in place of equal new ones. */
function sharedIdentity(node: RouteNode, alert: Alert, previous: PreviousGroups): GroupIdentity {
  const { key, labels, text } = groupOf(node, alert.labels);
  return {
    key: alert.groups.find((each) => each === key) ?? key,
    text: previous.of(node.route.receiver, text)?.[0]?.text ?? text,
    labels,
  };
}

function inherit(tx: Transaction, key: string, group: Group, old: Group): void {
  const { told, doubts, escalation, owed, last } = old;
  moveOffTick(tx, key, undefined, old);
  if (escalation !== undefined) tx.escalationsToReview.add(key);
  tx.put('groups', key, {
    ...group,
    told,
    owed,
    last,
    ...(doubts === undefined ? {} : { doubts }),
    ...(escalation === undefined ? {} : { escalation }),
  });
  for (const id of Object.values(owed)) {
    // A final notification may have been removed.
    if (tx.get('notifications', id) === undefined) continue;
    tx.update('notifications', id, (row) => {
      row.group = key;
    });
  }
}
