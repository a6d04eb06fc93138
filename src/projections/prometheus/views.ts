/** What the state knows of Prometheus rules, for the member that polls them and for queries. */

import type { Evaluation } from '../../commands/evaluation.ts';
import { fingerprint as fingerprintOf, type Labels } from '../../commands/labels.ts';
import type { State } from '../state.ts';
import { itemsOf } from '../store/sorted-list.ts';
import { entries, existing, get } from '../store/table.ts';
import type { RuleAlert, RuleGroupRow, RuleRow } from '../tables/prometheus.ts';
import { ruleIndexOf, type PlacedRule } from './definitions.ts';
import { finiteValue } from './label-sets.ts';
import { firesAtOf } from './rule-time.ts';

/** Undefined before the first evaluation. */
export function groupStatus(state: State, groupId: string): RuleGroupRow | undefined {
  return get(state.ruleGroups, groupId);
}

/** Undefined before the first evaluation. */
export function ruleStatus(state: State, ruleId: string): RuleRow | undefined {
  return get(state.alertingRules, ruleId);
}

/** A label set as a rule has it; undefined if it is neither pending nor firing for that rule. */
export function alertOfRule(
  state: State,
  ruleId: string,
  fingerprint: string,
): RuleAlert | undefined {
  return get(state.labelSets, fingerprint)?.alerts.find(({ rule }) => rule === ruleId);
}

/** Whether the last evaluation is from before an edit of the rule, so that it says nothing of the present rule. */
export function awaitsEvaluation({ edit, evaluatedAt }: RuleRow): boolean {
  return edit !== undefined && evaluatedAt < edit.at;
}

export interface ActiveSet extends RuleAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
}

/** The label sets of a rule that are pending or firing, in the order of their fingerprints. */
export function* activeSets(state: State, ruleId: string): Generator<ActiveSet> {
  for (const fingerprint of itemsOf(ruleStatus(state, ruleId)?.sets ?? [])) {
    const { alerts, labels } = existing(state.labelSets, fingerprint);
    for (const alert of alerts) if (alert.rule === ruleId) yield { fingerprint, labels, ...alert };
  }
}

/** Those that are in the last result, and not only held by `keep_firing_for`. */
export function* presentSets(state: State, ruleId: string): Generator<ActiveSet> {
  for (const set of activeSets(state, ruleId)) if (set.absentSince === null) yield set;
}

/** The rows that an evaluation would add to `labelSets`. */
export function newSetCount({ labelSets }: State, { results }: Evaluation): number {
  return results
    .flatMap(({ appeared }) => appeared)
    .filter(({ labels }) => get(labelSets, fingerprintOf(labels)) === undefined).length;
}

/** A label set that waits for `for` or for capacity. Times are log times. */
export interface WaitingSet extends PlacedRule {
  readonly labels: Labels;
  readonly since: number;
  /** Null if it is not finite. */
  readonly value: number | null;
  /** The evaluation at which it fires, or would have fired if it were not deferred. */
  readonly firesAt: number;
  readonly isDeferred: boolean;
  /** The intervals that it has lost in gaps. */
  readonly gapsMs: number;
}

/** One for each alert, however many rules give its labels. Undefined is a label set that does not wait. */
export function* waitingSets(state: State): Generator<WaitingSet | undefined> {
  for (const [key] of entries(state.labelSets)) yield waitingSet(state, key);
}

/** For the rule that fires the alert with this fingerprint first; undefined if one has fired it, or none has it. */
export function waitingSet(state: State, fingerprint: string): WaitingSet | undefined {
  const set = get(state.labelSets, fingerprint);
  if (set === undefined || set.alerts.some(({ phase }) => phase === 'firing')) return undefined;
  const all = set.alerts.flatMap((alert): WaitingSet[] => {
    const placed = ruleIndexOf(state).rules.get(alert.rule);
    if (placed === undefined) return [];
    const row = existing(state.alertingRules, alert.rule);
    const { activeAt: since, phase } = alert;
    const gapsMs = row.evaluatedAt - since - (row.clock - alert.since);
    const isDeferred = phase === 'deferred';
    const firesAt = isDeferred ? since + gapsMs + placed.rule.forMs : firesAtOf(placed, row, alert);
    const value = finiteValue(alert.value);
    return [{ ...placed, labels: set.labels, since, value, firesAt, isDeferred, gapsMs }];
  });
  return all.sort((a, b) => a.firesAt - b.firesAt)[0];
}

/** The rules whose last evaluation had no result, in the order of the configuration. Undefined is another rule. */
export function* failingRules(state: State): Generator<PlacedRule | undefined> {
  for (const [id, placed] of ruleIndexOf(state).rules) {
    yield typeof ruleStatus(state, id)?.error === 'string' ? placed : undefined;
  }
}
