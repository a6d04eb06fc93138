/**
 * Handles the first results of an edited Prometheus rule. Label sets that have disappeared pass their start time and
 * their alerts to the new label sets that report the same problem.
 *
 * While the rule's row has `edit`, no label set from before the edit ends as `recovered`. The work and the number of
 * links grow with the sum of the old and new label sets, not with their product.
 */

import { fingerprint, labelPairs, type Labels } from '#commands/labels.ts';
import { groupByInterruptibly } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { itemsOf } from '#state/store/sorted-list.ts';
import type { RuleAlert, RuleEdit } from '#state/tables/prometheus.ts';
import type { Transaction } from '#state/transaction.ts';
import type { ConfiguredRule } from './definitions.ts';
import type { RuleLabelSets } from './label-sets.ts';
import { awaitsReplica, isConfirmed } from './replicas.ts';

interface KeyedSet {
  readonly key: string;
  readonly labels: Labels;
  readonly alert: RuleAlert;
}

/** Maps each old label set that has successors to these successors. */
type Links = Map<KeyedSet, KeyedSet[]>;

/**
 * Links the label sets that have disappeared since an edit to their successors. Called when a result is complete,
 * before its label sets are evaluated. Removes `edit` from the row once no more successors can appear.
 */
export function* settleEdit(
  tx: Transaction,
  configured: ConfiguredRule,
  sets: RuleLabelSets,
  edit: RuleEdit,
): Interruptible<void> {
  const former = new Set<string>();
  for (const key of itemsOf(edit.formerSets)) {
    former.add(key);
    yield;
  }
  const gone: KeyedSet[] = [];
  const fresh: KeyedSet[] = [];
  for (const key of itemsOf(sets.row.sets)) {
    yield;
    const set = { key, ...sets.at(key) };
    const isPresent = set.alert.absentSince === null && isConfirmed(sets.row, set.alert);
    if (former.has(key) && !isPresent) gone.push(set);
    else if (!former.has(key) && isPresent) fresh.push(set);
    else if (set.alert.absentSince !== null && set.alert.phase === 'pending')
      sets.end(key, 'recovered');
  }
  const links: Links = new Map();
  const changed = new Set(edit.changedLabels);
  // The labels to ignore in a second pass: all labels that the rule defines. Even an unchanged label can get a new
  // value, if it is a template and the query has changed.
  const defined = new Set([
    ...changed,
    ...namesOf(configured.rule.labels),
    ...namesOf(configured.externalLabels),
  ]);
  for (const ignored of [changed, defined]) yield* link(links, gone, fresh, ignored);

  for (const [old, successors] of links) {
    for (const { key } of successors) yield sets.keepTime(key, old.alert);
  }
  for (const { alert, key } of fresh) {
    if (alert.activeAt === sets.row.evaluatedAt) sets.notePending(key);
    yield;
  }
  // An evaluation that started before the reload may have used the old rule, so it does not complete the edit.
  let isOver = sets.row.evaluatedAt >= edit.at && !awaitsReplica(sets.row.replicas ?? [], []);
  for (const old of gone) {
    const successors = (links.get(old) ?? []).map(({ key }) => key);
    for (const key of old.alert.phase === 'firing' ? successors : []) {
      sets.fireAsSuccessor(key, old.labels);
      yield* tx.yieldWithTimers('foldTimers');
    }
    if (successors.length > 0 || sets.hasEnded(old.alert))
      sets.end(old.key, 'check changed', successors);
    // The label set is kept by `keep_firing_for` or for a failing replica, and its successor may still appear.
    else isOver = false;
    yield* tx.yieldWithTimers('foldTimers');
  }
  const { edit: _edit, ...settled } = sets.row;
  if (isOver) sets.row = settled;
}

/**
 * The most distinct lists of label names, among the old and among the new label sets, that are compared by their common
 * labels.
 */
const SHAPES_MAX = 8;

/**
 * Links each old label set that has no successor yet to the new label sets that agree with it on all labels that both
 * have. Labels in `ignored` are not compared.
 */
function* link(
  links: Links,
  gone: readonly KeyedSet[],
  fresh: readonly KeyedSet[],
  ignored: ReadonlySet<string>,
): Interruptible<void> {
  const unlinked = (): readonly KeyedSet[] => gone.filter((set) => !links.has(set));
  if (fresh.length === 0 || unlinked().length === 0) return;
  const isCompared = (name: string): boolean => !ignored.has(name);
  yield* linkEqual(links, unlinked(), fresh, isCompared);
  const shapeOf = ({ labels }: KeyedSet): string =>
    JSON.stringify(namesOf(labels).filter(isCompared));
  const oldShapes = [...(yield* groupByInterruptibly(unlinked(), shapeOf)).values()].slice(
    0,
    SHAPES_MAX,
  );
  if (oldShapes.length === 0) return;
  const newShapes = [...(yield* groupByInterruptibly(fresh, shapeOf)).values()].slice(
    0,
    SHAPES_MAX,
  );
  for (const olds of oldShapes) {
    const inOld = new Set(namesOf(olds[0]?.labels ?? []).filter(isCompared));
    for (const news of newShapes) {
      const shared = new Set(namesOf(news[0]?.labels ?? []).filter((name) => inOld.has(name)));
      yield* linkEqual(links, olds, news, (name) => shared.has(name));
    }
  }
}

/**
 * The most links for which every matching old label set is linked to every matching new one. Beyond that, each label
 * set gets only a few links.
 */
const FULL_LINKS_MAX = 64;

function* linkEqual(
  links: Links,
  gone: readonly KeyedSet[],
  fresh: readonly KeyedSet[],
  isCompared: (name: string) => boolean,
): Interruptible<void> {
  const keyOf = ({ labels }: KeyedSet): string =>
    fingerprint([...labelPairs(labels)].filter(([name]) => isCompared(name)).flat());
  const candidates = yield* groupByInterruptibly(fresh, keyOf);
  for (const [key, olds] of yield* groupByInterruptibly(gone, keyOf)) {
    const news = candidates.get(key) ?? [];
    const isFull = olds.length * news.length <= FULL_LINKS_MAX;
    const count = isFull ? olds.length * news.length : Math.max(olds.length, news.length);
    for (let i = 0; i < count; i++) {
      const old = olds[(isFull ? Math.floor(i / news.length) : i) % olds.length] as KeyedSet;
      const successors = links.get(old) ?? [];
      links.set(old, successors);
      successors.push(news[i % news.length] as KeyedSet);
      yield;
    }
  }
}

function namesOf(labels: Labels): readonly string[] {
  return labels.filter((_, i) => i % 2 === 0);
}
