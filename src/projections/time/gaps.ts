/**
 * Gaps, in which no node listened: the process was stopped, the machine was suspended, or the
 * cluster had no leader.
 *
 * Promise: from reducer version 2 on, a gap counts neither towards `for` and `missing` nor towards
 * a repeat interval, and pushed alerts get the same time to be renewed. The number of stored gaps
 * is bounded: two are merged into one, which makes a deadline later and never earlier.
 */

import type { Lead } from '../../commands/leadership.ts';
import type { Breach, Facts, Gap, State } from '../state.ts';
import type { Transaction } from '../transaction.ts';
import type { LeaderBegan } from '../transitions.ts';
import { hasRule } from '../rules.ts';

/** After a longer gap senders get time to return. Inputs of a shorter gap may still wait at a member, or be sent again. */
const LONG_GAP_MS = 10_000;
/** A change of leaders, or a pause of the runtime, is shorter than this. */
export const GAP_MS = 1_000;
const GAPS_MAX = 64;
/** The time that senders get after a long gap to connect again and to send. */
export const RETURN_MS = 120_000;
/** Long gaps in quick succession that each give senders their time. */
const RESUMPTIONS_MAX = 16;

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
  tx.facts = { ...tx.facts, gaps: withGap(tx, gaps, gap) };
  if (quietMs > 0 && hasRule(tx, 'resumedWaits')) {
    const [now, before] = [listeningTime(tx.facts, tx.at), tx.facts.resumedAt ?? []];
    const open = now - (before.at(-1) ?? 0) < RETURN_MS ? before : [];
    tx.facts = { ...tx.facts, resumedAt: [...open, now].slice(-RESUMPTIONS_MAX) };
  }
  return stepMs;
}

/**
 * The listening time at which a wait of `waitMs` for a reading or a ping ends; `dueAt` without long gaps. A wait that a long
 * gap interrupts goes on for at least the shorter of `waitMs` and {@link RETURN_MS}. A wait that was over stays over.
 */
export function endOfWait({ resumedAt }: Resumptions, dueAt: number, waitMs: number): number {
  if (resumedAt === undefined) return dueAt;
  const leastMs = Math.min(waitMs, RETURN_MS);
  let end = dueAt;
  for (const at of resumedAt) if (at < end) end = Math.max(end, at + leastMs);
  return end;
}

export type Resumptions = Pick<Facts, 'resumedAt'>;

/** The log time at which a plain check finds a series missing. `seenAt` is up to `stepMs` before its last reading. */
export function missingAt(
  state: Pick<State, 'facts' | 'reducers'>,
  seenAt: number,
  missingMs: number,
  stepMs: number,
): number {
  const { listeningSince } = state.facts;
  const leastMs = hasRule(state, 'resumedWaits')
    ? Math.min(missingMs, RETURN_MS)
    : missingMs + stepMs;
  const dueAt = seenAt + gapsSince(state.facts, seenAt) + missingMs + stepMs;
  return Math.max(dueAt, listeningSince + leastMs);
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

function withGap(tx: Transaction, gaps: readonly Gap[], gap: Gap): readonly Gap[] {
  const all = [...gaps, gap];
  if (all.length <= GAPS_MAX) return all;
  const position = hasRule(tx, 'resumedWaits') ? cheapestMerge(all) : 0;
  const [first, second] = [all[position] as Gap, all[position + 1] as Gap];
  // Most gaps have no step of log time.
  const stepMs = (first.stepMs ?? 0) + (second.stepMs ?? 0);
  const both = { until: second.until, ms: first.ms + second.ms };
  return all.toSpliced(position, 2, stepMs === 0 ? both : { ...both, stepMs });
}

/**
 * The position of the gap to merge into the next gap. A wait that began between the two becomes longer by the first gap, so
 * this is the gap that is shortest in proportion to the age of such a wait.
 */
function cheapestMerge(gaps: readonly Gap[]): number {
  const now = gaps.at(-1)?.until ?? 0;
  const costs = gaps.slice(1).map(({ until }, i) => (gaps[i] as Gap).ms / (now - until));
  return costs.indexOf(Math.min(...costs));
}

/** The length of all gaps since `since` in log time, in milliseconds. */
export function gapsSince(facts: Facts, since: number): number {
  return sumSince(facts, since, ({ ms }) => ms);
}

/** A log time without the gaps so far. Durations between two such times contain no gap. */
export function listeningTime(facts: Facts, at: number): number {
  return facts.gaps === undefined ? at : at - gapsSince(facts, 0);
}

/** The log time since which nodes have listened for `ms` at the log time `at`. */
export function listenedSince({ gaps = [] }: Facts, at: number, ms: number): number {
  return gaps.reduceRight((since, gap) => (gap.until > since ? since - gap.ms : since), at - ms);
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
