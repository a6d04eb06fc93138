/**
 * What becomes of recorded decisions in the second fold: kept, replaced or dropped.
 *
 * B is asked for the decision that is due at the position of the recorded one, and so is A where B decides otherwise. Where
 * they agree the recorded one is kept, even where a reading overtook it: that happened to both.
 *
 * Promise: pure. While the states are equal every decision is kept as it was recorded.
 */

import type { Flush } from '../../../../commands/decisions.ts';
import { decideGroups, type DecideOptions } from '../../../../projections/decide.ts';
import type { State } from '../../../../projections/state.ts';
import { finished } from '../../../../projections/store/steps.ts';
import { get } from '../../../../projections/store/table.ts';
import { sameGroupIn } from './same-group.ts';

/** Ticks of one group that are no further apart, in milliseconds, are one tick. */
export const SAME_TICK_MS = 250;

export interface DecisionOutcome {
  /** `without effect`: its tick was used up before, in the record. */
  readonly what: 'kept' | 'replaced' | 'dropped' | 'without effect';
  /** The command of the second fold; null when it has none. */
  readonly flush: Flush | null;
}

type Options = Omit<DecideOptions, 'groupsMax'>;

const WITHOUT_EFFECT: DecisionOutcome = { what: 'without effect', flush: null };
const GONE: DecisionOutcome = { what: 'dropped', flush: null };

/** The outcomes of the decisions of one entry, which was appended at `at`. */
export function decisionOutcomesOf(
  flushes: readonly Flush[],
  at: number,
  { a, b }: { readonly a: State; readonly b: State },
  options: Options,
): ReadonlyMap<Flush, DecisionOutcome> {
  const effective = flushes.filter(({ group, tick }) => get(a.groups, group)?.nextFlush === tick);
  const keys = new Map<Flush, string>();
  for (const flush of effective) {
    const key = keyWithTick(flush, { a, b });
    if (key !== null) keys.set(flush, key);
  }
  const inB = decisionsOf(b, at, [...keys.values()], options);
  const outcomes = new Map<Flush, DecisionOutcome>();
  for (const flush of flushes) outcomes.set(flush, WITHOUT_EFFECT);
  const others: Flush[] = [];
  for (const flush of effective) {
    const own = inB.get(keys.get(flush) ?? '');
    if (own === undefined) outcomes.set(flush, GONE);
    else if (saysTheSame(flush, own)) outcomes.set(flush, kept(flush, own));
    else others.push(flush);
  }
  // Most decisions are as recorded; of the others some were overtaken before they were committed, in both.
  const groups = others.map(({ group }) => group);
  const inA = decisionsOf(a, at, groups, options);
  for (const flush of others) {
    const [decided, own] = [inA.get(flush.group), inB.get(keys.get(flush) ?? '')];
    if (decided === undefined || own === undefined) continue;
    const isSame = saysTheSame(decided, own);
    outcomes.set(flush, isSame ? kept(flush, own) : { what: 'replaced', flush: own });
  }
  return outcomes;
}

function kept(flush: Flush, own: Flush): DecisionOutcome {
  const isAsRecorded = own.group === flush.group && own.tick === flush.tick;
  return {
    what: 'kept',
    flush: isAsRecorded ? flush : { ...flush, group: own.group, tick: own.tick },
  };
}

/** The group of the second fold that has the tick of a recorded decision, too. */
function keyWithTick(
  { group: key, tick }: Flush,
  { a, b }: { readonly a: State; readonly b: State },
): string | null {
  const group = get(a.groups, key);
  const same = group === undefined ? null : sameGroupIn(b, a, { key, group });
  if (same === null || Math.abs(same.group.nextFlush - tick) > SAME_TICK_MS) return null;
  return same.key;
}

function decisionsOf(
  state: State,
  at: number,
  keys: readonly string[],
  options: Options,
): ReadonlyMap<string, Flush> {
  const decisions = finished(decideGroups(state, at, keys, options));
  return new Map(decisions.map((decision) => [decision.group, decision]));
}

/** Whether two decisions notify and withhold the same, for the same integrations and reasons. */
function saysTheSame(a: Flush, b: Flush): boolean {
  return (
    sameSet(a.firing, b.firing) &&
    sameSet(a.resolved, b.resolved) &&
    sameSet(a.muted.map(mutedText), b.muted.map(mutedText)) &&
    a.verdicts.length === b.verdicts.length &&
    a.verdicts.every(({ integration, reason }, i) => {
      const other = b.verdicts[i];
      return integration === other?.integration && reason === other.reason;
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
