/**
 * Tells a renamed person, intake or heartbeat from a new item that replaces it. Often only a secret differs, and a plan
 * compares no secret with the secrets in force. A wrongly assumed rename would hide a loss, because the new item would
 * take over the overrides, events or pings of the old item. So a rename needs evidence that the client already has.
 */

import { isFields, type Fields } from '#base/schema/tree.ts';
import { nameOf } from '#config/config-difference.ts';
import { idsOf } from '#config/rebase.ts';
import { itemsOf } from '#config/sharding/written.ts';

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
    const former = mapsIn(before, kind);
    const items = mapsIn(after, kind);
    const ids = idsOf(items, former);
    return items.flatMap((item, i) => {
      const from = nameOf(former[ids[i] ?? -1]);
      const to = nameOf(item);
      return from === null || to === null || from === to ? [] : { kind, from, to, item };
    });
  });
}

/** Applies `renames` to the items of `inForce`, and then drops each person, intake and heartbeat that `own` lacks. */
export function withKeptItems(inForce: Fields, own: Fields, renames: readonly Rename[]): Fields {
  const lists = KINDS.map((kind) => {
    const ownByName = new Map(mapsIn(own, kind).map((item) => [nameOf(item), item]));
    const newNames = new Map<string | null, string>(
      renames.filter((each) => each.kind === kind).map(({ from, to }) => [from, to]),
    );
    const kept = mapsIn(inForce, kind).flatMap((item) => {
      const name = ownByName.get(newNames.get(nameOf(item)) ?? nameOf(item))?.['name'];
      return name === undefined ? [] : { ...item, name };
    });
    return [kind, kept] as const;
  });
  return { ...inForce, ...Object.fromEntries(lists) };
}

export function mapsIn(sections: Fields, kind: Rename['kind']): readonly Fields[] {
  return itemsOf(sections[kind]).filter(isFields);
}
