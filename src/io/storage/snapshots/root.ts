/**
 * Computes the root hash of a state. A cache makes that fast: a page that is the same object as last time is not
 * encoded or hashed again.
 *
 * Equal states have equal roots on every node and in every replay, whether they were folded from the first entry or
 * loaded from a snapshot.
 */

import { encodeCanonical, rowsToEncode } from '#log/codec.ts';
import { reducerVersionOf } from '#state/reducers.ts';
import type { KeptState } from '#state/state.ts';
import { pagesOf, storedPage } from '#state/tables/snapshot-pages.ts';
import { chunkList, rootOfList, sha256Hex, type Chunk } from './format.ts';

/** Caches hashes by page object. Pages are immutable, so a cached hash stays valid. */
export class PageHashes {
  readonly #known = new WeakMap<object, string>();

  get(page: object): string | undefined {
    return this.#known.get(page);
  }

  set(page: object, hash: string): void {
    this.#known.set(page, hash);
  }
}

/**
 * Returns the SHA-256 of a state in hex, which equals `Manifest.root` of its snapshot. It runs without yielding. If the
 * caller keeps `hashes` between calls, only changed pages cost time.
 */
export function rootOf(
  state: KeptState,
  hashes: PageHashes = new PageHashes(),
  reducerVersion: number = reducerVersionOf(state),
): string {
  const chunks: Chunk[] = [];
  for (const { path, page } of pagesOf(state)) {
    let hash = hashes.get(page);
    if (hash === undefined) {
      hash = sha256Hex(encodeCanonical(storedPage({ path, page }, rowsToEncode)));
      hashes.set(page, hash);
    }
    chunks.push([path, hash]);
  }
  return rootOfList(reducerVersion, chunkList(chunks));
}
