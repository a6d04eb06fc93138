/**
 * The projection of series and of the results of checks: names, breaches, missing readings.
 *
 * Promise: a reading that changes nothing writes nothing; only the begin and the end of a breach,
 * another value or time during it, and coarse times of the last reading (see also `read-times.ts`) are written.
 */

import { NO_TIME, sentTimes, timeOrArrival, type Observe } from '../../commands/observe.ts';
import { expressionChecksOf } from '../conditions/compiled-checks.ts';
import { trackReading, trackSeries } from '../conditions/tracks.ts';
import {
  checksOf,
  inBreach,
  seenStepMs,
  watchingOf,
  type Checks,
  type CompiledCheck,
  type Watchers,
} from '../match/checks.ts';
import { beginBreach, endBreach } from './breaches.ts';
import { listeningTime, missingAt } from '../time/gaps.ts';
import type { IdSet } from '../store/id-set.ts';
import { hasRule } from '../rules.ts';
import { alertsPerStep } from '../match/routing.ts';
import {
  isOlderPoint,
  laterValueOfPoll,
  newestPointOf,
  noteNewestPoint,
  noteOlderPoint,
  ownTimeOf,
  showsNewBreach,
} from './point-order.ts';
import { noteReading, noteReadings } from './read-times.ts';
import { decideBy, markUndecided } from './undecided.ts';
import { isFreedSince, seriesGenerationOf, seriesTotal, takeSeriesId } from './series-ids.ts';
import { owns, refusesFrom, shardOf } from '../match/ownership.ts';
import { stateLimitsOf } from '../state-limits.ts';
import type { Steps } from '../store/steps.ts';
import { breachOf, type SeriesBreaches } from '../tables/series.ts';
import type { Transaction } from '../transaction.ts';
import { rowsVisited } from '../store/visited.ts';
import { monitorsOf } from '../monitors/placement.ts';
import { pointAt } from '../windows/points.ts';

/** The key prefix of the timers of `missing` checks. */
export const MISSING_TIMER = 'missing:';

/** New names between two pauses: some ten milliseconds. */
const NAMES_PER_STEP = 2_048;
/** The same in visited rows, with the search of their checks, which takes long where many globs are alike. */
const ROWS_PER_STEP = 2_048;

/** Folds readings: interns new names, then judges each value against the checks of its series. */
export function* observe(tx: Transaction, command: Observe): Steps<void> {
  const newIds = yield* internAll(tx, command);
  noteReadings(tx, command, newIds);
  let next = 0;
  while ((next = judgeFrom(next, tx, command, newIds)) < command.ids.length) yield;
  if (expressionChecksOf(tx).byId.size === 0) return;
  next = 0;
  while ((next = trackFrom(next, tx, command, newIds)) < command.ids.length) {
    yield* tx.pauseAmong('foldTimers');
  }
}

/** As {@link judgeFrom}, for expression checks. */
function trackFrom(
  first: number,
  tx: Transaction,
  command: Observe,
  newIds: readonly number[],
): number {
  const checks = expressionChecksOf(tx);
  const { generation = 0, ids, values } = command;
  const isOld = generation < seriesGenerationOf(tx.facts);
  const pauseAt = tx.transitions.length + alertsPerStep(tx);
  const workMax = rowsVisited() + ROWS_PER_STEP;
  const [times, replaces] = [sentTimes(command), command.replaces === true];
  const pollMs = replaces ? (monitorsOf(tx).get(command.source)?.intervalMs ?? 0) : 0;
  const [now, logTime] = [listeningTime(tx.facts, tx.at), tx.at];
  for (let i = first; i < ids.length; i++) {
    const raw = ids[i] as number;
    const id = raw >= 0 ? raw : (newIds[-1 - raw] ?? REFUSED);
    if (id === REFUSED || (isOld && raw >= 0 && isFreedSince(tx, raw, generation))) continue;
    const sent = times?.[i] ?? NO_TIME;
    const [time, value] = [timeOrArrival(sent, logTime), values[i] as number];
    const hasOwnTime = time === sent;
    const point = { time, value, hasOwnTime, replaces, pollMs, now, logTime };
    trackReading(tx, checks, id, point, laterValueOfPoll(command, i) !== undefined);
    if (tx.transitions.length >= pauseAt || rowsVisited() >= workMax) return i + 1;
  }
  return ids.length;
}

