/** Words the end of an alert that has not recovered, with the same three words as messages. */

import { ENDING_WORDS, endingOf } from '#base/lib/text/endings.ts';
import type { Notification, AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { NotificationAnswer } from '../../api/notifications.ts';
import type { Unrecovered } from '../../api/stories.ts';

/** Says how an alert has ended without a recovery. Returns undefined if it fires, has recovered, or is not in `state`. */
export function unrecoveredIn(
  state: AlertingState | null,
  fingerprint: string,
): Unrecovered | undefined {
  const ending = endingOf(state === null ? undefined : get(state.alerts, fingerprint));
  return ending === 'resolved' || ending === 'unknown' ? undefined : ENDING_WORDS[ending];
}

/** Returns the alerts among `resolved` whose rows are marked `unrecovered`. Journals store the result, so it must not change. */
export function unrecoveredAmong(
  state: AlertingState | null,
  resolved: readonly string[],
): readonly string[] {
  return resolved.filter(
    (each) => state !== null && get(state.alerts, each)?.unrecovered !== undefined,
  );
}

/**
 * Counts the ended alerts of a notification by how they have ended. Returns undefined if all are known to have recovered.
 * Only the row of an alert has the evidence, so an alert that is forgotten or has fired again counts as `ended`.
 */
export function endingsOf(
  state: AlertingState,
  { decidedAt, resolved }: Notification,
): NotificationAnswer['endings'] {
  const counts: NonNullable<NotificationAnswer['endings']> = {};
  for (const fingerprint of resolved) {
    const alert = get(state.alerts, fingerprint);
    const isKnown = alert?.resolved && Math.min(alert.endsAt, alert.updatedAt) <= decidedAt;
    const word = ENDING_WORDS[endingOf(isKnown && !alert.replacedBy ? alert : undefined)];
    counts[word] = (counts[word] ?? 0) + 1;
  }
  return (counts.resolved ?? 0) === resolved.length ? undefined : counts;
}

/** Rewords the reason of a notification in which at least one alert has ended without a recovery. */
export function reasonWithoutRecovery(reason: string): string {
  return reason.replace('alerts resolved', 'alerts ended');
}
