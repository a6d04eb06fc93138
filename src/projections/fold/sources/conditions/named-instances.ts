/**
 * Schedules the evaluation of instances of named inputs. An instance is evaluated at the end of each entry that brings
 * it a reading or fires its timer.
 *
 * To bound the cost, an instance with a function over series is evaluated at most once a second, and a shared row
 * passes its readings on at most once a second. For speed, each evaluation writes rows directly.
 */

import { hasRule } from '#state/fold-rules.ts';
import { shardOf } from '#state/match/ownership.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { EMPTY_LIST, itemsOf } from '#state/store/sorted-list.ts';
import type { NamedInstance } from '#state/tables/conditions.ts';
import type { Transaction } from '#state/transaction.ts';
import { isHomeOf } from './check-placement.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
} from './compiled-checks.ts';
import { engineOf } from './engines.ts';
import { heldWithout } from './held-times.ts';
import { instanceKey } from './instance-rows.ts';
import { rowsIn, type ConditionRows, type SharedResults } from './instance-series.ts';
import { instanceTimer, logTimeOfDeadline, needsTimer, withTimer } from './instance-timers.ts';

const EVALUATION_INTERVAL_MS = 1_000;
/** A list of this many chunks holds about a thousand series. */
const FEW_CHUNKS = 8;

/**
 * Drops the `held` times of series that were removed, because a new series may reuse the id before the next evaluation.
 */
function* dropHeldOfLeftSeries(tx: Transaction): Interruptible<void> {
  for (const [key, ids] of tx.seriesLeft) {
    yield* dropHeld(tx, key, ids);
    for (const each of itemsOf(tx.get('instances', key)?.instances ?? EMPTY_LIST))
      yield* dropHeld(tx, each, ids);
  }
}

function* dropHeld(tx: Transaction, key: string, ids: ReadonlySet<number>): Interruptible<void> {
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
export function* evaluateMarkedInstances(tx: Transaction): Interruptible<void> {
  yield* dropHeldOfLeftSeries(tx);
  const checks = expressionChecksOf(tx);
  const shared: SharedResults = new Map();
  const rows = rowsIn(tx);
  const engine = engineOf(tx);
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
        let deadline: number;
        [row, deadline] = yield* engine.evaluateNamed(tx, compiled, row, occasion, shared);
        dueAt = Math.max(logTimeOfDeadline(tx, deadline), row.judgedAt + intervalMs);
      } else if (occasion !== 'start') {
        row = yield* engine.markListed(tx, row, occasion);
      }
    }
    if (needsTimer(row, dueAt)) row = withTimer(tx, instanceTimer(key), row, dueAt);
    if (row !== before) tx.put('instances', key, row);
  }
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
