/** Provides the initial state of a node without data. */

import { EMPTY_CONFIG } from './confchange.ts';
import type { NodeId, Restored } from './types.ts';

/**
 * Returns the state of an empty disk. `voters` are the first members of a new cluster, and all of them must be given
 * the same list. Without `voters`, the node does not campaign, and waits until a leader adds it.
 */
export function emptyDisk(voters: readonly NodeId[] = []): Restored {
  const confState = { ...EMPTY_CONFIG, voters: [...new Set(voters)].sort() };
  return {
    hardState: { term: 0, vote: null, commit: 0 },
    configs: [{ index: 0, confState }],
    compacted: { index: 0, term: 0 },
    lastIndex: 0,
    terms: [],
    snapshot: null,
    appliedIndex: 0,
  };
}