/**
 * Judges readings until a pause is due, and returns the position of the next one. It is apart from the generator, in which
 * V8 compiles this loop several times and less well.
 */
function judgeFrom(
  first: number,
  tx: Transaction,
  command: Observe,
  newIds: readonly number[],
): number {
  const checks = checksOf(tx.config, tx.facts);
  if (checks.all.length === 0) return command.ids.length;
  const { generation = 0, ids, values } = command;
  const isOld = generation < seriesGenerationOf(tx.facts);
  const bySeries = watchersOf(tx, checks);
  const pauseAt = tx.transitions.length + alertsPerStep(tx);
  const workMax = rowsVisited() + ROWS_PER_STEP;
  for (let i = first; i < ids.length; i++) {
    i = nextToJudge(i, command, bySeries, tx.series.withoutBreach);
    if (i === ids.length) break;
    // The schema has checked that both columns are equally long.
    const raw = ids[i] as number;
    const id = raw >= 0 ? raw : (newIds[-1 - raw] ?? REFUSED);
    if (id === REFUSED || (isOld && raw >= 0 && isFreedSince(tx, raw, generation))) continue;
    const known = bySeries[id];
    if (known === undefined && rowsVisited() >= workMax) return i;
    const watching = known?.checks ?? watchers(tx, id);
    if (watching.length === 0) continue;
    const time = ownTimeOf(command, i, tx.at);
    judgePoint(tx, id, values[i] as number, time, watching, laterValueOfPoll(command, i));
    // Only readings that begin or end a breach take long.
    if (tx.transitions.length >= pauseAt) return i + 1;
  }
  return ids.length;
}

/** The position of the next reading that may change something. Nearly all readings end here, so the loop only reads. */
function nextToJudge(
  first: number,
  { ids, values }: Observe,
  bySeries: Watchers,
  withoutBreach: IdSet,
): number {
  const { length } = ids;
  for (let i = first; i < length; i++) {
    const id = ids[i] as number;
    const watching = id >= 0 && id < bySeries.length ? bySeries[id] : undefined;
    if (watching === undefined) return i;
    const value = values[i] as number;
    if (value < watching.low || value > watching.high) return i;
    if (!withoutBreach.has(id) && watching.checks.length > 0) return i;
  }
  return length;
}

/**
 * Folds a reading that the fold itself generates. The limit of series does not apply, because there
 * are few such names.
 */
export function observeOwn(tx: Transaction, name: string, value: number): void {
  const id = intern(tx, name);
  noteReading(tx, id);
  judgePoint(tx, id, value, NO_TIME, watchers(tx, id));
  trackReading(
    tx,
    expressionChecksOf(tx),
    id,
    pointAt(tx.at, listeningTime(tx.facts, tx.at), value),
  );
}

/** The id of a name that exceeds the limit, or belongs to another shard. */
const REFUSED = -1;

/** The ids of names in a command with readings, as far as the limit of series allows. */
function* internAll(tx: Transaction, { names, source }: Observe): Steps<readonly number[]> {
  const seriesMax = hasRule(tx, 'stateLimits') ? stateLimitsOf(tx).maxSeries : Infinity;
  const ids: number[] = [];
  // Ports drop such names themselves, but a reload may have overtaken these.
  const shard = refusesFrom(tx, source) ? shardOf(tx) : undefined;
  let refused = 0;
  let pauseAt = rowsVisited() + ROWS_PER_STEP;
  for (const name of names) {
    const isOwn = owns(shard, name);
    const mayBeNew = isOwn && seriesTotal(tx.facts) < seriesMax;
    const id = mayBeNew ? intern(tx, name) : (tx.series.ids.get(name) ?? REFUSED);
    if (id === REFUSED && isOwn) refused++;
    ids.push(id);
    if (ids.length % NAMES_PER_STEP !== 0 && rowsVisited() < pauseAt) continue;
    yield;
    pauseAt = rowsVisited() + ROWS_PER_STEP;
  }
  if (refused > 0) {
    const why = `${refused} new names: there are at least ${seriesMax} series already (max_series)`;
    tx.note({ kind: 'ignored', command: 'observe', subject: source, why });
  }
  return ids;
}

