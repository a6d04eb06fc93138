/** Names one alert with its place, so that a confirmation shows a slip such as `web-10` for `web-1`. */

import { counted } from '../../core/counted.ts';
import { alertName } from './alert-names.ts';

type Texts = Readonly<Record<string, string>>;

/** The labels that name a workload, a host, and a part of a host. A title shows the first label of each list that the alert has. */
const PLACE_LABELS = [
  ['deployment', 'statefulset', 'daemonset', 'job_name', 'persistentvolumeclaim', 'pod'],
  ['host', 'hostname', 'node', 'instance', 'series'],
  ['mountpoint', 'device'],
];
/** These labels name or route an alert, and say nothing of its place. */
const NOT_PLACES = new Set(['alertname', 'severity', 'priority', 'team', 'tags', 'intake']);
/** The most labels that stand in for the place of an alert that has none of the `PLACE_LABELS`. */
const OTHER_LABELS_MAX = 3;

/** Returns a text such as `DiskFull on db-1 /var` or `Backlog (queue=mail)`. */
export function alertTitle(labels: Texts, annotations: Texts = {}): string {
  const name = alertName(labels, annotations) ?? 'an alert';
  const place = PLACE_LABELS.flatMap(
    (names) => names.map((each) => labels[each]).find(Boolean) ?? [],
  );
  if (place.length > 0) return `${name} on ${place.join(' ')}`;
  // The ID of an intake's alert is needed only if the alert has no name of its own.
  const needsId = name === labels['intake'];
  const others = Object.entries(labels)
    .filter(([label]) => !NOT_PLACES.has(label) && (label !== 'intake_id' || needsId))
    .slice(0, OTHER_LABELS_MAX)
    .map((pair) => pair.join('='));
  return others.length === 0 ? name : `${name} (${others.join(', ')})`;
}

/** Returns the title of a single alert, or the number of several alerts. */
export function alertsTitle(
  alerts: readonly { readonly labels: Texts; readonly annotations?: Texts }[],
): string {
  const [first] = alerts;
  if (first === undefined || alerts.length > 1) return counted(alerts.length, 'alert');
  return alertTitle(first.labels, first.annotations);
}
