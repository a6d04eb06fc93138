/**
 * Which readings of unknown series are in breach, as far as one reading can tell.
 *
 * Promise: it writes nothing, and its work is bounded. The answer is an estimate that only orders input: the fold judges.
 */

import type { Observe } from '../../commands/observe.ts';
import { checksOf, checksOfSeries, inBreach } from '../match/checks.ts';
import { runToCompletion } from '../store/steps.ts';
import { rowsVisited, visitNodes } from '../store/visited.ts';
import type { Instance } from '../tables/conditions.ts';
import { expressionChecksOf, type Configured, type Feed } from './compiled-checks.ts';
import { Evaluation } from './evaluation.ts';
import type { Input } from './formula.ts';
import { emptyPoints } from '../windows/layout.ts';
import { pointAt, withPoint } from '../windows/points.ts';
import type { Samples } from '../windows/samples.ts';

/** Work for one command, in visited rows: a few milliseconds. Names of ordinary checks take under half a row each. */
const ROWS_MAX = 512;
/** An evaluation takes as long as so many nodes of an index. */
const EVALUATION_NODES = 4;

const NEW_INSTANCE: Instance = { startedAt: 0, wakeAt: 0, hadValue: false, held: [], alerts: [] };

/** The positions in `names` of those with a reading in breach. */
export function namesInBreach(state: Configured, readings: Observe): ReadonlySet<number> {
  const { ids, names, values } = readings;
  const found = new Set<number>();
  const [checks, { feedsOf }] = [checksOf(state.config, state.facts), expressionChecksOf(state)];
  const workMax = rowsVisited() + ROWS_MAX;
  const tests: ((value: number) => boolean)[] = [];
  const testOf = (name = ''): ((value: number) => boolean) => {
    const [plain, feeds] = [checksOfSeries(checks, name), feedsOf(name)];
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

/** Evaluates a check as if this were its only reading. */
function breachesAlone([{ check, formula }, input]: Feed, reading: number): boolean {
  visitNodes(EVALUATION_NODES * formula.cost);
  const retention = formula.inputs[input] as Input;
  const own = withPoint(emptyPoints(retention.windows), retention, pointAt(1, 0, reading));
  const samples: (Samples | undefined)[] = [];
  samples[input] = own;
  const evaluation = new Evaluation(check.staleAfterMs, NEW_INSTANCE, 0, samples);
  if (formula.aggregates.length > 0) {
    runToCompletion(evaluation.aggregate(formula, (of) => (of === input ? [[0, own]] : [])));
  }
  const value = evaluation.valueOf(formula.value);
  const when = formula.when === null ? 1 : evaluation.valueOf(formula.when);
  if (when === 0) return false;
  // Other series add to a total, so one that is too low tells nothing.
  const isTotal = formula.aggregates.some(({ name }) => name === 'sum' || name === 'count');
  return check.levels.some(({ threshold }) => {
    if (threshold === null) return !Number.isNaN(when);
    return !(isTotal && threshold.kind === 'below') && inBreach(threshold, value, false);
  });
}
