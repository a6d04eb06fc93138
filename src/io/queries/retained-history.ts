/**
 * Describes what the state no longer has: ended rows are removed from the state, but not from the
 * log. Answers from the state say so, because an empty list would deny alerts that may have fired.
 */

import { RESOLVED_KEEP_MS } from '../../projections/alerts/alerts.ts';
import {
  FINAL_KEEP_MS,
  notificationsKnownSince,
} from '../../projections/notifications/notifications.ts';
import type { State } from '../../projections/state.ts';
import { selectorText, type AlertSelector } from './alert-selector.ts';
import { timeOrNull } from '../lib/time/time-text.ts';
import { shellQuoted } from '../lib/text/text.ts';

export interface RetainedHistory {
  /** Every alert that ended at or after this time is known, and no other one that has ended. */
  readonly alertsSince: string | null;
  /** The same of notifications that were delivered, rejected or replaced. */
  readonly notificationsSince: string | null;
  /** What may be missing in this answer. */
  readonly notKnown: string;
  /** The command that reads it from the log, for a shell on a machine of the cluster. */
  readonly ask: string;
}

/** The time since which ended notifications are known. */
export function notificationsSince(state: State, now: number): string | null {
  return timeOrNull(notificationsKnownSince(state, now));
}

export function retainedHistory(
  state: State,
  selector: AlertSelector,
  { now, isFound, dataDirectory }: { now: number; isFound: boolean; dataDirectory: string },
): RetainedHistory {
  const alerts = timeOrNull(now - RESOLVED_KEEP_MS);
  const ofAlerts = isFound
    ? `Earlier firings that ended before ${alerts} are not shown.`
    : `This node has no such alert. One that ended before ${alerts} may have fired, and ` +
      'notifications may have been sent.';
  return {
    alertsSince: alerts,
    notificationsSince: notificationsSince(state, now),
    notKnown: `${ofAlerts} ${FORGETS}`,
    ask: `tocsin replay ${shellQuoted(dataDirectory)} --alert ${shellQuoted(selectorText(selector))}`,
  };
}

const FORGETS =
  `A node forgets an alert ${RESOLVED_KEEP_MS / 60_000} minutes after its end, a notification ` +
  `${FINAL_KEEP_MS / 3_600_000} hours after its end (a minute if it is large or one of very many), ` +
  'a breach that never fired as soon as it ends, and all but the last decision of each group. The log keeps them within its retention.';
