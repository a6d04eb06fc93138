/** The listing of shifts: against fixed values, and against the person whom a decision finds. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import type { Rotation, Turn } from '../../../src/commands/on-call/schedules.ts';
import { localTimeIn, offsetAt } from '../../../src/io/base/lib/time/zone.ts';
import type { LocalTimeIn } from '../../../src/projections/fold/alerting/muting/muting.ts';
import { peopleOnCall } from '../../../src/projections/fold/alerting/on-call/schedules/on-call-now.ts';
import { overridesOf } from '../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import {
  listShifts,
  partsOf,
  uncutStart,
  type Roster,
} from '../../../src/projections/fold/alerting/on-call/schedules/shifts.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { config, interval, span } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { override, PEOPLE, rotation } from '../../support/schedules.ts';
import { thorough } from '../../support/thorough.ts';

const MINUTE = span('1m');
const HOUR = span('1h');
const DAY = span('1d');
const utc = (text: string): number => Date.parse(`${text}Z`);

function rosterOf(
  zone: string,
  rotations: readonly Rotation[],
  more: Partial<Config> = {},
): Roster {
  const schedule = { name: 'primary', zone, rotations };
  const model = config({ receivers: PEOPLE, schedules: [schedule], ...more });
  return { config: model, schedule, overrides: [], localTimeIn };
}

const shiftsOf = (roster: Roster, from: number, to: number) =>
  runToCompletion(listShifts(roster, from, to)) ?? [];

/** The beginnings in UTC were found with Python's zoneinfo, by reading the local clock minute by minute. */
const BEGINNINGS = [
  ['Europe/Berlin', '2027-03-27T02:30', '24h', '03-27T01:30 03-28T01:00 03-29T00:30'],
  ['Europe/Berlin', '2027-10-30T02:30', '24h', '10-30T00:30 10-31T00:30 11-01T01:30'],
  ['Europe/Berlin', '2027-03-27T09:00', '12h', '03-27T08:00 03-27T20:00 03-28T07:00 03-28T19:00'],
  ['Australia/Lord_Howe', '2027-10-02T02:15', '24h', '10-01T15:45 10-02T15:30 10-03T15:15'],
  ['Australia/Lord_Howe', '2027-04-03T01:45', '24h', '04-02T14:45 04-03T14:45 04-04T15:15'],
  ['America/Santiago', '2027-09-04T00:00', '24h', '09-04T04:00 09-05T04:00 09-06T03:00'],
  ['America/Santiago', '2027-04-02T23:30', '24h', '04-03T02:30 04-04T02:30 04-05T03:30'],
  ['America/Havana', '2027-11-06T00:00', '24h', '11-06T04:00 11-07T04:00 11-08T05:00'],
  ['Pacific/Apia', '2011-12-29T09:00', '24h', '12-29T19:00 12-30T10:00 12-30T19:00 12-31T19:00'],
] as const;

