/**
 * The time by which `for` and `keep_firing_for` of a rule are judged.
 *
 * Promise: a gap counts towards neither, but it is left out in whole intervals. A rule sees nothing between two
 * evaluations anyway, so a change of leader that is shorter than the interval delays no alert.
 */

import type { Facts } from '../state.ts';
import type { RuleAlert, RuleRow } from '../tables/prometheus.ts';
import type { PlacedRule } from './definitions.ts';

/** The rule time of an evaluation at `at` that follows the one in `row`. */
export function clockAt(facts: Facts, { group }: PlacedRule, row: RuleRow, at: number): number {
  const { intervalMs } = group;
  const passedMs = at - row.evaluatedAt;
  const gapMs = gapsBetween(facts, row.evaluatedAt, at);
  const lostMs = gapMs - (gapMs % intervalMs);
  return row.clock + Math.max(passedMs - lostMs, Math.min(passedMs, intervalMs));
}

/** The time of an evaluation can lie within a gap, so only the overlap counts. */
function gapsBetween({ gaps = [] }: Facts, from: number, to: number): number {
  return gaps.reduce(
    (sum, { ms, until }) => sum + Math.max(0, Math.min(until, to) - Math.max(until - ms, from)),
    0,
  );
}

/** The time of the evaluation at which a pending alert fires, if each one until then has it. */
export function firesAtOf({ group, rule }: PlacedRule, row: RuleRow, { since }: RuleAlert): number {
  const leftMs = Math.max(0, since + rule.forMs - row.clock);
  return row.evaluatedAt + Math.ceil(leftMs / group.intervalMs) * group.intervalMs;
}
