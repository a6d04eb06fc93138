/**
 * Read-only views of the state for the API and the web interface: alerts with their status, pending alerts, running
 * attempts and members.
 *
 * All functions are pure. The annotations of checks are returned as templates; `io/base/template` renders them when
 * they are shown or sent.
 */

import { senderOf } from '#commands/input/senders.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import type { Cause } from '#commands/notifications/causes.ts';
import type { Suppressions } from '#decisions/suppressors/suppressions.ts';
import { limitReached } from '#fold/alerting/alerts/deferrals.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import type { Alert, AlertingState, Notification, State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { entries, existing } from '#state/store/table.ts';
import type { Origin } from '#state/tables/alerts.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { AlertLimit } from '#state/transitions.ts';
import { waitingAlertsInterruptibly } from './sources/registry.ts';
import type { WaitingAlert } from './sources/source.ts';

/** The inputs for rendering the annotations of an alert. */
export interface AlertTexts {
  readonly annotations: Labels;
  readonly labels: Labels;
  /** The reading of the check. Null for a pushed alert, whose annotations are not templates. */
  readonly value: number | null;
}

export interface AlertView {
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly texts: AlertTexts;
  readonly generatorUrl: string;
  readonly startsAt: number;
  /** When the alert ended or will expire; 0 if that is not known. */
  readonly endsAt: number;
  readonly updatedAt: number;
  readonly receivers: readonly string[];
  /** The causes that mute the alert. Empty unless the alert is muted in all of its groups. */
  readonly causes: readonly Cause[];
}

/**
 * Returns the view of an alert. `suppressions` must be computed from the same state, for the time at which the alert is
 * shown.
 */
export function alertView(
  state: State,
  fingerprint: string,
  alert: Alert,
  suppressions: Suppressions,
): AlertView {
  const groups = alert.groups.map((key) => existing(state.groups, key));
  return {
    fingerprint,
    labels: labelsObject(alert.labels),
    texts: textsOf(state, alert),
    generatorUrl: alert.generatorUrl,
    startsAt: alert.startsAt,
    endsAt: alert.endsAt,
    updatedAt: alert.updatedAt,
    receivers: [...new Set(groups.map((group) => group.receiver))].sort(),
    causes: causesOf(state, fingerprint, alert, suppressions),
  };
}

/** Returns the causes that mute an alert. The list is empty unless the alert is muted in all of its groups. */
export function causesOf(
  state: AlertingState,
  fingerprint: string,
  { groups, labels }: Alert,
  suppressions: Suppressions,
): readonly Cause[] {
  const routes = groups.map((key) => existing(state.groups, key).route);
  return suppressions.inAllOf(fingerprint, labels, routes);
}

export function textsOf(state: State, alert: Alert): AlertTexts {
  return { annotations: alert.annotations, labels: alert.labels, value: valueOf(state, alert) };
}

/** Whether the alert is firing at log time `now`. */
export function isFiring(alert: Alert, now: number): boolean {
  if (alert.resolved) return false;
  if (alert.endsAt === 0 || logTimeOf(alert.endsAt, alert) > now) return true;
  // The alert's `endsAt` has passed. A forwarded alert still counts as firing, because the fold may hold it instead of
  // letting it expire.
  return senderOf(alert.generatorUrl) !== null;
}

export interface PendingView {
  /** The kind of the alert's source. Absent for a plain check. */
  readonly kind?: NonNullable<Origin['kind']>;
  /** The name of the check, heartbeat or Prometheus rule. */
  readonly check: string;
  /** The name of the series; empty if the alert is not about a single series. */
  readonly series: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly since: number;
  /** When the alert will fire; 0 if it is deferred, or if `isOpenEnded` is set. */
  readonly firesAt: number;
  /** True if the time of firing depends on further readings, as with `for: N of M`. */
  readonly isOpenEnded?: boolean;
  /** The limit that keeps the alert from firing; null while `for` has not elapsed. */
  readonly deferredBy: AlertLimit | null;
  readonly value: number;
}

/**
 * Yields the pending and deferred alerts of all sources, for the API and the status page. It yields undefined where the
 * caller may yield to the event loop.
 */
export function* pendingAlerts(state: State): Generator<PendingView | undefined> {
  const limit = limitReached(state);
  for (const alert of waitingAlertsInterruptibly(state)) yield alert && pendingView(alert, limit);
}

function pendingView(alert: WaitingAlert, limit: AlertLimit | null): PendingView {
  const { check, deferredAt, firesAt, kind, labels, newestValue: value, since, waitsFor } = alert;
  const isOfCheck = kind === 'plain' || kind === 'expression';
  return {
    ...(kind !== 'plain' && { kind }),
    check,
    series: isOfCheck ? labelValue(labels, 'series') : '',
    labels: labelsObject(labels),
    since,
    firesAt: firesAt ?? 0,
    ...(waitsFor === 'readings' && { isOpenEnded: true }),
    deferredBy: deferredAt === null ? null : limit,
    value,
  };
}

export interface OpenAttempt {
  readonly id: string;
  readonly notification: Notification;
}

/** Returns the attempts that have started and have no outcome yet. A bundle stands for the notifications that it carries. */
export function* openAttemptsInterruptibly(state: State): Interruptible<readonly OpenAttempt[]> {
  const open: OpenAttempt[] = [];
  for (const [id, notification] of entries(state.notifications)) {
    if (notification.status === 'trying' && notification.bundle === undefined)
      open.push({ id, notification });
    yield;
  }
  return open;
}

/** Like {@link openAttemptsInterruptibly}, but runs to completion without yielding. Used by tools and tests. */
export function openAttempts(state: State): readonly OpenAttempt[] {
  return runToCompletion(openAttemptsInterruptibly(state));
}

/** Converts labels to an object. It has no prototype, so that a label can have any name, even `__proto__`. */
export function labelsObject(labels: Labels): Readonly<Record<string, string>> {
  // This takes a third of the memory of `Object.create(null)`, which creates a hash table.
  const object = Object.setPrototypeOf({}, null) as Record<string, string>;
  for (const [name, value] of labelPairs(labels)) object[name] = value;
  return object;
}
