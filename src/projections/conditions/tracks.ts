/**
 * What expression checks keep for each series: a track for each input that matches it.
 *
 * Promise: a single pattern is judged at each reading. A reading of a named input only marks its instance, which is
 * judged at the end of the entry.
 */

import { endAlert } from '../life-cycle/life-cycle.ts';
import { listeningTime, type Resumptions } from '../series/gaps.ts';
import { seriesName } from '../series/series-ids.ts';
import { finished } from '../store/steps.ts';
import { visitRows } from '../store/visited.ts';
import { newInstance, type Instance, type Track } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import type { RemovalCause } from '../transitions.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
  type ExpressionChecks,
  type Feed,
} from './compiled-checks.ts';
import { Evaluation } from './evaluation.ts';
import {
  clearTimerOf,
  logTimeOfDeadline,
  needsTimer,
  trackTimer,
  withTimer,
} from './instance-timers.ts';
import { alertOfLevel, judged, mayPresume, type Occasion, type Subject } from './levels.ts';
import { joinInstance, leaveInstance } from './named-instances.ts';
import { quietUntil } from './quiet-series.ts';
import { emptySamples, withReading } from '../windows/buckets.ts';
import type { Samples } from '../windows/samples.ts';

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
    return startTrack(tx, feed, id, emptySamples(windows), instance);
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

/** Folds one reading. */
export function trackReading(
  tx: Transaction,
  checks: ExpressionChecks,
  id: number,
  value: number,
): void {
  const tracks = tx.rowAt('tracks', id);
  if (tracks === undefined) return;
  const now = listeningTime(tx.facts, tx.at);
  const after = tracks.map(({ checkId, input, instance, samples: before }) => {
    const compiled = checkWithId(checks, checkId);
    const windows = compiled.formula.inputs[input]?.windows ?? [];
    const samples = withReading(before, windows, value, now, tx.at);
    visitRows(compiled.formula.cost);
    if (typeof instance === 'string') tx.instancesToJudge.set(instance, 'reading');
    else instance = judgedSeries(tx, compiled, id, samples, instance, 'reading');
    return { checkId, input, samples, instance };
  });
  tx.setRow('tracks', id, after);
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
): Evaluation {
  const evaluation = new Evaluation(check.staleAfterMs, instance, now, [samples], gaps);
  if (formula.aggregates.length > 0) {
    finished(evaluation.aggregate(formula, () => [[id, samples]], new Map()));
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
): Instance {
  const now = listeningTime(tx.facts, tx.at);
  const isClear = before.alerts.length === 0 && !mayPresume(tx, compiled, before);
  if (compiled.quiet !== null && isClear && occasion !== 'start') {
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
  const evaluation = evaluationOfSeries(compiled, id, samples, before, now, tx.facts);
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
