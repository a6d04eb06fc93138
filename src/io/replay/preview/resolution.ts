/**
 * Chooses the time resolution of a preview. Each reading is folded at its own time, unless the range has so many
 * readings that this would take more than a few seconds.
 */

import type { Model } from '#commands/config/definitions.ts';
import { compileFormula } from '#fold/sources/conditions/formula.ts';
import type { Inputs } from './inputs.ts';

/**
 * The most entries that are folded one by one. The limit is lower for an expression check, which writes rows for each
 * entry.
 */
const ENTRIES_MAX = { plain: 100_000, expression: 10_000 } as const;
/**
 * The most evaluations for a check with named inputs. Such a check is evaluated once for each instance that an entry
 * touches.
 */
const EVALUATIONS_MAX = 150_000;
/**
 * The fewest entries in each `missing` period, stale period or window of the check. At a coarser resolution, readings
 * would appear to be absent.
 */
const ENTRIES_PER_PERIOD_MIN = 4;

/**
 * Returns the resolution: readings within this many milliseconds are folded as one entry. Returns 0 if each reading can
 * be folded at its own time.
 */
export function resolutionMsOf(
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
  ].map((ms) => (ms || Infinity) / ENTRIES_PER_PERIOD_MIN);
  const spanMs = (rowTimes[last] as number) - (rowTimes[first + 1] as number);
  return Math.ceil(Math.min(spanMs / entriesMax, ...periods));
}
