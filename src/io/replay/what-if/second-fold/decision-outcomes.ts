/**
 * What becomes of recorded decisions in the second fold: kept, replaced or dropped.
 *
 * B is asked for the decision that is due at the position of the recorded one, and so is A where B decides otherwise. Where
 * they agree the recorded one is kept, even where a reading overtook it: that happened to both.
 *
 * Promise: pure. While the states are equal every decision is kept as it was recorded.
 */

import type { EscalationChange, Flush, Verdict } from '../../../../commands/decisions.ts';
import { decideGroups, type DecideOptions } from '../../../../projections/decide.ts';
import { integrationOfTimer } from '../../../../projections/on-call/digest-windows.ts';
import {
  groupOfTimer,
  offTickAt,
  offTickTimer,
} from '../../../../projections/on-call/off-ticks.ts';
import type { State } from '../../../../projections/state.ts';
import { finished } from '../../../../projections/store/steps.ts';
import { get } from '../../../../projections/store/table.ts';
import { sameGroupIn } from './same-group.ts';

/** Ticks of one group that are no further apart, in milliseconds, are one tick. */
const SAME_TICK_MS = 250;

function isSameTick(one: number, other: number): boolean {
  return Math.abs(one - other) <= SAME_TICK_MS;
}

export interface DecisionOutcome {
  /** `without effect`: its tick was used up before, in the record. */
  readonly what: 'kept' | 'replaced' | 'dropped' | 'without effect';
  /** The command of the second fold; null when it has none. */
  readonly flush: Flush | null;
}

export type Options = Omit<DecideOptions, 'groupsMax'>;

const WITHOUT_EFFECT: DecisionOutcome = { what: 'without effect', flush: null };
const GONE: DecisionOutcome = { what: 'dropped', flush: null };

/** The outcomes of the decisions of one entry, which was appended at `at`. */
export function decisionOutcomesOf(
  flushes: readonly Flush[],
  at: number,
  { a, b }: { readonly a: State; readonly b: State },
  options: Options,
): ReadonlyMap<Flush, DecisionOutcome> {
  const effective = flushes.filter((flush) => dueAt(a, timerOf(flush)) === flush.tick);
  const keys = new Map<Flush, string>();
  for (const flush of effective) {
    const key = sameTimerIn(b, a, timerOf(flush));
    if (key !== null) keys.set(flush, key);
  }
  const inB = decisionsOf(b, at, [...keys.values()], options);
  const outcomes = new Map<Flush, DecisionOutcome>();
  for (const flush of flushes) outcomes.set(flush, WITHOUT_EFFECT);
  const others: Flush[] = [];
  for (const flush of effective) {
    const own = inB.get(keys.get(flush) ?? '');
    if (own === undefined) outcomes.set(flush, GONE);
    else if (saysTheSame(flush, own)) outcomes.set(flush, kept(flush, own, a));
    else others.push(flush);
  }
  // Most decisions are as recorded; of the others some were overtaken before they were committed, in both.
  // All are decided again, because the decisions of one entry count together towards the limit of a digest.
  const inA = decisionsOf(a, at, others.length === 0 ? [] : [...keys.keys()].map(timerOf), options);
  for (const flush of others) {
    const [decided, own] = [inA.get(timerOf(flush)), inB.get(keys.get(flush) ?? '')];
    if (decided === undefined || own === undefined) continue;
    const isSame = saysTheSame(decided, own);
    outcomes.set(flush, isSame ? kept(flush, own, a) : { what: 'replaced', flush: own });
  }
  return outcomes;
}

/** The recorded decision, with what the second fold calls its group, its tick and the escalation that it is based on. */
function kept(flush: Flush, own: Flush, a: State): DecisionOutcome {
  const { escalation } = flush;
  // One that was overtaken in the record is overtaken here, too.
  const isCurrent = escalation?.basedOn === (get(a.groups, flush.group)?.escalation?.index ?? 0);
  const basedOn = isCurrent ? (own.escalation?.basedOn ?? escalation.basedOn) : escalation?.basedOn;
  if (own.group === flush.group && own.tick === flush.tick && basedOn === escalation?.basedOn)
    return { what: 'kept', flush };
  const rebased = escalation && basedOn !== undefined && { escalation: { ...escalation, basedOn } };
  return { what: 'kept', flush: { ...flush, group: own.group, tick: own.tick, ...rebased } };
}

