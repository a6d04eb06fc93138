/**
 * The warning `nobody is on call`: the first gap of each schedule in the coming weeks.
 *
 * Promise: the work does not depend on the number of shifts. Every shift has a person, so a gap can only begin where a
 * rotation ends, a time interval begins or ends, or the clocks change.
 */

import { setImmediate } from 'node:timers/promises';
import type { Config } from '../../commands/config.ts';
import type { OnCallSchedule, Rotation } from '../../commands/on-call.ts';
import { offsetAt, personOfRotations } from '../../projections/on-call/schedules.ts';
import type { LocalTime, LocalTimeIn } from '../../projections/suppressors/muting.ts';
import { DAY_MS, MINUTE_MS, SECOND_MS } from '../lib/time/durations.ts';
import { localTimeIn } from '../lib/time/zone.ts';
import type { Problem } from './problems.ts';

const AHEAD_MS = 8 * 7 * DAY_MS;
/** Instants that are examined between two turns of the event loop. */
const INSTANTS_PER_TURN = 200;
const LOCAL_TIMES_MAX = 100_000;

/** Where a schedule is in its file. */
export type SchedulePlace = Omit<Problem, 'message' | 'hint'>;

/** `places` are in the order of the schedules. */
export async function warnOfGaps(
  config: Config,
  places: readonly SchedulePlace[],
  now: number,
  timeIn: LocalTimeIn = localTimeIn,
): Promise<readonly Problem[]> {
  const search = new GapSearch(config, timeIn);
  const warnings: Problem[] = [];
  for (const [i, schedule] of (config.schedules ?? []).entries()) {
    const gap = await search.first(schedule, now - (now % SECOND_MS));
    const place = places[i];
    if (gap === null || place === undefined) continue;
    const when = timeText(gap, offsetAt(gap, schedule.zone, timeIn));
    const message = `nobody is on call in the schedule "${schedule.name}" at ${when}`;
    warnings.push({ ...place, message, hint: 'add a rotation that covers this time' });
  }
  return warnings;
}

class GapSearch {
  readonly #config: Config;
  readonly #timeIn: LocalTimeIn;
  #examined = 0;

  constructor(config: Config, timeIn: LocalTimeIn) {
    this.#config = config;
    // Schedules ask for the same few instants, and `Intl` is slow.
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
    const named = new Set(schedule.rotations.flatMap(intervalsOf));
    const timeIntervals = this.#config.timeIntervals.filter(({ name }) => named.has(name));
    const config = { ...this.#config, timeIntervals };
    for (let at = from; at < from + AHEAD_MS;) {
      if (++this.#examined % INSTANTS_PER_TURN === 0) await setImmediate();
      const covering = schedule.rotations.findLast(
        (each) =>
          personOfRotations(config, { ...schedule, rotations: [each] }, at, this.#timeIn) !== null,
      );
      if (covering === undefined) return at;
      at = this.#nextChange(config, covering, schedule.zone, at);
    }
    return null;
  }

  /** An instant after `at`, before which a rotation that has somebody at `at` keeps having somebody. */
  #nextChange({ timeIntervals }: Config, rotation: Rotation, zone: string, at: number): number {
    const names = intervalsOf(rotation);
    const parts = timeIntervals.flatMap((each) => (names.includes(each.name) ? each.parts : []));
    const offset = offsetAt(at, zone, this.#timeIn);
    let next = Math.min(at + DAY_MS, (rotation.end ?? Infinity) - offset);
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

  /** When the clocks of a zone change between two instants that are at most a day apart; `to` if they do not. */
  #clockChange(zone: string, from: number, to: number): number {
    const offset = offsetAt(from, zone, this.#timeIn);
    if (offsetAt(to, zone, this.#timeIn) === offset) return to;
    let [low, high] = [Math.floor(from / MINUTE_MS), Math.floor(to / MINUTE_MS)];
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (offsetAt(middle * MINUTE_MS, zone, this.#timeIn) === offset) low = middle;
      else high = middle;
    }
    return high * MINUTE_MS;
  }
}

function intervalsOf({ activeIntervals, muteIntervals }: Rotation): readonly string[] {
  return [...activeIntervals, ...muteIntervals];
}

/** The local time as the file would have it, and UTC. */
function timeText(at: number, offset: number): string {
  const clock = (ms: number): string => new Date(ms).toISOString().slice(0, 19);
  return offset === 0 ? `${clock(at)}Z` : `${clock(at + offset)} local time (${clock(at)}Z)`;
}
