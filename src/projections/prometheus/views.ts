/** What the state knows of Prometheus rules, for the member that polls them and for queries. */

import type { Labels } from '../../commands/labels.ts';
import type { State } from '../state.ts';
import { itemsOf } from '../store/sorted-list.ts';
import { existing, get } from '../store/table.ts';
import type { RuleAlert, RuleGroupRow, RuleRow } from '../tables/prometheus.ts';

/** Undefined before the first evaluation. */
export function groupStatus(state: State, groupId: string): RuleGroupRow | undefined {
  return get(state.ruleGroups, groupId);
}

/** Undefined before the first evaluation. */
export function ruleStatus(state: State, ruleId: string): RuleRow | undefined {
  return get(state.alertingRules, ruleId);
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
