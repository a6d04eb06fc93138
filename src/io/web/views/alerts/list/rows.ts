/** Converts alerts to the rows of the list, and filters and sorts those rows. */

import { isPageByHand } from '#base/lib/text/alert-names.ts';
import {
  nameInList,
  searchedTextOf,
  searchedWords,
  valuesOf,
} from '#base/lib/text/listed-alerts.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { PendingAlert } from '#service/api/notifications.ts';
import { SEVERITY_RANKS, severityOf } from '#service/api/severity.ts';
import type { StandingAnswer } from '#service/api/standing.ts';
import { needsServer, selects, type Filter } from '../../../core/filters.ts';
import { difference } from '../../../core/lists.ts';
import { toneOfSeverity, type Tone } from '../../../core/tones.ts';

export type AlertState =
  | 'active'
  | 'silenced'
  | 'inhibited'
  | 'muted'
  | 'unprocessed'
  | PendingAlert['state'];

export type Ack = NonNullable<StandingAnswer['ack']>;

/** A row has what each pass over all rows needs, because looking up labels in thousands of alerts is slow. */
export interface Row {
  readonly alert: AlertAnswer;
  readonly name: string;
  readonly severity: string;
  /** The rank of the severity, from `SEVERITY_RANKS`. */
  readonly severityRank: number;
  readonly tone: Tone;
  /** Whether the alert has the labels of an intake or of a page by hand. */
  readonly isClosable: boolean;
  /** How the alert stands, as the server says. An alert that does not fire yet is `pending` or `deferred`. */
  readonly standing: StandingAnswer['kind'] | PendingAlert['state'];
  /** The value for the filter `@state`. Unlike `standing`, it ignores acknowledgements. */
  readonly state: AlertState;
  /** The details of a pending or deferred alert. Null for a firing alert. */
  readonly pending: PendingAlert | null;
  readonly ack: Ack | null;
  /** When the alert began, in epoch milliseconds. */
  readonly since: number;
  /** The cached text for the full-text search. Null until it is first needed. */
  text: string | null;
  /** The groups that the row was last put into, which only groups.ts uses. */
  groups: readonly KeptGroup[] | null;
}

export function rowOf(alert: AlertAnswer): Row {
  const { labels, standing, startsAt } = alert;
  // A page by hand has no such label. The severity `page` ranks as critical.
  const severity = labels['severity'] ?? (isPageByHand(labels) ? 'page' : '');
  return {
    alert,
    name: nameInList(alert),
    severity,
    severityRank: SEVERITY_RANKS[severityOf(severity)],
    tone: toneOfSeverity(severity),
    isClosable: ('intake_id' in labels && 'intake' in labels) || isPageByHand(labels),
    standing: standing?.kind ?? 'open',
    state: standing?.muting ?? (alert.status.state === 'unprocessed' ? 'unprocessed' : 'active'),
    pending: null,
    ack: standing?.ack ?? null,
    since: Date.parse(startsAt),
    text: null,
    groups: null,
  };
}

/**
 * Returns the row for a pending alert. Such an alert has only labels; it gets annotations and receivers when it fires.
 */
export function pendingRowOf(pending: PendingAlert): Row {
  const { fingerprint, labels, state } = pending;
  const at = pending.since ?? '';
  const alert: AlertAnswer = {
    fingerprint,
    labels,
    annotations: {},
    receivers: [],
    startsAt: at,
    updatedAt: at,
    endsAt: at,
    generatorURL: '',
    status: { state: 'unprocessed', silencedBy: [], inhibitedBy: [], mutedBy: [] },
  };
  return { ...rowOf(alert), standing: state, state, pending };
}

/** Returns whether a silence, an inhibition or a time interval mutes the alert. */
export function isMuted({ state }: Row): boolean {
  return state === 'silenced' || state === 'inhibited' || state === 'muted';
}

/** Returns whether the alert fires, and nobody has acknowledged it by hand. A held alert counts too. */
export function isUnacked({ pending, standing }: Row): boolean {
  return pending === null && standing !== 'acknowledged';
}

/** Returns whether the alert fires, and a person can close it. */
export function canClose({ isClosable, pending }: Row): boolean {
  return pending === null && isClosable;
}

/** Counts the rows of each standing but `open`, so that no alert counts twice. */
export function standingCounts(
  rows: readonly Row[],
): readonly (readonly [Row['standing'], number])[] {
  const counts = new Map<Row['standing'], number>();
  for (const { standing } of rows)
    if (standing !== 'open') counts.set(standing, (counts.get(standing) ?? 0) + 1);
  return [...counts];
}

/**
 * Returns the rows that match the filters and contain every word of `text`. Regular expressions on labels are skipped,
 * because the server has applied them. `reachingNobody` has the fingerprints for a filter on `@reaches`, and
 * `onCallNames` has further text to search, by fingerprint.
 */
export function filterRows(
  rows: readonly Row[],
  filters: readonly Filter[],
  text: string,
  reachingNobody: ReadonlySet<string>,
  onCallNames: ReadonlyMap<string, string>,
): readonly Row[] {
  const exact = filters.filter((filter) => !needsServer(filter));
  let found = rows;
  const reachOf = ({ alert }: Row) => (reachingNobody.has(alert.fingerprint) ? ['nobody'] : []);
  for (const each of exact) {
    const isOfReach = each.name === '@reaches';
    found = found.filter((row) =>
      selects(each, isOfReach ? reachOf(row) : valuesOfRow(row, each.name)),
    );
  }
  for (const word of searchedWords(text))
    found = found.filter(
      (row) =>
        textOf(row).includes(word) ||
        (onCallNames.size > 0 && onCallNames.get(row.alert.fingerprint)?.includes(word)),
    );
  // Return the same array if nothing was filtered out, so that its facets are not counted again.
  return found.length === rows.length ? rows : found;
}

