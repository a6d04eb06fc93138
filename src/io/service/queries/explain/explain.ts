/**
 * Explains why an alert was notified or not. For each selected alert it shows the state, what mutes the alert, its
 * groups with their last decision, and every notification about it.
 *
 * The answer depends on one state only. Each reason includes the log index of its decision, so that `tocsin replay` can
 * find it. If data was removed from the state, the answer says that it is unknown, and never that nothing happened.
 */

import { numberText } from '#base/lib/text/evaluation-text.ts';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { integrationKey } from '#commands/config/config.ts';
import { fingerprint as fingerprintOf, type Labels } from '#commands/labels.ts';
import { causesByField, causeText } from '#commands/notifications/causes.ts';
import { statementOf } from '#commands/on-call/acks.ts';
import { repeatsAt } from '#decisions/decide.ts';
import { isAlertStale } from '#decisions/stale-rule-alerts.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { hasReached, isUnconfirmedAlert } from '#fold/alerting/notifications/followed.ts';
import { recordedKeys } from '#fold/alerting/on-call/announced.ts';
import { receiverOfKey } from '#fold/alerting/on-call/directory.ts';
import { hasRule } from '#state/fold-rules.ts';
import { isShortOfRecover } from '#state/match/checks.ts';
import { matchesAll } from '#state/match/matching.ts';
import { configOf, integrationsOf, routeOfGroup, routingOf } from '#state/match/routing.ts';
import type { Alert, Group, Notification, State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { firstOf, type First, type Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import { NoDataFinder } from '#views/census/no-data.ts';
import { alertView, isFiring, labelsObject } from '#views/views.ts';
import type {
  ExplainedAlert,
  ExplainedGroup,
  ExplanationAnswer,
  PendingAlert,
} from '../../api/notifications.ts';
import { firstPending, labelsOfPending } from '../alerts/pending-rows.ts';
import { Evaluator } from '../checks/evaluations.ts';
import { limitsOf } from '../checks/formula-text.ts';
import { recoverText } from '../checks/note-texts.ts';
import { byDecision, notificationJson } from '../notifications/notification-rows.ts';
import { notifiedAndTried } from '../on-call/acks.ts';
import { forwardHoldText } from '../shards/senders.ts';
import {
  blockerText,
  shortBlockerText,
  stageOf,
  type Blocker,
  type Failures,
} from '../why-not/blocker.ts';
import { groupBlocker } from '../why-not/first-blocker.ts';
import { replacementOf } from '../why-not/replacement.ts';
import type { AlertSelector } from './alert-selector.ts';
import { explainedChecks } from './explained-checks.ts';
import { askedSeries, hintOf, seriesLines } from './explained-series.ts';
import { originOf, plainCondition } from './origins.ts';
import { retainedHistory } from './retained-history.ts';

/** The most alerts in one explanation. If more are selected, the answer has `truncated: true`. */
const EXPLAINED_ALERTS_MAX = 100;

function staleText({ alerts }: State, fingerprint: string): string {
  return get(alerts, fingerprint)?.unreportedSince === undefined
    ? 'Its rule has had no result for four intervals, so nothing confirms that the problem goes on.'
    : 'Its source no longer reports it. It expires once somebody acknowledges it, or its policy has had one round.';
}

export type Explanation = Omit<ExplanationAnswer, 'index' | 'term' | 'now'>;

/**
 * Explains the selected alerts. It yields often, because a selector may match all alerts and notifications. `seriesId`
 * looks up the id of a series, which saves a search.
 */
export function* explain(
  stateAt: StateAtTime,
  selector: AlertSelector,
  dataDirectory: string,
  seriesId?: (name: string) => number,
): Interruptible<Explanation> {
  const { state, now } = stateAt;
  const found = yield* selectedAlerts(state, selector);
  const notifications = yield* notificationsOf(
    state,
    new Set(found.items.map(([fingerprint]) => fingerprint)),
  );
  const pending = yield* selectedPending(state, selector);
  const suppressions = yield* Suppressions.at(stateAt);
  const evaluator = new Evaluator(state, now);
  const noData = new NoDataFinder(state, now, seriesId);
  const alerts: ExplainedAlert[] = [];
  for (const [fingerprint, alert] of found.items) {
    yield* suppressions.lookInto(alert.labels);
    const own = notifications.get(fingerprint) ?? [];
    const isEvaluated = alert.origin?.kind === 'expression';
    const evaluation = isEvaluated ? yield* evaluator.ofAlert(alert.labels, seriesId) : null;
    const origin = originOf(stateAt.state, fingerprint, alert, evaluation);
    const held = forwardHoldText(state, alert);
    const missing = yield* noData.of(alert);
    alerts.push({
      ...alertJson(stateAt, fingerprint, alert, suppressions, own),
      origin,
      ...(missing && { noDataSince: timeOrNull(missing.since) }),
      ...(held === undefined ? {} : { held }),
      ...(alert.page !== undefined &&
        !alert.resolved && { page: { to: alert.page.to, author: alert.page.author } }),
      ...(isAlertStale(state, fingerprint, now) ? { stale: staleText(state, fingerprint) } : {}),
    });
  }
  const waiting: PendingAlert[] = [];
  for (const each of pending.items) {
    const isEvaluated = each.kind === 'expression';
    const evaluation = isEvaluated
      ? yield* evaluator.ofAlert(labelsOfPending(each), seriesId)
      : null;
    const condition = plainCondition(state, each.check, labelsOfPending(each));
    const isSustained =
      condition !== null && each.state === 'pending' && isShortOfRecover(condition, each.value);
    waiting.push({
      ...each,
      ...(isSustained && { text: `${each.text}: ${recoverText(numberText(each.value), true)}` }),
      ...(evaluation === null ? {} : { evaluation }),
      ...(condition === null ? {} : { limits: limitsOf(condition) }),
    });
    yield;
  }
  const matchers = 'matchers' in selector ? selector.matchers : [];
  const explained = yield* explainedChecks(state, matchers, now);
  const { checks } = explained;
  const isFound = found.count + pending.count > 0;
  const series = isFound ? null : yield* askedSeries(matchers, state, state);
  const lines = series && (yield* seriesLines(state, series));
  const hint = isFound ? '' : yield* hintOf(state, matchers, explained, lines);
  return {
    alerts,
    pending: waiting,
    ...(checks.length === 0 ? {} : { checks }),
    ...(hint === '' ? {} : { hint }),
    truncated: Math.max(found.count, pending.count) > EXPLAINED_ALERTS_MAX,
    memory: retainedHistory(state, selector, {
      now,
      isFound,
      dataDirectory,
    }),
  };
}

type AlertEntry = readonly [fingerprint: string, alert: Alert];

function* selectedAlerts(state: State, selector: AlertSelector): Interruptible<First<AlertEntry>> {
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
  return yield* firstOf(matching, EXPLAINED_ALERTS_MAX, ([a], [b]) => compareStrings(a, b));
}

function* selectedPending(
  state: State,
  selector: AlertSelector,
): Interruptible<First<PendingAlert>> {
  const isSelected = (labels: Labels): boolean =>
    'fingerprint' in selector
      ? fingerprintOf(labels) === selector.fingerprint
      : matchesAll(selector.matchers, labels);
  // A firing alert cannot also be pending, so skip the search. The web interface sends this query every few seconds for
  // the alert that it shows.
  if ('fingerprint' in selector && get(state.alerts, selector.fingerprint)?.resolved === false) {
    return { items: [], count: 0 };
  }
  return yield* firstPending(state, isSelected, EXPLAINED_ALERTS_MAX);
}

type NotificationEntry = readonly [id: string, row: Notification];

/** Returns the notifications about each of these alerts, oldest decision first. */
function* notificationsOf(
  state: State,
  fingerprints: ReadonlySet<string>,
): Interruptible<ReadonlyMap<string, readonly NotificationEntry[]>> {
  const found = new Map<string, NotificationEntry[]>();
  for (const entry of entries(state.notifications)) {
    yield;
    // Each notification names its bundle.
    if (entry[1].carries !== undefined) continue;
    for (const fingerprint of new Set([...entry[1].firing, ...entry[1].resolved])) {
      if (!fingerprints.has(fingerprint)) continue;
      addToList(found, fingerprint, entry);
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
): Omit<ExplainedAlert, 'origin'> {
  const view = alertView(state, fingerprint, alert, suppressions);
  const { inhibitedBy, mutedBy, silencedBy } = causesByField(view.causes);
  const ack = get(state.acks, fingerprint);
  const firedAt = logTimeOf(alert.startsAt, alert);
  return {
    fingerprint,
    labels: view.labels,
    annotations: alertTexts(view.texts),
    state: isFiring(alert, now) ? 'firing' : 'resolved',
    ...replacementOf(state, alert),
    startsAt: timeOrNull(alert.startsAt),
    endsAt: timeOrNull(alert.endsAt),
    updatedAt: timeOrNull(alert.updatedAt),
    clockOffsetMs: alert.offsetMs ?? 0,
    silencedBy,
    inhibitedBy,
    inhibitors: inhibitedBy.map((key) => ({
      fingerprint: key,
      labels: labelsObject(get(state.alerts, key)?.labels ?? []),
    })),
    mutedBy,
    ...(ack && {
      ack: {
        ...statementOf(ack),
        at: timeOrNull(ack.at),
        expiresAt: timeOrNull(ack.expiresAt),
        ...(ack.isHeld && { held: true }),
      },
    }),
    groups: alert.groups.flatMap((key) => {
      const group = get(state.groups, key);
      if (group === undefined) return [];
      const causes = suppressions.inRoute(fingerprint, alert.labels, group.route);
      const json = groupJson({ state, now }, fingerprint, group, causesByField(causes).mutedBy);
      if (alert.resolved) return [json];
      const blocker = groupBlocker(state, group, { fingerprint, resolved: false }, null, {
        causes: causes.map(causeText),
        failuresOf: (integration) =>
          failuresIn(
            notifications.flatMap(([, row]) =>
              row.group === key &&
              row.integration === integration &&
              row.lastAt >= firedAt &&
              row.firing.includes(fingerprint)
                ? [row]
                : [],
            ),
          ),
      });
      return [{ ...json, blocker: blockerJson(blocker, json) }];
    }),
    notifications: notifications.map(([id, row]) => notificationJson(state, id, row)),
  };
}

/**
 * Adds up the failed attempts since the last delivery. `rows` are notifications that replaced one another, oldest
 * first.
 */
function failuresIn(rows: readonly Notification[]): Failures | undefined {
  let all: Failures | undefined;
  for (const { lastResult, status, tries } of rows) {
    const failed = status === 'trying' ? tries - 1 : tries;
    const kind = status === 'rejected' ? 'refused' : 'failed';
    if (status === 'delivered' || status === 'unconfirmed') all = undefined;
    else if (failed > 0) all = { kind, tries: (all?.tries ?? 0) + failed, lastResult };
  }
  return all;
}

function blockerJson(
  blocker: Blocker,
  { integrations, told }: ExplainedGroup,
): NonNullable<ExplainedGroup['blocker']> {
  const notified = integrations.filter((key) =>
    told.some(
      ({ asFiring, delivery, integration }) =>
        asFiring && delivery === undefined && integration === key,
    ),
  );
  return {
    kind: blocker.kind,
    stage: stageOf(blocker),
    text: blockerText(blocker),
    shortText: shortBlockerText(blocker),
    notified,
  };
}

function groupJson(
  { state, now }: Pick<StateAtTime, 'now' | 'state'>,
  fingerprint: string,
  group: Group,
  mutedBy: readonly string[],
): ExplainedGroup {
  const node = routeOfGroup(state, group);
  const isStale =
    hasRule(state, 'staleAlerts') &&
    group.alerts.length > 0 &&
    group.alerts.every((key) => isAlertStale(state, key, now));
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
      repeatsAt: isStale ? null : timeOrNull(repeatsAt(state, node, told.at)),
      notification: told.notification === '' ? null : told.notification,
      asFiring: told.firing.includes(fingerprint),
      asResolved: told.resolved.includes(fingerprint),
      ...(isUnconfirmedAlert(told, fingerprint) && {
        delivery: told.unconfirmed?.isUndelivered === true ? 'undelivered' : 'unconfirmed',
      }),
    })),
    owed: Object.entries(group.owed).map(([integration, notification]) => ({
      integration,
      notification,
    })),
    ...(node.route.escalation !== undefined && { policy: node.route.escalation }),
    ...recipientsJson(group, now),
  };
}

