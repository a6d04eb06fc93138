/**
 * Warns of rotations that are valid but cannot mean what their author intended, such as a rotation in which a person
 * never has a shift.
 *
 * The computation for one file has a budget. Rotations that come after it is used up are not checked.
 */

import { setImmediate } from 'node:timers/promises';
import { durationText, HOUR_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { localTimeIn, offsetAt } from '#base/lib/time/zone.ts';
import type { Config } from '#commands/config/config.ts';
import {
  chainsOf,
  intervalNames,
  isEmptyTurn,
  peopleInRotations,
  withNamelessPerson,
  type OnCallSchedule,
  type Rotation,
} from '#commands/on-call/schedules.ts';
import { partsOf } from '#fold/alerting/on-call/schedules/shifts.ts';
import type { Problem } from '../problems.ts';
import type { SchedulePosition } from '../schedule-gaps.ts';

/**
 * The limit on the work for one file. Examining one rotation, or one part of a time interval, at one instant counts as
 * 1.
 */
const WORK_MAX = 1_000_000;
const WORK_PER_TURN = 1_000;
/**
 * The maximum number of periods that one search examines, where a period has the same people on call, or nobody. A year of
 * office hours has about 1,100.
 */
const STRETCHES_MAX = 10_000;
const NAMED_PEOPLE_MAX = 10;
const START_YEARS_MAX = 10;

const MOVE_UP =
  'the first rotation that has somebody decides: move this rotation up, limit the rotations above it';
const SHADOWED_ROTATION = {
  hint: `${MOVE_UP}, or add together: true to page both`,
  inForm: {
    hint: `${MOVE_UP}, or tick “On call together with the rotation before it” to page both`,
  },
};
const SHADOWED_CHAIN = {
  hint: 'the first chain that has somebody decides: move the chain of this rotation up, or limit the rotations above it',
};

type Warning = Pick<Problem, 'hint' | 'inForm' | 'message'>;

/**
 * Returns the warnings for the rotations of all schedules. `places` has the positions of the schedules, in the same
 * order.
 */
export async function warnOfRotations(
  config: Config,
  places: readonly SchedulePosition[],
  now: number,
): Promise<readonly Problem[]> {
  const review = new Review(config, now);
  const warnings: Problem[] = [];
  for (const [i, schedule] of (config.schedules ?? []).entries()) {
    const place = places[i];
    if (place === undefined) continue;
    for (const [position, rotation] of schedule.rotations.entries()) {
      const path = `${place.path}.rotations[${position}]`;
      const found = await review.warningsFor(schedule, rotation);
      warnings.push(...found.map((warning) => ({ ...place, path, ...warning })));
    }
  }
  return warnings;
}

class Review {
  readonly #config: Config;
  readonly #intervals: ReadonlyMap<string, Config['timeIntervals'][number]>;
  readonly #now: number;
  #work = 0;
  #nextTurnAt = WORK_PER_TURN;

  constructor(config: Config, now: number) {
    this.#config = config;
    this.#intervals = new Map(config.timeIntervals.map((each) => [each.name, each]));
    this.#now = now;
  }

  async warningsFor(schedule: OnCallSchedule, rotation: Rotation): Promise<readonly Warning[]> {
    if (this.#work > WORK_MAX || (rotation.end ?? Infinity) <= this.#now) return [];
    const found = [
      shortShift(rotation),
      distantStart(schedule, rotation, this.#now),
      this.#otherZone(schedule, rotation),
      await this.#idle(schedule, rotation),
    ];
    return found.filter((warning) => warning !== null);
  }

  /**
   * Warns if the schedule has a time zone, but a time interval of the rotation is in UTC. An interval without
   * `location` does not inherit the schedule's zone.
   */
  #otherZone({ zone }: OnCallSchedule, rotation: Rotation): Warning | null {
    const seasons = [this.#now, this.#now + YEAR_MS / 2];
    if (seasons.every((at) => offsetAt(at, zone) === 0)) return null;
    const inUtc = this.#intervalsOf([rotation]).find(({ parts }) =>
      parts.some(
        ({ zone: own, ...ranges }) => own === 'UTC' && Object.values(ranges).flat().length > 0,
      ),
    );
    if (inUtc === undefined) return null;
    return {
      message: `the time interval "${inUtc.name}" is in UTC, but the schedule is in ${zone}`,
      hint: `write location: ${zone} in the time interval, or location: Etc/UTC if UTC is meant`,
      inForm: {
        hint: `set the time zone of the time interval to ${zone}, or to Etc/UTC if UTC is meant`,
      },
    };
  }

  /** Warns if the whole rotation, or some of its people, have no shift within a year. */
  async #idle(schedule: OnCallSchedule, rotation: Rotation): Promise<Warning | null> {
    const { end, shiftMs, start } = rotation;
    const people = peopleInRotations([rotation]);
    const cycleMs = rotation.people.length * shiftMs;
    const instant = (local: number): number => local - offsetAt(local, schedule.zone);
    const last = end === null ? Infinity : instant(end);
    const from = Math.max(instant(start), Math.min(this.#now, last - YEAR_MS));
    const range = [from, Math.min(last, from + YEAR_MS)] as const;
    // Give the other rotations a nameless person, so that their shifts do not count as shifts of this rotation.
    const marked = schedule.rotations.map((each) =>
      each === rotation ? each : withNamelessPerson(each),
    );
    const idle = await this.#withoutShift({ ...schedule, rotations: marked }, people, range);
    if (idle.length === 0) return null;
    const elsewhere = await this.#withoutShift(schedule, idle, range);
    if (idle.length === people.length) {
      // Do not warn of a catch-all rotation below limited rotations. It may be meant to fill gaps that do not exist
      // today.
      const isLimited = (each: Rotation): boolean =>
        each.end !== null || intervalNames(each).length > 0 || each.people.some(isEmptyTurn);
      const chains = chainsOf(schedule.rotations);
      const above = chains
        .slice(
          0,
          chains.findIndex((chain) => chain.includes(rotation)),
        )
        .flat();
      if (!isLimited(rotation) && above.every(isLimited) && elsewhere.length === 0) return null;
      const alone = await this.#withoutShift({ ...schedule, rotations: [rotation] }, people, range);
      const message = `this rotation of ${listed(idle)} has no shift in 365 days`;
      return alone.length === idle.length
        ? {
            message: `${message}, because its time intervals leave it no time`,
            hint: 'correct its time intervals',
          }
        : {
            message: `${message}, because the rotations above it always have somebody`,
            ...(rotation.together === true ? SHADOWED_CHAIN : SHADOWED_ROTATION),
          };
    }
    // Do not warn of a rotation for holidays, or of a rotation whose cycle takes over a year. Its other people get
    // their turn later.
    const isRare = rotation.activeIntervals.some((name) =>
      this.#intervals
        .get(name)
        ?.parts.some((part) => part.months.length + part.daysOfMonth.length > 0),
    );
    if (elsewhere.length === 0 || isRare || (end === null && cycleMs > YEAR_MS)) return null;
    const who = `${listed(elsewhere)} ${elsewhere.length === 1 ? 'has' : 'have'} no shift`;
    if (cycleMs > range[1] - range[0]) {
      // The early end is intended if another rotation starts then. That is how a team changes its list of people.
      if (schedule.rotations.some((each) => each.start === end)) return null;
      return {
        message: `${who} before the rotation ends`,
        hint: 'write a later end or a shorter shift',
      };
    }
    return {
      message: `${who} in 365 days: each of their turns falls in a time in which the rotation does not apply`,
      hint: 'hidden shifts keep counting: change the length of the shift, for example to 1w, or the number of people',
    };
  }

  /**
   * Returns the people from `people` who are never on call in the range. Returns an empty list if the search reaches a
   * limit.
   */
  async #withoutShift(
    schedule: OnCallSchedule,
    people: readonly string[],
    [from, to]: readonly [number, number],
  ): Promise<readonly string[]> {
    const timeIntervals = this.#intervalsOf(schedule.rotations);
    const config = { ...this.#config, timeIntervals };
    const names = schedule.rotations.flatMap(intervalNames);
    const cost = names.reduce(
      (sum, name) => sum + (this.#intervals.get(name)?.parts.length ?? 0),
      schedule.rotations.length,
    );
    const waiting = new Set(people);
    let stretches = 0;
    const { backsUp: _backsUp, ...alone } = schedule;
    for (const part of partsOf({ config, schedule: alone, overrides: [], localTimeIn }, from, to)) {
      for (const person of part.people) waiting.delete(person);
      this.#work += cost;
      if (this.#work >= this.#nextTurnAt) {
        this.#nextTurnAt = this.#work + WORK_PER_TURN;
        await setImmediate();
      }
      if (waiting.size === 0 || ++stretches > STRETCHES_MAX || this.#work > WORK_MAX) return [];
    }
    return [...waiting];
  }

  #intervalsOf(rotations: readonly Rotation[]): Config['timeIntervals'] {
    return [...new Set(rotations.flatMap(intervalNames))].flatMap(
      (name) => this.#intervals.get(name) ?? [],
    );
  }
}

/** Warns of a shift of a few minutes. Somebody who writes `shift: 1m` probably means a month. */
function shortShift({ people, shiftMs }: Rotation): Warning | null {
  const isMinutes = shiftMs < HOUR_MS / 4 && shiftMs % 60_000 === 0;
  if (!isMinutes || new Set(people.map(String)).size < 2) return null;
  return {
    message: `a shift of ${durationText(shiftMs)} lasts only minutes`,
    hint: 'm means minutes; for about a month, write 4w or 30d',
  };
}

/**
 * Warns of a start many years ahead, which is probably a wrong year. If the schedule has no other rotation, the warning
 * about its gap is enough.
 */
function distantStart(
  { rotations }: OnCallSchedule,
  { start }: Rotation,
  now: number,
): Warning | null {
  if (rotations.length === 1 || start < now + START_YEARS_MAX * YEAR_MS) return null;
  return {
    message: `this rotation has no shift before the year ${new Date(start).getUTCFullYear()}`,
    hint: 'check the year of start',
    inForm: { hint: 'check the year under “First shift begins”' },
  };
}

function listed(people: readonly string[]): string {
  const named = people.slice(0, NAMED_PEOPLE_MAX).map((name) => `"${name}"`);
  if (people.length > named.length) named.push(`${people.length - named.length} more`);
  return [named.slice(0, -1).join(', '), named.at(-1)].filter(Boolean).join(' and ');
}
