/** Which lines of a history say the same, and are merged. */

import { expect, it } from 'vitest';
import { mergeLines } from '../../../src/io/replay/story/merged-lines.ts';

const line = (text: string) =>
  ({ what: 'config', receiver: '', text, times: 1, at: 0, until: 0, untilIndex: 0 }) as const;

it.each([
  ['fires at 97.5 for 1h30m', 'fires at 120 for 2h5m', 1],
  ['ended after step 1', 'ended after step 2', 2],
  ['ended after step 11', 'ended after step 12', 2],
  ['acknowledged by user1', 'acknowledged by user2', 2],
])('"%s" and "%s" make %i lines', (a, b, count) => {
  expect(mergeLines([line(a), line(b)])).toHaveLength(count);
});

it('keeps outages of different lengths apart', () => {
  const outages = ['6s', '29s'].map((span) => ({
    ...line(`nobody led for ${span}, until vm did`),
    what: 'no leader' as const,
  }));
  expect(mergeLines(outages)).toEqual(outages);
});

it.each([
  [[91, 91], '91 is above 90'],
  [[91, 99, 95, 91], '91 is above 90 (the first time; later details differ)'],
])('merges the readings %j into "%s"', (readings, text) => {
  const lines = readings.map((reading) => line(`${reading} is above 90`));
  expect(mergeLines(lines)).toMatchObject([{ text, times: readings.length }]);
});
