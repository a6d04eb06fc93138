/**
 * Reads the `key_file` of heartbeats and intakes. These files are read together with the configuration, so that every
 * member accepts the same keys.
 */

import { dirname } from 'node:path';
import { readSecretFile, UnusableSetting } from '#base/lib/secret-files.ts';
import { isFields, Scalar } from '#base/schema/tree.ts';
import type { Config } from '#commands/config/config.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';
import { KEYED_KINDS, Keys, type KeyedKind } from '../sections/keys.ts';
import { resolvePath } from './file-glob.ts';
import type { NamedFile } from './named-files.ts';

export interface KeyFile extends NamedFile {
  readonly kind: KeyedKind;
  /** The index of the heartbeat or intake that names the file. */
  readonly position: number;
}

export function readKeyFiles(reader: Reader): readonly KeyFile[] {
  return KEYED_KINDS.flatMap((kind) =>
    reader.items(reader.sections[kind], [kind]).flatMap(([item, at], position) => {
      const given = isFields(item) ? item['key_file'] : null;
      if (!(given instanceof Scalar)) return [];
      const path = [...at, 'key_file'];
      const place = { path: pathText(path), ...reader.positionOf(path) };
      return [{ name: given.text, kind, position, ...place }];
    }),
  );
}

/**
 * Returns the configuration with the hashes of the keys in `keyFiles`. If a file has a problem, its heartbeat or intake
 * gets no key.
 */
export async function withKeyFiles(
  config: Config,
  keyFiles: readonly KeyFile[],
  file: string,
): Promise<{ readonly config: Config; readonly problems: readonly Problem[] }> {
  const problems: Problem[] = [];
  let keyed = config;
  for (const section of new Set(keyFiles.map(({ kind }) => kind))) {
    const items = [...(config[section] ?? [])];
    const keys = new Keys(section, items);
    for (const { kind, name, position, ...place } of keyFiles) {
      const item = items[position];
      if (kind !== section || item === undefined) continue;
      try {
        const key = await readSecretFile('key_file', resolvePath(name, dirname(file)));
        const hash = keys.add(item.name, key);
        if (hash.ok) items[position] = { ...item, keyHash: hash.value };
        else problems.push({ file, ...place, message: hash.message, hint: hash.hint });
      } catch (error) {
        if (!(error instanceof UnusableSetting)) throw error;
        const hint = 'the path is relative to the directory of the configuration file';
        problems.push({ file, ...place, message: error.message.replace('key_file: ', ''), hint });
      }
    }
    keyed = { ...keyed, [section]: items };
  }
  return { config: keyed, problems };
}
