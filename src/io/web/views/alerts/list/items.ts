/** Turns the rows of alerts into the items of the table: alerts, and the groups that stand for several alerts. */

import { IDLE_RANK, type Ranking } from './needs.ts';
import type { Group, Row } from './rows.ts';

export type Item = {
  /** Whether another item has the same name or label value, so that only its owner tells this item apart. */
  readonly isSplit?: boolean;
} & (
  | {
      readonly kind: 'alert';
      readonly key: string;
      readonly row: Row;
      /** Whether the row is shown below the row of its group. */
      readonly isMember: boolean;
    }
  | (Group & { readonly kind: 'group'; readonly isOpen: boolean })
);

/** In a flat list, an item is created only when it is accessed, because there may be thousands of alerts. */
export interface Items {
  readonly count: number;
  readonly at: (index: number) => Item | undefined;
  /** Returns the index of the alert with this fingerprint, or -1. */
  readonly indexOf: (fingerprint: string) => number;
  /** Returns the index of the item with this key, or -1. */
  readonly indexOfKey: (key: string) => number;
}

export function rowsOf(item: Item | undefined): readonly Row[] {
  return item === undefined ? [] : item.kind === 'alert' ? [item.row] : item.rows;
}

export function flatItems(rows: readonly Row[]): Items {
  const indexOf = (fingerprint: string): number =>
    rows.findIndex(({ alert }) => alert.fingerprint === fingerprint);
  return {
    count: rows.length,
    at: (index) => rows[index] && alertItem(rows[index], '', false),
    indexOf,
    indexOfKey: indexOf,
  };
}

/**
 * Sorts the groups of sorted rows. Where the order depends on time, a group is as old as its oldest alert, so it keeps
 * its place when a further alert joins it.
 */
export function sortedGroups(
  groups: readonly Group[],
  sort: string,
  rankOf: Ranking,
): readonly Group[] {
  const sign = sort.startsWith('-') ? -1 : 1;
  if (sort.replace(/^-/, '') === 'since')
    return groups.toSorted((a, b) => sign * (b.since - a.since));
  if (sort !== 'urgency') return groups;
  return groups
    .map((group) => ({ group, rank: rankOf(group.rows[0]) }))
    .sort((a, b) => a.rank - b.rank || (a.rank < IDLE_RANK ? b.group.since - a.group.since : 0))
    .map(({ group }) => group);
}

/** A group of one alert is shown as that alert. `isOpen` is asked with the key of each other group. */
export function groupedItems(groups: readonly Group[], isOpen: (key: string) => boolean): Items {
  const items: Item[] = [];
  const owners = new Map<string, number>();
  for (const { value } of groups) owners.set(value, (owners.get(value) ?? 0) + 1);
  for (const group of groups) {
    const { key, rows, value } = group;
    const isSplit = owners.get(value) !== 1;
    if (rows.length === 1) {
      items.push({ ...alertItem(rows[0], `${value}\0`, false), isSplit });
      continue;
    }
    items.push({ ...group, kind: 'group', isOpen: isOpen(key), isSplit });
    if (isOpen(key)) for (const row of rows) items.push(alertItem(row, `${value}\0`, true));
  }
  return {
    count: items.length,
    at: (index) => items[index],
    indexOfKey: (key) => items.findIndex((item) => item.key === key),
    indexOf: (fingerprint) =>
      items.findIndex(
        (item) => item.kind === 'alert' && item.row.alert.fingerprint === fingerprint,
      ),
  };
}

function alertItem(row: Row, keyPrefix: string, isMember: boolean): Item {
  return { kind: 'alert', key: keyPrefix + row.alert.fingerprint, row, isMember };
}
