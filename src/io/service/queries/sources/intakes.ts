/** The status of an intake, and the intakes that need attention. */

import { isWarning } from '#base/lib/text/refusal-text.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { intakesOf } from '#state/config/intakes.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { IntakeStatus } from '../../api/definitions.ts';
import { withWarning } from '../explain/intakes.ts';

/**
 * A refusal needs attention for this long, because a tool that sends each event once has lost that event. A later event
 * does not end that time: it may be the recovery of the problem whose trigger was refused.
 */
const REFUSAL_SHOWN_MS = 24 * HOUR_MS;

/** Returns the names of the intakes that are at `max_open`, and of the other intakes with a recent refusal. */
export function* intakesInTrouble(
  state: State,
  now: number,
): Interruptible<Readonly<Record<'full' | 'refusing', readonly string[]>>> {
  const full: string[] = [];
  const refusing: string[] = [];
  for (const [name, { maxOpen }] of intakesOf(state)) {
    yield;
    const { lastRefusal = null, open = 0 } = get(state.intakes, name) ?? {};
    if (open >= maxOpen) full.push(name);
    else if (isRecentRefusal(lastRefusal, now)) refusing.push(name);
  }
  return { full, refusing };
}

/** Whether a refusal still needs attention. */
function isRecentRefusal(refusal: { readonly at: number } | null, now: number): boolean {
  return refusal !== null && refusal.at >= now - REFUSAL_SHOWN_MS;
}

/** Returns the status of an intake, or null if no intake has this name. */
export function intakeStatus(state: State, name: string, now: number): IntakeStatus | null {
  const intake = intakesOf(state).get(name);
  if (intake === undefined) return null;
  const { lastEvent = null, lastRefusal = null, open = 0 } = get(state.intakes, name) ?? {};
  const withTime = <Dated extends { readonly at: number }>(dated: Dated | null) =>
    dated && { ...dated, at: timeText(dated.at) };
  const warning = isWarning(lastRefusal?.reason ?? '') && ({ isWarning: true } as const);
  return {
    open,
    maxOpen: intake.maxOpen,
    lastEvent: withTime(lastEvent && withWarning(lastEvent)),
    lastRefusal: withTime(lastRefusal && { ...lastRefusal, ...warning }),
    ...(isRecentRefusal(lastRefusal, now) && { hasRecentRefusal: true }),
  };
}
