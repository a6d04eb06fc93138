/**
 * Maintains tracks. A series has one track for each input of an expression check that matches it, and the track holds
 * the series' recent points.
 *
 * A check with a single pattern is evaluated at each reading. A reading of a named input only marks its instance, which
 * is evaluated at the end of the entry.
 */

import { endAlert } from '../life-cycle/life-cycle.ts';
import { listeningTime, type Resumptions } from '../time/gaps.ts';
import { seriesName } from '../series/series-ids.ts';
import { runToCompletion } from '../store/steps.ts';
import { visitRows } from '../store/visited.ts';
import { newInstance, type Instance, type Track } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import type { RemovalCause } from '../transitions.ts';
import { emptySamples, withReading } from '../legacy/buckets.ts';
import { withPointTimes } from '../legacy/buckets-to-points.ts';
import { emptyPoints, endOfPointsUntil, newestTime, pointsAt } from '../windows/layout.ts';
import { withPoint, type Point } from '../legacy/points.ts';
import type { Samples } from '../windows/samples.ts';
import { hasRule } from '../rules.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
  type ExpressionChecks,
  type Feed,
} from './compiled-checks.ts';
import { Evaluation, type Step } from '../legacy/evaluation.ts';
import type { Input } from './formula.ts';
import {
  clearTimerOf,
  logTimeOfDeadline,
  needsTimer,
  trackTimer,
  withTimer,
} from './instance-timers.ts';
import {
  alertOfLevel,
  hasFired,
  evaluateInstance,
  mayPresume,
  type Occasion,
  type Subject,
} from './levels.ts';
import { joinInstance, leaveInstance } from './instance-rows.ts';
import { markInstance } from './named-instances.ts';
import { quietUntil } from '../legacy/quiet-series.ts';

export function subjectOfSeries(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
): Subject {
  return { compiled, values: () => [seriesName(tx, id)] };
}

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
    : evaluateSeries(tx, compiled, id, samples, instance, 'start');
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
  const tracks = tx.rowAt('tracks', id);
  if (tracks === undefined) return;
  const isTimed = hasRule(tx, 'timedWindows');
  const after = tracks.map((track) => {
    const { checkId, input, samples: before } = track;
    const compiled = checkWithId(checks, checkId);
    const retention = compiled.formula.inputs[input] as Input;
    const samples = isTimed
      ? withPoint(withPointTimes(before, retention.windows), retention, point)
      : withReading(before, retention.windows, point.value, point.now, point.logTime);
    visitRows(compiled.formula.cost);
    let { instance } = track;
    const time = Math.min(point.time, newestTime(samples) || Infinity);
    if (typeof instance === 'string') {
      if (samples !== before) markInstance(tx, compiled, instance, samples, time);
    } else if (isTimed)
      instance = evaluatePoint(
        tx,
        compiled,
        id,
        before,
        samples,
        instance,
        { ...point, time },
        isPast,
      );
    else instance = evaluateSeries(tx, compiled, id, samples, instance, 'reading');
    return { checkId, input, samples, instance };
  });
  tx.setRow('tracks', id, after);
}

/** Evaluates the instance of a single pattern after a point has changed its samples from `before` to `samples`. */
function evaluatePoint(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  before: Samples,
  samples: Samples,
  earlier: Instance,
  point: Point,
  isPast: boolean,
): Instance {
  const { check, formula } = compiled;
  // The point is already known. A poll repeats its newest point after any older points, so evaluate these older points
  // now.
  if (samples === before)
    return isPast ? earlier : evaluateSeries(tx, compiled, id, samples, earlier, 'timer');
  const instance =
    formula.stepWindows === 0 ? earlier : withSteps(tx, compiled, id, samples, earlier, point);
  // An older point of a poll can restart `for`. But it must not resolve an alert that is in breach again by now, nor
  // fire an alert for a breach that is already over.
  const isPending = instance.alerts.length > 0 && !instance.alerts.some(hasFired);
  if (isPast && check.among === null && !isPending) return instance;
  if (point.time >= newestTime(samples)) {
    const isRevision = point.replaces && point.time === newestTime(before);
    return evaluateSeries(tx, compiled, id, samples, instance, isRevision ? 'revision' : 'reading');
  }
  // This point is late. A window already includes it. A check without a window evaluates the point itself, but only
  // while no level is in breach, so that a late point can start a breach and never ends one.
  if (formula.windowMs > 0 || formula.holds > 0 || check.among !== null)
    return evaluateSeries(tx, compiled, id, samples, instance, 'timer');
  const end = endOfPointsUntil(samples, point.time);
  const isKept = end > pointsAt(samples) && samples[end - 2] === point.time;
  const step = isKept && !instance.alerts.some(({ isInBreach }) => isInBreach) ? point : null;
  return evaluateSeries(tx, compiled, id, samples, instance, 'timer', step);
}

