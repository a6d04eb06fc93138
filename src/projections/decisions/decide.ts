/**
 * Makes the leader's decisions. For each group whose tick is due, it decides which integrations to notify and which
 * not, and gives the reason.
 *
 * The result is a pure function of the state and the time. Nothing is written here: the leader appends the decisions to
 * the log, and they take effect when they are folded. Time zones are read only through `localTimeIn`. A call may stop
 * early; the groups that it did not reach are still due at the next call, and no group is decided twice.
 */

import { integrationKey, type Integration } from '#commands/config/config.ts';
import { fitFlush } from '#commands/entry-size.ts';
import { LIMITS } from '#commands/limits.ts';
import {
  isNotifyReason,
  VERDICTS_MAX,
  type Flush,
  type Muted,
  type Reason,
  type Verdict,
} from '#commands/notifications/decisions.ts';
import { isDecidedNext, STILL_SENDING } from '#fold/alerting/alerts/missed-ticks.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { certainlyNotified } from '#fold/alerting/notifications/uncertain-deliveries.ts';
import { selectionFor } from '#fold/alerting/on-call/announced.ts';
import { integrationOfTimer, WAITS_FOR_DIGEST } from '#fold/alerting/on-call/digest-windows.ts';
import { canEscalate } from '#fold/alerting/on-call/directory.ts';
import { usesOnCall } from '#fold/alerting/on-call/group-parts.ts';
import { OnCallNow } from '#fold/alerting/on-call/schedules/on-call-now.ts';
import { CatchAlls } from '#fold/alerting/on-call/work/catch-alls.ts';
import { hasRenewedAlert } from '#state/config/intakes.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routeOfGroup, routingOf, type RouteNode } from '#state/match/routing.ts';
import { groupOfTimer, offTickAt } from '#state/off-ticks.ts';
import type { UncertainDelivery, Group, State, LastNotified } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { hasDue, oldestDue, someDue } from '#state/store/timers.ts';
import { gapsSince } from '#state/time/gaps.ts';
import { alertsNow, type GroupAlerts } from './group-alerts.ts';
import { DigestCounts } from './on-call/digest-verdicts.ts';
import { planEscalation, type EscalationPlan } from './on-call/escalation-plan.ts';
import { addEscalationVerdicts } from './on-call/escalation-verdicts.ts';
import { addFallbackVerdicts } from './on-call/fallback-verdicts.ts';
import { planHolds, type HoldPlan } from './on-call/hold-plan.ts';
import { addHoldVerdicts } from './on-call/hold-verdicts.ts';
import { hasMissedResolution } from './on-call/missed-resolutions.ts';
import { isAlertStale } from './stale-rule-alerts.ts';
import { Suppressions } from './suppressors/suppressions.ts';

export interface DecideOptions {
  readonly localTimeIn: LocalTimeIn;
  /** The integration types that this build can send. */
  readonly integrationTypes: ReadonlySet<string>;
  /** The most groups to decide in one call, so that the log entry stays small. */
  readonly groupsMax: number;
  /** Only groups whose tick was due by this time are decided. Defaults to `now`. */
  readonly dueBy?: number;
  /**
   * Starts a budget of work. It is called once before the first group, after the shared preparation. The function that
   * it returns is called after each group, with the number of rows that the group's decision has read or created. It
   * returns true to stop early. Without a budget, all due groups are decided.
   */
  readonly startBudget?: () => (rows: number) => boolean;
  /** Called with the number of unmuted alerts that were left out of a decision because it would be too large. */
  readonly onOmitted?: (count: number) => void;
}

/**
 * Due groups are normally taken in whichever order is cheapest. Once a group has waited this long, they are taken
 * oldest first. Otherwise groups with a very short `group_interval`, which are always due, could starve the others.
 */
const ANY_ORDER_MS = 1_000;

/**
 * Returns the decisions that are due at `now`. If there is a backlog, the groups that have waited longest come first.
 */
