/** Names one alert with its place. Messages, the page of a link, the browser, `explain` and reports all use this title. */

import { labelValue, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import type { KeyValues } from '../../template/data.ts';
import { CONTEXT_LABELS, nameWithPlace, placeLabels, placeText } from './alert-places.ts';
import { intakeHeadline } from './intake-text.ts';
import { oneLine } from './message-words.ts';

/** Returns a title such as `DiskFull on db-1 /var (staging)`, for an alert that is named without others beside it. */
export function alertTitle(labels: Labels, annotations: KeyValues): string {
  return (
    headlineOf(labels, annotations) ??
    titleAmong(labels, placeLabels([labels])) + contextSuffix([labels])
  );
}

/** Returns the end of a title, such as ` (staging)`, with the context that all these alerts share. It may be empty. */
export function contextSuffix([first = [], ...others]: readonly Labels[]): string {
  const context = CONTEXT_LABELS.filter((name) => name !== 'severity')
    .filter((name) => others.every((each) => labelValue(each, name) === labelValue(first, name)))
    .flatMap((name) => oneLine(labelValue(first, name)) || [])
    .join(', ');
  return context && ` (${context})`;
}

/**
 * Returns a title such as `DiskFull on db-1 /var`. `placeNames` is the result of {@link placeLabels} for all listed alerts
 * of that name. An alert that has none of these labels is shown with its own place.
 */
export function titleAmong(labels: Labels, placeNames: readonly string[]): string {
  const place = placeText(labels, placeNames) || placeText(labels, placeLabels([labels]));
  return nameWithPlace(labels, place);
}

/** Returns the title of an intake's alert or of a page by hand, whose `alertname` says too little. Otherwise undefined. */
export function headlineOf(labels: Labels, annotations: KeyValues): string | undefined {
  return intakeHeadline(labels, annotations) ?? pageHeadline(labels, annotations);
}

/** Returns who has opened a page by hand, from its annotations. */
export function pageAuthor({ description = '' }: KeyValues): string | undefined {
  return /^Paged by (.+)/s.exec(description)?.[1];
}

/** Returns a title such as `Page from ana to ben`, or undefined if the alert is no page by hand. */
export function pageHeadline(labels: Labels, annotations: KeyValues): string | undefined {
  const author = pageAuthor(annotations);
  if (labelValue(labels, 'alertname') !== PAGE_ALERT_NAME || author === undefined) return undefined;
  return `Page from ${oneLine(author)} to ${oneLine(labelValue(labels, 'to'))}`;
}
