/**
 * Groups the rows of the list. The groups are kept from one list to the next, because a typed key or a changed alert leaves
 * most groups as they were.
 */

import { ownerKey } from '#base/lib/text/listed-alerts.ts';
import { valuesOf, type Group, type KeptGroup, type Row } from './rows.ts';

/**
 * Empty groups are kept too, because the next typed key may fill them again. All groups are forgotten when there are
 * about this many.
 */
const GROUPS_MAX = 20_000;

/** Returns the values of the groups that a row belongs to. Only `@receiver` can give several. */
function groupValuesOf(row: Row, by: string): readonly string[] {
  // The `alertname` of an intake would put all its unrelated problems behind one row.
  if (by === 'alertname') return [row.name];
  const values = valuesOf(row, by);
  return by === '@receiver' && values.length > 0 ? values : [values[0] ?? ''];
}

function keyOf(row: Row, value: string): string {
  return `${value}\0${ownerKey(row.alert)}`;
}

/** Returns the key of the first group that a row belongs to. */
export function groupKeyOf(row: Row, by: string): string {
  return keyOf(row, groupValuesOf(row, by)[0] ?? '');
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
        row.groups = groupValuesOf(row, this.#by).map((value) =>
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
