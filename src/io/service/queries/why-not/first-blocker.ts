/**
 * Finds the first stage of the pipeline that keeps an alert from a receiver, in one state.
 *
 * The functions are pure, and need only a few look-ups for each alert, however large the state is.
 */

import { integrationKey } from '#commands/config/config.ts';
import { fingerprint, labelPairs, labelValue, sameLabels, type Labels } from '#commands/labels.ts';
import { limitReached } from '#fold/alerting/alerts/deferrals.ts';
import { isUnconfirmedAlert } from '#fold/alerting/notifications/followed.ts';
import { isQuiet } from '#fold/alerting/on-call/urgency.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import type { Alert, AlertingState, Group, NotifiedAlert } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { namesakesOf } from '#views/conditions/check-of-alert.ts';
import { waitingAlertOf } from '#views/sources/registry.ts';
import type { StateView } from '#views/sources/source.ts';
import { alertsText, receiverOf } from '../wording/names.ts';
import {
  BLOCKING_REASONS,
  deliveryBlocker,
  unconfirmedBlocker,
  mutedBlocker,
  type Blocker,
  type Failures,
} from './blocker.ts';
import { replacementOf } from './replacement.ts';
import { reachedOf, unnamedBlocker, unreachedBlocker, yieldedBlocker } from './unreached.ts';

/** Describes the notification that was expected and is missing. */
export interface WhyNotQuery {
  readonly alerts: readonly QueriedAlert[];
  /** The expected receiver; null means any receiver of the alert. */
  readonly receiver: string | null;
  /** The expected integration; null means all integrations of the receiver. */
  readonly integration: string | null;
}

type QueriedAlert = Pick<NotifiedAlert, 'fingerprint' | 'labels' | 'resolved'>;

/**
 * What the caller knows in addition to the state. The state keeps only the last decision and the current notification
 * of each group.
 */
export interface Evidence {
  /**
   * The causes that mute the alert in the group now, such as `silence:ID`. The default is the causes at the last
   * decision.
   */
  readonly causes?: readonly string[];
  /**
   * Returns all failed attempts at an integration since the alert fired, including attempts of notifications that were
   * later replaced.
   */
  readonly failuresOf?: (integration: string) => Failures | undefined;
}

export interface BlockedAlert {
  readonly labels: Labels;
  readonly blocker: Blocker;
}

/** Only this many alerts of a query are examined, because one blocked alert is enough for an answer. */
const ALERTS_MAX = 16;

/**
 * Returns the blocker of the first queried alert that is in a group. If none is in a group, returns the blocker of the
 * first queried alert.
 */
export function firstBlocker(view: StateView, query: WhyNotQuery): BlockedAlert {
  const alerts = query.alerts.slice(0, ALERTS_MAX);
  for (const queried of alerts) {
    const alert = get(view.state.alerts, queried.fingerprint);
    // Compare with `queried.resolved`, because the missing notification may be about a resolution.
    if (alert?.resolved !== queried.resolved || alert.groups.length === 0) continue;
    if (alert.replacedBy !== undefined) continue;
    return { labels: queried.labels, blocker: routeBlocker(view.state, alert, queried, query) };
  }
  const [first] = alerts;
  return first === undefined
    ? { labels: [], blocker: { kind: 'withheld', reason: 'nothing to notify of' } }
    : { labels: first.labels, blocker: checkBlocker(view, first) };
}

/** Returns the blocker for an alert that should fire and does not, or that should have resolved and has not. */
function checkBlocker(view: StateView, { fingerprint: key, labels }: QueriedAlert): Blocker {
  const { state } = view;
  const alert = get(state.alerts, key);
  if (alert?.resolved === false) return { kind: 'still firing' };
  const namesakes = namesakesOf(state.config?.command.config, labels);
  if (!namesakes.some((each) => sameLabels(each.labels, labels))) {
    // No check of this name has the queried labels. Report the highest level that fires instead.
    for (const each of namesakes.toSorted((a, b) => b.level - a.level)) {
      const other = get(state.alerts, fingerprint(each.labels));
      if (other?.resolved === false) return otherLabels(state, other, labels);
    }
  }
  const { hasRisen, replacedBy } = replacementOf(state, alert);
  if (replacedBy !== undefined)
    return {
      kind: 'replaced',
      successors: alertsText(replacedBy, state),
      ...(hasRisen && { hasRisen }),
    };
  const waiting = waitingAlertOf(view, labels);
  if (waiting !== undefined) {
    const { deferredAt, firesAt, waitsFor } = waiting;
    if (deferredAt !== null) return { kind: 'deferred', limit: limitReached(state) };
    return { kind: 'pending', firesAt, ...(waitsFor === undefined ? {} : { waitsFor }) };
  }
  return alert === undefined ? { kind: 'not firing' } : { kind: 'resolved', at: alert.endsAt };
}

