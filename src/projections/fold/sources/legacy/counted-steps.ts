/**
 * Evaluates an instance once for each step, if its check counts steps. `N of M` and windows over an expression do.
 *
 * Steps that arrive in one batch count as if they had arrived one by one. A late point corrects the windows over
 * expressions from its step onwards, but `N of M` does not count it.
 */

import type { Interruptible } from '#state/store/interruptible.ts';
import type { NamedInstance } from '#state/tables/conditions.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { subjectOf } from '../conditions/instance-rows.ts';
import { rowsIn, type SharedResults } from '../conditions/instance-series.ts';
import { evaluateInstance } from '../conditions/levels.ts';
import { endOfPointsUntil, pointsAt } from '../windows/layout.ts';
import { evaluationOf, stepTimesOf } from './named-evaluation.ts';
import { lacksStep } from './steps.ts';

/** The most steps that one evaluation catches up on. Older steps are skipped. A series keeps fewer points than this. */
const STEPS_MAX = 128;

export function* withCountedSteps(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  before: NamedInstance,
  shared: SharedResults,
): Interruptible<NamedInstance> {
  const { changedFrom = Infinity, ...rest } = before;
  const rows = rowsIn(tx);
  const now = listeningTime(tx.facts, tx.at);
  const times = yield* stepTimesOf(rows, compiled, before, now, shared);
  // If the clocks of all senders were set back, start counting steps again.
  const isAhead = times.newest !== 0 && times.newest < (before.lastStep ?? 0);
  let row: NamedInstance = isAhead ? { ...rest, lastStep: 0, stepWindows: [] } : rest;
  const counted = row.lastStep ?? 0;
  // A changed point can revise any step of a window over an expression, but only the last step of `N of M`.
  const isRevised =
    compiled.formula.stepWindows > 0 ? changedFrom <= counted : changedFrom === counted;
  const from = isRevised ? stepBefore(row, changedFrom) : counted;
  const steps = times.after(from).slice(-STEPS_MAX);
  // Remember the steps that are held back now, so that they are evaluated again when their wait ends.
  const reached = steps.at(-1)?.[0] ?? from;
  if (reached < counted && times.isAnyHeld) row = { ...row, changedFrom: reached + 1 };
  for (const [time, previous] of steps) {
    yield;
    if (time < counted && compiled.formula.stepWindows === 0) continue;
    const step = { time, pollMs: times.pollMs, logTime: tx.at };
    const evaluation = yield* evaluationOf(rows, compiled, row, now, shared, step);
    // Skip the step if an input without wildcards lacks its point. A function over series is evaluated even if one
    // series lacks its point, because otherwise one lost line would stop the check for a whole fleet.
    if (evaluation.samples.some((each) => each && lacksStep(each, time, previous))) {
      row = { ...row, lastStep: Math.max(time, row.lastStep ?? 0) };
      continue;
    }
    if (compiled.check.among === null || time < counted) evaluation.resultOf(compiled.formula);
    else
      row = evaluateInstance(
        tx,
        subjectOf(compiled, row),
        row,
        evaluation,
        time === counted ? 'revision' : 'reading',
      );
    const { stepWindows } = evaluation;
    row = {
      ...row,
      lastStep: Math.max(time, row.lastStep ?? 0),
      ...(stepWindows && { stepWindows }),
    };
  }
  return row;
}

/**
 * Returns the time of the last step before `time` in the instance's windows over expressions, or 0 if there is none.
 */
function stepBefore({ stepWindows = [] }: NamedInstance, time: number): number {
  const [samples] = stepWindows;
  if (samples === undefined) return 0;
  const end = endOfPointsUntil(samples, time - 1);
  return end === pointsAt(samples) ? 0 : (samples[end - 2] as number);
}
