/**
 * The order of the points of a series for plain checks (docs/adr/0014).
 *
 * Promise: a point that is older than the newest point of a breach does not end the breach, and a point from before a
 * recovery does not begin the breach again. When only older points keep coming, the sender's clock was set back, and they
 * count as new. A healthy series has no row, so its readings cost nothing here.
 */

import { NO_TIME, sentTimes, timeOrArrival, type Observe } from '../../commands/observe.ts';
import { inBreach, type CompiledCheck } from '../match/checks.ts';
import type { NewestPoint } from '../tables/newest-points.ts';
import { breachOf, type SeriesBreaches } from '../tables/series.ts';
import type { Transaction } from '../transaction.ts';
import { listeningTime } from '../time/gaps.ts';

/** Points are expected out of order for two steps, and at least for this long. */
const DISORDER_MS_MIN = 60_000;
/** Older points span two of their own steps once so many have come before the present one. */
const OLDER_POINTS_MIN = 2;

function disorderMs({ stepMs }: NewestPoint): number {
  return Math.max(DISORDER_MS_MIN, 2 * stepMs);
}

/** The time that the sender gave a point, or `NO_TIME` if the point has the time of its arrival. */
export function ownTimeOf(command: Observe, i: number, at: number): number {
  const time = sentTimes(command)?.[i] ?? NO_TIME;
  return timeOrArrival(time, at) === time ? time : NO_TIME;
}

/** Senders write whole seconds, so their next point must not seem older than a point that came without a time. */
function timeOfArrival(at: number): number {
  return at - (at % 1_000);
}

/**
 * The newest point of a series, as far as it is known when a point with this own time comes. Points without a time create
 * no row, so the start of their breach stands for them.
 */
export function newestPointOf(
  tx: Transaction,
  id: number,
  time: number,
  breaches: SeriesBreaches | undefined,
  watching: readonly CompiledCheck[],
): NewestPoint | undefined {
  const row = tx.rowAt('newestPoints', id);
  if (row !== undefined || breaches === undefined || time === NO_TIME) return row;
  for (const { check, id: checkId } of watching) {
    const breach = check.condition.kind === 'missing' ? undefined : breachOf(breaches, checkId);
    if (breach !== undefined) return { time: timeOfArrival(breach.since), stepMs: 0 };
  }
  return undefined;
}

/** Whether a point with this own time is older than the newest point, and the sender's clock was not set back. */
export function isOlderPoint(tx: Transaction, newest: NewestPoint, time: number): boolean {
  if (time === NO_TIME || time >= newest.time) return false;
  const { older } = newest;
  if (older === undefined || older.count < OLDER_POINTS_MIN) return true;
  return listeningTime(tx.facts, tx.at) - older.since < disorderMs(newest);
}

export function noteOlderPoint(tx: Transaction, id: number, newest: NewestPoint): void {
  const { count = 0, since = listeningTime(tx.facts, tx.at) } = newest.older ?? {};
  if (count >= OLDER_POINTS_MIN) return;
  tx.setRow('newestPoints', id, { ...newest, older: { since, count: count + 1 } });
}

/**
 * Whether an older point is evaluated nevertheless: it begins a breach that no other point has shown, and ends none. So a
 * late spike reaches a second check with a higher threshold.
 */
export function showsNewBreach(
  { time, value }: { readonly time: number; readonly value: number },
  { recoveredAt = 0 }: NewestPoint,
  breaches: SeriesBreaches | undefined,
  watching: readonly CompiledCheck[],
): boolean {
  if (time < recoveredAt) return false;
  let beginsBreach = false;
  for (const { check, id } of watching) {
    if (check.condition.kind === 'missing') continue;
    const wasInBreach = breachOf(breaches, id) !== undefined;
    const isInBreach = inBreach(check.condition, value, wasInBreach);
    if (wasInBreach && !isInBreach) return false;
    beginsBreach ||= isInBreach && !wasInBreach;
  }
  return beginsBreach;
}

/** Records a point that is not older than `before`, after it was evaluated. `hasRecovered`: it has ended a breach. */
export function noteNewestPoint(
  tx: Transaction,
  id: number,
  before: NewestPoint | undefined,
  ownTime: number,
  hasRecovered: boolean,
): void {
  if (before === undefined && ownTime === NO_TIME) return;
  const isSetBack = before !== undefined && ownTime !== NO_TIME && ownTime < before.time;
  const time = ownTime === NO_TIME ? Math.max(timeOfArrival(tx.at), before?.time ?? 0) : ownTime;
  const isHealthy = !hasRecovered && tx.breachesAt(id) === undefined;
  if (before === undefined) {
    if (!isHealthy) tx.setRow('newestPoints', id, { time, stepMs: 0 });
    return;
  }
  if (isHealthy && (isSetBack || time - before.time >= disorderMs(before))) {
    return tx.removeRow('newestPoints', id);
  }
  const isUnchanged = isHealthy || (time === before.time && !hasRecovered);
  if (isUnchanged && before.older === undefined) return;
  const distanceMs = time - before.time;
  const isShorter = distanceMs > 0 && (before.stepMs === 0 || distanceMs < before.stepMs);
  const stepMs = isShorter ? distanceMs : before.stepMs;
  const recoveredAt = hasRecovered ? time : isSetBack ? undefined : before.recoveredAt;
  const row = recoveredAt === undefined ? { time, stepMs } : { time, stepMs, recoveredAt };
  tx.setRow('newestPoints', id, row);
}

/** For each polled command: the position of the last point of each of its series. */
const lastPositions = new WeakMap<Observe, ReadonlyMap<number, number>>();

/**
 * A poll brings the points of a series since the poll before, and only the last of them shows the present. For each
 * earlier point, this gives the value of that last point. It gives undefined for the last point, and for pushed points.
 */
export function laterValueOfPoll(command: Observe, i: number): number | undefined {
  if (command.replaces !== true) return undefined;
  const { ids, values } = command;
  let positions = lastPositions.get(command);
  if (positions === undefined) {
    positions = new Map(Array.from(ids, (id, position) => [id, position]));
    lastPositions.set(command, positions);
  }
  const last = positions.get(ids[i] as number) ?? i;
  return last === i ? undefined : values[last];
}
