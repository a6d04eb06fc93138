/**
 * Folds readings: registers new series, evaluates plain checks, and detects missing readings.
 *
 * A reading that changes nothing writes nothing. The only writes are the start and the end of a breach, a new value or
 * timestamp during a breach, and the approximate time of the last reading (see also `read-times.ts`).
 */

import { NO_TIME, sentTimes, timeOrArrival, type Observe } from '#commands/input/observe.ts';
import { monitorsOf } from '#state/config/placement.ts';
import { hasRule } from '#state/fold-rules.ts';
import {
  checksOf,
  inBreach,
  seenStepMs,
  watchingOf,
  type Checks,
  type CompiledCheck,
  type Watchers,
} from '#state/match/checks.ts';
import { owns, refusesFrom, shardOf } from '#state/match/ownership.ts';
import { alertsPerYield } from '#state/match/routing.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { IdSet } from '#state/store/id-set.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import { rowsVisited } from '#state/store/visited.ts';
import type { NewestPoint } from '#state/tables/newest-points.ts';
import { breachOf, type SeriesBreaches } from '#state/tables/series.ts';
import { listeningTime, missingAt } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import { expressionChecksOf } from '../conditions/compiled-checks.ts';
import { trackReading, trackSeries } from '../conditions/tracks.ts';
import { PREFETCHED, prefetchWindows } from '../steps/in-place.ts';
import { pointWithoutTime } from '../windows/point.ts';
import { beginBreach, endBreach, recover, resumeBreach } from './breaches.ts';
import { OLD_POINT_MS } from './lingering.ts';
import { estimateBeside, noteSendersBehind } from './newest-estimates.ts';
import {
  isOlderPoint,
  laterValueOfPoll,
  newestPointOf,
  noteNewestPoint,
  noteOlderPoint,
  ownTimeOf,
  showsNewBreach,
} from './point-order.ts';
import { firstUnrecorded, noteReading, noteReadings } from './read-times.ts';
import {
  isFreedSince,
  seriesGenerationOf,
  seriesName,
  seriesTotal,
  takeSeriesId,
} from './series-ids.ts';
import { decideBy, markUndecided } from './undecided.ts';

/** The key prefix of the timers of `missing` checks. */
export const MISSING_TIMER = 'missing:';

/** The number of new names to register before yielding to the event loop. That takes about ten milliseconds. */
const NAMES_PER_YIELD = 2_048;
/**
 * The number of rows to visit before yielding. It also bounds the search for a name's checks, which is slow if many
 * globs are similar.
 */
const ROWS_PER_YIELD = 2_048;

/**
 * Folds an `observe` command: assigns ids to new names, and then evaluates each reading against the checks of its
 * series.
 */
export function* observe(tx: Transaction, command: Observe): Interruptible<void> {
  const newIds = yield* internAll(tx, command);
  const first = firstUnrecorded(tx, command);
  if (first < command.ids.length) {
    yield* noteSendersBehind(tx, command, first, (i) => checksAt(i, tx, command, newIds));
    noteReadings(tx, command, first, newIds);
  }
  let next = 0;
  while ((next = evaluateReadingsFrom(next, tx, command, newIds)) < command.ids.length) yield;
  if (expressionChecksOf(tx).byId.size === 0) return;
  next = 0;
  while ((next = trackFrom(next, tx, command, newIds)) < command.ids.length) {
    yield* tx.yieldWithTimers('foldTimers');
  }
}

/** Returns the id and the plain checks of the series of reading `i`. A reading that is ignored has no checks. */
function checksAt(
  i: number,
  tx: Transaction,
  { generation = 0, ids }: Observe,
  newIds: readonly number[],
): readonly [id: number, watching: readonly CompiledCheck[]] {
  const raw = ids[i] as number;
  const id = raw >= 0 ? raw : (newIds[-1 - raw] ?? REFUSED);
  const isIgnored = id === REFUSED || (raw >= 0 && isFreedSince(tx, raw, generation));
  return [id, isIgnored ? [] : watchers(tx, id)];
}

