/** Looks up the Prometheus rule groups and alerting rules of the applied configuration by id. */

import type { Config, Monitor } from '#commands/config/config.ts';
import type { AlertingRule, RuleGroup } from '#commands/config/rule-groups.ts';
import type { Labels } from '#commands/labels.ts';
import { listSetting } from '#state/config/settings.ts';
import type { State } from '#state/state.ts';

/** The settings of a monitor that affect the labels of its rules' alerts. */
interface DataSource {
  readonly externalLabels: Labels;
  /** The URLs of the Prometheus replicas, sorted. */
  readonly urls: readonly string[];
}

export function dataSourceOf(monitor: Pick<Monitor, 'settings'>): DataSource {
  const urls = listSetting(monitor, 'url').toSorted();
  return { externalLabels: listSetting(monitor, 'external_labels'), urls };
}

/** A Prometheus rule, together with its group and its monitor's settings. */
export interface ConfiguredRule extends DataSource {
  readonly rule: AlertingRule;
  readonly group: RuleGroup;
  /** The name of the rule's monitor. */
  readonly monitor: string;
}

/** All rule groups and rules by id, in the order of the configuration. */
export interface RuleIndex {
  readonly groups: ReadonlyMap<string, RuleGroup>;
  readonly rules: ReadonlyMap<string, ConfiguredRule>;
}

const NONE: RuleIndex = { groups: new Map(), rules: new Map() };
const indexes = new WeakMap<Config['monitors'], RuleIndex>();

export function ruleIndexOf({ config }: Pick<State, 'config'>): RuleIndex {
  return config === null ? NONE : indexRules(config.command.config);
}

export function indexRules({ monitors }: Pick<Config, 'monitors'>): RuleIndex {
  const known = indexes.get(monitors);
  if (known !== undefined) return known;
  const index = { groups: new Map<string, RuleGroup>(), rules: new Map<string, ConfiguredRule>() };
  for (const { name: monitor, ruleGroups, settings } of monitors) {
    if (ruleGroups === undefined) continue;
    const source = dataSourceOf({ settings });
    for (const group of ruleGroups) {
      index.groups.set(group.id, group);
      for (const rule of group.rules) index.rules.set(rule.id, { ...source, rule, group, monitor });
    }
  }
  indexes.set(monitors, index);
  return index;
}

/** Whether a monitor is configured to evaluate rules, but its rule files contain none. */
export function lacksRules({ ruleGroups }: Pick<Monitor, 'ruleGroups'>): boolean {
  return ruleGroups?.every(({ rules }) => rules.length === 0) ?? false;
}
