/**
 * Groups the rows of the list. The groups are kept from one list to the next, because a typed key or a changed alert leaves
 * most groups as they were.
 */

import { groupValuesOf, ownerKey, searchedWords } from '#base/lib/text/listed-alerts.ts';
import type { Scope } from '../../../components/notifications/selection.ts';
import type { Filter } from '../../../core/filters.ts';
import { textOf, type Group, type KeptGroup, type Row } from './rows.ts';

/**
 * Empty groups are kept too, because the next typed key may fill them again. All groups are forgotten when there are
 * about this many.
 */
const GROUPS_MAX = 20_000;

function groupValuesOfRow({ alert, pending }: Row, by: string): readonly string[] {
  return pending !== null && by === '@state' ? [pending.state] : groupValuesOf(alert, by);
}

/** What narrows the list, as the user sees it. */
export interface Narrowing {
  readonly filters: readonly Filter[];
  readonly search: string;
  /** Whether the switch "My teams" may hide other alerts of this alert's owner. */
  readonly hidesSomeOf: (alert: Row['alert']) => boolean;
}

/**
 * Names a group, so that the server can find its present alerts. Returns undefined if the list is narrowed in a way that
 * the server cannot repeat: by `@reaches`, by "My teams", or by the name of a paged person. An action then covers exactly
 * the rows of the group.
 */
export function scopeOfGroup(
  { rows, value }: Group,
  by: string,
  narrowing: Narrowing,
): Scope | undefined {
  const { filters, hidesSomeOf, search } = narrowing;
  const [{ alert }] = rows;
  // A pending alert has no owner yet, so its group says nothing about the alerts that fire.
  const canRepeat =
    rows[0].pending === null &&
    !hidesSomeOf(alert) &&
    filters.every(({ name }) => name !== '@reaches') &&
    searchedWords(search).every((word) => rows.every((row) => textOf(row).includes(word)));
  return canRepeat
    ? { group: { by, value, owner: ownerKey(alert), search }, where: filters }
    : undefined;
}

function keyOf(row: Row, value: string): string {
  return `${value}\0${ownerKey(row.alert)}`;
}

/** Returns the key of the first group that a row belongs to. */
export function groupKeyOf(row: Row, by: string): string {
  return keyOf(row, groupValuesOfRow(row, by)[0] ?? '');
}

/** Groups successive lists by one label and by owner. A group whose rows have not changed stays the same object. */
export class KeptGroups {
  readonly #by: string;
  #byKey = new Map<string, KeptGroup>();

  constructor(by: string) {
    this.#by = by;
  }

  /** Rows keep their order within a group, and groups are ordered by their first row. */
  of(rows: readonly Row[]): readonly Group[] {
    if (this.#byKey.size > GROUPS_MAX + 2 * rows.length) this.#byKey = new Map();
    const met: KeptGroup[] = [];
    for (const row of rows) {
      // A row remembers its groups, because looking them up for thousands of rows is slow.
      if (row.groups?.[0]?.grouping !== this.#byKey)
        row.groups = groupValuesOfRow(row, this.#by).map((value) =>
          this.#keptFor(keyOf(row, value), value),
        );
      for (const kept of row.groups) {
        if (kept.count === 0) met.push(kept);
        if (kept.group?.rows[kept.count] !== row)
          kept.changed ??= kept.group?.rows.slice(0, kept.count) ?? [];
        kept.changed?.push(row);
        kept.count++;
      }
    }
    return met.map(finished);
  }

  #keptFor(key: string, value: string): KeptGroup {
    let kept = this.#byKey.get(key);
    if (kept === undefined)
      this.#byKey.set(
        key,
        (kept = { grouping: this.#byKey, key, value, group: null, count: 0, changed: null }),
      );
    return kept;
  }
}

/** Returns the group with its rows in the new list, and resets `kept` for the next list. */
function finished(kept: KeptGroup): Group {
  const { changed, count, group, key, value } = kept;
  [kept.count, kept.changed] = [0, null];
  if (changed === null && group?.rows.length === count) return group;
  const rows = (changed ?? group?.rows.slice(0, count)) as [Row, ...Row[]];
  const since = rows.reduce((oldest, row) => Math.min(oldest, row.since), Infinity);
  return (kept.group = { key, value, rows, since });
}