/** Like {@link evaluateReadingsFrom}, but feeds the readings to expression checks. */
function trackFrom(
  first: number,
  tx: Transaction,
  command: Observe,
  newIds: readonly number[],
): number {
  const checks = expressionChecksOf(tx);
  const { generation = 0, ids, values } = command;
  const isOld = generation < seriesGenerationOf(tx.facts);
  const yieldAt = tx.transitions.length + alertsPerYield(tx);
  const workMax = rowsVisited() + ROWS_PER_YIELD;
  const times = sentTimes(command);
  const replaces = command.replaces === true;
  const pollMs = replaces ? (monitorsOf(tx).get(command.source)?.intervalMs ?? 0) : 0;
  const now = listeningTime(tx.facts, tx.at);
  const logTime = tx.at;
  // Only a new series or an edit starts tracks. Without either, the state before the entry shows which series have any.
  const tracked =
    tx.facts === tx.base.facts && tx.config === tx.base.config ? tx.base.tracks : null;
  // All readings share one object, because a new object for each reading would be most of the fold's garbage.
  const point = { time: 0, value: 0, hasOwnTime: false, replaces, pollMs, now, logTime };
  for (let i = first; i < ids.length; i++) {
    if (i % PREFETCHED === 0) prefetchWindows(tx, ids, i);
    const raw = ids[i] as number;
    const id = raw >= 0 ? raw : (newIds[-1 - raw] ?? REFUSED);
    if (id === REFUSED || (isOld && raw >= 0 && isFreedSince(tx, raw, generation))) continue;
    const isOwned = tx.series.owned.get(id) !== undefined;
    if (!isOwned && tracked !== null && rowAt(tracked, id) === undefined) continue;
    const sent = times?.[i] ?? NO_TIME;
    point.time = timeOrArrival(sent, logTime);
    point.value = values[i] as number;
    point.hasOwnTime = point.time === sent;
    trackReading(tx, checks, id, point, laterValueOfPoll(command, i) !== undefined);
    if (tx.transitions.length >= yieldAt || rowsVisited() >= workMax) return i + 1;
  }
  return ids.length;
}

/**
 * Evaluates readings from index `first` until it is time to yield, and returns the index of the next reading. It is a
 * separate function because inside a generator V8 compiles this loop several times, and less well.
 */
function evaluateReadingsFrom(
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
  const yieldAt = tx.transitions.length + alertsPerYield(tx);
  const workMax = rowsVisited() + ROWS_PER_YIELD;
  for (let i = first; i < ids.length; i++) {
    i = nextToEvaluate(i, command, bySeries, tx.series.withoutBreach);
    if (i === ids.length) break;
    // The schema has checked that `ids` and `values` have the same length.
    const raw = ids[i] as number;
    const id = raw >= 0 ? raw : (newIds[-1 - raw] ?? REFUSED);
    if (id === REFUSED || (isOld && raw >= 0 && isFreedSince(tx, raw, generation))) continue;
    const known = bySeries[id];
    if (known === undefined && rowsVisited() >= workMax) return i;
    const watching = known?.checks ?? watchers(tx, id);
    if (watching.length === 0) continue;
    const time = ownTimeOf(command, i, tx.at);
    const value = values[i] as number;
    const laterValue = laterValueOfPoll(command, i);
    evaluatePoint(tx, id, value, time, watching, command.replaces, laterValue);
    // Count transitions rather than readings, because only a reading that begins or ends a breach is slow.
    if (tx.transitions.length >= yieldAt) return i + 1;
  }
  return ids.length;
}

/**
 * Returns the index of the next reading that may change something. This is the hot loop that nearly all readings go
 * through, so it writes nothing.
 */
