/**
 * The differences of two configuration files, as edits that can be applied one by one.
 *
 * Promise: pure. All edits together turn the first file into the second one, except for the order
 * of named items. Items of lists are the same by their `name`, routes by their position or, where one
 * was added, by their matchers.
 */

import { asObject } from '../schema/fields.ts';
import { isFields, Scalar, type Fields, type Value } from '../schema/tree.ts';

/** An item of a list: the key that identifies it, and its position when it is new. */
interface Item {
  readonly key: string;
  readonly at: number;
}

/** A key of a map, the position of an item in a list, or an item by its key. */
type Step = string | number | Item;

export interface Difference {
  /** `checks.HighCpu.for`: the path as shown to users. */
  readonly name: string;
  readonly path: readonly Step[];
  /** Undefined when it does not exist. */
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

export function differencesBetween(before: Fields, after: Fields): readonly Difference[] {
  return ofFields(before, after, { name: '', path: [] });
}

interface TreeLocation {
  readonly name: string;
  readonly path: readonly Step[];
}

function ofFields(before: Fields, after: Fields, place: TreeLocation): readonly Difference[] {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...keys].flatMap((key) => {
    return ofValues(before[key], after[key], within(place, key, key));
  });
}

function within({ name, path }: TreeLocation, step: Step, shown: string): TreeLocation {
  return { name: name === '' ? shown : `${name}.${shown}`, path: [...path, step] };
}

function ofValues(
  before: Value | undefined,
  after: Value | undefined,
  place: TreeLocation,
): readonly Difference[] {
  if (textOf(before) === textOf(after)) return [];
  if (isFields(before) && isFields(after)) return ofFields(before, after, place);
  if (isList(before) && isList(after)) {
    const parts = ofLists(before, after, place);
    if (parts !== null) return parts;
  }
  return [{ ...place, before, after }];
}

function isList(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value);
}

/**
 * Compares two lists item by item when their items can be matched; null when the list must be
 * treated as one value.
 */
function ofLists(
  before: readonly Value[],
  after: readonly Value[],
  place: TreeLocation,
): readonly Difference[] | null {
  if (![...before, ...after].every(isFields)) return null;
  const isAligned =
    before.length === after.length && before.every((item, i) => nameOf(item) === nameOf(after[i]));
  if (isAligned) {
    return before.flatMap((item, i) => {
      return ofValues(item, after[i], within(place, i, nameOf(item) ?? String(i)));
    });
  }
  const [old, current] = [byKey(before), byKey(after)];
  if (old === null || current === null) return null;
  return [...new Set([...old.keys(), ...current.keys()])].flatMap((key) => {
    const [was, is] = [old.get(key), current.get(key)];
    const at = is === undefined ? 0 : after.indexOf(is);
    return ofValues(was, is, within(place, { key, at }, key));
  });
}

/** Null where two items have the same key. */
function byKey(items: readonly Value[]): ReadonlyMap<string, Value> | null {
  const all = new Map(items.map((item) => [keyOf(item), item]));
  return all.size === items.length ? all : null;
}

const MATCHERS = ['match', 'match_re', 'matchers'] as const;

/** The name of an item; routes have no name and are identified by their matchers. */
function keyOf(item: Value): string {
  const name = nameOf(item);
  if (name !== null || !isFields(item)) return name ?? textOf(item);
  return MATCHERS.flatMap((key) => (item[key] === undefined ? [] : [textsIn(item[key])])).join(' ');
}

function textsIn(value: Value): string {
  if (value === null) return '';
  if (value instanceof Scalar) return value.text;
  if (isList(value)) return value.map(textsIn).join(', ');
  return Object.entries(value)
    .map(([key, item]) => `${key}=${textsIn(item)}`)
    .join(', ');
}

function nameOf(item: Value | undefined): string | null {
  const name = isFields(item) ? item['name'] : undefined;
  return name instanceof Scalar ? name.text : null;
}

/** Equal values have equal texts. */
function textOf(value: Value | undefined): string {
  if (value === undefined) return '';
  return JSON.stringify(value);
}

/** The first file with some of the differences. */
export function withDifferences(before: Fields, differences: readonly Difference[]): Fields {
  return differences.reduce<Value>(
    (value, { after, path }) => replaced(value, path, after),
    before,
  ) as Fields;
}

function replaced(value: Value, path: readonly Step[], to: Value | undefined): Value {
  const [step, ...rest] = path;
  if (step === undefined) return to ?? null;
  const isGone = rest.length === 0 && to === undefined;
  if (typeof step === 'string') {
    const fields = isFields(value) ? value : {};
    const entries = Object.entries(fields).filter(([key]) => key !== step);
    if (isGone) return asObject(entries);
    return asObject([...entries, [step, replaced(fields[step] ?? null, rest, to)]]);
  }
  const items = isList(value) ? value : [];
  const place =
    typeof step === 'number' ? step : items.findIndex((item) => keyOf(item) === step.key);
  if (isGone) return items.filter((_, i) => i !== place);
  const item = replaced(items[place] ?? null, rest, to);
  if (typeof step !== 'number' && place < 0) return items.toSpliced(step.at, 0, item);
  return items.with(place, item);
}
