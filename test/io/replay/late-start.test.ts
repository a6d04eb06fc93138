/**
 * A range that begins in the middle of an incident, on the whole log, on one whose start is gone, and on an export:
 * what was in the state at its start counts.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { messageCommand } from '../../../src/io/cli/history/message.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { thorough } from '../../support/thorough.ts';
import { ask, scenarioWith, FILE, recorded } from './incident.ts';

const time = (clock: string): string => `2026-01-05T00:${clock}Z`;
const FROM = ['--from', time('05:01')];
/** Enough readings to fill a segment, which the retention can then cut. */
const FILLERS = Object.fromEntries(Array.from({ length: 80 }, (_, i) => [`filler.${i}`, i]));

/** At 5:00 an alert fires, its pager is down, a breach is pending, a silence holds, and chat has been notified. */
function history() {
  const scenario = scenarioWith(FILE).leads('node-1');
  scenario.answers('web-pager', ...Array.from({ length: 1_000 }, () => 503));
  scenario.at('0:30').readings(FILLERS);
  scenario.at('2:00').silence('s-1', ['alertname="InstanceDown"'], { until: '20:00' });
  scenario.at('2:10').push({ alertname: 'InstanceDown', host: 'x' }, { until: '30:00' });
  scenario.at('2:20').readings({ 'servers.a.cpu': 95 });
  scenario.at('3:00');
  const cutBefore = scenario.log.length;
  scenario.at('3:30').push({ alertname: 'Disk' }, { until: '3:40' });
  scenario.at('4:55').readings({ 'servers.b.cpu': 95 });
  scenario.at('5:00').readings({ 'filler.1': 1 });
  const snapshot = scenario.log.length;
  scenario.at('5:02').readings({ 'filler.1': 2 });
  scenario.at('6:30').push({ alertname: 'InstanceDown', host: 'y' }, { until: '30:00' });
  scenario.at('7:00').answers('web-pager');
  scenario.at('9:00').readings({ 'servers.a.cpu': 20, 'servers.b.cpu': 20 });
  return { scenario: scenario.at('12:00'), snapshot, cutBefore };
}

const shared = mkdtempSync(path.join(tmpdir(), 'tocsin-late-start-'));
afterAll(() => rmSync(shared, { recursive: true }));

async function writeLogs() {
  const { cutBefore, scenario, snapshot } = history();
  const beside = (name: string): string => path.join(shared, name);
  const whole = beside('whole');
  const cut = beside('cut');
  const exported = beside('export');
  await rename(await recorded(scenario), whole);
  await rename(await recorded(scenario, [snapshot], cutBefore), cut);
  await ask(
    exportCommand,
    whole,
    '--from',
    String(snapshot + 1),
    '--with-secrets',
    '--out',
    exported,
  );
  return { whole, cut, exported };
}

let written: ReturnType<typeof writeLogs> | undefined;
/** The tools only read them, so all tests have the same. */
const logs = () => (written ??= writeLogs());

async function json(...asked: Parameters<typeof ask>): Promise<unknown> {
  return JSON.parse((await ask(...asked, '-o', 'json')).text);
}

test.for([
  ['replay', replayCommand],
  ['replay --alert', replayCommand, '--alert', 'series="servers.b.cpu"'],
  ['replay --receiver', replayCommand, '--receiver', 'web-pager'],
  ['replay --text', replayCommand, '--text', 'servers.a'],
  ['a what-if', whatIfCommand, '--with-silence', `host="y"@${time('06:00')}..${time('08:00')}`],
  ['noise', noiseCommand, '--group-by', 'check,receiver'],
  ['report', reportCommand, '-o', 'json'],
  ['tune', tuneCommand, '--check', 'HighCpu', '--group-wait', '5s'],
] as const)('%s gives what the whole log gives', async ([, command, ...flags]) => {
  const { whole, cut, exported } = await logs();
  const expected = await ask(command, whole, ...flags, ...FROM);

  expect(expected.lines.length).toBeGreaterThan(0);
  for (const folder of [cut, exported]) {
    const { code, lines } = await ask(command, folder, ...flags, ...FROM);
    expect({ code, lines }).toEqual({ code: expected.code, lines: expected.lines });
  }
});

