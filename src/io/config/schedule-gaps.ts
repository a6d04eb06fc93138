/**
 * Finds the first time in the coming year at which nobody is on call in each schedule, and warns of it.
 *
 * The search does not visit every shift. A gap can only begin when a rotation ends or comes to an empty turn, when a
 * time interval begins or ends, or when the clocks change.
 */

import { setImmediate } from 'node:timers/promises';
import { adviceOf, type Advice } from '#base/lib/text/form-messages.ts';
import { DAY_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';
import type { Config } from '#commands/config/config.ts';
import {
  intervalNames,
  isEmptyTurn,
  withNamelessPerson,
  type OnCallSchedule,
  type Rotation,
} from '#commands/on-call/schedules.ts';
import type { LocalTime, LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { latestLocalTime, offsetAt } from '#fold/alerting/on-call/schedules/local-times.ts';
import {
  examineRotations,
  peopleOfRotations,
  peopleOfShift,
  shiftNumber,
} from '#fold/alerting/on-call/schedules/schedules.ts';
import type { Problem } from './problems.ts';

/**
 * How far ahead gaps are searched. It is a whole year, because a schedule that spans several time zones may have gaps
 * only while one zone is on daylight saving time.
 */
const AHEAD_MS = 366 * DAY_MS;
/**
 * The limit on the work for one file. Examining one rotation at one instant counts as 1. Beyond the limit, only the
 * next 8 weeks are searched.
 */
const WORK_MAX = 500_000;
const AHEAD_MS_MIN = 8 * 7 * DAY_MS;
/** Beyond `WORK_MAX`, the most instants that are examined in one schedule. Very short empty turns reach this limit. */
const LATE_INSTANTS_MAX = 1_000;
const WORK_PER_TURN = 500;
/** 23:59, as a minute of the day. */
const LAST_MINUTE = 1_439;
const LOCAL_TIMES_MAX = 100_000;

/** The position of a schedule in its file. */
export type SchedulePosition = Omit<Problem, 'message' | 'hint' | 'inForm'>;

/**
 * Returns a warning for each schedule that has a gap. `places` has the positions of the schedules, in the same order.
 */
export async function warnOfGaps(
  config: Config,
  places: readonly SchedulePosition[],
  now: number,
  timeIn: LocalTimeIn = localTimeIn,
): Promise<readonly Problem[]> {
  const search = new GapSearch(config, timeIn);
  const warnings: Problem[] = [];
  for (const [i, schedule] of (config.schedules ?? []).entries()) {
    const gap = await search.first(schedule, now - (now % SECOND_MS));
    const place = places[i];
    if (gap === null || place === undefined) continue;
    const at = (offset: number): string =>
      `nobody is on call in the schedule "${schedule.name}" at ${timeText(gap, offset)}`;
    const { hint, inForm } = adviceOf(hintFor(config, schedule, [now, gap], timeIn));
    const message = at(offsetAt(gap, schedule.zone, timeIn));
    // A form shows the time in the zone of the page, so it needs no local time.
    const parts = { ...inForm, field: 'rotations', message: at(0) };
    warnings.push({ ...place, message, hint, inForm: parts });
  }
  return warnings;
}

function hintFor(
  config: Config,
  schedule: OnCallSchedule,
  [now, gap]: readonly [number, number],
  timeIn: LocalTimeIn,
): Advice {
  const endsAMinuteEarly = intervalsIn(config, schedule).find(({ parts }) =>
    parts.some(
      ({ times, zone }) =>
        timeIn(gap, zone).minuteOfDay === LAST_MINUTE && times.some(({ to }) => to === LAST_MINUTE),
    ),
  );
  if (endsAMinuteEarly !== undefined) {
    const rest = `is not included: write '24:00' in place of '23:59' in the time interval "${endsAMinuteEarly.name}"`;
    return { hint: `end_time ${rest}`, inForm: { hint: `the time under “Until” ${rest}` } };
  }
  const shown = latestLocalTime(gap, schedule.zone, timeIn);
  // A rotation that applies during a gap must be on an empty turn.
  const [empty] = examineRotations(config, schedule, { at: gap, shown }, timeIn).active;
  if (empty !== undefined) {
    const rest =
      'has an empty turn at that time; if that is not intended, put a person into the turn';
    const key = `rotations[${schedule.rotations.indexOf(empty)}]`;
    return { hint: `${key} ${rest}`, inForm: { hint: `a rotation ${rest}` } };
  }
  const hint = 'add a rotation that covers this time';
  const moved = movedZones(config, schedule, [now, gap], timeIn);
  if (moved === null) return hint;
  return `a change of the clocks in ${moved[0]} moves its time intervals against the time intervals in ${moved[1]}; ${hint}`;
}

/**
 * Looks for a change of the clocks that explains a gap. Returns two time zones of the schedule's time intervals: a zone
 * whose clocks changed between `from` and `to`, and a zone whose clocks did not change alike. Returns null if there is
 * no such pair.
 */
function movedZones(
  config: Config,
  schedule: OnCallSchedule,
  [from, to]: readonly [number, number],
  timeIn: LocalTimeIn,
): readonly [string, string] | null {
  const zones = intervalsIn(config, schedule).flatMap(({ parts }) => parts.map(({ zone }) => zone));
  const change = (zone: string): number =>
    offsetAt(to, zone, timeIn) - offsetAt(from, zone, timeIn);
  // Only a change in the week before the gap counts. Otherwise the gap has another cause.
  const changed = zones.find(
    (zone) =>
      offsetAt(to, zone, timeIn) !== offsetAt(Math.max(from, to - 7 * DAY_MS), zone, timeIn),
  );
  const other = changed && zones.find((zone) => change(zone) !== change(changed));
  return changed === undefined || other === undefined ? null : [changed, other];
}

function intervalsIn(
  { timeIntervals }: Config,
  { rotations }: OnCallSchedule,
): Config['timeIntervals'] {
  const named = new Set(rotations.flatMap(intervalNames));
  return timeIntervals.filter(({ name }) => named.has(name));
}

class GapSearch {
  readonly #config: Config;
  readonly #timeIn: LocalTimeIn;
  /** Caches the first gap by the times that a schedule covers, because many schedules differ only in their people. */
  readonly #gaps = new Map<string, number | null>();
  #work = 0;
  #nextTurnAt = WORK_PER_TURN;

  constructor(config: Config, timeIn: LocalTimeIn) {
    this.#config = config;
    // Cache local times, because schedules ask for the same few instants and `Intl` is slow.
    const known = new Map<string, LocalTime>();
    this.#timeIn = (at, zone) => {
      const key = `${Math.floor(at / MINUTE_MS)} ${zone}`;
      const local = known.get(key) ?? timeIn(at, zone);
      if (known.size >= LOCAL_TIMES_MAX) known.clear();
      known.set(key, local);
      return local;
    };
  }

  async first(schedule: OnCallSchedule, from: number): Promise<number | null> {
    const rotations = schedule.rotations.map(withNamelessPerson);
    const times = rotations.map(
      ({ activeIntervals, end, muteIntervals, people, shiftMs, start }) => [
        // Without empty turns, all starts that lie over a day in the past are equivalent, because no time zone is a whole
        // day from UTC.
        people.some(isEmptyTurn) ? [start, shiftMs, people] : Math.max(start, from - DAY_MS),
        end,
        activeIntervals,
        muteIntervals,
      ],
    );
    const key = JSON.stringify([schedule.zone, times]);
    if (!this.#gaps.has(key))
      this.#gaps.set(key, await this.#search({ ...schedule, rotations }, from));
    return this.#gaps.get(key) ?? null;
  }

  async #search(schedule: OnCallSchedule, from: number): Promise<number | null> {
    const config = { ...this.#config, timeIntervals: intervalsIn(this.#config, schedule) };
    let lateInstants = 0;
    for (let at = from; at < from + (this.#work < WORK_MAX ? AHEAD_MS : AHEAD_MS_MIN);) {
      if (this.#work >= WORK_MAX && ++lateInstants > LATE_INSTANTS_MAX) break;
      this.#work += schedule.rotations.length;
      if (this.#work >= this.#nextTurnAt) {
        this.#nextTurnAt = this.#work + WORK_PER_TURN;
        await setImmediate();
      }
      const covering = schedule.rotations.findLast(
        (each) =>
          peopleOfRotations(config, { ...schedule, rotations: [each] }, at, this.#timeIn).length >
          0,
      );
      if (covering === undefined) return at;
      at = this.#nextChange(config, covering, schedule.zone, at);
    }
    return null;
  }

  /**
   * Returns the next instant at which a rotation must be examined again. If the rotation has somebody on call at `at`,
   * it has somebody until that instant.
   */
  #nextChange({ timeIntervals }: Config, rotation: Rotation, zone: string, at: number): number {
    const names = intervalNames(rotation);
    const end = Math.min(rotation.end ?? Infinity, this.#nextEmptyTurn(rotation, zone, at));
    const dayBeforeEnd = end - DAY_MS;
    if (names.length === 0 && at < dayBeforeEnd) return dayBeforeEnd;
    const parts = timeIntervals.flatMap((each) => (names.includes(each.name) ? each.parts : []));
    const offset = offsetAt(at, zone, this.#timeIn);
    let next = Math.min(at + DAY_MS, end - offset);
    for (const part of parts) {
      const { minuteOfDay } = this.#timeIn(at, part.zone);
      const edges = part.times.flatMap(({ from, to }) => [from, to]);
      const edge = Math.min(DAY_MS / MINUTE_MS, ...edges.filter((each) => each > minuteOfDay));
      next = Math.min(next, (Math.floor(at / MINUTE_MS) + edge - minuteOfDay) * MINUTE_MS);
    }
    for (const each of new Set([zone, ...parts.map((part) => part.zone)])) {
      next = this.#clockChange(each, at, next);
    }
    return next;
  }

  /** Returns the local time at which the rotation's next empty turn after `at` begins, or Infinity if it has none. */
  #nextEmptyTurn(rotation: Rotation, zone: string, at: number): number {
    const { people, shiftMs, start } = rotation;
    if (!people.some(isEmptyTurn)) return Infinity;
    let next = shiftNumber(rotation, latestLocalTime(at, zone, this.#timeIn)) + 1;
    while (peopleOfShift(rotation, next).length > 0) next++;
    return start + next * shiftMs;
  }

  /**
   * Returns when the clocks of a zone change between `from` and `to`, or `to` if they do not change. The two instants
   * must be at most a day apart.
   */
  #clockChange(zone: string, from: number, to: number): number {
    const offset = offsetAt(from, zone, this.#timeIn);
    if (offsetAt(to, zone, this.#timeIn) === offset) return to;
    let low = Math.floor(from / MINUTE_MS);
    let high = Math.floor(to / MINUTE_MS);
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (offsetAt(middle * MINUTE_MS, zone, this.#timeIn) === offset) low = middle;
      else high = middle;
    }
    return high * MINUTE_MS;
  }
}

/** Formats an instant as a local time, as the file would have it, followed by UTC. */
function timeText(at: number, offset: number): string {
  const clock = (ms: number): string => new Date(ms).toISOString().slice(0, 19);
  return offset === 0 ? `${clock(at)}Z` : `${clock(at + offset)} local time (${clock(at)}Z)`;
}
