/**
 * Tells which items of a node have come from an imported file, and have not been edited since.
 *
 * An import writes `FILE.applied` beside its definitions. That record has a hash of each item as the import wrote it.
 * `apply` adds, for each cluster, a hash of each item as the node stored it. A node's item with another hash was edited.
 *
 * The record protects edits on a node. Edits of the file itself are protected by `written.json`, in the import's folder.
 */

import { z } from 'zod';
import { jsonOf } from '#config/files/json.ts';
import { readJsonIfIntact, sha256, writeJsonFile } from '#tools/importer/source/files.ts';
import { keyOf, recordFileOf, type FileItem } from '../client/definition-file.ts';

const appliedSchema = z.object({
  /** The hash of the item as the import had written it, when the item was last applied or kept. */
  imported: z.string(),
  /** The hash of the node's item after that. It is {@link EDITED} or {@link SENDING} if there is no such hash. */
  onNode: z.string(),
});

/** The node has an edit that the user made in the file. */
const EDITED = 'edited';
/** A run was about to send the item, and did not finish. */
const SENDING = 'sending';

const recordSchema = z.object({
  imported: z.record(z.string(), z.string()),
  clusters: z.record(z.string(), z.record(z.string(), appliedSchema)),
});

type Stored = z.infer<typeof recordSchema>;

/**
 * - `send`: the item is applied as usual.
 * - `edited`: somebody has edited or removed the node's item, and the import has nothing new for it.
 * - `conflict`: somebody has edited or removed the node's item, and the import has changed it too.
 * - `samePerson`: the node already had this person, with the same e-mail address.
 * - `foreign`: the node has another item with this name.
 */
export type Standing = 'send' | 'edited' | 'conflict' | 'samePerson' | 'foreign';

/** Notes what an import has written into `file`. What was applied earlier stays in the record. */
export function recordImport(file: string, items: readonly FileItem[]): void {
  const imported = Object.fromEntries(items.map((item) => [keyOf(item), hashOf(item.definition)]));
  const { clusters = {} } = readRecord(file) ?? {};
  writeJsonFile(recordFileOf(file), { imported, clusters });
}

/** Returns null if the record of `file` is damaged. */
export function readRecord(file: string): Stored | null {
  return readJsonIfIntact(recordSchema, recordFileOf(file));
}

/** The part of a record that concerns one cluster. */
export class ApplyRecord {
  readonly #file: string;
  readonly #stored: Stored;
  readonly #clusterId: string;
  readonly #applied: Stored['clusters'][string];

  constructor(file: string, stored: Stored, clusterId: string) {
    this.#file = recordFileOf(file);
    this.#stored = stored;
    this.#clusterId = clusterId;
    this.#applied = { ...stored.clusters[clusterId] };
  }

  /** `onNode` is the node's definition with the item's name, or undefined if the node has none. */
  standingOf(item: FileItem, onNode: unknown): Standing {
    const imported = this.#stored.imported[keyOf(item)];
    const last = this.#applied[keyOf(item)];
    const hash = hashOf(item.definition);
    // An item that the user has edited in the file is what the user wants on the node.
    if (hash !== imported || hash === hashOf(onNode)) return 'send';
    if (last === undefined) {
      if (onNode === undefined) return 'send';
      return isSamePerson(item, onNode) ? 'samePerson' : 'foreign';
    }
    if (last.onNode === SENDING || last.onNode === hashOf(onNode)) return 'send';
    return last.imported === imported ? 'edited' : 'conflict';
  }

  /** The items, as `KIND/NAME`, that were applied to this cluster earlier, and that the latest import no longer has. */
  get formerKeys(): readonly string[] {
    return Object.keys(this.#applied).filter((key) => this.#stored.imported[key] === undefined);
  }

  /** Notes what the node has stored for an item that was sent. */
  sent(item: FileItem, onNode: unknown): void {
    const imported = this.#stored.imported[keyOf(item)] ?? '';
    const isEdited = imported !== hashOf(item.definition);
    this.#applied[keyOf(item)] = { imported, onNode: isEdited ? EDITED : hashOf(onNode) };
  }

  /** Notes that the user was told of a conflict, so that the next run keeps the node's item without an error. */
  told(item: FileItem): void {
    this.#applied[keyOf(item)] = { imported: hashOf(item.definition), onNode: EDITED };
  }

  /** Writes the record. If the process dies, the next run sends the `unfinished` items, whatever the node has. */
  save(unfinished: readonly FileItem[]): void {
    const sending = unfinished.map((item) => [keyOf(item), { imported: '', onNode: SENDING }]);
    const applied = { ...this.#applied, ...Object.fromEntries(sending) };
    const clusters = { ...this.#stored.clusters, [this.#clusterId]: applied };
    writeJsonFile(this.#file, { ...this.#stored, clusters });
  }
}

function hashOf(definition: unknown): string {
  return sha256(jsonOf(definition ?? null));
}

/** Returns whether the item and the node's definition with the item's name have the same e-mail address. */
export function isSamePerson(item: FileItem, onNode: unknown): boolean {
  const email = emailOf(item.definition);
  return email !== undefined && email === emailOf(onNode);
}

export function emailOf(definition: unknown): string | undefined {
  return z.object({ email: z.string() }).safeParse(definition).data?.email.toLowerCase();
}
