/** How coarsely a preview folds: exactly, unless its range has so many readings that this would take over a few seconds. */

import type { Model } from '../../../commands/definitions.ts';
import { compileFormula } from '../../../projections/conditions/formula.ts';
import type { Inputs } from './inputs.ts';

/** Entries that are folded one by one. An expression check writes rows in each. */
const ENTRIES_MAX = { plain: 100_000, expression: 10_000 } as const;
/** Named inputs are evaluated for each instance that an entry touches. */
const EVALUATIONS_MAX = 150_000;
/** A longer step would make readings look absent. */
const STEPS_PER_PERIOD = 4;

/** The milliseconds of readings that share an entry; 0 to fold each at its time. */
export function stepMsOf(
  { checks, expressionChecks }: Model,
  { names, rowEnds, rowTimes }: Inputs,
  { from, to }: { readonly from: number; readonly to: number },
): number {
  const first = rowTimes.findLastIndex((at) => at < from);
  const last = rowTimes.findLastIndex((at) => at <= to);
  const readings = (rowEnds[last] ?? 0) - (rowEnds[first] ?? 0);
  let entriesMax: number = ENTRIES_MAX[checks === undefined ? 'expression' : 'plain'];
  if (expressionChecks?.isNamed === true && readings > EVALUATIONS_MAX) {
    entriesMax = Math.min(entriesMax, EVALUATIONS_MAX / names.length);
  }
  if (last - first <= entriesMax) return 0;
  const compiled = expressionChecks && compileFormula(expressionChecks);
  const periods = [
    checks?.condition.missingMs,
    expressionChecks?.staleAfterMs,
    compiled?.ok === true ? compiled.formula.windowMs : 0,
  ].map((ms) => (ms || Infinity) / STEPS_PER_PERIOD);
  const spanMs = (rowTimes[last] as number) - (rowTimes[first + 1] as number);
  return Math.ceil(Math.min(spanMs / entriesMax, ...periods));
}
