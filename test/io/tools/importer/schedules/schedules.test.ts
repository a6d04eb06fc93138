import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Shift } from '../../../../../src/io/tools/importer/account.ts';
import { SCHEDULE_NOTES } from '../../../../../src/io/tools/importer/schedules/notes.ts';
import { thorough } from '../../../../support/thorough.ts';
import {
  computed,
  DAY,
  HOUR,
  hours,
  member,
  NAMES,
  pagedBy,
  rotation,
  SPRING,
  turns,
  WEEK,
  write,
  wrongTimes,
  YEAR,
} from './vendor-schedules.ts';

const BERLIN = 'Europe/Berlin';
const WEEKDAYS = [0, 1, 2, 3, 4];
const at = (text: string) => Date.parse(text);
const weekly = rotation(turns('ana', 'ben', 'cho'), '2026-01-05T09:00+01:00');
const rotationsOf = (written: ReturnType<typeof write>) =>
  written.schedules[0]!['rotations'] as object[];

function replaced(shifts: readonly Shift[], { from, people, to }: Shift): Shift[] {
  return shifts.map((shift) =>
    from <= shift.from && shift.from < to ? { ...shift, people } : shift,
  );
}

describe('a translation that agrees with the vendor', () => {
  it('is written as a person would write it', () => {
    const written = write({ rotations: [weekly] });
    expect(written.schedules).toEqual([
      {
        name: 'main',
        location: BERLIN,
        rotations: [{ people: ['ana', 'ben', 'cho'], start: '2026-01-05T09:00', shift: '1w' }],
      },
    ]);
    expect(written).toMatchObject({ notes: [], overrides: [], timeIntervals: [] });
    expect(written.verdict).toMatchObject({ difference: null, shifts: 9, range: SPRING });
  });

  it('turns the people for a virtual start, and gives a partial first shift its own rotation', () => {
    const rotations = [{ ...weekly, from: at('2027-03-10T12:00+01:00') }];
    expect(rotationsOf(write({ rotations }))).toEqual([
      { people: ['ben'], start: '2027-03-10T12:00', end: '2027-03-15T09:00', shift: '1w' },
      { people: ['cho', 'ana', 'ben'], start: '2027-03-15T09:00', shift: '1w', together: true },
    ]);
  });

  it('splits hours at midnight and at the end of the week', () => {
    const written = write({ rotations: [{ ...weekly, hours: hours(BERLIN, [5, 6], 22, 8) }] });
    const night = { start_time: '22:00', end_time: '24:00' };
    const morning = { start_time: '00:00', end_time: '06:00' };
    expect(written.timeIntervals).toEqual([
      {
        name: 'main-hours',
        time_intervals: [
          { weekdays: ['monday'], times: [morning], location: BERLIN },
          { weekdays: ['saturday'], times: [night], location: BERLIN },
          { weekdays: ['sunday'], times: [morning, night], location: BERLIN },
        ],
      },
    ]);
    expect(written.verdict.difference).toBeNull();
  });

  it('leaves out an ended rotation without joining its chain to the chain before', () => {
    const rotations = [
      rotation(turns('dev'), '2026-01-05T09:00Z', { hours: hours(BERLIN, WEEKDAYS, 9, 8) }),
      rotation(turns('cho'), '2025-01-06T09:00Z', { to: at('2026-01-05T09:00Z') }),
      { ...weekly, together: true },
    ];
    const written = write({ rotations });
    expect(rotationsOf(written).map((each) => 'together' in each)).toEqual([false, false]);
    expect(written.verdict.difference).toBeNull();
  });

  it('pages all of a team that is larger than one shift may be', () => {
    const written = write({ rotations: [rotation(turns(NAMES), '2026-01-05T09:00Z')] });
    expect(pagedBy(written)(SPRING.from)).toEqual([...NAMES].sort());
    expect(written.verdict.difference).toBeNull();
  });

  it('follows UTC if the turns of the vendor keep their length when the clocks change', () => {
    const rotations = [{ ...weekly, turnMs: 12 * HOUR }];
    const written = write({ rotations, computed: computed(rotations, 'UTC') });
    expect(written.schedules[0]).toMatchObject({ location: 'UTC' });
    expect(written.verdict.difference).toBeNull();
  });

  it('pads hidden turns if the vendor skips them', () => {
    const office = { turnMs: DAY, hours: hours(BERLIN, WEEKDAYS, 9, 8) };
    const start = '2027-03-01T09:00+01:00';
    const weeks = ['ana ben cho ana ben', 'cho ana ben cho ana', 'ben cho ana ben cho'];
    const vendors = rotation(
      turns(...weeks.flatMap((week) => [...week.split(' '), [], []])),
      start,
      office,
    );
    const given = rotation(turns('ana', 'ben', 'cho'), start, office);
    const written = write({ rotations: [given], computed: computed([vendors], BERLIN) });
    expect(rotationsOf(written)).toMatchObject([{ people: { length: 21 } }]);
    expect(written).toMatchObject({ notes: [], verdict: { difference: null } });
  });

  it('has copies in which each turn goes to the next or the former person', () => {
    const rotations = [rotation(turns('ana', [], 'ben', 'cho'), '2027-03-01T00:00+01:00')];
    const written = write({ rotations }, [
      { by: 1, name: 'next' },
      { by: -1, name: 'former' },
    ]);
    expect([0, 1, 2].map((i) => pagedBy(written, i)(SPRING.from))).toEqual([
      ['ana'],
      ['ben'],
      ['cho'],
    ]);
    expect(written.notes.map(({ detail }) => detail)).toEqual([
      'the copy is next',
      'the copy is former',
    ]);
  });

  it('is found for any rotations', async () => {
    const zones = fc.constantFrom(BERLIN, 'America/New_York', 'Asia/Kolkata', 'UTC');
    const instant = fc
      .integer({ min: -2_000, max: 1_500 })
      .map((n) => SPRING.from + (n * HOUR) / 2);
    const days = fc.subarray([0, 1, 2, 3, 4, 5, 6], { minLength: 1 });
    const anyHours = fc.tuple(zones, days, fc.nat(23), fc.integer({ min: 1, max: 40 }));
    const anyRotation = fc.record({
      turns: fc
        .array(fc.subarray(NAMES.slice(0, 4)), { minLength: 1, maxLength: 5 })
        .map((all) => turns(...all)),
      firstTurnAt: instant,
      from: instant,
      to: fc.option(instant),
      turnMs: fc.constantFrom(5 * HOUR, 12 * HOUR, DAY, WEEK, 2 * WEEK),
      hours: fc.option(
        anyHours.map((each) => hours(...each)),
        { nil: undefined },
      ),
      together: fc.boolean(),
    });
    await fc.assert(
      fc.property(
        zones,
        fc.array(anyRotation, { minLength: 1, maxLength: 4 }),
        (zone, rotations) => {
          const written = write({ zone, rotations });
          expect(written.verdict.difference).toBeNull();
          expect(wrongTimes(written, computed(rotations, zone).shifts)).toEqual([]);
        },
      ),
      { numRuns: thorough(300, 5) },
    );
  });
});

