/**
 * Builds schedules of the neutral model, and computes their shifts as a vendor might. It shares no code with src: it
 * asks who is on call in every half hour, with the clocks of `Intl`.
 */

import { localTimeIn } from '../../../../../src/io/base/lib/time/zone.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import type {
  Member,
  Rotation,
  Schedule,
  Shift,
} from '../../../../../src/io/tools/importer/account.ts';
import {
  writeSchedule,
  type WrittenSchedule,
} from '../../../../../src/io/tools/importer/schedules/schedules.ts';
import { partsOf } from '../../../../../src/projections/fold/alerting/on-call/schedules/shifts.ts';

export const HOUR = 3_600_000;
export const DAY = 24 * HOUR;
export const WEEK = 7 * DAY;
const STEP = HOUR / 2;
/** Eight weeks in which the clocks of New York and then of Berlin go forward. */
export const SPRING = {
  from: Date.parse('2027-03-01T00:00Z'),
  to: Date.parse('2027-04-26T00:00Z'),
};
export const YEAR = { from: SPRING.from, to: SPRING.from + 365 * DAY };

export const NAMES = ['ana', 'ben', 'cho', 'dev', ...Array.from({ length: 20 }, (_, i) => `p${i}`)];
export const member = (name: string): Member => ({ id: `id of ${name}`, name: name.toUpperCase() });
export const turns = (...all: (string | string[])[]) =>
  all.map((turn) => [turn].flat().map(member));

export function rotation(people: Rotation['turns'], start: string, more: Partial<Rotation> = {}) {
  const at = Date.parse(start);
  return {
    turns: people,
    firstTurnAt: at,
    from: at,
    to: null,
    turnMs: WEEK,
    together: false,
    ...more,
  };
}

/** The hours from `fromHour` on each of the days, where Monday is 0. */
export function hours(zone: string, days: number[], fromHour: number, length: number) {
  const windows = days.map((day) => ({
    startMinute: (day * 24 + fromHour) * 60,
    minutes: length * 60,
  }));
  return { zone, windows };
}

const formats = new Map<string, Intl.DateTimeFormat>();
const clocks = new Map<string, number>();

function clock(at: number, timeZone: string): number {
  const key = `${at} ${timeZone}`;
  if (!formats.has(timeZone)) {
    const style = { timeZone, dateStyle: 'short', timeStyle: 'medium' } as const;
    formats.set(timeZone, new Intl.DateTimeFormat('sv-SE', style));
  }
  if (!clocks.has(key)) clocks.set(key, Date.parse(`${formats.get(timeZone)!.format(at)}Z`));
  return clocks.get(key)!;
}

function isWithinHours({ hours: given }: Rotation, at: number): boolean {
  if (given === undefined) return true;
  const minute = ((clock(at, given.zone) - Date.parse('2001-01-01T00:00Z')) % WEEK) / 60_000;
  return given.windows.some(
    ({ minutes, startMinute }) => (minute - startMinute + 10_080) % 10_080 < minutes,
  );
}

export function computed(rotations: readonly Rotation[], zone: string, range = SPRING) {
  const shifts: Shift[] = [];
  for (let at = range.from; at < range.to; at += STEP) {
    let people: Member[] = [];
    for (const each of rotations) {
      if (!each.together && people.length > 0) break;
      if (at < each.from || at >= (each.to ?? Infinity) || !isWithinHours(each, at)) continue;
      const turn = Math.floor((clock(at, zone) - clock(each.firstTurnAt, zone)) / each.turnMs);
      people = [...people, ...each.turns.at(turn % each.turns.length)!];
    }
    shifts.push({ from: at, to: at + STEP, people });
  }
  return { range, shifts };
}

export function write(given: Partial<Schedule>, turned: { by: 1 | -1; name: string }[] = []) {
  const { rotations = [], zone = 'Europe/Berlin' } = given;
  const schedule = { id: 'S1', name: 'Main', zone, rotations, overrides: [], ...given };
  const people = new Map(NAMES.map((name) => [member(name).id, name]));
  const shifts = given.computed ?? computed(rotations, zone);
  return writeSchedule({ ...schedule, computed: shifts }, { name: 'main', people, turned });
}

/** Returns a function that says whom a node pages, once it has the definitions and the overrides. */
export function pagedBy({ overrides, schedules, timeIntervals }: WrittenSchedule, position = 0) {
  const people = NAMES.map((name) => ({ name, webhook_configs: [{ url: 'http://127.0.0.1:1/' }] }));
  const file = { route: { receiver: 'r' }, receivers: [{ name: 'r' }], people, schedules };
  const read = readConfig(JSON.stringify({ ...file, time_intervals: timeIntervals }), {
    file: 'f',
  });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const { config } = read.command;
  const roster = { config, schedule: config.schedules![position]!, overrides: [], localTimeIn };
  return (at: number): string[] => {
    const override = overrides.findLast(({ from, to }) => position === 0 && from <= at && at < to);
    const [part] = partsOf(roster, at, at + 1);
    return [...(override ?? part!).people].sort();
  };
}

/** Returns the times at which a node pages other people than the vendor's shifts name. */
export function wrongTimes(written: WrittenSchedule, shifts: readonly Shift[]): string[] {
  const paged = pagedBy(written);
  const namesOf = ({ people }: Shift) => [...new Set(people.map(({ name }) => name.toLowerCase()))];
  return shifts
    .filter((shift) => paged(shift.from).join() !== namesOf(shift).sort().join())
    .map(({ from }) => new Date(from).toISOString());
}
