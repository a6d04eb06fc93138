/**
 * Finds the active alerts that reach nobody: on none of their routes does the receiver have an integration, or the
 * policy have somebody to notify now.
 *
 * The answer is derived when it is read. Each route is examined once, and a count visits only the alerts of groups that
 * reach nobody.
 */

import { labelValue, type Labels } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import type { EscalationPolicy } from '#commands/on-call/escalations.ts';
import { peopleInRotations } from '#commands/on-call/schedules.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { intakeOriginOf } from '#fold/alerting/life-cycle/shared-alerts.ts';
import { directoryOf, policyOf } from '#fold/alerting/on-call/directory.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { hasAnybody } from '#fold/alerting/on-call/step-targets.ts';
import { serves } from '#fold/alerting/on-call/urgency.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import { matchersTo } from '#state/match/example-alerts.ts';
import { matchesAll } from '#state/match/matching.ts';
import { sourceOfRoute } from '#state/match/own-routes.ts';
import {
  configOf,
  integrationsOf,
  routeOfGroup,
  routingOf,
  type RouteNode,
  type Routing,
} from '#state/match/routing.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import { causesOf, isFiring } from '#views/views.ts';
import type { AlertDetails } from '../../api/alert-details.ts';
import { SEVERITY_RANKS, type Severity } from '../../api/severity.ts';
import type { ReachingNobody } from '../../api/status.ts';
import { ackInForce } from '../on-call/acks.ts';
import { pagingPolicyOf } from '../on-call/paging-policy.ts';
import { TopN } from '../top-n.ts';
import { droppedSeverities, isMereSignal, severityOfLabels } from './intended-drops.ts';

/** A route on which nobody is notified. */
interface DeadEnd {
  readonly node: RouteNode;
  /** The severities of the alerts that the route drops on purpose. */
  readonly dropped: readonly Severity[];
  /** Present if the route's policy lacks only somebody on call: the first schedule that the policy pages. */
  readonly emptySchedule?: string;
}

/** The route that best explains why an alert reaches nobody. */
interface Finding {
  readonly node: RouteNode;
  readonly isOnPurpose: boolean;
  /** Whether there are subscriptions that could take the alert, but none of them matches it. */
  readonly matchesNoSubscription: boolean;
  readonly emptySchedule?: string;
}

/** Examines routes and alerts in one state at one time. */
export class ReachFinder {
  readonly #at: StateAtTime<AlertingState>;
  readonly #onCall: OnCallNow;
  readonly #deadEnds = new Map<RouteNode, DeadEnd | null>();
  readonly #presentDeadEnds = new Map<RouteNode, DeadEnd | null>();
  readonly #policiesReach = new Map<string, boolean>();
  #suppressions: Suppressions | undefined;
  #catchAlls: CatchAlls | undefined;

  /** Without `suppressions`, they are prepared when the first alert turns out to reach nobody. */
  constructor(at: StateAtTime<AlertingState>, suppressions?: Suppressions) {
    this.#at = at;
    this.#onCall = new OnCallNow(at.state, at.now, at.localTimeIn);
    this.#suppressions = suppressions;
  }

