/** Heartbeats in the tools that read a log, and in `tocsin test`. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import type { ApplyConfig } from '../../../src/commands/config/config.ts';
import { keyHashOf } from '../../../src/io/base/lib/key-hash.ts';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { Scenario } from '../../support/scenario.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, recorded } from './incident.ts';

const KEY = 'private-key-0123456789';
const FILE = `
route: {receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1m}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
checks: [{name: Slow, series: nightly.duration_ms, above: 30000}]
heartbeats:
  - {name: nightly, cron: '*/10 * * * *', grace: 2m, key: ${KEY}, labels: {team: private-team}}
  - {name: mirror, interval: 1h, grace: 1m}
`;

const SUCCESS_OF_MIRROR = {
  kind: 'ping',
  heartbeat: 'mirror',
  signal: 'success',
  exitStatus: null,
  output: '',
} as const;

function commandOf(source: string): ApplyConfig {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return { kind: 'config', ...read.command };
}

let folder = '';

/** `nightly` is in time, then three minutes late, and then it fails. */
beforeEach(async () => {
  const scenario = new Scenario({ config: null }).append(commandOf(FILE));
  scenario.at('10:30').ping('nightly').at('23:00').ping('nightly');
  scenario.at('30:10').ping('nightly', 'fail', 'private {{ output');
  // Two runs of `mirror` overlap, and the later run takes 50 seconds.
  scenario
    .at('34:00')
    .ping('mirror', 'start', '', 'run-of-a')
    .at('34:10')
    .ping('mirror', 'start', '', 'run-of-b');
  scenario
    .at('34:20')
    .append({ ...SUCCESS_OF_MIRROR, runId: 'run-of-a', outputEnd: 'private end' });
  scenario.at('35:00').append({ ...SUCCESS_OF_MIRROR, runId: 'run-of-b' });
  const snapshotAt = scenario.log.length;
  scenario.at('36:00').append(commandOf(FILE.replace(KEY, `${KEY}0`).replace('1h', '2h')));
  folder = await recorded(scenario.at('37:00').ping('mirror'), [snapshotAt]);
});

test('replay and explain show the pings, and why the alert fired', async () => {
  const late = 'late: a ping was due at 20:00, grace 2m; last ping 10:30';
  const failed = 'failed: "private {{ output"';
  const replayed = await ask(replayCommand, folder, '--alert', 'nightly', '--what', 'ping,overdue');
  expect(replayed.lines.slice(1).map((line) => line.split(' | ').at(-1))).toEqual(
    expect.arrayContaining(['success', late, failed]),
  );
  const explained = (await ask(explainCommand, folder, 'nightly')).lines.join('\n');
  expect(explained).toContain('fired 2 times');
  expect(explained).toContain(late);
  expect(explained).toContain(failed);
});

test('replay shows run ids, and a what-if watches the later of two runs', async () => {
  const replayed = await ask(replayCommand, folder, '--alert', 'mirror', '--what', 'ping');
  expect(replayed.text).toContain('success, run run-of-a, after 20s: "private end"');
  const shorter = await ask(whatIfCommand, folder, '--set', 'heartbeats.mirror.grace=30s');
  expect(shorter.lines.join('\n')).toMatch(/34:40.*mirror/);
});

test('a what-if folds the pings again, under another grace or schedule', async () => {
  const tuned = await ask(tuneCommand, folder, '--check', 'nightly', '--grace', '10s,5m');
  expect(tuned.lines.map((line) => line.split(' | ').slice(0, 2).join(' '))).toEqual([
    'GRACE FIRINGS',
    '2m 2',
    '10s 3',
    '5m 1',
  ]);
  const earlier = await ask(whatIfCommand, folder, '--set', "heartbeats.nightly.cron='5 * * * *'");
  expect(earlier.lines.join('\n')).toMatch(/07:00.*nightly/);
});

test('no tool shows a key or its hash', async () => {
  const changes = await ask(configCommand, 'log', folder, '-o', 'json');
  expect(changes.text).toContain('heartbeat nightly: new key');
  expect(changes.text).toContain('heartbeat mirror: interval 1h → 2h');
  const shown = await ask(snapshotCommand, 'show', folder, '-o', 'wide');
  expect(shown.lines.join('\n')).toContain('nightly | down | failed');
  for (const { code, text } of [
    changes,
    await ask(configCommand, 'show', folder),
    await ask(configCommand, 'diff', folder),
    await ask(snapshotCommand, 'show', folder, '-o', 'json'),
  ]) {
    expect(code).toBeLessThan(2);
    expect(text).toContain('nightly');
    for (const secret of [KEY, keyHashOf(KEY)]) expect(text).not.toContain(secret);
  }
});

test.for([[], ['--from', '2026-01-05T00:35:30Z']])('a redacted export %j', async (range) => {
  const out = path.join(await temporaryFolder(), 'out');
  expect(await ask(exportCommand, folder, '--out', out, '--redact', ...range)).toMatchObject({
    code: 0,
  });
  const replayed = await ask(replayCommand, out, '-o', 'json');
  const state = await ask(snapshotCommand, 'show', out, '-o', 'json');
  expect(replayed.text).toContain('"ping"');
  expect(state.text).toContain('"failed"');
  expect(replayed.text + state.text).not.toMatch(/private|nightly|mirror|run-of/);
});

test('tocsin test takes pings, and records them without keys and output', async () => {
  const own = await temporaryFolder();
  expect((await ask(testCommand, '--record', folder, path.join(own, 'all.yml'))).code).toBe(0);
  const texts = (await readdir(own)).map((name) => readFile(path.join(own, name), 'utf8'));
  expect((await Promise.all(texts)).join()).not.toMatch(/private-key|private end|output/);
  expect((await Promise.all(texts)).join()).toContain('rid: run-of-b');
  const tests = `
