/**
 * Replaces the key of a heartbeat or an intake of the API with its hash, so that the log, snapshots and backups do not
 * have the key. Requests are matched by the hash alone.
 */

import { storedKeyOf } from '#base/lib/key-hash.ts';
import { jsonObject } from '#base/lib/text/json-values.ts';
import { scalarText } from '#base/schema/tree.ts';
import { KINDS, type DefinitionKind } from '#commands/config/definitions.ts';
import { treeOf } from './tree.ts';

/** Returns the JSON `text` of a definition with the hash in place of the key. A text without a key is unchanged. */
export function withHashedKey(kind: DefinitionKind, text: string): string {
  const item = KINDS[kind].secrets === 'key' ? jsonObject(text) : null;
  const key = scalarText(treeOf(item?.['key'] ?? null));
  if (key === '') return text;
  // If an annotation quotes the key, the key is stored anyway. The API then needs the key, to mask it in the annotation.
  if (JSON.stringify(item?.['annotations'] ?? null).includes(key)) return text;
  return JSON.stringify({ ...item, key: storedKeyOf(key) });
}