  /** Returns null if a firing alert will notify somebody, is muted, or is not routed yet. */
  *of(fingerprint: string, alert: Alert): Interruptible<Finding | null> {
    const { now, state } = this.#at;
    const ends: DeadEnd[] = [];
    for (const key of alert.groups) {
      const group = get(state.groups, key);
      const end = group === undefined ? null : this.presentDeadEndOf(routeOfGroup(state, group));
      if (end === null) return null;
      ends.push(end);
    }
    // The leader gives the alert to a catch-all at the next flush, if the alert's team can wake nobody.
    const routes = ends.map(({ node }) => node);
    if (routes.length > 0) {
      this.#catchAlls ??= new CatchAlls({ state, onCall: this.#onCall });
      const coming = this.#catchAlls.addTo(alert.labels, routes);
      if (coming.some((node) => this.presentDeadEndOf(node) === null)) return null;
    }
    // A subscription adds a route to an alert that no route of the tree has taken. That route then tells the intent.
    const chosen = ends.length > 1 ? ends.filter(({ node }) => node.index !== 0) : ends;
    const [first] = chosen;
    if (first === undefined) return null;
    this.#suppressions ??= yield* Suppressions.at(this.#at);
    yield* this.#suppressions.lookInto(alert.labels);
    if (causesOf(state, fingerprint, alert, this.#suppressions).length > 0) return null;
    const { node, emptySchedule } = ends.find((end) => end.emptySchedule !== undefined) ?? first;
    if (emptySchedule !== undefined) {
      // An acknowledged alert has a person who looks after it, and would page nobody anyway.
      if (ackInForce(state, now, fingerprint)) return null;
      const isOnPurpose = isMereSignal(alert.labels);
      return { node, isOnPurpose, matchesNoSubscription: false, emptySchedule };
    }
    const severity = severityOfLabels(alert.labels);
    const lost = chosen.find(({ dropped }) => !dropped.includes(severity));
    const isOnPurpose = lost === undefined || isMereSignal(alert.labels);
    const matchesNoSubscription =
      routingOf(configOf(state).command.config).subscriptions.nodes.length > 0 &&
      alert.page === undefined &&
      ends.every(
        ({ node }) => node.route.subscription === undefined && sourceOfRoute(node) === undefined,
      );
    return { node: (lost ?? first).node, isOnPurpose, matchesNoSubscription };
  }

  /** Like {@link deadEndOf}, but a route also leads nowhere while nobody is on call in any step of its policy. */
  presentDeadEndOf(node: RouteNode): DeadEnd | null {
    const known = this.#presentDeadEnds.get(node);
    if (known !== undefined) return known;
    const end = this.deadEndOf(node) ?? this.#unstaffedEndOf(node);
    this.#presentDeadEnds.set(node, end);
    return end;
  }

  #unstaffedEndOf(node: RouteNode): DeadEnd | null {
    const { state } = this.#at;
    const { config } = configOf(state).command;
    const { escalation, receiver } = node.route;
    if (escalation === undefined || integrationsOf(routingOf(config), receiver).length > 0)
      return null;
    const policy = pagingPolicyOf(config, escalation);
    if (policy === undefined || hasAnybody({ state, onCall: this.#onCall }, policy)) return null;
    const emptySchedule = policy.steps
      .flatMap(({ notify }) => notify)
      .find((name) => directoryOf(config).schedules.has(name));
    return emptySchedule === undefined ? null : { node, dropped: [], emptySchedule };
  }

  /** Returns null if the route's receiver or policy has an integration, even while nobody is on call. */
  deadEndOf(node: RouteNode): DeadEnd | null {
    const known = this.#deadEnds.get(node);
    if (known !== undefined) return known;
    const routing = routingOf(configOf(this.#at.state).command.config);
    const { escalation, receiver } = node.route;
    const reaches =
      integrationsOf(routing, receiver).length > 0 ||
      (escalation !== undefined && this.#policyReaches(escalation));
    const end = reaches ? null : { node, dropped: droppedSeverities(routing, node) };
    this.#deadEnds.set(node, end);
    return end;
  }

  #policyReaches(name: string): boolean {
    const known = this.#policiesReach.get(name);
    if (known !== undefined) return known;
    const { state } = this.#at;
    const policy = policyOf(configOf(state).command.config, name);
    const reaches =
      policy !== undefined &&
      // An override can put a person on call who is in no rotation.
      (hasIntegration(state, policy) || hasAnybody({ state, onCall: this.#onCall }, policy));
    this.#policiesReach.set(name, reaches);
    return reaches;
  }
}

/** Whether a step of the policy names an integration that the policy may use, directly or through a rotation. */
function hasIntegration(state: AlertingState, policy: EscalationPolicy): boolean {
  const { config } = configOf(state).command;
  const isReachable = (name: string): boolean =>
    integrationsOf(routingOf(config), name).some((each) => serves(each, policy));
  return policy.steps.some(({ notify }) =>
    notify.some((name) => {
      const schedule = directoryOf(config).schedules.get(name);
      return (schedule === undefined ? [name] : peopleInRotations(schedule.rotations)).some(
        isReachable,
      );
    }),
  );
}

export function findingJson({
  emptySchedule,
  isOnPurpose,
  matchesNoSubscription,
  node: { index, route },
}: Finding): NonNullable<AlertDetails['reachesNobody']> {
  return {
    isOnPurpose,
    receiver: route.receiver,
    policy: route.escalation ?? null,
    ...(matchesNoSubscription && { matchesNoSubscription }),
    ...(isOnPurpose && index === 0 && { matchesNoRoute: true }),
    ...(emptySchedule !== undefined && { emptySchedule }),
  };
}

/** Calls `visit` for each active alert that reaches nobody, apart from the alerts that are dropped on purpose. */
export function* visitUnreached(
  at: StateAtTime<AlertingState>,
  visit: (fingerprint: string, alert: Alert, finding: Finding) => void,
): Interruptible<void> {
  const { now, state } = at;
  const finder = new ReachFinder(at);
  for (const [key, group] of entries(state.groups)) {
    yield;
    if (finder.presentDeadEndOf(routeOfGroup(state, group)) === null) continue;
    for (const fingerprint of group.alerts) {
      yield;
      const alert = get(state.alerts, fingerprint);
      // An alert in several groups is visited only in its first.
      if (alert === undefined || alert.groups[0] !== key || !isFiring(alert, now)) continue;
      const finding = yield* finder.of(fingerprint, alert);
      if (finding !== null && !finding.isOnPurpose) visit(fingerprint, alert, finding);
    }
  }
}

const NAMES_MAX = 10;

/**
 * Counts and names the active alerts that reach nobody, apart from the alerts that are dropped on purpose. Returns null
 * if there are none.
 */
export function* alertsReachingNobody(
  at: StateAtTime<AlertingState>,
): Interruptible<ReachingNobody | null> {
  const rankByName = new Map<string, number>();
  let count = 0;
  let worst = undefined as
    | { alert: Alert; finding: Finding; name: string; rank: number }
    | undefined;
  yield* visitUnreached(at, (_, alert, finding) => {
    count++;
    const name = labelValue(alert.labels, 'alertname') || '(no name)';
    const rank = SEVERITY_RANKS[severityOfLabels(alert.labels)];
    rankByName.set(name, Math.min(rank, rankByName.get(name) ?? rank));
    if (worst === undefined || byUrgency([name, rank], [worst.name, worst.rank]) < 0)
      worst = { alert, finding, name, rank };
  });
  if (worst === undefined) return null;
  const first = new TopN<RankedName>(NAMES_MAX, byUrgency);
  for (const each of rankByName) {
    first.offer(each);
    yield;
  }
  const { isOnPurpose: _isOnPurpose, ...cause } = findingJson(worst.finding);
  const { labels, origin, page } = worst.alert;
  const owner = sourceOfRoute(worst.finding.node);
  const ofOrigin = origin?.kind === 'heartbeat' ? 'heartbeats' : 'checks';
  const kind = intakeOriginOf(worst.alert)?.check === owner ? 'intakes' : ofOrigin;
  return {
    count,
    alerts: { count: rankByName.size, names: first.items().map(([name]) => name) },
    hasCritical: worst.rank === SEVERITY_RANKS.critical,
    ...cause,
    source: owner === undefined ? null : { kind, name: owner },
    matchers:
      page === undefined && owner === undefined && cause.emptySchedule === undefined
        ? proposedMatchers(routingOf(configOf(at.state).command.config), labels, worst.finding.node)
        : null,
  };
}

type RankedName = readonly [name: string, rank: number];

function byUrgency([a, aRank]: RankedName, [b, bRank]: RankedName): number {
  return aRank - bRank || compareStrings(a, b);
}

/**
 * Proposes the matchers of a subscription for an alert and its like: the matchers of its route, and its severity. The
 * route's matchers keep the subscription from also paging for alerts that other routes deliver. If a
 * subscription takes that severity but leaves this alert out, the labels by which it does so are added too.
 */
function proposedMatchers(
  { subscriptions }: Routing,
  labels: Labels,
  node: RouteNode,
): string | null {
  const equal = (name: string): readonly Matcher[] => {
    const value = labelValue(labels, name);
    return value === '' ? [] : [{ name, op: '=', value }];
  };
  const isOfSeverity = (matcher: Matcher): boolean => matcher.name === 'severity';
  const leftOutBy = subscriptions.nodes
    .map(({ route }) => route.matchers)
    .filter(
      (matchers) =>
        matchers.some(isOfSeverity) && matchesAll(matchers.filter(isOfSeverity), labels),
    )
    .flatMap((matchers) =>
      matchers.filter((each) => each.op.startsWith('!') && !matchesAll([each], labels)),
    );
  const all = [
    ...matchersTo(node).filter((each) => !isOfSeverity(each)),
    ...equal('severity'),
    ...leftOutBy.flatMap(({ name }) => equal(name)),
  ];
  const texts = new Set((all.length > 0 ? all : equal('alertname')).map(matcherText));
  return texts.size === 0 ? null : `{${[...texts].join(', ')}}`;
}
