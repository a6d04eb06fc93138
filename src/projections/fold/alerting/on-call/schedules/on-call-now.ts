/**
 * Tells the leader who is on call while it makes decisions, and until when. Each schedule is evaluated once, and the
 * result is shared by all groups.
 */

import { ABSENCES } from '#commands/on-call/overrides.ts';
import type { OnCallSchedule } from '#commands/on-call/schedules.ts';
import { configOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import type { LocalTime, LocalTimeIn } from '../../muting/muting.ts';
import { directoryOf } from '../directory.ts';
import { overridesOf, storedIn } from './overrides.ts';
import { partsOf, peopleAt, rosterOf, type Roster } from './shifts.ts';
import { absencesOfPerson, Covers, Moment } from './stand-ins.ts';

/**
 * The search for the next change of the people on call looks this far ahead, and examines at most `PARTS_MAX` parts of
 * a shift.
 */
const LOOK_AHEAD_MS = 7 * 86_400_000;
const PARTS_MAX = 4;

/** Remembers the results of `localTimeIn`, because the schedules of one zone ask for the same few instants. */
function cached(localTimeIn: LocalTimeIn): LocalTimeIn {
  const byZone = new Map<string, Map<number, LocalTime>>();
  return (at, zone) => {
    let times = byZone.get(zone);
    if (times === undefined) byZone.set(zone, (times = new Map()));
    let time = times.get(at);
    if (time === undefined) times.set(at, (time = localTimeIn(at, zone)));
    return time;
  };
}

/** Returns the roster of a schedule, and the wall-clock time at log time `at`. Shifts are defined by the wall clock. */
export function rosterAtLogTime(
  state: AlertingState,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): { readonly roster: Roster; readonly clock: number } {
  const { config } = configOf(state).command;
  const clock = localTimeIn(at, schedule.zone).epochMs;
  const byClock: LocalTimeIn = (instant, zone) => localTimeIn(instant + at - clock, zone);
  return { roster: rosterOf(config, schedule, storedIn(state), byClock), clock };
}

/**
 * Returns the people on call at log time `at`, or an empty list if nobody is. `localTimeIn` may convert log time to wall-clock
 * time.
 */
export function peopleOnCall(
  state: AlertingState,
  schedule: OnCallSchedule,
  at: number,
  localTimeIn: LocalTimeIn,
): readonly string[] {
  const { clock, roster } = rosterAtLogTime(state, schedule, at, localTimeIn);
  return peopleAt(roster, clock);
}

export class OnCallNow {
  readonly #state: AlertingState;
  readonly #now: number;
  readonly #localTimeIn: LocalTimeIn;
  readonly #people = new Map<string, readonly string[]>();
  readonly #changes = new Map<string, number>();

  constructor(state: AlertingState, now: number, localTimeIn: LocalTimeIn) {
    this.#state = state;
    this.#now = now;
    this.#localTimeIn = cached(localTimeIn);
  }

  /** The log time for which the schedules are evaluated. */
  get now(): number {
    return this.#now;
  }

  /** Returns who was on call at an earlier log time, according to the current schedules and overrides. */
  at(time: number): OnCallNow {
    return new OnCallNow(this.#state, time, this.#localTimeIn);
  }

  /**
   * Returns the people who are on call in schedule `name`. The list is empty if nobody is, or if there is no such
   * schedule.
   */
  people(name: string): readonly string[] {
    const known = this.#people.get(name);
    if (known !== undefined) return known;
    const schedule = directoryOf(configOf(this.#state).command.config).schedules.get(name);
    const people =
      schedule === undefined
        ? []
        : peopleOnCall(this.#state, schedule, this.#now, this.#localTimeIn);
    this.#people.set(name, people);
    return people;
  }

  /** Returns the cover of the person `name` if that person is away and has a cover. Otherwise returns `name`. */
  coverOf(name: string): string {
    return this.#followAbsences(name).person;
  }

  /**
   * Returns a log time until which the same people stay on call in schedule `name`. For the name of a person, returns the
   * log time until which {@link coverOf} stays the same. The result is Infinity if no change is in sight.
   */
  unchangedUntil(name: string): number {
    const until = this.#changes.get(name) ?? this.#nextChange(name);
    this.#changes.set(name, until);
    return until;
  }

  #nextChange(name: string): number {
    const { config } = configOf(this.#state).command;
    const schedule = directoryOf(config).schedules.get(name);
    if (schedule === undefined) return this.#followAbsences(name).until;
    const { clock, roster } = rosterAtLogTime(this.#state, schedule, this.#now, this.#localTimeIn);
    let until = clock + 1;
    let count = 0;
    for (const { endsAt, people } of partsOf(roster, clock, clock + LOOK_AHEAD_MS)) {
      if (!isSameList(people, this.people(name))) break;
      until = endsAt;
      if (++count === PARTS_MAX) break;
    }
    return until + this.#now - clock;
  }

  #followAbsences(name: string): { readonly person: string; readonly until: number } {
    const absences = overridesOf(this.#state, ABSENCES);
    if (absencesOfPerson(absences, name).length === 0) return { person: name, until: Infinity };
    const { config } = configOf(this.#state).command;
    const moment = new Moment(this.#localTimeIn(this.#now, 'UTC').epochMs, Infinity);
    const { person } = new Covers(config, absences, ABSENCES, moment).seatOf(name);
    return { person, until: moment.until + this.#now - moment.at };
  }
}
