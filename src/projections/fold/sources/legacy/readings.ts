/**
 * Folds a reading into a track under reducer versions 8 and 9. A check with a single pattern is evaluated at each
 * reading. A reading of a named input only marks its instance.
 */

import { hasRule } from '#state/fold-rules.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { visitRows } from '#state/store/visited.ts';
import type { Instance, Track } from '#state/tables/conditions.ts';
import { listeningTime, type Resumptions } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import type { Input } from '../conditions/formula.ts';
import { withDeadline } from '../conditions/instance-timers.ts';
import {
  evaluateInstance,
  hasFired,
  mayPresume,
  subjectOfSeries,
  type Occasion,
} from '../conditions/levels.ts';
import { endOfPointsUntil, newestTime, pointsAt } from '../windows/layout.ts';
import type { Point } from '../windows/point.ts';
import type { Samples } from '../windows/samples.ts';
import { withPointTimes } from './buckets-to-points.ts';
import { withReading } from './buckets.ts';
import { LegacyEvaluation, type Step } from './evaluation.ts';
import { markInstance } from './named-instances.ts';
import { withPoint } from './points.ts';
import { quietUntil } from './quiet-series.ts';

export function trackWithReading(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  id: number,
  track: Track,
  point: Point,
  isPast: boolean,
): Track {
  const isTimed = hasRule(tx, 'timedWindows');
  const { checkId, input, samples: before } = track;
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

/** Returns an evaluation of a single pattern on one series, at the listening time `now`. */
export function evaluationOfSeries(
  { check, formula }: CompiledExpressionCheck,
  id: number,
  samples: Samples,
  instance: Instance,
  now: number,
  gaps: Resumptions,
  step: Step | null = null,
): LegacyEvaluation {
  const evaluation = new LegacyEvaluation(check.staleAfterMs, instance, now, [samples], gaps);
  evaluation.step = step;
  if (formula.aggregates.length > 0) {
    runToCompletion(evaluation.aggregate(formula, () => [[id, samples]]));
  }
  return evaluation;
}

export function evaluateSeries(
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
        compiled.id,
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
  return withDeadline(tx, compiled.id, id, after, evaluation.changesAt);
}
