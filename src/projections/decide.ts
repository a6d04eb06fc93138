/**
 * The decisions that are due: for each group whose tick has come, which integrations to notify and
 * which not, with the reason.
 *
 * Promise: a pure function of the state and the time. It writes nothing: the leader appends its
 * result, which takes effect when it is folded. It uses no network, and time zones only through the
 * function that it gets. It works in steps; groups that it has not reached are still due in the
 * next call, and no decision is made twice.
 */

import {
  isNotifyReason,
  VERDICTS_MAX,
  type Flush,
  type Muted,
  type Reason,
  type Verdict,
} from '../commands/decisions.ts';
import { integrationKey, type Integration } from '../commands/config.ts';
import { fittedFlush } from '../commands/entry-size.ts';
import { LIMITS } from '../commands/limits.ts';
import { certainlyNotified } from './notifications/uncertain-deliveries.ts';
import { gapsSince } from './time/gaps.ts';
import { alertsNow } from './alerts/group-alerts.ts';
import { isDecidedNext, STILL_SENDING } from './alerts/missed-ticks.ts';
import type { LocalTimeIn } from './suppressors/muting.ts';
import { configOf, routeOfGroup, routingOf, type RouteNode } from './match/routing.ts';
import { selectionFor } from './on-call/announced.ts';
import { DigestCounts } from './on-call/digest-verdicts.ts';
import { HELD, integrationOfTimer } from './on-call/digest-windows.ts';
import { planEscalation } from './on-call/escalation-plan.ts';
import { withFallbackVerdicts } from './on-call/fallback-verdicts.ts';
import { withFurtherVerdicts } from './on-call/further-verdicts.ts';
import { usesOnCall } from './on-call/group-parts.ts';
import { groupOfTimer, offTickAt } from './on-call/off-ticks.ts';
import { OnCallNow } from './on-call/on-call-now.ts';
import { isAlertStale } from './prometheus/stale.ts';
import { hasRule } from './rules.ts';
import type { UncertainDelivery, Group, State, LastNotified } from './state.ts';
import type { Steps } from './store/steps.ts';
import { Suppressions } from './suppressors/suppressions.ts';
import { get } from './store/table.ts';
import { hasDue, oldestDue, someDue } from './store/timers.ts';

export interface DecideOptions {
  readonly localTimeIn: LocalTimeIn;
  /** Integration types that this build can send. */
  readonly senders: ReadonlySet<string>;
  /** The most groups at once, so that one entry stays small. */
  readonly groupsMax: number;
  /** Only groups whose tick had come by this time; `now` when left out. */
  readonly dueBy?: number;
  /**
   * Called before the first group, when what all groups share is prepared. Its result is called after
   * each group: whether to return the decisions so far. Without it all of them are made.
   */
  readonly startBudget?: () => () => boolean;
  /** Called with the number of alerts that are not muted and do not fit into a decision. */
  readonly onOmitted?: (count: number) => void;
}

/**
 * Due groups are taken in the cheapest order until one has waited this long. Groups with a very short `group_interval` are
 * always due, and in that order they would keep the other groups waiting.
 */
const ANY_ORDER_MS = 1_000;

/** The decisions that are due at `now`, those of the longest-waiting groups first. */
export function* decide(
  state: State,
  now: number,
  options: DecideOptions,
): Steps<readonly Flush[]> {
  const dueBy = options.dueBy ?? now;
  // Steps have a time to keep, so none may wait for the whole of a backlog.
  const escalates = state.config?.command.config.escalations !== undefined;
  const isBehind = hasDue(state.flushTimers, dueBy - ANY_ORDER_MS);
  const due = (escalates || isBehind ? oldestDue : someDue)(
    state.flushTimers,
    dueBy,
    options.groupsMax,
  ).filter(({ key }) => integrationOfTimer(key) === null);
  // A tick also takes the steps that are due, so a group is decided once.
  const timers = new Map(due.map(({ key }) => [groupOfTimer(key), key]));
  const isTickDue = (key: string): boolean => (get(state.groups, key)?.nextFlush ?? 0) <= dueBy;
  const keys = [...timers].map(([key, timer]) => (key === timer || isTickDue(key) ? key : timer));
  return yield* decideGroups(state, now, keys, options);
}

