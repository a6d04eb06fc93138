/** Rows that differ between two states, as text: the subject of each row, and readable times. */

import { labelsText } from '../../../commands/labels.ts';
import { matcherText, type Matcher } from '../../../commands/matchers.ts';
import { isSameData } from '../../../log/codec.ts';
import type { Instance, Track } from '../../../projections/tables/conditions.ts';
import { timeText } from '../../lib/time/time-text.ts';
import { listLines, type Column, type Format } from '../shared/render-table.ts';

export interface Change {
  /** `unreadable` for pages of a table that differ, where one of them cannot be read. */
  readonly change: 'added' | 'removed' | 'changed' | 'unreadable';
  readonly table: string;
  /** Empty when unreadable. */
  readonly key: string;
  /** How many pages are unreadable. */
  readonly pages?: number;
  /** Absent when added. */
  readonly before?: unknown;
  /** Absent when removed. */
  readonly after?: unknown;
}

/**
 * The table for people leaves out what changes with every tick, and counts it. `seriesName` returns
 * the name of a series by its id, if it is known.
 */
export function changeLines(
  changes: readonly Change[],
  format: Format,
  seriesName: (id: number) => string | undefined = () => undefined,
): { readonly lines: readonly string[]; readonly leftOut: number } {
  const shown = format === 'table' ? changes.filter((change) => !isUpkeep(change)) : changes;
  const lines = listLines('changes', columnsWith(seriesName), shown, format);
  return { lines, leftOut: changes.length - shown.length };
}

/** Tables whose keys are ids of series. */
const BY_SERIES: ReadonlySet<string> = new Set(['breaches', 'deferred', 'seen', 'tracks']);

function columnsWith(seriesName: (id: number) => string | undefined): readonly Column<Change>[] {
  const nameIn = ({ key, table }: Change): string | undefined =>
    BY_SERIES.has(table) ? seriesName(Number(key)) : undefined;
  return [
    { title: 'CHANGE', text: (row) => row.change },
    { title: 'TABLE', text: (row) => row.table },
    { title: 'KEY', text: (row) => row.key },
    {
      title: 'WHAT',
      text: (row) => [nameIn(row), detailOf(row)].filter((text) => (text ?? '') !== '').join(', '),
    },
  ];
}

/** The fields that change each time that the sender of an alert confirms it. */
const CONFIRMED: ReadonlySet<string> = new Set(['endsAt', 'updatedAt', 'wakeAt']);

function isUpkeep({ after, before, change, table }: Change): boolean {
  if (table.endsWith('Timers')) return true;
  if (OF_EXPRESSIONS.has(table) && change !== 'unreadable')
    return phasesIn(before) === phasesIn(after);
  if (table !== 'alerts' || change !== 'changed' || !isRecord(before) || !isRecord(after)) {
    return false;
  }
  return changedFields(before, after).every((field) => CONFIRMED.has(field));
}

/** Their rows change with each reading. */
const OF_EXPRESSIONS: ReadonlySet<string> = new Set(['tracks', 'instances']);

/** The levels that are pending or firing, in a row of such a table. */
function phasesIn(row: unknown): string {
  const instances = Array.isArray(row)
    ? (row as readonly Track[]).map(({ instance }) => instance)
    : [row as Instance | undefined];
  const phases = instances
    .flatMap((instance) => (typeof instance === 'object' ? instance.alerts : []))
    .filter(({ phase }) => phase !== 'clear')
    .map(({ level, phase }) => (level === 0 ? phase : `level ${level + 1} ${phase}`));
  return phases.join(' and ') || 'no breach';
}

type Fields = Readonly<Record<string, unknown>>;

function detailOf({ change, before, after, pages, table }: Change): string {
  if (change === 'unreadable') return `${pages} pages cannot be compared`;
  if (OF_EXPRESSIONS.has(table)) return `${phasesIn(before)} → ${phasesIn(after)}`;
  if (change !== 'changed') return rowText(before ?? after);
  if (!isRecord(before) || !isRecord(after)) return `${valueText(before)} → ${valueText(after)}`;
  const changes = changedFields(before, after).map(
    (field) => `${field}: ${fieldText(field, before)} → ${fieldText(field, after)}`,
  );
  return [...nameOf(after), ...changes].join(', ');
}

function changedFields(before: Fields, after: Fields): readonly string[] {
  const fields = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...fields].filter((field) => !isSameData(before[field], after[field]));
}

/** A row that was added or removed: its name, and its short values. */
function rowText(row: unknown): string {
  if (!isRecord(row)) return valueText(row);
  const fields = Object.keys(row).filter((field) => field !== 'labels' && isTelling(row[field]));
  return [...nameOf(row), ...fields.map((field) => `${field}: ${fieldText(field, row)}`)].join(
    ', ',
  );
}

/** Unset values are left out. */
function isTelling(value: unknown): boolean {
  const isSet = value !== null && value !== false && value !== '' && value !== 0;
  return isSet && typeof value !== 'object';
}

/** Alerts are known by their labels, silences by their matchers; their keys are hashes. */
function nameOf({ labels, matchers }: Fields): readonly string[] {
  if (Array.isArray(matchers))
    return [(matchers as readonly Matcher[]).map(matcherText).join(', ')];
  const isNamed = Array.isArray(labels) && labels.every((each) => typeof each === 'string');
  return isNamed ? [labelsText(labels)] : [];
}

/** Rows keep times as epoch milliseconds; readings, which may be as large, are in `value`. */
const TIMES = { from: Date.parse('2001-09-09'), to: Date.parse('2200-01-01') } as const;

function fieldText(field: string, row: Fields): string {
  const value = row[field];
  if (typeof value !== 'number' || field === 'value') return valueText(value);
  return value > TIMES.from && value < TIMES.to ? timeText(value) : valueText(value);
}

/** Characters of one value in the table; JSON has all of them. */
const VALUE_CHARACTERS_MAX = 40;

function valueText(value: unknown): string {
  const text = JSON.stringify(value) ?? '-';
  return text.length <= VALUE_CHARACTERS_MAX ? text : '…';
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}
