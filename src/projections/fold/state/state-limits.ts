/** The limits on the size of the state, and their defaults. */

import type { StateLimits } from '#commands/config/config.ts';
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
