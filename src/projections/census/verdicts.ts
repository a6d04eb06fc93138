/**
 * The state of an instance of a check. Every view takes it from here.
 *
 * Promise: an instance is `ok` only if its check, as it is now, has evaluated it, and it has a value that is not in
 * breach. The verdict depends on the state and the time alone, so every member gives the same.
 */

import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import type { Evaluation, SeriesOfInput } from '../conditions/evaluation.ts';
import { isOpenResult, resultOfLevel } from '../conditions/levels.ts';
import { READ_AT_LOG_TIME } from '../windows/samples.ts';
import type { CompiledCheck } from '../match/checks.ts';
import { NOT_READ, readTimeOf, staleAgeOf } from '../series/read-times.ts';
import { hasRule } from '../rules.ts';
import type { State } from '../state.ts';
import { rowAt } from '../store/pages.ts';
import type { Steps } from '../store/steps.ts';
import type { Instance, LevelAlert, NamedInstance } from '../tables/conditions.ts';
import { FAILURES_SERIES } from '../tables/failures.ts';
import type { CheckEdit } from '../tables/read-times.ts';
import { breachOf, isDeferred, type Breach } from '../tables/series.ts';

/** The most urgent is first. */
export const VERDICTS = [
  'firing',
  'deferred',
  'pending',
  'not-evaluated',
  'no-value',
  'ok',
] as const;

export type Verdict = (typeof VERDICTS)[number];
export type UnknownCause = Extract<Verdict, 'not-evaluated' | 'no-value'>;

export function isUnknown(verdict: Verdict): verdict is UnknownCause {
  return verdict === 'not-evaluated' || verdict === 'no-value';
}

function verdictOf(phase: LevelAlert['phase'], isEvaluated: boolean, hasValue: boolean): Verdict {
  if (phase !== 'clear') return phase;
  if (!isEvaluated) return 'not-evaluated';
  return hasValue ? 'ok' : 'no-value';
}

/** The verdict on a series of a plain check. `now` is a listening time, here and below. */
export function plainVerdict(
  state: State,
  compiled: CompiledCheck,
  id: number,
  now: number,
): Verdict {
  const breach = breachOf(rowAt(state.breaches, id), compiled.id);
  if (breach !== undefined) return verdictOf(phaseOf(breach), true, true);
  return verdictWithoutBreach(state, compiled, readTimeOf(state, id), now);
}

function phaseOf(breach: Breach): LevelAlert['phase'] {
  if (isDeferred(breach)) return 'deferred';
  return breach.firesAt === 0 ? 'firing' : 'pending';
}

/** The verdict on all series of a plain check that have this read time and no breach. */
export function verdictWithoutBreach(
  state: State,
  { check, id }: CompiledCheck,
  readTime: number,
  now: number,
): Verdict {
  // Earlier versions record no read time. The series of `delivery_failures` get a reading only when they change.
  if (!hasRule(state, 'readTimes') || check.series.startsWith(`${FAILURES_SERIES};`)) return 'ok';
  const isEvaluated = readTime > NOT_READ && readTime >= (editOf(state, id)?.readTime ?? 0);
  // Silence is the value of a `missing` check.
  const hasValue = check.condition.kind === 'missing' || now - readTime <= staleAgeOf(check);
  return verdictOf('clear', isEvaluated, hasValue);
}

export function editOf(state: State, checkId: number): CheckEdit | undefined {
  return rowAt(state.checkEdits, checkId);
}

/** An instance of an expression check, and what its formula gives at present. */
interface Evaluated {
  readonly compiled: CompiledExpressionCheck;
  readonly instance: Instance | NamedInstance;
  readonly evaluation: Evaluation;
  /** Whether the fold has evaluated the instance since the last edit of its check. */
  readonly isEvaluated: boolean;
}

/** Whether the fold has evaluated the instance of a single pattern since the last edit. `readAt` is a log time. */
export function isSeriesEvaluated(
  state: State,
  { check, formula, id }: CompiledExpressionCheck,
  readAt: number,
  now: number,
): boolean {
  const edit = editOf(state, id);
  if (edit === undefined || readAt >= edit.at) return true;
  // A timer evaluates it after `stale_after`, but `missing` knows nothing until its own duration has passed.
  return now >= edit.readTime + Math.max(check.staleAfterMs, formula.missingMs);
}

/** The same for an instance of named inputs. */
export function* isNamedEvaluated(
  state: State,
  { formula, id }: CompiledExpressionCheck,
  { judgedAt }: NamedInstance,
  seriesOf: SeriesOfInput,
): Steps<boolean> {
  const edit = editOf(state, id);
  if (edit === undefined || judgedAt >= edit.at) return true;
  // A reload may have started the row again without an edit, such as for a new annotation.
  for (const input of formula.inputs.keys()) {
    for (const [, samples] of seriesOf(input)) {
      if ((samples[READ_AT_LOG_TIME] as number) >= edit.at) return true;
      yield;
    }
  }
  return false;
}

/** The verdict on each level of an instance. */
export function levelVerdicts(evaluated: Evaluated): readonly Verdict[] {
  const { compiled, evaluation, instance, isEvaluated } = evaluated;
  const { check, formula } = compiled;
  const found = evaluation.resultOf(formula);
  return check.levels.map((_, level) => {
    const alert = instance.alerts.find((each) => each.level === level);
    let result = resultOfLevel(check, level, found.value, found.when, alert);
    // A total that looks like a breach only because it is incomplete shows neither a breach nor health.
    if (result === 1 && isOpenResult(check, level, found, alert)) result = NaN;
    // A breach has no alert if the fold has not seen it.
    return verdictOf(alert?.phase ?? 'clear', isEvaluated && result !== 1, !Number.isNaN(result));
  });
}

export function mostUrgent(verdicts: readonly Verdict[]): Verdict {
  return VERDICTS.find((each) => verdicts.includes(each)) ?? 'ok';
}
