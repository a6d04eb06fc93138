/**
 * Folds the table of groups. A group records which alerts are notified together, when its next tick is, and what each
 * integration was last sent.
 *
 * The timing follows Alertmanager's dispatcher. A new group waits for `group_wait`, unless its alert is already older
 * than that. Afterwards it has a tick every `group_interval` (see `flushes.ts`). A resolved alert is removed once its
 * resolution was notified or needs no notification, or when `flushes.ts` drops it as undeliverable. Code that runs for
 * each alert or delivery writes rows directly, for speed.
 */

import { castDraft } from 'immer';
import { integrationKey } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { PAGE_ROUTE, pageFieldsOf } from '#state/match/page-routes.ts';
import {
  configOf,
  groupOf,
  integrationsOf,
  routeOfGroup,
  routesOfAlert,
  routingOf,
  type RouteNode,
} from '#state/match/routing.ts';
import type {
  Alert,
  UncertainDelivery,
  Group,
  Notification,
  LastNotified,
  State,
} from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { isEmpty } from '#state/store/paged-table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import { isOver } from '../life-cycle/successors.ts';
import { onlyForwards } from '../notifications/forwards.ts';
import { forgetImported, wasNotifiedBefore, withImported } from '../notifications/imported.ts';
import { withUncertain, uncertainWithout } from '../notifications/uncertain-deliveries.ts';
import {
  announcedTo,
  withLeftUntold,
  withoutOwedResolutions,
  withUnresolved,
} from '../on-call/announced.ts';
import { countAwaited } from '../on-call/departed.ts';
import { postponeDigests } from '../on-call/digest-windows.ts';
import { emptiedRowOf, isEmptied } from '../on-call/emptied-groups.ts';
import { postponedEscalation, withoutEscalation } from '../on-call/escalations.ts';
import { postponedDeadlines, withDelivery, withFallbackSent } from '../on-call/fallbacks.ts';
import { withDeparted } from '../on-call/group-parts.ts';
import { earliestTick } from './missed-ticks.ts';

/** Delays the ticks, escalations and deadlines of all groups after log time has jumped forward by `jumpMs`. */
export function* postponeGroups(tx: Transaction, jumpMs: number): Interruptible<void> {
  for (const [key, group] of tx.entries('groups')) {
    yield;
    tx.update('groups', key, (row) => {
      row.nextFlush += jumpMs;
      if (row.regularTick !== undefined) row.regularTick += jumpMs;
      if (group.escalation !== undefined)
        row.escalation = castDraft(postponedEscalation(group.escalation, jumpMs));
      if (group.deadlines !== undefined)
        row.deadlines = postponedDeadlines(group.deadlines, jumpMs);
      for (const hold of row.ackHolds ?? []) {
        hold.until += jumpMs;
        if (hold.ackExpiresAt !== 0) hold.ackExpiresAt += jumpMs;
      }
    });
  }
  yield* postponeDigests(tx, jumpMs);
}

/**
 * Adds an alert to the group of each route that matches it. Returns the keys of all groups that now contain the alert.
 */
export function joinGroups(tx: Transaction, fingerprint: string, alert: Alert): readonly string[] {
  if (tx.config === null || tx.isRegroupDue) return alert.groups;
  const routing = routingOf(tx.config.command.config);
  const joined = routesOfAlert(routing, alert).map((node) =>
    joinGroup(tx, node, fingerprint, alert),
  );
  // The alert may still be in other groups, because its definition may have changed its routes since the alert
  // resolved. Fix that at the end of the entry.
  const hasPast =
    alert.awaitedBy !== undefined || alert.groups.some((key) => !joined.includes(key));
  if (hasPast && tx.config.command.config.defined !== undefined) tx.alertsToMove.add(fingerprint);
  // After an edit of the file was taken back, a group that the alert joins may still list it as departed.
  if (alert.awaitedBy !== undefined && hasRule(tx, 'returnsEndDepartures'))
    tx.alertsToMove.add(fingerprint);
  // The usual case: a new alert with one route.
  if (alert.groups.length === 0 && joined.length === 1) return joined;
  return [...new Set([...alert.groups, ...joined])];
}

/**
 * Handles an alert whose first push is already resolved. The alert joins only the groups for which an imported
 * notification reported it as firing, because those receivers are owed the resolution. Returns the keys of these
 * groups.
 */
export function joinForResolution(
  tx: Transaction,
  fingerprint: string,
  alert: Alert,
): readonly string[] {
  if (tx.config === null || !tx.mayHaveRows('imported')) return alert.groups;
  const routing = routingOf(tx.config.command.config);
  return routesOfAlert(routing, alert)
    .filter((node) => {
      const { text } = groupOf(node, alert.labels);
      return wasNotifiedBefore(tx, { receiver: node.route.receiver, text }, alert);
    })
    .map((node) => joinGroup(tx, node, fingerprint, alert));
}