function nextToEvaluate(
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

/** Folds a reading that the fold itself generates. `max_series` does not apply, because there are few such series. */
export function observeOwn(tx: Transaction, name: string, value: number): void {
  const id = intern(tx, name);
  noteReading(tx, id);
  evaluatePoint(tx, id, value, NO_TIME, watchers(tx, id));
  trackReading(
    tx,
    expressionChecksOf(tx),
    id,
    pointWithoutTime(tx.at, listeningTime(tx.facts, tx.at), value),
  );
}

/** Stands for the id of a name that was refused, because of `max_series` or because it belongs to another shard. */
const REFUSED = -1;

/**
 * Returns the id of each name in the command, creating series as far as `max_series` allows. A refused name gets
 * {@link REFUSED}.
 */
function* internAll(tx: Transaction, { names, source }: Observe): Interruptible<readonly number[]> {
  const seriesMax = hasRule(tx, 'stateLimits') ? stateLimitsOf(tx).maxSeries : Infinity;
  const ids: number[] = [];
  // Refuse the names of other shards. The listeners already drop them, but a reload may have changed the shards since
  // these readings were accepted.
  const shard = refusesFrom(tx, source) ? shardOf(tx) : undefined;
  let refused = 0;
  let yieldAt = rowsVisited() + ROWS_PER_YIELD;
  for (const name of names) {
    const isOwn = owns(shard, name);
    const mayBeNew = isOwn && seriesTotal(tx.facts) < seriesMax;
    const id = mayBeNew ? intern(tx, name) : (tx.series.ids.get(name) ?? REFUSED);
    if (id === REFUSED && isOwn) refused++;
    ids.push(id);
    if (ids.length % NAMES_PER_YIELD !== 0 && rowsVisited() < yieldAt) continue;
    yield;
    yieldAt = rowsVisited() + ROWS_PER_YIELD;
  }
  if (refused > 0) {
    const why = `${refused} new names: there are at least ${seriesMax} series already (max_series)`;
    tx.note({ kind: 'ignored', command: 'observe', subject: source, why });
  }
  return ids;
}

/**
 * Creates a series that a check names without wildcards, so that it can be reported as missing. Only the shard that
 * owns the name creates it.
 */
export function requireSeries(tx: Transaction, name: string | null): void {
  if (name !== null && owns(shardOf(tx), name)) intern(tx, name);
}

/** Returns the id of a name, and creates the series if the name is new. */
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

/** Returns the plain checks of the current configuration that match series `id`. */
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

/** Clears the cached checks of a removed series, because its id will be reused. */
export function unwatch(tx: Transaction, id: number): void {
  watchersOf(tx, checksOf(tx.config, tx.facts))[id] = undefined;
}

/**
 * Starts the timers of the `missing` checks of a series, or sets them again after a reload. If `only` is given, just
 * the checks with these ids are started.
 */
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

/** Sets the timer of a `missing` check to the time at which the series counts as missing unless a reading arrives. */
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

/**
 * Evaluates a point, taking into account whether it is out of order. `time` is its timestamp, or `NO_TIME`. For
 * `laterValue`, see {@link laterValueOfPoll}.
 */
function evaluatePoint(
  tx: Transaction,
  id: number,
  value: number,
  time: number,
  watching: readonly CompiledCheck[],
  isPolled = false,
  laterValue?: number,
): void {
  const breaches = tx.breachesAt(id);
  let newest = tx.series.withoutBreach.has(id)
    ? undefined
    : newestPointOf(tx, id, time, breaches, watching);
  // The time of a polled point is the start of a step, which may be long. So the monitor decides which points are too old.
  if (newest === undefined && !isPolled && beginsAnyBreach(watching, value))
    newest = estimateBeside(tx, id, time);
  if (newest === undefined || !isOlderPoint(tx, newest, time)) {
    const hasRecovered = evaluateValue(tx, id, value, breaches, watching, time, newest, laterValue);
    return noteNewestPoint(tx, id, newest, time, hasRecovered);
  }
  noteOlderPoint(tx, id, newest);
  const isOld = !isPolled && time < newest.time - OLD_POINT_MS && hasRule(tx, 'oldPoints');
  const mayCount = laterValue === undefined && !isOld;
  if (mayCount && showsNewBreach({ time, value }, newest, breaches, watching)) {
    evaluateValue(tx, id, value, breaches, watching);
    return;
  }
  // Even an out-of-order point shows that the series is not missing.
  for (const compiled of watching) {
    if (compiled.check.condition.kind === 'missing') endMissing(tx, id, compiled, watching);
  }
}

function beginsAnyBreach(watching: readonly CompiledCheck[], value: number): boolean {
  for (const { check } of watching) if (inBreach(check.condition, value, false)) return true;
  return false;
}

/**
 * Begins and ends the breaches of a series according to a value. Returns true if a breach of a threshold has ended.
 * `time` is the value's timestamp, and `last` is the newest point before it. A point that is out of order has neither.
 */
function evaluateValue(
  tx: Transaction,
  id: number,
  value: number,
  breaches: SeriesBreaches | undefined,
  watching: readonly CompiledCheck[],
  time = NO_TIME,
  last?: NewestPoint,
  laterValue?: number,
): boolean {
  const isPast = laterValue !== undefined;
  // An earlier point of a poll begins a breach only if the alert can linger, in case that the breach is already over.
  const mayBegin = !isPast || (time >= tx.at - OLD_POINT_MS && hasRule(tx, 'lingeringAlerts'));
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
    if (breach?.lingers !== undefined) {
      if (mayBegin && inBreach(condition, value, false)) resumeBreach(tx, id, breach, time);
      isOtherValue = true;
      continue;
    }
    const isInBreach = inBreach(condition, value, breach !== undefined);
    isOtherValue ||= isInBreach && breach !== undefined && breach.value !== value;
    if (isInBreach === (breach !== undefined)) continue;
    if (breach === undefined) {
      if (mayBegin) beginBreach(tx, id, compiled, value, time);
      continue;
    }
    // An earlier point of a poll that is back to normal restarts `for`. But it does not resolve a firing alert if the
    // poll's last point is in breach again.
    if (isPast && breach.firesAt <= 0 && inBreach(condition, laterValue, false)) continue;
    recover(tx, id, compiled, breach, time, last);
    hasRecovered = true;
    isOtherValue ||= breachOf(tx.breachesAt(id), compiled.id) !== undefined;
  }
  if (breaches === undefined || !hasRule(tx, 'newestValues')) return hasRecovered;
  // Store the new value last, because an alert that this reading resolves must keep the previous value.
  const newest = tx.rowAt('values', id);
  if (newest === undefined ? isOtherValue : newest !== value) tx.setRow('values', id, value);
  return hasRecovered;
}