function otherLabels(state: AlertingState, other: Alert, queried: Labels): Blocker {
  const labels = [...labelPairs(other.labels)]
    .filter(([name, value]) => labelValue(queried, name) !== value)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return { kind: 'other labels', labels, receivers: receiversOf(groupsOf(state, other)) };
}

function routeBlocker(
  state: AlertingState,
  alert: Alert,
  queried: QueriedAlert,
  query: WhyNotQuery,
): Blocker {
  const groups = groupsOf(state, alert);
  const group = groups.find(({ receiver }) => receiver === (query.receiver ?? receiver));
  if (group === undefined) {
    const [further] = groups.flatMap(
      (each) => escalationBlocker(state, each, queried, query) ?? [],
    );
    const [unnamed] = groups.flatMap((each) => personBlocker(state, each, query.receiver) ?? []);
    const receivers = receiversOf(groups);
    const yielded =
      query.receiver === null
        ? null
        : yieldedBlocker(configOf(state).command.config, alert, receivers, query.receiver);
    return further ?? yielded ?? unnamed ?? { kind: 'no route', receivers };
  }
  return groupBlocker(state, group, queried, query.integration);
}

function personBlocker(state: AlertingState, group: Group, name: string | null): Blocker | null {
  const config = state.config?.command.config;
  if (config === undefined || name === null) return null;
  return unnamedBlocker(
    config,
    routeOfGroup(state, group).route,
    name,
    reachedOf(group.escalation),
  );
}

/**
 * Returns the blocker for a person or a fallback receiver. Returns null if no escalation or fallback of this group
 * notifies them.
 */
function escalationBlocker(
  state: AlertingState,
  group: Group,
  queried: QueriedAlert,
  query: WhyNotQuery,
): Blocker | null {
  const config = state.config?.command.config;
  const { receiver: name } = query;
  if (config === undefined || name === null) return null;
  const keys = integrationsOf(routingOf(config), name).map((each) => integrationKey(name, each));
  const integration = query.integration ?? keys[0] ?? name;
  const { escalation } = group;
  const course = {
    // A paused escalation counts as not started: the next decision resumes it, or starts a new escalation.
    last: escalation?.pause === undefined ? (escalation ?? null) : null,
    integrations: escalation?.reached ?? [],
    reached: reachedOf(escalation),
    ack: get(state.acks, queried.fingerprint),
    hasResolved: queried.resolved,
    reassigned: get(state.alerts, queried.fingerprint)?.reassigned,
  };
  const asked = keys.length > 1 ? (query.integration ?? name) : name;
  const unreached = unreachedBlocker(
    config,
    routeOfGroup(state, group).route,
    { asked, name },
    course,
  );
  const own = groupBlocker(state, group, queried, integration);
  if (unreached === null)
    return (group.told[integration] ?? group.owed[integration]) === undefined ? null : own;
  const isStopped = (course.ack ?? course.reassigned ?? escalation) !== undefined;
  if (own.kind !== 'group wait' && !(own.kind === 'notified' && isStopped)) return own;
  if (queried.resolved && group.told[integration] !== undefined) return own;
  if (unreached.kind !== 'group wait') return unreached;
  const reason = 'nobody is on call';
  return group.last?.verdicts.some((each) => each.reason === reason) === true
    ? { kind: 'withheld', reason }
    : own;
}

/**
 * Returns why a group has not notified an integration of an alert. If `integration` is null, the answer is about the
 * first integration of the group's receiver that was not notified. `explain`, the API and the web interface all show
 * this answer.
 */