/**
 * Empty values that all new groups share. That saves memory during a reload, which creates every group again while the
 * old groups still exist.
 */
const NEW_GROUP: Pick<Group, 'told' | 'owed' | 'leaving'> = { told: {}, owed: {}, leaving: [] };

/**
 * Adds an alert to its group on one route, and creates the group if necessary. Returns the key of the group. The alert
 * is not added twice if `alert.groups` already lists the group.
 */
export function joinGroup(
  tx: Transaction,
  node: RouteNode,
  fingerprint: string,
  alert: Alert,
  { key, text, labels } = groupOf(node, alert.labels),
): string {
  const waitMs = onlyForwards(configOf(tx).command.config, node.route) ? 0 : node.route.groupWaitMs;
  const waitedAt = logTimeOf(alert.startsAt, alert) + waitMs;
  const group = tx.get('groups', key);
  const nextFlush = waitedAt <= tx.at ? tx.at : tx.at + waitMs;
  if (group === undefined) {
    const created: Group = {
      text,
      route: node.index,
      receiver: node.route.receiver,
      labels,
      alerts: tx.own([fingerprint]),
      createdAt: tx.at,
      nextFlush,
      flushed: false,
      told: NEW_GROUP.told,
      owed: NEW_GROUP.owed,
      leaving: NEW_GROUP.leaving,
      last: null,
    };
    tx.added.groups++;
    const row = node.index === PAGE_ROUTE ? { ...created, ...pageFieldsOf(node) } : created;
    tx.put('groups', key, withImported(tx, row, [[fingerprint, alert]]));
    return key;
  }
  // A group that has no alerts, and was kept only for owed resolutions or a pause, starts with `group_wait` again.
  const isFirst = group.alerts.length === 0;
  const wasEmptied = isEmptied(group);
  const alerts = tx.own(group.alerts);
  if (!alert.groups.includes(key)) alerts.push(fingerprint);
  // If this entry has already copied the group's list, it was changed in place and the row needs no new copy.
  const holder = alerts === group.alerts ? group : { ...group, alerts };
  const joined = withImported(tx, holder, [[fingerprint, alert]]);
  const isSooner =
    (isFirst || (!group.flushed && waitedAt <= tx.at)) && group.nextFlush > nextFlush;
  if (isSooner || wasEmptied) {
    tx.put('groups', key, { ...joined, nextFlush, ...(wasEmptied && { createdAt: tx.at }) });
  } else {
    tx.put('groups', key, joined);
  }
  return key;
}

/**
 * Records that an attempt had an unknown outcome. Until the next delivery, the group assumes that the integration may
 * or may not have received its content.
 */
export function markUncertain(
  tx: Transaction,
  id: string,
  row: Pick<Notification, 'group' | 'integration' | 'firing'>,
): void {
  const group = tx.get('groups', row.group);
  if (group === undefined) return;
  const { integration } = row;
  const uncertain = castDraft(withUncertain(group.doubts?.[integration], id, row));
  tx.update('groups', row.group, (draft) => {
    (draft.doubts ??= {})[integration] = uncertain;
  });
  const newer = newerOwed(tx, group, integration, id);
  if (newer === undefined || tx.get('notifications', newer) === undefined) return;
  tx.update('notifications', newer, (draft) => void (draft.uncertain = true));
}

/**
 * Returns the notification that the group owes the integration, if it is another one than `id`. That happens when a
 * group is removed and created again while an attempt is running.
 */
function newerOwed(
  tx: Transaction,
  group: Group,
  integration: string,
  id: string,
): string | undefined {
  const owed = group.owed[integration];
  return owed !== id && hasRule(tx, 'overtaking') ? owed : undefined;
}

/** Returns the group without the integration's record of uncertain deliveries. */
function withoutUncertain(group: Group, integration: string): Group {
  const { doubts = {}, ...rest } = group;
  const { [integration]: _settled, ...others } = doubts;
  return isEmpty(others) ? rest : { ...rest, doubts: others };
}

