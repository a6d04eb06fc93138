/** Read-only views of the state of Prometheus rules, for the member that evaluates them and for queries. */

import type { Evaluation } from '#commands/input/evaluation.ts';
import { fingerprint as fingerprintOf, type Labels } from '#commands/labels.ts';
import { ruleIndexOf, type ConfiguredRule } from '#fold/sources/prometheus/definitions.ts';
import { finiteValue } from '#fold/sources/prometheus/label-sets.ts';
import { firesAtOf } from '#fold/sources/prometheus/rule-time.ts';
import type { State } from '#state/state.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import { entries, existing, get } from '#state/store/table.ts';
import type { RuleAlert, RuleGroupRow, RuleRow } from '#state/tables/prometheus.ts';

/** Returns the row of a rule group, or undefined before its first evaluation. */
export function groupStatus(state: State, groupId: string): RuleGroupRow | undefined {
  return get(state.ruleGroups, groupId);
}

/** Returns the row of a rule, or undefined before its first evaluation. */
export function ruleStatus(state: State, ruleId: string): RuleRow | undefined {
  return get(state.alertingRules, ruleId);
}

/** Returns the state of a label set in one rule, or undefined if it is neither pending nor firing in that rule. */
export function alertOfRule(
  state: State,
  ruleId: string,
  fingerprint: string,
): RuleAlert | undefined {
  return get(state.labelSets, fingerprint)?.alerts.find(({ rule }) => rule === ruleId);
}

/**
 * Whether the rule was edited after its last evaluation, so that the stored result says nothing about the current rule.
 */
export function awaitsEvaluation({ edit, evaluatedAt }: RuleRow): boolean {
  return edit !== undefined && evaluatedAt < edit.at;
}

export interface ActiveSet extends RuleAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
}

/** Yields the pending and firing label sets of a rule, sorted by fingerprint. */
export function* activeSets(state: State, ruleId: string): Generator<ActiveSet> {
  for (const fingerprint of itemsOf(ruleStatus(state, ruleId)?.sets ?? [])) {
    const { alerts, labels } = existing(state.labelSets, fingerprint);
    for (const alert of alerts) if (alert.rule === ruleId) yield { fingerprint, labels, ...alert };
  }
}

/**
 * Yields the label sets that are in the rule's last result. It leaves out label sets that only `keep_firing_for` keeps.
 */
export function* presentSets(state: State, ruleId: string): Generator<ActiveSet> {
  for (const set of activeSets(state, ruleId)) if (set.absentSince === null) yield set;
}

/** Returns the number of rows that an evaluation would add to `labelSets`. */
export function newSetCount({ labelSets }: State, { results }: Evaluation): number {
  return results
    .flatMap(({ appeared }) => appeared)
    .filter(({ labels }) => get(labelSets, fingerprintOf(labels)) === undefined).length;
}

/** A label set that is pending or deferred. All times are log times. */
export interface WaitingSet extends ConfiguredRule {
  readonly labels: Labels;
  readonly since: number;
  /** The sample value; null if it is `NaN` or infinite. */
  readonly value: number | null;
  /**
   * The time of the evaluation at which the alert will fire. For a deferred alert, the time at which it should have
   * fired.
   */
  readonly firesAt: number;
  readonly isDeferred: boolean;
  /** How much of the time since `since` does not count towards `for`, because no node was running. */
  readonly gapsMs: number;
}

/**
 * Yields one item for each pending or deferred alert, however many rules produce its labels. Yields undefined for every
 * other label set, so that the caller can yield to the event loop.
 */
export function* waitingSets(state: State): Generator<WaitingSet | undefined> {
  for (const [key] of entries(state.labelSets)) yield waitingSet(state, key);
}

/**
 * Returns the pending or deferred alert with this fingerprint, as seen by the rule that will fire it first. Returns
 * undefined if the alert is firing, or if no rule has it.
 */
export function waitingSet(state: State, fingerprint: string): WaitingSet | undefined {
  const set = get(state.labelSets, fingerprint);
  if (set === undefined || set.alerts.some(({ phase }) => phase === 'firing')) return undefined;
  const all = set.alerts.flatMap((alert): WaitingSet[] => {
    const configured = ruleIndexOf(state).rules.get(alert.rule);
    if (configured === undefined) return [];
    const row = existing(state.alertingRules, alert.rule);
    const { activeAt: since, phase } = alert;
    const gapsMs = row.evaluatedAt - since - (row.clock - alert.since);
    const isDeferred = phase === 'deferred';
    const firesAt = isDeferred
      ? since + gapsMs + configured.rule.forMs
      : firesAtOf(configured, row, alert);
    const value = finiteValue(alert.value);
    return [{ ...configured, labels: set.labels, since, value, firesAt, isDeferred, gapsMs }];
  });
  return all.sort((a, b) => a.firesAt - b.firesAt)[0];
}

/**
 * Yields the rules whose last evaluation failed, in the order of the configuration. Yields undefined for every other
 * rule, so that the caller can yield to the event loop.
 */
export function* failingRules(state: State): Generator<ConfiguredRule | undefined> {
  for (const [id, configured] of ruleIndexOf(state).rules) {
    yield typeof ruleStatus(state, id)?.error === 'string' ? configured : undefined;
  }
}
