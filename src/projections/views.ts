/**
 * Views of the state for APIs and pages: alerts with their status, due notifications, in the
 * expected order.
 *
 * Promise: pure. The texts of alerts are templates; `io/template` renders them when they are shown or
 * sent.
 */

import { senderOf } from '../commands/senders.ts';
import type { Cause } from '../commands/causes.ts';
import type { Check } from '../commands/config.ts';
import { labelPairs, labelValue, type Labels } from '../commands/labels.ts';
import { waitingTracks } from './census/waiting.ts';
import { pendingLevels } from './conditions/views.ts';
import { heartbeatsOf } from './heartbeats/definitions.ts';
import { waitingSets } from './prometheus/views.ts';
import { checksOf } from './match/checks.ts';
import { logTimeOf } from './client-time.ts';
import { limitReached } from './series/deferrals.ts';
import { firesAt } from './series/gaps.ts';
import { rowAt, rowsOf } from './store/pages.ts';
import type { Alert, Member, Notification, State } from './state.ts';
import { finished, type Steps } from './store/steps.ts';
import type { Suppressions } from './suppressors/suppressions.ts';
import { entries, existing, get } from './store/table.ts';
import type { Origin } from './tables/alerts.ts';
import { isDeferred, type Breach } from './tables/series.ts';
import type { AlertLimit } from './transitions.ts';
import { valueOf, valueOfBreach } from './series/values.ts';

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

export interface WaitingBreach {
  readonly check: Check;
  readonly series: string;
  readonly breach: Breach;
  /** The newest reading; `breach` has the first. */
  readonly value: number;
}

/** Breaches whose alerts wait for the end of `for` or for capacity, in the order of series ids. */
export function* waitingBreaches(state: State): Generator<WaitingBreach> {
  const checks = checksOf(state.config, state.facts);
  // oxlint-disable-next-line walks/in-steps -- the caller pauses, and most breaches are shown
  for (const [id, breaches] of rowsOf(state.breaches)) {
    for (const breach of breaches) {
      const check = checks.byId.get(breach.checkId)?.check;
      if (check === undefined || breach.firesAt === 0) continue;
      const series = rowAt(state.series, id);
      if (series === undefined) throw new Error(`series ${id} is in breach and has no name`);
      yield { check, series, breach, value: valueOfBreach(state, breach, rowAt(state.values, id)) };
    }
  }
}

/** The pending and the deferred alerts of every kind, for the API and the status page. Undefined is a pause. */
export function* pendingAlerts(state: State): Generator<PendingView | undefined> {
  const limit = limitReached(state);
  for (const { breach, check, series, value } of waitingBreaches(state)) {
    const labels = { ...labelsObject(check.labels), series };
    const { since } = breach;
    const waits = isDeferred(breach)
      ? { firesAt: 0, deferredBy: limit }
      : { firesAt: firesAt(state.facts, breach), deferredBy: null };
    yield { check: check.name, series, labels, since, value, ...waits };
  }
  yield* waitingLevels(state, limit);
  yield* waitingRules(state, limit);
  for (const [check, { down, since }] of entries(state.heartbeats)) {
    if (down?.isDeferred !== true) continue;
    const labels = labelsObject(heartbeatsOf(state).get(check)?.labels ?? []);
    const waits = { since: since.at, firesAt: 0, deferredBy: limit };
    yield { kind: 'heartbeat', check, series: '', labels, value: 1, ...waits };
  }
}

function* waitingLevels(
  state: State,
  limit: AlertLimit | null,
): Generator<PendingView | undefined> {
  const tracks = yield* waitingTracks(state);
  for (const each of pendingLevels({ ...state, tracks })) {
    yield (
      each && {
        kind: 'expression',
        check: each.check,
        series: labelValue(each.labels, 'series'),
        labels: labelsObject(each.labels),
        since: each.alert.since,
        firesAt: each.firesAt ?? 0,
        isOpenEnded: each.alert.phase === 'pending' && each.firesAt === null,
        deferredBy: each.alert.phase === 'deferred' ? limit : null,
        value: each.alert.value,
      }
    );
  }
}

function* waitingRules(state: State, limit: AlertLimit | null): Generator<PendingView | undefined> {
  for (const each of waitingSets(state)) {
    yield (
      each && {
        kind: 'rule',
        check: each.rule.name,
        series: '',
        labels: labelsObject(each.labels),
        since: each.since,
        firesAt: each.isDeferred ? 0 : each.firesAt,
        deferredBy: each.isDeferred ? limit : null,
        value: each.value ?? 0,
      }
    );
  }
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
  return views.sort((a, b) => byText(a.name, b.name) || byText(a.node, b.node));
}

/** Whether a node was removed from the cluster. */
export function isRemoved(state: State, node: string): boolean {
  return get(state.members, node)?.removed === true;
}

function byText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Labels as an object that has no prototype, so that a label may have any name. */
export function labelsObject(labels: Labels): Readonly<Record<string, string>> {
  // A third of the size of `Object.create(null)`, which is a hash table.
  const object = Object.setPrototypeOf({}, null) as Record<string, string>;
  for (const [name, value] of labelPairs(labels)) object[name] = value;
  return object;
}