export function* decide(
  state: State,
  now: number,
  options: DecideOptions,
): Interruptible<readonly Flush[]> {
  const dueBy = options.dueBy ?? now;
  // With escalations, always take the oldest timers first: a step must be on time, and cannot wait until a backlog is
  // cleared.
  const escalates = canEscalate(state);
  const isBehind = hasDue(state.flushTimers, dueBy - ANY_ORDER_MS);
  const due = (escalates || isBehind ? oldestDue : someDue)(
    state.flushTimers,
    dueBy,
    options.groupsMax,
  ).filter(({ key }) => integrationOfTimer(key) === null);
  // If both timers of a group are due, decide it once, as a tick. A tick also takes the escalation steps that are due.
  const timers = new Map(due.map(({ key }) => [groupOfTimer(key), key]));
  const isTickDue = (key: string): boolean => (get(state.groups, key)?.nextFlush ?? 0) <= dueBy;
  const keys = [...timers].map(([key, timer]) => (key === timer || isTickDue(key) ? key : timer));
  return yield* decideGroups(state, now, keys, options);
}

/**
 * Returns the decision that each of the given groups would get at `now`, whether or not its tick is due. Each of `keys`
 * is the key of a group or of its off-tick timer.
 */
export function* decideGroups(
  state: State,
  now: number,
  keys: readonly string[],
  options: Omit<DecideOptions, 'groupsMax' | 'dueBy'>,
): Interruptible<readonly Flush[]> {
  if (keys.length === 0) return [];
  const suppressions = yield* Suppressions.at({ state, now, localTimeIn: options.localTimeIn });
  const isEnough = options.startBudget?.();
  const onCall = new OnCallNow(state, now, options.localTimeIn);
  const catchAlls = new CatchAlls({ state, onCall });
  const context = { suppressions, digests: new DigestCounts(state), onCall, catchAlls };
  const flushes: Flush[] = [];
  for (const key of keys) {
    const group = get(state.groups, groupOfTimer(key));
    if (group === undefined) continue;
    const flush = yield* flushOf(state, now, key, group, context, options);
    flushes.push(flush);
    const alerts = group.alerts.length + (group.departed?.length ?? 0);
    if (isEnough?.(alerts + flush.verdicts.length) === true) break;
    yield;
  }
  return flushes;
}

const REPLACED: Reason = 'every alert was replaced, and its successor still fires';

/** The caches and counters that all decisions of one call share. */
interface SharedContext {
  readonly suppressions: Suppressions;
  readonly digests: DigestCounts;
  readonly onCall: OnCallNow;
  readonly catchAlls: CatchAlls;
}

/**
 * Makes the decision about one group. `timer` is the key of the timer that is due: the group's tick or its off-tick
 * timer.
 */
function* flushOf(
  base: State,
  now: number,
  timer: string,
  stored: Group,
  shared: SharedContext,
  { onOmitted, integrationTypes }: Pick<DecideOptions, 'onOmitted' | 'integrationTypes'>,
): Interruptible<Flush> {
  const situation = yield* situationOf({ base, now, integrationTypes }, timer, stored, shared);
  const plain = receiverDecision(situation);
  const decision = usesOnCall(configOf(base).command.config, situation.group)
    ? yield* withOnCall(plain, situation, shared)
    : plain;
  return yield* fitted(decision, situation.current, onOmitted);
}

/** A decision before its muted alerts are added, and before it is cut to the size of an entry. */
type Decision = Omit<Flush, 'muted'>;

/** What a decision about one group starts from. */
interface Situation {
  readonly base: State;
  /** `base`, with the alerts that this decision holds or releases. */
  readonly state: State;
  readonly now: number;
  readonly integrationTypes: ReadonlySet<string>;
  readonly key: string;
  readonly isTick: boolean;
  readonly node: RouteNode;
  /** The group without `fromCatchAll`. The catch-all must not page for the alerts that leave its group with this decision. */
  readonly group: Group;
  readonly fromCatchAll: readonly string[];
  readonly current: GroupAlerts;
  readonly holdLists: HoldPlan['lists'];
  /** The alerts that the decision lists as firing. */
  readonly firing: readonly string[];
}

