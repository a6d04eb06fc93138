/** Computes how long the leader keeps a series that gets no readings. */

import { STALE_AFTER_MS } from '#commands/config/expression-checks.ts';
import { expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { checksOf } from '#state/match/checks.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { State } from '#state/state.ts';

const DAY_MS = 24 * 3_600_000;

/**
 * The time that is added to a `series_expiry` of a day or more. A nightly job can end later than the night before, and
 * one day of the year has 25 hours. Without this margin, the job's series would expire just before its next reading.
 */
const LATE_JOB_MS = 2 * 3_600_000;

/**
 * Returns how long a series is kept without a reading, in milliseconds. That is `series_expiry` with a margin for late
 * jobs, unless a check needs its series for longer:
 *
 * - A series is kept for twice the longest time that any check waits, so that an alert about missing readings can fire
 *   and be seen before its series is forgotten.
 * - A series is kept for the longest `stale_after`, because its last reading still counts until then.
 */
export function seriesExpiryMs(state: Pick<State, 'config' | 'facts'>): number {
  const configuredMs = stateLimitsOf(state).seriesExpiryMs;
  let keptMs = configuredMs < DAY_MS ? configuredMs : configuredMs + LATE_JOB_MS;
  let waitMs = 0;
  for (const { check } of checksOf(state.config, state.facts).all) {
    waitMs = Math.max(waitMs, check.condition.missingMs + check.forMs);
    keptMs = Math.max(keptMs, check.staleAfterMs ?? 0);
  }
  for (const { check, formula } of expressionChecksOf(state).byId.values()) {
    const staleMs = check.noData === 'fire' ? check.staleAfterMs : 0;
    waitMs = Math.max(waitMs, formula.longestMs + staleMs + check.forMs);
    if (check.staleAfterMs !== STALE_AFTER_MS) keptMs = Math.max(keptMs, check.staleAfterMs);
  }
  return Math.max(keptMs, 2 * waitMs);
}
