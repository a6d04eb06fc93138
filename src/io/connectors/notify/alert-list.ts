/**
 * Builds the compact list of alerts that is appended to a message which had to be truncated:
 *
 *     Message cut. It is about 41 alerts:
 *     - PodCrashLooping (40): web-1, web-2
 *     - NodeDown (1 resolved)
 *     - 38 left out
 *
 * If space is short, alert names take priority over label values, and firing alerts over resolved alerts.
 */

import { counted } from '#base/lib/text/counted.ts';
import type { KeyValues } from '#base/template/data.ts';
import { isPrivateKey } from '#base/template/private-keys.ts';
import { labelValue } from '#commands/labels.ts';
import type { NotifiedAlert } from '#state/state.ts';
import { labelsObject } from '#views/views.ts';
import type { NotificationTexts } from './notification-texts.ts';

/** The maximum number of lines in the list, and of alerts whose labels it shows. No message has space for more. */
const LISTED_MAX = 2_000;

/** An alert name or label value is truncated to this many characters. */
const VALUE_MAX = 100;

/** The labels that are tried first to tell apart alerts with the same name. */
const IDENTIFYING = ['pod', 'instance', 'host', 'node', 'series'];

/** One line of the list: the alerts with the same name and status. */
interface Line {
  readonly name: string;
  readonly resolved: boolean;
  count: number;
  readonly labels: KeyValues[];
}

type Size = (text: string) => number;

/**
 * Returns the list, which starts with an empty line. Its length, as measured by `size`, is at most `max`. Returns the
 * empty string if not even the heading fits.
 */
export function alertList(
  { alerts, data }: Pick<NotificationTexts, 'alerts' | 'data'>,
  max: number,
  size: Size,
): string {
  const { length } = alerts;
  const heading = `\n\nMessage cut. It is about ${counted(length, 'alert')}:`;
  const ending = (count: number): string => (count === 0 ? '' : `\n- ${count} left out`);
  const capacity = max - size(heading + ending(length));
  if (capacity < 0) return '';
  const lines = linesOf(alerts);
  const allValues = (labels: KeyValues): string =>
    Object.entries(labels)
      .filter(([name]) => name !== 'alertname' && !Object.hasOwn(data.CommonLabels, name))
      .filter(([name]) => !isPrivateKey(name))
      .map(([, value]) => sanitizeValue(value))
      .join(' ');
  const fewValues = (line: Line): string[] => {
    if (line.count === 1) return [];
    const name = identifyingLabel(line.labels);
    return line.labels.map((each) =>
      name === null ? allValues(each) : sanitizeValue(each[name] ?? ''),
    );
  };
  const full = formatLines(lines, (line) => line.labels.map(allValues), capacity, size);
  const { text, count } = full.isWhole ? full : formatLines(lines, fewValues, capacity, size);
  return heading + text + ending(length - count);
}

/** Returns the distinct alert names, at most {@link LISTED_MAX}. */
export function alertNames(alerts: readonly NotifiedAlert[]): string[] {
  const names = new Set<string>();
  for (const alert of alerts) {
    if (names.add(nameOf(alert)).size >= LISTED_MAX) break;
  }
  return [...names];
}

function nameOf({ labels }: NotifiedAlert): string {
  return labelValue(labels, 'alertname');
}

function linesOf(alerts: readonly NotifiedAlert[]): Line[] {
  let lineCount = 0;
  let labelCount = 0;
  return [false, true].flatMap((resolved) => {
    const lines = new Map<string, Line>();
    for (const alert of alerts) {
      if (alert.resolved !== resolved) continue;
      const name = nameOf(alert);
      if (!lines.has(name) && lineCount++ < LISTED_MAX) {
        lines.set(name, { name, resolved, count: 0, labels: [] });
      }
      const line = lines.get(name);
      if (line === undefined) continue;
      line.count++;
      if (labelCount++ < LISTED_MAX) line.labels.push(labelsObject(alert.labels));
    }
    return [...lines.values()];
  });
}

/** Returns the name of a label that has a different value in each of the label sets, or null if there is none. */
function identifyingLabel(labels: readonly KeyValues[]): string | null {
  const names = [...IDENTIFYING, ...Object.keys(labels[0] ?? {})];
  const differs = (name: string): boolean =>
    new Set(labels.map((each) => each[name])).size === labels.length;
  return names.find((name) => !isPrivateKey(name) && differs(name)) ?? null;
}

/**
 * Formats as many lines and label values as fit into `max`. `count` is the number of alerts that the result identifies.
 */
function formatLines(
  lines: readonly Line[],
  valuesOf: (line: Line) => readonly string[],
  max: number,
  size: Size,
): { readonly text: string; readonly count: number; readonly isWhole: boolean } {
  let capacity = max;
  let count = 0;
  const takes = (part: string): boolean => {
    const isTaken = size(part) <= capacity;
    if (isTaken) capacity -= size(part);
    return isTaken;
  };
  const named = lines.filter((line) => takes(titleOf(line)));
  let isWhole = named.length === lines.length;
  const texts = named.map((line) => {
    const values = valuesOf(line);
    const end = values.findIndex((value) => !takes(`, ${value}`));
    if (end >= 0) isWhole = false;
    const kept = end < 0 ? values : values.slice(0, end);
    count += line.count === 1 ? 1 : kept.length;
    const text = kept.join(', ');
    return titleOf(line) + (text === '' ? '' : `: ${text}`);
  });
  return { text: texts.join(''), count, isWhole };
}

function titleOf({ name, count, resolved }: Line): string {
  const number = resolved ? ` (${count} resolved)` : count === 1 ? '' : ` (${count})`;
  return `\n- ${sanitizeValue(name) || 'without a name'}${number}`;
}

/** Shortens a value to one line, and breaks up anything that a chat service would read as a tag or a mention. */
function sanitizeValue(value: string): string {
  const start = value
    .slice(0, VALUE_MAX)
    .toWellFormed()
    .replace(/\s+/g, ' ')
    .replace(/<(?=[!@#/a-z])|@(?=(?:all|channel|everyone|here)\b)/gi, '$& ');
  return value.length > VALUE_MAX ? `${start}…` : start;
}
