/**
 * The instances of checks with named inputs: which series they have, and their evaluation at the end of an entry.
 *
 * Promise: an instance is evaluated at most once a second. The row without captures holds the series of the inputs
 * without captures; in a check with captures it has no alert, and passes its readings on to the instances that it lists.
 */

import { endAlert } from '../life-cycle/life-cycle.ts';
import { listeningTime, type Resumptions } from '../series/gaps.ts';
import { isHomeOf } from '../shards/check-placement.ts';
import { shardOf } from '../shards/ownership.ts';
import { EMPTY_LIST, itemsOf, withItem, withoutItem } from '../store/sorted-list.ts';
import type { Steps } from '../store/steps.ts';
import { visitRow } from '../store/visited.ts';
import { newInstance, type NamedInstance, type Track } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import type { RemovalCause } from '../transitions.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
} from './compiled-checks.ts';
import { isComposite, withCause } from './composites.ts';
import { Evaluation, heldWithout, type SeriesOfInput, type SharedResults } from './evaluation.ts';
import { capturedIn } from './input-patterns.ts';
import {
  clearTimerOf,
  instanceTimer,
  logTimeOfDeadline,
  needsTimer,
  withTimer,
} from './instance-timers.ts';
import { alertOfLevel, fireLevel, judged, type Occasion, type Subject } from './levels.ts';
import { READ_AT, type Samples } from '../windows/samples.ts';

const EVALUATION_INTERVAL_MS = 1_000;
/** About a thousand series. */
const FEW_CHUNKS = 8;

export function instanceKey(check: number, captures: readonly string[]): string {
  return `${check}:${JSON.stringify(captures)}`;
}

export function subjectOf(compiled: CompiledExpressionCheck, { captures }: NamedInstance): Subject {
  return { compiled, values: () => captures };
}

/** The row of an instance, which is created if it does not exist. */
export function ensureInstance(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  captures: readonly string[],
): NamedInstance {
  const key = instanceKey(compiled.id, captures);
  const known = tx.get('instances', key);
  if (known !== undefined) return known;
  const row: NamedInstance = {
    ...newInstance(listeningTime(tx.facts, tx.at)),
    checkId: compiled.id,
    captures,
    series: compiled.formula.inputs.map(() => EMPTY_LIST),
    instances: EMPTY_LIST,
    judgedAt: 0,
  };
  tx.put('instances', key, row);
  tx.instancesToJudge.set(key, 'start');
  if (captures.length > 0) changeListed(tx, compiled, (list) => withItem(list, key));
  return row;
}

function changeListed(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  change: (list: NamedInstance['instances']) => NamedInstance['instances'],
): void {
  const shared = ensureInstance(tx, compiled, []);
  tx.put('instances', instanceKey(compiled.id, []), {
    ...shared,
    instances: change(shared.instances),
  });
}

/** Adds a series to the instance that its captures name, and returns the key of that instance. */
export function joinInstance(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  input: number,
  id: number,
  name: string,
): string {
  const pattern = compiled.formula.inputs[input];
  const captures = pattern === undefined ? [] : capturedIn(pattern, name);
  const row = ensureInstance(tx, compiled, captures);
  const key = instanceKey(compiled.id, captures);
  const series = row.series.with(input, withItem(row.series[input] ?? EMPTY_LIST, id));
  tx.put('instances', key, { ...row, series });
  return key;
}

/** Removes a series. An instance with captures ends with its last one. */
export function leaveInstance(
  tx: Transaction,
  key: string,
  input: number,
  id: number,
  cause: RemovalCause,
): void {
  const row = tx.get('instances', key);
  if (row === undefined) throw new Error(`series ${id} names the absent instance ${key}`);
  const compiled = checkWithId(expressionChecksOf(tx), row.checkId);
  const series = row.series.with(input, withoutItem(row.series[input] ?? EMPTY_LIST, id));
  if (row.captures.length === 0 || series.some((list) => list.length > 0)) {
    tx.put('instances', key, { ...row, series });
    tx.instancesToJudge.set(key, 'timer');
    if (compiled.formula.holds > 0)
      tx.seriesLeft.set(key, (tx.seriesLeft.get(key) ?? new Set<number>()).add(id));
    return;
  }
  removeInstance(tx, key, row, cause);
  changeListed(tx, compiled, (list) => withoutItem(list, key));
}

/** Drops the `held` times of series that have left: a new series may get the id before the next evaluation. */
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

/** Removes a row with its timer, and ends its alerts. */
export function removeInstance(
  tx: Transaction,
  key: string,
  row: NamedInstance,
  cause: RemovalCause,
): void {
  const compiled = checkWithId(expressionChecksOf(tx), row.checkId);
  for (const alert of row.alerts) {
    endAlert(tx, alertOfLevel(subjectOf(compiled, row), alert), alert.phase, cause);
  }
  clearTimerOf(tx, instanceTimer(key), row);
  tx.remove('instances', key);
}

/** The timer of an instance. The readings of this entry come first, so it is evaluated after them. */
export function instanceDue(tx: Transaction, key: string): void {
  const row = tx.get('instances', key);
  if (row === undefined) return;
  tx.put('instances', key, { ...row, wakeAt: 0 });
  tx.instancesToJudge.set(key, 'timer');
}

