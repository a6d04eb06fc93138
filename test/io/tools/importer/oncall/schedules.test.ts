/** Tests that OnCall's schedules become rotations that agree with the shifts that the mock computes. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Account } from '../../../../../src/io/tools/importer/account.ts';
import {
  writeSchedule,
  type WrittenSchedule,
} from '../../../../../src/io/tools/importer/schedules/schedules.ts';
import { thorough } from '../../../../support/thorough.ts';
import { EXAMPLE, NOW } from './example.ts';
import { onCallAt } from './mock.ts';
import { changing, notesOf, readOnCall, refusing, type Variation } from './read.ts';
import type { MockSchedule, MockShift } from './shifts.ts';

const HOUR = 3_600;
const DAY = 24 * HOUR;
const YEAR = { from: NOW, to: NOW + 365 * DAY * 1_000 };
const DAYS = ['MO', 'TU', 'WE', 'TH', 'FR', 'SA', 'SU'];
const WEEKLY: MockShift = {
  id: 'OWEEKLY',
  type: 'rolling_users',
  start: '2026-11-02T09:00:00',
  duration: 7 * DAY,
  frequency: 'weekly',
  week_start: 'MO',
  rolling_users: [['UANA'], ['UBEN'], ['UCHLOE']],
};
const OVERRIDE: MockShift = {
  id: 'OOVER',
  type: 'override',
  start: '2027-06-01T10:00:00',
  duration: DAY,
  users: ['UDEV'],
};
const OVERRIDDEN = {
  from: Date.parse('2027-06-01T10:00Z'),
  to: Date.parse('2027-06-02T10:00Z'),
  people: ['udev'],
};

function written({ people, schedules }: Account): readonly WrittenSchedule[] {
  const names = new Map(people.map(({ id }) => [id, id.toLowerCase()]));
  return schedules.map((schedule) =>
    writeSchedule(schedule, { name: 'imported', people: names, turned: [] }),
  );
}

async function importOne(parts: Partial<MockSchedule>, vary?: Variation) {
  const schedule: MockSchedule = {
    id: 'S',
    name: 'S',
    type: 'calendar',
    time_zone: 'Europe/Berlin',
    shifts: [WEEKLY],
    ...parts,
  };
  const account = await readOnCall({ schedules: [schedule] }, vary);
  const result = written(account)[0]!;
  return {
    ...result,
    read: account.schedules[0]!,
    notes: notesOf({ notes: [...account.notes, ...result.notes] }),
  };
}

function expectAgreement({ verdict }: Pick<WrittenSchedule, 'verdict'>): void {
  expect(verdict).toMatchObject({ range: YEAR, difference: null });
  expect(verdict).not.toHaveProperty('untranslatable');
}

describe('a schedule of OnCall', () => {
  it('agrees with the vendor for a whole year, in the example', async () => {
    const all = written(await readOnCall(EXAMPLE));
    all.forEach(expectAgreement);
    expect(all.map(({ verdict }) => verdict.zone)).toEqual([
      'UTC',
      'America/New_York',
      'Europe/Lisbon',
    ]);
    // The swap has begun before the import. The open request for a swap changes nothing.
    expect(all[0]?.overrides.map(({ people }) => people)).toEqual([['uemma'], ['udev']]);
    expect(all[0]?.overrides[0]?.from).toBe(NOW);
    expect(onCallAt(EXAMPLE, 'SPLATFORM', NOW)).toEqual(['emma@example.com']);
  });

  it.each<[string, Partial<MockShift>]>([
    [
      'a weekend in each second week',
      { start: '2026-11-06T18:00:00', duration: 63 * HOUR, interval: 2 },
    ],
    ['ten days in each fortnight', { duration: 10 * DAY, interval: 2 }],
    ['an hour of overlap at each change of shifts', { duration: 7 * DAY + HOUR }],
    [
      'a day that ends at 23:59:59',
      { start: '2026-11-02T00:00:00', frequency: 'daily', duration: DAY - 1 },
    ],
    ['weekends that count as one day', { frequency: 'daily', by_day: ['FR'], duration: 3 * DAY }],
    [
      'twelve hours on weekdays',
      { frequency: 'hourly', interval: 12, duration: 12 * HOUR, by_day: DAYS.slice(0, 5) },
    ],
    [
      'a start and an end in the coming year',
      { start: '2027-03-03T09:00:00', until: '2027-09-01T00:00:00' },
    ],
  ])('agrees with the vendor for %s', async (_, parts) => {
    expectAgreement(await importOne({ shifts: [{ ...WEEKLY, ...parts }] }));
  });

  it('follows the clock of the schedule if the computed shifts of a web schedule do', async () => {
    const imported = await importOne(
      {},
      changing('schedules', (schedule) => ({ ...schedule, type: 'web' })),
    );
    expectAgreement(imported);
    expect(imported.verdict.zone).toBe('Europe/Berlin');
  });

  it.each<Partial<MockShift>>([{}, { frequency: 'daily', duration: DAY, by_day: ['MO', 'TU'] }])(
    'reports a deleted user, and agrees on the turns of the others (%j)',
    async (parts) => {
      const imported = await importOne({
        shifts: [{ ...WEEKLY, rolling_users: [['UANA'], ['UGONE'], ['UBEN']], ...parts }],
      });
      expectAgreement(imported);
      expect(imported.notes).toContain('the deleted user with the id UGONE');
    },
  );

  it('calls a deleted user by the e-mail address in the computed shifts of any schedule', async () => {
    const schedules = [[['UGONE']], [['UBEN']]].map((rolling_users, i): MockSchedule => {
      const shifts = [{ ...WEEKLY, id: `O${i}`, rolling_users }];
      return { id: `S${i}`, name: `S${i}`, type: 'calendar', time_zone: 'UTC', shifts };
    });
    const gone = { user_pk: 'UGONE', user_email: 'gone@example.com' };
    const vary = changing('schedules/S1/final_shifts', (shift) => ({ ...shift, ...gone }));
    const account = await readOnCall({ schedules }, vary);
    const notes = notesOf({ notes: [...account.notes, ...written(account)[0]!.notes] });
    expect(notes).toMatch(/S0: .*\(gone@example.com\)/);
    expect(notes).not.toContain('UGONE');
  });

  it.each<[RegExp, Partial<MockSchedule>]>([
    [/monthly/, { shifts: [{ ...WEEKLY, frequency: 'monthly' }] }],
    [/some months/, { shifts: [{ ...WEEKLY, by_month: [6, 7] }] }],
    [/days of the month/, { shifts: [{ ...WEEKLY, frequency: 'daily', by_monthday: [1] }] }],
    [/iCalendar/, { type: 'ical' }],
  ])('keeps the computed shifts, and says %s, if it has no translation', async (reason, parts) => {
    const { read, schedules } = await importOne(parts);
    expect(read.untranslatable).toMatch(reason);
    expect(JSON.stringify(schedules)).toContain('uben');
  });

  it('ignores an untranslatable shift that has ended', async () => {
    const ended: MockShift = {
      ...WEEKLY,
      id: 'OENDED',
      frequency: 'monthly',
      until: '2026-12-15T00:00:00',
    };
    expectAgreement(await importOne({ shifts: [ended, WEEKLY] }));
  });

  it('gets the overrides of an iCalendar URL from the computed shifts', async () => {
    const imported = await importOne({ calendarOverrides: [OVERRIDE] });
    expectAgreement(imported);
    expect(imported.overrides).toMatchObject([OVERRIDDEN]);
    expect(imported.notes).toMatch(/action S: .*iCalendar URL/);
    expect(imported.notes).toMatch(/approximated S: .*1, the first on 2027-06-01/);
  });

  it('finds an override of the web interface, which a calendar schedule does not list', async () => {
    const unlisted = changing('schedules', (schedule) => ({ ...schedule, shifts: [WEEKLY.id] }));
    const imported = await importOne({ shifts: [WEEKLY, OVERRIDE] }, unlisted);
    expectAgreement(imported);
    expect(imported.overrides).toMatchObject([OVERRIDDEN]);
  });

  it('differs from the vendor, and says why, if it has a swap that OnCall does not reveal', async () => {
    const swap = {
      swap_start: '2027-06-01T00:00:00Z',
      swap_end: '2027-07-01T00:00:00Z',
      beneficiary: 'UANA',
      benefactor: 'UDEV',
    };
    const { notes, verdict } = await importOne({ swaps: [swap] }, refusing('shift_swaps'));
    expect(verdict.difference).toMatchObject({ vendor: ['udev'], tocsin: ['uana'] });
    expect(notes).toMatch(/does not reveal its shift swaps/);
  });

  it('reports a later override whose user is unknown, and does not give that time to nobody', async () => {
    const imported = await importOne({
      type: 'web',
      shifts: [WEEKLY, OVERRIDE, { ...OVERRIDE, id: 'OLATE', start: '2028-06-01T10:00:00' }],
    });
    expect(imported.overrides).toMatchObject([OVERRIDDEN]);
    expect(imported.notes).toMatch(/action S: .*from 2028-06-01/);
  });

  it.each([
    ['the list of all shifts omits a shift', changing('on_call_shifts', () => null)],
    [
      'the schedule does not list its shifts',
      changing('schedules', (schedule) => ({ ...schedule, shifts: undefined })),
    ],
    ['OnCall has no swaps', refusing('shift_swaps')],
  ])('agrees with the vendor if %s', async (_, vary) => {
    expectAgreement(await importOne({}, vary));
  });

  it('is not called verified if OnCall reveals no computed shifts, or no rotations', async () => {
    const unverified = await importOne({}, refusing('final_shifts'));
    expect(unverified.verdict.range).toEqual({ from: NOW, to: NOW });
    expect(unverified.read.rotations).toHaveLength(1);
    expect(unverified.notes).toMatch(/^action S:/m);
    expect((await importOne({}, refusing('on_call_shifts'))).read.untranslatable).toMatch(
      /does not reveal/,
    );
  });
});

describe('random schedules of OnCall', () => {
  // The hours avoid the changes of the clocks, for which OnCall documents nothing.
  const time = (fromDay: number, toDay: number) =>
    fc
      .tuple(fc.integer({ min: fromDay, max: toDay }), fc.constantFrom('06:00', '09:30', '18:00'))
      .map(
        ([day, hour]) =>
          `${new Date(NOW + day * DAY * 1_000).toISOString().slice(0, 10)}T${hour}:00`,
      );
  const group = fc.subarray(
    EXAMPLE.users.map(({ id }) => id),
    { minLength: 1, maxLength: 2 },
  );
  const days = fc.subarray(DAYS, { minLength: 1 });
  const partOfDay = fc.constantFrom(4 * HOUR, 12 * HOUR, DAY);
  const interval = fc.integer({ min: 1, max: 3 });
  const pattern = fc.oneof(
    fc.record({
      frequency: fc.constant('hourly'),
      interval: fc.constantFrom(12, 36),
      duration: fc.constant(12 * HOUR),
    }),
    fc.record({
      frequency: fc.constant('daily'),
      interval,
      duration: fc.constantFrom(4 * HOUR, DAY, 2 * DAY),
    }),
    fc.record({ frequency: fc.constant('daily'), interval, duration: partOfDay, by_day: days }),
    fc.record({
      frequency: fc.constant('weekly'),
      interval,
      duration: fc.constantFrom(12 * HOUR, 5 * DAY, 7 * DAY, 14 * DAY),
    }),
    fc.record({
      frequency: fc.constant('weekly'),
      interval,
      duration: partOfDay,
      by_day: days,
      week_start: fc.constantFrom(...DAYS),
    }),
    fc.record({ duration: partOfDay }),
  );
  const people = fc.oneof(
    fc.record({ type: fc.constant('recurrent_event'), users: group }),
    fc.record({
      type: fc.constant('rolling_users'),
      rolling_users: fc.array(group, { minLength: 2, maxLength: 4 }),
      start_rotation_from_user_index: fc.nat(1),
    }),
  );
  const dates = fc.record(
    { start: time(-400, 100), level: fc.nat(2), until: time(110, 300) },
    { requiredKeys: ['start', 'level'] },
  );
  const schedule = fc.record({
    type: fc.constantFrom('web', 'calendar'),
    time_zone: fc.constantFrom(
      'UTC',
      'Europe/Berlin',
      'America/Los_Angeles',
      'Australia/Sydney',
      'Asia/Kolkata',
    ),
    shifts: fc.array(fc.tuple(pattern, people, dates), { minLength: 1, maxLength: 3 }).map((all) =>
      all.map(([rule, who, { until, ...when }], i): MockShift => ({
        id: `O${i}`,
        ...rule,
        ...who,
        ...when,
        ...('frequency' in rule && until !== undefined && { until }),
      })),
    ),
  });

  it('agree with the vendor for a whole year', async () => {
    await fc.assert(
      fc.property(schedule, async (parts) => expectAgreement(await importOne(parts))),
      { numRuns: thorough(150, 5) },
    );
  });
});
