/**
 * Pairs each Prometheus rule before a reload with the rule that it has become, even if it was edited, renamed or moved.
 * The new rule is called the *continuation* of the old rule.
 */

import { labelPairs, sameLabels, type Labels } from '#commands/labels.ts';
import { groupByInterruptibly } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { RuleEdit, RuleRow } from '#state/tables/prometheus.ts';
import type { ConfiguredRule, RuleIndex } from './definitions.ts';
import { bySimilarity, similarityOf, queryOf } from './similarity.ts';

type Key = (configured: ConfiguredRule) => readonly unknown[];

/**
 * Where to look for a continuation, in order: in the same monitor, in monitors with the same external labels, and then
 * anywhere. Two monitors may read the same rule files.
 */
const SCOPES: readonly Key[] = [
  ({ monitor }) => [monitor],
  ({ externalLabels }) => externalLabels,
  () => [],
];

interface Round {
  /** Only rules with equal keys are paired. */
  readonly key: Key;
  /** Present if the round considers only old rules whose query no longer occurs in any unpaired new rule. */
  readonly needsLostQuery?: true;
}

/**
 * The rounds of pairing, from the closest match to the loosest. Rules with the same group, name and labels get their
 * ids by position, so only the query can tell them apart.
 */
const ROUNDS: readonly Round[] = [
  { key: (each) => [each.group.name, each.rule.name, each.rule.labels, queryOf(each).text] },
  { key: (each) => [each.rule.name, each.rule.labels, queryOf(each).text] },
  // Match a changed threshold before a renamed rule. If the thresholds 80 and 90 become 90 and 95, the new rule with 90
  // is the edited first rule, not the renamed second rule.
  { key: (each) => [each.rule.name, each.rule.labels, queryOf(each).shape], needsLostQuery: true },
  { key: (each) => [each.rule.labels, queryOf(each).text] },
  { key: (each) => [each.rule.name, queryOf(each).text] },
  { key: (each) => [queryOf(each).text] },
  { key: ({ group, rule }) => [group.name, rule.name, rule.labels] },
  { key: ({ rule }) => [rule.name, rule.labels] },
  { key: ({ rule }) => [rule.name] },
];

/**
 * Returns the continuation of each old rule, keyed by the old rule's id. Rules without a continuation are left out. No
 * new rule continues two old rules.
 */
export function* continuationsOf(
  before: RuleIndex,
  after: RuleIndex,
): Interruptible<ReadonlyMap<string, ConfiguredRule>> {
  const continuations = new Map<string, ConfiguredRule>();
  const left = new Set<ConfiguredRule>();
  const free = new Set(after.rules.values());
  for (const [id, last] of before.rules) {
    yield;
    const same = after.rules.get(id);
    if (same?.rule.expr !== last.rule.expr) left.add(last);
    else if (free.delete(same)) continuations.set(id, same);
  }
  if (left.size === 0) return continuations;
  const queries = new Set<string>();
  const names = new Set<string>();
  for (const configured of free) {
    queries.add(queryOf(configured).text);
    names.add(configured.rule.name);
    yield;
  }
  for (const scope of SCOPES) {
    for (const { key, needsLostQuery } of ROUNDS) {
      if (left.size === 0 || free.size === 0) return continuations;
      const keyOf = (configured: ConfiguredRule): string =>
        JSON.stringify([scope(configured), key(configured)]);
      const candidates = yield* groupByInterruptibly(free, keyOf);
      for (const [shared, alike] of yield* groupByInterruptibly(left, keyOf)) {
        const lasts = alike.filter((last) => !needsLostQuery || !queries.has(queryOf(last).text));
        for (const { last, next } of yield* rankedPairs(
          lasts,
          candidates.get(shared) ?? [],
          names,
        )) {
          if (!left.has(last) || !free.delete(next)) continue;
          continuations.set(last.rule.id, next);
          left.delete(last);
        }
      }
    }
  }
  return continuations;
}

interface Pair {
  readonly last: ConfiguredRule;
  readonly next: ConfiguredRule;
  readonly similarity: readonly number[];
}

/**
 * The most pairs to compare among rules with the same key. If there would be more, the rules are paired by position.
 */
const PAIRS_MAX = 1_024;

/**
 * Returns the possible pairs of old and new rules, the most similar first. Among equally similar pairs, an old rule
 * whose name is not in `names` comes first.
 */
function* rankedPairs(
  lasts: readonly ConfiguredRule[],
  nexts: readonly ConfiguredRule[],
  names: ReadonlySet<string>,
): Interruptible<readonly Pair[]> {
  const pairs: Pair[] = [];
  const isFull = lasts.length * nexts.length <= PAIRS_MAX;
  for (const [i, last] of lasts.entries()) {
    yield;
    for (const next of isFull ? nexts : nexts.slice(i, i + 1)) {
      const similarity = [...similarityOf(last, next), Number(!names.has(last.rule.name))];
      pairs.push({ last, next, similarity });
      yield;
    }
  }
  return pairs.sort((a, b) => bySimilarity(a.similarity, b.similarity));
}

/**
 * Returns the `edit` to store in the row of a continued rule, where `at` is the time of the reload. If the reload
 * cannot change the rule's alerts, returns the row's existing `edit`, which is usually undefined.
 */
export function editOf(
  last: ConfiguredRule,
  continuation: ConfiguredRule,
  row: RuleRow,
  at: number,
): RuleEdit | undefined {
  const isSame =
    last.rule.name === continuation.rule.name &&
    last.rule.expr === continuation.rule.expr &&
    last.group.params === continuation.group.params &&
    sameLabels(last.rule.labels, continuation.rule.labels) &&
    sameLabels(last.externalLabels, continuation.externalLabels) &&
    sameLabels(last.urls, continuation.urls);
  if (isSame) return row.edit;
  const changed = new Set([
    ...(row.edit?.changedLabels ?? []),
    ...(last.rule.name === continuation.rule.name ? [] : ['alertname']),
    ...differingNames(last.rule.labels, continuation.rule.labels),
    ...differingNames(last.externalLabels, continuation.externalLabels),
  ]);
  // Names accumulate if several edits happen without a result between them. Keep the newest.
  return { at, changedLabels: [...changed].slice(-CHANGED_LABELS_MAX), formerSets: row.sets };
}

const CHANGED_LABELS_MAX = 1_024;

function differingNames(a: Labels, b: Labels): readonly string[] {
  const inA = new Map(labelPairs(a));
  const inB = new Map(labelPairs(b));
  return [...inA.keys(), ...inB.keys()].filter((name) => inA.get(name) !== inB.get(name)).sort();
}
