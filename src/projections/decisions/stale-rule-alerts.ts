/**
 * Detects stale alerts. An alert of a Prometheus rule is *stale* once the rule has had no result for four intervals.
 * The alert keeps firing because nothing shows a recovery, but nothing confirms it either. An unreported alert, which only
 * its unanswered page keeps firing, is stale too.
 */

import { ruleIndexOf } from '#fold/sources/prometheus/definitions.ts';
import { KEPT_INTERVALS } from '#fold/sources/prometheus/replicas.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { listeningTime } from '#state/time/gaps.ts';

/**
 * Whether a rule has label sets and, at log time `now`, has had no result for four intervals. Gaps in listening do not
 * count.
 */
export function isRuleStale(state: State, ruleId: string, now: number): boolean {
  const configured = ruleIndexOf(state).rules.get(ruleId);
  const row = get(state.alertingRules, ruleId);
  if (configured === undefined || row === undefined || row.sets.length === 0) return false;
  return (
    listeningTime(state.facts, now) - row.resultAt > KEPT_INTERVALS * configured.group.intervalMs
  );
}

/** Whether an alert is unreported, or is fired only by Prometheus rules that are all stale. */
export function isAlertStale(state: State, fingerprint: string, now: number): boolean {
  const alert = get(state.alerts, fingerprint);
  if (alert?.unreportedSince !== undefined) return true;
  if (alert?.origin?.kind !== 'rule' || alert.resolved || alert.others !== undefined) return false;
  const ofRules = get(state.labelSets, fingerprint)?.alerts ?? [];
  return ofRules.every(({ phase, rule }) => phase !== 'firing' || isRuleStale(state, rule, now));
}