/**
 * Adds a point to the windows over expressions for the time of `point`. Also recomputes each later step, whose value
 * may depend on that point.
 */
function withSteps(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  before: Instance,
  point: Point,
): Instance {
  // If the sender's clock was set back, start the windows again.
  const isAhead = before.stepWindows?.some((each) => newestTime(each) > newestTime(samples));
  let instance = isAhead === true ? { ...before, stepWindows: [] } : before;
  for (let at = endOfPointsUntil(samples, point.time - 1); at < samples.length; at += 2) {
    visitRows(compiled.formula.cost);
    const step = { ...point, time: samples[at] as number };
    const evaluation = evaluationOfSeries(
      compiled,
      id,
      samples,
      instance,
      point.now,
      tx.facts,
      step,
    );
    evaluation.resultOf(compiled.formula);
    instance = { ...instance, stepWindows: evaluation.stepWindows ?? [] };
  }
  return instance;
}

/** Handles the timer of the instance of a single pattern. */
export function trackDue(tx: Transaction, checkId: number, id: number): void {
  const tracks = tx.rowAt('tracks', id) ?? [];
  const position = tracks.findIndex((each) => each.checkId === checkId);
  const track = tracks[position];
  if (track === undefined || typeof track.instance === 'string') return;
  const compiled = checkWithId(expressionChecksOf(tx), checkId);
  const { input, samples } = track;
  const instance = evaluateSeries(
    tx,
    compiled,
    id,
    samples,
    { ...track.instance, wakeAt: 0 },
    'timer',
  );
  tx.setRow('tracks', id, tracks.with(position, { checkId, input, samples, instance }));
}

/** Returns an evaluation of a single pattern on one series, at the listening time `now`. */
export function evaluationOfSeries(
  { check, formula }: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  instance: Instance,
  now: number,
  gaps: Resumptions,
  step: Step | null = null,
): Evaluation {
  const evaluation = new Evaluation(check.staleAfterMs, instance, now, [samples], gaps);
  evaluation.step = step;
  if (formula.aggregates.length > 0) {
    runToCompletion(evaluation.aggregate(formula, () => [[id, samples]]));
  }
  return evaluation;
}

function evaluateSeries(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  before: Instance,
  occasion: Occasion,
  step: Step | null = null,
): Instance {
  const now = listeningTime(tx.facts, tx.at);
  const isClear = before.alerts.length === 0 && !mayPresume(tx, compiled, before);
  if (compiled.quiet !== null && isClear && occasion !== 'start' && step === null) {
    const until = quietUntil(compiled.quiet, samples, now);
    if (until > now) {
      return withDeadline(
        tx,
        compiled,
        id,
        before.hadValue ? before : { ...before, hadValue: true },
        until,
      );
    }
  }
  const evaluation = evaluationOfSeries(compiled, id, samples, before, now, tx.facts, step);
  const after = evaluateInstance(
    tx,
    subjectOfSeries(tx, compiled, id),
    before,
    evaluation,
    occasion,
  );
  return withDeadline(tx, compiled, id, after, evaluation.changesAt);
}

/** Returns the instance with a timer that fires no later than the listening time `deadline`. */
function withDeadline(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  instance: Instance,
  deadline: number,
): Instance {
  if (deadline === Infinity) return instance;
  const dueAt = logTimeOfDeadline(tx, deadline);
  return needsTimer(instance, dueAt)
    ? withTimer(tx, trackTimer(compiled.id, id), instance, dueAt)
    : instance;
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
