/**
 * Manipulates the lists of the applied configuration, such as its checks and receivers. Each list has the items of the
 * file first, followed by the items of the API.
 *
 * Lists and items that do not change keep their object identity, so that caches of their compiled forms stay valid.
 */

import type { ApplyConfig, Config } from '#commands/config/config.ts';
import {
  KINDS,
  type DefinitionChange,
  type DefinitionKind,
  type ListName,
} from '#commands/config/definitions.ts';
import { textHash } from '../store/text-hash.ts';
import type { AppliedConfig, Defined, MergedConfig } from '../tables/config.ts';

interface Named {
  readonly name: string;
  readonly isPerson?: boolean;
}

type Lists = Readonly<Record<ListName, readonly Named[]>>;

export const LIST_NAMES: readonly ListName[] = [
  ...new Set(Object.values(KINDS).flatMap(({ lists }) => lists)),
];
/** The lists that always have a count in `Defined.ofFile`. Another list here would change the hashes of released states. */
const FIRST_LISTS = [
  'checks',
  'expressionChecks',
  'heartbeats',
  'monitors',
  'receivers',
  'timeIntervals',
];
export const LATER_LISTS = LIST_NAMES.filter((list) => !FIRST_LISTS.includes(list));
/** The lists that are omitted from a configuration when they are empty. */
const OPTIONAL_LISTS: readonly ListName[] = ['expressionChecks', 'heartbeats', ...LATER_LISTS];

const NONE: readonly never[] = [];
const filesByCounts = new WeakMap<Defined['ofFile'], Config>();

export function itemsIn(config: Config, list: ListName): readonly Named[] {
  return config[list] ?? NONE;
}

/** Returns the items of a list that the API owns. */
export function definedIn(config: MergedConfig, list: ListName): readonly Named[] {
  const count = config.defined?.ofFile[list];
  return count === undefined ? NONE : itemsIn(config, list).slice(count);
}

/** Whether an item of one of the lists of `kind` is of that kind. Receivers and people share a list. */
export function isOfKind(kind: DefinitionKind, { isPerson = false }: Named): boolean {
  return isPerson === (kind === 'people');
}

/** Returns the items of a kind that the API owns. */
export function definedOfKind(config: MergedConfig, kind: DefinitionKind): readonly Named[] {
  return KINDS[kind].lists
    .flatMap((list) => definedIn(config, list))
    .filter((item) => isOfKind(kind, item));
}

/** Returns the kind and the name of each receiver and person that the API owns. */
export function definedRecipients(
  config: MergedConfig,
): readonly Pick<DefinitionChange, 'kind' | 'name'>[] {
  return definedIn(config, 'receivers').map(({ isPerson, name }) => ({
    kind: isPerson === true ? 'people' : 'receivers',
    name,
  }));
}

/** Returns the number of items in each list of a configuration file. `merged` also has the items of the API. */
export function countsOf(file: Config, merged: Config = file): Defined['ofFile'] {
  const pairs = LIST_NAMES.filter(
    (list) =>
      !LATER_LISTS.includes(list) || itemsIn(merged, list).length > itemsIn(file, list).length,
  ).map((list) => [list, itemsIn(file, list).length]);
  const counts = Object.fromEntries(pairs) as Defined['ofFile'];
  filesByCounts.set(counts, file);
  return counts;
}

export function withLists(config: Config, lists: Partial<Lists>): Config {
  const pairs = Object.entries<unknown>({ ...config, ...lists }).filter(
    ([key, value]) => !OPTIONAL_LISTS.includes(key as ListName) || (value as unknown[]).length > 0,
  );
  return Object.fromEntries(pairs) as Config;
}

/** Returns the configuration of the file alone, without the definitions of the API. */
export function fileConfigOf(config: MergedConfig): Config {
  const { defined, yieldsToChats, ...rest } = config;
  if (defined === undefined) return yieldsToChats ? rest : config;
  const known = filesByCounts.get(defined.ofFile);
  if (known?.route === config.route && known.inhibitRules === config.inhibitRules) return known;
  const pairs = LIST_NAMES.map((list) => [
    list,
    itemsIn(config, list).slice(0, defined.ofFile[list]),
  ]);
  const file = withLists(rest, Object.fromEntries(pairs) as Lists);
  filesByCounts.set(defined.ofFile, file);
  return file;
}

