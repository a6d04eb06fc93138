/**
 * Evaluates each step of an instance whose check counts steps: for `N of M`, or for a window over an expression.
 *
 * Promise: steps that arrive together count as if they had arrived one by one. A late point changes the windows over expressions
 * from its step on; `N of M` does not count it.
 */

import { listeningTime } from '../time/gaps.ts';
import type { Steps } from '../store/steps.ts';
import type { NamedInstance } from '../tables/conditions.ts';
import type { Transaction } from '../transaction.ts';
import { endOfPointsUntil, pointsAt } from '../windows/layout.ts';
import type { CompiledExpressionCheck } from './compiled-checks.ts';
import { subjectOf } from './instance-rows.ts';
import { judged } from './levels.ts';
import { evaluationOf, rowsIn, stepTimesOf, type SharedResults } from './named-evaluation.ts';
import { lacksStep } from './steps.ts';

/** The most steps that one evaluation makes up for; older steps are left out. It is more than a series keeps. */
const STEPS_MAX = 128;

export function* withCountedSteps(
  tx: Transaction,
  compiled: CompiledExpressionCheck,
  before: NamedInstance,
  shared: SharedResults,
): Steps<NamedInstance> {
  const { changedFrom = Infinity, ...rest } = before;
  const [rows, now] = [rowsIn(tx), listeningTime(tx.facts, tx.at)];
  const times = yield* stepTimesOf(rows, compiled, before, now, shared);
  // After the clocks of all senders were set back, the steps start anew.
  const isAhead = times.newest !== 0 && times.newest < (before.lastStep ?? 0);
  let row: NamedInstance = isAhead ? { ...rest, lastStep: 0, stepWindows: [] } : rest;
  const counted = row.lastStep ?? 0;
  // `N of M` evaluates only its last step again.
  const isRevised =
    compiled.formula.stepWindows > 0 ? changedFrom <= counted : changedFrom === counted;
  const from = isRevised ? stepBefore(row, changedFrom) : counted;
  const steps = times.after(from).slice(-STEPS_MAX);
  // Steps that are held back now are evaluated again when their wait ends.
  const reached = steps.at(-1)?.[0] ?? from;
  if (reached < counted && times.isAnyHeld) row = { ...row, changedFrom: reached + 1 };
  for (const [time, previous] of steps) {
    yield;
    if (time < counted && compiled.formula.stepWindows === 0) continue;
    const step = { time, pollMs: times.pollMs, logTime: tx.at };
    const evaluation = yield* evaluationOf(rows, compiled, row, now, shared, step);
    // A function over series goes on without a series that lacks its point, or one lost line would stop it for a whole fleet.
    if (evaluation.samples.some((each) => each && lacksStep(each, time, previous))) {
      row = { ...row, lastStep: Math.max(time, row.lastStep ?? 0) };
      continue;
    }
    if (compiled.check.among === null || time < counted) evaluation.resultOf(compiled.formula);
    else
      row = judged(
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

/** The last step before a point time that a window over an expression has; 0 without such a step. */
function stepBefore({ stepWindows = [] }: NamedInstance, time: number): number {
  const [samples] = stepWindows;
  if (samples === undefined) return 0;
  const end = endOfPointsUntil(samples, time - 1);
  return end === pointsAt(samples) ? 0 : (samples[end - 2] as number);
}