describe('shifts', () => {
  it.each(BEGINNINGS)(
    'in %s from %s, each %s, begin as another library says',
    (zone, start, shift, expected) => {
      const people = ['ana', 'ben', 'cy'];
      const roster = rosterOf(zone, [
        rotation({ people, start: utc(start), shiftMs: span(shift) }),
      ]);
      const [before, ...shifts] = shiftsOf(roster, utc(start) - DAY, utc(start) + 5 * DAY);
      const beginnings = expected.split(' ');
      expect(before?.people).toEqual([]);
      expect(
        shifts
          .slice(0, beginnings.length)
          .map((each) => [each.people.join(), new Date(each.startsAt).toISOString().slice(5, 16)]),
      ).toEqual(beginnings.map((at, k) => [people[k % 3], at]));
    },
  );

  it('leave out one that the clocks skip, and do not return in a repeated hour', () => {
    const people = ['ana', 'ben', 'cy'];
    const roster = rosterOf('Europe/Berlin', [
      rotation({ people, start: utc('2027-03-28T00:00'), shiftMs: HOUR }),
    ]);
    const around = (time: string) =>
      shiftsOf(roster, utc(time), utc(time) + 3 * HOUR).map(
        (each) => `${each.people.join()} ${(each.endsAt - each.startsAt) / HOUR}h`,
      );
    expect(around('2027-03-28T00:00')).toEqual(['ben 1h', 'ana 1h', 'ben 1h']);
    expect(around('2027-10-31T00:00')).toEqual(['cy 2h', 'ana 1h']);
  });

  it('take work by their number, not by the length of the range', () => {
    const from = utc('2027-01-01T00:00');
    const to = utc('2027-01-01T00:00') + 400 * DAY;
    const alone = rosterOf('Europe/Berlin', [rotation({ people: ['ana', 'ana'], shiftMs: 1_000 })]);
    expect([...partsOf(alone, from, to)]).toEqual([
      { people: ['ana'], startsAt: from, endsAt: to },
    ]);
    const timeIntervals = [interval('night', { times: [[0, 420]] }, 'Asia/Kolkata')];
    const nights = rosterOf('UTC', [rotation({ people: ['ana'], activeIntervals: ['night'] })], {
      timeIntervals,
    });
    expect([...partsOf(nights, from, to)]).toHaveLength(801);
    const fast = rosterOf('Europe/Berlin', [rotation({ shiftMs: 1_000 })]);
    expect(shiftsOf(fast, from, from + 10_000_000)).toHaveLength(10_000);
    expect(runToCompletion(listShifts(fast, from, from + 10_000_001))).toBeNull();
  });

  describe('with empty turns and chains', () => {
    const start = utc('2027-01-04T00:00');
    const daily = (people: readonly Turn[], more: Partial<Rotation> = {}) =>
      rotation({ people, start, shiftMs: DAY, ...more });
    const fourDaysOf = (...rotations: readonly Rotation[]) =>
      shiftsOf(rosterOf('UTC', rotations), start, start + 4 * DAY).map(
        (each) => `${each.people.join('+') || 'nobody'} ${(each.endsAt - each.startsAt) / DAY}d`,
      );

    it('come from a later rotation during an empty turn', () => {
      expect(fourDaysOf(daily(['ana', [], 'ben']))).toEqual([
        'ana 1d',
        'nobody 1d',
        'ben 1d',
        'ana 1d',
      ]);
      expect(fourDaysOf(daily(['ana', [], []]), daily(['cy']))).toEqual([
        'ana 1d',
        'cy 2d',
        'ana 1d',
      ]);
      expect(fourDaysOf(daily([[]]))).toEqual(['nobody 4d']);
    });

    it('have everybody of a chain, in order and once each', () => {
      const second = daily([['cy', 'ben']], { together: true });
      expect(fourDaysOf(daily(['ana', 'ana', 'ben', 'ben']), second)).toEqual([
        'ana+cy+ben 2d',
        'ben+cy 2d',
      ]);
    });

    it('come from a chain whose first rotation has nobody, until the whole chain has nobody', () => {
      const first = daily(['ana', []], { end: start + 2 * DAY });
      const second = daily(['ben', 'ben', 'ben', []], { together: true });
      expect(fourDaysOf(first, second, daily(['cy']))).toEqual(['ana+ben 1d', 'ben 2d', 'cy 1d']);
    });

    it('do not come from a chain below a rotation that has somebody', () => {
      const chain = [daily(['ben']), daily(['cy'], { together: true })];
      expect(fourDaysOf(daily(['ana', 'ana', [], []]), ...chain)).toEqual(['ana 2d', 'ben+cy 2d']);
    });
  });

  it('end in a zone that was not a whole number of minutes from UTC', () => {
    const roster = rosterOf('Africa/Monrovia', [rotation({ start: DAY, shiftMs: DAY })]);
    expect(
      [...partsOf(roster, utc('1972-01-01T00:00'), utc('1972-01-11T00:00'))].length,
    ).toBeLessThan(100);
  });
});

/** Zones, each with an instant at which its clocks change. */
const CHANGES = [
  ['Europe/Berlin', '2027-03-28T01:00'],
  ['Europe/Berlin', '2027-10-31T01:00'],
  ['Australia/Lord_Howe', '2027-04-03T15:00'],
  ['Australia/Lord_Howe', '2027-10-02T15:30'],
  ['America/Santiago', '2027-04-04T03:00'],
  ['America/Santiago', '2027-09-05T04:00'],
  ['America/Havana', '2027-11-07T05:00'],
  ['Pacific/Apia', '2011-12-30T10:00'],
] as const;

