/**
 * Chooses among the series of one response that have the same name. Tocsin can evaluate only one of them, so it takes a
 * series that is in breach. The choice changes only for a reason, because each change mixes the points of two series.
 */

import type { Condition } from '#commands/config/config.ts';
import { expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import type { Term } from '#fold/sources/conditions/formula.ts';
import { inBreach } from '#state/match/checks.ts';
import type { State } from '#state/state.ts';
import type { GoodPoint } from './revised-points.ts';

export interface Namesake {
  /** The valid points, oldest first. */
  readonly points: readonly GoodPoint[];
  readonly step: number;
}

/**
 * Returns the thresholds of the expression checks that read a series. They may apply to a window or an expression, so a
 * single point only hints at a breach.
 */
export function expressionThresholdsOf(state: State, series: string): readonly Condition[] {
  return expressionChecksOf(state)
    .feedsOf(series)
    .flatMap(([{ check, formula }]) => [
      ...check.levels.flatMap(({ threshold }) => threshold ?? []),
      ...comparisonsIn(formula.when),
    ]);
}

/** Returns a threshold for each comparison with a number, such as `load > 90`. */
function comparisonsIn(term: Term | null): readonly Condition[] {
  if (term?.kind === 'held') return comparisonsIn(term.of);
  if (term?.kind !== 'binary') return [];
  const { left, operator, right } = term;
  if (right.kind !== 'number' || !/^[<>]/.test(operator))
    return [left, right].flatMap(comparisonsIn);
  const [kind, limit] = [operator.startsWith('>') ? 'above' : 'below', right.value] as const;
  return [{ kind, low: limit, high: limit, recoverLow: limit, recoverHigh: limit, missingMs: 0 }];
}

/** Whether a series only repeats another series, as when targets overlap. It may lack the other's newest points. */
export function isCopyOf({ points }: Namesake, other: Namesake): boolean {
  const newest = points.at(-1);
  return (
    newest === undefined ||
    other.points.some(({ seconds, value }) => seconds === newest.seconds && value === newest.value)
  );
}

/**
 * Returns the position of the series to evaluate. `last` is the previous choice, and `observed` is the time of the newest
 * point that has been reported.
 */
export function chosenAmong(
  all: readonly Namesake[],
  conditions: readonly Condition[],
  last: number,
  observed: number,
): number {
  const newestOf = ({ points }: Namesake): number => points.at(-1)?.seconds ?? -Infinity;
  const latest = all.reduce((seconds, each) => Math.max(seconds, newestOf(each)), -Infinity);
  const breachesOf = ({ value }: GoodPoint, goesOn = false): number =>
    conditions.filter((each) => inBreach(each, value, goesOn)).length;
  /** Each number decides only if the numbers before it are equal. */
  const meritsOf = (each: Namesake, position: number): readonly number[] => {
    const newest = each.points.at(-1);
    if (newest === undefined) return [-1];
    const isUnseenBreach = (point: GoodPoint): boolean =>
      observed !== -Infinity && point.seconds > observed && breachesOf(point) > 0;
    return [
      breachesOf(newest, position === last),
      Number(each.points.some(isUnseenBreach)),
      Number(1_000 * (latest - newest.seconds) <= 2 * each.step),
      Number(position === last),
    ];
  };
  let chosen: number = 0;
  let best: readonly number[] = [-Infinity];
  for (const [position, each] of all.entries()) {
    const merits = meritsOf(each, position);
    const lead = merits.map((merit, i) => merit - (best[i] ?? 0)).find((by) => by !== 0) ?? 0;
    if (lead > 0) [chosen, best] = [position, merits];
  }
  return chosen;
}