test('explain and the report suggest another member for the entries that the log lacks', async () => {
  const { cut } = await logs();

  const explained = await ask(explainCommand, cut, 'host="y"');
  const report = await ask(reportCommand, cut, '-o', 'md');

  // The state is known from 5:00 on, and the alert fires at 6:30.
  expect(explained.text).toMatch(/00:05:00\.000 +#1 +the log begins at entry/);
  expect(explained.talk).toContain('another member may have the missing entries');
  expect(report.text).toContain('Another member may have the missing entries');
});

test('bisect and config give what the whole log gives', async () => {
  const { whole, cut, exported } = await logs();
  const a = path.join(whole, '../a.yml');
  const b = path.join(whole, '../b.yml');
  await writeFile(a, FILE);
  await writeFile(b, FILE.replace('team="web"', 'team="db"').replace('1h', '2h'));

  for (const folder of thorough([whole, cut, exported], [cut, exported])) {
    const found = await ask(bisectCommand, folder, a, b, '--expect', 'to=web-pager', ...FROM);
    const shown = await ask(configCommand, 'show', folder, time('05:30'));
    expect(found.text).toMatch(/loses the notification to=web-pager by 1 of 2 edits.*\n.*matchers/);
    expect(shown.text.trim()).toBe(FILE.trim().replaceAll(/'http.*?'/g, '<secret>'));
  }
});

test('--against does not take a notification that was under way for a new one', async () => {
  const { whole, cut, exported } = await logs();

  for (const folder of [cut, exported]) {
    const { code, lines } = await ask(replayCommand, whole, '--against', folder, ...FROM);
    expect({ code, lines }).toEqual({ code: 0, lines: [] });
  }
});

test('a what-if names the instant at which B begins, and the first decision that differs', async () => {
  const { cut } = await logs();

  const flags = ['--set', 'checks.HighCpu.for=10s', '--from', time('00:00')];
  const { proof, unknown } = whatIfSchema.parse(await json(whatIfCommand, cut, ...flags));

  expect(unknown).toContain(
    `B begins at ${time('05:00.000')}, the first time at which the state is known`,
  );
  expect(proof.firstDifference).toBeNull();
});

test('a what-if leaves out a silence from before the log, and knows who was tried then', async () => {
  const { cut, exported } = await logs();

  for (const folder of [cut, exported]) {
    const flags = ['--without', 'silence:s-1', ...FROM];
    const { outcomes, pages } = whatIfSchema.parse(await json(whatIfCommand, folder, ...flags));
    expect(pages.map(({ what }) => what)).toEqual(['only B', 'only B']);
    expect(outcomes).toMatchObject({ modelled: 2, assumed: 0 });
  }
});

test('a what-if shows the loss of a notification that was decided before the range', async () => {
  const flags = ['--set', 'route.routes[0].matchers=[team=db]', ...FROM];

  const { receivers } = whatIfSchema.parse(await json(whatIfCommand, (await logs()).cut, ...flags));

  expect(receivers).toContainEqual(expect.objectContaining({ a: 2, b: 0, onlyA: 2 }));
});

test('in a what-if a receiver that was down at the start is down for B, too', async () => {
  const flags = ['--set', 'route.group_interval=26s', ...FROM];

  const { pages } = whatIfSchema.parse(await json(whatIfCommand, (await logs()).cut, ...flags));

  const delivered = pages.flatMap(({ b }) => b?.deliveredAt ?? []);
  expect(delivered.toSorted()[0]).toSatisfy((at: string) => at > time('07:00'));
});

test('a what-if refuses to leave out a configuration whose predecessor is gone', async () => {
  const { code, talk } = await ask(whatIfCommand, (await logs()).cut, '--without', 'config:1');

  expect(talk).toContain('the configuration before config:1 is not in this log');
  expect(code).toBe(2);
});

test.for([
  ['--alert', 'Disk'],
  ['--alert', 'series="servers.a.cpu"'],
  ['--receiver', 'chat'],
  ['--text', 'Disk'],
])('%s %s shows what was recorded where the state is not known', async (filter) => {
  const { whole, cut } = await logs();
  const flags = [...filter, '--what', 'notify,attempt,outcome', '--from', time('03:00'), '--full'];
  const shown = async (folder: string): Promise<readonly string[]> => {
    const { lines } = await ask(replayCommand, folder, ...flags);
    const rows = lines.map((line) => line.split(' | ').slice(0, 4).join(' '));
    return rows.filter((row) => / (notify|attempt|outcome) /.test(row));
  };

  const expected = await shown(whole);

  expect(expected.length).toBeGreaterThan(2);
  expect(await shown(cut)).toEqual(expected);
});

test('--alert shows a recorded notification whose alerts are gone, and says that it may be of others', async () => {
  const scenario = scenarioWith(FILE).at('1:00');
  scenario.readings(FILLERS).at('2:00').readings({ 'servers.a.cpu': 95 });
  const cutBefore = scenario.log.length;
  scenario.at('3:00').readings({ 'servers.a.cpu': 20 }).at('2:00:00').readings(FILLERS);
  const folder = await recorded(scenario, [scenario.log.length], cutBefore);
  const shown = (alert: string): ReturnType<typeof ask> =>
    ask(replayCommand, folder, '--alert', alert, '--what', 'notify');

  const named = await shown('HighCpu');
  const open = await shown('team=web');
  const other = await shown('Disk');

  expect(named.lines.filter((line) => line.includes('| notify |'))).toHaveLength(2);
  expect(named.talk).not.toMatch(/may be about it|no matching alert/);
  expect(open.lines).toEqual(named.lines);
  expect(open.talk).toContain(
    '6 recorded decisions and attempts there may be about it, or about other alerts',
  );
  expect(other.text).not.toContain('notify');
});

test('noise counts the outcomes that were recorded where the state is not known', async () => {
  const { whole, cut } = await logs();
  const counts = async (folder: string): Promise<readonly string[]> => {
    const { lines } = await ask(noiseCommand, folder, '--from', time('03:00'), '-o', 'csv');
    return lines.map((line) => line.split(',').toSpliced(1, 4).slice(0, -2).join()).sort();
  };

  expect(await counts(cut)).toEqual(await counts(whole));
});

test('a report has what was in force at the start of its range', async () => {
  const { whole, cut } = await logs();

  const report = reportSchema.parse(await json(reportCommand, whole, ...FROM));
  const all = reportSchema.parse(await json(reportCommand, cut));

  expect(report.leaders).toEqual([{ node: 'node-1', from: report.range.from, to: null }]);
  expect(report.configurationInForce).toMatchObject({ index: 2, origin: 'tocsin.yml' });
  expect(report.alerts.find(({ labels }) => labels['series'] === 'servers.b.cpu')?.pending).toEqual(
    [{ from: report.range.from, to: time('05:05.000') }],
  );
  expect(report.notifications[0]).toMatchObject({
    receiver: 'web-pager',
    reason: 'first notification',
  });
  expect(all.silences.map(({ id }) => id)).toEqual(['s-1']);
  expect(all.alerts.filter(({ isCarried }) => isCarried)).toHaveLength(2);
});

test('a report counts the notifications that a silence withheld, not the ticks', async () => {
  const { whole } = await logs();

  const { withheld } = reportSchema.parse(await json(reportCommand, whole));

  expect(withheld).toMatchObject([{ cause: 'silence:s-1', times: 10, notifications: 2 }]);
  expect((await ask(reportCommand, whole, '-o', 'md')).text).toContain('| 2 notifications |');
});

test('the text of a notification that was decided before the log and is still owed', async () => {
  const { whole, exported } = await logs();
  const { lines } = await ask(replayCommand, exported, '--what', 'attempt');
  const [, id = ''] = /notification (\S+)/.exec(lines[1] ?? '') ?? [];

  const expected = await json(messageCommand, whole, id);

  expect(await json(messageCommand, exported, id)).toEqual(expected);
});
