/**
 * Maintains tracks. A series has one track for each input of an expression check that matches it, and the track holds
 * the series' recent points. The engine (`engine.ts`) stores the points and evaluates the instances. For speed, each
 * reading writes rows directly.
 */

import { hasRule } from '#state/fold-rules.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { visitRows } from '#state/store/visited.ts';
import { newInstance, type Instance, type Track } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';
import { areStatesFrozen, type Transaction } from '#state/transaction.ts';
import type { RemovalCause } from '#state/transitions.ts';
import { endAlert } from '../../alerting/life-cycle/life-cycle.ts';
import { emptySamples } from '../legacy/buckets.ts';
import { seriesName } from '../series/series-ids.ts';
import { ownTracks, withReadingInPlace, type OwnedTrack } from '../steps/in-place.ts';
import { emptyPoints } from '../windows/layout.ts';
import type { Point } from '../windows/point.ts';
import type { Samples } from '../windows/samples.ts';
import {
  checkWithId,
  expressionChecksOf,
  type ExpressionChecks,
  type Feed,
} from './compiled-checks.ts';
import { engineOf } from './engines.ts';
import { joinInstance, leaveInstance } from './instance-rows.ts';
import { clearTimerOf, trackTimer } from './instance-timers.ts';
import { alertOfLevel, subjectOfSeries } from './levels.ts';

/** Starts the tracks of a new series. */
export function trackSeries(tx: Transaction, id: number, name: string): void {
  const feeds = expressionChecksOf(tx).feedsOf(name);
  if (feeds.length === 0) return;
  const instance = newInstance(listeningTime(tx.facts, tx.at));
  const tracks = feeds.map((feed) => {
    const windows = feed[0].formula.inputs[feed[1]]?.windows ?? [];
    const samples = hasRule(tx, 'timedWindows') ? emptyPoints(windows) : emptySamples(windows);
    return startTrack(tx, feed, id, samples, instance);
  });
  tx.setRow('tracks', id, tracks);
}

/** Returns a new track. `instance` is used only if the check has a single pattern. */
export function startTrack(
  tx: Transaction,
  [compiled, input]: Feed,
  id: number,
  samples: Samples,
  instance: Instance,
): Track {
  visitRows(compiled.formula.cost);
  const own = compiled.check.isNamed
    ? joinInstance(tx, compiled, input, id, seriesName(tx, id))
    : engineOf(tx).evaluateSeries(tx, compiled, id, samples, instance, 'start');
  return { checkId: compiled.id, input, samples, instance: own };
}

/** Folds one reading into the tracks of a series. `isPast` is set if the same poll has a later point of this series. */
export function trackReading(
  tx: Transaction,
  checks: ExpressionChecks,
  id: number,
  point: Point,
  isPast = false,
): void {
  let owned = tx.series.owned.get(id) as OwnedTrack | undefined;
  let after = owned === undefined ? copiedTracks(tx, checks, id, point, isPast) : undefined;
  for (let i = 0; owned !== undefined; i++, owned = owned.next) {
    const track = withReadingInPlace(tx, id, owned, point, isPast);
    if (track !== null) after = (after ?? tx.rowAt('tracks', id))?.with(i, track);
  }
  if (after === undefined) return;
  tx.setRow('tracks', id, after);
  // A poll that repeats a known point does not copy the samples.
  if (!point.replaces && !areStatesFrozen() && hasRule(tx, 'steps'))
    ownTracks(tx, checks, id, after);
}

/** Returns the tracks of a series after a reading, or undefined if the series has none. */
function copiedTracks(
  tx: Transaction,
  checks: ExpressionChecks,
  id: number,
  point: Point,
  isPast: boolean,
): readonly Track[] | undefined {
  const engine = engineOf(tx);
  return tx
    .rowAt('tracks', id)
    ?.map((track) =>
      engine.withReading(tx, checkWithId(checks, track.checkId), id, track, point, isPast),
    );
}

/** Handles the timer of the instance of a single pattern. */
export function trackDue(tx: Transaction, checkId: number, id: number): void {
  evaluateTrack(tx, checkId, id, true);
}

/** Evaluates the instances of single patterns that the readings of this entry have marked. */
export function* evaluateMarkedTracks(tx: Transaction): Interruptible<void> {
  for (const key of tx.tracksToEvaluate) {
    const [checkId = 0, id = 0] = key.split(':').map(Number);
    evaluateTrack(tx, checkId, id, false);
    yield* tx.yieldWithTimers('foldTimers');
  }
}

function evaluateTrack(tx: Transaction, checkId: number, id: number, isDue: boolean): void {
  const tracks = tx.rowAt('tracks', id) ?? [];
  const position = tracks.findIndex((each) => each.checkId === checkId);
  const track = tracks[position];
  if (track === undefined || typeof track.instance === 'string') return;
  const compiled = checkWithId(expressionChecksOf(tx), checkId);
  const { input, samples } = track;
  const instance = engineOf(tx).evaluateSeries(
    tx,
    compiled,
    id,
    samples,
    isDue ? { ...track.instance, wakeAt: 0 } : track.instance,
    'timer',
  );
  tx.setRow('tracks', id, tracks.with(position, { checkId, input, samples, instance }));
}

/** Removes the tracks of a series and resolves their alerts. Call it before the series loses its name. */
export function forgetTracks(tx: Transaction, id: number, cause: RemovalCause): void {
  const tracks = tx.rowAt('tracks', id);
  if (tracks === undefined) return;
  for (const { checkId, input, instance } of tracks) {
    if (typeof instance === 'string') {
      leaveInstance(tx, instance, input, id, cause);
      continue;
    }
    const subject = subjectOfSeries(tx, checkWithId(expressionChecksOf(tx), checkId), id);
    for (const alert of instance.alerts) {
      endAlert(tx, alertOfLevel(subject, alert), alert.phase, cause);
    }
    clearTimerOf(tx, trackTimer(checkId, id), instance);
  }
  tx.removeRow('tracks', id);
}