/** Times are in steps from the change: of a second, or of fifteen minutes, so that 48 are `12h`. */
const steps = fc.oneof(fc.integer({ min: -8, max: 8 }), fc.integer({ min: -200, max: 200 }));
const intervalNames = fc.subarray(['own', 'other'], { maxLength: 1 });
const times = fc
  .tuple(fc.nat(47), fc.nat(24))
  .map(([from, length]) => [30 * from, Math.min(1_440, 30 * (from + length + 1))] as const);
const sketches = fc.record({
  change: fc.constantFrom(...CHANGES),
  stepMs: fc.constantFrom(1_000, 15 * MINUTE, 15 * MINUTE),
  rotations: fc.array(
    fc.record({
      people: fc.array(
        fc.constantFrom<Turn>('ana', 'ben', 'cy', ['ana', 'ben'], ['ben', 'cy'], [], []),
        {
          minLength: 1,
          maxLength: 4,
        },
      ),
      start: fc.oneof(steps, fc.constant(-10_000)),
      end: fc.option(steps, { freq: 2 }),
      shift: fc.constantFrom(1, 2, 4, 7, 48, 96),
      isTogether: fc.boolean(),
      activeIntervals: intervalNames,
      muteIntervals: intervalNames,
    }),
    { minLength: 1, maxLength: 4 },
  ),
  own: fc.array(times, { maxLength: 2 }),
  other: times,
  overrides: fc.array(
    fc.tuple(
      fc.constantFrom<Turn>('ana', 'cy', 'gone', [], ['ben', 'ana'], ['gone', 'cy']),
      steps,
      fc.integer({ min: 1, max: 60 }),
    ),
    { maxLength: 3 },
  ),
  clockAheadMs: fc.constantFrom(0, 17_345, -3 * HOUR - 1),
});

it('the listing has no hole, and names the people whom a decision finds at each instant', async () => {
  const property = fc.property(sketches, (sketch) => {
    const {
      change: [zone, time],
      clockAheadMs,
      stepMs,
    } = sketch;
    const instant = (step: number): number => utc(time) + step * stepMs;
    const local = (step: number): number => instant(step) + offsetAt(utc(time) - 1, zone);
    const rotations = sketch.rotations.map(({ end, isTogether, shift, start, ...rest }, i) =>
      rotation({
        ...rest,
        ...(isTogether && i > 0 && { together: true }),
        start: local(start),
        end: end === null ? null : local(end),
        shiftMs: shift * stepMs,
      }),
    );
    const timeIntervals = [
      interval('own', { times: sketch.own, weekdays: [[0, 5]] }, zone),
      interval('other', { times: [sketch.other] }, 'Asia/Kathmandu'),
    ];
    const plain = rosterOf(zone, rotations, { timeIntervals });
    const scenario = new Scenario({ config: plain.config, startsAt: '2011-01-01T00:00:00Z' });
    for (const [i, [person, start, length]] of sketch.overrides.entries()) {
      scenario.append(override(`o${i}`, person, instant(start), instant(start + length)));
    }
    const roster = { ...plain, overrides: overridesOf(scenario.state, 'primary') };
    const corrected: LocalTimeIn = (at, name) => localTimeIn(at + clockAheadMs, name);
    const decided = (at: number) =>
      peopleOnCall(scenario.state, roster.schedule, at - clockAheadMs, corrected);

    const shifts = shiftsOf(roster, instant(-210), instant(210));
    expect([instant(-210), ...shifts.map(({ endsAt }) => endsAt)]).toEqual([
      ...shifts.map(({ startsAt }) => startsAt),
      instant(210),
    ]);
    const wrong = shifts.filter(({ endsAt, override: id, people, startsAt }, i) => {
      const names = people.join();
      const inside = Array.from(
        { length: (endsAt - startsAt) / stepMs },
        (_, k) => startsAt + k * stepMs,
      );
      const isUnmerged = shifts[i - 1]?.people.join() === names && shifts[i - 1]?.override === id;
      return (
        endsAt <= startsAt ||
        isUnmerged ||
        [...inside, endsAt - 1].some((at) => decided(at).join() !== names)
      );
    });
    expect(wrong).toEqual([]);
    const last = shifts.at(-1);
    if (last === undefined || shifts.length === 1) return;
    expect(runToCompletion(uncutStart(roster, { ...last, startsAt: last.endsAt - 1 }))).toBe(
      last.startsAt,
    );
  });
  await fc.assert(property, { seed: 31, numRuns: thorough(150, 50) });
});