/** Returns the group's escalation, and the integrations that the group notifies in addition to its route's receiver. */
function recipientsJson(
  group: Group,
  now: number,
): Pick<ExplainedGroup, 'escalation' | 'further' | 'pausedEscalation'> {
  const { escalation } = group;
  const reached = (escalation?.reached ?? []).map(({ isDueForReturn: _isDue, ...reach }) => ({
    ...reach,
    status:
      reach.status === 'notified' && !hasReached(group, reach.integration)
        ? ('tried' as const)
        : reach.status,
    receiver: receiverOfKey(reach.integration),
    dueAt: timeOrNull(reach.dueAt),
  }));
  const keys = new Set([...reached.map(({ integration }) => integration), ...recordedKeys(group)]);
  const further = [...keys].filter((key) => receiverOfKey(key) !== group.receiver);
  const others = further.length === 0 ? {} : { further };
  if (escalation === undefined) return others;
  const { name, nextAt, pause, round, step } = escalation;
  if (pause !== undefined) {
    const { cause, since, until } = pause;
    const times = { since: timeOrNull(since), until: timeOrNull(until) };
    const pausedEscalation = { name, round, step, cause, ...times };
    return now < until ? { ...others, pausedEscalation } : others;
  }
  return {
    ...others,
    escalation: {
      name,
      round,
      step,
      nextAt: timeOrNull(nextAt),
      ...notifiedAndTried(group),
      reached,
    },
  };
}

/** Returns the group's last decision, with the causes that muted this alert in that decision. */
function lastJson(fingerprint: string, { last }: Group): ExplainedGroup['last'] {
  if (last === null) return null;
  return {
    index: last.index,
    at: timeOrNull(last.at),
    mutedBy: last.muted.find((each) => each.fingerprint === fingerprint)?.by ?? [],
    verdicts: last.verdicts.map(({ integration, notify, reason }) => ({
      integration,
      notify,
      reason,
    })),
  };
}
