/**
 * Reads the `key_file` of heartbeats. These files are read together with the configuration, so that every member
 * accepts the same keys.
 */

import { dirname } from 'node:path';
import type { Config } from '../../../commands/config/config.ts';
import { readSecretFile, UnusableSetting } from '../../lib/secret-files.ts';
import { isFields, Scalar } from '../../schema/tree.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';
import { Keys } from '../sections/heartbeats.ts';
import { resolvePath } from './file-glob.ts';
import type { NamedFile } from './named-files.ts';

export interface KeyFile extends NamedFile {
  /** The index of the heartbeat that names the file. */
  readonly heartbeat: number;
}

export function readKeyFiles(reader: Reader): readonly KeyFile[] {
  return reader.items(reader.sections['heartbeats'], ['heartbeats']).flatMap(([item, at], i) => {
    const given = isFields(item) ? item['key_file'] : null;
    if (!(given instanceof Scalar)) return [];
    const path = [...at, 'key_file'];
    return [{ name: given.text, heartbeat: i, path: pathText(path), ...reader.positionOf(path) }];
  });
}

/**
 * Returns the configuration with the hashes of the keys in `keyFiles`. If a file has a problem, its heartbeat gets no
 * key.
 */
export async function withKeyFiles(
  config: Config,
  keyFiles: readonly KeyFile[],
  file: string,
): Promise<{ readonly config: Config; readonly problems: readonly Problem[] }> {
  if (keyFiles.length === 0) return { config, problems: [] };
  const heartbeats = [...(config.heartbeats ?? [])];
  const keys = new Keys(heartbeats);
  const problems: Problem[] = [];
  for (const { heartbeat: position, name, ...place } of keyFiles) {
    const heartbeat = heartbeats[position];
    if (heartbeat === undefined) continue;
    try {
      const key = await readSecretFile('key_file', resolvePath(name, dirname(file)));
      const hash = keys.add(heartbeat.name, key);
      if (hash.ok) heartbeats[position] = { ...heartbeat, keyHash: hash.value };
      else problems.push({ file, ...place, message: hash.message, hint: hash.hint });
    } catch (error) {
      if (!(error instanceof UnusableSetting)) throw error;
      const hint = 'the path is relative to the directory of the configuration file';
      problems.push({ file, ...place, message: error.message.replace('key_file: ', ''), hint });
    }
  }
  return { config: { ...config, heartbeats }, problems };
}
