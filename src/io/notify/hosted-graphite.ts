/**
 * What messages show of the alerts and channels of Hosted Graphite's API.
 *
 * Promise: a message has the user's names for metrics, and never the names of the series that monitors make for them.
 */

import { annotationsFrom, labelPairs, labelValue, type Labels } from '../../commands/labels.ts';
import { ID_ANNOTATION, literal } from '../../projections/conditions/composites.ts';
import type { Notification, NotifiedAlert } from '../../projections/state.ts';
import type { Steps } from '../../projections/store/steps.ts';
import { MESSAGE_TEXT, RELEASED_MESSAGE_TEXT } from '../lib/channel-texts.ts';
import { alertTexts } from '../template/alert-texts.ts';

/** The stored settings of an integration, with today's text if an earlier release made them for a channel. */
export function withCurrentText(settings: string): string {
  return settings.replace(JSON.stringify(RELEASED_MESSAGE_TEXT), () =>
    JSON.stringify(MESSAGE_TEXT),
  );
}

/** A series that the monitor of an alert has polled, or the `up` of that monitor. */
const MONITOR_SERIES = /^hg(?:\.[\w-]+\.[a-z]\.[^.]+|-[\w-]+-[a-z]\.up)$/;

export function isOfHostedGraphite({ annotations, labels }: NotifiedAlert): boolean {
  if (labelValue(annotations, 'criteria') === '') return false;
  return (
    labelValue(annotations, ID_ANNOTATION) !== '' ||
    MONITOR_SERIES.test(labelValue(labels, 'series'))
  );
}

/** The notification with the user's metric in each label `series` that names a series of a monitor, and without ids. */
export function* withUsersNames(notification: Notification): Steps<Notification> {
  const alerts: NotifiedAlert[] = [];
  let { groupLabels } = notification;
  for (const alert of notification.alerts) {
    yield;
    if (!isOfHostedGraphite(alert)) {
      alerts.push(alert);
      continue;
    }
    // Annotations read the label, so they are rendered before it changes.
    const texts = alertTexts(alert);
    const series = labelValue(alert.labels, 'series');
    const name = MONITOR_SERIES.test(series) ? (texts['metric'] ?? series) : series;
    const shown = Object.entries(texts).filter(([key]) => key !== ID_ANNOTATION);
    const annotations = annotationsFrom(
      shown.map(([key, text]) => [key, alert.value === null ? text : literal(text)]),
    );
    alerts.push({ ...alert, annotations, labels: withSeries(alert.labels, series, name) });
    groupLabels = withSeries(groupLabels, series, name);
  }
  return { ...notification, alerts, groupLabels };
}

function withSeries(labels: Labels, series: string, name: string): Labels {
  return [...labelPairs(labels)].flatMap((pair) =>
    pair[0] === 'series' && pair[1] === series ? ['series', name] : pair,
  );
}
