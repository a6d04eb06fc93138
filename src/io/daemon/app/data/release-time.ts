/**
 * Tracks how long this node has run its release, for `--finalize-after`.
 *
 * The time survives restarts, and starts over when the node runs a release with a different highest reducer version.
 * Releases that do not know this key of `node.json` remove it when they start, which also resets the time.
 */

import { REDUCERS_MAX } from '#state/reducers.ts';
import type { NodeFile } from './node-file.ts';

/**
 * Records the first start with this release. Returns how much of `afterMs` remains, or null if `afterMs` is null, which
 * means never.
 */
export async function finalizeInMs(
  file: Pick<NodeFile, 'change' | 'facts'>,
  afterMs: number | null,
  now: number,
): Promise<number | null> {
  const { release } = file.facts;
  // A start time in the future came from a wrong clock, so it is replaced.
  const isKnown = release?.reducersMax === REDUCERS_MAX && release.since <= now;
  const since = isKnown ? release.since : now;
  if (!isKnown) await file.change({ release: { reducersMax: REDUCERS_MAX, since } });
  return afterMs === null ? null : since + afterMs - now;
}
