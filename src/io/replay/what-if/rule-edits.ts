/**
 * Edits Prometheus rules for a what-if. It edits the parsed rules, because the log does not have the text of rule
 * files.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { parseDuration } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import type { AlertingRule } from '#commands/config/rule-groups.ts';

/** Returns the edited configuration, or null if the configuration has no such rule. */
type RuleEdit = (config: Config) => Config | null;

const FIELDS = { for: 'forMs', keep_firing_for: 'keepFiringMs' } as const;

/** Parses a setting such as `rules.HighErrors.for=5m`, which changes every rule of that name. */
export function ruleSettingOf(text: string): Parsed<RuleEdit> {
  const [, name, key = '', value = ''] = /^rules\.([^=]+)\.(\w+)=(.*)$/.exec(text) ?? [];
  const hint = 'write rules.NAME.for=5m or rules.NAME.keep_firing_for=5m';
  if (name === undefined) return bad(`"${text}" names no key of a rule`, hint);
  if (key !== 'for' && key !== 'keep_firing_for') {
    const why = 'the log has the results of its queries, and not the data behind them';
    return bad(`${text} cannot be answered: ${why}`, hint);
  }
  const ms = parseDuration(value);
  if (!ms.ok) return bad(`with ${text}: ${ms.message}`, ms.hint);
  return good((config) =>
    withRules(config, name, (rule) => [{ ...rule, [FIELDS[key]]: ms.value }]),
  );
}

export function withoutRule(config: Config, name: string): Config | null {
  return withRules(config, name, () => []);
}

export function rulesNamed({ monitors }: Config, name: string): readonly AlertingRule[] {
  return monitors
    .flatMap(({ ruleGroups = [] }) => ruleGroups.flatMap(({ rules }) => rules))
    .filter((rule) => rule.name === name);
}

function withRules(
  config: Config,
  name: string,
  replace: (rule: AlertingRule) => readonly AlertingRule[],
): Config | null {
  if (rulesNamed(config, name).length === 0) return null;
  const monitors = config.monitors.map((monitor) => {
    const ruleGroups = monitor.ruleGroups?.map((group) => ({
      ...group,
      rules: group.rules.flatMap((rule) => (rule.name === name ? replace(rule) : [rule])),
    }));
    return ruleGroups === undefined ? monitor : { ...monitor, ruleGroups };
  });
  return { ...config, monitors };
}
