/**
 * The firing alerts that inhibit others, by kind of source and by the values of the `equal` labels.
 *
 * Promise: it is updated from one version of the alerts to the next, so that the cost depends on
 * the changes and not on the number of alerts. It is immutable: a reader of an older state keeps
 * the sources of that state. It is derived from the alerts and the rules; clearing it changes no
 * result.
 */

import type { Labels } from '../../commands/labels.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { positionOf } from '../store/row-page.ts';
import type { Alert } from '../state.ts';
import { sorted, type Steps } from '../store/steps.ts';
import { changedDirectories, changesIn, type RowChange } from '../store/table-changes.ts';
import { changedTableInSteps, emptyTable, get, type Table } from '../store/table.ts';
import {
  sourceKey,
  type InhibitionRules,
  type NumberedRule,
  type SourceKind,
} from './inhibition-rules.ts';

/** Fingerprints in their order. */
type Fingerprints = readonly string[];

const NONE: Fingerprints = [];

export class Sources {
  /** The alerts of which these are the sources. */
  readonly alerts: Table<Alert>;
  /** The number of sources of each kind that has some. */
  readonly counts: ReadonlyMap<SourceKind, number>;
  /** By {@link sourceKey} of a kind: rules that differ only in what they target share them. */
  readonly #all: Table<Fingerprints>;
  /**
   * By {@link sourceKey} of a rule, those that it also targets: they inhibit only alerts that are
   * not sources.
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

  /** The first alert that inhibits one with these labels by a rule that targets it. */
  first(rule: NumberedRule, labels: Labels, isSourceToo: boolean): string | undefined {
    const all = get(this.#all, sourceKey(rule.sources, labels)) ?? NONE;
    if (!isSourceToo) return all[0];
    return firstOther(all, get(this.#targeted, sourceKey(rule, labels)) ?? NONE);
  }

  /** The sources of `alerts`, which differ from those before by `edits`. */
  *edited(alerts: Table<Alert>, { all, targeted, added }: Edits): Steps<Sources> {
    const counts = new Map(this.counts);
    for (const [kind, more] of added) {
      const count = (counts.get(kind) ?? 0) + more;
      if (count === 0) counts.delete(kind);
      else counts.set(kind, count);
    }
    return new Sources(
      alerts,
      yield* editedLists(this.#all, all),
      yield* editedLists(this.#targeted, targeted),
      counts,
    );
  }
}

/** The first of `all` that is not in `some`, which has only members of `all`. Both are in order. */
function firstOther(all: Fingerprints, some: Fingerprints): string | undefined {
  // Up to the first that is missing in `some`, both are the same.
  let [from, to] = [0, some.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (all[middle] === some[middle]) from = middle + 1;
    else to = middle;
  }
  return all[from];
}

/** By key, true for an added fingerprint and false for a removed one. */
type ListEdits = Map<string, Map<string, boolean>>;

interface Edits {
  readonly all: ListEdits;
  readonly targeted: ListEdits;
  /** Sources that are added, less those that are removed. */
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
  const was = before?.resolved === false ? before.labels : null;
  const is = after?.resolved === false ? after.labels : null;
  // A push that only renews an alert keeps its labels.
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
  const kinds = rules.sources.matching(labels);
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

/** Lists that are edited between two pauses. */
const LISTS_PER_STEP = 512;
/** Edits of one list that are sorted into it between two pauses. */
const SORTED_AT_ONCE = 4_096;

function* editedLists(lists: Table<Fingerprints>, edits: ListEdits): Steps<Table<Fingerprints>> {
  const changes = new Map<string, Fingerprints | null>();
  let [count, length] = [0, 0];
  for (const [key, edit] of edits) {
    const before = get(lists, key) ?? NONE;
    const after = yield* editedList(before, edit);
    changes.set(key, after.length === 0 ? null : after);
    length += before.length + edit.size;
    if (++count % LISTS_PER_STEP !== 0 && length < 16 * LISTS_PER_STEP) continue;
    length = 0;
    yield;
  }
  return yield* changedTableInSteps(lists, changes);
}

/** Compares only where the edits are: one list may have all alerts, and most edits are few. */
function* editedList(list: Fingerprints, edit: ReadonlyMap<string, boolean>): Steps<Fingerprints> {
  const keys = [...edit.keys()];
  const inOrder = keys.length <= SORTED_AT_ONCE ? keys.sort() : yield* sorted(keys, compareStrings);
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

/** The latest sources by the rules of a configuration, which each node has as objects of its own. */
const latest = new WeakMap<InhibitionRules, Sources>();

/**
 * Edits are collected up to this number, because each application copies much of the table of
 * sources.
 */
const EDITS_MAX = 65_536;

/**
 * The sources of these alerts. Rules of many kinds may have a hundred times as many sources as
 * there are alerts, so edits are applied many at a time; an interrupted run has changed nothing.
 */
export function* sourcesOf(alerts: Table<Alert>, rules: InhibitionRules): Steps<Sources> {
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
    sources = yield* sources.edited(alerts, edits);
    edits = noEdits();
  }
  sources = yield* sources.edited(alerts, edits);
  latest.set(rules, sources);
  return sources;
}
