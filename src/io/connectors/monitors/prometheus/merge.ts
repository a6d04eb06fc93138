/**
 * Merges the replicas' replies for a Prometheus rule into one outcome, which has every alert that any replica returned.
 */

import { cutText } from '#base/lib/text/cut-labels.ts';
import { RULE_ALERTS_MAX, type ReplicaStatus } from '#commands/input/evaluation.ts';
import { LIMITS } from '#commands/limits.ts';
import { withLacking } from '#fold/sources/prometheus/replicas.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { RuleAlert, RuleOutcome } from '#views/prometheus/changes.ts';
import type { RuleResult, ReplicaResult } from './evaluate-rule.ts';

/** The reply of one replica for one rule. */
export interface Reply extends RuleResult {
  readonly replica: string;
  readonly tookMs: number;
}

/**
 * Returns the outcome of a rule. It is an error if no replica gave a result. `replies` are in the order of the URLs,
 * and `before` is the status of the replicas before this evaluation.
 */
export function* mergedOutcome(
  rule: string,
  replies: readonly Reply[],
  before: readonly ReplicaStatus[],
): Interruptible<RuleOutcome> {
  const results = replies.flatMap(({ result, ...reply }) =>
    typeof result === 'object' ? [{ ...reply, ...result }] : [],
  );
  const tookMs = Math.max(...(results.length > 0 ? results : replies).map((each) => each.tookMs));
  const failed = (why: string): RuleOutcome => {
    const error = cutText(why.toWellFormed(), LIMITS.detail);
    return { rule, tookMs, error, generatorUrl: null, alerts: new Map() };
  };
  const [fullest] = results.toSorted((a, b) => b.alerts.size - a.alerts.size);
  if (fullest === undefined) {
    const errors = replies.flatMap(({ result }) => (typeof result === 'string' ? [result] : []));
    return failed([...new Set(errors)].join('; '));
  }
  const alerts = results.length === 1 ? fullest.alerts : yield* union(results);
  if (alerts.size > RULE_ALERTS_MAX)
    return failed(`the results of the replicas have over ${RULE_ALERTS_MAX} samples together`);
  const outcome = { rule, tookMs, error: null, generatorUrl: fullest.generatorUrl, alerts };
  if (results.length === replies.length) return outcome;
  const replicas = replies.map(({ replica: id, result }) => {
    const failures = before.find((each) => each.id === id)?.failures ?? 0;
    return { id, failures: typeof result === 'object' ? 0 : failures + 1 };
  });
  const stillSeen = new Set<string>();
  const replicaErrors = new Map<string, string>();
  for (const { incomplete, replica, result } of replies) {
    if (typeof result === 'string') replicaErrors.set(replica, result);
    for (const key of incomplete?.keys() ?? []) {
      stillSeen.add(key);
      yield;
    }
  }
  return { ...outcome, replicas, stillSeen, replicaErrors };
}

/**
 * Returns the alerts of all replicas. Each takes its value and annotations from the first replica that has it,
 * preferring replicas whose template queries all succeeded.
 */
function* union(
  results: readonly (ReplicaResult & Pick<Reply, 'replica'>)[],
): Interruptible<ReadonlyMap<string, RuleAlert>> {
  const all = new Map<string, RuleAlert>();
  const ranked = results.toSorted((a, b) => Number(a.hasFailedText) - Number(b.hasFailedText));
  for (const { alerts } of ranked) {
    for (const [key, alert] of alerts) {
      yield;
      if (all.has(key)) continue;
      const lacking = results.filter((each) => !each.alerts.has(key)).map((each) => each.replica);
      all.set(key, withLacking(alert, lacking));
    }
  }
  return all;
}
