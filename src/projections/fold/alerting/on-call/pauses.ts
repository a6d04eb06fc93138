/**
 * Supports paused escalations, and wakes an escalation: makes the leader decide about it before the group's next tick.
 *
 * The fold can pause an escalation, but only the leader can resume it, because only the leader evaluates which alerts
 * are muted and who is on call. So the fold wakes an escalation whenever one of its alerts may need attention again.
 */

import { causeFrom } from '#commands/notifications/causes.ts';
import type { Muted, Verdict } from '#commands/notifications/decisions.ts';
import { RESUME_WITHIN_MS_DEFAULT } from '#commands/on-call/escalations.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routeOfGroup } from '#state/match/routing.ts';
import type { Group, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import type { Escalation } from '#state/tables/groups.ts';
import type { Transaction } from '#state/transaction.ts';
import { addExtraTick } from '../alerts/missed-ticks.ts';
import { directoryOf } from './directory.ts';
import { updateEscalation } from './group-parts.ts';

/** The number of alerts to read before yielding to the event loop. */
const ALERTS_PER_YIELD = 1_024;

/**
 * Returns how long an escalation can stay paused before it ends (`resume_within`), or 0 if it ends at once instead of
 * pausing.
 */
export function resumeWithinMsOf(
  state: Pick<State, 'config' | 'reducers'>,
  { name }: Pick<Escalation, 'name'>,
): number {
  if (!hasRule(state, 'pauses')) return 0;
  const policy = directoryOf(configOf(state).command.config).policies.get(name);
  return policy?.resumeWithinMs ?? RESUME_WITHIN_MS_DEFAULT;
}

/**
 * Whether any open alert of the group resumes its paused escalation at the time `now`, as when one pod replaces
 * another. Later, only an alert of the escalation resumes it.
 */
export function resumesForAnyAlert(
  state: Pick<State, 'config' | 'reducers'>,
  group: Group,
  now: number,
): boolean {
  const pause = group.escalation?.pause;
  if (pause?.hasTicked !== true) return true;
  if (pause.cause !== 'resolved' || !hasRule(state, 'replacementsResume')) return false;
  return now < pause.since + routeOfGroup(state, group).route.groupIntervalMs;
}

/** The muted alerts of an escalation, split by what mutes them. */
export interface MutedAlerts {
  /**
   * The alerts that a silence or a time interval mutes. A person chose to mute them, so the escalation does not wait
   * for them.
   */
  readonly silenced: ReadonlySet<string>;
  /** The alerts that are muted only by inhibition, each mapped to the fingerprint of one alert that inhibits it. */
  readonly inhibited: ReadonlyMap<string, string>;
}

/** Returns which of `alerts` a decision lists as muted, split into silenced and inhibited alerts. */
export function* mutedAmong(
  alerts: readonly string[],
  muted: readonly Muted[],
): Interruptible<MutedAlerts> {
  const silenced = new Set<string>();
  const inhibited = new Map<string, string>();
  const notified = new Set(muted.length === 0 ? [] : alerts);
  for (const [i, { by, fingerprint }] of muted.entries()) {
    if (i % ALERTS_PER_YIELD === ALERTS_PER_YIELD - 1) yield;
    if (!notified.has(fingerprint)) continue;
    const causes = by.map(causeFrom);
    if (causes.some((cause) => cause?.kind !== 'inhibition')) silenced.add(fingerprint);
    else inhibited.set(fingerprint, causes[0]?.subject ?? '');
  }
  return { silenced, inhibited };
}

/** Makes the leader decide about the escalation of group `key` at once. */
export function wake(tx: Transaction, key: string): void {
  // Do nothing if a decision is due already. Each wake-up invalidates the decision in flight, so during a storm of
  // alerts no decision would ever take effect.
  if ((tx.get('groups', key)?.escalation?.reviewAt ?? Infinity) > tx.at) decideAgain(tx, key);
}

/** Makes a new decision about the escalation due at once. */
function decideAgain(tx: Transaction, key: string): void {
  updateEscalation(tx, key, (escalation) => {
    escalation.reviewAt = Math.min(escalation.reviewAt ?? Infinity, tx.at);
  });
}

/**
 * Wakes the escalations that this entry affects: escalations whose policy has changed or uses a changed schedule, also
 * if they could not start, and paused escalations whose inhibition may have ended. Called at the end of the entry.
 */
export function* wakeAffected(tx: Transaction): Interruptible<void> {
  const policies = new Set(tx.changedPolicies);
  for (const { name, steps } of tx.config?.command.config.escalations ?? []) {
    yield;
    if (steps.some(({ notify }) => notify.some((each) => tx.changedSchedules.has(each))))
      policies.add(name);
  }
  if (policies.size + tx.changedSchedules.size === 0 && !tx.hasEndedInhibition) return;
  const affected = yield* tx.selected('groups', (group) => {
    const { alerts, escalation, pageTo } = group;
    const isChanged = (policy: string | null): boolean =>
      policy !== null &&
      (policies.has(policy) || (pageTo !== undefined && tx.changedSchedules.has(pageTo)));
    if (escalation === undefined) return isChanged(unstaffedPolicyOf(group));
    if (escalation.pause === undefined) return isChanged(escalation.name);
    return tx.hasEndedInhibition && escalation.pause.cause === 'inhibited' && alerts.length > 0;
  });
  // Sort the keys, because members iterate over a table in different orders.
  for (const key of yield* sortInterruptibly([...affected.keys()], compareStrings)) {
    yield;
    const escalation = affected.get(key)?.escalation;
    if (escalation === undefined) scheduleExtraTick(tx, key);
    // Invalidate any decision in flight: a hand-over that was decided before the override changed may name the wrong
    // person.
    else if (escalation.pause === undefined) decideAgain(tx, key);
    else wake(tx, key);
  }
}

/** Whether a decision found nobody on call in any step of its group's policy. */
export function isUnstaffed(verdicts: readonly Pick<Verdict, 'reason'>[]): boolean {
  return verdicts.some(({ reason }) => reason === 'nobody is on call');
}

/** Returns the group's policy if its last decision found nobody on call in any step. Otherwise returns null. */
export function unstaffedPolicyOf({ last }: Group): string | null {
  // In this verdict, `integration` holds the name of the policy.
  return last?.verdicts.find(({ reason }) => reason === 'nobody is on call')?.integration ?? null;
}

/**
 * Gives a group an extra tick now, so that an escalation can start without waiting for `group_interval`. Called when
 * the acknowledgement of one of its alerts has ended. The route's receiver keeps its regular ticks, as it does after a
 * missed tick (see `alerts/missed-ticks.ts`).
 */
export function scheduleExtraTick(tx: Transaction, key: string): void {
  const group = hasRule(tx, 'promptRestarts') ? tx.get('groups', key) : undefined;
  if (group === undefined || !group.flushed || group.regularTick !== undefined) return;
  const isRunning = group.escalation !== undefined && group.escalation.pause === undefined;
  if (isRunning || routeOfGroup(tx, group).route.escalation === undefined) return;
  addExtraTick(tx, key);
}
