/** Classifies how an alert has ended, and has the words for each ending. All messages, views and tools use this file. */

import { PAGE_LASTS_MS } from '#commands/on-call/pages.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { ResolvedCause } from '#state/transitions.ts';
import { oneLine } from './message-words.ts';
import { incidentOfRequest } from './responder-summary.ts';

/** `resolved` means that the alert has recovered. `unknown` means that the state no longer has the alert. */
export type Ending = 'resolved' | 'unknown' | (typeof UNRECOVERED_ENDINGS)[number];

/** The endings after which the problem may remain. A message with several of these endings is tagged with the first. */
export const UNRECOVERED_ENDINGS = [
  'expired',
  'page expired',
  'test expired',
  'edited',
  'forgotten',
  'closed',
] as const;

/** Returns how a resolved alert has ended. Pass undefined if the state no longer has the alert. */
export function endingOf(alert: Alert | undefined): Ending {
  if (alert === undefined) return 'unknown';
  const { endsAt, page, resolved, startsAt, unrecovered } = alert;
  if (page === undefined || !resolved) return unrecovered ?? 'resolved';
  if (page.isTest) return unrecovered === undefined ? 'resolved' : 'test expired';
  // The row of an ordinary page by hand has no mark, so only its duration shows that nobody has closed it.
  return unrecovered ?? (endsAt - startsAt >= PAGE_LASTS_MS ? 'page expired' : 'resolved');
}

/**
 * Tells a responder why a request for help has ended. Returns the empty string for any other alert, and for a request that
 * is open or has expired.
 */
export function requestEndText(state: State, fingerprint: string): string {
  const alert = get(state.alerts, fingerprint);
  const incident = alert && incidentOfRequest(alert.labels);
  if (!incident || !alert.page || !alert.resolved || endingOf(alert) === 'page expired') return '';
  const author = oneLine(alert.page.author);
  const closer = oneLine(alert.closedBy?.author ?? '');
  // Without the fold rule, the row does not tell the end of the incident from a close by hand.
  if (alert.closedBy === undefined && hasRule(state, 'closedRequests'))
    return `The incident is over, and ${author} no longer needs your help.`;
  const news =
    closer === '' || closer === author
      ? `${author} no longer needs your help.`
      : `${closer} has closed the request of ${author} for your help.`;
  const isFiring = get(state.alerts, incident.fingerprint)?.resolved === false;
  return `${news} The incident ${isFiring ? 'still fires' : 'may still fire'}.`;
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
  'page expired': 'expired',
  'test expired': 'expired',
  edited: 'ended',
  forgotten: 'ended',
  closed: 'closed',
} as const satisfies Record<Ending, string>;
