/** Tests how PagerDuty's schedules are read, and that their translations agree with the mock for a year. */

import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { instantsOf } from '../../../../../src/io/base/lib/time/zone.ts';
import type { Account, Schedule } from '../../../../../src/io/tools/importer/account.ts';
import {
  writeSchedule,
  type WrittenSchedule,
} from '../../../../../src/io/tools/importer/schedules/schedules.ts';
import { thorough } from '../../../../support/thorough.ts';
import { EXAMPLE, NOW } from './example.ts';
import { notesAbout, read, refusing, withId } from './reading.ts';
import type { Layer, MockSchedule, RecurringEvent } from './shifts.ts';

const HOUR = 3_600_000;
const YEAR = { from: NOW, to: NOW + 365 * 24 * HOUR };
const USERS = ['PANA', 'PBEN', 'PCHEN', 'PDORA', 'PEMIL'];

function written(schedule: Schedule): WrittenSchedule {
  const people = new Map(
    EXAMPLE.users.filter(({ isDeleted }) => !isDeleted).map(({ id }) => [id, id.toLowerCase()]),
  );
  return writeSchedule(schedule, { name: 'tested', people, turned: [] });
}

async function readOne(schedule: Omit<MockSchedule, 'id' | 'name'>): Promise<Schedule> {
  const account = await read({
    policies: [],
    services: [],
    schedules: [{ id: 'P1', name: 'One', ...schedule }],
  });
  return withId(account.schedules, 'P1');
}

function expectAgreement(schedule: Schedule): void {
  const { difference, range, untranslatable } = written(schedule).verdict;
  expect({ difference, range, untranslatable }).toEqual({ difference: null, range: YEAR });
}

let example: Account;
beforeAll(async () => {
  example = await read();
});

describe('the schedules of PagerDuty', () => {
  it.each(EXAMPLE.schedules)(
    'agree for a year, across both changes of the clocks: $name',
    ({ id }) => {
      const schedule = withId(example.schedules, id);

      expectAgreement(schedule);
      expect(written(schedule).verdict.shifts).toBeGreaterThan(50);
    },
  );

  it('keep a shift whole that spans two requests', () => {
    const { shifts } = withId(example.schedules, 'PSECOND').computed;

    const spring = shifts.filter(
      ({ from, to }) => from > NOW + 80 * 24 * HOUR && to < NOW + 110 * 24 * HOUR,
    );
    expect(spring.map(({ from, to }) => (to - from) / HOUR)).toEqual([168, 168, 168]);
  });

  it('have the overrides that have not ended, and the custom shifts', () => {
    const overridesOf = (id: string): string[] =>
      withId(example.schedules, id).overrides.map(
        ({ from, people }) => `${new Date(from).toISOString()} ${people[0]?.name}`,
      );

    expect(overridesOf('PPRIMARY')).toEqual([
      '2027-01-11T23:00:00.000Z Dóra Müller',
      '2027-03-13T15:00:00.000Z Emil Novak',
    ]);
    expect(overridesOf('PPAY')).toEqual([
      '2027-02-02T14:00:00.000Z Dóra Müller',
      '2027-11-26T05:00:00.000Z Emil Novak',
    ]);
  });

  it('name a deleted user who still has turns', async () => {
    const layers = [{ users: ['PANA', 'PIDA'], start: '2026-01-05T09:00', turnHours: 168 }];

    const { notes } = written(await readOne({ zone: 'UTC', layers }));

    expect(notes).toContainEqual(expect.objectContaining({ level: 'action', detail: 'Ida Left' }));
  });

  it.each([
    ['Berlin', 'Europe/Berlin'],
    ['Mumbai', 'Asia/Kolkata'],
    ['Mexico City', 'America/Mexico_City'],
  ])('understand the zone "%s"', async (zoneName, zone) => {
    expect(await readOne({ zone, zoneName })).toMatchObject({ zone });
  });

  it('keep their computed shifts if their zone is unknown', async () => {
    const layers = [{ users: USERS, start: '2026-01-05T09:00', turnHours: 168 }];

    const schedule = await readOne({ zone: 'Europe/Berlin', zoneName: 'Atlantis', layers });

    expect(schedule.untranslatable).toContain('Atlantis');
    expect(schedule.computed.shifts).toHaveLength(53);
  });

  it('keep their rotations, and count as not verified, if an answer has no final schedule', async () => {
    const layer = {
      start: '2026-01-05T09:00:00Z',
      users: [{ user: { id: 'PANA' } }],
      restrictions: null,
    };
    const body = { schedule: { id: 'PDATA', schedule_layers: [layer] } };

    const account = await read({}, ({ path }) =>
      path === '/schedules/PDATA' ? { status: 200, body } : undefined,
    );

    const { schedules, notes } = written(withId(account.schedules, 'PDATA'));
    expect(schedules[0]?.['rotations']).toMatchObject([{ people: ['pana'] }]);
    expect(notes.map(({ text }) => text).join()).toContain('could not be verified');
  });

  it('are read by the reference in a policy, if PagerDuty does not list them', async () => {
    const empty = { status: 200, body: { schedules: [], more: false } };

    const account = await read({}, (request) =>
      request.path === '/schedules' ? empty : refusing(/^\/v3\/schedules$/)(request),
    );

    expect(account.schedules).toEqual(example.schedules);
    expect(notesAbout(account, 'did not list')).toEqual(['dropped']);
  });

  it('are reported, and stay in their policies, if the token may not read them', async () => {
    const account = await read({}, refusing(/^\/v3\/|PDATA\/overrides/));

    expect(notesAbout(account, 'read these schedules')).toEqual(['action: Payments']);
    expect(notesAbout(account, 'read the overrides')).toEqual(['action: Databases (EU)']);
    expect(withId(account.policies, 'PPAYMENTS').steps[0]?.targets).toMatchObject([{ id: 'PPAY' }]);
  });

  it('keep their computed shifts if their events repeat monthly', async () => {
    const events = [
      {
        members: USERS,
        start: '2026-02-01T09:00',
        end: '2026-02-08T09:00',
        rule: 'RRULE:FREQ=MONTHLY',
      },
    ];

    const schedule = await readOne({ zone: 'Europe/Berlin', events });

    expect(schedule.untranslatable).toContain('FREQ=MONTHLY');
    expect(schedule.computed.shifts).toHaveLength(12);
  });
});

