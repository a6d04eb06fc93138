/** Notifications by id: the owed ones, and for a day the final ones. */

import type { Reason } from '../../commands/decisions.ts';
import type { Labels } from '../../commands/labels.ts';
import type { ByClientClock } from '../time/client-time.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/**
 * One message owed to one integration. Its id is `<log index of the decision>.<count>`, as an entry
 * may hold many decisions.
 */
export interface Notification {
  readonly group: string;
  readonly groupText: string;
  readonly groupLabels: Labels;
  /** Labels by which the integration is found again: the receiver's name and its key. */
  readonly receiver: string;
  readonly integration: string;
  readonly reason: Reason;
  readonly decidedAt: number;
  /** The alerts at the time of the decision; emptied when the notification is final. */
  readonly alerts: readonly NotifiedAlert[];
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  readonly status: NotificationStatus;
  /** Attempts started. */
  readonly tries: number;
  /** When the next attempt is due, or when a final row is removed. */
  readonly wakeAt: number;
  /**
   * True once any attempt had an unknown outcome, or an earlier one to its integration had and
   * nothing was delivered since: the next attempt is marked as a possible duplicate.
   */
  readonly uncertain: boolean;
  /**
   * Attempts with an unreadable answer, including those of earlier notifications with the same
   * content; absent without any.
   */
  readonly unreadable?: number;
  /**
   * The notification whose key it has, if not its own: one with the same content that may have
   * arrived.
   */
  readonly key?: NotificationKey;
  /** The node of the running attempt, or of the last one. */
  readonly node: string;
  /** The result of the last attempt. */
  readonly lastResult: string;
  readonly lastAt: number;
  /** The last attempts that ended, the oldest first; absent before the first, and by versions before 5. */
  readonly attempts?: readonly EndedAttempt[];
  /** Absent for a notification that is as in Alertmanager. */
  readonly onCall?: OnCallContext;
}

/** The key `tocsin` of a message; a field that does not apply is absent. */
export interface OnCallContext {
  readonly escalation?: string;
  readonly round?: number;
  readonly step?: number;
  readonly schedule?: string;
  readonly person?: string;
  /** Removed when the notification is final. */
  readonly acknowledged?: readonly (readonly [fingerprint: string, author: string])[];
  /** The integration that has not delivered in time. */
  readonly fallbackFor?: string;
  /** What a digest has. Such a message has no group labels and no link. */
  readonly digest?: { readonly groups: number; readonly firing: number; readonly resolved: number };
}

interface EndedAttempt {
  readonly startedAt: number;
  /** The duration that its sender measured; 0 if the outcome is unknown. */
  readonly tookMs: number;
  readonly node: string;
  /** Its result, truncated; `lastResult` has the whole text of the last one. */
  readonly result: string;
}

export interface NotificationKey {
  /** The id of the notification that was first sent under the key. */
  readonly notification: string;
  /** When that one was decided. */
  readonly since: number;
}

/**
 * `owed`: waits for its next attempt. `trying`: an attempt has started and has no outcome.
 * `delivered`, `rejected`: final. `replaced`: the next flush of its group created a newer
 * notification, or none. `unconfirmed`: a service has accepted it, so it is not sent again; it becomes
 * `delivered` or `rejected` if the service reports its end.
 */
export type NotificationStatus =
  | 'owed'
  | 'trying'
  | 'delivered'
  | 'rejected'
  | 'replaced'
  | 'unconfirmed';

export interface NotifiedAlert extends ByClientClock {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly generatorUrl: string;
  readonly startsAt: number;
  readonly endsAt: number;
  readonly resolved: boolean;
  readonly value: number | null;
}

export const NOTIFICATIONS = {
  ...keyed<Notification>(),
  counted: 'always',
  section: section(
    'NOTIFICATIONS',
    ({ notifications }: { readonly notifications: Table<Notification> }) => entries(notifications),
    [
      { title: 'ID', cell: ([id]) => id },
      { title: 'STATUS', cell: ([, row]) => row.status },
      { title: 'INTEGRATION', cell: ([, row]) => row.integration },
      { title: 'TRIES', cell: ([, row]) => String(row.tries) },
      { title: 'DECIDED', cell: ([, row], timeText) => timeText(row.decidedAt) },
      { title: 'REASON', cell: ([, row]) => row.reason },
      { title: 'LAST-RESULT', cell: ([, row]) => row.lastResult },
    ],
  ),
} as const;

const ATTEMPT_RESULT_MAX = 200;

/** The result of an attempt, cut to the length that a notification keeps. */
export function attemptResult(text: string): string {
  return text.slice(0, ATTEMPT_RESULT_MAX).toWellFormed();
}
