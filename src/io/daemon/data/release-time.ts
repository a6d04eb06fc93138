/**
 * Since when this node has run its release, for `--finalize-after`.
 *
 * Promise: the time survives restarts, and begins anew after a start of a release with another
 * highest reducer version. Releases that do not know the key of `node.json` drop it at their start.
 */

import { REDUCERS_MAX } from '../../../projections/reducers.ts';
import type { NodeFile } from './node-file.ts';

/** Records the first start with this release. Returns what is left of `afterMs`; null for never. */
export async function finalizeInMs(
  file: Pick<NodeFile, 'change' | 'facts'>,
  afterMs: number | null,
  now: number,
): Promise<number | null> {
  const { release } = file.facts;
  // A time in the future is that of a wrong clock.
  const isKnown = release?.reducersMax === REDUCERS_MAX && release.since <= now;
  const since = isKnown ? release.since : now;
  if (!isKnown) await file.change({ release: { reducersMax: REDUCERS_MAX, since } });
  return afterMs === null ? null : since + afterMs - now;
}
