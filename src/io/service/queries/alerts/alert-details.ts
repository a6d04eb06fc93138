/** Finds the value, the failing deliveries and the running escalation of firing alerts. */

import { describeBreach } from '#base/lib/text/breach-text.ts';
import { failureReason } from '#base/lib/text/failure-text.ts';
import { problemOf, type Problem } from '#base/lib/text/problem-text.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { labelValue } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { noteStatementOf } from '#commands/on-call/acks.ts';
import { isAlertStale } from '#decisions/stale-rule-alerts.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import { intakeOriginOf } from '#fold/alerting/life-cycle/shared-alerts.ts';
import { notifiedAlert } from '#fold/alerting/notifications/contents.ts';
import { isUnansweredCall, type DeliveryView } from '#fold/alerting/notifications/deliveries.ts';
import { isOccurrenceBefore } from '#fold/alerting/on-call/acks.ts';
import { keepsReturning } from '#fold/alerting/on-call/dips.ts';
import {
  escalatesIn,
  policyOf,
  receiverOfKey,
  recipientOf,
} from '#fold/alerting/on-call/directory.ts';
import { unstaffedPolicyOf } from '#fold/alerting/on-call/pauses.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { hasAnybody, notifiedBy, stepAfter } from '#fold/alerting/on-call/step-targets.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import { notesOf } from '#fold/alerting/on-call/work/notes.ts';
import { matchesAll } from '#state/match/matching.ts';
import {
  configOf,
  integrationsOf,
  ownRoutesOf,
  routeOfGroup,
  routingOf,
} from '#state/match/routing.ts';
import type { Alert, Group, Notification, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Escalation } from '#state/tables/groups.ts';
import { NoDataFinder } from '#views/census/no-data.ts';
import { isFiring, textsOf } from '#views/views.ts';
import type { AlertDetails, FailingIntegration } from '../../api/alert-details.ts';
import { pagingPolicyOf } from '../on-call/paging-policy.ts';
import { policiesOf, teamsOfAlert } from './alert-teams.ts';
import { canClose } from './closing.ts';
import { findingJson, ReachFinder } from './reach.ts';
import { standingOf } from './standing.ts';

type EscalationDetails = NonNullable<AlertDetails['escalation']>;

interface DetailsQuery {
  readonly matchers: readonly Matcher[];
  /** If this list is not empty, only these alerts are listed. */
  readonly fingerprints: readonly string[];
  /** If true, only the alerts that reach nobody and are not dropped on purpose are listed. */
  readonly mustReachNobody: boolean;
  /** If true, only the alerts that their routes drop on purpose are listed. */
  readonly mustBeDropped: boolean;
  readonly mustHavePolicy: boolean;
  /** If this name is not empty, only the alerts whose escalation pages this person or receiver are listed. */
  readonly paging: string;
  /** If this list is not empty, only the alerts of these teams are listed. */
  readonly teams?: readonly string[];
  /** If this list is not empty, only the alerts that have teams, and none of these teams, are listed. */
  readonly outsideTeams?: readonly string[];
  /** The most alerts that are listed. 0 means no limit. */
  readonly limit?: number;
}

function isOfAskedTeams(state: State, alert: Alert, query: DetailsQuery): boolean {
  const { outsideTeams = [], teams = [] } = query;
  if (teams.length + outsideTeams.length === 0) return true;
  const own = teamsOfAlert(state, alert);
  const hasAnyOf = (names: readonly string[]): boolean => own.some((each) => names.includes(each));
  return own.length > 0 && !hasAnyOf(outsideTeams) && (teams.length === 0 || hasAnyOf(teams));
}

