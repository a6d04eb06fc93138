/** Classifies how an alert has ended, and has the words for each ending. All messages, views and tools use this file. */

import type { Alert } from '#state/state.ts';
import type { ResolvedCause } from '#state/transitions.ts';

/** `resolved` means that the alert has recovered. `unknown` means that the state no longer has the alert. */
export type Ending = 'resolved' | 'unknown' | NonNullable<Alert['unrecovered']>;

/** The endings after which the problem may remain. A message with several of these endings is tagged with the first. */
export const UNRECOVERED_ENDINGS = ['expired', 'edited', 'forgotten', 'closed'] as const;

/** Returns how a resolved alert has ended. Pass undefined if the state no longer has the alert. */
export function endingOf(alert: Alert | undefined): Ending {
  return alert === undefined ? 'unknown' : (alert.unrecovered ?? 'resolved');
}

/** Returns the person who has closed an alert or has forgotten its series, if anybody has. */
export function endedBy(alert: Alert | undefined): string | undefined {
  return (alert?.forgottenBy ?? alert?.closedBy)?.author;
}

/** The ending for each cause of a timeline event. The timeline outlasts the row of an alert, so it cannot use {@link endingOf}. */
export const ENDINGS_BY_CAUSE: Readonly<Record<Exclude<ResolvedCause, 'replaced'>, Ending>> = {
  recovered: 'resolved',
  pushed: 'resolved',
  expired: 'expired',
  'page expired': 'expired',
  'series forgotten': 'expired',
  'check changed': 'edited',
  released: 'edited',
  closed: 'closed',
};

/** The single word for each ending, in the tag of a message, in the tab Events, in `explain` and in a report. */
export const ENDING_WORDS = {
  resolved: 'resolved',
  unknown: 'ended',
  expired: 'expired',
  edited: 'ended',
  forgotten: 'ended',
  closed: 'closed',
} as const satisfies Record<Ending, string>;