/** Finds the alerts of the group, and which of them are muted, held, or leave the catch-all. */
function* situationOf(
  given: Pick<Situation, 'base' | 'integrationTypes' | 'now'>,
  timer: string,
  stored: Group,
  { catchAlls, suppressions }: SharedContext,
): Interruptible<Situation> {
  const { base, integrationTypes, now } = given;
  const key = groupOfTimer(timer);
  const isTick = key === timer;
  const node = routeOfGroup(base, stored);
  const fromCatchAll = hasCatchAlls(base) ? yield* catchAlls.leaving(stored, node) : [];
  const group = fromCatchAll.length === 0 ? stored : withoutAlerts(stored, fromCatchAll);
  const current = yield* alertsNow(base, group, suppressions);
  const { alerts, muted } = current;
  const { lists: holdLists, state } = yield* planHolds({ state: base, now, group, muted, isTick });
  // Between two ticks, only a triggering alert can cause a notification. Without one, list no accompanying alert: the
  // fold would resume its delivery deadline, which this decision has to end, and the deadline would stay due for ever.
  const firing = isTick || alerts.triggering.length > 0 ? alerts.firing : [];
  return {
    base,
    state,
    now,
    integrationTypes,
    key,
    isTick,
    node,
    group,
    fromCatchAll,
    current,
    holdLists,
    firing,
  };
}

function hasCatchAlls(state: State): boolean {
  return routingOf(configOf(state).command.config).yielding.isInUse;
}

/** Decides about the integrations of the group's receiver, as Alertmanager would. Only a tick has such verdicts. */
function receiverDecision(situation: Situation): Decision {
  const { current, firing, group, holdLists, integrationTypes, isTick, key, node, now, state } =
    situation;
  const { alerts, hasReplaced, muted } = current;
  const { triggering } = alerts;
  const receiver = routingOf(configOf(state).command.config).receivers.get(group.receiver);
  const verdicts = (isTick ? (receiver?.integrations ?? []) : []).flatMap(
    (integration): Verdict[] => {
      const name = integrationKey(group.receiver, integration);
      if (receiver === undefined || !isDecidedNext(group, name)) return [];
      const { resolved } = selectionFor(group, name, receiver, true, alerts);
      const reason = integrationTypes.has(integration.type)
        ? reasonFor(state, now, { group, name, node, integration, firing, triggering, resolved })
        : 'this build has no such integration';
      const isWaiting = hasReplaced && muted.length === 0 && reason === 'every alert is muted';
      return [
        {
          integration: name,
          notify: isNotifyReason(reason),
          reason: isWaiting ? REPLACED : reason,
        },
      ];
    },
  );
  const { resolved } = alerts;
  return {
    kind: 'flush',
    group: key,
    tick: group.nextFlush,
    firing,
    resolved,
    ...holdLists,
    verdicts,
  };
}

/** Adds the next step of the group's escalation, the verdicts about people, and the alerts that join or leave a catch-all. */
function* withOnCall(
  plain: Decision,
  situation: Situation,
  shared: SharedContext,
): Interruptible<Decision> {
  const { base, current, fromCatchAll, group, isTick, node, now, state } = situation;
  const { onCall } = shared;
  const {
    alerts: { triggering },
    muted,
  } = current;
  const { route } = node;
  const plan = yield* planEscalation({
    state,
    now,
    onCall,
    group,
    muted,
    route,
    firing: triggering,
    isTick,
  });
  const { overdue, verdicts } = yield* onCallVerdicts(plain.verdicts, plan, situation, shared);
  const next = plan.change?.next ?? undefined;
  const catchAlls = state === base ? shared.catchAlls : new CatchAlls({ state, onCall });
  const toCatchAll = hasCatchAlls(base)
    ? yield* catchAlls.joining(group, node, triggering, next)
    : [];
  return {
    ...plain,
    verdicts,
    ...(overdue.length > 0 && { overdue }),
    ...(toCatchAll.length > 0 && { toCatchAll }),
    ...(fromCatchAll.length > 0 && { fromCatchAll }),
    ...(plan.change !== undefined && { escalation: plan.change }),
    ...(!isTick && { tick: offTickAt(group), isOffTick: true }),
  };
}

