/** Finds the alerts that reach nobody, and chooses the last resort for an alert about Tocsin itself that reaches nobody. */

import { unreachedText } from '#base/lib/text/failure-text.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { LAST_RESORTS_MAX, type ReportTroubles } from '#commands/cluster/troubles.ts';
import { integrationKey, type Config, type Receiver } from '#commands/config/config.ts';
import { fingerprint, labelValue } from '#commands/labels.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { countsAsFailing } from '#fold/alerting/notifications/deliveries.ts';
import { obstaclesOf } from '#fold/alerting/notifications/obstacles.ts';
import { policyOf } from '#fold/alerting/on-call/directory.ts';
import { lastResortPolicy } from '#fold/alerting/on-call/last-resort.ts';
import { gapLabels } from '#fold/alerting/on-call/schedules/gap-alert.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { canWake, targetsOf, type Staff } from '#fold/alerting/on-call/step-targets.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import { alertLabels } from '#state/match/checks.ts';
import { lastResortNamed } from '#state/match/page-routes.ts';
import {
  configOf,
  routeOfGroup,
  routesOfAlert,
  routingOf,
  type RouteNode,
} from '#state/match/routing.ts';
import type { Alert, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { FAILURES_ALERT_NAME, FAILURES_SERIES } from '#state/tables/failures.ts';
import { causesOf, isFiring } from '#views/views.ts';
import { unstaffedAlertNames } from '../alerts/alert-details.ts';
import { severityOfLabels } from '../alerts/intended-drops.ts';
import { findingJson, ReachFinder, visitUnreached } from '../alerts/reach.ts';
import { ackInForce } from '../on-call/acks.ts';
import { withOthers, type Finding, type Scene } from './finding.ts';
import { troubleRows } from './reports.ts';

/** A channel that is still being retried counts as broken after this time. */
const BROKEN_AFTER_MS = MINUTE_MS;

/** Tells whether the routes of an alert lead to a channel that works, in one state at one time. */
class Reach {
  readonly #at: StateAtTime<State>;
  readonly #config: Config;
  readonly staff: Staff;
  readonly #catchAlls: CatchAlls;
  #suppressions: Suppressions | undefined;

  constructor(at: StateAtTime<State>) {
    this.#at = at;
    this.#config = configOf(at.state).command.config;
    this.staff = { state: at.state, onCall: new OnCallNow(at.state, at.now, at.localTimeIn) };
    this.#catchAlls = new CatchAlls(this.staff);
  }

  /** Whether one of the alert's own routes works. Only a failure since the alert began says that a channel is still broken. */
  reaches(alert: Alert): boolean {
    const routes = routesOfAlert(routingOf(this.#config), alert).filter(
      ({ route }) => lastResortNamed(route.receiver) === undefined,
    );
    return this.#catchAlls
      .addTo(alert.labels, routes)
      .some((node) => this.works(node, alert.startsAt));
  }

  works({ route }: RouteNode, since: number): boolean {
    const policy = policyOf(this.#config, route.escalation);
    const targets = policy?.steps.flatMap((_, i) => targetsOf(this.staff, policy, i + 1)) ?? [];
    const receiver = routingOf(this.#config).receivers.get(route.receiver);
    const fallback = routingOf(this.#config).receivers.get(receiver?.fallback?.receiver ?? '');
    return [receiver, fallback, ...targets.map(([each]) => each)].some(
      (each) => each !== undefined && this.#hasWorkingChannel(each, since),
    );
  }

  #hasWorkingChannel(
    { integrations, name }: Pick<Receiver, 'integrations' | 'name'>,
    since: number,
  ): boolean {
    const { now, state } = this.#at;
    return integrations.some((each) => {
      if (obstaclesOf(state, each).length > 0) return false;
      const failure = get(state.failures, integrationKey(name, each));
      if (failure === undefined || !countsAsFailing(failure) || failure.lastAt < since) return true;
      return failure.isDown && now - failure.since < BROKEN_AFTER_MS;
    });
  }

  /** A muted or acknowledged alert counts as received. */
  *isAnswered(key: string, alert: Alert): Interruptible<boolean> {
    const { now, state } = this.#at;
    if (ackInForce(state, now, key)) return true;
    this.#suppressions ??= yield* Suppressions.at(this.#at);
    yield* this.#suppressions.lookInto(alert.labels);
    return causesOf(state, key, alert, this.#suppressions).length > 0;
  }

  canWakeByLastResort(): boolean {
    const policy = lastResortPolicy(this.#config, 'urgent');
    return policy !== undefined && canWake(this.staff, policy);
  }
}

/** Returns the firing alerts about Tocsin itself: the troubles, and the alerts of the keys `gaps` and `delivery_failures`. */
function* ownAlerts(state: State): Interruptible<ReadonlyMap<string, Alert>> {
  const { checks, receivers, schedules = [] } = configOf(state).command.config;
  const keys = troubleRows(state).map(([key]) => key);
  for (const { gapWarningMs, name } of schedules)
    if (gapWarningMs !== undefined) {
      keys.push(fingerprint(gapLabels(name)));
      yield;
    }
  const check = checks.find(({ name }) => name === FAILURES_ALERT_NAME);
  for (const { integrations, name } of state.failures.size + state.obstacles.size > 0
    ? receivers
    : []) {
    yield;
    const series = integrations.map(
      (each) => `${FAILURES_SERIES};integration=${integrationKey(name, each)}`,
    );
    if (check !== undefined)
      keys.push(...series.map((each) => fingerprint(alertLabels(check, each))));
  }
  const alerts = new Map<string, Alert>();
  for (const key of keys) {
    const alert = get(state.alerts, key);
    if (alert?.resolved === false) alerts.set(key, alert);
  }
  return alerts;
}

/** Returns the alerts about Tocsin itself that reach nobody by their own routes, unless a route drops them by name. */
function* unheardAlerts(
  at: StateAtTime<State>,
  reach: Reach,
): Interruptible<ReadonlyMap<string, Alert>> {
  const unheard = new Map<string, Alert>();
  const finder = new ReachFinder(at);
  for (const [key, alert] of yield* ownAlerts(at.state)) {
    yield;
    if (reach.reaches(alert) || (yield* reach.isAnswered(key, alert))) continue;
    const { isOnPurpose, node } = (yield* finder.of(key, alert)) ?? {};
    const isNamed = node?.route.matchers.some(
      ({ name, op }) => /^(?:alertname|kind)$/.test(name) && op[0] === '=',
    );
    if (!isOnPurpose || !isNamed) unheard.set(key, alert);
  }
  return unheard;
}

function isCritical({ labels }: Alert): boolean {
  return severityOfLabels(labels) === 'critical';
}

/** Returns the last resorts that must change. An alert keeps its last resort if its own routes work again. */
export function* lastResorts(
  scene: StateAtTime<State>,
): Interruptible<ReportTroubles['lastResorts']> {
  if (lastResortPolicy(configOf(scene.state).command.config, 'quiet') === undefined) return [];
  const reach = new Reach(scene);
  return [...(yield* unheardAlerts(scene, reach))]
    .flatMap(([key, alert]) => {
      const to = isCritical(alert) && reach.canWakeByLastResort() ? 'urgent' : 'quiet';
      return alert.lastResort === to ? [] : ({ fingerprint: key, to } as const);
    })
    .slice(0, LAST_RESORTS_MAX);
}

/** Whether a critical alert about Tocsin itself can wake nobody, not even as a last resort. */
export function* hasUnheardTrouble(at: StateAtTime<State>): Interruptible<boolean> {
  if (at.state.config === null) return false;
  const reach = new Reach(at);
  return (
    [...(yield* unheardAlerts(at, reach)).values()].some(isCritical) && !reach.canWakeByLastResort()
  );
}

/** Finds the alerts whose routes have no channel or nobody on call, and the critical alerts whose channels are all broken. */
export function* unreachedAlerts(scene: Scene): Interruptible<readonly Finding[]> {
  const own = yield* ownAlerts(scene.state);
  const found = new Map<string, Finding>();
  const add = (key: string, alert: Alert, cause: string, remedy: string, waitMs: number): void => {
    const subject = labelValue(alert.labels, 'alertname') || '(no name)';
    if (own.has(key) || alert.page?.isTest || found.get(subject)?.isCritical === true) return;
    const problem = `The alert ${subject} fires, but reaches nobody: ${cause}.`;
    const consequence = 'Nobody has been told of its problem.';
    const timing = isCritical(alert) && { isCritical: true, waitMs };
    found.set(subject, {
      kind: 'unreached-alert',
      subject,
      problem,
      consequence,
      remedy,
      ...timing,
    });
  };
  yield* visitUnreached(scene, (key, alert, finding) => {
    const { emptySchedule } = finding;
    const way =
      emptySchedule === undefined
        ? 'give its route a channel or a policy'
        : `put somebody on call in the schedule ${emptySchedule}`;
    add(key, alert, unreachedText(findingJson(finding)), `Look at that alert now. Then ${way}.`, 0);
  });
  for (const [key, alert] of yield* undeliveredAlerts(scene))
    add(
      key,
      alert,
      'all of its channels fail',
      'Look at that alert now. `tocsin status` says why its channels fail.',
      4 * MINUTE_MS,
    );
  const unstaffed = [...(yield* unstaffedAlertNames(scene))].flatMap(([policy, all]) => {
    const names = [...all].filter((name) => !name.startsWith('Tocsin') || name === 'TocsinPage');
    if (names.length === 0) return [];
    return {
      kind: 'unstaffed-policy',
      subject: policy,
      isCovered: names.every((name) => found.has(name)),
      problem: `Nobody is on call in the policy ${policy}.`,
      consequence: `These alerts do not escalate: ${listText(names.slice(0, 10), names.length)}.`,
      remedy: 'Put somebody on call with `tocsin oncall override`.',
    };
  });
  return [
    ...withOthers(scene, [...found.values()], 'alerts'),
    ...withOthers(scene, unstaffed, 'policies'),
  ];
}

/** Returns one undelivered critical alert for each name, among the alerts whose channels are all broken. */
function* undeliveredAlerts(scene: Scene): Interruptible<ReadonlyMap<string, Alert>> {
  const { now, state } = scene;
  const found = new Map<string, Alert>();
  const names = new Set<string>();
  if (state.failures.size + state.obstacles.size === 0) return found;
  const reach = new Reach(scene);
  const finder = new ReachFinder(scene);
  const isBroken = new Map<RouteNode, boolean>();
  const deliveredIn = new Map<string, ReadonlySet<string>>();
  const hasDelivered = (group: string, key: string): boolean => {
    const told = Object.values(get(state.groups, group)?.told ?? {});
    const delivered = deliveredIn.get(group) ?? new Set(told.flatMap(({ firing }) => firing));
    deliveredIn.set(group, delivered);
    return delivered.has(key);
  };
  for (const [, group] of entries(state.groups)) {
    yield;
    const node = routeOfGroup(state, group);
    if (!isBroken.has(node))
      isBroken.set(node, finder.presentDeadEndOf(node) === null && !reach.works(node, 0));
    for (const key of isBroken.get(node) === true ? group.alerts : []) {
      yield;
      const alert = get(state.alerts, key);
      if (alert === undefined || !isFiring(alert, now) || !isCritical(alert)) continue;
      const name = labelValue(alert.labels, 'alertname');
      if (names.has(name) || alert.groups.some((each) => hasDelivered(each, key))) continue;
      if (reach.reaches(alert) || (yield* reach.isAnswered(key, alert))) continue;
      names.add(name);
      found.set(key, alert);
    }
  }
  return found;
}