/** Handles a reading for a `missing` check: records that the series was seen, and ends the breach if there is one. */
function endMissing(
  tx: Transaction,
  id: number,
  compiled: CompiledCheck,
  watching: readonly CompiledCheck[],
): void {
  markSeen(tx, id, watching);
  if (breachOf(tx.breachesAt(id), compiled.id) === undefined) return;
  endBreach(tx, id, compiled, 'recovered');
  // The check had no timer during the breach, so start it again.
  watchFrom(tx, id, compiled, watching);
}

function markSeen(tx: Transaction, id: number, watching: readonly CompiledCheck[]): void {
  const seen = tx.rowAt('seen', id);
  if (seen === undefined || tx.at - seen >= seenStepMs(watching)) tx.setRow('seen', id, tx.at);
}

/**
 * Starts a breach that another shard has handed over. Its alert fires at once, because `for` has already elapsed there.
 */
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
  beginBreach(tx, id, compiled, value, NO_TIME, true);
}

/**
 * Handles the timer of a `missing` check. Begins a breach if the series has had no reading for the whole period, and
 * otherwise sets the timer again.
 */
export function missingDue(tx: Transaction, check: number, id: number): void {
  const compiled = checksOf(tx.config, tx.facts).byId.get(check);
  const seen = tx.rowAt('seen', id);
  if (compiled === undefined || seen === undefined) return;
  if (compiled.check.condition.kind !== 'missing') return;
  if (tx.series.isPartialSeries?.(seriesName(tx, id)) === true) return;
  const watching = watchers(tx, id);
  // The API may have changed the check's pattern since the timer was set, so that it no longer matches this series.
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
