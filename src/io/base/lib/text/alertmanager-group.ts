/**
 * Words a group that Alertmanager or Grafana has sent as one event, in the format of PagerDuty or Opsgenie. The default
 * title of such an event has only the labels that all alerts share. The hosts and the summaries are in a list of the
 * alerts, which is the detail `firing` or a part of the description.
 */

import { labelsFrom, labelValue, type Labels } from '#commands/labels.ts';
import type { KeyValues } from '../../template/data.ts';
import { nameWithPlace, placeLabels, placeTexts } from './alert-places.ts';
import { counted } from './counted.ts';
import { listText, oneLine } from './message-words.ts';

/** The most alerts of the list that are read for a message. The title says how many there are in all. */
const READ_MAX = 20;
/** The most places that the headline names. */
const PLACES_MAX = 3;
/** The summary of an alert is cut to this many characters. */
const TEXT_MAX = 1_024;

interface Member {
  readonly labels: Labels;
  readonly summary: string;
}

interface GroupInWords {
  /** Words such as `HostDown on web-1, web-2 (critical)`. */
  readonly headline: string;
  readonly text: string;
  readonly annotations: KeyValues;
}

/**
 * `title` begins with a status such as `[FIRING:2]`. Returns null if the event has no list of alerts, or if the title
 * has words of the sender's own, which must not be lost.
 */
export function groupInWords(
  title: string,
  { description = '', firing = description, url = '' }: KeyValues,
  severityOfEvent: string,
): GroupInWords | null {
  const members = firingMembersOf(firing, READ_MAX);
  const [first] = members;
  if (first === undefined) return null;
  const values = new Set(first.labels.flatMap((each) => each.split(/[\s()]+/)));
  const words = title.slice(title.indexOf(']') + 1).split(/[\s()]+/);
  if (!words.every((word) => word === '' || values.has(word))) return null;
  const name = labelValue(first.labels, 'alertname');
  const alike = members
    .map(({ labels }) => labels)
    .filter((labels) => labelValue(labels, 'alertname') === name);
  const total = Math.max(members.length, Number(/\d+/.exec(title)?.[0] ?? 0));
  const count = alike.length === members.length ? total : alike.length;
  const places = placeTexts(alike.slice(0, PLACES_MAX), placeLabels(alike));
  const where = places.length === 0 ? '' : listText(places, count);
  const severity = oneLine(labelValue(first.labels, 'severity')) || severityOfEvent;
  const others = total > count ? ` and ${counted(total - count, 'other alert')}` : '';
  return {
    headline: `${nameWithPlace(first.labels, where)}${severity && ` (${severity})`}${others}`,
    text: oneLine(first.summary, TEXT_MAX),
    annotations: { url },
  };
}

/** Returns the first `countMax` firing alerts of a list, which is JSON or the text of the sender's default template. */
export function firingMembersOf(list: string, countMax: number): readonly Member[] {
  const ofJson = list.startsWith('[') ? membersOfJson(list, countMax) : [];
  const members = ofJson.length > 0 ? ofJson : membersOfText(list, countMax);
  return members.filter(({ labels }) => labels.length > 0);
}

/** Reads the firing alerts from a text in which each alert has the sections `Labels:` and `Annotations:`. */
function membersOfText(text: string, countMax: number): readonly Member[] {
  // The first heading is Alertmanager's, and the second is Grafana's.
  const [firing = ''] = text.split(/Alerts Resolved:|\*\*Resolved\*\*/, 1);
  const pairsOf = (section = ''): KeyValues =>
    Object.fromEntries(
      Array.from(section.matchAll(/^ - (.+?) = (.*)/gm), ([, name = '', value = '']) => [
        name,
        value,
      ]),
    );
  return firing
    .split(/^Labels:$/m, countMax + 1)
    .slice(1)
    .flatMap((item) => {
      const [labels, annotations] = item.split(/^Annotations:$/m, 2);
      // The sender may have cut its text in the middle of the labels.
      return annotations === undefined ? [] : memberOf(pairsOf(labels), pairsOf(annotations));
    });
}

/** Reads the list that newer versions of Alertmanager send to PagerDuty. A list that was cut is no JSON, and gives no alerts. */
function membersOfJson(text: string, countMax: number): readonly Member[] {
  const textsOf = (value: unknown): KeyValues =>
    Object.fromEntries(Object.entries(value ?? {}).filter(([, each]) => typeof each === 'string'));
  try {
    const items = JSON.parse(text) as readonly (Readonly<Record<string, unknown>> | null)[];
    return items
      .slice(0, countMax)
      .map((item) => memberOf(textsOf(item?.['labels']), textsOf(item?.['annotations'])));
  } catch {
    return [];
  }
}

function memberOf(
  labels: KeyValues,
  { description = '', summary = description }: KeyValues,
): Member {
  return { labels: labelsFrom(Object.entries(labels)), summary };
}
