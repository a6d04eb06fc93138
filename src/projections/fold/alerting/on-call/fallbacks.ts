/**
 * Folds delivery deadlines and fallbacks. If an integration does not deliver before its deadline, the receiver's
 * `fallback` is notified.
 *
 * A deadline starts with the first undelivered notification of a firing alert, and does not restart when a newer
 * notification replaces that one. A missed deadline stays missed until the integration delivers or is no longer a
 * recipient of the group. A deadline is paused while no alert fires, so that several short occurrences add up.
 */

import { integrationKey, type Config } from '#commands/config/config.ts';
import type { Flush, Reach } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, integrationsOf, routingOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import { isNotifiedOfNewAlerts } from './announced.ts';
import { DIP_MS_MAX } from './dips.ts';
import { policyOf, receiverOfKey, recipientOf } from './directory.ts';
import { filterRecord, withPart } from './group-parts.ts';
import { isCall, isOfRouteReceiver } from './urgency.ts';

/** The value stored in `deadlines` once an integration has missed its deadline and its fallback is in use. */
export const DEADLINE_MISSED = 0;

/**
 * If an integration had missed its deadline, and the alert resolves and soon fires again, the integration gets this
 * long to deliver before the fallback is notified again.
 */
const RECOVERY_MS = 2_000;
/**
 * The most alerts that are read to find out when a group stopped firing. For a larger group, the current time is used.
 */
const ALERTS_READ_MAX = 256;

export interface Recipients {
  /**
   * Whether an integration is notified of new alerts: as the route's receiver, through an escalation step, or as a
   * fallback.
   */
  readonly has: (key: string) => boolean;
  /** Maps the key of each fallback integration in use to the key of the integration that missed its deadline. */
  readonly activeFallbacks: ReadonlyMap<string, string>;
}

/**
 * Returns the integrations that are notified of the group's new alerts. The integrations in `overdue` are treated as if
 * they had already missed their deadline.
 */
export function recipientsOf(
  config: Config,
  group: Group,
  reached: readonly Reach[] = group.escalation?.pause === undefined
    ? (group.escalation?.reached ?? [])
    : [],
  overdue: readonly string[] = [],
): Recipients {
  const named = new Set(
    reached.filter(isNotifiedOfNewAlerts).map(({ integration }) => integration),
  );
  const activeFallbacks = new Map<string, string>();
  const has = (key: string): boolean =>
    receiverOfKey(key) === group.receiver || named.has(key) || activeFallbacks.has(key);
  const missed = Object.keys(
    filterRecord(group.deadlines, (_, at) => at === DEADLINE_MISSED),
  ).sort();
  const left = new Set([...missed, ...overdue]);
  /** The receivers whose fallback was added. Each is added once, however many of its integrations fail. */
  const replaced = new Set<string>();
  const isLowUrgency = policyOf(config, group.escalation?.name)?.urgency === 'low';
  // A fallback can have a fallback of its own. Repeat until an iteration finds nothing new.
  for (let before = Infinity; left.size < before;) {
    before = left.size;
    for (const key of left) {
      if (!has(key)) continue;
      left.delete(key);
      const { fallback, name = '' } = recipientOf(config, key)?.receiver ?? {};
      if (fallback === undefined || replaced.has(name)) continue;
      replaced.add(name);
      const isQuiet = isLowUrgency && !isOfRouteReceiver(config, group, key);
      for (const each of integrationsOf(routingOf(config), fallback.receiver)) {
        const integration = integrationKey(fallback.receiver, each);
        // If the fallback also stands in for the route's receiver, it stays as urgent as that receiver.
        if (isQuiet && (isCall(each) || activeFallbacks.has(integration))) continue;
        activeFallbacks.set(integration, key);
      }
    }
  }
  return { has, activeFallbacks };
}

/**
 * Starts or resumes the delivery deadline of an integration that is owed a notification of a firing alert, and returns
 * the updated group. The deadline counts from `decidedAt`. Does nothing if the receiver has no fallback or the deadline
 * already runs.
 */
