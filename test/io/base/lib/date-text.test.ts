/** The one style in which screens write a date. */

import { expect, test } from 'vitest';
import { dateText } from '../../../../src/io/base/lib/text/date-text.ts';

const TODAY = Date.parse('2027-01-05T12:00:00Z');

test.each([
  ['2027-01-03T08:10:23Z', 'day', 'Sun 3 Jan'],
  ['2027-01-03T08:10:23Z', 'minute', 'Sun 3 Jan 08:10'],
  ['2027-01-03T08:10:23Z', 'second', 'Sun 3 Jan 08:10:23'],
  ['2026-12-31T23:59:59Z', 'day', 'Thu 31 Dec 2026'],
  ['2026-12-31T23:59:59Z', 'second', 'Thu 31 Dec 2026 23:59:59'],
] as const)('in January 2027, %s is written to the %s as %s', (time, precision, text) => {
  expect(dateText(Date.parse(time), precision, TODAY)).toBe(text);
});
