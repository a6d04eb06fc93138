/** Fills the columns WHO/ALERT and DETAIL of the default table of `tocsin replay`. */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { readableIdOf } from '#base/lib/text/intake-text.ts';
import type { KeyValues } from '#base/template/data.ts';
import { INTAKE_ID_LABEL } from '#commands/input/intakes.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { causeName, groupName, mutedPhrase } from '#service/queries/wording/names.ts';
import { labelsObject } from '#views/views.ts';
import { nothingSent } from '../timeline/message-sentences.ts';
import {
  alertsOf,
  definitionOf,
  sentenceOf,
  technicalText,
  whoText,
  withUnknownEffect,
  type EventKind,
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
  // The labels of an intake's event are only a guess at its alert.
  const alerts = event.what === 'intakeEvent' ? [] : alertsOf(event);
  const muted = mutedTexts(event, run);
  const isAllMuted = event.what === 'withhold' && event.reason === 'every alert is muted';
  if (muted.length > 0 && (isAllMuted || !isSelected(alerts, run))) return muted;
  const detail = withUnknownEffect(event, detailOf(event, run));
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
  const nothing = nothingSent(event.integration, run.state);
  return Array.from(byCause, ([cause, alerts]) => {
    const detail = withUnknownEffect(event, `${nothing}: ${cause}`);
    return { what: 'withhold', ...subjectOf(event, alerts, run), detail };
  });
}

function isSelected(fingerprints: readonly string[], { alertFilter }: TimelineSource): boolean {
  return alertFilter?.hasAny(fingerprints) ?? true;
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

function detailOf(event: TimelineEvent, { state }: TimelineSource): string {
  // In an unknown part of the log, an attempt and its outcome have only the id of their notification.
  const lacksRecipient = 'integration' in event && event.integration === '' && !('reason' in event);
  // A reader needs the ids of an input, such as the id of a silence, to look it up or to undo it.
  if (lacksRecipient || definitionOf(event).stage === 'input') return technicalText(event);
  const { text } = sentenceOf(event, { state });
  if (event.what !== 'firing') return text;
  const value = event.value === null ? '' : ` · value ${numberText(event.value)}`;
  return `${text}${value} [${event.fingerprint}]`;
}
