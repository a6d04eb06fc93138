/**
 * The table of notifications, keyed by id. It has the owed notifications, and keeps finished notifications for a day.
 */

import type { Labels } from '#commands/labels.ts';
import type { Reason } from '#commands/notifications/decisions.ts';
import type { OverridePeople } from '#commands/on-call/overrides.ts';
import type { Period, PersonalChanges } from '#commands/on-call/schedules.ts';
import { entries, type Table } from '../store/table.ts';
import type { ByClientClock } from '../time/client-time.ts';
import { keyed, section } from './layout.ts';

/**
 * One message to one integration. Its id is `<log index of the decision>.<count>`, because one entry can create many
 * notifications.
 */
export interface Notification {
  readonly group: string;
  readonly groupText: string;
  readonly groupLabels: Labels;
  /**
   * The name of the receiver. Together with the key in `integration`, it locates the integration in the configuration.
   */
  readonly receiver: string;
  readonly integration: string;
  readonly reason: Reason;
  readonly decidedAt: number;
  /**
   * The alerts as they were when the decision was folded. The list is emptied when the notification reaches a final
   * status.
   */
  readonly alerts: readonly NotifiedAlert[];
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  readonly status: NotificationStatus;
  /** The number of attempts that have started. */
  readonly tries: number;
  /** When the next attempt is due. For a finished notification, when its row is removed. */
  readonly wakeAt: number;
  /**
   * True if the integration may already have this message. That is so after an attempt with an unknown outcome, of this
   * notification or of an earlier one with no delivery since. The next attempt is then marked as a possible duplicate.
   */
  readonly uncertain: boolean;
  /**
   * The number of attempts whose response could not be parsed, including attempts of earlier notifications with the
   * same content. Absent if 0.
   */
  readonly unreadable?: number;
  /**
   * Present if the notification reuses the idempotency key of an earlier notification, which had the same content and
   * may have arrived.
   */
  readonly key?: NotificationKey;
  /** The name of the node that makes the running attempt, or that made the last attempt. */
  readonly node: string;
  /** The result of the last attempt. */
  readonly lastResult: string;
  readonly lastAt: number;
  /**
   * The most recent finished attempts, oldest first. Absent until the first attempt has finished, and before reducer
   * version 5.
   */
  readonly attempts?: readonly EndedAttempt[];
  /** Absent for an ordinary notification that involves no escalation, fallback, person or digest. */
  readonly onCall?: OnCallContext;
  /** Present only for a notice: the log time from which it is outdated, so that no further attempt starts. */
  readonly expiresAt?: number;
  /** Present if the notification was beyond its allowance: the log time until which it waits for a bundle at most. */
  readonly waitsUntil?: number;
  /** The id of the bundle that carried the notification in its latest attempt. Absent if it was sent singly. */
  readonly bundle?: string;
  /** Present only for a bundle: the ids of the notifications that it carries. */
  readonly carries?: readonly string[];
  /**
   * Present only for a bundle: the alerts to answer that it counts but does not name. `firing` has the named alerts, which
   * are all that a code, a key or a button answers.
   */
  readonly unnamed?: readonly string[];
}

/**
 * The on-call details of a notification, which a message carries under the key `tocsin`. Fields that do not apply are
 * absent.
 */
