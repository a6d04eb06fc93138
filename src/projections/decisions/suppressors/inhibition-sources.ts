/**
 * Indexes the sources of inhibition: the firing alerts that match the source matchers of a rule. They are indexed by
 * the kind of source and by the values of the `equal` labels.
 *
 * The index is updated from one version of the alerts to the next, so the cost depends on the number of changes, not of
 * alerts. It is immutable, so a reader of an older state keeps a consistent index. It is only a cache, and never
 * affects a result.
 */

import type { Labels } from '#commands/labels.ts';
import type { Alert } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { positionOf } from '#state/store/row-page.ts';
import { changedDirectories, changesIn, type RowChange } from '#state/store/table-changes.ts';
import { changedTableInterruptibly, emptyTable, get, type Table } from '#state/store/table.ts';
import {
  canBeEqual,
  canInhibit,
  sourceKey,
  type InhibitionRules,
  type NumberedRule,
  type SourceKind,
} from './inhibition-rules.ts';

/** A sorted list of fingerprints. */
type Fingerprints = readonly string[];

const NONE: Fingerprints = [];

export class Sources {
  /** The version of the alerts from which this index was built. */
  readonly alerts: Table<Alert>;
  /** The number of source alerts of each kind. Kinds without any are absent. */
  readonly counts: ReadonlyMap<SourceKind, number>;
  /**
   * The source alerts, by {@link sourceKey} of their kind. Rules that differ only in their target matchers share these
   * lists.
   */
  readonly #all: Table<Fingerprints>;
  /**
   * The source alerts that are also targets of a rule, by {@link sourceKey} of that rule. They cannot inhibit another
   * alert that matches both sides of the rule.
   */
  readonly #targeted: Table<Fingerprints>;

  constructor(
    alerts: Table<Alert>,
    all: Table<Fingerprints>,
    targeted: Table<Fingerprints>,
    counts: ReadonlyMap<SourceKind, number>,
  ) {
    this.counts = counts;
    this.alerts = alerts;
    this.#all = all;
    this.#targeted = targeted;
  }

