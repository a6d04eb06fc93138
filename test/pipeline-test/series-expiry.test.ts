/** `series_expiry` in `tocsin test`. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { localTimeIn } from '../../src/io/lib/time/zone.ts';
import { readTests } from '../../src/io/pipeline-test/read-tests.ts';
import { runTest } from '../../src/io/pipeline-test/run-test.ts';
import { temporaryFolder } from '../cli/recording.ts';

/** Returns the minutes at which each alert fired and ended, in a test of ten hours with a value every five minutes. */
async function episodes(check: string, series: string): Promise<readonly string[]> {
  const folder = await temporaryFolder();
  await writeFile(
    path.join(folder, 'tocsin.yml'),
    `route: {receiver: team}\nreceivers: [{name: team}]\nseries_expiry: 1h\nchecks: [{name: A, ${check}}]`,
  );
  const file = path.join(folder, 'tests.yml');
  await writeFile(
    file,
    `config: tocsin.yml\ntests: [{name: a, interval: 5m, end: 10h, series: {${series}}, expect: {none: [{to: team}]}}]`,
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
