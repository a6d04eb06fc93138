/** Declares what the timeline needs of its source, which is either a replay of the log or a reader of the journal. */

import type { Labels } from '#commands/labels.ts';
import type { Alert, AlertingState } from '#state/state.ts';
import type { AlertFilter } from './alert-filter.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** All times are log time. The states and lookups are about the entry of the event that was yielded last. */
export interface TimelineSource {
  /** Selects the alerts whose events are yielded. Null selects all events. */
  readonly alertFilter: AlertFilter | null;
  /** The states after and before the entry; null if they are unknown. */
  readonly state: AlertingState | null;
  readonly stateBefore: AlertingState | null;
  /** The last entry that was read. If the range ends at a time, that is the first entry after the range. */
  readonly tally: { readonly lastIndex: number; readonly lastAt: number };
  /** Yields the events of the range, in order. Call it only once. */
  events(): AsyncIterable<TimelineEvent>;
  /** Returns an alert that an event mentions, even if the entry has removed that alert. */
  alertOf(fingerprint: string): Alert | undefined;
  /** Returns the labels of such an alert. They may be known even if the state is unknown. */
  labelsOf(fingerprint: string): Labels | undefined;
}
