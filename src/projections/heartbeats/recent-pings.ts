/**
 * The last pings of a heartbeat, which views show.
 *
 * Promise: the newest output of a heartbeat is kept as it came. All heartbeats share one budget for their older outputs, so with
 * very many heartbeats an older output keeps a shorter end.
 */

import { lastCharacters } from '../../commands/heartbeats.ts';
import type { RecentPing } from '../tables/heartbeats.ts';

const RECENT_PINGS_MAX = 20;

/** Enough for 1,000 heartbeats to keep every output whole. */
const OLDER_OUTPUT_CHARACTERS_MAX = 20_000_000;

export function withRecentPing(
  pings: readonly RecentPing[],
  newest: RecentPing,
  heartbeatCount: number,
): readonly RecentPing[] {
  const older = pings.slice(1 - RECENT_PINGS_MAX);
  if (newest.output === '') return [...older, newest];
  const share = Math.floor(OLDER_OUTPUT_CHARACTERS_MAX / (heartbeatCount * RECENT_PINGS_MAX));
  const shortened = older.map((each) =>
    each.output.length <= share ? each : { ...each, output: lastCharacters(each.output, share) },
  );
  return [...shortened, newest];
}
