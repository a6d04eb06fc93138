/**
 * Determines the status (verdict) of an instance of a check. All views get it from here.
 *
 * An instance is `ok` only if the current version of its check has evaluated it, and it has a value that is not in
 * breach. The status depends only on the state and the time, so all members report the same.
 */

import type { CompiledExpressionCheck } from '#fold/sources/conditions/compiled-checks.ts';
import type { Evaluation, SeriesOfInput } from '#fold/sources/conditions/evaluation.ts';
import { resultOfLevel } from '#fold/sources/conditions/levels.ts';
import { NOT_READ, readTimeOf, staleAgeOf } from '#fold/sources/series/read-times.ts';
import { READ_AT_LOG_TIME } from '#fold/sources/windows/samples.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { CompiledCheck } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { Instance, LevelAlert, NamedInstance } from '#state/tables/conditions.ts';
import { FAILURES_SERIES } from '#state/tables/failures.ts';
import type { CheckEdit } from '#state/tables/read-times.ts';
import { breachOf, isDeferred, type Breach } from '#state/tables/series.ts';

/** The possible statuses, the most urgent first. */
export const INSTANCE_STATUSES = [
  'firing',
  'deferred',
  'pending',
  'not-evaluated',
  'no-value',
  'ok',
] as const;

export type InstanceStatus = (typeof INSTANCE_STATUSES)[number];
export type UnknownCause = Extract<InstanceStatus, 'not-evaluated' | 'no-value'>;

export function isUnknown(status: InstanceStatus): status is UnknownCause {
  return status === 'not-evaluated' || status === 'no-value';
}

function statusOf(
  phase: LevelAlert['phase'],
  isEvaluated: boolean,
  hasValue: boolean,
): InstanceStatus {
  if (phase !== 'clear') return phase;
  if (!isEvaluated) return 'not-evaluated';
  return hasValue ? 'ok' : 'no-value';
}

/** Returns the status of a series under a plain check. Throughout this file, `now` is a listening time. */
export function plainStatus(
  state: State,
  compiled: CompiledCheck,
  id: number,
  now: number,
): InstanceStatus {
  const breach = breachOf(rowAt(state.breaches, id), compiled.id);
  if (breach !== undefined) return statusOf(phaseOf(breach), true, true);
  return statusWithoutBreach(state, compiled, readTimeOf(state, id), now);
}

function phaseOf(breach: Breach): LevelAlert['phase'] {
  if (isDeferred(breach)) return 'deferred';
  return breach.firesAt === 0 ? 'firing' : 'pending';
}

/** Returns the status, under a plain check, of any series that has this read time and no breach. */
export function statusWithoutBreach(
  state: State,
  { check, id }: CompiledCheck,
  readTime: number,
  now: number,
): InstanceStatus {
  // Assume `ok` where the read time says nothing: older reducer versions do not record it, and the series of
  // `delivery_failures` get a reading only when they change.
  if (!hasRule(state, 'readTimes') || check.series.startsWith(`${FAILURES_SERIES};`)) return 'ok';
  const isEvaluated = readTime > NOT_READ && readTime >= (editOf(state, id)?.readTime ?? 0);
  // A `missing` check always has a value, because the absence of readings is what it measures.
  const hasValue = check.condition.kind === 'missing' || now - readTime <= staleAgeOf(check);
  return statusOf('clear', isEvaluated, hasValue);
}

/** Returns the last edit of a check, or undefined if none is recorded. */
export function editOf(state: State, checkId: number): CheckEdit | undefined {
  return rowAt(state.checkEdits, checkId);
}

/** An instance of an expression check, with the current result of its formula. */
interface Evaluated {
  readonly compiled: CompiledExpressionCheck;
  readonly instance: Instance | NamedInstance;
  readonly evaluation: Evaluation;
  /** Whether the fold has evaluated the instance since the last edit of its check. */
  readonly isEvaluated: boolean;
}

/**
 * Whether the fold has evaluated the series of a single-pattern check since the check's last edit. `readAt` is the log
 * time of the series' last reading.
 */
export function isSeriesEvaluated(
  state: State,
  { check, formula, id }: CompiledExpressionCheck,
  readAt: number,
  now: number,
): boolean {
  const edit = editOf(state, id);
  if (edit === undefined || readAt >= edit.at) return true;
  // Without a reading, a timer evaluates the series after `stale_after`. A `missing()` has no result until its own
  // duration has passed too.
  return now >= edit.readTime + Math.max(check.staleAfterMs, formula.missingMs);
}

/** Like {@link isSeriesEvaluated}, for an instance of a check with named inputs. */
export function* isNamedEvaluated(
  state: State,
  { formula, id }: CompiledExpressionCheck,
  { judgedAt }: NamedInstance,
  seriesOf: SeriesOfInput,
): Interruptible<boolean> {
  const edit = editOf(state, id);
  if (edit === undefined || judgedAt >= edit.at) return true;
  // A reload can reset `judgedAt` without being an edit, for example by changing an annotation. So also look for a
  // reading after the edit.
  for (const input of formula.inputs.keys()) {
    for (const [, samples] of seriesOf(input)) {
      if ((samples[READ_AT_LOG_TIME] as number) >= edit.at) return true;
      yield;
    }
  }
  return false;
}

/** Returns the status of each level of an instance. */
export function levelStatuses(evaluated: Evaluated): readonly InstanceStatus[] {
  const { compiled, evaluation, instance, isEvaluated } = evaluated;
  const { check, formula } = compiled;
  const found = evaluation.resultOf(formula);
  return check.levels.map((_, level) => {
    const alert = instance.alerts.find((each) => each.level === level);
    let result = resultOfLevel(check, level, found.value, found.when, alert);
    // A total that looks like a breach only because some of its series are missing counts as having no value.
    if (result === 1 && evaluation.openCause(check, level, alert) !== null) result = NaN;
    // If the value is in breach but there is no alert, the fold has not evaluated that value yet.
    return statusOf(alert?.phase ?? 'clear', isEvaluated && result !== 1, !Number.isNaN(result));
  });
}

export function mostUrgent(statuses: readonly InstanceStatus[]): InstanceStatus {
  return INSTANCE_STATUSES.find((each) => statuses.includes(each)) ?? 'ok';
}