export function withDeadline(
  tx: Transaction,
  group: Group,
  integration: string,
  decidedAt = tx.at,
): Group {
  const fallback = recipientOf(configOf(tx).command.config, integration)?.receiver.fallback;
  if (fallback === undefined || group.deadlines?.[integration] !== undefined) return group;
  const paused = group.pausedDeadlines?.[integration];
  const leftMs = paused !== undefined && tx.at < paused.until ? paused.leftMs : Infinity;
  const deadlines = {
    ...group.deadlines,
    [integration]: Math.max(tx.at, decidedAt + Math.min(leftMs, fallback.afterMs)),
  };
  return withPart(withoutPausedDeadline(group, integration), 'deadlines', deadlines);
}

function withoutPausedDeadline(group: Group, integration: string): Group {
  if (group.pausedDeadlines === undefined) return group;
  return withPart(
    group,
    'pausedDeadlines',
    filterRecord(group.pausedDeadlines, (each) => each !== integration),
  );
}

/**
 * Returns the group with the remaining time of each deadline that is not in `kept` saved in `pausedDeadlines`. The
 * caller must still remove those deadlines from `deadlines`.
 */
function withPausedDeadlines(
  tx: Transaction,
  group: Group,
  kept: NonNullable<Group['deadlines']>,
): Group {
  if ((group.deadlines ?? group.pausedDeadlines) === undefined || !hasRule(tx, 'pauses'))
    return group;
  const paused = filterRecord(group.pausedDeadlines, (_, { until }) => tx.at < until);
  const stoppedAt = group.escalation?.pause?.since ?? stoppedFiringAt(tx, group);
  for (const [integration, at] of Object.entries(group.deadlines ?? {})) {
    if (kept[integration] !== undefined || stoppedAt + DIP_MS_MAX <= tx.at) continue;
    const leftMs = at === DEADLINE_MISSED ? RECOVERY_MS : Math.max(1, at - stoppedAt);
    paused[integration] = { leftMs, until: stoppedAt + DIP_MS_MAX };
  }
  return withPart(group, 'pausedDeadlines', paused);
}

/**
 * Returns the time at which the last alert of a group resolved. Returns the current time if a muted alert still fires,
 * or if the group has too many alerts to read.
 */
function stoppedFiringAt(tx: Transaction, { alerts }: Group): number {
  if (alerts.length === 0 || alerts.length > ALERTS_READ_MAX) return tx.at;
  const ends = alerts.map((each) => {
    const alert = tx.get('alerts', each);
    return alert?.resolved === true ? logTimeOf(alert.endsAt, alert) : tx.at;
  });
  return Math.min(tx.at, Math.max(...ends));
}

/** Saves the remaining time of all delivery deadlines of a group whose last alert is leaving. */
export function withAllDeadlinesPaused(tx: Transaction, group: Group): Group {
  return withPausedDeadlines(tx, group, {});
}

/**
 * Returns the group with only the deadlines in `kept`. If no unmuted alert fires or the escalation is paused, the other
 * deadlines are paused instead of discarded.
 */
function withKeptDeadlines(
  tx: Transaction,
  { firing }: Flush,
  group: Group,
  kept: NonNullable<Group['deadlines']>,
): Group {
  const isDip = firing.length === 0 || group.escalation?.pause !== undefined;
  return withPart(isDip ? withPausedDeadlines(tx, group, kept) : group, 'deadlines', kept);
}

/**
 * Makes the delivery deadline of an integration expire now. Called when the integration has permanently rejected a
 * notification, so that waiting is pointless.
 */
export function expireDeadline(tx: Transaction, key: string, integration: string): void {
  if ((tx.get('groups', key)?.deadlines?.[integration] ?? DEADLINE_MISSED) <= tx.at) return;
  tx.update('groups', key, (group) => void ((group.deadlines ??= {})[integration] = tx.at));
}

/**
 * Returns the group after an integration has delivered: its deadline is removed, and it is no longer owed a fallback
 * notification.
 */
export function withDelivery(group: Group, integration: string): Group {
  if ((group.deadlines ?? group.fallbacks ?? group.pausedDeadlines) === undefined) return group;
  return withFallbackSent(withoutDeadline(group, integration), integration);
}

export function withoutDeadline(group: Group, integration: string): Group {
  const others = filterRecord(group.deadlines, (each) => each !== integration);
  return withPart(withoutPausedDeadline(group, integration), 'deadlines', others);
}

/**
 * Records that a notification to `integration` was delivered or accepted. If the integration is a fallback, it is no
 * longer owed a fallback notification.
 */
export function withFallbackSent(group: Group, integration: string): Group {
  const fallback = group.fallbacks?.[integration];
  if (fallback?.isOwed !== true) return group;
  const fallbacks = { ...group.fallbacks, [integration]: { ...fallback, isOwed: false } };
  return { ...group, fallbacks };
}

