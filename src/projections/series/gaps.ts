/**
 * Gaps, in which no node listened: the process was stopped, the machine was suspended, or the
 * cluster had no leader.
 *
 * Promise: from reducer version 2 on, a gap counts neither towards `for` and `missing` nor towards
 * a repeat interval, and pushed alerts get the same time to be renewed. The number of stored gaps
 * is bounded: the oldest are merged, which makes a deadline later and never earlier.
 */

import type { Lead } from '../../commands/leadership.ts';
import type { Breach, Facts, Gap, State } from '../state.ts';
import type { Transaction } from '../transaction.ts';
import type { LeaderBegan } from '../transitions.ts';
import { hasRule } from '../rules.ts';

/**
 * After a longer gap monitors and senders get their full time again. Inputs of a shorter one may
 * still wait at a member, or be sent again.
 */
const LONG_GAP_MS = 10_000;
/** A change of leaders, or a pause of the runtime, is shorter than this. */
export const GAP_MS = 1_000;
const GAPS_MAX = 64;

/** Folds the gap that a leader records; returns by how much log time was set forward. */
export function resumeListening(tx: Transaction, command: Lead): number {
  const { previousAt, stepMs = 0 } = command;
  const quietMs = longGapBefore(command, tx.at);
  if (quietMs > 0) {
    tx.facts = { ...tx.facts, listeningSince: tx.at };
    tx.note({ kind: 'gap', quietMs });
  }
  tx.note(leaderBegan(command, tx.at));
  if (previousAt === 0) return 0;
  if (!hasRule(tx, 'gaps')) return 0;
  const { gaps = [] } = tx.facts;
  // Two successive leaders may record overlapping gaps; the first gap has none before it.
  const ms = tx.at - Math.max(previousAt, gaps.at(-1)?.until ?? 0);
  if (ms <= GAP_MS) return 0;
  const gap = { until: tx.at, ms, ...(stepMs === 0 ? {} : { stepMs }) };
  tx.facts = { ...tx.facts, gaps: withGap(gaps, gap) };
  return stepMs;
}

/**
 * The length of the gap before a node began to lead, in milliseconds; 0 if it was so short that
 * monitors continue.
 */
export function longGapBefore({ previousAt, stepMs = 0 }: Lead, at: number): number {
  const quietMs = previousAt === 0 ? 0 : at - previousAt - stepMs;
  return quietMs > LONG_GAP_MS ? quietMs : 0;
}

/** The new leader, and how long there was none. */
export function leaderBegan({ node, previousAt, stepMs = 0 }: Lead, at: number): LeaderBegan {
  const leaderlessMs = previousAt === 0 ? 0 : Math.max(0, at - previousAt - stepMs);
  return { kind: 'leader', node, previousAt, leaderlessMs };
}

function withGap(gaps: readonly Gap[], gap: Gap): readonly Gap[] {
  const all = [...gaps, gap];
  const [oldest, second, ...others] = all;
  if (all.length <= GAPS_MAX || oldest === undefined || second === undefined) return all;
  // Most gaps have no step of log time.
  const stepMs = (oldest.stepMs ?? 0) + (second.stepMs ?? 0);
  const both = { until: second.until, ms: oldest.ms + second.ms };
  return [stepMs === 0 ? both : { ...both, stepMs }, ...others];
}

/** The length of all gaps since `since` in log time, in milliseconds. */
export function gapsSince(facts: Facts, since: number): number {
  return sumSince(facts, since, ({ ms }) => ms);
}

/** A log time without the gaps so far. Durations between two such times contain no gap. */
export function listeningTime(facts: Facts, at: number): number {
  return facts.gaps === undefined ? at : at - gapsSince(facts, 0);
}

/** The same as {@link gapsSince} without steps of log time. */
export function lostSince(facts: Facts, since: number): number {
  return sumSince(facts, since, ({ ms, stepMs = 0 }) => ms - stepMs);
}

function sumSince({ gaps = [] }: Facts, since: number, msOf: (gap: Gap) => number): number {
  let sum = 0;
  for (let i = gaps.length - 1; i >= 0; i--) {
    const gap = gaps[i];
    if (gap === undefined || gap.until <= since) break;
    sum += msOf(gap);
  }
  return sum;
}

/**
 * When `for` ends for a breach that lasts, including all gaps. A breach without `gapsMs` was never
 * postponed.
 */
export function firesAt(facts: Facts, breach: Breach): number {
  return breach.firesAt + gapsSince(facts, breach.since) - (breach.gapsMs ?? 0);
}

/** By page and by table of breaches, because states are immutable. */
const pending = new WeakMap<object, boolean>();

/** Whether any breach waits for the end of its `for`. Only changed pages are read again. */
export function hasPending(breaches: State['breaches']): boolean {
  return cached(breaches, () =>
    Object.values(breaches)
      .flatMap((directory) => Object.values(directory))
      .some((page) =>
        cached(page, () => page.rows.some((row) => row.some((each) => each.firesAt > 0))),
      ),
  );
}

function cached(part: object, search: () => boolean): boolean {
  const found = pending.get(part) ?? search();
  pending.set(part, found);
  return found;
}
