import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Account, Schedule } from '../../../../../src/io/tools/importer/account.ts';
import { OPSGENIE } from '../../../../../src/io/tools/importer/opsgenie/opsgenie.ts';
import {
  writeSchedule,
  type WrittenSchedule,
} from '../../../../../src/io/tools/importer/schedules/schedules.ts';
import { thorough } from '../../../../support/thorough.ts';
import { readFrom } from '../support/read-from.ts';
import { serveVendor, type Mock } from '../support/vendor-server.ts';
import type { MockAccount, MockRotation, MockSchedule } from './description.ts';
import {
  daily,
  escalation,
  exampleAccount,
  NONE,
  NOW,
  rotation,
  team,
  user,
  weekly,
} from './example.ts';
import { onCallAt, opsgenieMock } from './mock.ts';
import { notesOf, read } from './read.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const text = (at: number): string => new Date(at).toISOString();
const WEEK = rotation('week', 'weekly', '2026-01-05T09:00:00Z', [user('ana'), user('ben')]);

function written({ people }: Account, schedule: Schedule): WrittenSchedule {
  const names = new Map(people.map(({ id }) => [id, id.slice('u-'.length)]));
  return writeSchedule(schedule, { name: schedule.id, people: names, turned: [] });
}

/** Reads an account that has one schedule. */
async function readOne(
  changes: Partial<MockSchedule>,
  more: Partial<MockAccount> = {},
  wrap?: (mock: Mock) => Mock,
) {
  const given = {
    id: 's',
    name: 'S',
    timezone: 'UTC',
    enabled: true,
    rotations: [WEEK],
    ...changes,
  };
  const account = await read(
    { schedules: [given], forwardings: [], integrations: [], ...more },
    wrap,
  );
  const schedule = account.schedules[0]!;
  return { schedule, notes: notesOf(account, 's'), result: written(account, schedule) };
}