  /**
   * Returns the lowest fingerprint among the alerts that inhibit an alert with these labels under `rule`, or undefined
   * if there is none. `isSourceToo` says whether the alert also matches the rule's source matchers.
   */
  first(rule: NumberedRule, labels: Labels, isSourceToo: boolean): string | undefined {
    const all = get(this.#all, sourceKey(rule.sources, labels)) ?? NONE;
    if (!isSourceToo) return all[0];
    return firstOther(all, get(this.#targeted, sourceKey(rule, labels)) ?? NONE);
  }

  /** Returns a new index for `alerts`, by applying the given edits to this index. */
  *applyEdits(alerts: Table<Alert>, { all, targeted, added }: Edits): Interruptible<Sources> {
    const counts = new Map(this.counts);
    for (const [kind, more] of added) {
      const count = (counts.get(kind) ?? 0) + more;
      if (count === 0) counts.delete(kind);
      else counts.set(kind, count);
    }
    return new Sources(
      alerts,
      yield* editLists(this.#all, all),
      yield* editLists(this.#targeted, targeted),
      counts,
    );
  }
}

/**
 * Returns the first item of `all` that is not in `some`. Both lists must be sorted, and `some` must be a subset of
 * `all`.
 */
function firstOther(all: Fingerprints, some: Fingerprints): string | undefined {
  // The lists are equal up to the first item that `some` lacks, so a binary search finds it.
  let from = 0;
  let to = some.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (all[middle] === some[middle]) from = middle + 1;
    else to = middle;
  }
  return all[from];
}

/** The changes to each list of fingerprints, by its key. True adds a fingerprint, and false removes it. */
type ListEdits = Map<string, Map<string, boolean>>;

interface Edits {
  readonly all: ListEdits;
  readonly targeted: ListEdits;
  /** The net change in the number of source alerts of each kind. */
  readonly added: Map<SourceKind, number>;
}

function noEdits(): Edits {
  return { all: new Map(), targeted: new Map(), added: new Map() };
}

function noteChange(
  edits: Edits,
  rules: InhibitionRules,
  { key: fingerprint, before, after }: RowChange<Alert>,
): void {
  const was = canInhibit(before) ? before.labels : null;
  const is = canInhibit(after) ? after.labels : null;
  // Comparing by identity is enough, because a push that only renews an alert keeps its labels object.
  if (was === is) return;
  if (was !== null) noteEdits(edits, rules, was, fingerprint, false);
  if (is !== null) noteEdits(edits, rules, is, fingerprint, true);
}

function noteEdits(
  { all, targeted, added }: Edits,
  rules: InhibitionRules,
  labels: Labels,
  fingerprint: string,
  isAdded: boolean,
): void {
  const kinds = rules.sources.matching(labels).filter((kind) => canBeEqual(rules, kind, labels));
  if (kinds.length === 0) return;
  for (const kind of kinds) {
    noteEdit(all, sourceKey(kind, labels), fingerprint, isAdded);
    added.set(kind, (added.get(kind) ?? 0) + (isAdded ? 1 : -1));
  }
  for (const rule of rules.targets.matching(labels)) {
    if (!kinds.includes(rule.sources)) continue;
    noteEdit(targeted, sourceKey(rule, labels), fingerprint, isAdded);
  }
}

function noteEdit(edits: ListEdits, key: string, fingerprint: string, isAdded: boolean): void {
  const edit = edits.get(key);
  if (edit === undefined) edits.set(key, new Map([[fingerprint, isAdded]]));
  else edit.set(fingerprint, isAdded);
}

/** The number of lists to edit before yielding to the event loop. */
const LISTS_PER_YIELD = 512;
/** The number of edits to merge into one list before yielding to the event loop. */
const SORTED_AT_ONCE = 4_096;

function* editLists(
  lists: Table<Fingerprints>,
  edits: ListEdits,
): Interruptible<Table<Fingerprints>> {
  const changes = new Map<string, Fingerprints | null>();
  let count = 0;
  let length = 0;
  for (const [key, edit] of edits) {
    const before = get(lists, key) ?? NONE;
    const after = yield* editList(before, edit);
    changes.set(key, after.length === 0 ? null : after);
    length += before.length + edit.size;
    if (++count % LISTS_PER_YIELD !== 0 && length < 16 * LISTS_PER_YIELD) continue;
    length = 0;
    yield;
  }
  return yield* changedTableInterruptibly(lists, changes);
}

/**
 * Returns a sorted list with the edits applied. It finds each edit by binary search, because one list may hold all
 * alerts, while there are usually few edits.
 */
function* editList(
  list: Fingerprints,
  edit: ReadonlyMap<string, boolean>,
): Interruptible<Fingerprints> {
  const keys = [...edit.keys()];
  const inOrder =
    keys.length <= SORTED_AT_ONCE ? keys.sort() : yield* sortInterruptibly(keys, compareStrings);
  const edited: string[] = [];
  let next = 0;
  for (const [i, fingerprint] of inOrder.entries()) {
    const position = positionOf(list, fingerprint);
    while (next < position) edited.push(list[next++] as string);
    if (list[next] === fingerprint) next++;
    if (edit.get(fingerprint) === true) edited.push(fingerprint);
    if ((i + 1) % SORTED_AT_ONCE === 0) yield;
  }
  return edited.concat(list.slice(next));
}

/**
 * Caches the latest index for each set of rules. Each node has its own rule objects, so nodes in one process do not
 * share an index.
 */
const latest = new WeakMap<InhibitionRules, Sources>();

/** Edits are buffered up to this number before they are applied, because each application copies much of the index. */
const EDITS_MAX = 65_536;

/**
 * Returns the index of sources for this version of the alerts. With many kinds of sources, the index can have a hundred
 * entries per alert, so edits are applied in batches. The cache is updated only at the end, so an abandoned run has no
 * effect.
 */
export function* sourcesOf(alerts: Table<Alert>, rules: InhibitionRules): Interruptible<Sources> {
  const before =
    latest.get(rules) ?? new Sources(emptyTable(), emptyTable(), emptyTable(), new Map());
  if (before.alerts === alerts) return before;
  let sources = before;
  let edits = noEdits();
  for (const position of changedDirectories(before.alerts, alerts)) {
    for (const change of changesIn(before.alerts, alerts, position)) {
      noteChange(edits, rules, change);
      yield;
    }
    if (edits.all.size + edits.targeted.size < EDITS_MAX) continue;
    sources = yield* sources.applyEdits(alerts, edits);
    edits = noEdits();
  }
  sources = yield* sources.applyEdits(alerts, edits);
  latest.set(rules, sources);
  return sources;
}
