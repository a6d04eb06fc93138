/** Which series `tocsin test` keeps, and for how long. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { readTests } from '../../../../src/io/tools/pipeline-test/read-tests.ts';
import { runTest } from '../../../../src/io/tools/pipeline-test/run-test.ts';
import { temporaryFolder } from '../../cli/recording.ts';

const TEN_HOURS = { limits: 'series_expiry: 1h', times: 'interval: 5m, end: 10h' };

/** Returns the minutes at which each alert fired and ended. */
async function episodes(
  check: string,
  series: string,
  { limits, times } = TEN_HOURS,
): Promise<readonly string[]> {
  const folder = await temporaryFolder();
  await writeFile(
    path.join(folder, 'tocsin.yml'),
    `route: {receiver: team, group_interval: 4h}\nreceivers: [{name: team}]\n${limits}\nchecks: [{name: A, ${check}}]`,
  );
  const file = path.join(folder, 'tests.yml');
  await writeFile(
    file,
    `config: tocsin.yml\ntests: [{name: a, ${times}, series: {${series}}, expect: {none: [{to: team}]}}]`,
  );
  const read = await readTests({ file });
  if (!read.ok) throw new Error(JSON.stringify(read));
  const { config, tests } = read.file;
  return tests
    .flatMap((each) => runTest(each, config, { localTimeIn }).fired)
    .map(
      ({ atMs, ended }) => `${atMs / 60_000} to ${ended === null ? 'end' : ended.atMs / 60_000}`,
    );
}

test.each([
  "series: '*.disk', above: 90",
  "series: '*.disk', above: {critical: 90}",
  "series: {disk: '<host>.disk'}, value: disk, above: 90",
])('with %s, an alert ends an hour after its last reading, and can begin anew', async (check) => {
  const series = "a.disk: '95 95 _x20 95', b.disk: '10x120'";
  expect(await episodes(check, series)).toEqual(['0 to 65', '110 to 170']);
});

test('a series that a check requires does not expire', async () => {
  const fired = await episodes('series: a.up, missing: 10m', "a.up: '1'");
  expect(fired).toEqual([expect.stringMatching(/^1[\d.]+ to end$/)]);
});

test.each([
  ['', 'end'],
  [`, people: [{at: 30m, ack: 'alertname="A"'}]`, '60'],
  [`, people: [{at: 3h, ack: 'alertname="A"'}]`, '180'],
])('a `missing` alert expires only once it is acknowledged: %#', async (people, end) => {
  const settings = { ...TEN_HOURS, times: TEN_HOURS.times + people };
  const fired = await episodes("series: '*.up', missing: 10m", "a.up: '1'", settings);
  expect(fired.map((each) => each.split(' to ')[1])).toEqual([end]);
});

/** The default settings, and a job whose runs are 25 and a half hours apart. */
const LATE_JOB = { limits: '', times: 'interval: 25h30m, end: 110h' };

test.each([
  ["series: '*.size', above: 90", 0],
  ["series: '*.size', above: {critical: 90}", 0],
  ["series: '*.size', above: 90, for: 3 of 5", 2 * 25.5 * 60],
  ["series: {size: '<job>.size'}, value: size, above: 90", 0],
])('with %s, the alert of a daily series fires until the series recovers', async (check, from) => {
  const fired = await episodes(check, "backup.size: '95 95 95 95 95'", LATE_JOB);
  expect(fired).toEqual([`${from} to end`]);
});

test.each(['above: 90', 'above: {critical: 90}'])(
  'with %s, a weekly series is kept for its `stale_after`',
  async (threshold) => {
    const check = `series: '*.size', ${threshold}, stale_after: 8d`;
    const weekly = { limits: '', times: 'interval: 7d, end: 15d' };
    expect(await episodes(check, "backup.size: '95 95 10'", weekly)).toEqual(['0 to 20160']);
  },
);

test("a test with a shard's file evaluates the series of all shards", async () => {
  const settings = { limits: 'shard: {name: a, of: [a, b]}', times: 'interval: 1m, end: 5m' };
  const series = ['a', 'b', 'c', 'd', 'e', 'f'].map((host) => `${host}.disk: '95'`).join();
  expect(await episodes("series: '*.disk', above: 90", series, settings)).toHaveLength(6);
});