/** Returns the values that a filter on `name` is compared with, also for a pending alert. */
export function valuesOfRow({ alert, pending }: Row, name: string): readonly string[] {
  return pending !== null && name === '@state' ? [pending.state, 'pending'] : valuesOf(alert, name);
}

/** The number of search texts that are built in one batch. A batch takes less than a millisecond. */
const TEXTS_AT_ONCE = 200;

/**
 * Builds the search texts of all rows in the background, so that they exist when the user types the first key. Returns
 * a function that cancels the work.
 */
export function prepareSearch(all: readonly Row[]): () => void {
  const rows = all.filter(({ text }) => text === null);
  // A few missing texts, as after a small change, can be built on demand without delaying typing.
  if (rows.length < TEXTS_AT_ONCE) return () => undefined;
  let at = 0;
  let timer: ReturnType<typeof setTimeout>;
  const some = (): void => {
    for (const row of rows.slice(at, at + TEXTS_AT_ONCE)) textOf(row);
    at += TEXTS_AT_ONCE;
    if (at < rows.length) timer = setTimeout(some, 4);
  };
  timer = setTimeout(some, 500);
  return () => clearTimeout(timer);
}

/** Returns the text that the full-text search looks in, in lower case. */
export function textOf(row: Row): string {
  return (row.text ??= searchedTextOf(row.alert));
}

/**
 * A sort key: `urgency`, `since`, `name`, or the name of a label.
 *
 * `urgency` lists notifying alerts first, then pending alerts, then muted alerts. Within each of these, it sorts by
 * severity and then newest first.
 */
export type Order = string;

const byText = new Intl.Collator('en', { numeric: true }).compare;

export interface Sorted {
  /** The unsorted input, for finding what has changed next time. */
  readonly given: readonly Row[];
  readonly rows: readonly Row[];
  /** An {@link Order}. A leading `-` reverses it. */
  readonly sort: string;
}

/** If more than one in this many rows is new, all rows are sorted from scratch. */
const CHANGED_SHARE = 20;

/** Sorts `rows`. If only a few rows are new since `before`, they are inserted into the previous result instead. */
export function sortRows(before: Sorted, rows: readonly Row[], sort: string): Sorted {
  const compare = comparisonBy(sort);
  const { added, removed } = difference(before.given, rows);
  if (before.sort !== sort || added.length > rows.length / CHANGED_SHARE) {
    return { given: rows, rows: rows.toSorted(compare), sort };
  }
  const merged = before.rows.filter((row) => !removed.has(row));
  for (const row of added) merged.splice(insertionIndex(row, merged, compare), 0, row);
  return { given: rows, rows: merged, sort };
}

/** Returns 0 for an alert that notifies, 1 for a pending alert, and 2 for a muted alert. */
export function partOf(row: Row): number {
  return isMuted(row) ? 2 : row.pending === null ? 0 : 1;
}

/** Returns the sort key that puts the pending alerts that fire soonest first. */
function firesAtOf({ pending }: Row): number {
  if (pending?.state !== 'pending') return 0;
  return pending.firesAt === null ? Number.MAX_SAFE_INTEGER : Date.parse(pending.firesAt);
}

type Comparison = (a: Row, b: Row) => number;

/** Returns the index at which `row` belongs in `sorted`. */
function insertionIndex(row: Row, sorted: readonly Row[], compare: Comparison): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const other = sorted[middle];
    if (other !== undefined && compare(other, row) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function comparisonBy(sort: string): Comparison {
  const compare = comparison(sort.replace(/^-/, ''));
  const sign = sort.startsWith('-') ? -1 : 1;
  return (a, b) => sign * compare(a, b) || byFingerprint(a, b);
}

function comparison(order: Order): Comparison {
  switch (order) {
    case 'urgency':
      return (a, b) =>
        partOf(a) - partOf(b) ||
        a.severityRank - b.severityRank ||
        firesAtOf(a) - firesAtOf(b) ||
        b.since - a.since;
    case 'since':
      return (a, b) => b.since - a.since;
    case 'name':
      return (a, b) => byText(a.name, b.name);
    default:
      return (a, b) => byText(a.alert.labels[order] ?? '', b.alert.labels[order] ?? '');
  }
}

function byFingerprint(a: Row, b: Row): number {
  return a.alert.fingerprint < b.alert.fingerprint ? -1 : 1;
}

/** Returns the row that the order `urgency` puts first, leaving time aside. Of equal rows, it returns the first. */
export function mostUrgent(rows: Group['rows']): Row {
  return rows.reduce((a, b) =>
    (partOf(b) - partOf(a) || b.severityRank - a.severityRank) < 0 ? b : a,
  );
}

/** Returns the labels that all rows have, with the same value. */
export function commonLabels(rows: readonly Row[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(rows[0]?.alert.labels ?? {}).filter(([name, value]) =>
      rows.every(({ alert }) => alert.labels[name] === value),
    ),
  );
}

/** The rows that have the same value of a label, and the same owner. */
export interface Group {
  /** Identifies the group in its list. */
  readonly key: string;
  readonly value: string;
  readonly rows: readonly [Row, ...Row[]];
  /** When the oldest alert of the group began, in epoch milliseconds. */
  readonly since: number;
}

/** A group that is kept from one list to the next. `count` and `changed` are used while a new list is grouped. */
export interface KeptGroup {
  /** Identifies the grouping that this group is a part of. */
  readonly grouping: object;
  readonly key: string;
  readonly value: string;
  /** The group in the previous list. */
  group: Group | null;
  /** How many rows of the new list have been put into this group so far. */
  count: number;
  /** The rows that have been put into this group so far. Null as long as they equal the first rows of `group`. */
  changed: Row[] | null;
}