export function groupBlocker(
  state: AlertingState,
  group: Group,
  queried: Omit<QueriedAlert, 'labels'>,
  integration: string | null,
  evidence: Evidence = {},
): Blocker {
  const { last, receiver } = group;
  const recorded = last?.muted.find((each) => each.fingerprint === queried.fingerprint)?.by;
  const causes = evidence.causes ?? recorded ?? [];
  if (causes.length > 0) return mutedBlocker(causes, state);
  const own = ownIntegrations(state, group);
  const isOfReceiver = integration === null || receiverOf(integration) === receiver;
  if (own.length === 0 && isOfReceiver) {
    if (group.pageTo === undefined) return { kind: 'no integrations', receiver };
    const reason = 'nobody is on call';
    if (last?.verdicts.some((each) => each.reason === reason)) return { kind: 'withheld', reason };
    return { kind: 'group wait', decidesAt: group.nextFlush };
  }
  const keys = integration === null ? own : [integration];
  const blockers = keys.map((key) => {
    const blocker = integrationBlocker(state, group, queried, key);
    const isUndelivered = ['failed', 'queued', 'group wait'].includes(blocker.kind);
    return (isUndelivered ? evidence.failuresOf?.(key) : undefined) ?? blocker;
  });
  return blockers.reduce((first, next) =>
    first.kind === 'notified' && next.kind !== 'notified' ? next : first,
  );
}

/**
 * Returns the keys of the integrations of a group's receiver. A page by hand has no receiver, so the integrations that
 * its escalation has tried are returned instead.
 */
function ownIntegrations(state: AlertingState, group: Group): readonly string[] {
  const { escalation, owed, pageTo, receiver, told } = group;
  if (pageTo === undefined) {
    const integrations = integrationsOf(routingOf(configOf(state).command.config), receiver);
    return integrations.map((each) => integrationKey(receiver, each));
  }
  const tried = (escalation?.reached ?? []).filter(({ status }) => status !== 'waiting');
  return [
    ...new Set([...Object.keys({ ...told, ...owed }), ...tried.map((each) => each.integration)]),
  ];
}

function integrationBlocker(
  state: AlertingState,
  { held, last, nextFlush: decidesAt, owed, told }: Group,
  { fingerprint: key, resolved }: Omit<QueriedAlert, 'labels'>,
  integration: string,
): Blocker {
  const reason = last?.verdicts.find((each) => each.integration === integration)?.reason;
  const isAcknowledged =
    !resolved && reason === 'every alert is acknowledged' && get(state.acks, key) !== undefined;
  const notified = told[integration];
  if (notified?.[resolved ? 'resolved' : 'firing'].includes(key) === true) {
    if (isUnconfirmedAlert(notified, key)) return unconfirmedBlocker(state, notified);
    const isStale = !resolved && reason === 'every alert is stale or acknowledged';
    const detail = isAcknowledged || isStale ? { detail: `and is not repeated: ${reason}` } : {};
    const row = get(state.notifications, notified.notification);
    const quiet = row !== undefined && isQuiet(row) ? { isQuiet: true } : {};
    return { kind: 'notified', at: notified.at, ...detail, ...quiet };
  }
  if (isAcknowledged) return { kind: 'withheld', reason };
  const digest = held?.[integration] === undefined ? undefined : get(state.digests, integration);
  const id = owed[integration] ?? digest?.owed ?? undefined;
  const row = id === undefined ? undefined : get(state.notifications, id);
  if (row !== undefined) return deliveryBlocker(row);
  if (digest !== undefined)
    return { kind: 'withheld', reason: 'held for the digest', decidesAt: digest.endsAt };
  // These reasons are about the alerts that the group had at its last tick, and may not apply to this alert.
  const isCurrent =
    reason !== undefined &&
    reason !== 'resolved before anyone was told' &&
    reason !== 'every alert is stale or acknowledged' &&
    reason !== 'every alert is acknowledged';
  return isCurrent && reason !== 'held for the digest' && BLOCKING_REASONS.has(reason)
    ? { kind: 'withheld', reason, decidesAt }
    : { kind: 'group wait', decidesAt };
}

function groupsOf(state: AlertingState, alert: Alert): readonly Group[] {
  return alert.groups.flatMap((key) => get(state.groups, key) ?? []);
}

function receiversOf(groups: readonly Group[]): readonly string[] {
  return [...new Set(groups.map(({ receiver }) => receiver))].sort();
}
