/**
 * Verifies a folded state against the next snapshot: folding on from that state must give the root hash that the
 * snapshot recorded.
 */

import type { KeptState } from '#state/state.ts';
import { PageHashes, rootOf } from '#storage/snapshots/root.ts';
import { Fold } from './fold.ts';
import type { Recording } from './recording.ts';

/**
 * The result is `open` if the state cannot be verified: there is no later snapshot, it is too far away, or entries
 * before it are missing. `snapshot` is the index of the next snapshot, or null if there is none.
 */
export interface NextSnapshotProof {
  readonly result: 'same' | 'differs' | 'open';
  readonly snapshot: number | null;
}

/**
 * The most entries that are folded for this check. More would take several seconds; `tocsin replay` can verify them.
 */
const ENTRIES_MAX = 200_000;

/** Verifies `state`, which is the state after the entry at `index`. */
export async function proveByNextSnapshot(
  recording: Recording,
  { index, state }: { readonly index: number; readonly state: KeptState },
): Promise<NextSnapshotProof> {
  const next = recording.manifests.find((manifest) => manifest.index >= index);
  if (next === undefined) return { result: 'open', snapshot: null };
  const open: NextSnapshotProof = { result: 'open', snapshot: next.index };
  if (next.index - index > ENTRIES_MAX) return open;
  const fold = new Fold();
  fold.resumeFrom(index, state);
  for await (const item of recording.read({ from: index + 1, to: next.index })) {
    if (item.kind !== 'entry' || item.entry.index !== fold.nextIndex) return open;
    try {
      fold.entry(item.entry);
    } catch {
      return open;
    }
  }
  const folded = fold.keep();
  if (folded === null || fold.nextIndex !== next.index + 1) return open;
  const root = rootOf(folded, new PageHashes(), next.reducerVersion);
  return { result: root === next.root ? 'same' : 'differs', snapshot: next.index };
}
