/** The trouble `blind-check`, for checks with windows and named inputs. */

import { expect, test } from 'vitest';
import { passes } from './cases.ts';
import { HOUR, MINUTE, Watch } from './watch.ts';

const AVERAGE = "value: 'avg(series, 5m)'";
const RATIO = "series: {errors: errors, requests: requests}, value: 'sum(errors, 5m) / requests'";

const check = (keys: string): string => `checks: [{name: Load, above: 900, ${keys}}]`;

/** Returns a team with one new check. The series `requests` reports each minute. */
async function withCheck(keys: string): Promise<Watch> {
  const watch = await Watch.start();
  watch.stepMs = MINUTE;
  await watch.load(check(keys));
  watch.every(MINUTE, () => watch.reads({ requests: 1 }));
  return watch;
}

test.each([
  `series: requets, ${AVERAGE}`,
  `series: requets, ${AVERAGE}, no_data: fire`,
  "series: requets, value: 'avg(series, 1d)'",
  RATIO,
])('a pattern that has never matched is reported within 15 minutes: %s', async (keys) => {
  const watch = await withCheck(keys);
  expect(await passes(watch, 15 * MINUTE)).toEqual([
    expect.stringMatching(/^ana quiet: .FIRING.*matches no series/),
  ]);
});

test.each([
  ['gets the right pattern', check(`series: requests, ${AVERAGE}`), /RESOLVED/],
  ['gets no_data: resolve', check(`series: requets, ${AVERAGE}, no_data: resolve`), /ENDED/],
  ['is removed', '', /ENDED/],
])('the trouble ends if the check %s', async (_, edited, end) => {
  const watch = await withCheck(`series: requets, ${AVERAGE}`);
  await watch.pass(15 * MINUTE);
  await watch.load(edited);
  expect(await passes(watch, 15 * MINUTE)).toEqual([expect.stringMatching(end)]);
});

test('a check that gets readings, but has no value, is reported', async () => {
  const watch = await withCheck("series: requests, value: '1 / (series - 1)'");
  expect(await passes(watch, 15 * MINUTE)).toEqual([
    expect.stringMatching(/^ana quiet: .FIRING.*cannot compute a value/),
  ]);
});

test.each([1, 8])(
  'a series that stops is reported: a reading every %i minutes',
  async (minutes) => {
    const watch = await withCheck("series: queue, value: 'avg(series, 10m)'");
    const stop = watch.every(minutes * MINUTE, () => watch.reads({ queue: 1 }));
    expect(await passes(watch, HOUR)).toEqual([]);
    stop();
    expect(await passes(watch, 40 * MINUTE)).toEqual([
      expect.stringMatching(/^ana quiet: .FIRING.*have stopped/),
    ]);
  },
);

test('a new check is not reported while its window fills', async () => {
  const watch = await withCheck("series: requests, value: 'sum(series, 1h)'");
  expect(await passes(watch, 2 * HOUR)).toEqual([]);
});

test.each([
  "series: errors, value: 'default(sum(series, 5m), 0)'",
  "series: errors, value: 'max(series, 1h)'",
  RATIO.replace('sum(errors, 5m)', 'default(sum(errors, 5m), 0)'),
])('a rare counter is not reported, even after its series is forgotten: %s', async (keys) => {
  const watch = await withCheck(keys);
  watch.reads({ errors: 1 });
  expect(await passes(watch, 2 * HOUR)).toEqual([]);
  await watch.asks('POST', '/series/forget', { match: 'errors', author: 'ana' });
  expect(await passes(watch, HOUR)).toEqual([]);
});
