/** Words timeline events for the default table of `tocsin replay`, with the sentences of `tocsin explain`. */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { readableIdOf } from '#base/lib/text/intake-text.ts';
import { preciseSpanText } from '#base/lib/time/time-text.ts';
import type { KeyValues } from '#base/template/data.ts';
import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { isNotice } from '#commands/notifications/decisions.ts';
import { reasonWithoutRecovery, unrecoveredIn } from '#service/queries/wording/endings.ts';
import {
  causeName,
  contextText,
  groupName,
  mutedPhrase,
  readableReason,
} from '#service/queries/wording/names.ts';
import {
  deliverySentence,
  failureSentence,
  recipientWords,
  unconfirmedSentence,
  worded,
} from '#service/queries/wording/sentences.ts';
import { get } from '#state/store/table.ts';
import { labelsObject } from '#views/views.ts';
import { OUTAGE_REASONS } from '../reader/outages.ts';
import { firingLine, resolvedLine } from '../story/alert-lines.ts';
import { onCallText } from '../story/escalation-trail.ts';
import * as sentences from '../story/progress.ts';
import { lonePageSentence } from '../timeline/events/lone-pages.ts';
import { GIVEN_UP } from '../timeline/events/notifications.ts';
import {
  definitionOf,
  whoText,
  withUnknownEffect,
  type EventKind,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';
import type { TimelineSource } from '../timeline/timeline-source.ts';

/** The number of characters that are shown of a sender's id that is a hash. */
const SHORT_ID = 8;

export interface RowText {
  readonly what: EventKind;
  /** The text of the column WHO/ALERT. For an event about several alerts, it names one alert. */
  readonly subject: string;
  /** How many further alerts the event is about. */
  readonly more: number;
  readonly detail: string;
}

/** Returns the texts of an event's rows. `run` must still be at the entry of the event. */
export function rowTexts(event: TimelineEvent, run: TimelineSource): readonly RowText[] {
  const alerts = alertsOf(event);
  const muted = mutedTexts(event, run);
  const isAllMuted = event.what === 'withhold' && event.reason === 'every alert is muted';
  if (muted.length > 0 && (isAllMuted || !isSelected(alerts, run))) return muted;
  const detail = withUnknownEffect(event, sentenceOf(event, run.state));
  return [{ what: event.what, ...subjectOf(event, alerts, run), detail }, ...muted];
}

/** Returns a text for each cause that has muted some alerts of a decision. */
export function mutedTexts(event: TimelineEvent, run: TimelineSource): readonly RowText[] {
  if (!('muted' in event) || event.muted.length === 0) return [];
  const byCause = new Map<string, string[]>();
  // A notification about other alerts can list an alert that a higher level inhibits.
  const listed = new Set(event.what === 'notify' ? event.firing : []);
  for (const { by, fingerprint } of event.muted) {
    if (listed.has(fingerprint) || !isSelected([fingerprint], run)) continue;
    const cause = mutedPhrase(by.map((each) => causeName(each, run.state)));
    if (!byCause.has(cause)) byCause.set(cause, []);
    byCause.get(cause)?.push(fingerprint);
  }
  const nothing = sentences.nothingSent(event.integration, run.state);
  return Array.from(byCause, ([cause, alerts]) => {
    const detail = withUnknownEffect(event, `${nothing}: ${cause}`);
    return { what: 'withhold', ...subjectOf(event, alerts, run), detail };
  });
}

function isSelected(fingerprints: readonly string[], { alertFilter }: TimelineSource): boolean {
  return alertFilter?.hasAny(fingerprints) ?? true;
}

function alertsOf(event: TimelineEvent): readonly string[] {
  if ('firing' in event) return [...event.firing, ...event.resolved];
  if ('escalation' in event && 'alerts' in event) return event.alerts;
  return 'fingerprint' in event ? [event.fingerprint] : [];
}

/** Names the newest firing alert that `--alert` selects, because that alert is the most likely cause of the event. */
function subjectOf(
  event: TimelineEvent,
  alerts: readonly string[],
  run: TimelineSource,
): Pick<RowText, 'more' | 'subject'> {
  let newest = alerts[0] ?? '';
  let newestAt = -1;
  for (const key of alerts) {
    const alert = run.alertOf(key);
    const startsAt = alert?.resolved === false ? alert.startsAt : 0;
    if (startsAt > newestAt && isSelected([key], run)) [newest, newestAt] = [key, startsAt];
  }
  const ownLabels = 'labels' in event && event.what !== 'intakeEvent' ? event.labels : [];
  const labels = run.labelsOf(newest) ?? ownLabels;
  if (labels.length === 0)
    return { subject: ('group' in event && groupName(event.group)) || whoText(event), more: 0 };
  const ownAnnotations = event.what === 'firing' ? event.annotations : undefined;
  const annotations = labelsObject(ownAnnotations ?? run.alertOf(newest)?.annotations ?? []);
  const subject = alertTitle(labels, { ...annotations, summary: summaryOf(labels, annotations) });
  const more = event.what === 'lonePage' ? event.otherAlerts : Math.max(0, alerts.length - 1);
  return { subject, more };
}

/**
 * Returns the words that name the alert of an intake. If the sender has given neither a summary nor a description, the
 * sender's id takes their place. Otherwise all alerts of that intake would have the same title.
 */
function summaryOf(labels: Labels, { description = '', summary = '' }: KeyValues): string {
  if (summary !== '' || description !== '') return summary;
  return readableIdOf(labels) || `id ${labelValue(labels, INTAKE_ID_LABEL).slice(0, SHORT_ID)}`;
}

function sentenceOf(event: TimelineEvent, state: TimelineSource['state']): string {
  switch (event.what) {
    case 'firing': {
      const value = event.value === null ? '' : ` · value ${numberText(event.value)}`;
      return `${firingLine(event, state, false).text}${value} [${event.fingerprint}]`;
    }
    case 'resolved':
      return resolvedLine(event, state).text;
    case 'withhold':
      return `${sentences.nothingSent(event.integration, state)}: ${readableReason(event.reason)}`;
    case 'notify':
    case 'attempt':
    case 'accepted':
    case 'outcome':
    case 'replaced':
      if (event.integration !== '') return notificationSentence(event, state);
      break;
    case 'ack':
    case 'unack':
    case 'escalate':
    case 'noted':
    case 'step':
    case 'paused':
    case 'resumed':
    case 'stopped':
      return onCallText(event);
    case 'lonePage':
      return lonePageSentence(event, state, true);
    case 'gap':
      if (event.cause !== 'nobody listened') break;
      return `Tocsin recorded nothing for ${preciseSpanText(event.quietMs)}: ${OUTAGE_REASONS['no leader']}`;
    case 'ignored':
      if (event.command !== 'attempt') break;
      return `an attempt was skipped, because it was no longer due · ${event.why}`;
    case 'moved':
      return `escalation ${event.escalation} ${definitionOf(event).shortText?.(event)}`;
    default:
  }
  return definitionOf(event).text(event, (cause) => causeName(cause, state));
}

function notificationSentence(
  event: EventOf<'notify' | 'withhold' | 'attempt' | 'accepted' | 'outcome' | 'replaced'>,
  state: TimelineSource['state'],
): string {
  const recipient = recipientWords(event.integration, state);
  const row = state === null ? undefined : get(state.notifications, event.notification ?? '');
  const [unrecovered] = ('unrecovered' in event && event.unrecovered) || [];
  const reason = 'reason' in event ? event.reason : (row?.reason ?? '');
  const context = contextText(row?.onCall);
  const wordedReason = unrecovered === undefined ? reason : reasonWithoutRecovery(reason);
  const { firing, resolved } = event;
  const details = [
    reason === 'escalation step' && context !== '' ? '' : wordedReason,
    context,
    firing.length > 0 && resolved.length > 0
      ? `${firing.length} firing, ${resolved.length} ended`
      : '',
    'bundle' in event && event.bundle !== undefined ? `in bundle ${event.bundle}` : '',
  ].filter(Boolean);
  const withDetails = (sentence: string) => worded(sentence, { details: details.join(', ') }).text;
  const to = recipient.name + recipient.byChannel;
  if ('reason' in event) {
    const { waitsUntil } = event;
    if (waitsUntil === undefined) return withDetails(`a message to ${to} is due`);
    return withDetails(sentences.owedSentence(recipient, waitsUntil));
  }
  if (event.what === 'replaced') return sentences.givenUpSentence(recipient, GIVEN_UP[event.cause]);
  if (event.what === 'accepted') return withDetails(unconfirmedSentence(recipient));
  if (event.what === 'attempt') {
    const doubt = event.possibleDuplicate ? ', and may be a duplicate' : '';
    return `a message to ${to} is being sent${doubt} · notification ${event.notification}`;
  }
  if (event.result !== 'delivered') {
    const answer = sentences.answerOf(event);
    const why = event.result === 'rejected' ? `the message was rejected (${answer})` : answer;
    return failureSentence(recipient, event.result, why);
  }
  if (row !== undefined && isNotice(row.reason) && row.reason !== 'shift')
    return sentences.noticeLine(event, row.reason, state)?.text ?? '';
  if (firing.length > 0 || resolved.length === 0)
    return withDetails(deliverySentence(recipient, sentences.deliveryKindOf(row)));
  const ending = unrecovered === undefined ? 'resolved' : unrecoveredIn(state, unrecovered);
  return sentences.endingSentence(recipient, ending ?? 'ended');
}