/** Adds the verdicts of the escalation, of fallbacks and of holds to the verdicts of the receiver, and then applies digests. */
function* onCallVerdicts(
  ofReceiver: readonly Verdict[],
  plan: EscalationPlan,
  { current: { alerts }, group, integrationTypes, isTick, node, now, state }: Situation,
  { digests, onCall }: SharedContext,
): Interruptible<Required<Pick<Decision, 'overdue' | 'verdicts'>>> {
  const { triggering } = alerts;
  const input = { state, group, alerts, plan, integrationTypes, isTick };
  const escalated = yield* addEscalationVerdicts(ofReceiver, input);
  const { overdue, verdicts: withFallbacks } = yield* addFallbackVerdicts(escalated, {
    ...input,
    now,
    asReceiver: (name, { integration }, selection) =>
      reasonFor(state, now, { ...selection, triggering, group, name, node, integration }),
  });
  const withHolds =
    isTick && group.ackHolds !== undefined
      ? yield* addHoldVerdicts(withFallbacks, { ...input, onCall })
      : withFallbacks;
  const verdicts = yield* digests.applyLimits(withHolds.slice(0, VERDICTS_MAX), group, triggering);
  if (group.alerts.length > 0) return { overdue, verdicts };
  // A group without alerts exists only to send owed resolutions. Do not record verdicts that merely withhold a
  // notification.
  const isOwed = ({ notify, reason }: Verdict): boolean =>
    notify || reason === WAITS_FOR_DIGEST || reason === STILL_SENDING;
  return { overdue, verdicts: verdicts.filter(isOwed) };
}

/** Adds the muted alerts to a decision, and cuts it to the size of an entry. */
function* fitted(
  decision: Decision,
  { count, muted, mutedFiring, mutedResolved }: GroupAlerts,
  onOmitted: DecideOptions['onOmitted'],
): Interruptible<Flush> {
  let flush = fitFlush({ ...decision, muted: fitMuted(muted) });
  if (flush.muted.length < muted.length && mutedResolved.length > 0) {
    // Not all muted alerts fit into the decision. List the resolved ones first, because a resolved alert can leave its
    // group only if a decision lists it.
    yield;
    flush = fitFlush({ ...decision, muted: fitMuted(mutedResolved.concat(mutedFiring)) });
  }
  const omitted = count - muted.length - flush.firing.length - flush.resolved.length;
  if (omitted > 0) onOmitted?.(omitted);
  return flush;
}

function withoutAlerts(group: Group, alerts: readonly string[]): Group {
  const left = new Set(alerts);
  return { ...group, alerts: group.alerts.filter((each) => !left.has(each)) };
}

/**
 * Truncates the muted alerts and their causes to what a decision can hold, because a decision that exceeds the size of
 * an entry could never be committed. The omitted alerts stay muted.
 */
function fitMuted(muted: readonly Muted[]): readonly Muted[] {
  const causesMax = Math.max(1, Math.floor(LIMITS.causesPerDecision / (muted.length + 1)));
  return muted
    .slice(0, LIMITS.causesPerDecision)
    .map(({ fingerprint, by }) => ({ fingerprint, by: by.slice(0, causesMax) }));
}

interface ReasonInput {
  readonly group: Group;
  /** The integration's key. */
  readonly name: string;
  readonly node: RouteNode;
  readonly integration: Integration;
  readonly firing: readonly string[];
  /** The alerts in `firing`, without the accompanying alerts. */
  readonly triggering: readonly string[];
  readonly resolved: readonly string[];
}

