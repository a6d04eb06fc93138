/** Indexes the definitions that a sender selects with a secret key: heartbeats and intakes. */

interface Keyed {
  readonly name: string;
  /** Empty if the definition has no key. */
  readonly keyHash: string;
}

interface Index<Item> {
  readonly byName: ReadonlyMap<string, Item>;
  readonly byKeyHash: ReadonlyMap<string, Item>;
}

const NONE: Index<never> = {
  byName: new Map<string, never>(),
  byKeyHash: new Map<string, never>(),
};
const indexes = new WeakMap<readonly Keyed[], Index<Keyed>>();

/** Returns the index of a list of the configuration. The index is built once for each list. */
export function keyedIndexOf<Item extends Keyed>(all: readonly Item[] | undefined): Index<Item> {
  if (all === undefined) return NONE;
  const known = indexes.get(all);
  if (known !== undefined) return known as Index<Item>;
  const byName = new Map<string, Item>();
  const byKeyHash = new Map<string, Item>();
  for (const item of all) {
    byName.set(item.name, item);
    if (item.keyHash !== '') byKeyHash.set(item.keyHash, item);
  }
  indexes.set(all, { byName, byKeyHash });
  return { byName, byKeyHash };
}
