/**
 * Turns folded entries into timeline events. The events of an entry are ordered by cause and effect: requests,
 * breaches, alerts that fire or resolve, decisions, attempts and outcomes.
 *
 * The events come from the transitions that the fold reports, and never from comparing states. So an entry without a
 * visible change has no event and costs very little time. If the state is unknown, the events show the recorded
 * commands.
 */

import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import type { Silence, State } from '#state/state.ts';
import {
  runToCompletion,
  sortInterruptibly,
  type Interruptible,
} from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { Folded } from '../recording/fold.ts';
import type { Position } from './event-definition.ts';
import { configChangesIn } from './events/config.ts';
import { byStage, eventsOf, recordedEvents, type TimelineEvent } from './timeline-event.ts';

export class Timeline {
  readonly #silenceEnds = new SilenceEnds();

  /** Starts the timeline from a complete state, such as a snapshot. */
  begin(state: State, at: number): void {
    this.#silenceEnds.begin(state, at);
  }

  /** Notes that the state is unknown from here on, and forgets the active silences. */
  invalidate(): void {
    this.#silenceEnds.forget();
  }

  /** Skips an entry whose events are not needed. */
  pass({ after, batch, before, index }: Folded): void {
    if (before === null || after === null) return;
    for (const _ of this.#silenceEnds.until(batch.at, index)) continue;
    if (after.silences !== before.silences) this.#silenceEnds.begin(after, batch.at);
  }

  /** Returns the events of one entry. */
  events(folded: Folded): readonly TimelineEvent[] {
    const { after, batch, before, index, term, transitions } = folded;
    if (before === null || after === null) return recordedEvents(index, term, batch);
    if (transitions.length === 0 && batch.at < this.#silenceEnds.next) return NONE;
    const entry = { term, before, after, transitions };
    return runToCompletion(this.eventsInterruptibly({ index, at: batch.at }, entry));
  }

  /** Like {@link events}, for an entry whose states are known. */
  *eventsInterruptibly(
    position: Position,
    entry: Pick<Folded, 'term' | 'transitions'> & Readonly<Record<'before' | 'after', State>>,
  ): Interruptible<readonly TimelineEvent[]> {
    const { after, before, transitions } = entry;
    const events = [...this.silenceEnds(position)];
    for (const transition of transitions) {
      const context =
        transition.kind === 'config'
          ? { ...entry, configChanges: yield* configChangesIn(entry) }
          : entry;
      events.push(...eventsOf(transition, position, context));
      yield;
    }
    if (after.silences !== before.silences) this.#silenceEnds.begin(after, position.at);
    return yield* sortInterruptibly(events, byStage);
  }

  /** Returns the events of an entry that has no transitions: the silences that have ended by its time. */
  silenceEnds({ at, index }: Position): Iterable<TimelineEvent> {
    return at < this.#silenceEnds.next ? NONE : this.#silenceEnds.until(at, index);
  }
}

const NONE: readonly TimelineEvent[] = [];

/** Creates the events for silences that reach their scheduled end, which no command or transition reports. */
class SilenceEnds {
  #ends = new Map<string, Silence>();
  /** When the next silence ends; Infinity if no silence is pending or active. */
  next = Infinity;

  begin(state: State, at: number): void {
    const open = [...entries(state.silences)].filter(
      ([, silence]) => silenceStatus(silence, at) !== 'expired',
    );
    this.#ends = new Map(open);
    this.#findNext();
  }

  forget(): void {
    this.#ends.clear();
    this.#findNext();
  }

  /** Yields an event for each silence that has ended by `at` and was not reported yet. */
  *until(at: number, index: number): Generator<TimelineEvent> {
    if (at < this.next) return;
    for (const [id, silence] of this.#ends) {
      const endsAt = logTimeOf(silence.endsAt, silence);
      if (endsAt > at) continue;
      const { matchers, createdBy } = silence;
      this.#ends.delete(id);
      const cause = 'its time was over';
      yield { index, at: endsAt, what: 'expired', id, cause, matchers, createdBy };
    }
    this.#findNext();
  }

  #findNext(): void {
    this.next = Infinity;
    for (const silence of this.#ends.values()) {
      this.next = Math.min(this.next, logTimeOf(silence.endsAt, silence));
    }
  }
}