/** Yields the details of the firing alerts that match. */
export function* alertDetailRows(
  at: StateAtTime,
  query: DetailsQuery,
  seriesId?: (name: string) => number,
): Generator<AlertDetails | void> {
  const { fingerprints, matchers, mustBeDropped, mustHavePolicy, mustReachNobody, paging } = query;
  const { now, state } = at;
  const finder = new DetailsFinder(at, yield* Suppressions.at(at));
  const noData = new NoDataFinder(state, now, seriesId);
  const asked = [...new Set(fingerprints)].map((each) => [each, get(state.alerts, each)] as const);
  let count = 0;
  for (const [fingerprint, alert] of asked.length > 0 ? asked : entries(state.alerts)) {
    const isListed =
      alert &&
      isFiring(alert, now) &&
      matchesAll(matchers, alert.labels) &&
      isOfAskedTeams(state, alert, query) &&
      (!mustHavePolicy || policiesOf(state, alert).length > 0);
    if (!isListed || (paging !== '' && !(yield* finder.isPaging(paging, fingerprint, alert)))) {
      yield;
      continue;
    }
    const details = yield* finder.of(fingerprint, alert);
    const isOnPurpose = details.reachesNobody?.isOnPurpose;
    if ((mustReachNobody && isOnPurpose !== false) || (mustBeDropped && isOnPurpose !== true)) {
      yield;
      continue;
    }
    const missing = yield* noData.of(alert);
    yield missing === null ? details : { ...details, noDataSince: timeText(missing.since) };
    if (++count === query.limit) return;
  }
}

/** For each policy in which nobody is on call, finds the names of the alerts that the policy should escalate. */
export function* unstaffedAlertNames(
  at: StateAtTime,
): Interruptible<ReadonlyMap<string, ReadonlySet<string>>> {
  const { now, state } = at;
  const names = new Map<string, Set<string>>();
  // Every open web page polls this, so the walks are skipped in the usual cases.
  if ((state.config?.command.config.escalations ?? []).length === 0) return names;
  const unstaffedGroups = new Set<string>();
  const staffing = new Staffing(at);
  for (const [key, group] of entries(state.groups)) {
    yield;
    if (staffing.unstaffedPolicyOf(group) !== null) unstaffedGroups.add(key);
  }
  if (unstaffedGroups.size === 0) return names;
  const finder = new DetailsFinder(at, yield* Suppressions.at(at));
  for (const [fingerprint, alert] of entries(state.alerts)) {
    yield;
    if (!isFiring(alert, now) || !alert.groups.some((key) => unstaffedGroups.has(key))) continue;
    const { unstaffed } = yield* finder.of(fingerprint, alert);
    if (unstaffed === null) continue;
    const name = labelValue(alert.labels, 'alertname') || '(no name)';
    names.set(unstaffed, (names.get(unstaffed) ?? new Set<string>()).add(name));
  }
  return names;
}

export function failingChannel(
  view: Pick<DeliveryView, 'failingSince' | 'integration' | 'lastResult' | 'owed'>,
): FailingIntegration {
  const failing = failingIntegration(view.integration, view.failingSince, view.lastResult);
  return view.owed === 0 ? { ...failing, isIdle: true } : failing;
}

function failingIntegration(
  integration: string,
  since: number,
  lastResult: string,
): FailingIntegration {
  return {
    integration,
    receiver: receiverOfKey(integration),
    failingSince: timeText(since),
    reason: failureReason(lastResult),
  };
}

/** Finds the groups whose policy has nobody on call in any step. It examines each policy only once. */
class Staffing {
  readonly #staff: { readonly state: State; readonly onCall: OnCallNow };
  readonly #isStaffed = new Map<string, boolean>();
  #catchAlls: CatchAlls | undefined;

  constructor({ localTimeIn, now, state }: StateAtTime) {
    this.#staff = { state, onCall: new OnCallNow(state, now, localTimeIn) };
  }

  /** Returns the group's policy if its escalation could not start, or has nobody left to notify. Otherwise returns null. */
  unstaffedPolicyOf(group: Group): string | null {
    if (group.escalation === undefined || group.escalation.pause !== undefined)
      return unstaffedPolicyOf(group);
    const { name } = group.escalation;
    return this.#hasAnybody(name) ? null : name;
  }