describe('overrides', () => {
  const period = { from: at('2027-03-05T18:00Z'), to: at('2027-03-09T18:00Z') };

  it('become one override each if they replace everybody', () => {
    const override = { ...period, people: [member('dev')] };
    const shifts = replaced(computed([weekly], BERLIN).shifts, override);
    const written = write({
      rotations: [weekly],
      overrides: [override],
      computed: { range: SPRING, shifts },
    });
    expect(written.overrides).toEqual([{ schedule: 'main', ...period, people: ['dev'] }]);
    expect(written.verdict.difference).toBeNull();
  });

  it('keep the other rotations on call if they replace one rotation', () => {
    const override = { ...period, people: [member('dev')] };
    const backup = rotation(turns('p0'), '2026-01-05T09:00Z', { together: true });
    const shifts = [
      ...computed([weekly], BERLIN).shifts,
      ...replaced(computed([backup], BERLIN).shifts, override),
    ];
    const written = write({
      rotations: [weekly, backup],
      overrides: [override],
      computed: { range: SPRING, shifts },
    });
    expect(written.overrides.map(({ people }) => people)).toEqual([
      ['ana', 'dev'],
      ['ben', 'dev'],
    ]);
    expect(written.verdict.difference).toBeNull();
  });

  it('may have nobody, and may lie beyond the computed shifts', () => {
    const overrides = [
      { ...period, people: [] },
      { from: SPRING.to - DAY, to: SPRING.to + DAY, people: [member('dev')] },
      { from: SPRING.to + WEEK, to: SPRING.to + 2 * WEEK, people: [member('p1')] },
    ];
    const shifts = overrides.reduce(replaced, computed([weekly], BERLIN).shifts);
    const written = write({ rotations: [weekly], overrides, computed: { range: SPRING, shifts } });
    expect(written.overrides).toEqual(
      overrides.map((each, i) => ({ ...each, schedule: 'main', people: [[], ['dev'], ['p1']][i] })),
    );
  });

  it('do not hide a difference that outlasts them', () => {
    const override = { ...period, people: [member('dev')] };
    const shifts = replaced(computed([weekly], BERLIN).shifts, {
      ...override,
      to: period.to + HOUR,
    });
    const written = write({
      rotations: [weekly],
      overrides: [override],
      computed: { range: SPRING, shifts },
    });
    expect(written.verdict.difference).toEqual({ at: period.to, vendor: ['dev'], tocsin: ['ben'] });
  });
});

