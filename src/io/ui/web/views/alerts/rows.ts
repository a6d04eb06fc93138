/** Alerts as rows: their fields, filters, order and groups. */

import type { AckAnswer } from '../../../../api/acks.ts';
import type { AlertAnswer } from '../../../../api/alertmanager.ts';
import type { PendingAlert } from '../../../../api/notifications.ts';
import { SEVERITY_RANKS, severityOf, type Severity } from '../../../../api/severity.ts';
import type { Tone } from '../../components/mark.tsx';
import { needsServer, selects, type Filter } from '../../core/filters.ts';
import { difference } from '../../core/lists.ts';

export type AlertState =
  | 'active'
  | 'silenced'
  | 'inhibited'
  | 'muted'
  | 'unprocessed'
  | PendingAlert['state'];

export interface Row {
  readonly alert: AlertAnswer;
  readonly name: string;
  readonly severity: string;
  readonly tone: Tone;
  readonly state: AlertState;
  /** Null for an alert that fires. */
  readonly pending: PendingAlert | null;
  readonly ack: AckAnswer | null;
  /** Epoch milliseconds. */
  readonly since: number;
  /** The searchable text, once it was needed. */
  text: string | null;
}

const TONES: Readonly<Record<Severity, Tone>> = {
  critical: 'bad',
  warning: 'warn',
  info: 'info',
  other: 'calm',
};

export function rowOf(alert: AlertAnswer, ack: AckAnswer | null = null): Row {
  const { labels, startsAt } = alert;
  const severity = labels['severity'] ?? '';
  return {
    alert,
    name: labels['alertname'] ?? 'without a name',
    severity,
    tone: TONES[severityOf(severity)],
    state: stateOf(alert),
    pending: null,
    ack,
    since: Date.parse(startsAt),
    text: null,
  };
}

/** A pending alert has only labels: annotations and receivers follow when it fires. */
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
  return { ...rowOf(alert), state, pending };
}

function stateOf({ status }: AlertAnswer): AlertState {
  if (status.silencedBy.length > 0) return 'silenced';
  if (status.inhibitedBy.length > 0) return 'inhibited';
  if (status.mutedBy.length > 0) return 'muted';
  return status.state === 'unprocessed' ? 'unprocessed' : 'active';
}

/** Whether notifications are sent for it. */
export function isWithheld({ state }: Row): boolean {
  return state === 'silenced' || state === 'inhibited' || state === 'muted';
}

/** The rows that match the filters and the text; the server has applied regular expressions. */
export function wanted(
  rows: readonly Row[],
  filters: readonly Filter[],
  text: string,
): readonly Row[] {
  const exact = filters.filter((filter) => !needsServer(filter));
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
  let found = rows;
  for (const each of exact) found = found.filter((row) => selects(each, valuesOf(row, each.name)));
  for (const word of words) found = found.filter((row) => textOf(row).includes(word));
  // The same list is not counted again.
  return found.length === rows.length ? rows : found;
}

/** The values of a name: a label has one, `@receiver` may have several, and `@acked` has the author, too. */
export function valuesOf({ ack, alert, pending, state }: Row, name: string): readonly string[] {
  if (name === '@acked') return ack === null ? ['false'] : ['true', ack.author];
  if (name === '@receiver') return alert.receivers.map((receiver) => receiver.name);
  if (name === '@state') {
    const wider = pending === null ? alert.status.state : 'pending';
    return state === wider ? [state] : [state, wider];
  }
  return [alert.labels[name] ?? ''];
}

/** The number of texts that are created at once, within less than a millisecond. */
const TEXTS_AT_ONCE = 200;

/**
 * Creates the texts of all rows between other work, so that they exist when the first key is typed.
 * Returns a function that stops it.
 */
export function prepareSearch(all: readonly Row[]): () => void {
  const rows = all.filter(({ text }) => text === null);
  // After a change only a few texts are missing, which does not delay typing.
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

/** The searchable text, in lower case. */
function textOf(row: Row): string {
  if (row.text !== null) return row.text;
  const { annotations, labels, receivers } = row.alert;
  const names = receivers.map(({ name }) => name);
  const all = [...Object.values(labels), ...Object.values(annotations), ...names];
  if (row.ack !== null) all.push(row.ack.author, row.ack.comment);
  row.text = all.join('\n').toLowerCase();
  return row.text;
}

/**
 * `urgency`: first alerts with notifications, then pending and withheld ones; each by severity, then the newest; `since`; `name`;
 * or the name of a label.
 */
export type Order = string;

const byText = new Intl.Collator('en', { numeric: true }).compare;

export interface Sorted {
  /** The same rows in the order in which they came. */
  readonly given: readonly Row[];
  readonly rows: readonly Row[];
  /** An {@link Order}; a `-` before it reverses it. */
  readonly sort: string;
}

/** If more than one row in this number has changed, all rows are sorted again. */
const CHANGED_SHARE = 20;

/**
 * Sorts `rows`; rows that were already sorted in `before` are not compared with each other again.
 */
export function ordered(before: Sorted, rows: readonly Row[], sort: string): Sorted {
  const compare = comparisonBy(sort);
  const { added, removed } = difference(before.given, rows);
  if (before.sort !== sort || added.length > rows.length / CHANGED_SHARE) {
    return { given: rows, rows: rows.toSorted(compare), sort };
  }
  const merged = before.rows.filter((row) => !removed.has(row));
  for (const row of added) merged.splice(placeFor(row, merged, compare), 0, row);
  return { given: rows, rows: merged, sort };
}

function partOf(row: Row): number {
  return isWithheld(row) ? 2 : row.pending === null ? 0 : 1;
}

/** Of pending alerts, those that fire soonest come first. */
function firesAtOf({ pending }: Row): number {
  if (pending?.state !== 'pending') return 0;
  return pending.firesAt === null ? Number.MAX_SAFE_INTEGER : Date.parse(pending.firesAt);
}

function rankOf({ severity }: Row): number {
  return SEVERITY_RANKS[severityOf(severity)];
}

type Comparison = (a: Row, b: Row) => number;

/** How many of the sorted rows come before `row`. */
function placeFor(row: Row, sorted: readonly Row[], compare: Comparison): number {
  let [low, high] = [0, sorted.length];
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
        rankOf(a) - rankOf(b) ||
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

export interface Group {
  readonly value: string;
  readonly rows: readonly Row[];
}

/** Groups by the value of a name, each in the order of its rows, the groups in the order of their first. */
export function grouped(rows: readonly Row[], name: string): readonly Group[] {
  const groups = new Map<string, Row[]>();
  for (const row of rows) {
    for (const value of valuesOf(row, name).slice(0, name === '@receiver' ? undefined : 1)) {
      const group = groups.get(value);
      if (group === undefined) groups.set(value, [row]);
      else group.push(row);
    }
  }
  return [...groups].map(([value, members]) => ({ value, rows: members }));
}
