/**
 * Applies the edits between two versions of a configuration to a third version, as `git rebase` does for lines.
 *
 * Maps are merged key by key, and lists of maps item by item. Where both have changed the same value, the edit wins. An
 * edit of an item that the third version lacks has no effect there. The values may be parsed YAML or plain JSON.
 */

import { asObject } from '#base/schema/fields.ts';
import { isFields, type Fields } from '#base/schema/tree.ts';
import { keyOf, textOf } from './config-difference.ts';

/** Returns `onto` with the edits that lead from `base` to `edited`. Undefined stands for a value that is absent. */
export function rebased<Tree>(base: Tree, edited: Tree, onto: Tree): Tree {
  return merge(base, edited, onto) as Tree;
}

function merge(base: unknown, edited: unknown, onto: unknown): unknown {
  const baseText = textOf(base);
  if (baseText === textOf(edited)) return onto;
  if (baseText === textOf(onto)) return edited;
  const all = [base, edited, onto];
  if (all.every((each) => isFields(each) || isAbsent(each)) && !isAbsent(edited))
    return mergeMaps(...(all.map((each) => each ?? {}) as [Fields, Fields, Fields]));
  if (!all.every((each) => isListOfMaps(each) || isAbsent(each))) return edited;
  const items = mergeLists(...(all.map((each) => each ?? []) as [Items, Items, Items]));
  return items.length === 0 && isAbsent(edited) ? edited : items;
}

type Items = readonly Fields[];

const isAbsent = (value: unknown): boolean => value === undefined || value === null;
export const isListOfMaps = (value: unknown): value is Items =>
  Array.isArray(value) && value.every(isFields);

function mergeMaps(base: Fields, edited: Fields, onto: Fields): unknown {
  const keys = new Set([...Object.keys(onto), ...Object.keys(edited)]);
  const pairs = Array.from(keys, (key) => [key, merge(base[key], edited[key], onto[key])] as const);
  return asObject(pairs.filter(([, value]) => value !== undefined));
}

function mergeLists(base: Items, edited: Items, onto: Items): readonly unknown[] {
  // An id is the position of an item in `base`. The items that `base` lacks get higher ids.
  const editedIds = idsOf(edited, base);
  const ontoIds = idsOf(onto, base);
  const newIds = new Map<string, number>();
  const byId = (items: Items, ids: readonly (number | undefined)[]): Map<number, Fields> => {
    const counts = new Map<string, number>();
    const idOfNew = (item: Fields): number => {
      const key = keyOf(item) || textOf(item);
      const count = counts.set(key, (counts.get(key) ?? 0) + 1).get(key);
      return newIds.getOrInsert(`${count} ${key}`, base.length + newIds.size);
    };
    return new Map(items.map((item, i) => [ids[i] ?? idOfNew(item), item]));
  };
  const ofEdited = byId(edited, editedIds);
  const ofOnto = byId(onto, ontoIds);
  const kept = editedIds.filter((id) => id !== undefined);
  const isReordered = kept.some((id, i) => id < (kept[i - 1] ?? 0));
  const order = isReordered ? interleaved(ofEdited, ofOnto) : interleaved(ofOnto, ofEdited);
  return order.flatMap((id) => {
    const was = base[id];
    const is = ofEdited.get(id);
    const own = ofOnto.get(id);
    if (was === undefined) return [is ?? own];
    return is === undefined || own === undefined ? [] : [merge(was, is, own)];
  });
}

/** Returns the ids of `first` in their order. Each further id of `second` follows the id that precedes it in `second`. */
function interleaved(
  first: ReadonlyMap<number, unknown>,
  second: ReadonlyMap<number, unknown>,
): readonly number[] {
  const followers = new Map<number, number[]>();
  let last = -1;
  for (const id of second.keys()) {
    if (first.has(id)) last = id;
    else followers.getOrInsert(last, []).push(id);
  }
  return [-1, ...first.keys()].flatMap((id) => [id, ...(followers.get(id) ?? [])]).slice(1);
}

/** The ways to recognize an item after an edit, the surest first. An empty string matches nothing. */
const IDENTITIES: readonly ((item: Fields) => string)[] = [
  textOf,
  keyOf,
  // A renamed item, or a route with other matchers.
  ({ name: _name, matchers: _matchers, match: _match, match_re: _re, ...rest }) => textOf(rest),
  // Items without a name, such as routes and channels, are finally paired in their order.
  (item) => (item['name'] === undefined ? 'unnamed' : ''),
];

/** Returns for each item the position of the same item in `base`, or undefined if the item is new. */
export function idsOf(items: Items, base: Items): readonly (number | undefined)[] {
  const ids = items.map((): number | undefined => undefined);
  const free = new Set(base.keys());
  for (const identityOf of IDENTITIES) {
    const candidates = Map.groupBy(free, (id) => identityOf(base[id] as Fields));
    candidates.delete('');
    for (const [i, item] of items.entries()) {
      ids[i] ??= candidates.get(identityOf(item))?.shift();
      free.delete(ids[i] ?? -1);
    }
  }
  return ids;
}
