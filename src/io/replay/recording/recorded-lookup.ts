/**
 * What the record itself says about the ids in a part whose state is not known: the decisions and pushes of that part,
 * and the snapshot that ends it.
 *
 * Promise: nothing is guessed. A fingerprint has the same labels at all times, and a notification the same decision.
 */

import { fingerprint, labelsFrom, type Labels } from '../../../commands/labels.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import { parseMatchers } from '../../config/matcher-text.ts';
import type { Folded } from './fold.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';

type Subject = Pick<
  Extract<TimelineEvent, { readonly what: 'attempt' }>,
  'integration' | 'group' | 'firing' | 'resolved'
>;

/** Alerts, and notifications, that are remembered; the oldest give way. */
const ROWS_MAX = 100_000;

export class RecordedLookup {
  readonly #pushed = new Map<string, Labels>();
  readonly #decided = new Map<string, Subject>();
  readonly #ahead: State | null;

  /** `ahead` is the state of the snapshot that ends the part. */
  constructor(ahead: State | null) {
    this.#ahead = ahead;
  }

  labelsOf(key: string): Labels | undefined {
    const kept = this.#ahead === null ? undefined : get(this.#ahead.alerts, key);
    return kept?.labels ?? this.#pushed.get(key);
  }

  /** The events of an entry, in which attempts and outcomes name what their decision was about. */
  completed({ batch }: Folded, events: readonly TimelineEvent[]): readonly TimelineEvent[] {
    for (const command of batch.commands) {
      if (command.kind !== 'alerts') continue;
      for (const { labels } of command.alerts) remember(this.#pushed, fingerprint(labels), labels);
    }
    return events.map((event) => {
      if (event.what === 'notify' && event.notification !== null) {
        remember(this.#decided, event.notification, event);
      }
      if (event.what !== 'attempt' && event.what !== 'accepted' && event.what !== 'outcome')
        return event;
      const kept =
        this.#ahead === null ? undefined : get(this.#ahead.notifications, event.notification);
      const { firing, group, integration, resolved } =
        kept ?? this.#decided.get(event.notification) ?? event;
      return { ...event, integration, group, firing, resolved };
    });
  }
}

function remember<Row>(rows: Map<string, Row>, key: string, row: Row): void {
  rows.set(key, row);
  if (rows.size > ROWS_MAX) rows.delete(rows.keys().next().value ?? key);
}

/** The labels at the end of a group's key as text, for a group that is gone or was never known. */
export function labelsTextInKey(key: string): string {
  return /:(\{(?:[^"{}]|"(?:[^"\\]|\\.)*")*\})$/s.exec(key)?.[1] ?? key.replace(/^\d+ /, '');
}

/** The same as labels, which all alerts of the group have. */
export function labelsInKey(key: string): Labels {
  const parsed = parseMatchers(labelsTextInKey(key), false);
  return parsed.ok ? labelsFrom(parsed.value.map(({ name, value }) => [name, value])) : [];
}
