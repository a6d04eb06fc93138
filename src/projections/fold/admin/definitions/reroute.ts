/**
 * Moves firing alerts to their new groups after the API has changed the routes of their check, heartbeat or
 * intake, a subscription, or a policy on which it depends whether a subscription with `otherwise` yields.
 *
 * Other alerts do not move. A group that remains keeps its timers, unless its route now has a shorter wait. A resolved
 * alert stays in the group that owes its resolution, until it fires again.
 */

import type { Config, Route } from '#commands/config/config.ts';
import { INTAKE_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { matchesAll } from '#state/match/matching.ts';
import { FIRST_DEFINED_ROUTE } from '#state/match/own-routes.ts';
import { PREPARED_PER_YIELD } from '#state/match/route-nodes.ts';
import {
  configOf,
  groupOf,
  routeAt,
  routeOfGroup,
  routesOfAlert,
  routingInterruptibly,
  routingOf,
} from '#state/match/routing.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { MergedConfig } from '#state/tables/config.ts';
import type { Transaction } from '#state/transaction.ts';
import { joinGroup } from '../../alerting/alerts/groups.ts';
import { countAwaited } from '../../alerting/on-call/departed.ts';
import { withDeparted } from '../../alerting/on-call/group-parts.ts';
import { leave } from '../../alerting/reload/leave-group.ts';
import { moveDips } from '../../alerting/reload/rerouted-dips.ts';
import { moveNotified } from '../../alerting/reload/rerouted.ts';

/** Says which alerts a change of definitions may route differently. */
export interface Rerouted {
  /** The names of the checks and heartbeats whose routes have changed. */
  readonly names: ReadonlySet<string>;
  /** The names of the intakes whose routes have changed. */
  readonly intakes: ReadonlySet<string>;
  /** The routes of the changed subscriptions, from before and from after the change. */
  readonly subscribed: readonly Route[];
}

/**
 * Returns the routes of the subscriptions that now yield to other subscriptions than before, or to which other
 * subscriptions now yield. The cause can be the key `otherwise`, a time interval, or the urgency or the steps of a policy.
 *
 * `names` has the changed definitions. A person or a schedule cannot matter: it can be deleted only together with a change
 * of the policies that name it. But a receiver can become a chat, or stop being a chat, without a change of its policies.
 */
export function* routesWithChangedYields(
  before: MergedConfig,
  after: MergedConfig,
  names: Readonly<Record<'subscriptions' | 'policies', ReadonlySet<string | undefined>>>,
): Interruptible<readonly Route[]> {
  const isUsedIn = ({ subscriptions = [] }: Config): boolean =>
    subscriptions.some(({ isOtherwise }) => isOtherwise === true);
  const mayChatsDiffer =
    before.yieldsToChats !== after.yieldsToChats ||
    (after.yieldsToChats === true && before.receivers !== after.receivers);
  if (names.subscriptions.size + names.policies.size === 0 && !mayChatsDiffer) return [];
  if (!isUsedIn(before) && !isUsedIn(after)) return [];
  const old = yield* routingInterruptibly(before);
  const now = yield* routingInterruptibly(after);
  const changed: Route[] = [];
  for (const [i, node] of now.subscriptions.nodes.entries()) {
    if (i % PREPARED_PER_YIELD === 0) yield;
    const { escalation, subscription } = node.route;
    const isNamed = names.subscriptions.has(subscription) || names.policies.has(escalation);
    if (!isNamed && !mayChatsDiffer) continue;
    // A subscription without a former route is new, and the caller routes its alerts again anyway.
    const former = routeAt(old, node.index) ?? node;
    const isSame =
      old.yielding.yieldsFrom(former) === now.yielding.yieldsFrom(node) &&
      old.yielding.takesUpTo(former) === now.yielding.takesUpTo(node);
    if (!isSame) changed.push(node.route);
  }
  return changed;
}

export function* reroute(
  tx: Transaction,
  { intakes, names, subscribed }: Rerouted,
): Interruptible<void> {
  const isOwn = (labels: Labels): boolean =>
    names.has(labelValue(labels, 'alertname')) || intakes.has(labelValue(labels, INTAKE_LABEL));
  const own = new Map(
    names.size + intakes.size === 0
      ? []
      : yield* tx.selected('alerts', ({ labels }) => isOwn(labels)),
  );
  // This walk yields for each alert, because matchers with regular expressions can be slow.
  for (const row of subscribed.length === 0 ? [] : tx.walk('alerts')) {
    yield;
    if (row === undefined) continue;
    const [fingerprint, alert] = row;
    if (subscribed.some(({ matchers }) => matchesAll(matchers, alert.labels)))
      own.set(fingerprint, alert);
  }
  const alerts = new Set(own.keys());
  const groups = new Set<string>();
  yield* moveDips(tx, own);
  yield* moveAlerts(tx, alerts);
  for (const fingerprint of alerts) {
    yield;
    for (const key of tx.get('alerts', fingerprint)?.groups ?? []) groups.add(key);
  }
  for (const key of yield* inOrder(groups)) {
    yield;
    followRoute(tx, key);
  }
}

/** Moves each firing alert in `alerts` into the groups of its current routes, and out of all other groups. */
export function* moveAlerts(tx: Transaction, alerts: ReadonlySet<string>): Interruptible<void> {
  const routing = routingOf(configOf(tx).command.config);
  const leaving = new Map<string, string[]>();
  for (const fingerprint of yield* inOrder(alerts)) {
    yield;
    yield* endDepartures(tx, fingerprint);
    const alert = tx.get('alerts', fingerprint);
    if (alert === undefined || alert.resolved) continue;
    const groups = routesOfAlert(routing, alert).map((node) => {
      const identity = groupOf(node, alert.labels);
      if (alert.groups.includes(identity.key)) return identity.key;
      return joinGroup(tx, node, fingerprint, alert, identity);
    });
    for (const key of alert.groups.filter((each) => !groups.includes(each))) {
      addToList(leaving, key, fingerprint);
    }
    tx.update('alerts', fingerprint, (row) => void (row.groups = groups));
    yield* endDepartures(tx, fingerprint);
  }
  for (const [key, members] of leaving)
    yield* leave(tx, key, yield* moveNotified(tx, key, members));
}

/** Sorts the keys, because members iterate over a table in different orders. */
function inOrder(keys: ReadonlySet<string>): Interruptible<readonly string[]> {
  return sortInterruptibly([...keys], compareStrings);
}

/**
 * Handles an alert that has returned to a group from which it had been routed away. The group no longer lists it as
 * departed. Decisions use `withDeparted` too, so it is no recipe.
 */
function* endDepartures(tx: Transaction, fingerprint: string): Interruptible<void> {
  const alert = tx.get('alerts', fingerprint);
  if (alert?.awaitedBy === undefined) return;
  for (const key of alert.groups) {
    const group = tx.get('groups', key);
    if (group?.departed?.includes(fingerprint) !== true) continue;
    const departed = group.departed.filter((each) => each !== fingerprint);
    tx.put('groups', key, withDeparted(group, departed));
    yield* countAwaited(tx, [fingerprint], -1);
  }
}

/**
 * Applies changes of a route to its group: reviews the escalation, and brings the next tick forward if the route now
 * waits less.
 */
function followRoute(tx: Transaction, key: string): void {
  const group = tx.get('groups', key);
  if (group === undefined || group.route < FIRST_DEFINED_ROUTE) return;
  if (group.escalation !== undefined) tx.escalationsToReview.add(key);
  const { groupIntervalMs, groupWaitMs } = routeOfGroup(tx, group).route;
  const nextFlush = tx.at + (group.flushed ? groupIntervalMs : groupWaitMs);
  if (nextFlush < group.nextFlush)
    tx.update('groups', key, (row) => void (row.nextFlush = nextFlush));
}
