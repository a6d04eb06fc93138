/** Folds the events of a range that say the same again, and words them. It has no markup. */

import { counted } from '../../core/counted.ts';

/** An event of `GET /history/timeline?texts=true`. Only some kinds have the optional fields. */
export interface Told {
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
  /** Of a definition. */
  readonly kind?: string;
  readonly name?: string;
  readonly change?: string;
  readonly firing?: readonly string[];
  readonly resolved?: readonly string[];
  readonly alerts?: readonly string[];
}

/** The newest first. */
export type Repeats = readonly [Told, ...Told[]];

/** Each fold has the place of its newest event; `events` has the newest first. */
export function folded(events: readonly Told[]): ReadonlyMap<string, Repeats> {
  const folds = new Map<string, [Told, ...Told[]]>();
  for (const event of events) {
    const key = JSON.stringify(keyOf(event));
    const fold = folds.get(key);
    if (fold === undefined) folds.set(key, [event]);
    else fold.push(event);
  }
  return folds;
}

function keyOf({ fingerprint, group, result, subject, text, what }: Told): readonly unknown[] {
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

/** A kind without a word here is called by its name. */
export function wordOf({ cause, change, result, what }: Told): string {
  if (what === 'resolved' && cause === 'replaced') return 'replaced';
  if (what === 'definition') return change ?? what;
  return WORDS[what === 'outcome' ? (result ?? what) : what] ?? what;
}

/** `fired 14 times, resolved 13 times`. */
export function timesText(repeats: Repeats): string {
  const counts = new Map<string, number>();
  for (const word of repeats.map(wordOf).sort()) counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts]
    .map(([word, count]) => `${word} ${count === 1 ? 'once' : counted(count, 'time')}`)
    .join(', ');
}

/** The fingerprints of the alerts that an event is about. */
export function alertsOf({
  alerts = [],
  fingerprint,
  firing = [],
  resolved = [],
}: Told): readonly string[] {
  return fingerprint === undefined ? [...firing, ...resolved, ...alerts] : [fingerprint];
}

/** A delivery names its alerts only by fingerprint, so the labels of its group stand for them. */
export function textOf({
  change = '',
  firing = [],
  group = '',
  resolved = [],
  text,
  what,
}: Told): string {
  // The word of the entry says the beginning.
  if (what === 'definition') return text.slice(change.length).replace(/^[:,]? /, '');
  if (what !== 'outcome' || group === '') return text.replace(/ \[[0-9a-f]{16}\]$/, '');
  const labels = group.slice(group.indexOf('}:{') + 2);
  const counts = Object.entries({ firing, resolved })
    .filter(([, { length }]) => length > 0)
    .map(([state, { length }]) => `${length} ${state}`);
  return `${counts.join(', ')} of ${labels}: ${text}`;
}
