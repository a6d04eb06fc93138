/**
 * The time line: turns what an entry did into events, in the order of cause and effect: requests,
 * crossed conditions, alerts that start or stop firing, decisions, attempts and outcomes.
 *
 * Promise: it shows what the fold reports and derives nothing from states. An entry without a
 * visible change gives no event and takes very little time. Where the state is not known, it shows
 * what was recorded.
 */

import { logTimeOf } from '../../../projections/client-time.ts';
import { silenceStatus } from '../../../projections/suppressors/silences.ts';
import type { Silence, State } from '../../../projections/state.ts';
import { entries } from '../../../projections/store/table.ts';
import { changesBetween } from './configuration-changes.ts';
import { eventsOf } from './fact-events.ts';
import type { Folded } from '../recording/fold.ts';
import { recordedEvents } from './recorded-events.ts';
import type { TimelineEvent } from './timeline-event.ts';

export class TimeLine {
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
    if (before === null || after === null) return recordedEvents(folded);
    if (transitions.length === 0 && batch.at < this.#silenceEnds.next) return NONE;
    const place = { index, at: batch.at };
    const changed = (event: TimelineEvent): TimelineEvent =>
      event.what === 'config' ? { ...event, changes: changesIn(before, after) } : event;
    const events = [
      ...this.#silenceEnds.until(batch.at, index),
      ...transitions.flatMap((transition) => eventsOf(transition, place, term)).map(changed),
    ];
    if (after.silences !== before.silences) this.#silenceEnds.begin(after, batch.at);
    return events.sort((a, b) => STAGES[a.what] - STAGES[b.what]);
  }
}

const NONE: readonly TimelineEvent[] = [];

function changesIn(before: State, after: State): readonly string[] | null {
  if (before.config === null || after.config === null) return null;
  return changesBetween(before.config.command, after.config.command);
}

/** The place of each kind of event among those of one entry: causes come before effects. */
const STAGES: Readonly<Record<TimelineEvent['what'], number>> = {
  damage: 0,
  unreadable: 0,
  snapshot: 0,
  gap: 0,
  lost: 0,
  leader: 0,
  config: 0,
  admin: 0,
  silence: 0,
  expired: 0,
  interval: 0,
  breach: 1,
  recovered: 1,
  deferred: 1,
  firing: 1,
  resolved: 1,
  notify: 2,
  withhold: 2,
  attempt: 3,
  outcome: 3,
  dropped: 4,
  replaced: 4,
  ignored: 4,
};

/** Every kind of event, in the order of cause and effect. */
export const EVENT_KINDS = Object.keys(STAGES) as readonly TimelineEvent['what'][];

/** Silences end without a command, so this class finds their ends for the time line. */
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