/**
 * Returns the reason to notify an integration, or the reason not to. The checks follow the order of Alertmanager's
 * `DedupStage.needsUpdate`.
 */
function reasonFor(state: State, now: number, each: ReasonInput): Reason {
  const { group, name, node, integration, firing, triggering, resolved } = each;
  const owedId = group.owed[name];
  const owed = owedId === undefined ? undefined : get(state.notifications, owedId);
  if (owed?.status === 'trying') return STILL_SENDING;
  if (triggering.length === 0 && resolved.length === 0) return 'every alert is muted';
  const told = group.told[name];
  const doubt = group.doubts?.[name];
  if (triggering.length === 0) {
    const reason = reasonWhenAllResolved(told, doubt, integration, resolved);
    if (firing.length === 0 || reason === 'resolved before anyone was told') return reason;
    // Only accompanying alerts fire. They keep the group open, but only a resolution is worth a notification.
    const hasNews = integration.sendResolved && hasNewResolution(resolved, told, doubt);
    return hasNews ? 'some alerts resolved' : 'every alert is muted';
  }
  if (told === undefined) return 'first notification';
  if (hasNew(triggering, certainlyNotified(told, doubt))) return 'new alerts added';
  if (hasMissedResolution(state, group, name, triggering)) return 'new alerts added';
  if (hasRenewedAlert(state, triggering, told.at)) return 'new alerts added';
  if (integration.sendResolved && hasNewResolution(resolved, told, doubt))
    return 'some alerts resolved';
  if (repeatsAt(state, node, told.at) > now) return 'nothing new, repeat interval not elapsed';
  const isAcknowledged = (key: string): boolean => get(state.acks, key) !== undefined;
  if (triggering.every(isAcknowledged)) return 'every alert is acknowledged';
  const isSilent =
    hasRule(state, 'staleAlerts') &&
    triggering.every((key) => isAcknowledged(key) || isAlertStale(state, key, now));
  return isSilent ? 'every alert is stale or acknowledged' : 'repeat interval elapsed';
}

/** Returns the time from which a notification sent at `notifiedAt` is repeated although nothing has changed. */
export function repeatsAt(
  state: Pick<State, 'facts'>,
  { route }: Pick<RouteNode, 'route'>,
  notifiedAt: number,
): number {
  // Gaps in which no node was listening do not count towards the interval, because no reading could confirm the alert
  // then.
  return notifiedAt + route.repeatIntervalMs + gapsSince(state.facts, notifiedAt);
}

/**
 * Returns the reason for a group whose alerts have all resolved. If the receiver may have been notified of a firing
 * alert, it must be notified of the resolution.
 */
function reasonWhenAllResolved(
  told: LastNotified | undefined,
  doubt: UncertainDelivery | undefined,
  integration: Integration,
  resolved: readonly string[],
): Reason {
  const mayKnow = [...(told?.firing ?? []), ...(doubt?.maybe ?? [])];
  const earlier = new Set(told?.unresolved);
  if (mayKnow.length === 0 && !resolved.some((each) => earlier.has(each)))
    return 'resolved before anyone was told';
  return integration.sendResolved
    ? 'all alerts resolved'
    : 'resolved notices are off for this integration';
}

/**
 * Whether a resolution still has to be notified. That includes a resolution that was notified before, if an attempt
 * with an unknown outcome may have reported the alert as firing again since.
 */
function hasNewResolution(
  resolved: readonly string[],
  told: LastNotified | undefined,
  doubt: UncertainDelivery | undefined,
): boolean {
  const maybe = new Set(doubt?.maybe);
  return (
    hasNew(resolved, told?.resolved ?? []) || resolved.some((fingerprint) => maybe.has(fingerprint))
  );
}

function hasNew(now: readonly string[], before: readonly string[]): boolean {
  const known = new Set(before);
  return now.some((fingerprint) => !known.has(fingerprint));
}