describe('a random schedule of PagerDuty', () => {
  const local = (hours: number): string =>
    new Date(Date.UTC(2026, 6, 1) + hours * HOUR).toISOString().slice(0, 16);
  const optional = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
    fc.option(value, { nil: undefined, freq: 2 });
  // Times are whole hours, because PagerDuty does not document what becomes of a time within a skipped or repeated hour.
  const hours = fc.noBias(fc.integer({ min: 0, max: 400 * 24 }));
  const user = fc.constantFrom(...USERS);
  const zone = fc.constantFrom(
    'UTC',
    'America/New_York',
    'Europe/London',
    'Europe/Berlin',
    'Asia/Kolkata',
    'Australia/Sydney',
  );
  const at = fc.integer({ min: 0, max: 23 }).map((hour) => local(hour).slice(11));
  const restrictions = fc.oneof(
    fc.array(fc.record({ at, hours: fc.integer({ min: 1, max: 23 }) }), { maxLength: 1 }),
    fc.array(
      fc.record({
        at,
        day: fc.integer({ min: 1, max: 7 }),
        hours: fc.integer({ min: 1, max: 120 }),
      }),
      { maxLength: 3 },
    ),
  );
  const layer = fc
    .tuple(
      fc.array(user, { minLength: 1, maxLength: 5 }),
      hours,
      hours,
      optional(hours),
      fc.constantFrom(12, 24, 36, 72, 168, 336),
      restrictions,
    )
    .map(([users, start, virtual, length, turnHours, restrictions]): Layer => ({
      users,
      start: local(start),
      virtualStart: local(virtual),
      ...(length !== undefined && { end: local(start + length + 1) }),
      turnHours,
      restrictions,
    }));
  const overrides = fc.array(
    fc
      .tuple(user, hours, fc.integer({ min: 1, max: 200 }))
      .map(([user, start, length]) => ({ user, start: local(start), end: local(start + length) })),
    { maxLength: 3 },
  );
  const repetition = fc.constantFrom<readonly [rule: string, shiftHours: number]>(
    ['FREQ=WEEKLY', 168],
    ['FREQ=WEEKLY', 63],
    ['FREQ=WEEKLY;INTERVAL=2', 168],
    ['FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR', 16],
    ['FREQ=WEEKLY;BYDAY=SA,SU', 24],
    ['FREQ=WEEKLY;INTERVAL=2;BYDAY=TU,SU', 12],
    ['FREQ=DAILY', 8],
    ['FREQ=DAILY;BYDAY=MO,TH', 24],
    ['FREQ=DAILY;INTERVAL=3', 72],
    ['FREQ=HOURLY;INTERVAL=12', 12],
  );
  const event = fc
    .tuple(
      fc.array(fc.option(user), { minLength: 1, maxLength: 4 }),
      hours,
      repetition,
      fc.constantFrom(0, 1, 2, 5),
      optional(hours),
      optional(hours),
    )
    .map(
      ([members, start, [rule, shiftHours], shiftsPerMember, delay, length]): RecurringEvent => ({
        members,
        start: local(start),
        end: local(start + shiftHours),
        rule: `RRULE:${rule}`,
        ...(shiftsPerMember === 0 ? { isEveryMember: true } : { shiftsPerMember }),
        ...(delay !== undefined && { since: local(start + (delay % 500)) }),
        ...(length !== undefined && { until: local(start + 500 + length) }),
      }),
    );

  /** The API gives the first shift of an event as instants, so it cannot give a time that the clocks skip. */
  const hasRealTimes = ({ events, zone }) =>
    events
      .flatMap(({ start, end }) => [start, end])
      .every((time) => instantsOf(Date.parse(`${time}Z`), zone).length > 0);

  it.each([
    [
      'layers',
      fc.record({ zone, overrides, layers: fc.array(layer, { minLength: 1, maxLength: 3 }) }),
    ],
    [
      'events',
      fc
        .record({ zone, overrides, events: fc.array(event, { minLength: 1, maxLength: 3 }) })
        .filter(hasRealTimes),
    ],
  ])(
    'agrees with its translation if it has %s',
    async (_, schedule) => {
      const property = fc.property<[Omit<MockSchedule, 'id' | 'name'>]>(schedule, async (each) =>
        expectAgreement(await readOne(each)),
      );

      await fc.assert(property, { numRuns: thorough(300, 4) });
    },
    thorough(300_000, 30_000),
  );
});
