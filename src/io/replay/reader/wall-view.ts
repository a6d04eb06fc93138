/** Shows a tool the events, entries and states of a history reader with the times of the wall clock. */

import type { AlertingState } from '#state/state.ts';
import { KEYED_TABLES } from '../journal/sections.ts';
import type { BelievedClock } from '../recording/believed-clock.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Moment, Question } from './question.ts';

const TABLES_WITH_TIMES = [...KEYED_TABLES, 'config'] as const;

export class WallView {
  readonly #clock: BelievedClock;
  readonly #states = new WeakMap<AlertingState, AlertingState>();
  readonly #originals = new WeakMap<TimelineEvent, TimelineEvent>();

  constructor(clock: BelievedClock) {
    this.#clock = clock;
  }

  /** Returns a question whose callbacks take log time, and pass wall time on to the callbacks of `question`. */
  question(question: Question): Question {
    const clock = this.#clock;
    const { onEntry, onStart } = question;
    if (clock.isLogTime) return question;
    return {
      ...question,
      onStart: (before, { at, index }) =>
        onStart?.(this.moment(before) as Moment, { index, at: clock.wallTimeOf(at) }),
      onEntry: (entry) =>
        onEntry?.({
          ...entry,
          at: clock.wallTimeOf(entry.at),
          before: this.moment(entry.before),
          after: this.moment(entry.after),
          events: [...this.events(entry.events)],
        }),
    };
  }

  moment(moment: Moment | null): Moment | null {
    const clock = this.#clock;
    if (moment === null || clock.isLogTime) return moment;
    let state = this.#states.get(moment.state);
    if (state === undefined) {
      const tables = TABLES_WITH_TIMES.map((name) => [name, clock.inWallTime(moment.state[name])]);
      state = { ...moment.state, ...Object.fromEntries(tables) } as AlertingState;
      this.#states.set(moment.state, state);
    }
    const { removedAlerts } = moment;
    return { state, removedAlerts, waiting: () => clock.inWallTime([...moment.waiting()]) };
  }

  /** Converts each event only when it is read, because the reader's state advances with the events. */
  events(events: Iterable<TimelineEvent>): Iterable<TimelineEvent> {
    return this.#clock.isLogTime ? events : this.#converted(events);
  }

  /** Returns the event in log time from which {@link events} has made an event. */
  original(event: TimelineEvent): TimelineEvent {
    return this.#originals.get(event) ?? event;
  }

  *#converted(events: Iterable<TimelineEvent>): Generator<TimelineEvent> {
    for (const event of events) {
      const converted = this.#clock.inWallTime(event);
      this.#originals.set(converted, event);
      yield converted;
    }
  }
}
