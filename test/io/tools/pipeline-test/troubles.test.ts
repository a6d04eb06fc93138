/** `tocsin test` raises `TocsinTrouble` only for a test that names that alert in an expectation. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { labelValue } from '../../../../src/commands/labels.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { readTests } from '../../../../src/io/tools/pipeline-test/read-tests.ts';
import { runTest } from '../../../../src/io/tools/pipeline-test/run-test.ts';
import { temporaryFolder } from '../../cli/recording.ts';

const CONFIG = `
route: {receiver: team}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90}]`;
const STOPPING = "series: {servers.a.cpu: '10x30'}";
const EXPECTED = 'expect: {pages: [{to: team, firing: [TocsinTrouble]}]}';

/** Runs a test of one hour, and returns the minute and the label `kind` of each alert that was notified as firing. */
async function notified(keys: string, config = CONFIG): Promise<readonly string[]> {
  const folder = await temporaryFolder();
  const file = path.join(folder, 'tests.yml');
  await writeFile(path.join(folder, 'tocsin.yml'), config);
  await writeFile(file, `config: tocsin.yml\ntests: [{name: a, end: 1h, ${keys}}]`);
  const read = await readTests({ file });
  if (!read.ok) throw new Error(JSON.stringify(read));
  return read.file.tests
    .flatMap((each) => runTest(each, read.file.config, { localTimeIn }).notifications)
    .flatMap(({ atMs, firing }) =>
      firing.map((labels) => `${Math.floor(atMs / 60_000)}m ${labelValue(labels, 'kind')}`),
    );
}

test.each([
  EXPECTED,
  `expect: {pages: [{to: team, firing: ['{alertname="TocsinTrouble", kind="lost-source"}']}]}`,
  'expect: {none: [{resolved: [TocsinTrouble]}]}',
  'expect: {withheld: [{alerts: [TocsinTrouble]}]}',
])('with %s, readings that stop are a trouble after ten minutes', async (expectation) => {
  expect(await notified(`${STOPPING}, ${expectation}`)).toEqual(['40m lost-source']);
});

test('a check whose pattern matches no series is a trouble', async () => {
  const misspelt = "series: {server.a.cpu: '10x60'}";
  expect(await notified(`${misspelt}, ${EXPECTED}`)).toEqual(['10m blind-check']);
});

test('a test that does not name the alert raises no trouble', async () => {
  expect(await notified(`${STOPPING}, expect: {none: [{}]}`)).toEqual([]);
});

test('a configuration with `trouble_alerts: false` raises no trouble', async () => {
  const config = `${CONFIG}\ntrouble_alerts: false`;
  expect(await notified(`${STOPPING}, ${EXPECTED}`, config)).toEqual([]);
});

test('a test that pushes the alert itself, as a recorded test does, raises no other trouble', async () => {
  const pushed = 'alerts: [{at: 5m, labels: {alertname: TocsinTrouble, kind: recorded}}]';
  expect(await notified(`${STOPPING}, ${pushed}, ${EXPECTED}`)).toEqual(['5m recorded']);
});