/** The key in `flushTimers` of the timer that a decision uses up. */
function timerOf({ group, isOffTick }: Flush): string {
  return isOffTick === true ? offTickTimer(group) : group;
}

/** 0 if the state has no such timer. */
function dueAt(state: State, timer: string): number {
  const key = groupOfTimer(timer);
  const group = get(state.groups, key);
  return key === timer ? (group?.nextFlush ?? 0) : offTickAt(group);
}

/** The timer of `other` that is this one of `own`, and is due at the same time; null where there is none. */
export function sameTimerIn(other: State, own: State, timer: string): string | null {
  const integration = integrationOfTimer(timer);
  if (integration !== null) {
    const endIn = ({ digests }: State): number => get(digests, integration)?.endsAt ?? 0;
    return isSameTick(endIn(other), endIn(own)) ? timer : null;
  }
  const key = groupOfTimer(timer);
  const group = get(own.groups, key);
  const same = group === undefined ? null : sameGroupIn(other, own, { key, group });
  if (same === null) return null;
  const found = key === timer ? same.key : offTickTimer(same.key);
  return isSameTick(dueAt(other, found), dueAt(own, timer)) ? found : null;
}

function decisionsOf(
  state: State,
  at: number,
  keys: readonly string[],
  options: Options,
): ReadonlyMap<string, Flush> {
  const decisions = finished(decideGroups(state, at, keys, options));
  return new Map(decisions.map((decision) => [timerOf(decision), decision]));
}

/** Whether two decisions notify and withhold the same, for the same integrations and reasons. */
function saysTheSame(a: Flush, b: Flush): boolean {
  return (
    sameSet(a.firing, b.firing) &&
    sameSet(a.resolved, b.resolved) &&
    sameSet(a.muted.map(mutedText), b.muted.map(mutedText)) &&
    a.verdicts.length === b.verdicts.length &&
    a.verdicts.every((verdict, i) => isSameVerdict(verdict, b.verdicts[i])) &&
    sameSet(a.overdue ?? [], b.overdue ?? []) &&
    isSameEscalation(a.escalation, b.escalation)
  );
}

function isSameVerdict(a: Verdict, b: Verdict | undefined): boolean {
  return (
    a.integration === b?.integration &&
    a.reason === b.reason &&
    a.fallbackFor === b.fallbackFor &&
    a.isCounted === b.isCounted &&
    a.isReached === b.isReached &&
    a.via?.round === b.via?.round &&
    a.via?.step === b.via?.step &&
    a.via?.schedule === b.via?.schedule
  );
}

/** Its times count from when it was decided, which is a little before its entry. */
function isSameEscalation(
  a: EscalationChange | undefined,
  b: EscalationChange | undefined,
): boolean {
  if (a === undefined || b === undefined) return a === b;
  const [one, other] = [a.next, b.next];
  if (one === null || other === null) return one === other && a.isPause === b.isPause;
  return (
    a.isStart === b.isStart &&
    one.name === other.name &&
    one.round === other.round &&
    one.step === other.step &&
    isSameTick(one.nextAt, other.nextAt) &&
    isSameTick(one.reviewAt ?? 0, other.reviewAt ?? 0) &&
    one.reached.length === other.reached.length &&
    one.reached.every(({ dueAt, integration, isOffCall, schedule, status }, i) => {
      const reach = other.reached[i];
      return (
        integration === reach?.integration &&
        schedule === reach.schedule &&
        status === reach.status &&
        isOffCall === reach.isOffCall &&
        isSameTick(dueAt, reach.dueAt)
      );
    })
  );
}

function mutedText({ fingerprint, by }: Flush['muted'][number]): string {
  return `${fingerprint} ${by.join(' ')}`;
}

/** Alerts are listed by when they began, which may differ by some milliseconds. */
function sameSet(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  if (a.every((each, i) => each === b[i])) return true;
  const all = new Set(a);
  return b.every((each) => all.has(each));
}
