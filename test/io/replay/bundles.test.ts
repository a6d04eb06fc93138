/** The tools that read a log, and `tocsin test`, show what a phone really got in a storm. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { messageCommand } from '../../../src/io/cli/history/message.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { storm, stormScenario } from '../../projections/bundles/storm-scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, configOf } from './incident.ts';

const FILE = `
global: {resolve_timeout: 1d}
route: {receiver: chat, escalation: ops, group_by: [alertname, host], group_wait: 0s}
receivers: [{name: chat}]
people:
  - {name: anabel, ntfy_configs: [{api_url: 'http://127.0.0.1:1/', topic: anabel}]}
escalations:
  - {name: ops, steps: [{notify: [anabel], wait: 30m}]}
`;
const FROM = ['--from', '2026-01-05T00:00:00Z'];

/** Five pages leave singly. Twenty more wait, and so do five other kinds of alert, of which one is a warning. */
function incident(...answers: readonly (number | 'accepted')[]) {
  const scenario = stormScenario(null);
  scenario.append({
    kind: 'config',
    origin: 'tocsin.yml',
    source: FILE,
    externalUrl: null,
    config: configOf(FILE),
  });
  storm(storm(scenario, 0, 5).at('0:10'), 5, 25);
  for (const [i, alertname] of ['A', 'B', 'C', 'D'].entries())
    storm(scenario, 30 + i, 31 + i, { alertname });
  return storm(scenario, 40, 41, { alertname: 'Slow', severity: 'warning' }).answers(
    'anabel/ntfy[0]',
    ...answers,
  );
}

async function recorded({ log } = incident().at('3:00')): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: log, snapshotsAt: [] });
  return folder;
}

async function fileWith(text: string): Promise<string> {
  const file = path.join(await temporaryFolder(), 'file.yml');
  await writeFile(file, text);
  return file;
}

test('explain shows the wait and the bundle, and says if the bundle only counted the alert', async () => {
  const folder = await recorded();
  const told = async (alert: string) => (await ask(explainCommand, folder, alert)).text;
  expect(await told('host=web-7')).toMatch(
    /anabel was paged by .*it waited 50s and left in bundle [\d.]+ of 25 alerts$/m,
  );
  expect(await told('Slow')).toContain('of 25 alerts, which only counted this alert');
  const waiting = await recorded(incident().at('0:30'));
  expect((await ask(explainCommand, waiting, 'host=web-7', '--why-not', 'anabel')).text).toContain(
    'waits for a bundle',
  );
});

test('message shows the bundle, also for a page that it carried', async () => {
  const scenario = incident().at('3:00');
  const [page, { bundle }] = [...entries(scenario.state.notifications)].find(
    ([, row]) => row.bundle,
  );
  const folder = await recorded(scenario);
  const { code, text } = await ask(messageCommand, folder, page);
  expect([code, text]).toEqual([0, (await ask(messageCommand, folder, bundle)).text]);
  expect(text).toMatch(/\[FIRING:25\][^]*20 alerts: Down[^]*1 more alert firing/);
  expect((await ask(messageCommand, folder, bundle.split('.')[0])).text).toBe(text);
});

test('noise and report count a bundle once, and so each of its failures', async () => {
  const folder = await recorded(incident(500, 500).at('3:00'));
  const { noise } = JSON.parse(
    (await ask(noiseCommand, folder, '--group-by', 'person', '-o', 'json')).text,
  );
  expect(noise).toMatchObject([{ by: { person: 'anabel' }, notified: 6, pages: 6, failed: 1 }]);
  const { notifications } = JSON.parse(
    (await ask(reportCommand, folder, ...FROM, '-o', 'json')).text,
  );
  expect(notifications.map(({ firing }) => firing.length)).toEqual([1, 1, 1, 1, 1, 25]);
  expect(notifications.at(-1)).toMatchObject({ reason: 'bundle', attempts: { length: 3 } });
});

test.each([
  ['the same file', FILE, 6],
  ['bundle: false', FILE.replace('name: anabel,', '$& bundle: false,'), 30],
  [
    'a route without the warning',
    FILE.replace(
      'group_wait: 0s',
      `$&, routes: [{matchers: ['severity=warning'], group_wait: 1h}]`,
    ),
    6,
  ],
])('a what-if with %s counts the messages of both phones', async (_, other, pages) => {
  const folder = await recorded(incident(500).at('3:00'));
  const { text } = await ask(
    whatIfCommand,
    folder,
    '--config',
    await fileWith(other),
    '-o',
    'json',
  );
  expect(whatIfSchema.parse(JSON.parse(text)).people).toMatchObject([
    { name: 'anabel', a: 6, b: pages },
  ]);
});

test.each(['00:00:00', '00:00:30', '00:01:30'])(
  'a redacted export from %s has the same bundle',
  async (time) => {
    const own = await recorded(incident().at('6:00'));
    const out = path.join(await temporaryFolder(), 'export');
    const { code, talk } = await ask(
      exportCommand,
      own,
      '--from',
      `2026-01-05T${time}Z`,
      '--redact',
      '--out',
      out,
    );
    expect(code === 0 ? 'exported' : talk).toBe('exported');
    expect((await ask(replayCommand, out, '-o', 'json')).text).not.toMatch(/anabel|Slow/);
  },
);

test.each([
  ['bundle: false', 7, '{to: anabel, at: 0s}'],
  ['', 5, '{to: anabel, at: 1m, reason: bundle}'],
  ['bundle: true', 5, '{to: anabel, at: 1m, reason: bundle}'],
])('tocsin test with "%s" sends %i pages singly', async (key, singles, last) => {
  const alerts = Array.from(
    { length: 7 },
    (_, id) => `{at: 0s, labels: {alertname: Down, host: web-${id}}}`,
  );
  const pages = [...Array(Math.min(6, singles)).fill('{to: anabel, at: 0s}'), last];
  const tests = await fileWith(`config: ${await fileWith(FILE)}
tests:
- name: a storm
  ${key}
  alerts: [${alerts.join()}]
  end: 2m
  expect: {pages: [${pages.join()}]}`);
  const { code, talk, text } = await ask(testCommand, tests);
  expect(code === 0 ? 'passed' : talk + text).toBe('passed');
});

test('tocsin test --record writes a test with bundles, which has the recorded messages', async () => {
  const file = path.join(await temporaryFolder(), 'incident.yml');
  const { talk, text } = await ask(testCommand, '--record', await recorded(), ...FROM, file);
  expect(talk + text).toContain('6 of 6 notifications of the record are in this test');
  expect(await readFile(file, 'utf8')).toContain('reason: bundle');
  expect((await ask(testCommand, file)).code).toBe(0);
});
