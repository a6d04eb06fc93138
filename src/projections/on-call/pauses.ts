/**
 * Pauses of escalations, and the wake-ups by which a leader looks at an escalation before the next tick of its group.
 *
 * Promise: the fold may pause an escalation, but only a leader resumes it, because only a leader knows which alerts are
 * muted and who is on call. So the fold wakes an escalation whenever one of its alerts may be open again.
 */

import { causeFrom } from '../../commands/causes.ts';
import type { Muted } from '../../commands/decisions.ts';
import { RESUME_WITHIN_MS_DEFAULT } from '../../commands/on-call.ts';
import { configOf, routeOfGroup } from '../match/routing.ts';
import { hasRule } from '../rules.ts';
import type { State } from '../state.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { sorted, type Steps } from '../store/steps.ts';
import type { Escalation } from '../tables/groups.ts';
import type { Transaction } from '../transaction.ts';
import { directoryOf } from './directory.ts';
import { moveOffTick } from './off-ticks.ts';

/** Alerts that are read between two pauses of the work. */
const ALERTS_PER_STEP = 1_024;

/** 0 if the escalation never pauses. */
export function resumeWithinMsOf(
  state: Pick<State, 'config' | 'reducers'>,
  { name }: Pick<Escalation, 'name'>,
): number {
  if (!hasRule(state, 'pauses')) return 0;
  const policy = directoryOf(configOf(state).command.config).policies.get(name);
  return policy?.resumeWithinMs ?? RESUME_WITHIN_MS_DEFAULT;
}

/** What has muted the alerts that an escalation has notified. */
export interface MutedAlerts {
  /** The alerts that a silence or a time interval mutes: a person has dealt with them. */
  readonly silenced: ReadonlySet<string>;
  /** The alerts that are only inhibited, each with the fingerprint of one alert that inhibits it. */
  readonly inhibited: ReadonlyMap<string, string>;
}

export function* mutedAmong(
  alerts: readonly string[],
  muted: readonly Muted[],
): Steps<MutedAlerts> {
  const [silenced, inhibited] = [new Set<string>(), new Map<string, string>()];
  const notified = new Set(muted.length === 0 ? [] : alerts);
  for (const [i, { by, fingerprint }] of muted.entries()) {
    if (i % ALERTS_PER_STEP === ALERTS_PER_STEP - 1) yield;
    if (!notified.has(fingerprint)) continue;
    const causes = by.map(causeFrom);
    if (causes.some((cause) => cause?.kind !== 'inhibition')) silenced.add(fingerprint);
    else inhibited.set(fingerprint, causes[0]?.subject ?? '');
  }
  return { silenced, inhibited };
}

/** Makes a decision about the escalation of a group due at once. */
export function wake(tx: Transaction, key: string): void {
  // A storm of alerts must not outdate one decision after the other.
  if ((tx.get('groups', key)?.escalation?.reviewAt ?? Infinity) > tx.at) decideAgain(tx, key);
}

/** Makes a decision due at once, and makes the fold ignore any decision that was made before this entry. */
function decideAgain(tx: Transaction, key: string): void {
  const group = tx.get('groups', key);
  if (group?.escalation === undefined) return;
  const reviewAt = Math.min(group.escalation.reviewAt ?? Infinity, tx.at);
  const after = { ...group, escalation: { ...group.escalation, reviewAt, index: tx.index } };
  moveOffTick(tx, key, group, after);
  tx.put('groups', key, after);
}

/** Called at the end of an entry that has changed an override, or has ended an inhibition that paused an escalation. */
export function* wakeAffected(tx: Transaction): Steps<void> {
  const policies = new Set<string>();
  for (const { name, steps } of tx.config?.command.config.escalations ?? []) {
    yield;
    if (steps.some(({ notify }) => notify.some((each) => tx.changedSchedules.has(each))))
      policies.add(name);
  }
  if (policies.size === 0 && !tx.hasEndedInhibition) return;
  const affected = yield* tx.selected('groups', ({ alerts, escalation }) => {
    if (escalation?.pause === undefined) return policies.has(escalation?.name ?? '');
    return tx.hasEndedInhibition && escalation.pause.cause === 'inhibited' && alerts.length > 0;
  });
  // The order of a table differs between members.
  for (const key of yield* sorted([...affected.keys()], compareStrings)) {
    yield* tx.pauseAmong('flushTimers');
    // A hand-over that was decided before an override changed may name the wrong person.
    if (affected.get(key)?.escalation?.pause === undefined) decideAgain(tx, key);
    else wake(tx, key);
  }
}

/**
 * Called when the acknowledgement of an alert has ended: its group gets an extra tick, at which an escalation can start. The
 * receiver of the route keeps its regular ticks, as when another integration catches up (`alerts/missed-ticks.ts`).
 */
export function startSoon(tx: Transaction, key: string): void {
  const group = hasRule(tx, 'promptRestarts') ? tx.get('groups', key) : undefined;
  if (group === undefined || !group.flushed || group.regularTick !== undefined) return;
  const isRunning = group.escalation !== undefined && group.escalation.pause === undefined;
  if (isRunning || routeOfGroup(tx, group).route.escalation === undefined) return;
  // A tick names one decision, so it must differ from the tick of the last decision.
  const tick = Math.max(tx.at, (group.last?.at ?? 0) + 1);
  if (group.nextFlush <= tick) return;
  tx.clearTimer('flushTimers', key, group.nextFlush);
  tx.setTimer('flushTimers', key, tick);
  tx.put('groups', key, { ...group, nextFlush: tick, regularTick: group.nextFlush });
}
