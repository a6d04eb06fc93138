/**
 * Tracks uncertain deliveries: attempts with an unknown outcome, which the integration may or may not have received.
 *
 * Until the next delivery, decisions must be right in both cases. So an alert counts as notified only if it was
 * notified in both cases, and its resolution is owed if it was notified in either case. A repeated notification reuses
 * the idempotency key only if nothing is lost when the receiver drops it as a duplicate.
 */

import type {
  Group,
  UncertainDelivery,
  Notification,
  NotificationKey,
  LastNotified,
} from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import { logTimeOf } from '#state/time/client-time.ts';

/** Returns the record of uncertain deliveries, updated with one more attempt whose outcome is unknown. */
export function withUncertain(
  before: UncertainDelivery | undefined,
  id: string,
  row: Pick<Notification, 'firing'>,
): UncertainDelivery {
  const { firing } = row;
  if (before === undefined) return { notification: id, surely: firing, maybe: firing };
  const still = new Set(firing);
  return {
    notification: id,
    surely: before.surely.filter((fingerprint) => still.has(fingerprint)),
    maybe: [...new Set([...before.maybe, ...firing])],
  };
}

/**
 * Marks the integration's uncertain delivery as superseded by an escalation step. A step is a new notification even if
 * it lists the same alerts, so it gets its own idempotency key and does not wait for `repeat_interval`.
 */
export function withSupersededDoubt(group: Group, integration: string): Group {
  const doubt = group.doubts?.[integration];
  if (doubt === undefined) return group;
  return { ...group, doubts: { ...group.doubts, [integration]: { ...doubt, isSuperseded: true } } };
}

/** Returns the alerts that the integration believes to be firing, whether or not the uncertain attempts arrived. */
export function certainlyNotified(
  told: LastNotified,
  doubt: UncertainDelivery | undefined,
): readonly string[] {
  if (doubt === undefined) return told.firing;
  const surely = new Set(doubt.surely);
  return told.firing.filter((fingerprint) => surely.has(fingerprint));
}

/**
 * Returns the uncertain delivery without the alerts in `left`. These alerts have left the group, so their resolution is
 * no longer owed.
 */
export function uncertainWithout(
  doubt: UncertainDelivery,
  left: ReadonlySet<string>,
): UncertainDelivery {
  return { ...doubt, maybe: doubt.maybe.filter((fingerprint) => !left.has(fingerprint)) };
}

/**
 * Returns the notification id from which the idempotency key is derived: the notification's own id, or the id of the
 * notification that it repeats.
 */
export function keyOf(id: string, row: Notification): string {
  return row.key?.notification ?? id;
}

/** The fields of a new notification that determine whether it can reuse an idempotency key. */
type NotifiedContent = Pick<Notification, 'reason' | 'alerts' | 'firing' | 'resolved'>;

/** The circumstances in which a new notification was decided. */
interface DecidedContent {
  readonly at: number;
  /** When the current configuration was applied. */
  readonly configAt: number;
  readonly repeatIntervalMs: number;
}

/**
 * Returns the idempotency key of the uncertain notification `before` if the new notification only repeats it. Returns
 * null if the new notification needs its own key, because:
 * - its content differs;
 * - a new configuration may have changed its destination or format; or
 * - `repeat_interval` has elapsed, so it is due even if the first notification arrived.
 */
export function reusableKey(
  id: string,
  before: Notification,
  content: NotifiedContent,
  { at, configAt, repeatIntervalMs }: DecidedContent,
): NotificationKey | null {
  const key = before.key ?? { notification: id, since: before.decidedAt };
  const isStillNew = at < key.since + repeatIntervalMs;
  return isStillNew && repeatsContent(before, content, configAt) ? key : null;
}

/** Whether a new notification has the same content, format and destination as the earlier notification `before`. */
export function repeatsContent(
  before: Notification,
  content: NotifiedContent,
  configAt: number,
): boolean {
  return (
    before.reason === content.reason &&
    isSameList(before.firing, content.firing) &&
    isSameList(before.resolved, content.resolved) &&
    // An alert that resolved and fired again has the same fingerprint, but is a new occurrence and so new content.
    content.alerts.every((alert) => logTimeOf(alert.startsAt, alert) <= before.decidedAt) &&
    configAt < before.decidedAt
  );
}
