/**
 * Maintains the list of a heartbeat's most recent pings, which the API and the web interface show.
 *
 * The newest output of each heartbeat is kept whole. Older outputs of all heartbeats share one budget, so with very
 * many heartbeats only the last characters of an older output are kept.
 */

import { lastCharacters } from '#commands/input/heartbeats.ts';
import type { RecentPing } from '#state/tables/heartbeats.ts';

const RECENT_PINGS_MAX = 20;

/**
 * The budget for the older outputs of all heartbeats, in characters. It lets 1,000 heartbeats keep every output whole.
 */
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
