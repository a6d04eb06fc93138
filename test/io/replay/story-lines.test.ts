/** Which lines of a history say the same, and are merged. */

import { expect, it } from 'vitest';
import { mergeLines } from '../../../src/io/replay/story/merged-lines.ts';
import { foldLines } from '../../../src/io/replay/story/shorten.ts';

const line = (text: string) =>
  ({ what: 'config', receiver: '', text, times: 1, at: 0, until: 0, untilIndex: 0 }) as const;

it('merges lines by their sentences, whatever their details are', () => {
  const paged = (name: string, details: string) => ({
    ...line(`${name} was paged · ${details}`),
    shortText: `${name} was paged`,
  });
  const lines = [
    paged('user1', 'in bundle 7.0'),
    paged('user2', 'step 2'),
    paged('user1', 'in bundle 9.0'),
  ];
  expect(mergeLines(lines).map(({ times }) => times)).toEqual([2, 1]);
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
  const lines = readings.map((reading) => ({
    ...line(`${reading} is above 90`),
    what: 'breach' as const,
  }));
  expect(mergeLines(lines)).toMatchObject([{ text, times: readings.length }]);
});

it('merges flaps by their fields, however their texts are worded', () => {
  const flap = (times: number, hasFired: boolean, longestMs: number) =>
    ({ ...line('reworded'), what: 'flapped', times, flap: { hasFired, longestMs } }) as const;
  const lines = [flap(2, true, 60_000), flap(4, false, 5_000), flap(3, true, 120_000)];
  expect(mergeLines(lines).map(({ text }) => text)).toEqual([
    'it fired 5 times, for 2m at most',
    'reworded',
  ]);
});

it('leaves the number of tries out of a merged line', () => {
  const failed = {
    ...line('not reached, in 3 attempts'),
    times: 3,
    textWithoutTries: 'not reached',
  };
  expect(mergeLines([failed, failed])).toEqual([{ ...line('not reached'), times: 6 }]);
});

it('folds only regular episodes into a flap, however their texts are worded', () => {
  const episode = (more = {}) => [
    { ...line('began'), what: 'firing' as const },
    { ...line('ended'), what: 'resolved' as const, ...more },
  ];
  const lines = [episode(), episode(), episode(), episode({ isIrregular: true }), episode()].flat();
  expect(
    foldLines(lines)
      .map(({ what }) => what)
      .join(' '),
  ).toBe('firing resolved flapped firing resolved firing resolved');
});
