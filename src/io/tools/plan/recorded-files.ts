/** A what-if reads a configuration from its text alone, so it takes the templates, rules and keys from the record. */

import { scalarText } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { sectionsOf } from '#config/config-difference.ts';
import { withRuleGroupsOf } from '#config/rule-files/rule-files.ts';
import { KEYED_KINDS, type KeyedKind } from '#config/sections/keys.ts';
import { mapsIn } from './renames.ts';

/** Adds to a configuration that was read from its text alone what `recorded` has read from other files. */
export function withFilesOf(read: Omit<ApplyConfig, 'kind'>, recorded: ApplyConfig): ApplyConfig {
  const { templates } = recorded;
  const config = withRuleGroupsOf(read.config, recorded.config);
  return withKeysOf({ kind: 'config', ...read, config, ...(templates && { templates }) }, recorded);
}

/**
 * Gives each intake and heartbeat whose key was not read the key of the item of `recorded` that has the same name, or else
 * the same variable or `key_file`. Without that key, B would take a renamed item for a removed item.
 */
export function withKeysOf(read: ApplyConfig, recorded: ApplyConfig): ApplyConfig {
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
  return { ...read, config: { ...read.config, ...Object.fromEntries(lists) } };
}

/** Returns for each item how the file gives its key. */
function writtenKeysOf({ source }: ApplyConfig, kind: KeyedKind): readonly string[] {
  return mapsIn(sectionsOf(source), kind).map((item) =>
    JSON.stringify([scalarText(item['key']), scalarText(item['key_file'])]),
  );
}