/**
 * Whether a decision to use a fallback is outdated, for example because the integration delivered after the leader made
 * the decision.
 */
export function isFallbackOutdated({ deadlines }: Group, { overdue = [] }: Flush): boolean {
  return overdue.some((key) => (deadlines?.[key] ?? DEADLINE_MISSED) === DEADLINE_MISSED);
}

/** Applies a decision to the group's delivery deadlines and fallbacks, and returns the updated group. */
export function withFallbacks(tx: Transaction, group: Group, command: Flush): Group {
  return withResumedDeadlines(tx, withDecidedFallbacks(tx, group, command), command);
}

/**
 * Resumes the deadline of each integration whose last notification is unconfirmed, if an alert in it fires again after
 * it was briefly resolved, silenced or inhibited. The integration already counts as notified of that alert, so no new
 * notification would resume the deadline.
 */
function withResumedDeadlines(tx: Transaction, group: Group, command: Flush): Group {
  let after = group;
  let firing: ReadonlySet<string> | undefined;
  let recipients: Recipients | undefined;
  for (const [key, { unconfirmed }] of Object.entries(group.told)) {
    if (unconfirmed === undefined || group.deadlines?.[key] !== undefined) continue;
    const { config } = configOf(tx).command;
    if (recipientOf(config, key)?.receiver.fallback === undefined) continue;
    if (command.verdicts.some(({ integration, notify }) => notify && integration === key)) continue;
    const unmuted = (firing ??= new Set(command.firing));
    recipients ??= recipientsOf(config, group);
    if (!recipients.has(key) || !unconfirmed.alerts.some((each) => unmuted.has(each))) continue;
    // If the notification is known to have reached nobody, the deadline expires at once.
    const decidedAt = unconfirmed.isUndelivered === true ? -Infinity : tx.at;
    after = withDeadline(tx, after, key, decidedAt);
  }
  return after;
}

/**
 * Marks the deadlines in `command.overdue` as missed, and records the fallbacks that the decision uses. A decision
 * between two ticks also drops the other expired deadlines, for which there is nothing to send. Otherwise their timer
 * would stay due.
 */
function withDecidedFallbacks(tx: Transaction, group: Group, command: Flush): Group {
  if (group.deadlines === undefined) return group;
  const { isOffTick, overdue = [], tick, verdicts } = command;
  const deadlines = filterRecord(
    group.deadlines,
    (_, at) => isOffTick !== true || at === DEADLINE_MISSED || at > tick,
  );
  for (const key of overdue) deadlines[key] = DEADLINE_MISSED;
  const fallbacks = { ...group.fallbacks };
  for (const { fallbackFor, integration } of verdicts) {
    if (fallbackFor === undefined) continue;
    const isOwed = overdue.includes(fallbackFor) || fallbacks[integration]?.isOwed === true;
    fallbacks[integration] = { standsFor: fallbackFor, isOwed };
  }
  return withPart(withKeptDeadlines(tx, command, group, deadlines), 'fallbacks', fallbacks);
}

/**
 * Returns the group without the deadlines that are no longer needed, because the integration is owed nothing or is no
 * longer a recipient of the group.
 */
export function withoutIdleDeadlines(tx: Transaction, command: Flush, group: Group): Group {
  if (group.deadlines === undefined) return group;
  const { config } = configOf(tx).command;
  const recipients = recipientsOf(config, group);
  const deadlines = filterRecord(group.deadlines, (each, at) =>
    at === DEADLINE_MISSED
      ? recipients.has(each) && recipientOf(config, each)?.receiver.fallback !== undefined
      : at <= tx.at ||
        (group.owed[each] ?? group.held?.[each]) !== undefined ||
        (command.firing.length > 0 && group.told[each]?.unconfirmed !== undefined),
  );
  return withKeptDeadlines(tx, command, group, deadlines);
}

/** Returns the deadlines shifted by a forward jump of log time. Missed deadlines stay missed. */
export function postponedDeadlines(
  deadlines: NonNullable<Group['deadlines']>,
  jumpMs: number,
): Record<string, number> {
  return Object.fromEntries(
    Object.entries(deadlines).map(([key, at]) => [key, at === DEADLINE_MISSED ? at : at + jumpMs]),
  );
}
