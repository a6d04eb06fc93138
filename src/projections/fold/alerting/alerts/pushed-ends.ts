/**
 * Decides whether the `endsAt` of a push resolves the alert. To resolve an alert, a client sets `endsAt` to the current
 * time of its own clock, which may be slightly ahead of log time.
 *
 * The tolerances cover any lag that a healthy cluster can have, so a resolution is never mistaken for a renewal.
 */

import { hasRule } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';

/**
 * An `endsAt` up to this far in the future counts as now. A push does not record a smaller offset between the believed
 * clock and log time.
 */
export const END_AHEAD_MS = 250;
/**
 * An `endsAt` up to this far in the future may mean now. It adds the 500 ms by which the believed clock may differ from
 * the wall clock.
 */
export const NEAR_END_MS = 750;

type Versioned = Pick<State, 'reducers'>;

/** Whether a push with this `endsAt` resolves its alert at once. Both times are by the client's clock. */
export function isPushedEnd(state: Versioned, endsAt: number, now: number): boolean {
  return endsAt <= now + (hasRule(state, 'nearEnds') ? END_AHEAD_MS : 0);
}

/**
 * Whether `endsAt` is so close that the client may have meant "now". The alert then takes this `endsAt`, even if an
 * earlier push set a later one.
 */
export function isNearEnd(state: Versioned, endsAt: number, now: number): boolean {
  return endsAt <= now + (hasRule(state, 'nearEnds') ? NEAR_END_MS : 0);
}