config: all-config.yml
tests:
  - name: stops
    start: 2026-01-05T00:00:00Z
    pings:
      - {heartbeat: nightly, at: 10m, signal: start}
      - {heartbeat: nightly, at: 11m..31m, every: 10m}
      - {heartbeat: mirror, at: 20m, signal: 3}
    expect:
      pages:
        - {to: team, at: 11m, firing: [Slow]}
        - {to: team, at: 20m, firing: [mirror]}
        - {to: team, at: 42m, firing: [nightly]}
  - name: the later of two runs hangs
    pings:
      - {heartbeat: mirror, at: 1m, signal: start, rid: A}
      - {heartbeat: mirror, at: 1m10s, signal: start, rid: B}
      - {heartbeat: mirror, at: 1m20s, rid: A}
    expect:
      pages: [{to: team, at: 2m10s, firing: [mirror]}]
`;
  const good = path.join(own, 'good.yml');
  const bad = path.join(own, 'bad.yml');
  await writeFile(good, tests);
  await writeFile(bad, tests.replace('heartbeat: mirror', 'heartbeat: miror'));
  const passed = await ask(testCommand, path.join(own, 'all.yml'), good);
  expect(passed.text).toMatch(/\n3 passed\n$/);
  expect((await ask(testCommand, bad)).talk).toMatch(/bad.yml:9:.*miror.*mirror/);
});

test('explain says that an alert still waits for capacity, also since before the range', async () => {
  const scenario = new Scenario({ config: null }).append(commandOf(FILE));
  scenario.append({ kind: 'room', rows: 0 }).at('1:00').ping('mirror', 'fail').at('3:00');
  const data = await recorded(scenario);
  for (const range of [[], ['--from', '2026-01-05T00:02:00Z']]) {
    const { text } = await ask(explainCommand, data, 'mirror', '-o', 'json', ...range);
    expect(JSON.parse(text)).toMatchObject({ stories: [{ breach: { state: 'deferred' } }] });
  }
});
