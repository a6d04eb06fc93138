/**
 * Explains why an alert was notified or not: for each selected alert its state, what mutes it, its
 * groups with their last decision, and every notification about it.
 *
 * Promise: a pure function of one state; each reason has the log index of its decision, so that
 * `tocsin replay` finds it. Removed data is reported as unknown, never denied.
 */

import { integrationKey, type Condition } from '../../commands/config.ts';
import { causesByField } from '../../commands/causes.ts';
import { matchesAll } from '../../projections/match/matching.ts';
import { repeatsAt } from '../../projections/decide.ts';
import {
  configOf,
  integrationsOf,
  routeOfGroup,
  routingOf,
} from '../../projections/match/routing.ts';
import { fingerprint as fingerprintOf, labelsFrom, type Labels } from '../../commands/labels.ts';
import type { Alert, Group, Notification, State } from '../../projections/state.ts';
import { firstOf, type First, type Steps } from '../../projections/store/steps.ts';
import { Suppressions } from '../../projections/suppressors/suppressions.ts';
import type { StateAtTime } from '../../projections/suppressors/suppressor.ts';
import { entries, get } from '../../projections/store/table.ts';
import { valueOf } from '../../projections/series/values.ts';
import {
  alertView,
  isFiring,
  labelsObject,
  pendingAlerts,
  type PendingView,
} from '../../projections/views.ts';
import { waitingText } from '../replay/story/waiting.ts';
import { alertTexts } from '../template/alert-texts.ts';
import type {
  ExplainedAlert,
  ExplainedGroup,
  ExplanationAnswer,
  PendingAlert,
} from '../api/notifications.ts';
import type { AlertSelector } from './alert-selector.ts';
import { retainedHistory } from './retained-history.ts';
import { byDecision, notificationJson } from './notification-rows.ts';
import { timeOrNull } from '../lib/time/time-text.ts';

/** Alerts that one explanation covers; the answer says when there were more. */
const EXPLAINED_ALERTS_MAX = 100;

export type Explanation = Omit<ExplanationAnswer, 'index' | 'term' | 'now'>;

/** Explains in steps, because all alerts and notifications may be selected. */
export function* explain(
  stateAt: StateAtTime,
  selector: AlertSelector,
  dataDirectory: string,
): Steps<Explanation> {
  const { state, now } = stateAt;
  const found = yield* selectedAlerts(state, selector);
  const notifications = yield* notificationsOf(
    state,
    new Set(found.items.map(([fingerprint]) => fingerprint)),
  );
  const pending = yield* selectedPending(state, selector);
  const suppressions = yield* Suppressions.at(stateAt);
  const alerts: ExplainedAlert[] = [];
  for (const [fingerprint, alert] of found.items) {
    yield* suppressions.lookInto(alert.labels);
    const own = notifications.get(fingerprint) ?? [];
    alerts.push(alertJson(stateAt, fingerprint, alert, suppressions, own));
  }
  return {
    alerts,
    pending: pending.items.map(pendingJson),
    truncated: Math.max(found.count, pending.count) > EXPLAINED_ALERTS_MAX,
    memory: retainedHistory(state, selector, {
      now,
      isFound: found.count + pending.count > 0,
      dataDirectory,
    }),
  };
}

type AlertEntry = readonly [fingerprint: string, alert: Alert];

function* selectedAlerts(state: State, selector: AlertSelector): Steps<First<AlertEntry>> {
  if ('fingerprint' in selector) {
    const alert = get(state.alerts, selector.fingerprint);
    const items: readonly AlertEntry[] = alert === undefined ? [] : [[selector.fingerprint, alert]];
    return { items, count: items.length };
  }
  const { matchers } = selector;
  const matching: AlertEntry[] = [];
  for (const entry of entries(state.alerts)) {
    yield;
    if (matchesAll(matchers, entry[1].labels)) matching.push(entry);
  }
  return yield* firstOf(matching, EXPLAINED_ALERTS_MAX, ([a], [b]) => (a < b ? -1 : 1));
}

function* selectedPending(state: State, selector: AlertSelector): Steps<First<PendingView>> {
  const items: PendingView[] = [];
  let count = 0;
  const isSelected = (labels: Labels): boolean =>
    'fingerprint' in selector
      ? fingerprintOf(labels) === selector.fingerprint
      : matchesAll(selector.matchers, labels);
  // An open alert of the web interface is asked for every few seconds; it has no waiting breach.
  if ('fingerprint' in selector && get(state.alerts, selector.fingerprint)?.resolved === false) {
    return { items, count };
  }
  for (const view of pendingAlerts(state)) {
    yield;
    if (!isSelected(labelsFrom(Object.entries(view.labels)))) continue;
    count++;
    if (items.length < EXPLAINED_ALERTS_MAX) items.push(view);
  }
  return { items, count };
}

type NotificationEntry = readonly [id: string, row: Notification];

