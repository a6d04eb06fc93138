/**
 * The fast path that nearly all readings take. It applies to an instance with one series and no alert, and gives the
 * same result as a full evaluation. It keeps the instance's timer, so `no_data` can apply up to a step later if
 * `stale_after` is shorter than two steps.
 */

import type { Instance } from '#state/tables/conditions.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import type { Term } from '../conditions/formula.ts';
import { resultOfLevel } from '../conditions/levels.ts';
import { applyOperator } from '../conditions/operators.ts';
import { newestTime, pointsAt } from '../windows/layout.ts';
import { READING, takesDifferences, type Samples } from '../windows/samples.ts';
import { isEstimated } from '../windows/summaries.ts';
import { isCalm, needsTimerWhenCalm } from './advance.ts';
import { reachedBy, stepMsOf } from './closing.ts';
import type { StepRules } from './rules.ts';
import type { Traits } from './traits.ts';
import { changeOf, isPercentileWithin, statisticOf } from './window-values.ts';

/** Whether the instance is calm, and has the timer that it needs. */
export function mayStayCalm(compiled: CompiledExpressionCheck, row: Instance): boolean {
  return isCalm(row) && (row.wakeAt !== 0 || !needsTimerWhenCalm(compiled));
}

/** Returns the time of the newest point whose value is outside the range, or -Infinity if there is no such point. */
export function newestTimeOutside(samples: Samples, { high, low }: Traits['safeRange']): number {
  const first = pointsAt(samples);
  for (let at = samples.length - 2; at >= first; at -= 2) {
    const value = samples[at + 1] as number;
    if (value < low || value > high) return samples[at] as number;
  }
  return -Infinity;
}

/**
 * Whether a reading changes nothing in an instance that {@link mayStayCalm}, so that the instance needs no evaluation.
 * `closed` is the step before the reading. `unsafeAt` is the time of the newest point outside the check's safe range.
 * If the caller knows that time, most windows need not be read.
 */
export function staysCalm(
  compiled: CompiledExpressionCheck,
  samples: Samples,
  closed: number,
  rules: StepRules,
  unsafeAt = Infinity,
): boolean {
  const { check, formula, quiet } = compiled;
  const stepMs = stepMsOf(compiled, samples);
  const end = reachedBy(samples, stepMs);
  // If the reading closes several steps, an earlier step may be in breach. A later step without a point does not end
  // that breach.
  if (end !== closed && end !== closed + stepMs) return false;
  if (quiet !== null && quiet.window !== null && !isEstimated(samples, quiet.window, end)) {
    const edge = end - quiet.window.ms;
    const newest = newestTime(samples);
    if (unsafeAt < edge && newest >= edge && newest < end) return true;
    if (quiet.window.name === 'median' && isPercentileWithin(samples, quiet.window, end, quiet))
      return true;
  }
  const value = valueOf(formula.value, samples, end, rules);
  const when = formula.when === null ? 1 : valueOf(formula.when, samples, end, rules);
  if (Number.isNaN(value + when)) return false;
  for (let level = 0; level < check.levels.length; level++) {
    if (resultOfLevel(check, level, value, when, undefined) !== 0) return false;
  }
  return true;
}

/** Returns NaN if the term has no value, or needs a full evaluation. */
function valueOf(term: Term, samples: Samples, end: number, rules: StepRules): number {
  if (term.kind === 'number') return term.value;
  if (term.kind === 'input') return newestTime(samples) < end ? (samples[READING] as number) : NaN;
  if (term.kind === 'default') return valueOf(term.of, samples, end, rules);
  if (term.kind === 'window')
    return takesDifferences(term.window)
      ? changeOf(samples, term.window, end, rules)
      : statisticOf(samples, term.window, end);
  if (term.kind !== 'binary') return NaN;
  const left = valueOf(term.left, samples, end, rules);
  const right = valueOf(term.right, samples, end, rules);
  return Number.isNaN(left + right) ? NaN : applyOperator(term.operator, left, right);
}