export interface OnCallContext {
  readonly escalation?: string;
  readonly round?: number;
  readonly step?: number;
  readonly schedule?: string;
  readonly person?: string;
  /** The acknowledged alerts and who acknowledged each. Removed when the notification reaches a final status. */
  readonly acknowledged?: readonly (readonly [fingerprint: string, author: string])[];
  /**
   * For the reason `covered by acknowledgement`, the held alerts that the notification announces. Removed together with
   * `acknowledged`.
   */
  readonly held?: readonly string[];
  /** For the reason `reassigned`: who has reassigned the alerts, and the name of their new policy. */
  readonly reassigned?: { readonly author: string; readonly to: string };
  /** The log time at which the first of the `held` alerts escalates, if it still fires. */
  readonly heldUntil?: number;
  /** Present if a policy of low urgency sends the notification. It is then a quiet message. */
  readonly isQuiet?: true;
  /** For a fallback notification, the key of the integration that did not deliver in time. */
  readonly fallbackFor?: string;
  /** For a digest, the number of groups and alerts in it. A digest has no group labels and no acknowledgement link. */
  readonly digest?: { readonly groups: number; readonly firing: number; readonly resolved: number };
  /** For a shift notice, what it says about `person` and `schedule`. */
  readonly shift?: ShiftNotice;
  /** For a bundle, the sets that it names, each for one problem, and the number of all its alerts in each state. */
  readonly bundle?: {
    readonly sets: readonly BundledSet[];
    readonly counts: Readonly<Record<BundledState, number>>;
  };
}

/** What a bundle can say about an alert, in the order in which it names them. `ended` means without a recovery. */
export const BUNDLED_STATES = ['open', 'held', 'acknowledged', 'resolved', 'ended'] as const;

export type BundledState = (typeof BUNDLED_STATES)[number];

export interface BundledSet {
  readonly state: BundledState;
  /** Who has the alerts, if they are acknowledged or held. */
  readonly author?: string;
  readonly count: number;
  /** The fingerprints of the first alerts. Only these alerts are in `alerts` of the bundle. */
  readonly examples: readonly string[];
}

export interface ShiftNotice {
  /**
   * - `upcoming`: a shift of the person begins soon.
   * - `override`, `cancelled`: an override that puts the person on call was created, or was cancelled.
   * - `relieved`, `restored`: an override that replaces the person was created, or was cancelled.
   * - `gained`, `lost`: an edit has given the running shift to the person, or has taken it from the person.
   * - `started`: `people` have come on call in a schedule with `announce`.
   * - `changed`: the shifts of the person have changed, in any schedules. `period` is the period of the first change.
   */
  readonly kind:
    | 'upcoming'
    | 'override'
    | 'cancelled'
    | 'relieved'
    | 'restored'
    | 'gained'
    | 'lost'
    | 'started'
    | 'changed';
  /** The period of the upcoming shift, of the override, or of the rest of the running shift. */
  readonly period: Period;
  /** The override, and the people whom it puts on call. Present only in a notice about an override. */
  readonly override?: { readonly id: string } & OverridePeople;
  /** The people who have come on call. Present only for the kind `started`. */
  readonly people?: readonly string[];
  /** Present only for the kind `changed`. */
  readonly changes?: Omit<PersonalChanges, 'person'>;
}

interface EndedAttempt {
  readonly startedAt: number;
  /** How long the attempt took, as measured by the node that made it; 0 if the outcome is unknown. */
  readonly tookMs: number;
  readonly node: string;
  /** The result of the attempt, truncated. `lastResult` has the full result of the last attempt. */
  readonly result: string;
}

export interface NotificationKey {
  /** The id of the notification that was first sent under the key. */
  readonly notification: string;
  /** When that first notification was decided. */
  readonly since: number;
}

/**
 * The status of a notification:
 * - `owed`: it waits for its next attempt.
 * - `trying`: an attempt has started and has no outcome yet.
 * - `delivered`, `rejected`: these are final.
 * - `replaced`: it was given up, usually because the group's next decision superseded it. This is final too.
 * - `unconfirmed`: a service has accepted it, so it is not sent again. It becomes `delivered` or `rejected` if the
 *   service reports a final status.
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
  /** The alert's value at the time of the decision. A retry of the notification shows the same value. */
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
      { title: 'ALERTS', cell: ([, row], _, names) => names.notified(row) },
    ],
  ),
} as const;

const ATTEMPT_RESULT_MAX = 200;

/** Truncates the result of an attempt to the length that a notification stores. */
export function attemptResult(text: string): string {
  return text.slice(0, ATTEMPT_RESULT_MAX).toWellFormed();
}
