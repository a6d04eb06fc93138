/**
 * Prepares the evaluation of an instance of named inputs, from the rows of a state or of a transaction.
 *
 * Nothing here changes the state. Results that the instances of a check share are computed once for all instances that
 * are at the same step.
 */

import { hasRule } from '../rules.ts';
import type { Resumptions } from '../time/gaps.ts';
import type { State } from '../state.ts';
import { EMPTY_LIST, itemsOf } from '../store/sorted-list.ts';
import type { Steps } from '../store/steps.ts';
import { visitRow } from '../store/visited.ts';
import type { NamedInstance, Track } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import { READ_AT, type Samples } from '../windows/samples.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { Evaluation, type AggregateResult, type SeriesOfInput, type Step } from './evaluation.ts';
import type { Aggregate, Formula } from '../conditions/formula.ts';
import { instanceKey, rowOfInput } from '../conditions/instance-rows.ts';
import { Positions, StepTimes } from './steps.ts';

/** Read access to the tables of either a state or a transaction. */
export interface ConditionRows extends Pick<State, 'reducers'> {
  readonly facts: Resumptions;
  readonly tracksOf: (series: number) => readonly Track[] | undefined;
  readonly instanceAt: (key: string) => NamedInstance | undefined;
}

export function rowsIn(tx: Transaction): ConditionRows {
  return {
    facts: tx.facts,
    reducers: tx.reducers,
    tracksOf: (id) => tx.rowAt('tracks', id),
    instanceAt: (key) => tx.get('instances', key),
  };
}

/**
 * Cached results for the series of one check's inputs without captures. The keys of the maps name the step, and the
 * times at which these series are held back.
 */
interface SharedOfCheck {
  positions?: Positions;
  readonly aggregates: Map<string, Map<Aggregate, AggregateResult>>;
  readonly stepTimes: Map<string, StepTimes>;
}

/** Results that the instances of a check share. They are valid until a reading arrives or time advances. */
export type SharedResults = Map<Formula, SharedOfCheck>;

function sharedOf(shared: SharedResults, formula: Formula): SharedOfCheck {
  const known = shared.get(formula) ?? { aggregates: new Map(), stepTimes: new Map() };
  shared.set(formula, known);
  return known;
}

/**
 * Returns a function that lists the series of each input of an instance, including the series that a shared row holds.
 */
export function seriesOfInputs(
  rows: ConditionRows,
  compiled: CompiledExpressionCheck,
  row: NamedInstance,
): SeriesOfInput {
  // Do not create a generator function here: V8 would give each one its own prototype, which costs more than the
  // evaluation.
  return (input) => seriesOfInput(rows, compiled, row, input);
}

function* seriesOfInput(
  rows: ConditionRows,
  { id: checkId, formula }: CompiledExpressionCheck,
  row: NamedInstance,
  input: number,
): Generator<readonly [id: number, samples: Samples]> {
  const isOwn = formula.inputs[input]?.captures.length === row.captures.length;
  const holder = isOwn
    ? row
    : rows.instanceAt(instanceKey(checkId, ...rowOfInput(formula, input, row.captures)));
  for (const id of itemsOf(holder?.series[input] ?? EMPTY_LIST)) {
    visitRow();
    const track = rows
      .tracksOf(id)
      ?.find((each) => each.checkId === checkId && each.input === input);
    if (track !== undefined) yield [id, track.samples];
  }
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
): Steps<Positions | null> {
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
): Steps<Evaluation> {
  const { check, formula } = compiled;
  const seriesOf = seriesOfInputs(rows, compiled, row);
  const shared = sharedOf(allShared, formula);
  const evaluation = new Evaluation(check.staleAfterMs, row, now, [], rows.facts);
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
): Steps<StepTimes> {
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
function* newestOf(all: ReturnType<SeriesOfInput>): Steps<Samples | undefined> {
  let newest: Samples | undefined;
  for (const [, samples] of all) {
    if (newest !== undefined) yield;
    if (newest === undefined || (samples[READ_AT] as number) > (newest[READ_AT] as number))
      newest = samples;
  }
  return newest;
}
