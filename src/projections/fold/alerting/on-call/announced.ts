/**
 * Tracks which alerts were announced to each integration of a group, that is, notified as firing and not yet as
 * resolved. That determines which alerts the integration's next notification lists.
 *
 * A person whom an escalation has notified gets the resolution of every alert announced to them, and of no other alert.
 * The leader and the fold both compute this here, so a decision does not have to list alerts for each integration.
 */

import type { Config, Receiver } from '#commands/config/config.ts';
import type { Reach } from '#commands/notifications/decisions.ts';
import type { Group, LastNotified } from '#state/state.ts';
import { certainlyNotified } from '../notifications/uncertain-deliveries.ts';
import { keepsIncidents } from '../reload/destinations.ts';
import { recipientOf, type Recipient } from './directory.ts';
import { usesOnCall } from './group-parts.ts';

/** The fingerprints of the alerts that a notification lists. */
export interface Selection {
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

/**
 * The alerts of a decision. `firing` and `resolved` are the alerts that a notification can list. `mutedResolved` are
 * resolved alerts that are muted, or that a reload has routed out of the group.
 */
export interface DecidedAlerts extends Selection {
  readonly mutedResolved: readonly string[];
  /**
   * The alerts that a reload has routed out of the group and that still fire. Only the leader fills this in, while it
   * decides whom to notify.
   */
  readonly departedFiring?: readonly string[];
}

/** The alerts of a group as the leader sees them while it decides. */
export interface CurrentAlerts extends DecidedAlerts {
  /**
   * The alerts in `firing` that can trigger a notification, an escalation or a fallback. The other alerts in `firing`
   * are accompanying alerts: see `decisions/group-alerts.ts`.
   */
  readonly triggering: readonly string[];
}

/**
 * Returns the alerts that integration `key` may believe to be firing: they were, or may have been, notified as firing,
 * and have not been notified as resolved since.
 */
export function announcedTo({ doubts, told }: Group, key: string): ReadonlySet<string> {
  return new Set([
    ...(told[key]?.firing ?? []),
    ...(told[key]?.unresolved ?? []),
    ...(doubts?.[key]?.maybe ?? []),
  ]);
}

/**
 * Whether the integration is guaranteed the resolution of every alert announced to it, even if the alert is muted or
 * routed to another group by then.
 */
export function isGuaranteedResolutions(
  { fallbacks, isReassignment, owesEnds }: Group,
  key: string,
  receiver: Receiver,
): boolean {
  return (
    receiver.resolvesAlways === true ||
    (owesEnds ?? isReassignment) === true ||
    fallbacks?.[key] !== undefined
  );
}

/** Whether the integration gets the alerts of a decision unfiltered, as in Alertmanager. */
function takesAll(group: Group, key: string, receiver: Receiver): boolean {
  return receiver.name === group.receiver && !isGuaranteedResolutions(group, key, receiver);
}

/**
 * Returns the alerts that a notification to integration `key` lists. If `isActive` is true, the integration is notified
 * of new alerts, as the route's own receiver always is. Otherwise it only gets updates on alerts that were already
 * announced to it.
 */
export function selectionFor(
  group: Group,
  key: string,
  receiver: Receiver,
  isActive: boolean,
  all: DecidedAlerts,
): Selection {
  if (takesAll(group, key, receiver)) return all;
  const isOwn = receiver.name === group.receiver;
  const announced = announcedTo(group, key);
  const known = (list: readonly string[]): readonly string[] =>
    list.filter((each) => announced.has(each));
  // All alerts were routed out of this group, so it only sends resolutions. An integration that tracks incidents would
  // close the whole incident at the first resolution. Send nothing while an announced alert still fires.
  const isIncidentOpen =
    group.alerts.length === 0 && keepsIncidents(key) && known(all.departedFiring ?? []).length > 0;
  if (isIncidentOpen) return { firing: [], resolved: [] };
  return {
    firing: isOwn || isActive ? all.firing : known(all.firing),
    resolved: [
      ...(isOwn ? all.resolved : known(all.resolved)),
      ...(isGuaranteedResolutions(group, key, receiver) ? known(all.mutedResolved) : []),
    ],
  };
}

/**
 * Returns the delivery record `told` with `unresolved` filled in: the alerts that were announced to the integration
 * earlier and that this notification does not list. Their resolutions are still owed.
 */
export function withUnresolved(
  config: Config,
  group: Group,
  key: string,
  told: LastNotified,
): LastNotified {
  const recipient = usesOnCall(config, group) ? recipientOf(config, key) : undefined;
  if (recipient === undefined || takesAll(group, key, recipient.receiver)) return told;
  const named = new Set([...told.firing, ...told.resolved]);
  const unresolved = [...announcedTo(group, key)].filter((each) => !named.has(each));
  return unresolved.length === 0 ? told : { ...told, unresolved };
}

/**
 * Handles resolved alerts that leave an escalating group. For each integration that the escalation has reached, records
 * which of these alerts it still believes to be firing, because it was not sent their resolution.
 */
export function withLeftUntold(group: Group, left: ReadonlySet<string>): Group {
  if (group.escalation === undefined || left.size === 0) return group;
  const awaited = new Set(group.escalation.alerts);
  const told = { ...group.told };
  for (const { integration } of group.escalation.reached) {
    const last = told[integration];
    const untold = last?.firing.filter((each) => left.has(each)) ?? [];
    if (last === undefined || untold.length === 0) continue;
    const leftUntold = [...(last.leftUntold ?? []), ...untold].filter((each) => awaited.has(each));
    told[integration] = { ...last, leftUntold };
  }
  return { ...group, told };
}

/** Returns the alerts that the integration was certainly notified of, and that have not left the group since. */
export function alertsKnownTo({ doubts, told }: Group, key: string): readonly string[] {
  const last = told[key];
  return last === undefined ? [] : certainlyNotified(last, doubts?.[key]);
}

/**
 * Returns the sorted keys of all integrations that the group has notified, may have notified, or owes a notification.
 */
export function recordedKeys({ doubts = {}, owed, told }: Group): readonly string[] {
  return [...new Set([...Object.keys(told), ...Object.keys(doubts), ...Object.keys(owed)])].sort();
}

/**
 * Filters a list of resolved alerts. Drops each alert whose resolution is still owed to an integration that the
 * predicate selects.
 */
export function withoutOwedResolutions(
  config: Config,
  group: Group,
  resolved: readonly string[],
  waits: (key: string, recipient: Recipient) => boolean,
): readonly string[] {
  if (resolved.length === 0 || !usesOnCall(config, group)) return resolved;
  return recordedKeys(group).reduce((rest, key) => {
    const recipient = recipientOf(config, key);
    if (recipient?.integration.sendResolved !== true || takesAll(group, key, recipient.receiver))
      return rest;
    if (!waits(key, recipient)) return rest;
    const announced = announcedTo(group, key);
    return rest.filter((each) => !announced.has(each));
  }, resolved);
}

/**
 * Whether an integration that an escalation has reached is notified of alerts that join the group later. It is not
 * while it waits for its `after` delay, or once its person is off call.
 */
export function isNotifiedOfNewAlerts({ isOffCall, status }: Reach): boolean {
  return status !== 'waiting' && isOffCall !== true;
}
