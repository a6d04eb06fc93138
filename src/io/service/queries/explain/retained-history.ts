/**
 * Describes what the state has forgotten. Resolved alerts and finished notifications are removed from the state but
 * stay in the log. An answer must say so, because an empty list would otherwise suggest that nothing fired.
 */

import { shellQuoted } from '#base/lib/text/text.ts';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import { RESOLVED_KEEP_MS } from '#fold/alerting/alerts/alerts.ts';
import {
  FINAL_KEEP_MS,
  notificationsKnownSince,
} from '#fold/alerting/notifications/notifications.ts';
import type { State } from '#state/state.ts';
import { selectorText, type AlertSelector } from './alert-selector.ts';

export interface RetainedHistory {
  /** The state has every alert that resolved at or after this time, and no alert that resolved earlier. */
  readonly alertsSince: string | null;
  /** The same boundary for notifications that were delivered, rejected or replaced. */
  readonly notificationsSince: string | null;
  /** A sentence that says what may be missing from this answer. */
  readonly notKnown: string;
  /** The shell command that reads the missing history from the log, on a machine of the cluster. */
  readonly ask: string;
}

/** Returns the time since which the state has all finished notifications. */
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
    : `This node has no such alert. An alert that ended before ${alerts} may have fired, and ` +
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