/** Notifications by the fingerprints that they name, the oldest decision first. */
function* notificationsOf(
  state: State,
  fingerprints: ReadonlySet<string>,
): Steps<ReadonlyMap<string, readonly NotificationEntry[]>> {
  const found = new Map<string, NotificationEntry[]>();
  for (const entry of entries(state.notifications)) {
    yield;
    for (const fingerprint of new Set([...entry[1].firing, ...entry[1].resolved])) {
      if (!fingerprints.has(fingerprint)) continue;
      const own = found.get(fingerprint);
      if (own === undefined) found.set(fingerprint, [entry]);
      else own.push(entry);
    }
  }
  for (const own of found.values()) own.sort(([a], [b]) => byDecision(a, b));
  return found;
}

function alertJson(
  { state, now }: StateAtTime,
  fingerprint: string,
  alert: Alert,
  suppressions: Suppressions,
  notifications: readonly NotificationEntry[],
): ExplainedAlert {
  const view = alertView(state, fingerprint, alert, suppressions);
  const { inhibitedBy, mutedBy, silencedBy } = causesByField(view.causes);
  return {
    fingerprint,
    labels: view.labels,
    annotations: alertTexts(view.texts),
    state: isFiring(alert, now) ? 'firing' : 'resolved',
    startsAt: timeOrNull(alert.startsAt),
    endsAt: timeOrNull(alert.endsAt),
    updatedAt: timeOrNull(alert.updatedAt),
    clockOffsetMs: alert.offsetMs ?? 0,
    origin: originOf(state, alert),
    silencedBy,
    inhibitedBy,
    inhibitors: inhibitedBy.map((key) => ({
      fingerprint: key,
      labels: labelsObject(get(state.alerts, key)?.labels ?? []),
    })),
    mutedBy,
    groups: alert.groups.flatMap((key) => {
      const group = get(state.groups, key);
      if (group === undefined) return [];
      const causes = causesByField(suppressions.inRoute(fingerprint, alert.labels, group.route));
      return [groupJson(state, fingerprint, group, causes.mutedBy)];
    }),
    notifications: notifications.map(([id, row]) => notificationJson(id, row)),
  };
}

/** Its check and its newest reading in breach, or null when it was pushed. */
function originOf(state: State, alert: Alert): ExplainedAlert['origin'] {
  const { origin, labels } = alert;
  if (origin === null) return null;
  const series = labelsObject(labels)['series'] ?? String(origin.series);
  const checks = state.config?.command.config.checks ?? [];
  const condition = checks.find(({ name }) => name === origin.check)?.condition;
  const limits = condition === undefined ? null : limitsOf(condition);
  return { check: origin.check, series, value: valueOf(state, alert) ?? origin.value, limits };
}

/** Only the ones that this kind of condition uses. */
function limitsOf(condition: Condition): NonNullable<ExplainedAlert['origin']>['limits'] {
  const { kind, low, high, recoverLow, recoverHigh } = condition;
  const hasLow = kind === 'below' || kind === 'outside';
  const hasHigh = kind === 'above' || kind === 'outside';
  return {
    low: hasLow ? low : null,
    high: hasHigh ? high : null,
    recoverLow: hasLow ? recoverLow : null,
    recoverHigh: hasHigh ? recoverHigh : null,
  };
}

function groupJson(
  state: State,
  fingerprint: string,
  group: Group,
  mutedBy: readonly string[],
): ExplainedGroup {
  const node = routeOfGroup(state, group);
  const integrations = integrationsOf(routingOf(configOf(state).command.config), group.receiver);
  return {
    group: group.text,
    receiver: group.receiver,
    route: group.route,
    routeMatchers: node.key,
    labels: labelsObject(group.labels),
    integrations: integrations.map((each) => integrationKey(group.receiver, each)),
    mutedBy,
    since: timeOrNull(group.createdAt),
    nextFlush: timeOrNull(group.nextFlush),
    last: lastJson(fingerprint, group),
    told: Object.entries(group.told).map(([integration, told]) => ({
      integration,
      at: timeOrNull(told.at),
      repeatsAt: timeOrNull(repeatsAt(state, node, told.at)),
      notification: told.notification === '' ? null : told.notification,
      asFiring: told.firing.includes(fingerprint),
      asResolved: told.resolved.includes(fingerprint),
    })),
    owed: Object.entries(group.owed).map(([integration, notification]) => ({
      integration,
      notification,
    })),
  };
}

/** The last decision about the group, and what muted this alert in it. */
function lastJson(fingerprint: string, { last }: Group): ExplainedGroup['last'] {
  if (last === null) return null;
  return {
    index: last.index,
    at: timeOrNull(last.at),
    mutedBy: last.muted.find((each) => each.fingerprint === fingerprint)?.by ?? [],
    verdicts: last.verdicts,
  };
}

function pendingJson(view: PendingView): PendingAlert {
  const { check, deferredBy: limit, firesAt, labels, series, since, value } = view;
  const times = { since: timeOrNull(since), firesAt: timeOrNull(firesAt) };
  const fingerprint = fingerprintOf(labelsFrom(Object.entries(labels)));
  const about = { fingerprint, text: waitingText(times.firesAt, limit), check, series, labels };
  return limit === null
    ? { ...about, state: 'pending', value, ...times }
    : { ...about, state: 'deferred', value, ...times, limit };
}
