/**
 * Adjusts notifications about alerts and channels that were created through the Hosted Graphite API.
 *
 * Such an alert is implemented by a monitor with internal series names. A message shows the user's own metric name in
 * their place.
 */

import { MESSAGE_TEXT, RELEASED_MESSAGE_TEXT } from '#base/lib/channel-texts.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { annotationsFrom, labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import { ID_ANNOTATION, literal } from '#fold/sources/conditions/composites.ts';
import type { Notification, NotifiedAlert } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';

/** Replaces the message template that an earlier release stored in a channel's settings with the current template. */
export function withCurrentText(settings: string): string {
  return settings.replace(JSON.stringify(RELEASED_MESSAGE_TEXT), () =>
    JSON.stringify(MESSAGE_TEXT),
  );
}

/** Matches the internal name of a series that an alert's monitor has polled, or of that monitor's `up` series. */
const MONITOR_SERIES = /^hg(?:\.[\w-]+\.[a-z]\.[^.]+|-[\w-]+-[a-z]\.up)$/;

export function isOfHostedGraphite({ annotations, labels }: NotifiedAlert): boolean {
  if (labelValue(annotations, 'criteria') === '') return false;
  return (
    labelValue(annotations, ID_ANNOTATION) !== '' ||
    MONITOR_SERIES.test(labelValue(labels, 'series'))
  );
}

/**
 * Returns the notification with each internal name in a `series` label replaced by the user's metric name, and without
 * the annotation that holds the alert's id.
 */
export function* withUsersNames(notification: Notification): Interruptible<Notification> {
  const alerts: NotifiedAlert[] = [];
  let { groupLabels } = notification;
  for (const alert of notification.alerts) {
    yield;
    if (!isOfHostedGraphite(alert)) {
      alerts.push(alert);
      continue;
    }
    // Annotations may refer to the `series` label, so render them before the label changes.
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
