/**
 * Computes the differences between two configuration files, as edits that can be applied one by one.
 *
 * Applying all edits turns the first file into the second file, except for the order of named items. List items are
 * paired by their `name`. Routes are paired by position, or by their matchers if the number of routes has changed.
 */

import { asObject } from '#base/schema/fields.ts';
import { isFields, Scalar, type Fields, type Value } from '#base/schema/tree.ts';
import { parseYaml } from './files/yaml.ts';

/** Identifies a list item by its key. `at` is the index at which the item is inserted if it is new. */
interface Item {
  readonly key: string;
  readonly at: number;
}

/** One segment of a path: a key of a map, an index of a list, or a list item that is identified by its key. */
type Step = string | number | Item;

export interface Difference {
  /** The path as users see it, such as `checks.HighCpu.for`. */
  readonly name: string;
  readonly path: readonly Step[];
  /** The value in the first file, and in the second file. Undefined if that file does not have it. */
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

/** Parses the text of a configuration that is known to be valid. */
export function sectionsOf(source: string): Fields {
  const { root } = parseYaml(source, { ignoresLater: () => true });
  return isFields(root) ? root : {};
}

export function differencesBetween(before: Fields, after: Fields): readonly Difference[] {
  return compareFields(before, after, { name: '', path: [] });
}

interface TreeLocation {
  readonly name: string;
  readonly path: readonly Step[];
}

function compareFields(before: Fields, after: Fields, place: TreeLocation): readonly Difference[] {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...keys].flatMap((key) => {
    return compareValues(before[key], after[key], within(place, key, key));
  });
}

function within({ name, path }: TreeLocation, step: Step, shown: string): TreeLocation {
  return { name: name === '' ? shown : `${name}.${shown}`, path: [...path, step] };
}

function compareValues(
  before: Value | undefined,
  after: Value | undefined,
  place: TreeLocation,
): readonly Difference[] {
  if (textOf(before) === textOf(after)) return [];
  if (isFields(before) && isFields(after)) return compareFields(before, after, place);
  if (isList(before) && isList(after)) {
    const parts = compareLists(before, after, place);
    if (parts !== null) return parts;
  }
  return [{ ...place, before, after }];
}

function isList(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value);
}

/**
 * Compares two lists item by item. Returns null if their items cannot be paired; the lists must then be treated as
 * single values.
 */
function compareLists(
  before: readonly Value[],
  after: readonly Value[],
  place: TreeLocation,
): readonly Difference[] | null {
  if (![...before, ...after].every(isFields)) return null;
  const isAligned =
    before.length === after.length && before.every((item, i) => nameOf(item) === nameOf(after[i]));
  if (isAligned) {
    return before.flatMap((item, i) => {
      return compareValues(item, after[i], within(place, i, nameOf(item) ?? String(i)));
    });
  }
  const old = byKey(before);
  const current = byKey(after);
  if (old === null || current === null) return null;
  return [...new Set([...old.keys(), ...current.keys()])].flatMap((key) => {
    const was = old.get(key);
    const is = current.get(key);
    const at = is === undefined ? 0 : after.indexOf(is);
    return compareValues(was, is, within(place, { key, at }, key));
  });
}

/** Indexes items by their key. Returns null if two items have the same key. */
function byKey(items: readonly Value[]): ReadonlyMap<string, Value> | null {
  const all = new Map(items.map((item) => [keyOf(item), item]));
  return all.size === items.length ? all : null;
}

const MATCHERS = ['match', 'match_re', 'matchers'] as const;

/** Returns the key that identifies a list item: its name, or the matchers of a route, which has no name. */
export function keyOf(item: Value): string {
  const name = nameOf(item);
  if (name !== null || !isFields(item)) return name ?? textOf(item);
  return MATCHERS.flatMap((key) => (item[key] === undefined ? [] : [textsIn(item[key])])).join(' ');
}

function textsIn(value: Value): string {
  if (value === null) return '';
  if (value instanceof Scalar) return value.text;
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return value.map(textsIn).join(', ');
  return Object.entries(value)
    .map(([key, item]) => `${key}=${textsIn(item)}`)
    .join(', ');
}

export function nameOf(item: Value | undefined): string | null {
  const name: unknown = isFields(item) ? item['name'] : undefined;
  if (typeof name === 'string') return name;
  return name instanceof Scalar ? name.text : null;
}

/** Returns a string for comparing values. Quotation marks and the order of keys make no difference. */
export function textOf(value: unknown): string {
  if (value === undefined) return '';
  if (value instanceof Scalar) return JSON.stringify(value.text);
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
  if (!isFields(value)) return JSON.stringify(value);
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${textOf(value[key])}`).join()}}`;
}

/** Returns `before` with the given differences applied. */
export function withDifferences(before: Fields, differences: readonly Difference[]): Fields {
  return differences.reduce<Value>(
    (value, { after, path }) => replaceAt(value, path, after),
    before,
  ) as Fields;
}

function replaceAt(value: Value, path: readonly Step[], to: Value | undefined): Value {
  const [step, ...rest] = path;
  if (step === undefined) return to ?? null;
  const isGone = rest.length === 0 && to === undefined;
  if (typeof step === 'string') {
    const fields = isFields(value) ? value : {};
    const entries = Object.entries(fields).filter(([key]) => key !== step);
    if (isGone) return asObject(entries);
    return asObject([...entries, [step, replaceAt(fields[step] ?? null, rest, to)]]);
  }
  const items = isList(value) ? value : [];
  const place =
    typeof step === 'number' ? step : items.findIndex((item) => keyOf(item) === step.key);
  if (isGone) return items.filter((_, i) => i !== place);
  const item = replaceAt(items[place] ?? null, rest, to);
  if (typeof step !== 'number' && place < 0) return items.toSpliced(step.at, 0, item);
  return items.with(place, item);
}
