/** Queries of acknowledgements and of running escalations. */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { Reach } from '#commands/notifications/decisions.ts';
import { statementOf } from '#commands/on-call/acks.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { hasReached } from '#fold/alerting/notifications/followed.ts';
import { isOccurrenceBefore } from '#fold/alerting/on-call/acks.ts';
import { isInDip, suspendedAck } from '#fold/alerting/on-call/dips.ts';
import { policyOfGroup, receiverOfKey } from '#fold/alerting/on-call/directory.ts';
import { matchesAll } from '#state/match/matching.ts';
import type { Alert, AlertingState, Group, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import { isFiring, labelsObject } from '#views/views.ts';
import type { AckAnswer, EscalationAnswer } from '../../api/acks.ts';

/**
 * Returns the acknowledgement of a firing alert, unless it has expired. The row of an expired acknowledgement stays in
 * the state until the next entry is folded.
 */
export function ackInForce(
  state: AlertingState,
  now: number,
  fingerprint: string,
): Ack | undefined {
  const ack = get(state.acks, fingerprint);
  if (ack === undefined || (ack.expiresAt !== 0 && ack.expiresAt <= now)) return undefined;
  return isFiringNow(state, now, fingerprint) ? ack : undefined;
}

/** Returns an alert's acknowledgement as the API shows it, or null if none is in force. */
export function ackRow(state: State, now: number, fingerprint: string): AckAnswer | null {
  const ack = ackInForce(state, now, fingerprint);
  return ack === undefined ? null : rowOf(state, fingerprint, ack);
}

/** Returns the suspended acknowledgement of an alert in a dip as the API shows it, or null if the alert has none. */
export function suspendedAckRow(state: State, now: number, fingerprint: string): AckAnswer | null {
  const ack = suspendedAck(get(state.alerts, fingerprint)?.dip, now);
  return ack === undefined ? null : { ...rowOf(state, fingerprint, ack), suspended: true };
}

function rowOf(state: State, fingerprint: string, ack: Ack): AckAnswer {
  const labels = labelsObject(get(state.alerts, fingerprint)?.labels ?? []);
  return { fingerprint, labels, ...ackJson(ack) };
}

/** Returns an acknowledgement as the API shows it, without its alert. */
export function ackJson(ack: Ack): Omit<AckAnswer, 'fingerprint' | 'labels'> {
  return {
    ...statementOf(ack),
    at: new Date(ack.at).toISOString(),
    expiresAt: timeOrNull(ack.expiresAt),
    ...(ack.isHeld === true && { held: true }),
  };
}

/** Yields the acknowledgements, newest first. `withSuspended` adds the suspended acknowledgements of alerts in a dip. */
export function* ackRows(
  state: State,
  now: number,
  withSuspended = false,
): Generator<AckAnswer | null | void> {
  const all: (readonly [string, Ack])[] = [];
  for (const entry of entries(state.acks)) {
    all.push(entry);
    yield;
  }
  for (const [fingerprint, { dip }] of withSuspended ? entries(state.alerts) : []) {
    const ack = suspendedAck(dip, now);
    if (ack !== undefined) all.push([fingerprint, ack]);
    yield;
  }
  const ordered = yield* sortInterruptibly(
    all,
    ([a, x], [b, y]) => y.at - x.at || compareStrings(a, b),
  );
  for (const [fingerprint] of ordered)
    yield ackRow(state, now, fingerprint) ?? suspendedAckRow(state, now, fingerprint);
}

/** Whether a person can escalate the alert: it fires, or it is in a dip. */
export function isFiringOrInDip(alert: Alert, now: number): boolean {
  return isFiring(alert, now) || isInDip(alert, Infinity, now);
}

/** Returns the fingerprints of the alerts that match, among the alerts for which `isEligible` holds. */
export function* matchingAlerts(
  state: State,
  now: number,
  matchers: readonly Matcher[],
  isEligible: (alert: Alert, now: number) => boolean,
): Interruptible<readonly string[]> {
  const found: string[] = [];
  for (const [fingerprint, alert] of entries(state.alerts)) {
    if (isEligible(alert, now) && matchesAll(matchers, alert.labels)) found.push(fingerprint);
    yield;
  }
  return found;
}

/**
 * Filters `fingerprints` to the alerts that fire now and began to fire before the log index `before`. Duplicates are
 * removed.
 */
export function* firingAmong(
  state: State,
  now: number,
  fingerprints: readonly string[],
  before = Infinity,
): Interruptible<readonly string[]> {
  const found = new Set<string>();
  for (const fingerprint of fingerprints) {
    const alert = get(state.alerts, fingerprint);
    if (isOccurrenceBefore(alert, before) && isFiring(alert, now)) found.add(fingerprint);
    yield;
  }
  return [...found];
}

function isFiringNow(state: AlertingState, now: number, fingerprint: string): boolean {
  const alert = get(state.alerts, fingerprint);
  return alert !== undefined && isFiring(alert, now);
}

/**
 * Yields the running escalations, ordered by the time of their next step. An escalation without open alerts is left
 * out, although its row stays until the next decision. If a group `key` is given, yields only the escalations of that
 * group, each with its open alerts. If `rows` is given, yields only the escalations of these keys of the table `groups`.
 */
export function* escalationRows(
  at: StateAtTime,
  key?: string,
  rows?: ReadonlySet<string>,
  listsAlerts = key !== undefined,
): Generator<EscalationAnswer | void> {
  const running: (readonly [Group, Escalation, readonly string[]])[] = [];
  let suppressions: Suppressions | undefined;
  for (const [row, group] of entries(at.state.groups)) {
    yield;
    if (rows?.has(row) === false) continue;
    const { escalation } = group;
    if (escalation === undefined || escalation.pause !== undefined) continue;
    // A person has asked for step 1, and the leader has not taken the step yet.
    if (escalation.step === 0 && escalation.isStepRequested === true) continue;
    if (group.text !== (key ?? group.text)) continue;
    suppressions ??= yield* Suppressions.at(at);
    const countMax = listsAlerts ? Infinity : 1;
    const open = yield* openAlerts(at, suppressions, group.route, escalation, countMax);
    if (open.length > 0) running.push([group, escalation, open]);
  }
  const ordered = yield* sortInterruptibly(
    running,
    ([a, x], [b, y]) => x.nextAt - y.nextAt || (a.text < b.text ? -1 : 1),
  );
  for (const [group, { name, nextAt, round, step }, alerts] of ordered) {
    const { labels, text } = group;
    yield {
      group: text,
      groupLabels: labelsObject(labels),
      ...(policyOfGroup(at.state, group)?.urgency === 'low' && { urgency: 'low' }),
      escalation: name,
      round,
      step,
      nextAt: new Date(nextAt).toISOString(),
      ...notifiedAndTried(group),
      ...(listsAlerts && { alerts }),
    };
  }
}

/**
 * Returns the people and receivers that a group's escalation has reached (`notified`), and the ones it has tried
 * without a confirmed delivery (`tried`).
 */
export function notifiedAndTried(group: Group): {
  readonly notified: readonly string[];
  readonly tried?: readonly string[];
} {
  const { reached = [] } = group.escalation ?? {};
  const keys = reached
    .filter((reach) => reach.status !== 'waiting' && !wasNotifiedElsewhere(group, reach))
    .map((each) => each.integration);
  const notified = new Set(keys.filter((key) => hasReached(group, key)).map(receiverOfKey));
  const tried = [...new Set(keys.map(receiverOfKey))].filter((name) => !notified.has(name));
  return { notified: [...notified], ...(tried.length > 0 && { tried }) };
}

/**
 * Returns whether an integration was notified while the escalation belonged to another group. When an edit moves an
 * escalation to a successor's group, the outcomes of earlier steps stay with the former group.
 */
function wasNotifiedElsewhere({ doubts, owed, told }: Group, reach: Reach): boolean {
  const { integration, isOffCall, status } = reach;
  const record = told[integration] ?? owed[integration] ?? doubts?.[integration];
  return record === undefined && status === 'notified' && isOffCall !== true;
}

function* openAlerts(
  { now, state }: StateAtTime,
  suppressions: Suppressions,
  route: number,
  { alerts, index }: Escalation,
  countMax: number,
): Interruptible<readonly string[]> {
  const open: string[] = [];
  for (const fingerprint of alerts) {
    yield;
    const alert = get(state.alerts, fingerprint);
    if (!isOccurrenceBefore(alert, index) || !isFiring(alert, now)) continue;
    if (ackInForce(state, now, fingerprint) !== undefined) continue;
    yield* suppressions.lookInto(alert.labels);
    if (suppressions.inRoute(fingerprint, alert.labels, route).length > 0) continue;
    if (open.push(fingerprint) === countMax) break;
  }
  return open;
}
