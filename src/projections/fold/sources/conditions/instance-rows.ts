/**
 * Creates and removes the rows of the table `instances`, and assigns series to them. Only checks with named inputs use
 * this table.
 *
 * An *instance* holds the series of the inputs that have all captures of the check. A *shared row* holds the series of
 * the inputs without captures, or of one input with only some of the captures. A shared row has no alert. It lists the
 * instances that use its series, and passes its readings on to them. For speed, series join and leave by direct writes.
 */

import { EMPTY_LIST, withItem, withoutItem } from '#state/store/sorted-list.ts';
import { newInstance, type NamedInstance } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { RemovalCause } from '#state/transitions.ts';
import { endAlert } from '../../alerting/life-cycle/life-cycle.ts';
import {
  checkWithId,
  expressionChecksOf,
  type CompiledExpressionCheck,
} from './compiled-checks.ts';
import type { Formula, Input } from './formula.ts';
import { capturedIn } from './input-patterns.ts';
import { clearTimerOf, instanceTimer } from './instance-timers.ts';
import { alertOfLevel, type Subject } from './levels.ts';

export function instanceKey(
  check: number,
  captures: readonly string[],
  sharedInput?: number,
): string {
  const key = `${check}:${JSON.stringify(captures)}`;
  return sharedInput === undefined ? key : `${key}:${sharedInput}`;
}

export function subjectOf(compiled: CompiledExpressionCheck, { captures }: NamedInstance): Subject {
  return { compiled, values: () => captures };
}

/** Identifies a row within its check. */
type RowName = readonly [captures: readonly string[], sharedInput?: number];

function rowName(formula: Formula, input: number, captures: readonly string[]): RowName {
  const hasSome = captures.length > 0 && captures.length < formula.captures.length;
  return hasSome ? [captures, input] : [captures];
}

/** Returns the name of the row that holds `series` for one input of a check. */
export function rowOfSeries(formula: Formula, input: number, series: string): RowName {
  return rowName(formula, input, capturedIn(formula.inputs[input] as Input, series));
}

/** Returns the name of the row from which the instance with these captures takes the series of one input. */
export function rowOfInput(formula: Formula, input: number, captures: readonly string[]): RowName {
  const own = (formula.inputs[input] as Input).captures.map(
    ({ name }) => captures[formula.captures.indexOf(name)] ?? '',
  );
  return rowName(formula, input, own);
}

/**
 * Returns the names of the shared rows that list the instance with these captures. A row that is not an instance with
 * captures has no shared rows.
 */
export function sharedRowsOf(formula: Formula, captures: readonly string[]): readonly RowName[] {
  if (captures.length === 0 || captures.length < formula.captures.length) return [];
  const ofInputs = formula.inputs.map((_, input) => rowOfInput(formula, input, captures));
  return [[[]], ...ofInputs.filter(([, sharedInput]) => sharedInput !== undefined)];
}

/** Returns a row, and creates it if it does not exist. */
export function ensureInstance(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  captures: readonly string[],
  sharedInput?: number,
): NamedInstance {
  const key = instanceKey(compiled.id, captures, sharedInput);
  const known = tx.get('instances', key);
  if (known !== undefined) return known;
  const row: NamedInstance = {
    ...newInstance(listeningTime(tx.facts, tx.at)),
    checkId: compiled.id,
    captures,
    series: compiled.formula.inputs.map(() => EMPTY_LIST),
    instances: EMPTY_LIST,
    judgedAt: 0,
    ...(sharedInput !== undefined && { sharedInput }),
  };
  tx.put('instances', key, row);
  tx.instancesToEvaluate.set(key, 'start');
  changeListed(tx, compiled, captures, (list) => withItem(list, key));
  return row;
}

/** Applies `change` to the list of instances in each shared row that the instance with these captures uses. */
function changeListed(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  captures: readonly string[],
  change: (list: NamedInstance['instances']) => NamedInstance['instances'],
): void {
  for (const name of sharedRowsOf(compiled.formula, captures)) {
    const shared = ensureInstance(tx, compiled, ...name);
    const changed = { ...shared, instances: change(shared.instances) };
    const key = instanceKey(compiled.id, ...name);
    if (isNeeded(changed)) tx.put('instances', key, changed);
    else removeInstance(tx, key, shared, 'series forgotten');
  }
}

/** Whether a row must be kept. The row without captures is kept as long as its check exists. */
function isNeeded({ captures, instances, series }: NamedInstance): boolean {
  return captures.length === 0 || instances.length > 0 || series.some((list) => list.length > 0);
}

/** Adds a series to the row for its captures, and returns the key of that row. */
export function joinInstance(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  input: number,
  id: number,
  name: string,
): string {
  const own = rowOfSeries(compiled.formula, input, name);
  const row = ensureInstance(tx, compiled, ...own);
  const key = instanceKey(compiled.id, ...own);
  const series = row.series.with(input, withItem(row.series[input] ?? EMPTY_LIST, id));
  tx.put('instances', key, { ...row, series });
  return key;
}

/** Removes a series from its row. An instance with captures is removed with its last series. */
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
  if (isNeeded({ ...row, series })) {
    tx.put('instances', key, { ...row, series });
    tx.instancesToEvaluate.set(key, 'timer');
    if (compiled.formula.holds > 0)
      tx.seriesLeft.set(key, (tx.seriesLeft.get(key) ?? new Set<number>()).add(id));
    return;
  }
  removeInstance(tx, key, row, cause);
  changeListed(tx, compiled, row.captures, (list) => withoutItem(list, key));
}

/** Removes a row and its timer, and resolves its alerts. */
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