/** The decision about each of these groups as it would be at `now`, whether its tick has come or not. A key may be that of its second timer. */
export function* decideGroups(
  state: State,
  now: number,
  keys: readonly string[],
  options: Omit<DecideOptions, 'groupsMax' | 'dueBy'>,
): Steps<readonly Flush[]> {
  if (keys.length === 0) return [];
  const suppressions = yield* Suppressions.at({ state, now, localTimeIn: options.localTimeIn });
  const isEnough = options.startBudget?.();
  const onCall = new OnCallNow(state, now, options.localTimeIn);
  const turn = { suppressions, digests: new DigestCounts(state), onCall };
  const flushes: Flush[] = [];
  for (const key of keys) {
    const group = get(state.groups, groupOfTimer(key));
    if (group === undefined) continue;
    flushes.push(yield* flushOf(state, now, key, group, turn, options));
    if (isEnough?.() === true) break;
    yield;
  }
  return flushes;
}

const REPLACED: Reason = 'every alert was replaced, and its successor still fires';

/** What the decisions of one call share. */
interface Turn {
  readonly suppressions: Suppressions;
  readonly digests: DigestCounts;
  readonly onCall: OnCallNow;
}

function* flushOf(
  state: State,
  now: number,
  timer: string,
  group: Group,
  { digests, onCall, suppressions }: Turn,
  { onOmitted, senders }: Pick<DecideOptions, 'onOmitted' | 'senders'>,
): Steps<Flush> {
  const { config } = configOf(state).command;
  const key = groupOfTimer(timer);
  const isTick = key === timer;
  const node = routeOfGroup(state, group);
  const { alerts, count, isOnlyReplaced, muted, mutedEnds, mutedFiring, replaced } =
    yield* alertsNow(state, group, suppressions);
  const { firing, resolved } = alerts;
  const receiver = routingOf(config).receivers.get(group.receiver);
  let verdicts: readonly Verdict[] = (isTick ? (receiver?.integrations ?? []) : []).flatMap(
    (integration): Verdict[] => {
      const name = integrationKey(group.receiver, integration);
      if (receiver === undefined || !isDecidedNext(group, name)) return [];
      const selection = selectionFor(group, name, receiver, true, alerts);
      const reason = senders.has(integration.type)
        ? reasonFor(state, now, {
            group,
            name,
            node,
            integration,
            firing,
            resolved: selection.resolved,
          })
        : 'this build has no such integration';
      const isWaiting = isOnlyReplaced && reason === 'every alert is muted';
      return [
        {
          integration: name,
          notify: isNotifyReason(reason),
          reason: isWaiting ? REPLACED : reason,
        },
      ];
    },
  );
  let about: Omit<Flush, 'muted' | 'verdicts'> = {
    kind: 'flush',
    group: key,
    tick: group.nextFlush,
    firing,
    resolved,
  };
  if (usesOnCall(config, group)) {
    const plan = yield* planEscalation({
      state,
      now,
      onCall,
      group,
      muted,
      route: node.route,
      firing: replaced.size === 0 ? firing : firing.filter((each) => !replaced.has(each)),
      isTick,
    });
    const further = { state, group, alerts, plan, senders, isTick };
    const { overdue, verdicts: all } = yield* withFallbackVerdicts(
      yield* withFurtherVerdicts(verdicts, further),
      {
        ...further,
        now,
        asReceiver: (name, { integration }, selection) =>
          reasonFor(state, now, { ...selection, group, name, node, integration }),
      },
    );
    verdicts = yield* digests.applied(all.slice(0, VERDICTS_MAX), group, firing);
    // A group that only waits for ends withholds nothing.
    if (group.alerts.length === 0)
      verdicts = verdicts.filter(
        (each) => each.notify || each.reason === HELD || each.reason === STILL_SENDING,
      );
    if (overdue.length > 0) about = { ...about, overdue };
    if (plan.change !== undefined) about = { ...about, escalation: plan.change };
    if (!isTick) about = { ...about, tick: offTickAt(group), isOffTick: true };
  }
  let flush = fittedFlush({ ...about, muted: named(muted), verdicts });
  if (flush.muted.length < muted.length && mutedEnds.length > 0) {
    // Only alerts that a decision names leave their group, so the resolved ones go first.
    yield;
    flush = fittedFlush({ ...about, muted: named(mutedEnds.concat(mutedFiring)), verdicts });
  }
  const omitted = count - muted.length - flush.firing.length - flush.resolved.length;
  if (omitted > 0) onOmitted?.(omitted);
  return flush;
}

