/**
 * Decides which changes of rows the journal records, and in which form. Repetition writes no row: neither an alert that
 * is pushed again, nor a group that ticks without news.
 */

import type { Alert, Group, State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import { changedDirectories, changesIn } from '#state/store/table-changes.ts';
import { get, LEVEL_SLOTS, type Table } from '#state/store/table.ts';
import { maskedDefinition } from './masks.ts';
import type { KeyedTable } from './sections.ts';

/** A row with its key, as a section holds it. A null row is a removal. */
export type RowBody<Row = unknown> = readonly [key: string, row: Row | null];

interface RowForm<Row> {
  /** Returns the row as the journal stores it. */
  stored?(row: Row): Row;
  /** Whether a change is too small to be recorded. */
  isRepetition?(before: Row, after: Row): boolean;
  /** Whether two recordings of a row agree, although they are not equal. The default is `isRepetition`. */
  agree?(one: Row, other: Row): boolean;
}

type RowOf<Name extends KeyedTable> = State[Name] extends Table<infer Row> ? Row : never;

const FORMS: { readonly [Name in KeyedTable]?: RowForm<RowOf<Name>> } = {
  definitions: {
    stored: maskedDefinition,
    // The journal of an earlier release shows the URL of the dead man's switch, which is masked now.
    agree: (one, other) => isSameData(maskedDefinition(one), maskedDefinition(other)),
  },
  alerts: {
    // Each push moves the end of a firing alert. A stored end would soon make the alert look expired.
    stored: (alert) => ({ ...alert, wakeAt: 0, ...(!alert.resolved && { endsAt: 0 }) }),
    isRepetition: isSameAlert,
  },
  groups: {
    stored: (group) => ({
      ...group,
      // Readers only ask whether a group has no alert, one alert or more. Lists would cost the square of a storm.
      alerts: group.alerts.slice(0, 2).fill(''),
      leaving: [],
      told: Object.fromEntries(
        Object.entries(group.told).map(([key, { receipt: _receipt, ...told }]) => [key, told]),
      ),
    }),
    isRepetition: isSameGroup,
  },
  notifications: {
    stored: ({ attempts: _attempts, ...row }) => ({
      ...row,
      alerts: [],
      groupText: '',
      groupLabels: [],
    }),
  },
};

/** Yields the rows that differ between two versions of a table, and undefined wherever other work may run. */
export function* changedRows(
  name: KeyedTable,
  before: Table<unknown>,
  after: Table<unknown>,
): Generator<RowBody | undefined> {
  const form: RowForm<unknown> = FORMS[name] ?? {};
  for (let position = 0; position < LEVEL_SLOTS; position++) {
    if (before.directories[position] === after.directories[position]) continue;
    for (const { after: row, before: old, key } of changesIn(before, after, position)) {
      if (row === undefined) yield [key, null];
      else if (old === undefined || form.isRepetition?.(old, row) !== true)
        yield [key, form.stored?.(row) ?? row];
    }
    yield;
  }
}

type Versions = readonly [before: Table<unknown>, after: Table<unknown>];

/**
 * Compares two recordings of a table in the rows that either recording has changed. Returns the key of a row that differs
 * by more than repetition, or null.
 */
export function differingRow(name: KeyedTable, one: Versions, other: Versions): string | null {
  const form: RowForm<unknown> = FORMS[name] ?? {};
  for (const versions of [one, other]) {
    for (const position of changedDirectories(...versions)) {
      for (const { key } of changesIn(...versions, position)) {
        const a = get(one[1], key);
        const b = get(other[1], key);
        if (!isSameData(a, b) && !(a && b && (form.agree?.(a, b) ?? form.isRepetition?.(a, b))))
          return key;
      }
    }
  }
  return null;
}

const REPEATED_IN_ALERT: ReadonlySet<string> = new Set<keyof Alert>([
  ...(['annotations', 'generatorUrl', 'origin', 'others'] as const),
  ...(['endsAt', 'endsByTimeout', 'updatedAt', 'wakeAt'] as const),
]);

const REPEATED_IN_ORIGIN: ReadonlySet<string> = new Set(['value']);

function isSameAlert(before: Alert, after: Alert): boolean {
  if (after.resolved && before.endsAt !== after.endsAt) return false;
  // Reports name the alert of an intake by its summary.
  if (after.origin?.kind === 'intake' && !isSameData(before.annotations, after.annotations))
    return false;
  return (
    isSameExcept(REPEATED_IN_ALERT, before, after) &&
    isSameExcept(REPEATED_IN_ORIGIN, before.origin, after.origin)
  );
}

const REPEATED_IN_GROUP: ReadonlySet<string> = new Set<keyof Group>([
  'alerts',
  'leaving',
  'last',
  'nextFlush',
  'regularTick',
]);

const REPEATED_IN_TICK: ReadonlySet<string> = new Set(['index', 'at']);

export function isSameGroup(before: Group, after: Group): boolean {
  const hasTicked = before.last?.index !== after.last?.index;
  return (
    (hasTicked || before.nextFlush === after.nextFlush) &&
    Math.min(2, before.alerts.length) === Math.min(2, after.alerts.length) &&
    isSameExcept(REPEATED_IN_GROUP, before, after) &&
    isSameExcept(REPEATED_IN_TICK, before.last, after.last)
  );
}

function isSameExcept(ignored: ReadonlySet<string>, a: object | null, b: object | null): boolean {
  if (a === b || a === null || b === null) return a === b;
  const [one, other] = [a, b] as [Record<string, unknown>, Record<string, unknown>];
  for (const name in one) {
    if (one[name] !== other[name] && !ignored.has(name) && !isSameData(one[name], other[name]))
      return false;
  }
  for (const name in other) if (!(name in one) && !ignored.has(name)) return false;
  return true;
}
