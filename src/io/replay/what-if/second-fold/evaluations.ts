/**
 * Adapts the recorded evaluations of Prometheus rules for the second fold (B). An evaluation is recorded as a
 * difference from the recorded state (A). B may have other label sets, for example after an expiry or a reload that
 * only one side has.
 *
 * After the adapted command, a rule has the same result in both folds. If the recorded command already achieves that,
 * it is used unchanged.
 */

import type { Config } from '#commands/config/config.ts';
import type { Evaluation, RuleResult } from '#commands/input/evaluation.ts';
import { fingerprint } from '#commands/labels.ts';
import { indexRules, type ConfiguredRule } from '#fold/sources/prometheus/definitions.ts';
import { withLacking } from '#fold/sources/prometheus/replicas.ts';
import type { State } from '#state/state.ts';
import { groupStatus, presentSets, ruleStatus } from '#views/prometheus/views.ts';

interface Sides {
  /** `a` and `after` are the states of A before and after the entry. `b` is the state of B before it. */
  readonly a: State;
  readonly after: State;
  readonly b: State;
}

export function evaluationInB(command: Evaluation, sides: Sides): Evaluation {
  const { at, group } = command;
  const lastIn = (state: State): number => groupStatus(state, group)?.evaluatedAt ?? 0;
  if (command.previousAt !== lastIn(sides.a)) return command;
  const previousAt = lastIn(sides.b);
  const results = command.results.map((result) => {
    const row = ruleStatus(sides.after, result.rule);
    const isLast = row?.evaluatedAt === at && !row.hasMore && !result.hasMore;
    return isLast && result.error === null ? resultInB(result, sides) : result;
  });
  const isSame = results.every((each, i) => each === command.results[i]);
  return isSame && previousAt === command.previousAt
    ? command
    : { ...command, previousAt, results };
}

function resultInB(result: RuleResult, { after, b }: Sides): RuleResult {
  const left = new Set(Array.from(presentSets(b, result.rule), (set) => set.fingerprint));
  for (const key of result.vanished) left.delete(key);
  for (const { labels } of result.appeared) left.add(fingerprint(labels));
  const lacking = [...presentSets(after, result.rule)]
    .filter((set) => !left.delete(set.fingerprint))
    .map(({ annotations, labels, lackedBy = [], value }) =>
      withLacking({ labels, annotations, value }, lackedBy),
    );
  if (lacking.length + left.size === 0) return result;
  return {
    ...result,
    appeared: [...result.appeared, ...lacking],
    vanished: [...result.vanished, ...left],
  };
}

/**
 * Yields the names of B's rules that the record cannot answer, because A has no such rule or ran a different query for
 * it.
 */
export function* unrecordedRules(a: Config, b: Config): Generator<string> {
  const recorded = indexRules(a).rules;
  for (const [id, placed] of indexRules(b).rules) {
    const same = recorded.get(id);
    if (same === undefined || queryOf(same) !== queryOf(placed)) yield placed.rule.name;
  }
}

/** Returns a string of all settings, apart from the id, that determine a rule's results. */
function queryOf({ externalLabels, group, rule }: ConfiguredRule): string {
  const { allowsPartial, intervalMs, limit, params, queryOffsetMs } = group;
  return JSON.stringify([
    rule.expr,
    allowsPartial,
    params,
    intervalMs,
    queryOffsetMs,
    limit,
    externalLabels,
  ]);
}
