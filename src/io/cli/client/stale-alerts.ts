/**
 * Finds out which alerts are stale. Alertmanager's API has no field for that, so the node's list of Prometheus rules is
 * used.
 */

import { RULE_OPERATIONS, type RuleAnswer } from '#service/api/rules.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { ask, type NodeFlags } from '../shared/ask-node.ts';

type LabelMap = Readonly<Record<string, string>>;

/**
 * Returns a function that says whether the alert with the given labels is stale. If the node does not list its rules,
 * no alert is stale.
 */
export async function askStaleness(flags: NodeFlags): Promise<(labels: LabelMap) => boolean> {
  const isAnyStale = (await askRules(flags, false)).some(({ stale }) => stale);
  const rules = isAnyStale ? await askRules(flags, true) : [];
  const staleness = new Map<string, boolean>();
  for (const { labels, stale = false, state } of rules.flatMap(({ alerts }) => alerts)) {
    const key = keyOf(labels);
    // An alert that several Prometheus rules produce is stale only if it is stale in all of them.
    if (state === 'firing') staleness.set(key, stale && staleness.get(key) !== false);
  }
  return (labels) => staleness.get(keyOf(labels)) === true;
}

async function askRules(flags: NodeFlags, withAlerts: boolean): Promise<readonly RuleAnswer[]> {
  const asked = await ask(RULE_OPERATIONS.list, { query: { exclude_alerts: !withAlerts } }, flags);
  return asked.ok ? asked.value.data.groups.flatMap(({ rules }) => rules) : [];
}

function keyOf(labels: LabelMap): string {
  return JSON.stringify(Object.entries(labels).sort(([a], [b]) => compareStrings(a, b)));
}
