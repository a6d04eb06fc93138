/**
 * Views of the state for APIs and pages: alerts with their status, due notifications, in the
 * expected order.
 *
 * Promise: pure. The texts of alerts are templates; `io/template` renders them when they are shown or
 * sent.
 */

import { senderOf } from '../commands/senders.ts';
import type { Cause } from '../commands/causes.ts';
import { labelPairs, labelValue, type Labels } from '../commands/labels.ts';
import { compareStrings } from './store/compare-strings.ts';
import { logTimeOf } from './time/client-time.ts';
import { limitReached } from './alerts/deferrals.ts';
import { waitingAlertsInSteps } from './sources/registry.ts';
import type { WaitingAlert } from './sources/source.ts';
import type { Alert, Member, Notification, State } from './state.ts';
import { finished, type Steps } from './store/steps.ts';
import type { Suppressions } from './suppressors/suppressions.ts';
import { entries, existing, get } from './store/table.ts';
import type { Origin } from './tables/alerts.ts';
import type { AlertLimit } from './transitions.ts';
import { valueOf } from './series/values.ts';

/** What the annotations of an alert are rendered from. */
export interface AlertTexts {
  readonly annotations: Labels;
  readonly labels: Labels;
  /** The reading of a check; null for a pushed alert, whose texts are not templates. */
  readonly value: number | null;
}

export interface AlertView {
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly texts: AlertTexts;
  readonly generatorUrl: string;
  readonly startsAt: number;
  /** 0 when the end is not known. */
  readonly endsAt: number;
  readonly updatedAt: number;
  readonly receivers: readonly string[];
  /** Why it is muted in every group that it is in; none if it is not. */
  readonly causes: readonly Cause[];
}

/** `suppressions` are those of the same state, at the time for which the alert is shown. */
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

/** Why an alert is muted in every group that it is in; none if it is not. */
export function causesOf(
  state: State,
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

/** Whether it fires at a log time. */
export function isFiring(alert: Alert, now: number): boolean {
  if (alert.resolved) return false;
  if (alert.endsAt === 0 || logTimeOf(alert.endsAt, alert) > now) return true;
  // Only the fold knows whether a forwarded alert expires or is held.
  return senderOf(alert.generatorUrl) !== null;
}

export interface PendingView {
  /** Absent for a plain check. */
  readonly kind?: NonNullable<Origin['kind']>;
  /** The name of its check, heartbeat or rule. */
  readonly check: string;
  /** Empty if it is not about one series. */
  readonly series: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly since: number;
  /** 0 while its alert is deferred, or if it is open-ended. */
  readonly firesAt: number;
  /** Whether further readings decide when it fires, as under `for: N of M`. */
  readonly isOpenEnded?: boolean;
  /** The limit that defers its alert; null while `for` has not elapsed. */
  readonly deferredBy: AlertLimit | null;
  readonly value: number;
}

/** The pending and the deferred alerts of every kind, for the API and the status page. Undefined is a pause. */
export function* pendingAlerts(state: State): Generator<PendingView | undefined> {
  const limit = limitReached(state);
  for (const alert of waitingAlertsInSteps(state)) yield alert && pendingView(alert, limit);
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

/** Attempts that have started and have no outcome. */
export function* openAttemptsInSteps(state: State): Steps<readonly OpenAttempt[]> {
  const open: OpenAttempt[] = [];
  for (const [id, notification] of entries(state.notifications)) {
    if (notification.status === 'trying') open.push({ id, notification });
    yield;
  }
  return open;
}

/** The same at once, for tools and tests. */
export function openAttempts(state: State): readonly OpenAttempt[] {
  return finished(openAttemptsInSteps(state));
}

export interface MemberView extends Member {
  /** The node id. */
  readonly node: string;
}

/** The members of the cluster, by name and then by node id; without those that were removed. */
export function membersOf(state: State): readonly MemberView[] {
  const views: MemberView[] = [];
  for (const [node, member] of entries(state.members)) {
    if (!member.removed) views.push({ node, ...member });
  }
  return views.sort((a, b) => compareStrings(a.name, b.name) || compareStrings(a.node, b.node));
}

/** Whether a node was removed from the cluster. */
export function isRemoved(state: State, node: string): boolean {
  return get(state.members, node)?.removed === true;
}

/** Labels as an object that has no prototype, so that a label may have any name. */
export function labelsObject(labels: Labels): Readonly<Record<string, string>> {
  // A third of the size of `Object.create(null)`, which is a hash table.
  const object = Object.setPrototypeOf({}, null) as Record<string, string>;
  for (const [name, value] of labelPairs(labels)) object[name] = value;
  return object;
}
