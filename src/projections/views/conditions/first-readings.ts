/**
 * Estimates which new series are in breach, from their first readings alone, so that the node can propose them first.
 *
 * The estimate does not change the state, and its work is bounded. It affects only the order of input: the fold does
 * the real evaluation.
 */

import type { Observe } from '#commands/input/observe.ts';
import {
  expressionChecksOf,
  type Configured,
  type Feed,
} from '#fold/sources/conditions/compiled-checks.ts';
import type { Input } from '#fold/sources/conditions/formula.ts';
import { StepEvaluation } from '#fold/sources/steps/evaluation.ts';
import { InputSeries } from '#fold/sources/steps/input-series.ts';
import { withPoint } from '#fold/sources/steps/points.ts';
import { NEWEST_RULES } from '#fold/sources/steps/rules.ts';
import { emptyPoints } from '#fold/sources/windows/layout.ts';
import { pointWithoutTime } from '#fold/sources/windows/point.ts';
import { checksOf, checksOfSeries, inBreach } from '#state/match/checks.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { rowsVisited, visitNodes } from '#state/store/visited.ts';
import type { Instance } from '#state/tables/conditions.ts';

/**
 * The most work for one command, counted in visited rows: a few milliseconds. With ordinary checks, a name costs less
 * than half a row.
 */
const ROWS_MAX = 512;
/** One evaluation takes about as long as visiting this many nodes of an index. */
const EVALUATION_NODES = 4;

const NEW_INSTANCE: Instance = { startedAt: 0, wakeAt: 0, hadValue: false, held: [], alerts: [] };

/** Returns the positions in `readings.names` of the new series that have a reading in breach. */
export function namesInBreach(state: Configured, readings: Observe): ReadonlySet<number> {
  const { ids, names, values } = readings;
  const found = new Set<number>();
  const checks = checksOf(state.config, state.facts);
  const { feedsOf } = expressionChecksOf(state);
  const workMax = rowsVisited() + ROWS_MAX;
  const tests: ((value: number) => boolean)[] = [];
  const testOf = (name = ''): ((value: number) => boolean) => {
    const plain = checksOfSeries(checks, name);
    const feeds = feedsOf(name);
    return (value) =>
      plain.some(({ check }) => inBreach(check.condition, value, false)) ||
      feeds.some((feed) => breachesAlone(feed, value));
  };
  for (let i = 0; i < ids.length && rowsVisited() < workMax; i++) {
    const position = -1 - (ids[i] as number);
    if (position < 0 || found.has(position)) continue;
    if ((tests[position] ??= testOf(names[position]))(values[i] as number)) found.add(position);
  }
  return found;
}

/** Evaluates a check as if this were the only reading that it ever had. */
function breachesAlone([compiled, input]: Feed, reading: number): boolean {
  const { check, formula } = compiled;
  visitNodes(EVALUATION_NODES * formula.cost);
  const { windows } = formula.inputs[input] as Input;
  const rules = NEWEST_RULES;
  const samples = withPoint(
    emptyPoints(windows),
    windows,
    pointWithoutTime(1, 0, reading),
    0,
    rules,
  );
  const inputs = formula.inputs.map(() => new InputSeries());
  inputs[input]?.add([0, samples]);
  const context = {
    compiled,
    instance: NEW_INSTANCE,
    inputs,
    now: 0,
    gaps: {},
    step: null,
    rules,
  };
  const { value, when } = runToCompletion(new StepEvaluation(context).prepare()).resultOf(formula);
  if (when === 0) return false;
  // Other series will add to a total, so a total that is too low proves nothing.
  const isTotal = formula.aggregates.some(({ name }) => name === 'sum' || name === 'count');
  return check.levels.some(({ threshold }) => {
    if (threshold === null) return !Number.isNaN(when);
    return !(isTotal && threshold.kind === 'below') && inBreach(threshold, value, false);
  });
}