describe('a schedule that differs from the vendor', () => {
  const other = rotation(turns('ana', 'ben', 'dev'), '2026-01-05T09:00+01:00');

  it("is written as the vendor's shifts, and warns before their end", () => {
    const shifts = computed([other], BERLIN, YEAR);
    const written = write({ rotations: [weekly], computed: shifts });
    expect(written.verdict.difference).toEqual({
      at: SPRING.from,
      vendor: ['dev'],
      tocsin: ['cho'],
    });
    expect(written.schedules[0]).toMatchObject({ gaps: { warn_before: '30d' } });
    expect(written.notes).toMatchObject([{ ...SCHEDULE_NOTES.dated, detail: 'until 2028-02-29' }]);
    expect(rotationsOf(written)).toHaveLength(3);
    expect(wrongTimes(written, shifts.shifts)).toEqual([]);
    expect(pagedBy(written)(YEAR.to)).toEqual([]);
  });

  it('fits a year of office hours into one definition, without an alert for every night', () => {
    const shifts = computed(
      [
        { ...other, turnMs: DAY, hours: hours(BERLIN, WEEKDAYS, 9, 8) },
        rotation(turns('p0', 'p1'), '2026-01-05T00:00Z', {
          hours: hours('America/New_York', WEEKDAYS, 9, 8),
        }),
      ],
      BERLIN,
      YEAR,
    );
    const written = write({ untranslatable: 'it is read from a calendar', computed: shifts });
    expect(written.verdict.untranslatable).toBe('it is read from a calendar');
    expect(written.schedules[0]).not.toHaveProperty('gaps');
    expect(written.notes).toMatchObject([
      { ...SCHEDULE_NOTES.datedWithGaps, detail: 'until 2028-02-29' },
    ]);
    expect(wrongTimes(written, shifts.shifts)).toEqual([]);
  });

  it('gets an override for a change of shifts in the hour that repeats', () => {
    const range = { from: at('2027-10-30T00:00Z'), to: at('2027-11-02T00:00Z') };
    const change = at('2027-10-31T02:30+01:00');
    const whole = computed([rotation(turns('ana'), '2026-01-05T09:00Z')], BERLIN, range).shifts;
    const shifts = replaced(whole, { from: change, to: range.to, people: [member('ben')] });
    expect(wrongTimes(write({ computed: { range, shifts } }), shifts)).toEqual([]);
  });

  it('says so if only a part of the year fits', () => {
    const shifts = Array.from({ length: 365 * 24 }, (_, hour) => ({
      from: YEAR.from + hour * HOUR,
      to: YEAR.from + (hour + 1) * HOUR,
      people: [member(NAMES[hour % 2]!), member(NAMES[4 + (Math.floor(hour ** 1.5) % 20)]!)],
    }));
    const written = write({ zone: 'UTC', computed: { range: YEAR, shifts } });
    expect(written.notes).toMatchObject([{ detail: 'until 2027-05-31' }]);
    expect(wrongTimes(written, shifts.slice(0, 91 * 24))).toEqual([]);
  });
});

describe('a user who is not imported', () => {
  const rotations = [rotation(turns('ana', 'gone', 'ben'), '2027-03-01T00:00+01:00')];

  it.each([
    ['keeps on call', ['ana', 'gone', 'ben'], ['ana', [], 'ben'], ['GONE (not imported)']],
    ['leaves out', ['ana', [], 'ben'], ['ana', [], 'ben'], undefined],
    ['passes over', ['ana', 'ben'], ['ana', 'ben'], undefined],
  ])('and whom the vendor %s is named in a note', (_, vendors, people, differing) => {
    const shifts = computed([{ ...rotations[0]!, turns: turns(...vendors) }], BERLIN);
    const written = write({ rotations, computed: shifts });
    expect(rotationsOf(written)).toMatchObject([{ people }]);
    expect(written.notes).toMatchObject([{ ...SCHEDULE_NOTES.missing, detail: 'GONE' }]);
    expect(written.verdict.difference?.vendor).toEqual(differing);
  });

  it('takes no shift away by an override', () => {
    const override = { from: SPRING.from, to: SPRING.from + DAY, people: [member('gone')] };
    const shifts = replaced(computed([weekly], BERLIN).shifts, override);
    const written = write({
      rotations: [weekly],
      overrides: [override],
      computed: { range: SPRING, shifts },
    });
    expect(written).toMatchObject({ overrides: [], notes: [{ level: 'action', detail: 'GONE' }] });
  });
});

it('writes a schedule without anybody, so that policies can name it', () => {
  const written = write({ rotations: [] });
  expect(pagedBy(written)(SPRING.from)).toEqual([]);
  expect(written.notes).toMatchObject([SCHEDULE_NOTES.nobody]);
});

it('keeps the translation, and says that it is not verified, if the vendor computes no shifts', () => {
  const range = { from: SPRING.from, to: SPRING.from };
  const written = write({ rotations: [weekly], computed: { range, shifts: [] } });
  expect(pagedBy(written)(SPRING.from)).toEqual(['cho']);
  expect(written.notes).toMatchObject([SCHEDULE_NOTES.unverified]);
});
