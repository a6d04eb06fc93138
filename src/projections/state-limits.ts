/** The limits on the size of the state, and their defaults. */

import type { StateLimits } from '../commands/config/config.ts';
import { expressionChecksOf } from './conditions/compiled-checks.ts';
import { checksOf } from './match/checks.ts';
import type { State } from './state.ts';

export const DEFAULT_STATE_LIMITS: StateLimits = {
  maxSeries: 2_000_000,
  seriesExpiryMs: 24 * 3_600_000,
  maxAlerts: 1_000_000,
  maxSilences: 100_000,
};

export function stateLimitsOf({ config }: Pick<State, 'config'>): StateLimits {
  return config?.command.limits ?? DEFAULT_STATE_LIMITS;
}

/**
 * Returns how long a series is kept without a reading, in milliseconds. That is `series_expiry`, but at least twice the
 * longest time that any check waits, so that an alert about missing readings can fire and be seen before its series is
 * forgotten.
 */
export function seriesExpiryMs(state: Pick<State, 'config' | 'facts'>): number {
  let waitMs = 0;
  for (const { check } of checksOf(state.config, state.facts).all) {
    waitMs = Math.max(waitMs, check.condition.missingMs + check.forMs);
  }
  for (const { check, formula } of expressionChecksOf(state).byId.values()) {
    const staleMs = check.noData === 'fire' ? check.staleAfterMs : 0;
    waitMs = Math.max(waitMs, formula.longestMs + staleMs + check.forMs);
  }
  return Math.max(stateLimitsOf(state).seriesExpiryMs, 2 * waitMs);
}
