/**
 * The timeline: turns what an entry did into events, in the order of cause and effect: requests,
 * crossed conditions, alerts that start or stop firing, decisions, attempts and outcomes.
 *
 * Promise: it shows what the fold reports and derives nothing from states. An entry without a
 * visible change gives no event and takes very little time. Where the state is not known, it shows
 * what was recorded.
 */

import { logTimeOf } from '../../../projections/time/client-time.ts';
import { silenceStatus } from '../../../projections/suppressors/silences.ts';
import type { Silence, State } from '../../../projections/state.ts';
import { entries } from '../../../projections/store/table.ts';
import type { Folded } from '../recording/fold.ts';
import { byStage, eventsOf, recordedEvents, type TimelineEvent } from './timeline-event.ts';

export class Timeline {
  readonly #silenceEnds = new SilenceEnds();

  /** Begins with a state that is taken as a whole. */
  begin(state: State, at: number): void {
    this.#silenceEnds.begin(state, at);
  }

  /** The state is unknown from here on, and with it the active silences. */
  invalidate(): void {
    this.#silenceEnds.forget();
  }

  /** Skips an entry whose events are not needed. */
  pass({ after, batch, before, index }: Folded): void {
    if (before === null || after === null) return;
    for (const _ of this.#silenceEnds.until(batch.at, index)) continue;
    if (after.silences !== before.silences) this.#silenceEnds.begin(after, batch.at);
  }

  /** What happened in one entry. */
  events(folded: Folded): readonly TimelineEvent[] {
    const { after, batch, before, index, term, transitions } = folded;
    if (before === null || after === null) return recordedEvents(index, term, batch);
    if (transitions.length === 0 && batch.at < this.#silenceEnds.next) return NONE;
    const position = { index, at: batch.at };
    const events = [
      ...this.#silenceEnds.until(batch.at, index),
      ...transitions.flatMap((transition) => eventsOf(transition, position, folded)),
    ];
    if (after.silences !== before.silences) this.#silenceEnds.begin(after, batch.at);
    return events.sort(byStage);
  }
}

const NONE: readonly TimelineEvent[] = [];

/** Silences end without a command, so this class finds their ends for the timeline. */
class SilenceEnds {
  #ends = new Map<string, Silence>();
  /** When the next one ends; Infinity when none does. */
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

  /** The silences whose time was over by `at`, and not before. */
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