/** Creates the series that a check names in full, so that it can be missing; only on the shard that owns it. */
export function requireSeries(tx: Transaction, name: string | null): void {
  if (name !== null && owns(shardOf(tx), name)) intern(tx, name);
}

/** The id of a name, giving a new name one. */
function intern(tx: Transaction, name: string): number {
  const known = tx.series.ids.get(name);
  if (known !== undefined) return known;
  const id = takeSeriesId(tx);
  tx.series.ids.set(name, id);
  tx.setRow('series', id, name);
  const watching = watchers(tx, id);
  watch(tx, id, watching);
  markUndecided(tx, id, watching);
  trackSeries(tx, id, name);
  return id;
}

/** The checks of the present configuration that apply to a series. */
export function watchers(tx: Transaction, id: number): readonly CompiledCheck[] {
  const checks = checksOf(tx.config, tx.facts);
  const bySeries = watchersOf(tx, checks);
  const known = bySeries[id];
  if (known !== undefined) return known.checks;
  const name = tx.rowAt('series', id);
  // An id that was never assigned can only come from a damaged or forged command.
  if (name === undefined) return [];
  return (bySeries[id] = watchingOf(checks, name)).checks;
}

function watchersOf(tx: Transaction, checks: Checks): Watchers {
  const known = tx.series.watchers.get(checks);
  if (known !== undefined) return known;
  const bySeries: Watchers = [];
  tx.series.watchers.set(checks, bySeries);
  return bySeries;
}

/** Clears the cached checks of a series, because another name will have its id. */
export function unwatch(tx: Transaction, id: number): void {
  watchersOf(tx, checksOf(tx.config, tx.facts))[id] = undefined;
}

/** Starts the timers of `missing` checks for a series, or continues them after a reload. `only` has ids of checks. */
export function watch(
  tx: Transaction,
  id: number,
  watching: readonly CompiledCheck[],
  only?: ReadonlySet<number>,
): void {
  for (const compiled of watching) {
    if (compiled.check.condition.kind !== 'missing' || only?.has(compiled.id) === false) continue;
    if (tx.rowAt('seen', id) === undefined) tx.setRow('seen', id, tx.at);
    watchFrom(tx, id, compiled, watching);
  }
}

/** Sets the timer of a `missing` check for the end of its period since the last reading. */
function watchFrom(
  tx: Transaction,
  id: number,
  { id: check, check: { condition } }: CompiledCheck,
  watching: readonly CompiledCheck[],
): void {
  const seen = tx.rowAt('seen', id) ?? tx.at;
  const dueAt = seen + condition.missingMs + seenStepMs(watching);
  tx.setTimer('foldTimers', missingTimer(check, id), dueAt);
}

/** Judges a point according to its own time, which may be `NO_TIME`. For `laterValue` see {@link laterValueOfPoll}. */
function judgePoint(
  tx: Transaction,
  id: number,
  value: number,
  time: number,
  watching: readonly CompiledCheck[],
  laterValue?: number,
): void {
  const breaches = tx.breachesAt(id);
  const newest = tx.series.withoutBreach.has(id)
    ? undefined
    : newestPointOf(tx, id, time, breaches, watching);
  if (newest === undefined || !isOlderPoint(tx, newest, time)) {
    const hasRecovered = judge(tx, id, value, breaches, watching, laterValue);
    return noteNewestPoint(tx, id, newest, time, hasRecovered);
  }
  noteOlderPoint(tx, id, newest);
  if (laterValue === undefined && showsNewBreach({ time, value }, newest, breaches, watching)) {
    judge(tx, id, value, breaches, watching);
    return;
  }
  // Every point shows that its sender is alive.
  for (const compiled of watching) {
    if (compiled.check.condition.kind === 'missing') endMissing(tx, id, compiled, watching);
  }
}