/** Records a delivered or accepted notification as the last notification of its integration. */
export function* markNotified(
  tx: Transaction,
  key: string,
  integration: string,
  told: LastNotified,
): Interruptible<void> {
  const group = tx.get('groups', key);
  if (group === undefined) return;
  // If a newer notification is owed, keep the uncertain deliveries: they may stem from its attempts, which this
  // delivery does not settle.
  const isLast = newerOwed(tx, group, integration, told.notification) === undefined;
  const last = withUnresolved(configOf(tx).command.config, group, integration, told);
  const recorded = yield* withReplaced(tx, group, integration, last);
  const certain = isLast ? withoutUncertain(group, integration) : group;
  yield* settle(tx, key, integration, told.notification, {
    // If the notification was only accepted, its delivery deadline keeps running until the service confirms the
    // delivery.
    ...(told.unconfirmed === undefined
      ? withDelivery(certain, integration)
      : withFallbackSent(certain, integration)),
    told: { ...group.told, [integration]: recorded },
  });
}

/**
 * Adds to `told.unresolved` the replaced alerts that were announced to the integration earlier. A notification lists a
 * successor instead of the alert that it replaces, but the integration is still owed the resolution of both.
 */
function* withReplaced(
  tx: Transaction,
  group: Group,
  integration: string,
  told: LastNotified,
): Interruptible<LastNotified> {
  if (!hasRule(tx, 'successors') || told.unresolved !== undefined) return told;
  const ended: string[] = [];
  let count = 0;
  for (const fingerprint of announcedTo(group, integration)) {
    if (++count % MEMBERS_PER_YIELD === 0) yield;
    // Test `resolved` rather than `replacedBy`, which is cleared if the successors resolved while the attempt was
    // running.
    if (tx.get('alerts', fingerprint)?.resolved === true) ended.push(fingerprint);
  }
  if (ended.length === 0) return told;
  const named = new Set([...told.firing, ...told.resolved]);
  const unresolved = ended.filter((each) => !named.has(each));
  return unresolved.length === 0 ? told : { ...told, unresolved };
}

/**
 * Records that a notification will never be delivered. The group keeps its resolved alerts, so that the next tick can
 * decide about them again.
 */
export function* markFailed(
  tx: Transaction,
  key: string,
  integration: string,
  id: string,
): Interruptible<void> {
  const group = tx.get('groups', key);
  if (group !== undefined) yield* settle(tx, key, integration, id, { ...group, leaving: [] });
}

/**
 * Removes a finished notification from the group's `owed`. If nothing else is owed, removes the resolved alerts that
 * were notified.
 */
function* settle(
  tx: Transaction,
  key: string,
  integration: string,
  id: string,
  group: Group,
): Interruptible<void> {
  const owed = Object.fromEntries(
    Object.entries(group.owed).filter(([name, each]) => name !== integration || each !== id),
  );
  const settled = { ...group, owed };
  tx.put('groups', key, settled);
  if (Object.keys(owed).length > 0) return;
  const isUnknown = hasRule(tx, 'missedTicks') && settled.leaving.length === 0;
  const leaving = isUnknown ? yield* resolutionsNotifiedToAll(tx, settled, integration) : [];
  yield* removeResolved(tx, key, leaving.length === 0 ? settled : { ...settled, leaving });
}

/**
 * Returns the resolved alerts that were notified to `integration` and to all other integrations, and so can leave the
 * group. A decision lets no alert leave while an attempt is running. Without this check, every notification to a slow
 * receiver would repeat the same resolutions.
 */
function* resolutionsNotifiedToAll(
  tx: Transaction,
  group: Group,
  integration: string,
): Interruptible<readonly string[]> {
  const { doubts, receiver, told } = group;
  let resolutions = told[integration]?.resolved ?? [];
  if (resolutions.length === 0 || (doubts ?? group.held) !== undefined) return [];
  for (const each of integrationsOf(routingOf(configOf(tx).command.config), receiver)) {
    if (!each.sendResolved) continue;
    const known = new Set(told[integrationKey(receiver, each)]?.resolved);
    resolutions = resolutions.filter((fingerprint) => known.has(fingerprint));
    yield;
  }
  return withoutOwedResolutions(configOf(tx).command.config, group, resolutions, () => true);
}

/**
 * The number of a group's alerts to read before yielding to the event loop. A group can have a quarter of a million
 * alerts.
 */
export const MEMBERS_PER_YIELD = 1_024;

/** Removes the resolved alerts in `group.leaving`, and removes the group if it is then empty. */
export function* removeResolved(tx: Transaction, key: string, group: Group): Interruptible<void> {
  // Usually nothing leaves. Return early to avoid copying a group that may have a hundred thousand alerts.
  if (group.leaving.length === 0 && group.alerts.length > 0) return;
  yield* removeMembers(tx, key, { ...group, leaving: [] }, group.leaving);
}

