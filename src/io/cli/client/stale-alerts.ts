/** Which alerts are stale. The alerts of Alertmanager's API do not say so, but the rules do. */

import { compareStrings } from '../../../projections/store/compare-strings.ts';
import { rulesSchema, type RuleAnswer } from '../../api/rules.ts';
import { askNode, type NodeFlags } from '../shared/ask-node.ts';

type LabelMap = Readonly<Record<string, string>>;

/** Gives a test for the labels of an alert. No alert is stale if the node does not list its rules. */
export async function askStaleness(flags: NodeFlags): Promise<(labels: LabelMap) => boolean> {
  const isAnyStale = (await askRules(flags, false)).some(({ stale }) => stale);
  const rules = isAnyStale ? await askRules(flags, true) : [];
  const staleness = new Map<string, boolean>();
  for (const { labels, stale = false, state } of rules.flatMap(({ alerts }) => alerts)) {
    const key = keyOf(labels);
    // An alert that several rules share is stale only if all of them are.
    if (state === 'firing') staleness.set(key, stale && staleness.get(key) !== false);
  }
  return (labels) => staleness.get(keyOf(labels)) === true;
}

async function askRules(flags: NodeFlags, withAlerts: boolean): Promise<readonly RuleAnswer[]> {
  const query = new URLSearchParams({ exclude_alerts: String(!withAlerts) });
  const asked = await askNode(
    { method: 'GET', path: '/tocsin/v1/rules', query },
    rulesSchema,
    flags,
  );
  return asked.ok ? asked.value.data.groups.flatMap(({ rules }) => rules) : [];
}

function keyOf(labels: LabelMap): string {
  return JSON.stringify(Object.entries(labels).sort(([a], [b]) => compareStrings(a, b)));
}
