/**
 * When the `endsAt` of a push ends its alert. A client writes "now" by its own clock, and log time may lag that clock.
 *
 * Promise: the lag that a healthy cluster can have never turns an end into a renewal.
 */

import { hasRule } from '../rules.ts';
import type { State } from '../state.ts';

/** A push does not record an offset between the believed clock and log time that is under 250 ms. */
export const END_AHEAD_MS = 250;
/** Also, the believed clock may differ from the wall clock by 500 ms. */
export const NEAR_END_MS = 750;

type Versioned = Pick<State, 'reducers'>;

/** Whether a push with this end resolves its alert at once. Both times are by the client's clock. */
export function isPushedEnd(state: Versioned, endsAt: number, now: number): boolean {
  return endsAt <= now + (hasRule(state, 'nearEnds') ? END_AHEAD_MS : 0);
}

/** Whether the client may have meant "now". The alert then takes this end, even if an earlier push had a later one. */
export function isNearEnd(state: Versioned, endsAt: number, now: number): boolean {
  return endsAt <= now + (hasRule(state, 'nearEnds') ? NEAR_END_MS : 0);
}