/** Evaluates the instances that this entry has touched, or sets their timers where that would be too early. */
export function* judgeInstances(tx: Transaction): Steps<void> {
  yield* dropHeldOfLeftSeries(tx);
  const checks = expressionChecksOf(tx);
  const shared: SharedResults = new Map();
  const rows = rowsIn(tx);
  // A shared row adds its instances, and the iteration reaches them.
  for (const [key, occasion] of tx.instancesToJudge) {
    yield* tx.pauseAmong('foldTimers');
    tx.instancesToJudge.delete(key);
    const before = tx.get('instances', key);
    if (before === undefined) continue;
    const compiled = checkWithId(checks, before.checkId);
    if (waitsForSharedRow(rows, before) || isOfOtherShard(tx, compiled, before)) continue;
    let row = before;
    let dueAt = before.judgedAt === 0 ? tx.at : before.judgedAt + EVALUATION_INTERVAL_MS;
    if (dueAt <= tx.at) {
      dueAt = Infinity;
      if (occasion !== 'start') row = { ...row, judgedAt: tx.at };
      if (row.captures.length === compiled.formula.captures.length) {
        const evaluation = yield* evaluationOf(
          rows,
          compiled,
          row,
          listeningTime(tx.facts, tx.at),
          shared,
        );
        row = isComposite(tx, compiled)
          ? yield* judgedComposite(tx, compiled, row, evaluation, occasion)
          : judged(tx, subjectOf(compiled, row), row, evaluation, occasion);
        dueAt = Math.max(
          logTimeOfDeadline(tx, evaluation.changesAt),
          row.judgedAt + EVALUATION_INTERVAL_MS,
        );
      } else if (occasion !== 'start') {
        for (const each of itemsOf(row.instances))
          yield void tx.instancesToJudge.set(each, occasion);
      }
    }
    if (needsTimer(row, dueAt)) row = withTimer(tx, instanceTimer(key), row, dueAt);
    if (row !== before) tx.put('instances', key, row);
  }
}

function* judgedComposite(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  before: NamedInstance,
  evaluation: Evaluation,
  occasion: Occasion,
): Steps<NamedInstance> {
  const seriesOf = seriesOfInputs(rowsIn(tx), compiled, before);
  const subject = subjectOf(yield* withCause(tx, compiled, seriesOf, evaluation), before);
  const row = judged(tx, subject, before, evaluation, occasion);
  // `judged` updates an alert only for a new value, and not at all right after an edit.
  const value = evaluation.valueOf(subject.compiled.formula.value);
  const [alert] = row.alerts;
  if (alert?.phase !== 'firing') return row;
  const current = Number.isNaN(value) || value === alert.value ? alert : { ...alert, value };
  fireLevel(tx, subject, current);
  return current === alert ? row : { ...row, alerts: row.alerts.with(0, current) };
}

/** Whether an instance without captures is empty because its series go to another shard. */
function isOfOtherShard(
  tx: Transaction,
  { check, formula }: CompiledExpressionCheck,
  { alerts, series }: NamedInstance,
): boolean {
  if (formula.captures.length > 0 || alerts.length > 0) return false;
  return series.every((list) => list.length === 0) && !isHomeOf(shardOf(tx), check);
}

/**
 * Whether an instance is left to the timer of its shared row, which is due within a second. A function over many shared
 * series is then computed once a second, and not for each entry.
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

/** The tables of a state or of a transaction. */
export interface ConditionRows {
  readonly facts: Resumptions;
  readonly tracksOf: (series: number) => readonly Track[] | undefined;
  readonly instanceAt: (key: string) => NamedInstance | undefined;
}

export function rowsIn(tx: Transaction): ConditionRows {
  return {
    facts: tx.facts,
    tracksOf: (id) => tx.rowAt('tracks', id),
    instanceAt: (key) => tx.get('instances', key),
  };
}

/** The series of each input of an instance; those of an input without captures are in the shared row. */
export function seriesOfInputs(
  rows: ConditionRows,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
): SeriesOfInput {
  // A generator function that is created for each call gets a prototype of its own, which costs more than the evaluation.
  return (input) => seriesOfInput(rows, compiled, row, input);
}

function* seriesOfInput(
  rows: ConditionRows,
  { id: checkId, formula }: CompiledExpressionCheck,
  row: NamedInstance,
  input: number,
): Generator<readonly [id: number, samples: Samples]> {
  const isOwn = formula.inputs[input]?.captures.length === row.captures.length;
  const holder = isOwn ? row : rows.instanceAt(instanceKey(checkId, []));
  for (const id of itemsOf(holder?.series[input] ?? EMPTY_LIST)) {
    visitRow();
    const track = rows
      .tracksOf(id)
      ?.find((each) => each.checkId === checkId && each.input === input);
    if (track !== undefined) yield [id, track.samples];
  }
}

/** An evaluation at a listening time, with its functions over series computed. */
export function* evaluationOf(
  rows: ConditionRows,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
  now: number,
  shared: SharedResults = new Map(),
): Steps<Evaluation> {
  const { check, formula } = compiled;
  const seriesOf = seriesOfInputs(rows, compiled, row);
  const evaluation = new Evaluation(check.staleAfterMs, row, now, [], rows.facts);
  for (const [input, { hasWildcards }] of formula.inputs.entries()) {
    evaluation.samples.push(hasWildcards ? undefined : yield* newestOf(seriesOf(input)));
  }
  yield* evaluation.aggregate(formula, seriesOf, shared);
  return evaluation;
}

/** A pattern without wildcards matches several series if they differ in a tag that it does not name. */
function* newestOf(all: ReturnType<SeriesOfInput>): Steps<Samples | undefined> {
  let newest: Samples | undefined;
  for (const [, samples] of all) {
    if (newest !== undefined) yield;
    if (newest === undefined || (samples[READ_AT] as number) > (newest[READ_AT] as number))
      newest = samples;
  }
  return newest;
}
