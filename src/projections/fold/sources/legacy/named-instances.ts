/** Marks and evaluates instances of named inputs under reducer versions 8 and 9. */

import { hasRule } from '#state/fold-rules.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import type { NamedInstance } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { evaluateComposite } from '../conditions/composite-alerts.ts';
import { isComposite } from '../conditions/composites.ts';
import type { Evaluation } from '../conditions/evaluation.ts';
import { subjectOf } from '../conditions/instance-rows.ts';
import { rowsIn, type SharedResults } from '../conditions/instance-series.ts';
import { logTimeOfDeadline, needsTimer } from '../conditions/instance-timers.ts';
import { evaluateInstance, type Occasion } from '../conditions/levels.ts';
import type { Samples } from '../windows/samples.ts';
import { withCountedSteps } from './counted-steps.ts';
import { evaluationOf } from './named-evaluation.ts';
import { quietUntil } from './quiet-series.ts';

/**
 * Marks a row for evaluation, because one of its series received a point with this `time`, and now has these `samples`.
 */
export function markInstance(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  key: string,
  samples: Samples,
  time: number,
): void {
  if (compiled.formula.countsSteps) noteChange(tx, key, time);
  else if (compiled.quiet !== null && staysQuiet(tx, compiled, key, samples)) return;
  tx.instancesToEvaluate.set(key, 'reading');
}

function noteChange(tx: Transaction, key: string, time: number): void {
  const row = tx.get('instances', key);
  // A point after the last evaluated step cannot change a step that was already evaluated.
  if (row === undefined || time > (row.lastStep ?? Infinity)) return;
  if (time < (row.changedFrom ?? Infinity)) tx.put('instances', key, { ...row, changedFrom: time });
}

/**
 * Whether the evaluation of an instance with one series can be skipped: it has no alert, these samples raise none, and
 * its timer is early enough.
 */
function staysQuiet(
  tx: Transaction,
  { quiet }: CompiledExpressionCheck,
  key: string,
  samples: Samples,
): boolean {
  if (quiet === null || !hasRule(tx, 'timedWindows')) return false;
  const now = listeningTime(tx.facts, tx.at);
  const until = quietUntil(quiet, samples, now);
  const row = until > now ? tx.get('instances', key) : undefined;
  if (row === undefined || !isClear(row)) return false;
  return !needsTimer(row, logTimeOfDeadline(tx, until));
}

export function* evaluateNamed(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  before: NamedInstance,
  occasion: Occasion,
  shared: SharedResults,
): Interruptible<readonly [row: NamedInstance, deadline: number]> {
  const counts = compiled.formula.countsSteps && occasion !== 'start';
  let row = counts ? yield* withCountedSteps(tx, compiled, before, shared) : before;
  const now = listeningTime(tx.facts, tx.at);
  const evaluation = yield* evaluationOf(rowsIn(tx), compiled, row, now, shared);
  const uncounted = counts ? 'timer' : occasion;
  row = isComposite(tx, compiled)
    ? yield* evaluateComposite(tx, compiled, row, evaluation, uncounted)
    : evaluateInstance(tx, subjectOf(compiled, row), row, evaluation, uncounted);
  return [row, deadlineOf(tx, compiled, row, evaluation)];
}

/**
 * Returns the listening time at which to evaluate the instance again if no reading arrives. An instance without an
 * alert needs such an evaluation only if silence would start a breach.
 */
function deadlineOf(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
  { changesAt, samples: [samples] }: Evaluation,
): number {
  const { quiet } = compiled;
  if (quiet === null || samples === undefined || !isClear(row) || !hasRule(tx, 'timedWindows'))
    return changesAt;
  const now = listeningTime(tx.facts, tx.at);
  const until = quietUntil(quiet, samples, now);
  return until > now ? until : changesAt;
}

function isClear({ alerts, hadValue, presumed }: NamedInstance): boolean {
  return hadValue && alerts.length === 0 && presumed === undefined;
}

/** Marks for evaluation the instances that use a shared row, and returns the updated shared row. */
export function* markListedInstances(
  tx: Transaction,
  { changedFrom, ...row }: NamedInstance,
  occasion: 'reading' | 'timer',
): Interruptible<NamedInstance> {
  for (const key of itemsOf(row.instances)) {
    if (changedFrom !== undefined) noteChange(tx, key, changedFrom);
    tx.instancesToEvaluate.set(key, occasion);
    yield;
  }
  return row;
}