/** Removes each alert in `members` from the group, unless it has fired again. Removes the group if it is then empty. */
export function* removeMembers(
  tx: Transaction,
  key: string,
  group: Group,
  members: readonly string[],
): Interruptible<void> {
  const left = new Set<string>();
  for (const [i, fingerprint] of members.entries()) {
    if (i % MEMBERS_PER_YIELD === 0) yield;
    const alert = tx.get('alerts', fingerprint);
    if (alert !== undefined && !isOver(alert)) continue;
    left.add(fingerprint);
    if (alert !== undefined) {
      const groups = alert.groups.filter((each) => each !== key);
      tx.put('alerts', fingerprint, { ...alert, groups });
    }
  }
  const alerts = group.alerts.filter((fingerprint) => !left.has(fingerprint));
  const isRunning = group.escalation?.pause === undefined;
  const noted = hasRule(tx, 'pauses') ? withLeftUntold(group, left) : group;
  if (alerts.length === 0 && group.departed === undefined)
    return removeUnlessPaused(tx, key, withoutNotified(noted, left));
  const rest =
    alerts.length === 0 && isRunning ? withoutEscalation(tx, key, noted, 'resolved') : noted;
  const leaving = group.leaving.filter((fingerprint) => !left.has(fingerprint));
  tx.put('groups', key, { ...withoutNotified(rest, left), alerts, leaving });
}

/**
 * Removes the alerts in `done` from the group's departed alerts, whose resolutions it owes. Removes the group if
 * nothing is left.
 */
export function* removeDeparted(
  tx: Transaction,
  key: string,
  group: Group,
  done: readonly string[],
): Interruptible<void> {
  yield* countAwaited(tx, done, -1);
  const left = new Set(done);
  const departed = (group.departed ?? []).filter((fingerprint) => !left.has(fingerprint));
  if (departed.length + group.alerts.length === 0)
    removeUnlessPaused(tx, key, withoutNotified(group, left));
  else tx.put('groups', key, withDeparted(withoutNotified(group, left), departed));
}

/**
 * Returns the group without the alerts in `members`. The group also forgets that it has sent notifications about these
 * alerts. The alerts in `awaited` are an exception, because their resolved notification is still due.
 */
export function withoutMembers(
  group: Group,
  members: readonly string[],
  awaited: readonly string[],
): Group {
  const left = new Set(members);
  const kept = new Set(awaited);
  return {
    ...withoutNotified(group, new Set(members.filter((each) => !kept.has(each)))),
    alerts: group.alerts.filter((each) => !left.has(each)),
    leaving: group.leaving.filter((each) => !left.has(each)),
  };
}

/**
 * Removes a group that has no alerts left. If it has a paused escalation or deadline, a reduced row is kept until the
 * pause ends.
 */
export function removeUnlessPaused(tx: Transaction, key: string, group: Group): void {
  const emptied = emptiedRowOf(tx, group);
  if (emptied === null) return removeGroup(tx, key, group);
  tx.put('groups', key, emptied);
  forgetImported(tx, group);
}

export function removeGroup(tx: Transaction, key: string, group: Group): void {
  // Called only to note the end of the escalation, because the row is removed.
  withoutEscalation(tx, key, group, 'resolved');
  tx.remove('groups', key);
  forgetImported(tx, group);
}

/** Brings the next tick of a group forward to now. */
export function tickNow(tx: Transaction, key: string): void {
  tx.update('groups', key, (group) => {
    group.nextFlush = Math.min(group.nextFlush, earliestTick(tx, group));
  });
}

/** Returns the time between two ticks of a group: its `group_interval`. */
export function intervalOf(state: Pick<State, 'config'>, group: Group): number {
  return group.formerIntervalMs ?? routeOfGroup(state, group).route.groupIntervalMs;
}

/**
 * Returns the group with the alerts in `left` erased from its records of past notifications. If such an alert fires
 * again, it is notified again.
 */
function withoutNotified(group: Group, left: ReadonlySet<string>): Group {
  if (left.size === 0) return group;
  const told = Object.entries(group.told).map(([integration, each]): [string, LastNotified] => {
    const firing = each.firing.filter((fingerprint) => !left.has(fingerprint));
    const unresolved = each.unresolved?.filter((fingerprint) => !left.has(fingerprint));
    return [
      integration,
      unresolved === undefined ? { ...each, firing } : { ...each, firing, unresolved },
    ];
  });
  const stays: Group = { ...group, told: Object.fromEntries(told) };
  if (group.doubts === undefined) return stays;
  const doubts = Object.entries(group.doubts).map(
    ([integration, each]): [string, UncertainDelivery] => {
      return [integration, uncertainWithout(each, left)];
    },
  );
  return { ...stays, doubts: Object.fromEntries(doubts) };
}
