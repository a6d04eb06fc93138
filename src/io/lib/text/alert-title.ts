/** Names one alert with its place. Messages, the page of a link, the browser, `explain` and reports all use this title. */

import { labelValue, type Labels } from '../../../commands/labels.ts';
import { PAGE_ALERT_NAME } from '../../../commands/on-call/pages.ts';
import type { KeyValues } from '../../template/data.ts';
import { nameWithPlace, placeLabels, placeText } from './alert-places.ts';
import { intakeHeadline } from './intake-text.ts';
import { oneLine } from './message-words.ts';

/**
 * Returns a title such as `DiskFull on db-1 /var`. `placeNames` are the names of the labels that make up the place. To
 * tell several alerts of one name apart, pass the result of {@link placeLabels} for all of these alerts.
 */
export function alertTitle(
  labels: Labels,
  annotations: KeyValues,
  placeNames = placeLabels([labels]),
): string {
  return headlineOf(labels, annotations) ?? nameWithPlace(labels, placeText(labels, placeNames));
}

/** Returns the title of an intake's alert or of a page by hand, whose `alertname` says too little. Otherwise undefined. */
export function headlineOf(labels: Labels, annotations: KeyValues): string | undefined {
  return intakeHeadline(labels, annotations) ?? pageHeadline(labels, annotations);
}

/** Returns a title such as `Page from ana to ben`, or undefined if the alert is no page by hand. */
export function pageHeadline(labels: Labels, { description = '' }: KeyValues): string | undefined {
  const author = /^Paged by (.+)/s.exec(description)?.[1];
  if (labelValue(labels, 'alertname') !== PAGE_ALERT_NAME || author === undefined) return undefined;
  return `Page from ${oneLine(author)} to ${oneLine(labelValue(labels, 'to'))}`;
}
