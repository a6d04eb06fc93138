/**
 * Schedules the evaluation of instances of named inputs. An instance is evaluated at the end of each entry that brings
 * it a reading or fires its timer.
 *
 * To bound the cost, an instance with a function over series is evaluated at most once a second, and a shared row
 * passes its readings on at most once a second.
 */

import { hasRule } from '../rules.ts';
import { listeningTime } from '../time/gaps.ts';
import { isHomeOf } from './check-placement.ts';
import { shardOf } from '../match/ownership.ts';
import { EMPTY_LIST, itemsOf } from '../store/sorted-list.ts';
import type { Steps } from '../store/steps.ts';
import type { NamedInstance } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import type { Samples } from '../windows/samples.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
} from './compiled-checks.ts';
import { isComposite, withCause } from './composites.ts';
import { withCountedSteps } from '../legacy/counted-steps.ts';
import type { Evaluation } from '../legacy/evaluation.ts';
import { heldWithout } from './held-times.ts';
import { instanceKey, subjectOf } from './instance-rows.ts';
import { instanceTimer, logTimeOfDeadline, needsTimer, withTimer } from './instance-timers.ts';
import { fireLevel, evaluateInstance, type Occasion } from './levels.ts';
import {
  evaluationOf,
  rowsIn,
  seriesOfInputs,
  type ConditionRows,
  type SharedResults,
} from '../legacy/named-evaluation.ts';
import { quietUntil } from '../legacy/quiet-series.ts';

const EVALUATION_INTERVAL_MS = 1_000;
/** A list of this many chunks holds about a thousand series. */
const FEW_CHUNKS = 8;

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

/**
 * Drops the `held` times of series that were removed, because a new series may reuse the id before the next evaluation.
 */
function* dropHeldOfLeftSeries(tx: Transaction): Steps<void> {
  for (const [key, ids] of tx.seriesLeft) {
    yield* dropHeld(tx, key, ids);
    for (const each of itemsOf(tx.get('instances', key)?.instances ?? EMPTY_LIST))
      yield* dropHeld(tx, each, ids);
  }
}

function* dropHeld(tx: Transaction, key: string, ids: ReadonlySet<number>): Steps<void> {
  yield;
  const row = tx.get('instances', key);
  if (row === undefined) return;
  const held = yield* heldWithout(row.held, ids);
  if (held !== row.held) tx.put('instances', key, { ...row, held });
}

/**
 * Handles the timer of an instance. It only marks the instance, so that the readings of this entry are folded first.
 */
export function instanceDue(tx: Transaction, key: string): void {
  const row = tx.get('instances', key);
  if (row === undefined) return;
  tx.put('instances', key, { ...row, wakeAt: 0 });
  tx.instancesToEvaluate.set(key, 'timer');
}

/**
 * Evaluates the instances that this entry has marked. If an instance was evaluated too recently, sets its timer
 * instead.
 */
export function* evaluateMarkedInstances(tx: Transaction): Steps<void> {
  yield* dropHeldOfLeftSeries(tx);
  const checks = expressionChecksOf(tx);
  const shared: SharedResults = new Map();
  const rows = rowsIn(tx);
  // A shared row adds its instances to this map, and the loop then visits them too.
  for (const [key, occasion] of tx.instancesToEvaluate) {
    yield* tx.yieldWithTimers('foldTimers');
    tx.instancesToEvaluate.delete(key);
    const before = tx.get('instances', key);
    if (before === undefined) continue;
    const compiled = checkWithId(checks, before.checkId);
    if (waitsForSharedRow(rows, before) || isOfOtherShard(tx, compiled, before)) continue;
    const { formula } = compiled;
    const isInstance = before.captures.length === formula.captures.length;
    const isCheap = isInstance && formula.aggregates.length === 0 && hasRule(tx, 'timedWindows');
    const intervalMs = isCheap ? 0 : EVALUATION_INTERVAL_MS;
    let row = before;
    let dueAt = before.judgedAt === 0 ? tx.at : before.judgedAt + intervalMs;
    if (dueAt <= tx.at) {
      dueAt = Infinity;
      if (occasion === 'timer' || (occasion === 'reading' && !isCheap))
        row = { ...row, judgedAt: tx.at };
      if (isInstance) {
        const counts = formula.countsSteps && occasion !== 'start';
        if (counts) row = yield* withCountedSteps(tx, compiled, row, shared);
        const now = listeningTime(tx.facts, tx.at);
        const evaluation = yield* evaluationOf(rows, compiled, row, now, shared);
        const uncounted = counts ? 'timer' : occasion;
        row = isComposite(tx, compiled)
          ? yield* evaluateComposite(tx, compiled, row, evaluation, uncounted)
          : evaluateInstance(tx, subjectOf(compiled, row), row, evaluation, uncounted);
        dueAt = Math.max(
          logTimeOfDeadline(tx, deadlineOf(tx, compiled, row, evaluation)),
          row.judgedAt + intervalMs,
        );
      } else if (occasion !== 'start') {
        row = yield* markListedInstances(tx, row, occasion);
      }
    }
    if (needsTimer(row, dueAt)) row = withTimer(tx, instanceTimer(key), row, dueAt);
    if (row !== before) tx.put('instances', key, row);
  }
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
function* markListedInstances(
  tx: Transaction,
  { changedFrom, ...row }: NamedInstance,
  occasion: 'reading' | 'timer',
): Steps<NamedInstance> {
  for (const key of itemsOf(row.instances)) {
    if (changedFrom !== undefined) noteChange(tx, key, changedFrom);
    yield void tx.instancesToEvaluate.set(key, occasion);
  }
  return row;
}

function* evaluateComposite(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  before: NamedInstance,
  evaluation: Evaluation,
  occasion: Occasion,
): Steps<NamedInstance> {
  const seriesOf = seriesOfInputs(rowsIn(tx), compiled, before);
  const subject = subjectOf(yield* withCause(tx, compiled, seriesOf, evaluation), before);
  const row = evaluateInstance(tx, subject, before, evaluation, occasion);
  // `evaluateInstance` updates an alert only if its value changed, and not at all right after an edit. The cause may have changed
  // anyway.
  const value = evaluation.valueOf(subject.compiled.formula.value);
  const [alert] = row.alerts;
  if (alert?.phase !== 'firing') return row;
  const current = Number.isNaN(value) || value === alert.value ? alert : { ...alert, value };
  fireLevel(tx, subject, current);
  return current === alert ? row : { ...row, alerts: row.alerts.with(0, current) };
}

/** Whether an instance without captures is empty only because its series belong to another shard. */
function isOfOtherShard(
  tx: Transaction,
  { check, formula }: CompiledExpressionCheck,
  { alerts, series }: NamedInstance,
): boolean {
  if (formula.captures.length > 0 || alerts.length > 0) return false;
  return series.every((list) => list.length === 0) && !isHomeOf(shardOf(tx), check);
}

/**
 * Whether an instance can wait for the timer of its shared row, which fires within a second. A function over many
 * shared series is then computed once a second, and not for every entry.
 */
export function waitsForSharedRow(
  rows: ConditionRows,
  { captures, checkId }: NamedInstance,
): boolean {
  const shared = captures.length === 0 ? undefined : rows.instanceAt(instanceKey(checkId, []));
  return (
    shared !== undefined &&
    shared.wakeAt !== 0 &&
    shared.series.some((list) => list.length > FEW_CHUNKS)
  );
}
