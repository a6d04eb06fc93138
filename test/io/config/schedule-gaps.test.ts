import { describe, expect, it } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { problemText } from '../../../src/io/config/problems.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { warnOfGaps } from '../../../src/io/config/schedule-gaps.ts';
import { BASE } from './reading.ts';

const REST = `people: [{name: kim, webhook_configs: [{url: 'http://127.0.0.1:1'}]}]
time_intervals:
  - {name: early, time_intervals: [{times: [{start_time: '00:00', end_time: '07:00'}], location: Europe/Berlin}]}
  - {name: late, time_intervals: [{times: [{start_time: '06:00', end_time: '24:00'}]}]}
  - {name: three, time_intervals: [{times: [{start_time: '02:30', end_time: '03:10'}], weekdays: [sunday], days_of_month: ['29'], location: Europe/Berlin}]}
  - {name: almost, time_intervals: [{times: [{start_time: '00:00', end_time: '23:59'}], location: Europe/Berlin}]}
  - {name: april, time_intervals: [{months: [april], location: Asia/Tokyo}]}
${BASE}`;

/** Four weeks before the clocks of Berlin go forward, on 29 March. */
const MARCH = '2026-03-01T12:00:00.250Z';
const ALWAYS = 'start: 2026-01-01T00:00';

async function warningsOf(rotations: readonly string[], now = MARCH, timeIn = localTimeIn) {
  const items = rotations
    .map((each) => (each.includes('people') ? `{${each}}` : `{people: [kim], shift: 1s, ${each}}`))
    .join();
  const source = `schedules:\n  - {name: duty, location: Europe/Berlin, rotations: [${items}]}\n${REST}`;
  const read = readConfig(source, { file: 'f.yml' });
  if (!read.ok) throw new Error(read.problems.map(problemText).join('\n'));
  const found = await warnOfGaps(
    read.command.config,
    read.schedulePositions,
    Date.parse(now),
    timeIn,
  );
  return found.map(problemText);
}

describe('the first gap of a schedule', () => {
  it('is named with its place, in local time and in UTC', async () => {
    expect(await warningsOf([`${ALWAYS}, end: 2026-04-02T09:00:30`])).toEqual([
      'f.yml:2:5: schedules[0]: nobody is on call in the schedule "duty" at 2026-04-02T09:00:30 local time (2026-04-02T07:00:30Z) (hint: add a rotation that covers this time)',
    ]);
  });

  it.each([
    ['now, before the start', ['start: 2026-03-05T00:00'], '03-01T12:00:00'],
    [
      'one second between rotations',
      [`${ALWAYS}, end: 2026-03-09T09:00`, 'start: 2026-03-09T09:00:01'],
      '03-09T08:00:00',
    ],
    ['an end that the clocks skip', [`${ALWAYS}, end: 2026-03-29T02:30`], '03-29T01:00:00'],
    [
      'an interval that begins in a skipped hour',
      [`${ALWAYS}, mute_time_intervals: [three]`],
      '03-29T01:00:00',
    ],
    [
      'an empty turn',
      ['people: [kim, kim, []], shift: 2w, start: 2026-03-01T09:00'],
      '03-29T07:00:00',
    ],
    ['only empty turns', [`people: [[]], shift: 1w, ${ALWAYS}`], '03-01T12:00:00'],
    [
      'empty turns of two rotations at once',
      [
        'people: [kim, []], shift: 1d, start: 2026-03-01T09:00',
        'people: [kim, kim, kim, kim, []], shift: 1d, start: 2026-03-01T09:00, together: true',
      ],
      '03-10T08:00:00',
    ],
    ['a month in another zone', [`${ALWAYS}, mute_time_intervals: [april]`], '03-31T15:00:00'],
    [
      'intervals that meet only in winter',
      [`${ALWAYS}, active_time_intervals: [early]`, `${ALWAYS}, active_time_intervals: [late]`],
      '03-29T05:00:00',
    ],
  ])('%s', async (_, rotations, expected) => {
    expect(await warningsOf(rotations)).toEqual([expect.stringContaining(`(2026-${expected}Z)`)]);
  });

  it('is found months ahead, where it follows a change of the clocks', async () => {
    const rotations = ['early', 'late'].map(
      (name) => `${ALWAYS}, active_time_intervals: [${name}]`,
    );
    expect(await warningsOf(rotations, '2026-10-26T00:00:00Z')).toEqual([
      expect.stringMatching(
        /2027-03-28T05:00:00Z.*clocks in Europe\/Berlin moves .* in UTC; add a rotation/,
      ),
    ]);
  });

  it('is not shared by schedules that differ only in their empty turns', async () => {
    const schedules = ['[kim]', '[kim, []]'].map(
      (people, i) => `{name: s${i}, rotations: [{people: ${people}, shift: 1w, ${ALWAYS}}]}`,
    );
    const read = readConfig(`schedules: [${schedules.join()}]\n${REST}`, { file: 'f.yml' });
    if (!read.ok) throw new Error('the configuration is refused');
    const found = await warnOfGaps(read.command.config, read.schedulePositions, Date.parse(MARCH));
    expect(found).toMatchObject([{ path: 'schedules[1]' }]);
  });

  it.each([
    [['people: [kim, []], shift: 1d, start: 2026-03-01T09:00'], 'rotations[0]'],
    [['start: 2026-06-01T00:00', `people: [[]], shift: 1w, ${ALWAYS}`], 'rotations[1]'],
  ])('names the rotation that has an empty turn: %j', async (rotations, place) => {
    expect(await warningsOf(rotations)).toEqual([
      expect.stringContaining(
        `(hint: ${place} has an empty turn at that time; if that is not intended, put a person into the turn)`,
      ),
    ]);
  });

  it('is not blamed on the empty turn of a rotation that has ended', async () => {
    const ended = 'people: [kim, []], shift: 1w, start: 2026-03-01T09:00, end: 2026-03-08T09:00';
    expect(await warningsOf([ended])).toEqual([expect.stringContaining('hint: add a rotation')]);
  });

  it('has the fix for a day that ends at 23:59', async () => {
    expect(await warningsOf([`${ALWAYS}, active_time_intervals: [almost]`])).toEqual([
      expect.stringMatching(/03-01T23:59:00 local.*write '24:00' .* "almost"/),
    ]);
  });

  it('is at the first of two equal local times', async () => {
    const found = await warningsOf([`${ALWAYS}, end: 2026-10-25T02:30`], '2026-10-20T00:00:00Z');
    expect(found).toEqual([expect.stringContaining('(2026-10-25T00:30:00Z)')]);
  });

  it.each([
    [[`${ALWAYS}, end: 2027-03-02T14:00`]],
    [[`people: [kim, []], shift: 1w, ${ALWAYS}`, `people: [[], kim], shift: 1w, ${ALWAYS}`]],
    [[`${ALWAYS}, end: 2026-03-29T02:10`, 'start: 2026-03-29T02:50']],
    [[`${ALWAYS}, active_time_intervals: [early]`, `${ALWAYS}, mute_time_intervals: [early]`]],
  ])(
    'is not found within a year in %j, with few conversions for millions of shifts',
    async (rotations) => {
      let conversions = 0;
      const found = await warningsOf(rotations, MARCH, (at, zone) => {
        conversions++;
        return localTimeIn(at, zone);
      });
      expect(found).toEqual([]);
      expect(conversions).toBeLessThan(5_000);
    },
  );
});
