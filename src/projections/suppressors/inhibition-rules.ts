/** The inhibition rules of a configuration, indexed by what they match. */

import type { Config, InhibitRule } from '../../commands/config.ts';
import { labelValue, type Labels } from '../../commands/labels.ts';
import { IndexPart, MatcherIndex } from '../matcher-index.ts';

/** The source matchers and the `equal` labels, which many rules share. */
export interface SourceKind {
  /** Among the kinds of the configuration. */
  readonly place: number;
  readonly rule: Pick<InhibitRule, 'equal' | 'sourceMatchers'>;
}

export interface NumberedRule {
  /** Among the rules of the configuration. */
  readonly place: number;
  readonly rule: InhibitRule;
  readonly sources: SourceKind;
}

export interface InhibitionRules {
  /** The kinds of sources that an alert matches. */
  readonly sources: MatcherIndex<SourceKind>;
  /** The rules whose target matchers an alert matches. */
  readonly targets: MatcherIndex<NumberedRule>;
}

const known = new WeakMap<Config, InhibitionRules>();

export function* inhibitionRulesOf(config: Config): Generator<void, InhibitionRules> {
  const before = known.get(config);
  if (before !== undefined) return before;
  const kinds = new Map<string, SourceKind>();
  const all = config.inhibitRules.map((rule, place) => {
    const text = JSON.stringify([rule.sourceMatchers, rule.equal]);
    const sources = kinds.get(text) ?? { place: kinds.size, rule };
    kinds.set(text, sources);
    return { place, rule, sources };
  });
  const rules = {
    sources: yield* MatcherIndex.of([
      new IndexPart(Array.from(kinds.values(), (kind) => [kind, kind.rule.sourceMatchers])),
    ]),
    targets: yield* MatcherIndex.of([
      new IndexPart(all.map((each) => [each, each.rule.targetMatchers])),
    ]),
  };
  known.set(config, rules);
  return rules;
}

/**
 * The key of the sources for an alert with these labels: the rule or kind, and the values of the
 * `equal` labels.
 */
export function sourceKey({ place, rule }: NumberedRule | SourceKind, labels: Labels): string {
  let key = `${place}`;
  for (const name of rule.equal) {
    const value = labelValue(labels, name);
    // With its length, because a value may contain any character.
    key += ` ${value.length} ${value}`;
  }
  return key;
}
