/** Writes the rule groups of a recorded configuration back into Prometheus rule files. */

import { isMap, isSeq, stringify, type Document } from 'yaml';
import { durationText } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import type { RuleGroup } from '#commands/config/rule-groups.ts';
import { labelPairs } from '#commands/labels.ts';

/**
 * Returns the rule files, whose names begin with `stem`. It also edits `rule_files` in `document` to name these files.
 */
export function shareableRules(
  document: Document,
  { monitors }: Config,
  stem: string,
): readonly { readonly name: string; readonly text: string }[] {
  const written = document.get('monitors');
  return monitors.flatMap(({ ruleGroups }, position) => {
    const item = isSeq(written) ? written.items[position] : undefined;
    const settings = isMap(item) ? item.get('prometheus') : undefined;
    if (ruleGroups === undefined || !isMap(settings)) return [];
    // Keep the files apart, because groups in different files may share a name. A monitor without groups still needs
    // one file.
    const paths = ruleGroups.length === 0 ? [''] : new Set(ruleGroups.map(({ file }) => file));
    const files = [...paths].map((path, i) => ({
      name: `${stem}-${position + 1}-${i + 1}.rules`,
      text: stringify(
        { groups: ruleGroups.filter(({ file }) => file === path).map(groupOf) },
        { lineWidth: 0 },
      ),
    }));
    settings.set(
      'rule_files',
      files.map(({ name }) => name),
    );
    return files;
  });
}

/** Returns a group as a rule file has it. `params` is left out, because it may hold a secret and no test uses it. */
function groupOf({
  allowsPartial,
  intervalMs,
  limit,
  name,
  queryOffsetMs,
  rules,
}: RuleGroup): object {
  return {
    name,
    interval: durationText(intervalMs),
    query_offset: durationText(queryOffsetMs),
    limit,
    ...(allowsPartial === true ? { partial_response_strategy: 'warn' } : {}),
    rules: rules.map((rule) => ({
      alert: rule.name,
      expr: rule.expr,
      for: durationText(rule.forMs),
      keep_firing_for: durationText(rule.keepFiringMs),
      labels: new Map(labelPairs(rule.labels)),
      annotations: new Map(labelPairs(rule.annotations)),
    })),
  };
}