/** Returns the command that would apply the current configuration file again. */
export function fileCommandOf({ command }: Pick<AppliedConfig, 'command'>): ApplyConfig {
  return { kind: 'config', ...command, config: fileConfigOf(command.config) };
}

const itemsByList = new WeakMap<readonly Named[], ReadonlyMap<string, Named>>();

export function itemNamed(config: Config, list: ListName, name: string): Named | undefined {
  const items = itemsIn(config, list);
  const byName = itemsByList.get(items) ?? new Map(items.map((each) => [each.name, each]));
  itemsByList.set(items, byName);
  return byName.get(name);
}

/** Whether the configuration has an item of this kind and name. */
export function hasItem(config: Config, kind: DefinitionKind, name: string): boolean {
  return KINDS[kind].lists.some((list) => {
    const item = itemNamed(config, list, name);
    return item !== undefined && isOfKind(kind, item);
  });
}

/** Whether the file has a definition of this kind and name. Receivers and people count as one kind. */
export function isInFile(file: Config, kind: DefinitionKind, name: string): boolean {
  return KINDS[kind].lists.some((list) => itemNamed(file, list, name) !== undefined);
}

/**
 * Applies `changes`, and returns only the lists that they alter. A changed item keeps its position, and a new item is
 * appended.
 */
export function changedLists(config: Config, changes: readonly DefinitionChange[]): Partial<Lists> {
  const lists: Partial<Record<ListName, readonly Named[]>> = {};
  for (const list of LIST_NAMES) {
    const wanted = new Map<string, Named | undefined>();
    for (const { definition, kind, name } of changes) {
      if (KINDS[kind].lists.includes(list)) wanted.set(name, definition?.model[list]);
    }
    if (wanted.size === 0) continue;
    const before = itemsIn(config, list);
    const after = changedList(before, wanted);
    if (after !== before) lists[list] = after;
  }
  return lists;
}

/**
 * Caches the hashes of the names in each list. Searching an array of small integers is much faster than comparing the
 * names of thousands of objects.
 */
const hashesByList = new WeakMap<readonly Named[], readonly number[]>();

function hashOfName({ name }: Named): number {
  return textHash(name) >> 2;
}

function withItem(list: readonly Named[], name: string, item: Named | undefined): readonly Named[] {
  const hashes = hashesByList.get(list) ?? list.map(hashOfName);
  hashesByList.set(list, hashes);
  const hash = hashOfName({ name });
  let position = hashes.indexOf(hash);
  while (position >= 0 && list[position]?.name !== name)
    position = hashes.indexOf(hash, position + 1);
  if (position < 0) position = list.length;
  if (list[position] === item) return list;
  const items = item === undefined ? [] : [item];
  const after = list.toSpliced(position, 1, ...items);
  hashesByList.set(after, hashes.toSpliced(position, 1, ...items.map(hashOfName)));
  return after;
}

/**
 * Returns the list with the `wanted` items replaced or added; a name that maps to undefined is deleted. Returns the
 * same list if nothing changes.
 */
function changedList(
  before: readonly Named[],
  wanted: Map<string, Named | undefined>,
): readonly Named[] {
  const [first] = wanted;
  if (wanted.size === 1 && first !== undefined) return withItem(before, ...first);
  const after: Named[] = [];
  let isSame = true;
  for (const item of before) {
    if (!wanted.has(item.name)) {
      after.push(item);
      continue;
    }
    const next = wanted.get(item.name);
    wanted.delete(item.name);
    isSame &&= next === item;
    if (next !== undefined) after.push(next);
  }
  for (const item of wanted.values()) if (item !== undefined) after.push(item);
  return isSame && after.length === before.length ? before : after;
}
