/**
 * Uncertain deliveries: what an integration may have received from attempts of unknown outcome.
 *
 * Promise: until the next delivery, decisions are right in both cases. An alert counts as notified
 * only if it was notified in either case; its end is owed if a receiver may know that it fires. A
 * repeated notification has the same key only if nothing is lost when the receiver drops it as a
 * duplicate.
 */

import { logTimeOf } from '../time/client-time.ts';
import type {
  Group,
  UncertainDelivery,
  Notification,
  NotificationKey,
  LastNotified,
} from '../state.ts';

/** The uncertain delivery after another attempt with an unknown outcome. */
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

/** A step is a new notification even with the same alerts: it gets its own key, and does not wait for `repeat_interval`. */
export function withSupersededDoubt(group: Group, integration: string): Group {
  const doubt = group.doubts?.[integration];
  if (doubt === undefined) return group;
  return { ...group, doubts: { ...group.doubts, [integration]: { ...doubt, isSuperseded: true } } };
}

/** Alerts that were notified as firing for every possible outcome of the uncertain attempts. */
export function certainlyNotified(
  told: LastNotified,
  doubt: UncertainDelivery | undefined,
): readonly string[] {
  if (doubt === undefined) return told.firing;
  const surely = new Set(doubt.surely);
  return told.firing.filter((fingerprint) => surely.has(fingerprint));
}

/**
 * The uncertain delivery without alerts that were removed from the group, whose end is no longer
 * notified.
 */
export function uncertainWithout(
  doubt: UncertainDelivery,
  left: ReadonlySet<string>,
): UncertainDelivery {
  return { ...doubt, maybe: doubt.maybe.filter((fingerprint) => !left.has(fingerprint)) };
}

/** The id from which the idempotency key of a notification is made. */
export function keyOf(id: string, row: Notification): string {
  return row.key?.notification ?? id;
}

/** The content of a new notification, as far as it matters for its key. */
type NotifiedContent = Pick<Notification, 'reason' | 'alerts' | 'firing' | 'resolved'>;

/** The time of the decision. */
interface DecidedContent {
  readonly at: number;
  /** When the configuration was applied by which it is sent. */
  readonly configAt: number;
  readonly repeatIntervalMs: number;
}

/**
 * The key of an uncertain notification that a new one repeats, or null when the new one needs its
 * own key: because its content differs, because a new configuration may change its destination or
 * form, or because `repeat_interval` has elapsed, so that it is due even if the first one arrived.
 */
export function reusableKey(
  id: string,
  before: Notification,
  said: NotifiedContent,
  { at, configAt, repeatIntervalMs }: DecidedContent,
): NotificationKey | null {
  const key = before.key ?? { notification: id, since: before.decidedAt };
  const isStillNew = at < key.since + repeatIntervalMs;
  return isStillNew && repeatsContent(before, said, configAt) ? key : null;
}

/** Whether a new notification has the same content, form and destination as an earlier one. */
export function repeatsContent(
  before: Notification,
  said: NotifiedContent,
  configAt: number,
): boolean {
  return (
    before.reason === said.reason &&
    isSameList(before.firing, said.firing) &&
    isSameList(before.resolved, said.resolved) &&
    // An alert that ended and fired again is another one, with the same fingerprint.
    said.alerts.every((alert) => logTimeOf(alert.startsAt, alert) <= before.decidedAt) &&
    configAt < before.decidedAt
  );
}

function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each, i) => each === b[i]);
}
