/** A schedule is due exactly when Debian's cron runs its job: on each day, and in each minute around a change of the clocks. */

import { expect, it } from 'vitest';
import { parseCron } from '../../../src/io/base/lib/time/cron-expression.ts';
import { nextCronTime } from '../../../src/io/base/lib/time/cron.ts';
import { DAY_MS, MINUTE_MS } from '../../../src/io/base/lib/time/durations.ts';
import { recordedAnswers } from '../../support/recorded.ts';
import { thorough } from '../../support/thorough.ts';
import { canRunCron, runsOfCron } from './debian-cron.ts';

const TIMES_OF_DAY = [
  '@hourly',
  '@daily',
  '@midnight',
  '@weekly',
  '17 * * * *',
  '30 * * * *',
  '*/20 * * * *',
  '*/90 * * * *',
  '0 */2 * * *',
  '45 */25 * * *',
  '*/20 2 * * *',
  '*/20 1 * * *',
  '*/20 0 * * *',
  '*/20 23 * * *',
  '*/25 0 * * sun',
  '0 2 * * *',
  '15 2 * * *',
  '30 2 * * *',
  '59 2 * * *',
  '0 3 * * *',
  '10,40 2 * * *',
  '30 1 * * *',
  '45 1 * * *',
  '30 0 * * *',
  '30 23 * * *',
  '30 0 * * 7',
  '30 23 * * sat',
  // These have fixed times, because no star begins their minute or their hour.
  '17 0-23 * * *',
  '0-59/20 2 * * *',
  '5,*/30 0-2,23 * * *',
  '50-10,*/30 0-2,23 * * *',
  '10-50/70 0-23 * * *',
];

const DAYS = [
  '@yearly',
  '@annually',
  '@monthly',
  '@weekly',
  ...[
    '* * 7',
    '* * 0',
    '* * 5-7',
    '* * SUN',
    '* * Mon-Fri/2',
    '* * 0-sun',
    '* * sun-tue',
    '* * */2',
    '* * */8',
    '* * 2-6/9',
    '*/10 * *',
    '*/40 * *',
    '31 * *',
    '1,30 * *',
    '29 2 *',
    '1 */13 *',
    '1 */2 *',
    '15 jan,MAR *',
    '15 feb-dec/20 *',
    '1 nov-feb,3 *',
    '007 02 *',
    // Either day field may match, unless one of them begins with a star.
    '13 * fri',
    '1-7 * 1',
    '*/2 * tue',
    '1-31/2 * tue',
    '1-7 * */7',
    '*,1 * 1',
    '1,* * 1',
    '30 2 mon',
    '20-10 * mon',
    '10 * fri-mon',
    '* * 5-1,3',
    '20-10,*/15 * mon',
  ].map((days) => `0 0 ${days}`),
];

/** Compares `count` steps after `from`. Runs are given as the numbers of their steps. */
function expectSameRuns(
  schedules: readonly string[],
  zone: string,
  { count, from, stepMs }: { count: number; from: number; stepMs: number },
): void {
  const instants = Array.from({ length: count + 1 }, (_, i) => from + i * stepMs);
  const stepOf = (at: number): number => (at - from) / stepMs;
  const ofCron = recordedAnswers<readonly number[]>(schedules, {
    program: 'crontab',
    context: [zone, from, stepMs, count],
    ask: (asked) => runsOfCron(asked, zone, instants).map((runs) => runs.map(stepOf)),
    kept: (runs) => runs,
  });
  expect(ofCron.flat().length).toBeGreaterThan(schedules.length);
  // Backwards, so that no answer comes from the cache of the answer before it.
  const askedSteps = instants
    .map(stepOf)
    .filter((step) => step % thorough(1, 3) === 0)
    .toReversed();
  for (const [i, schedule] of schedules.entries()) {
    const parsed = parseCron(schedule);
    if (!parsed.ok) throw new Error(parsed.message);
    const cron = { expression: parsed.value.expression, zone };
    const found = askedSteps.map((step) => stepOf(nextCronTime(cron, from + step * stepMs)));
    const expected = askedSteps.map((step) => ofCron[i]?.find((run) => run > step) ?? 'later');
    const foundInRange = found.map((step) => (step > count ? 'later' : step));
    expect([schedule, foundInRange]).toEqual([schedule, expected]);
  }
}

const compare = it.skipIf(thorough(true, false) && !canRunCron());

compare.each([
  ['Europe/Berlin', '2027-03-28T01:00:00Z'],
  ['Europe/Berlin', '2027-10-31T01:00:00Z'],
  // By 30 minutes.
  ['Australia/Lord_Howe', '2027-10-02T15:30:00Z'],
  ['Australia/Lord_Howe', '2027-04-03T15:00:00Z'],
  // At midnight.
  ['America/Santiago', '2027-09-05T04:00:00Z'],
  ['America/Santiago', '2027-04-04T03:00:00Z'],
])(
  'when the clocks of %s change at %s',
  (zone, change) => {
    const from = Date.parse(change) - 70 * MINUTE_MS;
    expectSameRuns(TIMES_OF_DAY, zone, { from, stepMs: MINUTE_MS, count: 160 });
  },
  300_000,
);

compare(
  'on the days around the start of a leap year',
  () => {
    expectSameRuns(DAYS, 'UTC', { from: Date.parse('2027-12-25'), stepMs: DAY_MS, count: 100 });
  },
  300_000,
);
