/**
 * The projection of delivery deadlines, and of the fallbacks that stand in for integrations that have missed one.
 *
 * Promise: a deadline counts from the first undelivered decision with a firing alert, whatever replaces that. Once it has
 * passed, it stays passed until the integration delivers or is no longer a recipient of the group. While no alert fires it
 * is paused, so that short occurrences add up.
 */

import { integrationKey, type Config } from '../../commands/config.ts';
import type { Flush, Reach } from '../../commands/decisions.ts';
import { logTimeOf } from '../time/client-time.ts';
import { configOf, integrationsOf, routingOf } from '../match/routing.ts';
import { hasRule } from '../rules.ts';
import type { Group } from '../state.ts';
import type { Transaction } from '../transaction.ts';
import { isToldOfNewAlerts } from './announced.ts';
import { DIP_MS_MAX } from './dips.ts';
import { receiverOfKey, recipientOf } from './directory.ts';
import { filtered, withPart } from './group-parts.ts';
import { moveOffTick } from './off-ticks.ts';

/** In place of a deadline that has passed. */
export const FALLEN_BACK = 0;

/** After a dip, an integration that had fallen back gets this long to show that it works again. */
const RECOVERY_MS = 2_000;
/** The alerts of a group that are read to find when it stopped firing. */
const ALERTS_READ_MAX = 256;

export interface Recipients {
  /** Whether an integration is told of new alerts: by the route, by a step, or as a fallback. */
  readonly has: (key: string) => boolean;
  /** The integrations of fallbacks, each with the one that it stands in for. */
  readonly standIns: ReadonlyMap<string, string>;
}

/** Who is told of the new alerts of a group, if the deadlines of `overdue` pass now. */
export function recipientsOf(
  config: Config,
  group: Group,
  reached: readonly Reach[] = group.escalation?.pause === undefined
    ? (group.escalation?.reached ?? [])
    : [],
  overdue: readonly string[] = [],
): Recipients {
  const named = new Set(reached.filter(isToldOfNewAlerts).map(({ integration }) => integration));
  const standIns = new Map<string, string>();
  const has = (key: string): boolean =>
    receiverOfKey(key) === group.receiver || named.has(key) || standIns.has(key);
  const fallen = Object.keys(filtered(group.deadlines, (_, at) => at === FALLEN_BACK)).sort();
  const left = new Set([...fallen, ...overdue]);
  /** A receiver falls back once, however many of its integrations fail. */
  const replaced = new Set<string>();
  // Each round follows one more link of a chain of fallbacks.
  for (let before = Infinity; left.size < before;) {
    before = left.size;
    for (const key of left) {
      if (!has(key)) continue;
      left.delete(key);
      const { fallback, name = '' } = recipientOf(config, key)?.receiver ?? {};
      if (fallback === undefined || replaced.has(name)) continue;
      replaced.add(name);
      for (const each of integrationsOf(routingOf(config), fallback.receiver))
        standIns.set(integrationKey(fallback.receiver, each), key);
    }
  }
  return { has, standIns };
}

function withDeadlines(
  tx: Transaction,
  key: string,
  group: Group,
  deadlines: NonNullable<Group['deadlines']>,
): Group {
  const after = withPart(group, 'deadlines', deadlines);
  moveOffTick(tx, key, group, after);
  return after;
}

/** Called when an integration is owed a firing alert, which was decided at `decidedAt`. */
export function withDeadline(
  tx: Transaction,
  key: string,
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
  return withDeadlines(tx, key, withoutPausedDeadline(group, integration), deadlines);
}

function withoutPausedDeadline(group: Group, integration: string): Group {
  if (group.pausedDeadlines === undefined) return group;
  return withPart(
    group,
    'pausedDeadlines',
    filtered(group.pausedDeadlines, (each) => each !== integration),
  );
}

/** The group with what is left of the deadlines that are not in `kept`. Its `deadlines` are unchanged. */
function withPausedDeadlines(
  tx: Transaction,
  group: Group,
  kept: NonNullable<Group['deadlines']>,
): Group {
  if ((group.deadlines ?? group.pausedDeadlines) === undefined || !hasRule(tx, 'pauses'))
    return group;
  const paused = filtered(group.pausedDeadlines, (_, { until }) => tx.at < until);
  const stoppedAt = group.escalation?.pause?.since ?? stoppedFiringAt(tx, group);
  for (const [integration, at] of Object.entries(group.deadlines ?? {})) {
    if (kept[integration] !== undefined || stoppedAt + DIP_MS_MAX <= tx.at) continue;
    const leftMs = at === FALLEN_BACK ? RECOVERY_MS : Math.max(1, at - stoppedAt);
    paused[integration] = { leftMs, until: stoppedAt + DIP_MS_MAX };
  }
  return withPart(group, 'pausedDeadlines', paused);
}

/** When the last alert of a group resolved; the present time if the group has a muted alert that fires, or very many alerts. */
function stoppedFiringAt(tx: Transaction, { alerts }: Group): number {
  if (alerts.length === 0 || alerts.length > ALERTS_READ_MAX) return tx.at;
  const ends = alerts.map((each) => {
    const alert = tx.get('alerts', each);
    return alert?.resolved === true ? logTimeOf(alert.endsAt, alert) : tx.at;
  });
  return Math.min(tx.at, Math.max(...ends));
}

