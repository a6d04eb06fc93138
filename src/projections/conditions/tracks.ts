/**
 * What expression checks keep for each series: a track for each input that matches it.
 *
 * Promise: a single pattern is judged at each reading. A reading of a named input only marks its instance, which is
 * judged at the end of the entry.
 */

import { endAlert } from '../life-cycle/life-cycle.ts';
import { listeningTime, type Resumptions } from '../time/gaps.ts';
import { seriesName } from '../series/series-ids.ts';
import { runToCompletion } from '../store/steps.ts';
import { visitRows } from '../store/visited.ts';
import { newInstance, type Instance, type Track } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import type { RemovalCause } from '../transitions.ts';
import { emptySamples, withReading } from '../windows/buckets.ts';
import { withPointTimes } from '../windows/conversion.ts';
import { emptyPoints, endOfPointsUntil, newestTime, pointsAt } from '../windows/layout.ts';
import { withPoint, type Point } from '../windows/points.ts';
import type { Samples } from '../windows/samples.ts';
import { hasRule } from '../rules.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
  type ExpressionChecks,
  type Feed,
} from './compiled-checks.ts';
import { Evaluation, type Step } from './evaluation.ts';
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
  judged,
  mayPresume,
  type Occasion,
  type Subject,
} from './levels.ts';
import { joinInstance, leaveInstance } from './instance-rows.ts';
import { markInstance } from './named-instances.ts';
import { quietUntil } from './quiet-series.ts';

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

/** `instance` is used for a single pattern only. */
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
    : judgedSeries(tx, compiled, id, samples, instance, 'start');
  return { checkId: compiled.id, input, samples, instance: own };
}

/** Folds one reading. `isPast`: the same poll has a later point of this series. */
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
      instance = judgedPoint(
        tx,
        compiled,
        id,
        before,
        samples,
        instance,
        { ...point, time },
        isPast,
      );
    else instance = judgedSeries(tx, compiled, id, samples, instance, 'reading');
    return { checkId, input, samples, instance };
  });
  tx.setRow('tracks', id, after);
}

/** The instance of a single pattern after a point has changed its samples from `before` to `samples`. */
function judgedPoint(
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
  // A poll repeats its newest point after older points, and only then are they judged.
  if (samples === before)
    return isPast ? earlier : judgedSeries(tx, compiled, id, samples, earlier, 'timer');
  const instance =
    formula.stepWindows === 0 ? earlier : withSteps(tx, compiled, id, samples, earlier, point);
  // The past of a poll can restart `for`. It must not end an alert that is in breach again, nor begin an alert that is over.
  const isPending = instance.alerts.length > 0 && !instance.alerts.some(hasFired);
  if (isPast && check.among === null && !isPending) return instance;
  if (point.time >= newestTime(samples)) {
    const isRevision = point.replaces && point.time === newestTime(before);
    return judgedSeries(tx, compiled, id, samples, instance, isRevision ? 'revision' : 'reading');
  }
  // A late point takes its place in a window. A check without a window judges it, but only for a breach that nobody has seen.
  if (formula.windowMs > 0 || formula.holds > 0 || check.among !== null)
    return judgedSeries(tx, compiled, id, samples, instance, 'timer');
  const end = endOfPointsUntil(samples, point.time);
  const isKept = end > pointsAt(samples) && samples[end - 2] === point.time;
  const step = isKept && !instance.alerts.some(({ isInBreach }) => isInBreach) ? point : null;
  return judgedSeries(tx, compiled, id, samples, instance, 'timer', step);
}

/** Gives the windows over expressions a point for the time of this point, and again for each later time, whose value may depend on it. */
function withSteps(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  before: Instance,
  point: Point,
): Instance {
  // After the sender's clock was set back, the windows start anew.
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

/** The timer of the instance of a single pattern. */
export function trackDue(tx: Transaction, checkId: number, id: number): void {
  const tracks = tx.rowAt('tracks', id) ?? [];
  const position = tracks.findIndex((each) => each.checkId === checkId);
  const track = tracks[position];
  if (track === undefined || typeof track.instance === 'string') return;
  const compiled = checkWithId(expressionChecksOf(tx), checkId);
  const { input, samples } = track;
  const instance = judgedSeries(
    tx,
    compiled,
    id,
    samples,
    { ...track.instance, wakeAt: 0 },
    'timer',
  );
  tx.setRow('tracks', id, tracks.with(position, { checkId, input, samples, instance }));
}

/** An evaluation of a single pattern at a listening time. */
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

function judgedSeries(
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
      return wakingAt(
        tx,
        compiled,
        id,
        before.hadValue ? before : { ...before, hadValue: true },
        until,
      );
    }
  }
  const evaluation = evaluationOfSeries(compiled, id, samples, before, now, tx.facts, step);
  const after = judged(tx, subjectOfSeries(tx, compiled, id), before, evaluation, occasion);
  return wakingAt(tx, compiled, id, after, evaluation.changesAt);
}

/** The instance with a timer that is not later than a listening time. */
function wakingAt(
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

/** Removes the tracks of a series that is removed, while it still has its name. */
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
