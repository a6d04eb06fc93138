/** Collapses the repeated events of a range into one entry each. */

import { alertName, isPageByHand } from '#base/lib/text/alert-names.ts';
import { AlikeRuns } from '#base/lib/text/alike-runs.ts';
import type { EventTexts } from '#service/api/history.ts';
import { counted } from '../../../core/counted.ts';

/** An event from `GET /history/timeline?texts=true`. Only some kinds of events have the optional fields. */
export interface HistoryEvent extends EventTexts {
  readonly what: string;
  readonly index: number;
  readonly at: string | null;
  readonly fingerprint?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** For a `page` event: the text of the page by hand. */
  readonly summary?: string;
  readonly value?: number | null;
  readonly result?: string;
  /** For a `firing` event: the alerts that an edit has replaced with this alert. */
  readonly replaces?: readonly string[];
  /** For an event about a notification: its id, the key of its integration, and the receiver's answer. */
  readonly notification?: string;
  readonly integration?: string;
  readonly status?: number;
  readonly detail?: string;
  /** For a failed attempt: the time since which every attempt of its integration has failed. */
  readonly failingSince?: string;
  /** For a `replaced` event: the id of the notification that is sent instead, or null if there is none. */
  readonly replacedBy?: unknown;
  readonly id?: string;
  /** For a `definition` event: the kind and the name of the definition, and how it changed. */
  readonly kind?: string;
  readonly name?: string;
  readonly change?: string;
  /** In a rename: the former name if `change` is `created`, and the new name if it is `deleted`. */
  readonly otherName?: string;
  /** For an `admin` event: what was done. */
  readonly action?: string;
  /** The name of the intake; for a `firing` or `resolved` event of an intake's alert, an object with the summary. */
  readonly intake?: string | { readonly summary: string };
  readonly firing?: readonly string[];
  readonly resolved?: readonly string[];
  readonly alerts?: readonly string[];
}

/** Returns the name of the event's alert, as the list of alerts shows it. */
export function alertNameOf({ intake, labels = {} }: HistoryEvent): string | undefined {
  return alertName(labels, typeof intake === 'object' ? { summary: intake.summary } : {});
}

/** The occurrences of one repeated event, newest first. */
export type Repeats = readonly [HistoryEvent, ...HistoryEvent[]];

/**
 * Groups repeated events. `events` must be ordered newest first, and each group takes the position of its newest event.
 */
export function groupRepeats(events: readonly HistoryEvent[]): ReadonlyMap<string, Repeats> {
  const groups = new Map<string, [HistoryEvent, ...HistoryEvent[]]>();
  const pages = new Set(events.filter(isOfPage).map(({ fingerprint }) => fingerprint));
  for (const event of events) {
    // A newer notification takes over, so nothing is lost, and the attempts of that notification are listed.
    if (event.what === 'replaced' && typeof event.replacedBy === 'string') continue;
    // A rename is a `deleted` and a `created` event. The `created` event stands for both.
    if (event.change === 'deleted' && event.otherName !== undefined) continue;
    // All events of a page by hand share an entry. Only a message that has not arrived keeps its own entry.
    const alerts = alertsOf(event);
    const isPart = alerts.length === 1 && pages.has(alerts[0]) && !isTrouble(event);
    const key = JSON.stringify(isPart ? alerts : keyOf(event));
    const repeats = groups.get(key);
    if (repeats === undefined) groups.set(key, [event]);
    else repeats.push(event);
  }
  return groups;
}

/** Whether an event has the labels of a page by hand. */
export function isOfPage({ labels = {} }: HistoryEvent): boolean {
  return isPageByHand(labels);
}

/** An entry shows the time of its newest event. Returns the suffix for the sentence of an event a minute or more before it. */
export function ownTimeText({ at }: HistoryEvent, [newest]: Repeats): string {
  return Date.parse(newest.at ?? '') - Date.parse(at ?? '') >= 60_000 ? ` (at ${at})` : '';
}

function isTrouble({ result = 'delivered', what }: HistoryEvent): boolean {
  return result !== 'delivered' || what === 'dropped';
}

/** Alike alerts share an entry if there are at least this many. */
const ALIKE_MIN = 3;

/**
 * Merges the entries of alerts that have the same name and severity, and to which the same thing happened at about the
 * same time. An alert that has done more than fire and resolve once keeps its own entry, so that flapping stays visible.
 */
export function mergeAlike(groups: ReadonlyMap<string, Repeats>): ReadonlyMap<string, Repeats> {
  const runs: [string, Repeats][][] = [];
  const open = new AlikeRuns<(typeof runs)[number]>();
  for (const entry of groups) {
    const [, repeats] = entry;
    const [{ at, fingerprint, labels, mergeKey }] = repeats;
    const isOfAlert =
      labels !== undefined &&
      fingerprint !== undefined &&
      repeats.length <= 2 &&
      !isPageByHand(labels);
    const kind = JSON.stringify([mergeKey, alertNameOf(repeats[0]), labels?.['severity']]);
    if (!isOfAlert) continue;
    const run = open.runOf(kind, Date.parse(at ?? ''), () => []);
    if (run.push(entry) === 1) runs.push(run);
  }
  const merged = new Map(groups);
  for (const entries of runs) {
    const [first, ...others] = entries;
    if (first === undefined || entries.length < ALIKE_MIN) continue;
    const [key, [newest, ...rest]] = first;
    const older = [...rest, ...others.flatMap(([, repeats]) => repeats)];
    merged.set(key, [newest, ...older.sort((a, b) => b.index - a.index)]);
    for (const [each] of others) merged.delete(each);
  }
  return merged;
}

function keyOf(event: HistoryEvent): readonly unknown[] {
  const { failingSince, fingerprint, mergeKey, result, subject, what } = event;
  if (what === 'firing' || what === 'resolved') return [fingerprint];
  // All failed attempts of one outage share an entry, whichever alerts they were about.
  if (result === 'retry' && failingSince !== undefined) return [subject, failingSince];
  return [subject, mergeKey];
}

/** Counts the occurrences in words, such as `fired 14 times, resolved 13 times`. */
export function timesText(repeats: Repeats): string {
  const counts = new Map<string, number>();
  for (const word of repeats.map(({ label }) => label).sort())
    counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts]
    .map(([word, count]) => `${word} ${count === 1 ? 'once' : counted(count, 'time')}`)
    .join(', ');
}

/** Returns the fingerprints of the alerts that an event concerns. */
export function alertsOf({
  alerts = [],
  fingerprint,
  firing = [],
  resolved = [],
}: HistoryEvent): readonly string[] {
  return fingerprint === undefined ? [...firing, ...resolved, ...alerts] : [fingerprint];
}