  /** Whether a catch-all with somebody on call escalates the alert, or will do so after the next flush of the alert's team. */
  hasStaffedCatchAll(alert: Alert): boolean {
    if (alert.reassigned !== undefined) return false;
    const routing = routingOf(configOf(this.#staff.state).command.config);
    if (!routing.yielding.isInUse) return false;
    this.#catchAlls ??= new CatchAlls(this.#staff);
    return this.#catchAlls.addTo(alert.labels, ownRoutesOf(routing, alert)).some((node) => {
      const { escalation } = node.route;
      if (escalation === undefined || !routing.yielding.isOtherwise(node)) return false;
      return this.#hasAnybody(escalation);
    });
  }

  #hasAnybody(name: string): boolean {
    const known = this.#isStaffed.get(name);
    if (known !== undefined) return known;
    const policy = pagingPolicyOf(configOf(this.#staff.state).command.config, name);
    const isStaffed = policy === undefined || hasAnybody(this.#staff, policy);
    this.#isStaffed.set(name, isStaffed);
    return isStaffed;
  }
}

/** What the alerts of one group have in common. */
interface GroupDetails {
  /** Each failing integration, with the alerts that it fails to deliver. Null stands for all alerts of the group. */
  readonly failing: readonly (readonly [FailingIntegration, ReadonlySet<string> | null])[];
  readonly escalation: EscalationDetails | null;
  readonly escalated: ReadonlySet<string>;
}

/** For each group key and integration key, the newest notification that was rejected. */
type Rejections = ReadonlyMap<string, ReadonlyMap<string, Notification>>;

/** Finds the details of alerts in one state. It examines each group only once. */
class DetailsFinder {
  readonly #at: StateAtTime;
  readonly #suppressions: Suppressions;
  readonly #staffing: Staffing;
  readonly #reach: ReachFinder;
  readonly #groups = new Map<string, GroupDetails>();
  #rejections: Rejections | undefined;

  constructor(at: StateAtTime, suppressions: Suppressions) {
    this.#at = at;
    this.#suppressions = suppressions;
    this.#staffing = new Staffing(at);
    this.#reach = new ReachFinder(at, suppressions);
  }

  /** Returns whether an escalation of the alert pages `name`. Case is ignored, because users type their own names. */
  *isPaging(name: string, fingerprint: string, alert: Alert): Interruptible<boolean> {
    const { state } = this.#at;
    for (const key of alert.groups) {
      const group = get(state.groups, key);
      if (group?.escalation === undefined) continue;
      const { escalated, escalation } = this.#groups.get(key) ?? (yield* this.#ofGroup(key, group));
      const isNamed = escalation?.paging?.some((each) => each.toLowerCase() === name.toLowerCase());
      if (!isNamed || !escalated.has(fingerprint)) continue;
      yield* this.#suppressions.lookInto(alert.labels);
      if (standingOf(this.#at, this.#suppressions, fingerprint).kind !== 'open') return false;
      const isMuted = this.#suppressions.inRoute(fingerprint, alert.labels, group.route).length > 0;
      if (!isMuted && isOccurrenceBefore(alert, group.escalation.index)) return true;
    }
    return false;
  }

  *of(fingerprint: string, alert: Alert): Interruptible<AlertDetails> {
    const { now, state } = this.#at;
    const failing = new Map<string, FailingIntegration>();
    const escalations: EscalationDetails[] = [];
    let unstaffed: string | null = null;
    yield* this.#suppressions.lookInto(alert.labels);
    const standing = standingOf(this.#at, this.#suppressions, fingerprint);
    for (const key of alert.groups) {
      const group = get(state.groups, key);
      if (group === undefined) continue;
      if (this.#suppressions.inRoute(fingerprint, alert.labels, group.route).length > 0) continue;
      const details = this.#groups.get(key) ?? (yield* this.#ofGroup(key, group));
      for (const [each, alerts] of details.failing)
        if (alerts?.has(fingerprint) !== false) failing.set(each.integration, each);
      if (standing.kind !== 'open') continue;
      if (escalatesIn(alert, group)) unstaffed ??= this.#staffing.unstaffedPolicyOf(group);
      const isEscalated =
        details.escalated.has(fingerprint) &&
        isOccurrenceBefore(alert, group.escalation?.index ?? 0);
      if (isEscalated && details.escalation !== null)
        escalations.push(withinLifetime(details.escalation, alert));
    }
    if (unstaffed !== null && this.#staffing.hasStaffedCatchAll(alert)) unstaffed = null;
    const breach = breachOfAlert(state, alert);
    const unreached = yield* this.#reach.of(fingerprint, alert);
    const [soonest] = escalations.sort((a, b) => compareStrings(a.nextAt, b.nextAt));
    const paging = [...new Set(escalations.flatMap((each) => each.paging ?? []))];
    const notifying = [...new Set(escalations.flatMap((each) => each.notifying ?? []))];
    const policies = policiesOf(state, alert);
    const teams = teamsOfAlert(state, alert);
    const receiversWithoutChannel = receiversWithoutChannelOf(state, alert);
    const notes = notesOf(state, fingerprint);
    const { reassigned } = alert;
    const intake = intakeOriginOf(alert)?.check;
    const ofRule = alert.origin?.kind === 'rule' ? alert.origin.value : null;
    return {
      fingerprint,
      value: breach?.value ?? ofRule,
      breach: breach?.text ?? null,
      ...(isAlertStale(state, fingerprint, now) && { isStale: true }),
      ...(alert.origin?.kind === 'heartbeat' && { job: jobProblemOf(state, alert, now) }),
      ...(intake !== undefined && { intake }),
      ...(keepsReturning(alert) && { keepsReturning: true }),
      ...(canClose(alert) && { canClose: true }),
      failing: [...failing.values()].sort((a, b) => compareStrings(a.failingSince, b.failingSince)),
      escalation:
        soonest === undefined
          ? null
          : { ...soonest, paging, ...(notifying.length > 0 && { notifying }) },
      ...(policies.length > 0 && { policies }),
      ...(teams.length > 0 && { teams }),
      unstaffed,
      ...(alert.isWithCatchAll && { isWithCatchAll: true }),
      ...(receiversWithoutChannel.length > 0 && { receiversWithoutChannel }),
      ...(unreached !== null && { reachesNobody: findingJson(unreached) }),
      acknowledgedBy: standing.ack?.author ?? null,
      ...(notes.length > 0 && {
        notes: notes.map((note) => ({ at: timeText(note.at), ...noteStatementOf(note) })),
      }),
      ...(reassigned && {
        reassigned: { to: reassigned.to, author: reassigned.author, at: timeText(reassigned.at) },
      }),
    };
  }

  *#ofGroup(key: string, group: Group): Interruptible<GroupDetails> {
    const { state } = this.#at;
    const { config } = configOf(state).command;
    const failing: GroupDetails['failing'][number][] = [];
    const digests = Object.keys(group.held ?? {}).filter((each) => get(state.digests, each)?.owed);
    const waiting = new Set([...Object.keys(group.owed), ...digests]);
    for (const integration of waiting) {
      const failure = get(state.failures, integration);
      // If the receiver has only rejected another notification, this notification may well arrive.
      if (failure === undefined || failure.count === 0 || !failure.isDown) continue;
      failing.push([failingIntegration(integration, failure.since, failure.lastResult), null]);
    }
    this.#rejections ??= yield* rejectionsOf(state);
    for (const [integration, row] of this.#rejections.get(key) ?? []) {
      if (isUnansweredCall(row)) continue;
      const told = group.told[integration];
      const deliveredAt = told?.unconfirmed?.deliveredAt ?? told?.at ?? 0;
      const isCurrent = row.decidedAt >= Math.max(deliveredAt, group.createdAt);
      if (!isCurrent || recipientOf(config, integration) === undefined) continue;
      if (failing.some(([each]) => each.integration === integration)) continue;
      const since = Math.min(get(state.failures, integration)?.since ?? Infinity, row.lastAt);
      failing.push([failingIntegration(integration, since, row.lastResult), new Set(row.firing)]);
    }
    const running = group.escalation?.pause === undefined ? group.escalation : undefined;
    const details = {
      failing,
      escalation: running === undefined ? null : escalationDetails(this.#at, running),
      escalated: new Set(running?.alerts),
    };
    this.#groups.set(key, details);
    return details;
  }
}

function receiversWithoutChannelOf(state: State, alert: Alert): readonly string[] {
  const names = alert.groups.flatMap((key) => {
    const group = get(state.groups, key);
    if (group === undefined || group.isReassignment) return [];
    const { receiver } = routeOfGroup(state, group).route;
    const routing = routingOf(configOf(state).command.config);
    return integrationsOf(routing, receiver).length === 0 ? receiver : [];
  });
  return [...new Set(names)];
}

/** Describes the value and the threshold of an alert. Returns null unless a check raises the alert. */
export function breachOfAlert(state: State, alert: Alert): ReturnType<typeof describeBreach> {
  const config = state.config?.command.config;
  return config ? describeBreach(config, { ...alert, value: valueOf(state, alert) }) : null;
}

/** Says what is wrong according to an alert, in the words of its messages. */
export function problemOfAlert(state: State, alert: Alert, now: number, zone = 'UTC'): Problem {
  const breach = breachOfAlert(state, alert);
  const described = { ...notifiedAlert('', alert, false, null), ...textsOf(state, alert) };
  return problemOf(breach === null ? described : { ...described, breach }, state, now, zone);
}

/** Leaves out since when a job is late, because a list would go on showing the distance from the time of its request. */
function jobProblemOf(state: State, alert: Alert, now: number): string {
  const { headline = '', text } = problemOfAlert(state, alert, now);
  const hasOutput = labelValue(alert.annotations, 'reason') === 'failed' && text !== '';
  return hasOutput ? `${headline}: ${text}` : headline;
}

function* rejectionsOf({ notifications }: State): Interruptible<Rejections> {
  const byGroup = new Map<string, Map<string, Notification>>();
  for (const [, row] of entries(notifications)) {
    yield;
    if (row.status !== 'rejected') continue;
    const rows = byGroup.get(row.group) ?? new Map<string, Notification>();
    if (row.decidedAt >= (rows.get(row.integration)?.decidedAt ?? 0))
      rows.set(row.integration, row);
    byGroup.set(row.group, rows);
  }
  return byGroup;
}

/** Says whom the next step will notify. Schedules are read at the time of that step, because a shift may end before. */
function escalationDetails(
  { localTimeIn, now, state }: StateAtTime,
  escalation: Escalation,
): EscalationDetails {
  const { name, nextAt, round, step } = escalation;
  const { config } = configOf(state).command;
  const policy = pagingPolicyOf(config, name);
  const onCall = new OnCallNow(state, Math.max(now, nextAt), localTimeIn);
  const staff = { onCall, state };
  const next = policy
    ? notifiedBy(staff, policy, stepAfter(staff, policy, { round, step }, false).step)
    : [];
  const common = { name, round, step, nextAt: timeText(nextAt), next };
  const paged = policy?.steps.flatMap(({ notify }) => notify) ?? [];
  const chats = policyOf(config, name)?.steps[0]?.notify.filter((each) => !paged.includes(each));
  const named = namedBy(escalation).filter((each) => !chats?.includes(each));
  return policy?.urgency === 'low'
    ? { ...common, paging: [], notifying: named, urgency: 'low' }
    : { ...common, paging: named };
}

/** Replaces the next step with the end of a page by hand, if the page expires before that step. */
function withinLifetime(escalation: EscalationDetails, { endsAt, page }: Alert): EscalationDetails {
  if (page === undefined || endsAt > Date.parse(escalation.nextAt)) return escalation;
  return { ...escalation, next: [], endsAt: timeText(endsAt) };
}

/** Returns the people and receivers that an escalation has named so far, and that are still on call. */
function namedBy({ reached }: Escalation): readonly string[] {
  const onCall = reached.filter(({ isOffCall }) => isOffCall !== true);
  return [...new Set(onCall.map(({ integration }) => receiverOfKey(integration)))];
}
