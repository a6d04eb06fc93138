/**
 * Describes a changed row in the columns of `tocsin snapshot diff -o csv`. Programs read these cells, so their wording
 * never changes.
 */

import { counted } from '#base/lib/text/counted.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { labelsText } from '#commands/labels.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import { isSameData } from '#log/codec.ts';
import type { Instance, Track } from '#state/tables/conditions.ts';
import type { Column } from '../shared/render-table.ts';
import { mayBeTime, type Change } from './snapshot-change.ts';

/** Tables whose keys are ids of series. */
const BY_SERIES: ReadonlySet<string> = new Set(['breaches', 'deferred', 'seen', 'tracks']);

/** `seriesName` returns the name of a series by its id, if it is known. */
export function csvColumns(
  seriesName: (id: number) => string | undefined,
): readonly Column<Change>[] {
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

/** The tables of expression checks. Their rows change with every reading. */
const EXPRESSION_TABLES: ReadonlySet<string> = new Set(['tracks', 'instances']);

/** Describes which levels are pending or firing in a row of `tracks` or `instances`. */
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
  if (change === 'unreadable') return `${counted(pages ?? 0, 'page')} cannot be compared`;
  if (EXPRESSION_TABLES.has(table)) return `${phasesIn(before)} → ${phasesIn(after)}`;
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

/** Describes a row that was added or removed, by its name and its scalar fields. */
function rowText(row: unknown): string {
  if (!isRecord(row)) return valueText(row);
  const fields = Object.keys(row).filter(
    (field) => field !== 'labels' && isWorthPrinting(row[field]),
  );
  return [...nameOf(row), ...fields.map((field) => `${field}: ${fieldText(field, row)}`)].join(
    ', ',
  );
}

/** Returns whether a field is worth printing, which means that it is a scalar and not null, false, '' or 0. */
function isWorthPrinting(value: unknown): boolean {
  const isSet = value !== null && value !== false && value !== '' && value !== 0;
  return isSet && typeof value !== 'object';
}

/**
 * Returns a readable name for a row: the labels of an alert, or the matchers of a silence. The keys of such rows mean
 * nothing to a reader.
 */
function nameOf({ labels, matchers }: Fields): readonly string[] {
  if (Array.isArray(matchers))
    return [(matchers as readonly Matcher[]).map(matcherText).join(', ')];
  const isNamed = Array.isArray(labels) && labels.every((each) => typeof each === 'string');
  return isNamed ? [labelsText(labels)] : [];
}

/** The field `value` is never printed as a time: it holds a reading, which may be just as large. */
function fieldText(field: string, row: Fields): string {
  const value = row[field];
  if (typeof value !== 'number' || field === 'value') return valueText(value);
  return mayBeTime(value) ? timeText(value) : valueText(value);
}

/** A value that is longer than this is shown as `…` in its cell. JSON output has the whole value. */
const VALUE_CHARACTERS_MAX = 40;

function valueText(value: unknown): string {
  const text = JSON.stringify(value) ?? '-';
  return text.length <= VALUE_CHARACTERS_MAX ? text : '…';
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}
