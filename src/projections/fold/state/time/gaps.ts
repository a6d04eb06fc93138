/**
 * Tracks gaps: periods in which no node was listening, because the process was stopped, the machine was suspended, or
 * the cluster had no leader.
 *
 * Since reducer version 2, a gap does not count towards `for`, `missing` or a repeat interval, and pushed alerts get
 * that much longer to be renewed. The number of stored gaps is bounded. Beyond the bound, two gaps are merged, which
 * can make a deadline later but never earlier.
 */

import type { Lead } from '#commands/cluster/leadership.ts';
import { hasRule } from '../fold-rules.ts';
import type { Breach, Facts, Gap, State } from '../state.ts';
import type { Transaction } from '../transaction.ts';
import type { LeaderBegan } from '../transitions.ts';

/**
 * After a gap longer than this, senders get extra time to reconnect. The inputs of a shorter gap may still be
 * queued at a member, or be sent again.
 */
export const LONG_GAP_MS = 10_000;
/**
 * Interruptions up to this length are not recorded as gaps. A change of leader or a pause of the runtime is shorter.
 */
export const GAP_MS = 1_000;
const GAPS_MAX = 64;
/** The time that senders get after a long gap to reconnect and send again. */
export const RETURN_MS = 120_000;
/** The most long gaps in quick succession that are remembered. Each of them gives senders `RETURN_MS` again. */
const RESUMPTIONS_MAX = 16;

/**
 * Folds a `lead` command, and records the gap before it if there was one. Returns how far log time has jumped forward.
 */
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
  // Two successive leaders may report overlapping gaps, so count only from the end of the previous gap.
  const ms = tx.at - Math.max(previousAt, gaps.at(-1)?.until ?? 0);
  if (ms <= GAP_MS) return 0;
  const gap = { until: tx.at, ms, ...(stepMs === 0 ? {} : { stepMs }) };
  tx.facts = { ...tx.facts, gaps: withGap(tx, gaps, gap) };
  if (quietMs > 0 && hasRule(tx, 'resumedWaits')) {
    const now = listeningTime(tx.facts, tx.at);
    const before = tx.facts.resumedAt ?? [];
    const open = now - (before.at(-1) ?? 0) < RETURN_MS ? before : [];
    tx.facts = { ...tx.facts, resumedAt: [...open, now].slice(-RESUMPTIONS_MAX) };
  }
  return stepMs;
}

/**
 * Returns the listening time at which a wait of `waitMs` for a reading or a ping ends. Without long gaps, that is
 * `dueAt`. If a long gap interrupts the wait, it continues afterwards for at least `waitMs` or {@link RETURN_MS},
 * whichever is shorter. A wait that had already ended is not extended.
 */
export function endOfWait({ resumedAt }: Resumptions, dueAt: number, waitMs: number): number {
  if (resumedAt === undefined) return dueAt;
  const leastMs = Math.min(waitMs, RETURN_MS);
  let end = dueAt;
  for (const at of resumedAt) if (at < end) end = Math.max(end, at + leastMs);
  return end;
}

export type Resumptions = Pick<Facts, 'gaps' | 'resumedAt'>;

/**
 * Returns the log time at which a plain check counts a series as missing. `seenAt` is the stored time of the last
 * reading, which may be up to `stepMs` too early.
 */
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

/** Returns the length of the gap before a node became leader, in milliseconds, or 0 if it was not a long gap. */
export function longGapBefore({ previousAt, stepMs = 0 }: Lead, at: number): number {
  const quietMs = previousAt === 0 ? 0 : at - previousAt - stepMs;
  return quietMs > LONG_GAP_MS ? quietMs : 0;
}

/** Returns the transition for a new leader, which says how long the cluster had none. */
export function leaderBegan({ node, previousAt, stepMs = 0 }: Lead, at: number): LeaderBegan {
  const leaderlessMs = previousAt === 0 ? 0 : Math.max(0, at - previousAt - stepMs);
  return { kind: 'leader', node, previousAt, leaderlessMs };
}

function withGap(tx: Transaction, gaps: readonly Gap[], gap: Gap): readonly Gap[] {
  const all = [...gaps, gap];
  if (all.length <= GAPS_MAX) return all;
  const position = hasRule(tx, 'resumedWaits') ? cheapestMerge(all) : 0;
  const first = all[position] as Gap;
  const second = all[position + 1] as Gap;
  const stepMs = (first.stepMs ?? 0) + (second.stepMs ?? 0);
  const both = { until: second.until, ms: first.ms + second.ms };
  return all.toSpliced(position, 2, stepMs === 0 ? both : { ...both, stepMs });
}

/**
 * Returns the index of the gap that does the least harm when merged into the next gap. A merge lengthens every wait
 * that began between the two gaps by the length of the first. So pick the gap that is shortest relative to the age of
 * such a wait.
 */
function cheapestMerge(gaps: readonly Gap[]): number {
  const now = gaps.at(-1)?.until ?? 0;
  const costs = gaps.slice(1).map(({ until }, i) => (gaps[i] as Gap).ms / (now - until));
  return costs.indexOf(Math.min(...costs));
}

/** Returns the total length of the gaps that ended after log time `since`, in milliseconds. */
export function gapsSince(facts: Facts, since: number): number {
  return sumSince(facts, since, ({ ms }) => ms);
}

/** Returns how much of the time between `from` and `to` was spent in gaps. Either end can lie inside a gap. */
export function gapsBetween({ gaps = [] }: Resumptions, from: number, to: number): number {
  return gaps.reduce(
    (sum, { ms, until }) => sum + Math.max(0, Math.min(until, to) - Math.max(until - ms, from)),
    0,
  );
}

/**
 * Converts a log time to listening time by subtracting all gaps so far. The difference between two listening times
 * contains no gap.
 */
export function listeningTime(facts: Facts, at: number): number {
  return facts.gaps === undefined ? at : at - gapsSince(facts, 0);
}

/** Goes back `ms` of listening time from log time `at`, skipping gaps, and returns the resulting log time. */
export function listenedSince({ gaps = [] }: Facts, at: number, ms: number): number {
  return gaps.reduceRight((since, gap) => (gap.until > since ? since - gap.ms : since), at - ms);
}

/** Like {@link gapsSince}, but without the part of the gaps that was a jump of log time. */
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
 * Returns when a pending breach will have lasted for `for`, taking all gaps into account. `gapsMs` is the part that
 * `breach.firesAt` already includes.
 */
export function firesAt(facts: Facts, breach: Breach): number {
  return breach.firesAt + gapsSince(facts, breach.since) - (breach.gapsMs ?? 0);
}

/** Caches the result of `hasPending` for each page and each table of breaches, which are immutable. */
const pending = new WeakMap<object, boolean>();

/** Whether any breach is still waiting for `for` to elapse. Only changed pages are read again. */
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
