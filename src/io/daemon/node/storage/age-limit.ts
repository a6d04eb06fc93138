/** Computes which history is older than the age limit, in a way that a wrong clock cannot make history look old. */

import { clockRecordOf } from '#commands/cluster/clock-records.ts';
import { auditEvents } from '#state/audit.ts';
import type { State } from '#state/state.ts';
import { leapsOf } from '#state/time/leaps.ts';

/**
 * Returns the log time before which history is older than `retentionMs`.
 *
 * Log time never goes back, so a leap stays in it after the clock was corrected. The part of a leap that a later clock
 * record has taken back never passed, and does not count towards the age. Otherwise a start with a fast clock would
 * still delete the log, only one day later.
 */
export function expiredAtOf(state: State, now: number, retentionMs: number): number {
  const leaps = leapsOf(state.facts);
  const events = leaps.length > 0 ? auditEvents(state, { before: Infinity, limit: Infinity }) : [];
  const records = events.flatMap((event) => clockRecordOf(event) ?? []);
  let takenBackMs = 0;
  for (const { ms, until } of leaps.toReversed()) {
    if (until <= now - retentionMs - takenBackMs) break;
    const aheadMs = records.filter(({ at }) => at >= until).map(({ offsetMs }) => -offsetMs);
    takenBackMs = Math.min(takenBackMs + ms, Math.max(takenBackMs, ...aheadMs));
  }
  return now - retentionMs - takenBackMs;
}
