/**
 * Reads the section `inhibit_rules`, by which firing alerts mute other alerts.
 *
 * A rule with several `sources`, which must all fire, is not supported and is left out with a warning. At worst that
 * causes an unnecessary notification; no alert is muted that the file does not mute.
 */

import { fields, list, maybe, text, refuse } from '#base/schema/fields.ts';
import type { InhibitRule } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import type { LabelFields } from '../label-fields.ts';
import { matchesAbsent, sortedMatchers } from '../matcher-text.ts';
import type { Reader } from '../reader.ts';

export function inhibitFields(labels: LabelFields) {
  const names = maybe(labels.equal);
  return fields({
    name: maybe(text(LIMITS.name)),
    source_match: maybe(labels.match),
    source_match_re: maybe(labels.matchRe),
    source_matchers: maybe(labels.matchers),
    sources: maybe(list(fields({ matchers: labels.matchers, equal: names }))),
    target_match: maybe(labels.match),
    target_match_re: maybe(labels.matchRe),
    target_matchers: maybe(labels.matchers),
    equal: names,
  }).superRefine((given, context) => {
    if ((given.sources ?? []).length === 0) return;
    for (const key of ['source_match', 'source_match_re', 'source_matchers', 'equal'] as const) {
      if ((given[key] ?? []).length > 0) refuse(context, [key], 'cannot be used with sources');
    }
  });
}

export function readInhibitRules(reader: Reader): readonly InhibitRule[] {
  const ruleFields = inhibitFields(reader.labels);
  const items = reader.presentItems(reader.sections['inhibit_rules'], ['inhibit_rules']);
  return items.flatMap(([value, path]) => {
    const given = reader.read(ruleFields, value, path);
    if (given === undefined) return [];
    if ((given.sources ?? []).length > 1) {
      reader.warning(
        [...path, 'sources'],
        'this build reads one source per rule: the rule is left out',
      );
      return [];
    }
    const source = given.sources?.[0];
    const rule: InhibitRule = {
      sourceMatchers: sortedMatchers([
        ...(given.source_match ?? []),
        ...(given.source_match_re ?? []),
        ...(given.source_matchers ?? []),
        ...(source?.matchers ?? []),
      ]),
      targetMatchers: sortedMatchers([
        ...(given.target_match ?? []),
        ...(given.target_match_re ?? []),
        ...(given.target_matchers ?? []),
      ]),
      equal: given.equal ?? source?.equal ?? [],
    };
    if (rule.sourceMatchers.every(matchesAbsent)) {
      reader.warning(path, 'every alert is a source of this rule', 'add source_matchers');
    }
    return [rule];
  });
}
