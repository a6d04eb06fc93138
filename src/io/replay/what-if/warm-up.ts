/** How long before its range a what-if begins, so that what waits for its time there has begun in both sides. */

import type { Config, Route } from '../../../commands/config.ts';
import { PageHashes } from '../../snapshots/root.ts';
import { recordedState, type Recording } from '../recording/recording.ts';
import { edited, type Wanted } from './changes.ts';

const WARM_UP_MS_MAX = 4 * 3_600_000;
/** Where the configuration is not known: a usual `for` and a group that waits. */
const WARM_UP_MS = 30 * 60_000;

/**
 * The longest `for`, `missing` and `repeat_interval` of the configurations of both sides, in milliseconds; at most four
 * hours, and 0 for a range that begins with the log.
 */
export async function warmUpOf(
  recording: Recording,
  from: number,
  wanted: readonly Wanted[],
): Promise<number> {
  if (from === -Infinity) return 0;
  const manifest = recording.manifests.findLast(({ at }) => at <= from);
  const state =
    manifest === undefined ? null : await recordedState(recording, manifest, new PageHashes());
  const recorded = state === null || typeof state === 'string' ? null : state.config;
  const commands = wanted.flatMap((each) => (each.kind === 'config' ? [each.command] : []));
  if (recorded !== null) commands.push({ kind: 'config', ...recorded.command });
  const longest = [
    recorded === null ? WARM_UP_MS : longestWait(recorded.command.config),
    ...commands.map((command) => longestWait(edited(command, wanted).config)),
  ];
  return Math.min(WARM_UP_MS_MAX, Math.max(...longest));
}

function longestWait({ checks, route }: Config): number {
  return checks.reduce(
    (longest, { condition, forMs }) => Math.max(longest, forMs, condition.missingMs),
    longestRepeat(route),
  );
}

function longestRepeat({ repeatIntervalMs, routes }: Route): number {
  return routes.reduce((longest, each) => Math.max(longest, longestRepeat(each)), repeatIntervalMs);
}
