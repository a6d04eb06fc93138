/** A what-if cannot read the key of an intake or heartbeat from a `key_file` or a variable, so it takes the recorded key. */

import { isFields, scalarText } from '#base/schema/tree.ts';
import type { ApplyConfig, Config } from '#commands/config/config.ts';
import { sectionsOf } from '#config/config-difference.ts';
import { KEYED_KINDS, type KeyedKind } from '#config/sections/keys.ts';
import { itemsOf } from '#config/sharding/written.ts';

type File = Pick<ApplyConfig, 'config' | 'source'>;

/**
 * Returns the configuration of `read`. Each item whose key was not read gets the key of the item of `recorded` that has
 * the same name, or else the same variable or `key_file`. Without that key, B would take a renamed item for a removed item.
 */
export function withRecordedKeys(read: File, recorded: File): Config {
  const lists = KEYED_KINDS.flatMap((kind) => {
    const [items, former = []] = [read.config[kind], recorded.config[kind]];
    if (items === undefined) return [];
    const byName = new Map(former.map(({ keyHash, name }) => [name, keyHash]));
    // Parsing is slow, and only an item with a new name needs the result.
    let written: readonly (readonly string[])[] | undefined;
    const hashOfSameKey = (position: number): string => {
      written ??= [read, recorded].map((file) => writtenKeysOf(file, kind));
      const [own = [], ofRecord = []] = written;
      return former[ofRecord.indexOf(own[position] ?? '')]?.keyHash ?? '';
    };
    const withKeys = items.map((item, i) => ({
      ...item,
      keyHash: item.keyHash || (byName.get(item.name) ?? hashOfSameKey(i)),
    }));
    return [[kind, withKeys] as const];
  });
  return { ...read.config, ...Object.fromEntries(lists) };
}

/** Returns for each item how the file gives its key. */
function writtenKeysOf({ source }: File, kind: KeyedKind): readonly string[] {
  return itemsOf(sectionsOf(source)[kind])
    .filter(isFields)
    .map((item) => JSON.stringify([scalarText(item['key']), scalarText(item['key_file'])]));
}