/**
 * The muted alerts and causes that a decision can name. The others are muted as well; a decision
 * that is too large for an entry could never be committed.
 */
function named(muted: readonly Muted[]): readonly Muted[] {
  const causesMax = Math.max(1, Math.floor(LIMITS.causesPerDecision / (muted.length + 1)));
  return muted
    .slice(0, LIMITS.causesPerDecision)
    .map(({ fingerprint, by }) => ({ fingerprint, by: by.slice(0, causesMax) }));
}

interface Case {
  readonly group: Group;
  /** The integration's key. */
  readonly name: string;
  readonly node: RouteNode;
  readonly integration: Integration;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

/**
 * Whether to notify, and why: the order of Alertmanager's `DedupStage.needsUpdate`, with a reason
 * for each refusal.
 */
function reasonFor(state: State, now: number, each: Case): Reason {
  const { group, name, node, integration, firing, resolved } = each;
  const owedId = group.owed[name];
  const owed = owedId === undefined ? undefined : get(state.notifications, owedId);
  if (owed?.status === 'trying') return STILL_SENDING;
  if (firing.length === 0 && resolved.length === 0) return 'every alert is muted';
  const told = group.told[name];
  const doubt = group.doubts?.[name];
  if (firing.length === 0) return allResolved(told, doubt, integration, resolved);
  if (told === undefined) return 'first notification';
  if (hasNew(firing, certainlyNotified(told, doubt))) return 'new alerts added';
  if (integration.sendResolved && hasEnded(resolved, told, doubt)) return 'some alerts resolved';
  if (repeatsAt(state, node, told.at) > now) return 'nothing new, repeat interval not elapsed';
  // A replaced alert is never the reason for a repeat.
  const open = firing.filter((fingerprint) => get(state.alerts, fingerprint)?.resolved !== true);
  if (open.length === 0) return REPLACED;
  const isAcknowledged = (key: string): boolean => get(state.acks, key) !== undefined;
  if (open.every(isAcknowledged)) return 'every alert is acknowledged';
  const isSilent =
    hasRule(state, 'staleAlerts') &&
    open.every((key) => isAcknowledged(key) || isAlertStale(state, key, now));
  return isSilent ? 'every alert is stale or acknowledged' : 'repeat interval elapsed';
}

/**
 * The time from which the next decision repeats a notification of `notifiedAt` although nothing is
 * new.
 */
export function repeatsAt(
  state: Pick<State, 'facts'>,
  { route }: Pick<RouteNode, 'route'>,
  notifiedAt: number,
): number {
  // Gaps do not count, because in a gap there is no reading that confirms the alert.
  return notifiedAt + route.repeatIntervalMs + gapsSince(state.facts, notifiedAt);
}

/** A receiver that may have been notified of a firing alert must be notified of its end. */
function allResolved(
  told: LastNotified | undefined,
  doubt: UncertainDelivery | undefined,
  integration: Integration,
  resolved: readonly string[],
): Reason {
  // Usually there is no uncertain delivery, and a new group has no last notification.
  const mayKnow = [...(told?.firing ?? []), ...(doubt?.maybe ?? [])];
  const earlier = new Set(told?.unresolved);
  if (mayKnow.length === 0 && !resolved.some((each) => earlier.has(each)))
    return 'resolved before anyone was told';
  return integration.sendResolved
    ? 'all alerts resolved'
    : 'resolved notices are off for this integration';
}

/**
 * Whether there is an end that was not notified, or not since the alert may have been notified
 * again.
 */
function hasEnded(
  resolved: readonly string[],
  told: LastNotified,
  doubt: UncertainDelivery | undefined,
): boolean {
  const maybe = new Set(doubt?.maybe);
  return hasNew(resolved, told.resolved) || resolved.some((fingerprint) => maybe.has(fingerprint));
}

function hasNew(now: readonly string[], before: readonly string[]): boolean {
  const known = new Set(before);
  return now.some((fingerprint) => !known.has(fingerprint));
}
