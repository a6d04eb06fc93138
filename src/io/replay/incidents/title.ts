/** Names an incident. The list, the page of an incident and its report all use this title. */

import { placeLabels, placeTexts, nameWithPlace } from '#base/lib/text/alert-places.ts';
import { contextSuffix, headlineOf } from '#base/lib/text/alert-title.ts';
import { countedWithCommas } from '#base/lib/text/counted.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import { textsOf } from './firing.ts';
import type { Incident } from './incident.ts';
import type { Members } from './members.ts';

/** A title names up to this many places. It counts further places. */
const PLACES_MAX = 2;
/** The labels of a place are chosen from this many alerts, which bounds the work for a storm. */
const SAMPLE_MAX = 20;
/** The plural with which a title counts the values of a label. */
const PLURALS: ReadonlyMap<string, string> = new Map([
  ...['host', 'hostname', 'instance'].map((name) => [name, 'hosts'] as const),
  ...['node', 'pod', 'deployment', 'device'].map((name) => [name, `${name}s`] as const),
  ['series', 'series'],
]);

/** Returns a title such as `DiskFull on db-1 /var`, `HostDown on 62 hosts` or `HostDown on web-1 and 2 other alerts`. */
export function incidentTitle({ first }: Incident, { all }: Members): string {
  // Alerts that differ only in their severity, such as the levels of a check, are one problem in one place.
  const problemOf = (labels: Labels): string =>
    JSON.stringify([...labelPairs(labels)].filter(([name]) => name !== 'severity'));
  const alerts = [
    ...new Map(all.map(({ latest: { labels } }) => [problemOf(labels), labels])).values(),
  ];
  const name = labelValue(first.labels, 'alertname');
  const texts = textsOf(first);
  // The alerts of an intake share one name whatever their problem is.
  const hasHeadline = headlineOf(first.labels, texts) !== undefined;
  const namesakes = hasHeadline
    ? [first.labels]
    : alerts.filter((labels) => labelValue(labels, 'alertname') === name);
  const title =
    namesakes.length > 1
      ? nameWithPlace(first.labels, placesOf(namesakes)) + contextSuffix(namesakes)
      : texts.title;
  const others = alerts.length - namesakes.length;
  return others > 0 ? `${title} and ${countedWithCommas(others, 'other alert')}` : title;
}

/** Returns words such as `web-1, web-2`, `62 hosts` or `queue=mail and 7 more`. */
function placesOf(namesakes: readonly Labels[]): string {
  const names = placeLabels(namesakes.slice(0, SAMPLE_MAX));
  const places = placeTexts(namesakes.slice(0, PLACES_MAX), names);
  if (namesakes.length <= PLACES_MAX) return places.join(', ');
  const [label = ''] = names;
  const plural = PLURALS.get(label);
  const count = new Set(namesakes.map((labels) => labelValue(labels, label))).size;
  return plural !== undefined && count > 1
    ? countedWithCommas(count, plural, plural)
    : listText(places.slice(0, 1), namesakes.length);
}
