/** Lists the thresholds that are compared directly with each reading of a series. */

import type { Condition } from '#commands/config/config.ts';
import { expressionChecksOf, type Configured } from '#fold/sources/conditions/compiled-checks.ts';
import { checksOf, checksOfSeries } from '#state/match/checks.ts';

/** Returns the thresholds of plain checks, and of the levels of checks without a window, an expression or `N of M`. */
export function readingConditionsOf(state: Configured, series: string): readonly Condition[] {
  const plain = checksOfSeries(checksOf(state.config, state.facts), series);
  const levels = expressionChecksOf(state)
    .feedsOf(series)
    .flatMap(([{ check, quiet }]) =>
      quiet?.window === null && check.among === null ? check.levels : [],
    );
  return [
    ...plain.map(({ check }) => check.condition),
    ...levels.flatMap(({ threshold }) => threshold ?? []),
  ];
}
