/**
 * Describes how one JSON value became another. The journal stores the configuration as such patches, because the whole
 * configuration for each changed definition would cost the square of their number.
 */

import { isObject } from '#base/lib/text/json-values.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

export type Patch =
  | { readonly value: unknown }
  /** The changed fields of an object. A null patch removes its field. */
  | { readonly fields: readonly (readonly [name: string, patch: Patch | null])[] }
  /** Replaces `removed` items of a list, from the position `start` on. */
  | { readonly start: number; readonly removed: number; readonly added: readonly unknown[] };

/** Returns the patch that turns `before` into `after`, or null if they are equal. */
export function* patchBetween(before: unknown, after: unknown): Interruptible<Patch | null> {
  if (before === after) return null;
  if (Array.isArray(before) && Array.isArray(after)) return yield* listPatch(before, after);
  if (!isObject(before) || !isObject(after)) return { value: after };
  const fields: [string, Patch | null][] = [];
  for (const name of Object.keys({ ...before, ...after }).sort()) {
    const patch = yield* patchBetween(before[name], after[name]);
    if (patch !== null) fields.push([name, after[name] === undefined ? null : patch]);
  }
  return fields.length === 0 ? null : { fields };
}

function* listPatch(
  before: readonly unknown[],
  after: readonly unknown[],
): Interruptible<Patch | null> {
  const shortest = Math.min(before.length, after.length);
  let start = 0;
  let sameAtEnd = 0;
  for (; start < shortest && isSameData(before[start], after[start]); start++) yield;
  while (
    start + sameAtEnd < shortest &&
    isSameData(before.at(-1 - sameAtEnd), after.at(-1 - sameAtEnd))
  ) {
    sameAtEnd++;
    yield;
  }
  const removed = before.length - start - sameAtEnd;
  const added = after.slice(start, after.length - sameAtEnd);
  return removed + added.length === 0 ? null : { start, removed, added };
}

/** Returns `value` with a patch applied. The result shares all unchanged parts with `value`. */
export function patched(value: unknown, patch: Patch): unknown {
  if ('value' in patch) return patch.value;
  if ('start' in patch) {
    const list = value as readonly unknown[];
    return list.slice(0, patch.start).concat(patch.added, list.slice(patch.start + patch.removed));
  }
  const fields = new Map<string, unknown>(Object.entries(value as object));
  for (const [name, inner] of patch.fields) {
    if (inner === null) fields.delete(name);
    else fields.set(name, patched(fields.get(name), inner));
  }
  return Object.fromEntries(fields);
}
