/**
 * Determines whether each recorded decision is kept, replaced or dropped in the second fold (B).
 *
 * At the position of a recorded decision, B computes its own decision. If the two differ, the decision is also computed
 * again from the recorded state (A). If A and B agree, the recorded decision is kept: it was only overtaken by a
 * reading before it was committed, and that happens on both sides.
 *
 * As long as the states of A and B are equal, every decision is kept as it was recorded.
 */

import {
  heldBy,
  type EscalationChange,
  type Flush,
  type Verdict,
} from '#commands/notifications/decisions.ts';
import { decideGroups, type DecideOptions } from '#decisions/decide.ts';
import { integrationOfTimer } from '#fold/alerting/on-call/digest-windows.ts';
import { groupOfTimer, offTickAt, offTickTimer } from '#state/off-ticks.ts';
import type { State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { sameGroupIn } from './same-group.ts';

/** Ticks of one group that are at most this many milliseconds apart count as the same tick. */
const SAME_TICK_MS = 250;

function isSameTick(one: number, other: number): boolean {
  return Math.abs(one - other) <= SAME_TICK_MS;
}

export interface DecisionOutcome {
  /**
   * `without effect` means that the decision had no effect in the record either, because its tick had already been
   * used.
   */
  readonly what: 'kept' | 'replaced' | 'dropped' | 'without effect';
  /** The command for the second fold; null if it gets none. */
  readonly flush: Flush | null;
}

export type Options = Omit<DecideOptions, 'groupsMax'>;

const WITHOUT_EFFECT: DecisionOutcome = { what: 'without effect', flush: null };
const GONE: DecisionOutcome = { what: 'dropped', flush: null };

/** Returns the outcome of each decision in one entry, which was appended at the time `at`. */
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
    else if (isSameDecision(flush, own)) outcomes.set(flush, keepDecision(flush, own, a));
    else others.push(flush);
  }
  // B disagrees with the decisions in `others`, but some of them were merely overtaken before they were committed.
  // Decide again in A to find out. Decide all groups of the entry, because its decisions count together towards the
  // limit of a digest.
  const inA = decisionsOf(a, at, others.length === 0 ? [] : [...keys.keys()].map(timerOf), options);
  for (const flush of others) {
    const decided = inA.get(timerOf(flush));
    const own = inB.get(keys.get(flush) ?? '');
    if (decided === undefined || own === undefined) continue;
    const isSame = isSameDecision(decided, own);
    outcomes.set(flush, isSame ? keepDecision(flush, own, a) : { what: 'replaced', flush: own });
  }
  return outcomes;
}

/** Returns the recorded decision, rewritten with the second fold's group key, tick and escalation index. */
function keepDecision(flush: Flush, own: Flush, a: State): DecisionOutcome {
  const { escalation } = flush;
  // If the decision's escalation was already outdated in the record, keep it outdated in the second fold too.
  const isCurrent = escalation?.basedOn === (get(a.groups, flush.group)?.escalation?.index ?? 0);
  const basedOn = isCurrent ? (own.escalation?.basedOn ?? escalation.basedOn) : escalation?.basedOn;
  if (own.group === flush.group && own.tick === flush.tick && basedOn === escalation?.basedOn)
    return { what: 'kept', flush };
  const rebased = escalation && basedOn !== undefined && { escalation: { ...escalation, basedOn } };
  return { what: 'kept', flush: { ...flush, group: own.group, tick: own.tick, ...rebased } };
}

/** Returns the key in `flushTimers` of the timer that a decision consumes. */
function timerOf({ group, isOffTick }: Flush): string {
  return isOffTick === true ? offTickTimer(group) : group;
}

/** Returns when a timer is due, or 0 if the state has no such timer. */
function dueAt(state: State, timer: string): number {
  const key = groupOfTimer(timer);
  const group = get(state.groups, key);
  return key === timer ? (group?.nextFlush ?? 0) : offTickAt(group);
}

/**
 * Returns the timer in `other` that corresponds to `timer` in `own` and is due at the same time, or null if there is
 * none.
 */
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
  const decisions = runToCompletion(decideGroups(state, at, keys, options));
  return new Map(decisions.map((decision) => [timerOf(decision), decision]));
}

/** Returns whether two decisions notify and withhold the same alerts, for the same integrations and reasons. */
function isSameDecision(a: Flush, b: Flush): boolean {
  return (
    sameSet(a.firing, b.firing) &&
    sameSet(a.resolved, b.resolved) &&
    sameSet(a.muted.map(mutedText), b.muted.map(mutedText)) &&
    a.verdicts.length === b.verdicts.length &&
    a.verdicts.every((verdict, i) => isSameVerdict(verdict, b.verdicts[i])) &&
    sameSet(a.overdue ?? [], b.overdue ?? []) &&
    (a.held === undefined) === (b.held === undefined) &&
    sameSet(heldBy(a), heldBy(b)) &&
    sameSet(a.released ?? [], b.released ?? []) &&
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

/**
 * Compares times with a tolerance, because an escalation's times count from the moment of the decision, which is
 * slightly before its entry.
 */
function isSameEscalation(
  a: EscalationChange | undefined,
  b: EscalationChange | undefined,
): boolean {
  if (a === undefined || b === undefined) return a === b;
  const one = a.next;
  const other = b.next;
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

/**
 * Compares without regard to order. Alerts are listed by when they began, which may differ by a few milliseconds
 * between the folds.
 */
function sameSet(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  if (a.every((each, i) => each === b[i])) return true;
  const all = new Set(a);
  return b.every((each) => all.has(each));
}

/**
 * Yields the recorded decisions that are kept, each with its version in B. A replaced decision creates notifications of
 * its own, which are not paired.
 */
export function* keptPairs(
  outcomes: ReadonlyMap<Flush, DecisionOutcome>,
): Generator<readonly [Flush, Flush]> {
  for (const [recorded, { flush, what }] of outcomes) {
    if (what === 'kept' && flush !== null) yield [recorded, flush];
  }
}
