/** Collapses the repeated events of a range into one entry each, and provides the wording for the entries. */

import { counted } from '../../core/counted.ts';

/** An event from `GET /history/timeline?texts=true`. Only some kinds of events have the optional fields. */
export interface HistoryEvent {
  readonly what: string;
  readonly index: number;
  readonly at: string | null;
  readonly subject: string;
  readonly text: string;
  readonly fingerprint?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly group?: string;
  readonly result?: string;
  readonly cause?: string;
  readonly id?: string;
  /** For a `definition` event: the kind and the name of the definition, and how it changed. */
  readonly kind?: string;
  readonly name?: string;
  readonly change?: string;
  readonly firing?: readonly string[];
  readonly resolved?: readonly string[];
  readonly alerts?: readonly string[];
}

/** The occurrences of one repeated event, newest first. */
export type Repeats = readonly [HistoryEvent, ...HistoryEvent[]];

/**
 * Groups repeated events. `events` must be ordered newest first, and each group takes the position of its newest event.
 */
export function groupRepeats(events: readonly HistoryEvent[]): ReadonlyMap<string, Repeats> {
  const groups = new Map<string, [HistoryEvent, ...HistoryEvent[]]>();
  for (const event of events) {
    const key = JSON.stringify(keyOf(event));
    const repeats = groups.get(key);
    if (repeats === undefined) groups.set(key, [event]);
    else repeats.push(event);
  }
  return groups;
}

function keyOf({
  fingerprint,
  group,
  result,
  subject,
  text,
  what,
}: HistoryEvent): readonly unknown[] {
  if (what === 'firing' || what === 'resolved') return [fingerprint];
  return [what, subject, result, group ?? text];
}

const WORDS: Readonly<Record<string, string>> = {
  firing: 'fired',
  delivered: 'sent',
  retry: 'failed',
  rejected: 'refused',
  unknown: 'unanswered',
  replaced: 'given up',
  silence: 'silenced',
  expired: 'silence ended',
  config: 'configured',
  ack: 'acknowledged',
  unack: 'unacknowledged',
  step: 'escalated',
  paused: 'escalation paused',
  resumed: 'escalation resumed',
  moved: 'escalation moved',
  stopped: 'escalation ended',
};

/** Returns the word that labels an event, such as `fired`. A kind that `WORDS` lacks is labelled with its own name. */
export function wordOf({ cause, change, result, what }: HistoryEvent): string {
  if (what === 'resolved' && cause === 'replaced') return 'replaced';
  if (what === 'definition') return change ?? what;
  return WORDS[what === 'outcome' ? (result ?? what) : what] ?? what;
}

/** Counts the occurrences in words, such as `fired 14 times, resolved 13 times`. */
export function timesText(repeats: Repeats): string {
  const counts = new Map<string, number>();
  for (const word of repeats.map(wordOf).sort()) counts.set(word, (counts.get(word) ?? 0) + 1);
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

/**
 * Returns the description of an event. A delivery is described by the labels of its group, because the event has only
 * the fingerprints of its alerts.
 */
export function textOf({
  change = '',
  firing = [],
  group = '',
  resolved = [],
  text,
  what,
}: HistoryEvent): string {
  // Drop the first word of the text, because the entry's label already says it.
  if (what === 'definition') return text.slice(change.length).replace(/^[:,]? /, '');
  if (what !== 'outcome' || group === '') return text.replace(/ \[[0-9a-f]{16}\]$/, '');
  const labels = group.slice(group.indexOf('}:{') + 2);
  const counts = Object.entries({ firing, resolved })
    .filter(([, { length }]) => length > 0)
    .map(([state, { length }]) => `${length} ${state}`);
  return `${counts.join(', ')} of ${labels}: ${text}`;
}
