/**
 * Tells how new the newest point of a healthy series is, so that a far older point begins no breach of a plain check.
 *
 * A healthy reading stores no timestamp, for speed. But the read time of a series shows when it last had a reading, and
 * nearly all senders are current. A series whose sender is *behind* is the exception: it gets a row in `newestPoints`.
 * That is decided only when a series gets a new read time, which happens once in several minutes.
 */

import { NO_TIME, sentTimes, type Observe } from '#commands/input/observe.ts';
import { hasRule } from '#state/fold-rules.ts';
import { checksOf, type CompiledCheck } from '#state/match/checks.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { NewestPoint } from '#state/tables/newest-points.ts';
import { listenedSince, listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { OLD_POINT_MS } from './lingering.ts';
import { NOT_READ, presentReadTime, readTimeIn, shortestPeriodOf } from './read-times.ts';

/**
 * A sender is behind if its points arrive this late. A read time is up to five minutes early, so an estimate is never over
 * ten minutes ahead of the newest point. Therefore a point that arrives in order never counts as old.
 */
export const BEHIND_MS = OLD_POINT_MS / 2;

/** The number of late points to look at before yielding to the event loop. */
const POINTS_PER_YIELD = 512;

/**
 * Creates a row for each series that is about to get a new read time from a point that is behind. Call it before the read
 * times are updated. `checksAt` returns the id and the plain checks of the series of point `i`.
 */
export function* noteSendersBehind(
  tx: Transaction,
  command: Observe,
  first: number,
  checksAt: (i: number) => readonly [id: number, watching: readonly CompiledCheck[]],
): Interruptible<void> {
  const times = command.replaces !== true && hasRule(tx, 'oldPoints') && sentTimes(command);
  if (!times) return;
  const readTime = presentReadTime(tx);
  const before = tx.at - BEHIND_MS;
  let count = 0;
  for (let i = first; (i = nextBehind(i, times, before)) < times.length; i++) {
    if (++count % POINTS_PER_YIELD === 0) yield;
    const [id, watching] = checksAt(i);
    if (watching.every(({ check }) => check.condition.kind === 'missing')) continue;
    if (readTimeIn(tx, id) === readTime || tx.rowAt('newestPoints', id) !== undefined) continue;
    const time = times[i] as number;
    tx.setRow('newestPoints', id, estimateBeside(tx, id, time) ?? { time, stepMs: 0 });
  }
}

function nextBehind(first: number, times: Float64Array, before: number): number {
  let i = first;
  while (i < times.length && ((times[i] as number) >= before || times[i] === NO_TIME)) i++;
  return i;
}

/**
 * Returns an estimate of the newest point of a series without a row, if a point with the timestamp `time` is over ten
 * minutes older. Otherwise returns undefined.
 */
export function estimateBeside(tx: Transaction, id: number, time: number): NewestPoint | undefined {
  if (time === NO_TIME || time >= tx.at - OLD_POINT_MS || !hasRule(tx, 'oldPoints'))
    return undefined;
  const { at, config, facts } = tx;
  const readTime = readTimeIn(tx, id);
  // Before the last edit, no check may have watched the series, so nobody has noted whether its sender is behind.
  if (readTime === NOT_READ || readTime < (facts.editReadTime ?? 0)) return undefined;
  const readAt = listenedSince(facts, at, listeningTime(facts, at) - readTime);
  const newest = Math.min(at, readAt + shortestPeriodOf(checksOf(config, facts)));
  return time < newest - OLD_POINT_MS ? { time: newest, stepMs: 0 } : undefined;
}

/** Makes all read times so far count as from before an edit. Call it when the fold rule `oldPoints` begins to apply. */
export function distrustReadTimes(tx: Transaction): void {
  if (presentReadTime(tx) === NOT_READ) return;
  const editReadTime = Math.max(listeningTime(tx.facts, tx.at), tx.facts.editReadTime ?? 0) + 1;
  tx.facts = { ...tx.facts, editReadTime };
}
