/**
 * Proves a state that was folded from a snapshot by the next one: the fold from there must result
 * in the root that was recorded.
 */

import type { State } from '../../../projections/state.ts';
import { PageHashes, rootOf } from '../../snapshots/root.ts';
import { Fold } from './fold.ts';
import type { Recording } from './recording.ts';

/**
 * `open`: no snapshot behind it can prove it, as there is none, it is too far, or entries before it are missing.
 * Its `snapshot` is the index of the next one, or null.
 */
export interface ProofBehind {
  readonly result: 'same' | 'differs' | 'open';
  readonly snapshot: number | null;
}

/** Entries that are folded for a proof; more take several seconds, and `tocsin replay` proves them. */
const ENTRIES_MAX = 200_000;

/** `state` is that after the entry at `index`. */
export async function provedBehind(
  recording: Recording,
  { index, state }: { readonly index: number; readonly state: State },
): Promise<ProofBehind> {
  const next = recording.manifests.find((manifest) => manifest.index >= index);
  if (next === undefined) return { result: 'open', snapshot: null };
  const open: ProofBehind = { result: 'open', snapshot: next.index };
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
  if (fold.state === null || fold.nextIndex !== next.index + 1) return open;
  const root = rootOf(fold.state, new PageHashes(), next.reducerVersion);
  return { result: root === next.root ? 'same' : 'differs', snapshot: next.index };
}
