/** Indexes the inhibition rules of a configuration by their source and target matchers. */

import type { Config, InhibitRule } from '#commands/config/config.ts';
import { hasBorrowedName } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { hasRule } from '#state/fold-rules.ts';
import { IndexPart, MatcherIndex } from '#state/match/matcher-index.ts';
import type { Alert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/**
 * The source side of an inhibition rule: its source matchers and its `equal` labels. Rules that have the same source
 * side share one kind.
 */
export interface SourceKind {
  /** The index of this kind among all kinds of the configuration. */
  readonly position: number;
  readonly rule: Pick<InhibitRule, 'equal' | 'sourceMatchers'>;
}

export interface NumberedRule {
  /** The index of the rule in the configuration. */
  readonly position: number;
  readonly rule: InhibitRule;
  readonly sources: SourceKind;
}

export interface InhibitionRules {
  /** Whether the fold rule of this name applies. */
  readonly borrowedNamesDiffer: boolean;
  readonly all: readonly NumberedRule[];
  /** Finds the kinds whose source matchers match an alert. */
  readonly sources: MatcherIndex<SourceKind>;
  /** Finds the rules whose target matchers match an alert. */
  readonly targets: MatcherIndex<NumberedRule>;
}

const known = new WeakMap<Config['inhibitRules'], InhibitionRules>();

export function* inhibitionRulesOf(
  config: Config,
  reducerVersion: number,
): Interruptible<InhibitionRules> {
  const borrowedNamesDiffer = hasRule(reducerVersion, 'borrowedNamesDiffer');
  const before = known.get(config.inhibitRules);
  if (before?.borrowedNamesDiffer === borrowedNamesDiffer) return before;
  const kinds = new Map<string, SourceKind>();
  const all = config.inhibitRules.map((rule, position) => {
    const text = JSON.stringify([rule.sourceMatchers, rule.equal]);
    const sources = kinds.get(text) ?? { position: kinds.size, rule };
    kinds.set(text, sources);
    return { position, rule, sources };
  });
  const rules = {
    borrowedNamesDiffer,
    all,
    sources: yield* indexOf([...kinds.values()], ({ rule }) => rule.sourceMatchers),
    targets: yield* indexOf(all, ({ rule }) => rule.targetMatchers),
  };
  known.set(config.inhibitRules, rules);
  return rules;
}

/** The number of rules to prepare before yielding to the event loop. */
const RULES_PER_YIELD = 128;

function* indexOf<Item>(
  items: readonly Item[],
  matchersOf: (item: Item) => readonly Matcher[],
): Interruptible<MatcherIndex<Item>> {
  const parts: IndexPart<Item>[] = [];
  for (let i = 0; i < items.length; i += RULES_PER_YIELD) {
    const some = items.slice(i, i + RULES_PER_YIELD);
    parts.push(new IndexPart(some.map((item) => [item, matchersOf(item)])));
    yield;
  }
  return yield* MatcherIndex.of(parts);
}

/**
 * The most rules with a firing source for which a separate index is built. With more, rebuilding it after each change
 * would take too long.
 */
const ACTIVE_MAX = 512;

interface Active {
  readonly kinds: readonly SourceKind[];
  readonly targets: MatcherIndex<NumberedRule>;
}

const lastActive = new WeakMap<InhibitionRules, Active>();

/**
 * Returns an index like `rules.targets` that may leave out the rules without a firing source. That saves time when
 * thousands of rules target every alert, but only a few can currently mute one.
 */
export function* activeTargetsOf(
  rules: InhibitionRules,
  firing: ReadonlyMap<SourceKind, number>,
): Interruptible<MatcherIndex<NumberedRule>> {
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
 * Whether an alert with these labels can be equal to another alert under a rule. If the sender of an intake gives no
 * `alertname`, the alert borrows the name of the intake. That name says nothing about the problem, so a rule that
 * compares `alertname` applies to such an alert neither as a source nor as a target.
 *
 * Only the labels are examined, because an alert that a shard has forwarded has no origin.
 */
export function canBeEqual(
  { borrowedNamesDiffer }: InhibitionRules,
  { rule }: NumberedRule | SourceKind,
  labels: Labels,
): boolean {
  return !borrowedNamesDiffer || !hasBorrowedName(labels) || !rule.equal.includes('alertname');
}

/**
 * Returns the key under which the inhibiting alerts for these labels are stored. It consists of the rule or kind, and
 * the values of the `equal` labels.
 */
export function sourceKey({ position, rule }: NumberedRule | SourceKind, labels: Labels): string {
  let key = `${position}`;
  for (const name of rule.equal) {
    const value = labelValue(labels, name);
    // Include the length of the value, because the value may contain any separator.
    key += ` ${value.length} ${value}`;
  }
  return key;
}

/** Whether an alert fires, and its source still reports it. An alert that only its unanswered page keeps firing mutes nothing. */
export function canInhibit(alert: Alert | null | undefined): alert is Alert {
  return alert?.resolved === false && alert.unreportedSince === undefined;
}