/** Begins and ends the breaches of a series by a value. Returns whether the breach of a threshold has ended. */
function judge(
  tx: Transaction,
  id: number,
  value: number,
  breaches: SeriesBreaches | undefined,
  watching: readonly CompiledCheck[],
  laterValue?: number,
): boolean {
  const isPast = laterValue !== undefined;
  if (!isPast && !tx.series.withoutBreach.has(id)) decideBy(tx, id, value, watching);
  let isOtherValue = false;
  let hasRecovered = false;
  for (const compiled of watching) {
    const condition = compiled.check.condition;
    if (condition.kind === 'missing') {
      endMissing(tx, id, compiled, watching);
      continue;
    }
    const breach = breachOf(breaches, compiled.id);
    const isInBreach = inBreach(condition, value, breach !== undefined);
    isOtherValue ||= isInBreach && breach !== undefined && breach.value !== value;
    if (isInBreach === (breach !== undefined)) continue;
    if (breach === undefined) {
      if (!isPast) beginBreach(tx, id, compiled, value);
      continue;
    }
    // A dip in the past of a poll restarts `for`, but does not resolve an alert that is in breach again.
    if (isPast && breach.firesAt <= 0 && inBreach(condition, laterValue, false)) continue;
    endBreach(tx, id, compiled, 'recovered');
    hasRecovered = true;
  }
  if (breaches === undefined || !hasRule(tx, 'newestValues')) return hasRecovered;
  // This comes last, because an alert that the reading resolves keeps the reading before it.
  const newest = tx.rowAt('values', id);
  if (newest === undefined ? isOtherValue : newest !== value) tx.setRow('values', id, value);
  return hasRecovered;
}

/** A reading has come for a `missing` check. */
function endMissing(
  tx: Transaction,
  id: number,
  compiled: CompiledCheck,
  watching: readonly CompiledCheck[],
): void {
  markSeen(tx, id, watching);
  if (breachOf(tx.breachesAt(id), compiled.id) === undefined) return;
  endBreach(tx, id, compiled, 'recovered');
  // During a breach there was no timer, so it is set again for the next missing reading.
  watchFrom(tx, id, compiled, watching);
}

function markSeen(tx: Transaction, id: number, watching: readonly CompiledCheck[]): void {
  const seen = tx.rowAt('seen', id);
  if (seen === undefined || tx.at - seen >= seenStepMs(watching)) tx.setRow('seen', id, tx.at);
}

/** Fires the alert of a series without a breach, because its breach has lasted on another shard. */
export function continueBreach(
  tx: Transaction,
  id: number,
  compiled: CompiledCheck,
  value: number,
): void {
  const { kind, missingMs } = compiled.check.condition;
  if (kind === 'missing') {
    const dueAt = tx.at + missingMs + seenStepMs(watchers(tx, id));
    tx.clearTimer('foldTimers', missingTimer(compiled.id, id), dueAt);
  }
  beginBreach(tx, id, compiled, value, true);
}

/** The timer of a `missing` check: tests whether the series had no reading for the whole period. */
export function missingDue(tx: Transaction, check: number, id: number): void {
  const compiled = checksOf(tx.config, tx.facts).byId.get(check);
  const seen = tx.rowAt('seen', id);
  if (compiled === undefined || seen === undefined) return;
  if (compiled.check.condition.kind !== 'missing') return;
  const watching = watchers(tx, id);
  // A definition may have got another pattern since the timer was set.
  if (hasRule(tx, 'definitions') && !watching.some((each) => each.id === check)) return;
  const dueAt = missingAt(tx, seen, compiled.check.condition.missingMs, seenStepMs(watching));
  if (dueAt > tx.at) {
    tx.setTimer('foldTimers', missingTimer(check, id), dueAt);
    return;
  }
  if (breachOf(tx.breachesAt(id), check) === undefined) beginBreach(tx, id, compiled, 0);
}

function missingTimer(check: number, series: number): string {
  return `${MISSING_TIMER}${check}:${series}`;
}
