/** Holds, take-overs and urgency in the tools that read a log, and in `tocsin test`. */

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replaySchema } from '../../../src/io/cli/history/replay-documents.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { whatIfSchema } from '../../../src/io/service/api/what-if.ts';
import { ack, escalateCommand, take } from '../../projections/on-call/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith } from './incident.ts';

const hook = (more = ''): string => `{url: 'http://127.0.0.1:1/'${more}}`;
const FILE = `
global: {resolve_timeout: 1d}
route: {receiver: chat, escalation: operations, group_by: [alertname], group_wait: 0s, group_interval: 3m}
receivers: [{name: chat}]
people:
  - {name: anabel, webhook_configs: [${hook()}, ${hook(', after: 2m')}, ${hook(', urgency: low')}]}
  - {name: benedict, webhook_configs: [${hook()}]}
escalations:
  - {name: operations, ack_hold: 1h, steps: [{notify: [anabel], wait: 30m}, {notify: [benedict]}]}
`;
const down = (host: string) => ({ alertname: 'Down', host });

/** Anabel acknowledges the first host, the second is held, Benedict takes over, and the third is held for him. */
function incident() {
  const scenario = ack(scenarioWith(FILE).push(down('h1')).at('1:00'), down('h1'), 'anabel');
  take(scenario.at('2:00').push(down('h2')).at('7:00'), down('h1'), 'benedict');
  return scenario.at('8:00').push(down('h3')).at('13:00');
}

async function recorded({ log } = incident()): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: log, snapshotsAt: [] });
  return folder;
}

async function fileWith(text: string): Promise<string> {
  const file = path.join(await temporaryFolder(), 'file.yml');
  await writeFile(file, text);
  return file;
}

test('explain shows the hold and the take-over, and says why somebody was not paged', async () => {
  const folder = await recorded();
  const told = async (...flags: readonly string[]) =>
    (await ask(explainCommand, folder, ...flags)).text;
  expect(await told('host=h2')).toMatch(
    /it is held until \S+01:01:00\S+ because anabel acknowledged a similar alert[^]*got a quiet message by webhook · covered by acknowledgement/,
  );
  expect(await told('host=h1')).toContain('benedict took over from anabel');
  expect(await told('host=h3', '--why-not', 'anabel')).toContain(
    'the alert was held under the acknowledgement of benedict',
  );
  expect(await told('host=h1', '--why-not', 'anabel/webhook[2]')).toContain(
    'operations has high urgency, which does not use this channel',
  );
});

test('noise counts a held alert as acknowledged once a person acknowledges it too', async () => {
  const scenario = ack(scenarioWith(FILE).push(down('h1')).at('1:00'), down('h1'), 'anabel');
  scenario.at('2:00').push(down('h2')).at('7:00');
  const acks = async () =>
    JSON.parse((await ask(noiseCommand, await recorded(scenario), '-o', 'json')).text).noise[0]
      .acks;
  expect(await acks()).toBe(1);
  ack(scenario, down('h2'), 'anabel');
  expect(await acks()).toBe(2);
});

test('explain says that Escalate has cancelled a call', async () => {
  const scenario = scenarioWith(FILE).push(down('h1')).at('1:00');
  const folder = await recorded(
    scenario.append({ ...escalateCommand(down('h1')), author: 'anabel' }).at('5:00'),
  );
  expect(
    (await ask(explainCommand, folder, 'Down', '--why-not', 'anabel/webhook[1]')).text,
  ).toContain('anabel had pressed Escalate');
});

test('quiet messages count as no pages, in noise and in a what-if without the hold', async () => {
  const folder = await recorded();
  const { lines } = await ask(noiseCommand, folder, '--group-by', 'person');
  expect(lines.slice(0, 2).map((line) => line.split(' | ').slice(0, 4).join(' '))).toEqual([
    'PERSON PAGES NIGHT-PAGES ACKNOWLEDGED',
    'anabel 1 1 1',
  ]);
  const other = await fileWith(FILE.replace('ack_hold: 1h', 'ack_hold: 0s'));
  const { text } = await ask(whatIfCommand, folder, '--config', other, '-o', 'json');
  expect(whatIfSchema.parse(JSON.parse(text)).people).toMatchObject([
    { name: 'anabel', a: 1, b: 4 },
  ]);
});

