/** The notices that say who has taken an alert, in the tools that read a log, and in `tocsin test`. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { incidentsCommand } from '../../../src/io/cli/history/incidents.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { reviewCommand } from '../../../src/io/cli/history/review.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { ack, fingerprintOf } from '../../projections/on-call/scenario.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, recorded, scenarioWith } from './incident.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";
const FILE = `
global: {resolve_timeout: 1d}
route: {receiver: chat, escalation: operations, group_by: [host], group_wait: 0s}
receivers: [{name: chat}]
people: [{name: gita, ${HOOK}}, {name: omar, ${HOOK}}, {name: ravi, ${HOOK}}]
escalations:
  - {name: operations, steps: [{notify: [gita, omar], wait: 1h}]}
  - {name: search, steps: [{notify: [ravi], wait: 1h}]}
`;
const [H1, H2] = ['h1', 'h2'].map((host) => ({ alertname: 'Down', host }));

/** Gita acknowledges two hosts in a row, reassigns the first, and then undoes an answer to it at once. */
function incident(reducers = REDUCERS_MAX): Promise<string> {
  const scenario = scenarioWith(FILE, reducers).push(H1).push(H2).at('1:00');
  const alerts = [fingerprintOf(H1)];
  ack(ack(scenario, H1, 'gita').at('1:05'), H2, 'gita').at('3:00');
  scenario.append({ kind: 'reassign', alerts, to: 'search', author: 'gita', before: 2 ** 40 });
  ack(scenario.at('5:00'), H1, 'gita').append({ kind: 'unack', alerts });
  return recorded(scenario.at('9:00').push(H2));
}

test('explain, replay and report call the notices what they are', async () => {
  const folder = await incident();

  const explained = (await ask(explainCommand, folder, 'host=h1', '--full')).text;
  const replayed = (await ask(replayCommand, folder)).text;
  const reported = (await ask(reportCommand, folder, '-o', 'json')).text;

  expect(explained).toContain('omar was told by webhook of the acknowledgement');
  expect(explained).toContain('omar was told by webhook of the reassignment');
  expect(replayed).toContain('omar was told by webhook of the reassignment');
  expect(reported).not.toContain('the notice is outdated');
});

test('review, incidents and noise count the same as without the notices', async () => {
  const folders = [await incident(12), await incident()];
  for (const command of [reviewCommand, incidentsCommand, noiseCommand]) {
    const [without, withNotices] = await Promise.all(folders.map((each) => ask(command, each)));
    expect(withNotices).toMatchObject({ code: 0, lines: without?.lines });
  }
});

test('a redacted export of a waiting notice has no name', async () => {
  const out = path.join(await temporaryFolder(), 'out');
  const from = ['--from', '2026-01-05T00:03:05Z'];
  expect((await ask(exportCommand, await incident(), ...from, '--redact', '--out', out)).code).toBe(
    0,
  );

  const { text } = await ask(replayCommand, out, ...from, '-o', 'json');

  expect(text).toContain('"outcome"');
  expect(text).not.toMatch(/gita|omar|search|Down/);
});

test('tocsin test counts the notice like any other notification', async () => {
  const folder = await temporaryFolder();
  const codeWith = async (expectations: string): Promise<number> => {
    await writeFile(path.join(folder, 'tocsin.yml'), FILE);
    await writeFile(
      path.join(folder, 'test.yml'),
      `config: tocsin.yml
tests:
- name: an answer
  alerts: [{at: 0s, labels: {alertname: Down}}]
  people: [{at: 1m, ack: 'alertname="Down"', by: gita}]
  end: 5m
  expect: {${expectations}}`,
    );
    return (await ask(testCommand, path.join(folder, 'test.yml'))).code;
  };
  expect(await codeWith('pages: [{to: omar, at: 0s}]')).toBe(1);
  expect(await codeWith('none: [{at: 1m..}]')).toBe(1);
  expect(await codeWith('pages: [{to: omar, at: 0s}, {to: omar, reason: acknowledged}]')).toBe(0);
  expect(await codeWith('none: [{reason: acknowledged}]')).toBe(1);
});
