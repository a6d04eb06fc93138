/** The inhibition rules of a configuration, indexed by what they match. */

import type { Config, InhibitRule } from '../../commands/config.ts';
import { labelValue, type Labels } from '../../commands/labels.ts';
import type { Matcher } from '../../commands/matchers.ts';
import { IndexPart, MatcherIndex } from '../match/matcher-index.ts';
import type { Steps } from '../store/steps.ts';

/** The source matchers and the `equal` labels, which many rules share. */
export interface SourceKind {
  /** Among the kinds of the configuration. */
  readonly position: number;
  readonly rule: Pick<InhibitRule, 'equal' | 'sourceMatchers'>;
}

export interface NumberedRule {
  /** Among the rules of the configuration. */
  readonly position: number;
  readonly rule: InhibitRule;
  readonly sources: SourceKind;
}

export interface InhibitionRules {
  readonly all: readonly NumberedRule[];
  /** The kinds of sources that an alert matches. */
  readonly sources: MatcherIndex<SourceKind>;
  /** The rules whose target matchers an alert matches. */
  readonly targets: MatcherIndex<NumberedRule>;
}

const known = new WeakMap<Config['inhibitRules'], InhibitionRules>();

export function* inhibitionRulesOf(config: Config): Generator<void, InhibitionRules> {
  const before = known.get(config.inhibitRules);
  if (before !== undefined) return before;
  const kinds = new Map<string, SourceKind>();
  const all = config.inhibitRules.map((rule, position) => {
    const text = JSON.stringify([rule.sourceMatchers, rule.equal]);
    const sources = kinds.get(text) ?? { position: kinds.size, rule };
    kinds.set(text, sources);
    return { position, rule, sources };
  });
  const rules = {
    all,
    sources: yield* indexOf([...kinds.values()], ({ rule }) => rule.sourceMatchers),
    targets: yield* indexOf(all, ({ rule }) => rule.targetMatchers),
  };
  known.set(config.inhibitRules, rules);
  return rules;
}

/** Rules that are prepared between two pauses: some milliseconds. */
const RULES_PER_STEP = 128;

function* indexOf<Item>(
  items: readonly Item[],
  matchersOf: (item: Item) => readonly Matcher[],
): Steps<MatcherIndex<Item>> {
  const parts: IndexPart<Item>[] = [];
  for (let i = 0; i < items.length; i += RULES_PER_STEP) {
    const some = items.slice(i, i + RULES_PER_STEP);
    parts.push(new IndexPart(some.map((item) => [item, matchersOf(item)])));
    yield;
  }
  return yield* MatcherIndex.of(parts);
}

/** With more rules whose sources fire, an index of their own takes too long to make for each change. */
const ACTIVE_MAX = 512;

interface Active {
  readonly kinds: readonly SourceKind[];
  readonly targets: MatcherIndex<NumberedRule>;
}

const lastActive = new WeakMap<InhibitionRules, Active>();

/**
 * Like `rules.targets`, but it may leave out rules without a firing source: thousands of rules may target each alert
 * while few of them can mute one.
 */
export function* activeTargetsOf(
  rules: InhibitionRules,
  firing: ReadonlyMap<SourceKind, number>,
): Steps<MatcherIndex<NumberedRule>> {
  const last = lastActive.get(rules);
  if (last?.kinds.length === firing.size && last.kinds.every((kind) => firing.has(kind)))
    return last.targets;
  const active = rules.all.filter(({ sources }) => firing.has(sources));
  const targets =
    active.length > ACTIVE_MAX
      ? rules.targets
      : yield* indexOf(active, ({ rule }) => rule.targetMatchers);
  lastActive.set(rules, { kinds: [...firing.keys()], targets });
  return targets;
}

/**
 * The key of the sources for an alert with these labels: the rule or kind, and the values of the
 * `equal` labels.
 */
export function sourceKey({ position, rule }: NumberedRule | SourceKind, labels: Labels): string {
  let key = `${position}`;
  for (const name of rule.equal) {
    const value = labelValue(labels, name);
    // With its length, because a value may contain any character.
    key += ` ${value.length} ${value}`;
  }
  return key;
}
