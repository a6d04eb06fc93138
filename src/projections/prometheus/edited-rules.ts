/** Which rule goes on in the place of each rule after a reload: its *continuation*. */

import { labelPairs, sameLabels, type Labels } from '../../commands/labels.ts';
import type { Steps } from '../store/steps.ts';
import type { RuleEdit, RuleRow } from '../tables/prometheus.ts';
import type { PlacedRule, RuleIndex } from './definitions.ts';

type Likeness = (placed: PlacedRule) => readonly unknown[];

/** Two monitors may read the same files, so a rule looks for its continuation in its own monitor first. */
const SCOPES: readonly Likeness[] = [
  ({ monitor }) => [monitor],
  ({ externalLabels }) => externalLabels,
  () => [],
];

/** The closest first. Rules with equal group, name and labels have ids by their order, so the query tells them apart. */
const LIKENESSES: readonly Likeness[] = [
  ({ group, rule }) => [group.name, rule.name, rule.labels, rule.expr],
  ({ rule }) => [rule.name, rule.labels, rule.expr],
  ({ group, rule }) => [group.name, rule.name, rule.labels],
  ({ rule }) => [rule.name, rule.expr],
  ({ rule }) => [rule.name, rule.labels],
  ({ group, rule }) => [group.name, rule.name],
  ({ rule }) => [rule.name],
  ({ rule }) => [rule.labels, rule.expr],
  ({ rule }) => [rule.expr],
];

/** By the id of the former rule. A rule without a continuation is left out, and no rule is the continuation of two. */
export function* continuationsOf(
  before: RuleIndex,
  after: RuleIndex,
): Steps<ReadonlyMap<string, PlacedRule>> {
  const continuations = new Map<string, PlacedRule>();
  const [left, free] = [new Set<PlacedRule>(), new Set(after.rules.values())];
  for (const [id, last] of before.rules) {
    yield;
    const same = after.rules.get(id);
    if (same?.rule.expr !== last.rule.expr) left.add(last);
    else if (free.delete(same)) continuations.set(id, same);
  }
  for (const scope of SCOPES) {
    for (const likeness of LIKENESSES) {
      if (left.size === 0 || free.size === 0) return continuations;
      const keyOf = (placed: PlacedRule): string =>
        JSON.stringify([scope(placed), likeness(placed)]);
      const alike = yield* groupedBy([...free].reverse(), keyOf);
      for (const last of left) {
        yield;
        const continuation = alike.get(keyOf(last))?.pop();
        if (continuation === undefined) continue;
        continuations.set(last.rule.id, continuation);
        left.delete(last);
        free.delete(continuation);
      }
    }
  }
  return continuations;
}

export function* groupedBy<Item>(
  items: Iterable<Item>,
  keyOf: (item: Item) => string,
): Steps<ReadonlyMap<string, Item[]>> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    yield;
    const key = keyOf(item);
    const group = groups.get(key) ?? [];
    groups.set(key, group);
    group.push(item);
  }
  return groups;
}

/** What the row of a continuation remembers; undefined if the same data gives the continuation the same alerts. `at` is the time of the reload. */
export function editOf(
  last: PlacedRule,
  continuation: PlacedRule,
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
  // Edits can follow each other without a result between them; the newest names matter most.
  return { at, changedLabels: [...changed].slice(-CHANGED_LABELS_MAX), formerSets: row.sets };
}

const CHANGED_LABELS_MAX = 1_024;

function differingNames(a: Labels, b: Labels): readonly string[] {
  const [inA, inB] = [new Map(labelPairs(a)), new Map(labelPairs(b))];
  return [...inA.keys(), ...inB.keys()].filter((name) => inA.get(name) !== inB.get(name)).sort();
}
