/**
 * Tells a renamed person, intake or heartbeat from a new item that replaces it. Often only a secret differs, and a plan
 * compares no secret with the secrets in force. A wrongly assumed rename would hide a loss, because the new item would
 * take over the overrides, events or pings of the old item. So a rename needs evidence that the client already has.
 */

import { isFields, type Fields } from '#base/schema/tree.ts';
import { nameOf } from '#config/config-difference.ts';
import { idsOf } from '#config/rebase.ts';

const KINDS = ['people', 'intakes', 'heartbeats'] as const;

export interface Rename {
  readonly kind: (typeof KINDS)[number];
  readonly from: string;
  readonly to: string;
  /** The item with its new name. */
  readonly item: Fields;
}

/** Returns the items that differ only in their names. */
export function renamesBetween(before: Fields, after: Fields): readonly Rename[] {
  return KINDS.flatMap((kind) => {
    const [former, items] = [itemsOf(before, kind), itemsOf(after, kind)];
    const ids = idsOf(items, former);
    return items.flatMap((item, i) => {
      const [from, to] = [nameOf(former[ids[i] ?? -1]), nameOf(item)];
      return from === null || to === null || from === to ? [] : { kind, from, to, item };
    });
  });
}

/** Returns `inForce` with these `renames`, and without the other people, intakes and heartbeats that `own` lacks. */
export function withKeptItems(inForce: Fields, own: Fields, renames: readonly Rename[]): Fields {
  const lists = KINDS.map((kind) => {
    const ownByName = new Map(itemsOf(own, kind).map((item) => [nameOf(item), item]));
    const newNames = new Map<string | null, string>(
      renames.filter((each) => each.kind === kind).map(({ from, to }) => [from, to]),
    );
    const kept = itemsOf(inForce, kind).flatMap((item) => {
      const name = ownByName.get(newNames.get(nameOf(item)) ?? nameOf(item))?.['name'];
      return name === undefined ? [] : { ...item, name };
    });
    return [kind, kept] as const;
  });
  return { ...inForce, ...Object.fromEntries(lists) };
}

/** Returns only the sections in which {@link renamesBetween} looks. */
export function renamableSections(sections: Fields): Fields {
  return Object.fromEntries(KINDS.map((kind) => [kind, itemsOf(sections, kind)]));
}

function itemsOf(sections: Fields, kind: Rename['kind']): readonly Fields[] {
  const list = sections[kind];
  return Array.isArray(list) ? list.filter(isFields) : [];
}
