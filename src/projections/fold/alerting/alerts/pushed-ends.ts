/**
 * Decides whether the `endsAt` of a push resolves the alert. To resolve an alert, a client sets `endsAt` to the current
 * time of its own clock, which may be slightly ahead of log time.
 *
 * The tolerances cover any lag that a healthy cluster can have, so a resolution is never mistaken for a renewal.
 */

import { marksOf } from '#commands/input/senders.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert, State } from '#state/state.ts';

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

/** The pushes of two Prometheus servers for one alert differ by less than this in `endsAt`. */
const REPLICA_LAG_MS = 60_000;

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

/**
 * Whether a push moves the end of a firing alert so far back that it means a recovery, by a clock that is ahead. It must
 * take a minute or half of the alert's remaining life. If the client has set no end that still lies ahead, any `endsAt`
 * within the next minute counts.
 */
export function movesEndBack(before: Alert, endsAt: number, now: number): boolean {
  const hasOwnEnd = before.endsAt !== 0 && !before.endsByTimeout;
  if (!hasOwnEnd && endsAt < now + REPLICA_LAG_MS) return true;
  const lifeMs = Math.max(0, before.endsAt - now);
  return before.endsAt - endsAt > Math.min(REPLICA_LAG_MS, lifeMs / 2);
}

/** The cause in the history for each way in which a forwarding cluster can end an alert without a recovery. */
export const FORWARDED_CAUSES = {
  expired: 'expired',
  edited: 'check changed',
  forgotten: 'series forgotten',
  closed: 'closed',
} as const satisfies Record<NonNullable<Alert['unrecovered']>, string>;

/** Returns how a resolved alert has ended on the cluster that forwards it, unless it has recovered there. */
export function forwardedEnding(state: Versioned, generatorUrl: string): Alert['unrecovered'] {
  const mark = marksOf(generatorUrl, 'ended').at(-1);
  if (mark === undefined || !hasRule(state, 'forwardedEndings')) return undefined;
  return Object.hasOwn(FORWARDED_CAUSES, mark) ? (mark as Alert['unrecovered']) : undefined;
}
