/** Words why an alert has ended. An end without a recovery gets the same three words as in messages. */

import { ENDING_WORDS, endingOf } from '#base/lib/text/endings.ts';
import type { Notification, AlertingState } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { ResolvedCause } from '#state/transitions.ts';
import type { NotificationAnswer } from '../../api/notifications.ts';
import type { Unrecovered } from '../../api/stories.ts';
import { actionSentence, type Authored } from './sentences.ts';

const CAUSES: Readonly<Record<ResolvedCause, string>> = {
  recovered: 'recovered',
  pushed: 'its sender resolved it',
  expired: 'it expired: no push or rule renewed it before its end time',
  closed: 'the page was closed',
  'page expired': 'nobody closed the page before it expired',
  'check changed': 'its check has changed',
  replaced: 'it has not recovered: an edit has replaced it with an alert that has other labels',
  'series forgotten': 'its series had no reading for series_expiry and was forgotten',
  released: 'it was handed over to another shard, so no resolution is notified',
};

const CAUSES_AT_INTAKE: typeof CAUSES = {
  ...CAUSES,
  pushed: 'its sender closed it',
  expired:
    'it expired, because no trigger came for close_after, or its sender closed it without a recovery',
  'check changed': 'its intake was removed',
  replaced: 'its intake was renamed, so a successor has replaced it',
};

interface AlertEnd {
  readonly cause: ResolvedCause;
  /** Present if an intake has opened the alert. */
  readonly intake?: object | undefined;
  readonly hasRisen?: true | undefined;
  readonly closedBy?: Authored | undefined;
  readonly forgottenBy?: Authored | undefined;
}

/** Says why an alert has ended. `name` is how the sentence calls an alert that a person has closed. */
export function endCauseText(end: AlertEnd, name = 'it'): string {
  if (end.closedBy) return actionSentence(end.closedBy, `closed ${name}`);
  if (end.forgottenBy) return actionSentence(end.forgottenBy, 'forgot its series');
  if (end.hasRisen) return 'its sender has raised the severity, so a successor has replaced it';
  return (end.intake ? CAUSES_AT_INTAKE : CAUSES)[end.cause];
}

export function replacedText(hasRisen: boolean | undefined): string {
  return hasRisen === true ? 'replaced after a rise of its severity' : 'replaced by an edit';
}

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
