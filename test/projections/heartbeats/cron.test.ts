/** The times of cron expressions, also where the clocks change. */

import { expect, it } from 'vitest';
import { parseCron } from '../../../src/io/base/lib/time/cron-expression.ts';
import { nextCronTime } from '../../../src/io/base/lib/time/cron.ts';

it.each([
  ['0 3 * * *', 'UTC', '2026-01-05T03:00:00Z', '2026-01-06T03:00:00Z'],
  ['0 3 * * *', 'UTC', '2026-01-05T02:59:59.999Z', '2026-01-05T03:00:00Z'],
  ['0 3 * * *', 'Europe/Berlin', '2026-07-05T00:00:00Z', '2026-07-05T01:00:00Z'],
  ['0 0 29 2 *', 'UTC', '2026-01-05T00:00:00Z', '2028-02-29T00:00:00Z'],
  ['5/20 * * * *', 'UTC', '2026-01-05T00:06:00Z', '2026-01-05T00:25:00Z'],
  ['0 0 * jan-feb 7', 'UTC', '2026-01-05T00:00:00Z', '2026-01-11T00:00:00Z'],
  // Either day matches, unless one of them begins with a star.
  ['0 0 20 * fri', 'UTC', '2026-01-05T00:00:00Z', '2026-01-09T00:00:00Z'],
  ['0 0 */2 * tue', 'UTC', '2026-01-05T00:00:00Z', '2026-01-13T00:00:00Z'],
  // A skipped time is due at the jump.
  ['30 2 * * *', 'Europe/Berlin', '2026-03-28T12:00:00Z', '2026-03-29T01:00:00Z'],
  ['30 2 * * *', 'Europe/Berlin', '2026-03-29T01:00:00Z', '2026-03-30T00:30:00Z'],
  ['15 2 * * *', 'Australia/Lord_Howe', '2026-10-03T00:00:00Z', '2026-10-03T15:30:00Z'],
  // A repeated time is due the first time.
  ['30 2 * * *', 'Europe/Berlin', '2026-10-24T12:00:00Z', '2026-10-25T00:30:00Z'],
  ['30 2 * * *', 'Europe/Berlin', '2026-10-25T01:10:00Z', '2026-10-26T01:30:00Z'],
  // With a star in the minute or the hour, a schedule follows the clock.
  ['17 * * * *', 'Europe/Berlin', '2027-03-28T00:17:05Z', '2027-03-28T01:17:00Z'],
  ['*/20 2 * * *', 'Europe/Berlin', '2026-03-28T12:00:00Z', '2026-03-30T00:00:00Z'],
  ['*/20 * * * *', 'Europe/Berlin', '2026-10-25T00:45:00Z', '2026-10-25T01:00:00Z'],
  // The clocks skip every time of this schedule.
  ['* 2 25-31 3 */7', 'Europe/Berlin', '2026-01-05T00:00:00Z', '2027-01-05T00:00:00Z'],
  // Forms that Debian's cron lacks.
  ['0 0 L * ?', 'UTC', '2026-02-05T00:00:00Z', '2026-02-28T00:00:00Z'],
  ['0 0 * * 1#1', 'UTC', '2026-01-05T00:00:00Z', '2026-02-02T00:00:00Z'],
  ['0 0 * * sat-sun', 'UTC', '2026-01-10T00:00:00Z', '2026-01-11T00:00:00Z'],
])('%s in %s after %s is due at %s', (expression, zone, after, dueAt) => {
  expect(parseCron(expression).ok).toBe(true);
  expect(nextCronTime({ expression, zone }, Date.parse(after))).toBe(Date.parse(dueAt));
});

it.each([
  ['0 0 30 2 *', 'never occurs'],
  ['0 0 31 4,6 *', 'never occurs'],
  ['0 0 3 * * *', 'does not have five fields'],
  ['@reboot', 'is not a schedule with times'],
  ['0 22-6 * * *', 'never occurs'],
  ['0 0 20-10 * *', 'never occurs'],
  ['5-64/90 * * * *', 'is not a cron expression'],
  ['60 * * * *', 'is not a cron expression'],
  ['*/0 * * * *', 'is not a cron expression'],
  ['0 3:00 * * *', 'is not a cron expression'],
])('refuses %s', (expression, message) => {
  expect(parseCron(expression)).toMatchObject({ message: expect.stringContaining(message) });
});

it.each([
  ['@daily', '0 0 * * *'],
  ['*/90 */25 * * *', '*/60 */24 * * *'],
  ['5-1,*/2 0 20-10 * mon', '0-59/2 0 * * mon'],
])('stores %s as %s, which a member of release 0.2.0 can read', (written, expression) => {
  expect(parseCron(written)).toMatchObject({ value: { expression } });
});