/** Called when the last alert leaves a group. */
export function withAllDeadlinesPaused(tx: Transaction, group: Group): Group {
  return withPausedDeadlines(tx, group, {});
}

/** The group with only these deadlines. If the decision has found a dip, the other deadlines are paused. */
function withKeptDeadlines(
  tx: Transaction,
  { firing, group: key }: Flush,
  group: Group,
  kept: NonNullable<Group['deadlines']>,
): Group {
  const isDip = firing.length === 0 || group.escalation?.pause !== undefined;
  return withDeadlines(tx, key, isDip ? withPausedDeadlines(tx, group, kept) : group, kept);
}

/** Called when an integration has refused for good: its deadline is now. */
export function hastenDeadline(tx: Transaction, key: string, integration: string): void {
  const group = tx.get('groups', key);
  if (group === undefined || (group.deadlines?.[integration] ?? FALLEN_BACK) <= tx.at) return;
  const deadlines = { ...group.deadlines, [integration]: tx.at };
  tx.put('groups', key, withDeadlines(tx, key, group, deadlines));
}

/** The group after an integration has delivered. */
export function withDelivery(
  tx: Transaction,
  key: string,
  group: Group,
  integration: string,
): Group {
  if ((group.deadlines ?? group.fallbacks ?? group.pausedDeadlines) === undefined) return group;
  return withFallbackSent(withoutDeadline(tx, key, group, integration), integration);
}

export function withoutDeadline(
  tx: Transaction,
  key: string,
  group: Group,
  integration: string,
): Group {
  const others = filtered(group.deadlines, (each) => each !== integration);
  return withDeadlines(tx, key, withoutPausedDeadline(group, integration), others);
}

/** The group after a message to an integration was delivered or accepted: as a fallback, it is owed no further message. */
export function withFallbackSent(group: Group, integration: string): Group {
  const fallback = group.fallbacks?.[integration];
  if (fallback?.isOwed !== true) return group;
  const fallbacks = { ...group.fallbacks, [integration]: { ...fallback, isOwed: false } };
  return { ...group, fallbacks };
}

/** Whether a delivery has overtaken a decision to fall back. */
export function isFallbackOvertaken({ deadlines }: Group, { overdue = [] }: Flush): boolean {
  return overdue.some((key) => (deadlines?.[key] ?? FALLEN_BACK) === FALLEN_BACK);
}

/** The group with the fallbacks and the deadlines that follow from a decision. */
export function withFallbacks(tx: Transaction, group: Group, command: Flush): Group {
  return withResumedDeadlines(tx, withDecidedFallbacks(tx, group, command), command);
}

/**
 * Resumes the deadlines of unconfirmed messages whose alerts fire again after a dip, a silence or an inhibition. The
 * integration counts as notified of these alerts, so no new notification would resume its deadline.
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
    // A message that has reached nobody has no time left.
    const decidedAt = unconfirmed.isUndelivered === true ? -Infinity : tx.at;
    after = withDeadline(tx, command.group, after, key, decidedAt);
  }
  return after;
}

/** A decision between ticks also uses up the deadlines that have nothing to tell. */
function withDecidedFallbacks(tx: Transaction, group: Group, command: Flush): Group {
  if (group.deadlines === undefined) return group;
  const { isOffTick, overdue = [], tick, verdicts } = command;
  const deadlines = filtered(
    group.deadlines,
    (_, at) => isOffTick !== true || at === FALLEN_BACK || at > tick,
  );
  for (const key of overdue) deadlines[key] = FALLEN_BACK;
  const fallbacks = { ...group.fallbacks };
  for (const { fallbackFor, integration } of verdicts) {
    if (fallbackFor === undefined) continue;
    const isOwed = overdue.includes(fallbackFor) || fallbacks[integration]?.isOwed === true;
    fallbacks[integration] = { standsFor: fallbackFor, isOwed };
  }
  return withPart(withKeptDeadlines(tx, command, group, deadlines), 'fallbacks', fallbacks);
}

/** The group without the deadlines of integrations that are owed nothing, or are no longer its recipients. */
export function withoutIdleDeadlines(tx: Transaction, command: Flush, group: Group): Group {
  if (group.deadlines === undefined) return group;
  const { config } = configOf(tx).command;
  const recipients = recipientsOf(config, group);
  const deadlines = filtered(group.deadlines, (each, at) =>
    at === FALLEN_BACK
      ? recipients.has(each) && recipientOf(config, each)?.receiver.fallback !== undefined
      : at <= tx.at ||
        (group.owed[each] ?? group.held?.[each]) !== undefined ||
        (command.firing.length > 0 && group.told[each]?.unconfirmed !== undefined),
  );
  return withKeptDeadlines(tx, command, group, deadlines);
}

/** Deadlines after log time was set forward. */
export function postponedDeadlines(
  deadlines: NonNullable<Group['deadlines']>,
  stepMs: number,
): Record<string, number> {
  return Object.fromEntries(
    Object.entries(deadlines).map(([key, at]) => [key, at === FALLEN_BACK ? at : at + stepMs]),
  );
}
