/**
 * Resolves fingerprints and notification ids in a part of the log whose state is unknown. It uses the decisions and
 * pushes recorded in that part, and the snapshot that ends the part.
 *
 * This involves no guessing, because a fingerprint always has the same labels, and a notification always has the same
 * decision.
 */

import { fingerprint, labelsFrom, type Labels } from '#commands/labels.ts';
import { parseMatchers } from '#config/matcher-text.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { Folded } from '../recording/fold.ts';
import type { TimelineEvent } from './timeline-event.ts';

type Subject = Pick<
  Extract<TimelineEvent, { readonly what: 'attempt' }>,
  'integration' | 'group' | 'firing' | 'resolved'
>;

/** The most alerts, and the most notifications, that are remembered. Beyond this the oldest are dropped. */
const ROWS_MAX = 100_000;

export class RecordedLookup {
  readonly #pushed = new Map<string, Labels>();
  readonly #decided = new Map<string, Subject>();
  readonly #ahead: State | null;

  /** `ahead` is the state in the snapshot that ends the unknown part, or null if there is none. */
  constructor(ahead: State | null) {
    this.#ahead = ahead;
  }

  labelsOf(key: string): Labels | undefined {
    const kept = this.#ahead === null ? undefined : get(this.#ahead.alerts, key);
    return kept?.labels ?? this.#pushed.get(key);
  }

  /** Returns the events of an entry, with the integration, group and alerts filled in for attempts and outcomes. */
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

/**
 * Extracts the labels, as a string, from the end of a group's key. It is needed for a group that the state does not
 * have.
 */
export function labelsTextInKey(key: string): string {
  return /:(\{(?:[^"{}]|"(?:[^"\\]|\\.)*")*\})$/s.exec(key)?.[1] ?? key.replace(/^\d+ /, '');
}

/** Like {@link labelsTextInKey}, but parses the labels. All alerts of the group have these labels. */
export function labelsInKey(key: string): Labels {
  const parsed = parseMatchers(labelsTextInKey(key), false);
  return parsed.ok ? labelsFrom(parsed.value.map(({ name, value }) => [name, value])) : [];
}
