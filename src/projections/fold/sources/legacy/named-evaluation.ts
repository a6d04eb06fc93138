/**
 * Prepares the evaluation of an instance of named inputs, from the rows of a state or of a transaction.
 *
 * Nothing here changes the state. Results that the instances of a check share are computed once for all instances that
 * are at the same step.
 */

import { hasRule } from '#state/fold-rules.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { NamedInstance } from '#state/tables/conditions.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import type { SeriesOfInput } from '../conditions/evaluation.ts';
import type { Aggregate, Formula } from '../conditions/formula.ts';
import {
  seriesOfInputs,
  type ConditionRows,
  type SharedResults,
} from '../conditions/instance-series.ts';
import { READ_AT, type Samples } from '../windows/samples.ts';
import { LegacyEvaluation, type AggregateResult, type Step } from './evaluation.ts';
import { Positions, StepTimes } from './steps.ts';

/**
 * Cached results for the series of one check's inputs without captures. The keys of the maps name the step, and the
 * times at which these series are held back.
 */
interface SharedOfCheck {
  positions?: Positions;
  readonly aggregates: Map<string, Map<Aggregate, AggregateResult>>;
  readonly stepTimes: Map<string, StepTimes>;
}

function sharedOf(shared: SharedResults, formula: Formula): SharedOfCheck {
  const known = (shared.get(formula) as SharedOfCheck | undefined) ?? {
    aggregates: new Map(),
    stepTimes: new Map(),
  };
  shared.set(formula, known);
  return known;
}

/**
 * Returns the indexes of the inputs whose series all instances share if `areShared`, and otherwise of the remaining
 * inputs.
 */
function inputsOf({ captures, inputs }: Formula, areShared: boolean): readonly number[] {
  const isShared = (input: number): boolean =>
    captures.length > 0 && inputs[input]?.captures.length === 0;
  return [...inputs.keys()].filter((input) => isShared(input) === areShared);
}

/** Returns the positions of the instance's series, or null if no series has timestamps from its sender. */
function* positionsOf(
  formula: Formula,
  seriesOf: SeriesOfInput,
  now: number,
  shared: SharedOfCheck,
): Interruptible<Positions | null> {
  if (shared.positions === undefined) {
    const common = new Positions(now, null);
    for (const input of inputsOf(formula, true)) yield* common.addAll(seriesOf(input));
    shared.positions = common;
  }
  const positions = new Positions(now, shared.positions, formula.inputs);
  for (const input of inputsOf(formula, false)) yield* positions.addAll(seriesOf(input));
  return positions.hasSeries ? positions : null;
}

/**
 * Returns an evaluation at the listening time `now`, with its functions over series already computed. Without `step`,
 * it uses the newest complete step.
 */
export function* evaluationOf(
  rows: ConditionRows,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
  now: number,
  allShared: SharedResults = new Map(),
  step: Step | null = null,
): Interruptible<LegacyEvaluation> {
  const { check, formula } = compiled;
  const seriesOf = seriesOfInputs(rows, compiled, row);
  const shared = sharedOf(allShared, formula);
  const evaluation = new LegacyEvaluation(check.staleAfterMs, row, now, [], rows.facts);
  evaluation.step = step;
  evaluation.awaitsSeries = hasRule(rows, 'timedWindows');
  if (evaluation.awaitsSeries && formula.inputs[0]?.isStepped === true)
    evaluation.positions = yield* positionsOf(formula, seriesOf, now, shared);
  for (const [input, { hasWildcards }] of formula.inputs.entries()) {
    evaluation.samples.push(hasWildcards ? undefined : yield* newestOf(seriesOf(input)));
  }
  if (formula.aggregates.length === 0) return evaluation;
  const key = `${step?.time ?? ''} ${evaluation.positions?.sharedKey ?? ''}`;
  const results = shared.aggregates.get(key) ?? new Map<Aggregate, AggregateResult>();
  shared.aggregates.set(key, results);
  yield* evaluation.aggregate(formula, seriesOf, results);
  return evaluation;
}

/** Collects the point times of all series of an instance. */
export function* stepTimesOf(
  rows: ConditionRows,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
  now: number,
  allShared: SharedResults,
): Interruptible<StepTimes> {
  const { check, formula } = compiled;
  const seriesOf = seriesOfInputs(rows, compiled, row);
  const shared = sharedOf(allShared, formula);
  const positions = yield* positionsOf(formula, seriesOf, now, shared);
  const heldAt = (samples: Samples): number =>
    positions?.heldAt(samples, { changesAt: Infinity }) ?? Infinity;
  const freshFrom = now - check.staleAfterMs;
  const key = positions?.sharedKey ?? '';
  let common = shared.stepTimes.get(key);
  if (common === undefined) {
    common = new StepTimes();
    for (const input of inputsOf(formula, true))
      yield* common.addAll(seriesOf(input), heldAt, freshFrom);
    shared.stepTimes.set(key, common);
  }
  const times = new StepTimes();
  times.add(common);
  for (const input of inputsOf(formula, false))
    yield* times.addAll(seriesOf(input), heldAt, freshFrom);
  return times;
}

/**
 * Returns the samples of the series that reported last. Even a pattern without wildcards can match several series, if
 * they differ in a tag that the pattern does not name.
 */
function* newestOf(all: ReturnType<SeriesOfInput>): Interruptible<Samples | undefined> {
  let newest: Samples | undefined;
  for (const [, samples] of all) {
    if (newest !== undefined) yield;
    if (newest === undefined || (samples[READ_AT] as number) > (newest[READ_AT] as number))
      newest = samples;
  }
  return newest;
}