describe("Opsgenie's schedules", () => {
  it('agree with Opsgenie for a whole year in the example, and so across both changes of the clocks', async () => {
    const example = exampleAccount();
    const server = await serveVendor(opsgenieMock(example));
    onTestFinished(() => server.close());
    const account = await readFrom(OPSGENIE, server.url, example.token, NOW);
    expect(account.schedules.map(({ id }) => id)).toEqual([
      's-platform',
      's-payments',
      's-weekend',
    ]);
    expect(notesOf(account, 's-legacy')).toEqual([expect.stringContaining('turned off')]);
    for (const schedule of account.schedules) {
      const { verdict } = written(account, schedule);
      expect(verdict.difference).toBeNull();
      expect(verdict.range.to - verdict.range.from).toBe(365 * DAY);
      for (let at = verdict.range.from; at < verdict.range.to; at += 101 * HOUR) {
        const shifts = schedule.computed.shifts.filter(({ from, to }) => from <= at && at < to);
        const names = new Set(shifts.flatMap(({ people }) => people.map(({ name }) => name)));
        expect([...names].sort()).toEqual(onCallAt(example, schedule.id, at));
      }
    }
  });

  it("change shifts by the schedule's clock in the mock, with all rotations together", () => {
    const at = (time: string): string[] =>
      onCallAt(exampleAccount(), 's-platform', Date.parse(time));
    // 2027-03-29 is 169 weeks after the start, and the first Monday of summer time.
    expect(at('2027-03-29T07:59:00Z')).toEqual(['ana@example.com']);
    expect(at('2027-03-29T08:00:00Z')).toEqual(['ben@example.com', 'eve@example.com']);
  });

  it.each([
    ['a night', daily(22, 6), 7, { startMinute: 22 * 60, minutes: 8 * 60 }],
    ['a day with equal start and end', daily(9, 9), 7, { startMinute: 9 * 60, minutes: 24 * 60 }],
    [
      'a weekend',
      weekly(['friday', 18, 'monday', 9]),
      1,
      { startMinute: (4 * 24 + 18) * 60, minutes: 63 * 60 },
    ],
    [
      'a week with equal start and end',
      weekly(['monday', 9, 'monday', 9]),
      1,
      { startMinute: 9 * 60, minutes: 168 * 60 },
    ],
    [
      'almost a week',
      weekly(['monday', 9, 'monday', 8]),
      1,
      { startMinute: 9 * 60, minutes: 167 * 60 },
    ],
  ])('can be restricted to %s', async (_, timeRestriction, count, first) => {
    const { schedule, result } = await readOne({ rotations: [{ ...WEEK, timeRestriction }] });
    expect(schedule.rotations[0]?.hours?.windows).toHaveLength(count);
    expect(schedule.rotations[0]?.hours?.windows[0]).toEqual(first);
    expect(result.verdict.difference).toBeNull();
  });

  it('keep the other rotations on call during an override of one rotation', async () => {
    const from = Date.parse('2027-02-02T00:00:00Z');
    const to = Date.parse('2027-02-03T00:00:00Z');
    const { result } = await readOne({
      rotations: [WEEK, { ...WEEK, id: 'boss', participants: [user('eve')] }],
      overrides: [
        {
          user: user('dev'),
          startDate: text(from),
          endDate: text(to),
          rotations: [{ id: 'week' }],
        },
        { user: NONE, startDate: text(from + DAY), endDate: text(to + DAY), rotations: [] },
        {
          user: user('dev'),
          startDate: '2026-06-01T00:00:00Z',
          endDate: '2026-06-02T00:00:00Z',
          rotations: [],
        },
      ],
    });
    expect(result.verdict.difference).toBeNull();
    expect(result.overrides).toEqual([
      { schedule: 's', from, to, people: ['dev', 'eve'] },
      { schedule: 's', from: to, to: to + DAY, people: [] },
    ]);
  });

  it('keep an override beyond the year only if it is for all rotations', async () => {
    const later = {
      user: user('dev'),
      startDate: '2029-01-01T00:00:00Z',
      endDate: '2029-01-02T00:00:00Z',
    };
    const { schedule, notes } = await readOne({
      rotations: [WEEK, { ...WEEK, id: 'boss' }],
      overrides: [
        { ...later, rotations: [] },
        { ...later, rotations: [{ id: 'boss' }] },
      ],
    });
    expect(schedule.overrides).toHaveLength(1);
    expect(notes).toEqual([expect.stringMatching(/^action.*dev@example.com until 2029-01-02/)]);
  });

  it('get an override for a forwarding that is already running', async () => {
    const end = Date.parse('2027-01-15T00:00:00Z');
    const forwardings = [
      {
        fromUser: user('ben'),
        toUser: user('dev'),
        startDate: text(NOW - DAY),
        endDate: text(end),
      },
    ];
    const { result } = await readOne({}, { forwardings });
    expect(result.verdict.difference).toBeNull();
    expect(result.overrides).toEqual([
      { schedule: 's', from: result.verdict.range.from, to: end, people: ['dev'] },
    ]);
  });

  it('get their overrides from the timeline if the list of overrides is hidden', async () => {
    const overrides = [
      {
        user: user('dev'),
        startDate: '2027-02-02T00:00:00Z',
        endDate: '2027-02-03T00:00:00Z',
        rotations: [],
      },
    ];
    const { result, notes } = await readOne({ overrides }, { forbidden: /overrides/ });
    expect(result.overrides).toMatchObject([{ people: ['dev'] }]);
    expect(notes).toEqual([expect.stringContaining('did not show the list of overrides')]);
  });

  it('give the turn of a team or an escalation to its people, and name a deleted user', async () => {
    const participants = [
      team('payments'),
      escalation('x'),
      user('gone'),
      { type: 'group', id: 'g', name: 'Elders' },
    ];
    const rules = [
      { delay: { timeAmount: 5 }, recipient: user('ben') },
      { delay: { timeAmount: 0 }, recipient: user('ana') },
    ];
    const { schedule, result, notes } = await readOne(
      { rotations: [{ ...WEEK, participants }] },
      { escalations: [{ id: 'e-x', rules }] },
    );
    expect(schedule.rotations[0]?.turns.map((turn) => turn.map(({ id }) => id))).toEqual([
      ['u-eve', 'u-dev'],
      ['u-ana'],
      ['u-gone'],
      [],
    ]);
    expect(notes).toEqual(
      [/A team takes/, /^action: An escalation takes/, /^action.*group Elders/].map((pattern) =>
        expect.stringMatching(pattern),
      ),
    );
    expect(result.notes.map(({ detail }) => detail)).toContain('gone@example.com');
  });

  it('are verified only as far as the timeline reaches', async () => {
    const shortened =
      (mock: Mock): Mock =>
      (request) =>
        mock(
          request.path.endsWith('/timeline')
            ? { ...request, query: new URLSearchParams() }
            : request,
        );
    const { schedule } = await readOne({}, {}, shortened);
    expect(text(schedule.computed.range.to)).toBe('2027-01-18T00:00:00.000Z');
  });

  it('agree with Opsgenie for any rotations, restrictions and overrides', async () => {
    const hour = fc.integer({ min: 0, max: 23 });
    const day = fc.constantFrom(
      'monday',
      'tuesday',
      'wednesday',
      'thursday',
      'friday',
      'saturday',
      'sunday',
    );
    const hoursFromNow = (min: number, max: number) =>
      fc.integer({ min, max }).map((hours) => NOW - (NOW % HOUR) + hours * HOUR);
    const participant = fc.constantFrom(
      user('ana'),
      user('ben'),
      user('chloe'),
      user('dev'),
      team('payments'),
      NONE,
    );
    const rotations = fc
      .record({
        turn: fc.constantFrom<readonly [MockRotation['type'], number]>(
          ['hourly', 8],
          ['hourly', 12],
          ['hourly', 31],
          ['daily', 1],
          ['daily', 3],
          ['weekly', 1],
          ['weekly', 2],
        ),
        start: hoursFromNow(-20_000, 3_000),
        hours: fc.option(fc.integer({ min: 1, max: 25_000 }), { freq: 2 }),
        participants: fc.array(participant, { minLength: 1, maxLength: 5 }),
        timeRestriction: fc.oneof(
          fc.constant(null),
          fc.tuple(hour, hour).map((hours) => daily(...hours)),
          fc
            .array(fc.tuple(day, hour, day, hour), { minLength: 1, maxLength: 3 })
            .map((windows) => weekly(...windows)),
        ),
      })
      .map(({ turn: [type, length], start, hours, ...rest }) => ({
        ...rest,
        type,
        length,
        startDate: text(start),
        endDate: hours === null ? null : text(start + hours * HOUR),
      }));
    const overrides = fc
      .tuple(
        fc.constantFrom(user('eve'), NONE),
        hoursFromNow(-100, 8_000),
        fc.integer({ min: 1, max: 400 }),
        fc.subarray([{ id: 'r0' }]),
      )
      .map(([who, from, hours, only]) => ({
        user: who,
        startDate: text(from),
        endDate: text(from + hours * HOUR),
        rotations: only,
      }));
    const schedules = fc.record({
      timezone: fc.constantFrom(
        'UTC',
        'Europe/Berlin',
        'America/Los_Angeles',
        'Australia/Sydney',
        'Asia/Kolkata',
      ),
      rotations: fc
        .array(rotations, { minLength: 1, maxLength: 3 })
        .map((all) => all.map((one, n) => ({ ...one, id: `r${n}` }))),
      overrides: fc.array(overrides, { maxLength: 2 }),
    });
    await fc.assert(
      fc.property(schedules, async (schedule) => {
        expect((await readOne(schedule)).result.verdict.difference).toBeNull();
      }),
      { numRuns: thorough(400, 4) },
    );
  });
});