test('a what-if with an ack_timeout of the policy pages again for the acknowledged alert', async () => {
  const scenario = ack(scenarioWith(FILE).push(down('h1')).at('1:00'), down('h1'), 'anabel').at(
    '12:00',
  );
  const other = await fileWith(FILE.replace('ack_hold: 1h', '$&, ack_timeout: 10m'));
  const { text } = await ask(
    whatIfCommand,
    await recorded(scenario),
    '--config',
    other,
    '-o',
    'json',
  );
  expect(whatIfSchema.parse(JSON.parse(text)).people).toMatchObject([
    { name: 'anabel', a: 1, b: 2 },
  ]);
});

test('a redacted export that begins during the hold names nobody, and holds the same alerts', async () => {
  const own = await recorded();
  const out = path.join(await temporaryFolder(), 'export');
  const from = ['--from', '2026-01-05T00:05:00Z'];
  expect((await ask(exportCommand, own, ...from, '--redact', '--out', out)).code).toBe(0);
  const replay = async (folder: string) =>
    (await ask(replayCommand, folder, ...from, '-o', 'json')).text;
  const kinds = (text: string) =>
    replaySchema.parse(JSON.parse(text)).moments.map(({ what }) => what);
  const redacted = await replay(out);
  expect(kinds(redacted)).toEqual(kinds(await replay(own)));
  expect(redacted).not.toMatch(/anabel|benedict|Down/);
});

test('tocsin test holds, takes over and escalates', async () => {
  const tests = await fileWith(`config: ${await fileWith(FILE)}
tests:
- name: a hold
  alerts: [{at: 0s, labels: {alertname: Down, host: h1}}, {at: 2m, labels: {alertname: Down, host: h2}}]
  people:
    - {at: 1m, ack: 'host="h1"', by: anabel}
    - {at: 7m, ack: 'host="h1"', take: true, by: cyrus}
    - {at: 8m, escalate: 'host="h2"', by: cyrus}
  end: 20m
  expect:
    pages:
      - {to: anabel, at: 0s, reason: escalation step}
      - {to: anabel, at: 3m, reason: covered by acknowledgement}
      - {to: anabel, at: 7m, reason: taken over}
      - {to: benedict, at: 8m, reason: escalation step}`);
  const { code, talk, text } = await ask(testCommand, tests);
  expect(code === 0 ? 'passed' : talk + text).toBe('passed');
});

test('tocsin test --record keeps what people did, and leaves the rest to the hold', async () => {
  const file = path.join(await temporaryFolder(), 'incident.yml');
  await ask(testCommand, '--record', await recorded(), '--from', '2026-01-05T00:00:00Z', file);
  expect((await readFile(file, 'utf8')).match(/(take: true, )?by: \w+/g)).toEqual([
    'by: anabel',
    'take: true, by: benedict',
  ]);
  expect((await ask(testCommand, file)).code).toBe(0);
});

test('a later message to a person who took over does not count as a slow first notification', async () => {
  const { text } = await ask(explainCommand, await recorded(), 'host=h1', '--full');
  expect(text).toMatch(/benedict got a quiet message by webhook · covered by acknowledgement$/m);
  const held = await ask(explainCommand, await recorded(), 'host=h3', '--full');
  expect(held.text).toMatch(
    /benedict got a quiet message by webhook · covered by acknowledgement.* after it began/,
  );
});

test('explain and replay say that a hold ended, and not that an acknowledgement expired', async () => {
  const folder = await recorded(incident().at('70:00'));
  for (const { text } of [
    await ask(explainCommand, folder, 'host=h3', '--full'),
    await ask(replayCommand, folder),
  ]) {
    expect(text).toContain('the hold under the acknowledgement of benedict ended');
    expect(text).not.toMatch(/acknowledgement of \w+ expired/);
  }
});

test('explain says that the notice for the author of an acknowledgement was about the resolution', async () => {
  const scenario = ack(scenarioWith(FILE).push(down('h1')).at('1:00'), down('h1'), 'benedict');
  scenario.at('2:00').push(down('h1'), { from: '0:00', until: '2:00' }).at('7:00');
  const { text } = await ask(explainCommand, await recorded(scenario), 'host=h1', '--full');
  expect(text).toContain('benedict was told by webhook of the resolution');
});
