/** The trouble `blind-check`, for checks of each shape, and through restarts. */

import { expect, test } from 'vitest';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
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
  [
    'gets the right pattern and no_data: fire',
    check(`series: requests, ${AVERAGE}, no_data: fire`),
    /RESOLVED/,
  ],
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

test('a check that has worked is reported if an edit leaves it without a value', async () => {
  const watch = await withCheck(`series: requests, ${AVERAGE}`);
  await watch.pass(HOUR);
  await watch.load(check("series: requests, value: '1 / (series - 1)'"));
  expect(await passes(watch, 15 * MINUTE)).toEqual([expect.stringMatching(/cannot compute/)]);
});

test('a ratio is not reported while its service is idle, but when an input stops', async () => {
  const watch = await withCheck("series: {used: used, size: size}, value: 'used / size'");
  let size = 1;
  watch.every(MINUTE, () => watch.reads({ used: 0 }));
  const stop = watch.every(MINUTE, () => watch.reads({ size }));
  await watch.pass(HOUR);
  size = 0;
  expect(await passes(watch, HOUR)).toEqual([]);
  stop();
  expect(await passes(watch, 40 * MINUTE)).toEqual([expect.stringMatching(/FIRING.*on Load/)]);
});

test('a check that fires because it has no series is not reported', async () => {
  const watch = await withCheck("series: {load: 'hosts.*'}, value: '1000 - count(load)'");
  const messages = await passes(watch, HOUR);
  expect(messages).toContainEqual(expect.stringMatching(/FIRING:1. Load/));
  expect(messages).not.toContainEqual(expect.stringMatching(/TocsinTrouble/));
});

/** Returns a team whose check has had a reading of `queue` every `minutes` for the time `ms`, and gets no further reading. */
async function withStoppedQueue(keys: string, minutes = 1, ms = HOUR): Promise<Watch> {
  const watch = await withCheck(`series: queue, ${keys}`);
  const stop = watch.every(minutes * MINUTE, () => watch.reads({ queue: 1 }));
  expect(await passes(watch, ms)).toEqual([]);
  stop();
  return watch;
}

const STOPPED = expect.stringMatching(/^ana quiet: .FIRING.*have stopped/);

test.each([
  [AVERAGE, 1, HOUR],
  ["value: 'avg(series, 10m)'", 8, HOUR],
  ["value: 'max(series, 1h)'", 20, 3 * HOUR],
  ['stale_after: 2h, keep_firing_for: 5m', 60, 5 * HOUR],
])('a series that stops is reported: %s, every %i minutes', async (keys, minutes, ms) => {
  const watch = await withStoppedQueue(keys, minutes, ms);
  expect(await passes(watch, ms)).toEqual([STOPPED]);
});

test.each([AVERAGE, 'for: 1m'])(
  'a restart forgets no series that has just stopped: %s',
  async (keys) => {
    const watch = await withStoppedQueue(keys);
    await watch.pass(5 * MINUTE);
    watch.restart();
    expect(await passes(watch, 40 * MINUTE)).toEqual([STOPPED]);
  },
);

test('an edit that gives a stopped series a value is no recovery', async () => {
  const watch = await withStoppedQueue(AVERAGE);
  expect(await passes(watch, 40 * MINUTE)).toEqual([STOPPED]);
  await watch.load(check("series: queue, value: 'default(avg(series, 5m), 0)'"));
  expect(await passes(watch, HOUR)).toEqual([expect.stringMatching(/ENDED/)]);
});

test('the record of a check goes when its pattern changes', async () => {
  const watch = await withCheck(`series: requests, ${AVERAGE}`);
  const records = () =>
    [...entries(watch.harness.node.view().state.heardSources)].filter(
      ([, { kind }]) => kind === 'check',
    );
  await watch.pass(HOUR);
  expect(records()).toMatchObject([[expect.any(String), { past: 'steady' }]]);
  await watch.load(check(`series: requets, ${AVERAGE}`));
  expect(await passes(watch, 15 * MINUTE)).toEqual([expect.stringMatching(/matches no series/)]);
  expect(records()).toEqual([]);
});

test('a new check is not reported while its window fills', async () => {
  const watch = await withCheck("series: requests, value: 'sum(series, 1h)'");
  expect(await passes(watch, 2 * HOUR)).toEqual([]);
});

test.each([
  "series: errors, value: 'default(sum(series, 5m), 0)'",
  "series: errors, value: 'max(series, 1h)'",
  'series: errors, stale_after: 1h',
  RATIO.replace('sum(errors, 5m)', 'default(sum(errors, 5m), 0)'),
])(
  'a rare counter is not reported, even after its series is forgotten and the node has restarted: %s',
  async (keys) => {
    const watch = await withCheck(keys);
    watch.reads({ errors: 1 });
    expect(await passes(watch, 2 * HOUR)).toEqual([]);
    await watch.asks('POST', '/series/forget', { match: 'errors', author: 'ana' });
    watch.restart();
    expect(await passes(watch, HOUR)).toEqual([]);
  },
);
