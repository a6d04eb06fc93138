/** Definitions of the API in the tools that read a log. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import type { DefinitionChange, DefinitionKind } from '../../../src/commands/config/definitions.ts';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readDefinition } from '../../../src/io/config/definitions/read.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { configurations } from '../../../src/io/daemon/http/tocsin/configurations.ts';
import { configOf } from '../../../src/projections/fold/state/match/routing.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { define, put, remove } from '../../support/scenario-definitions.ts';
import type { Scenario } from '../../support/scenario.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith, recorded } from './incident.ts';

const FILE = `
route: {receiver: team, group_by: [alertname], group_wait: 5s, group_interval: 1m}
receivers:
  - {name: team, webhook_configs: [{url: 'http://127.0.0.1:1/team'}]}
  - {name: spare, webhook_configs: [{url: 'http://127.0.0.1:1/spare'}]}
`;
const SECRET = 'hunter2-0123456789';
const PAGER = {
  webhook_configs: [
    { url: 'http://127.0.0.1:1/', http_config: { authorization: { credentials: SECRET } } },
  ],
};
const LOAD = {
  series: 'shop.*.load',
  above: 90,
  for: '10s',
  annotations: { summary: 'private words' },
  routes: [{ receiver: 'private-pager', mute_time_intervals: ['private-days'] }],
};
const BACKUP = {
  interval: '1h',
  grace: '1m',
  key: `${SECRET}-key`,
  routes: [{ receiver: 'spare' }],
};

let scenario: Scenario;
let folder = '';
/** Entries: before and after the threshold was changed, and a snapshot between them. */
let created = 0;
let snapshot = 0;
let changed = 0;

function save(kind: DefinitionKind, name: string, value: object, expected = 0): number {
  const { command: applied, index } = configOf(scenario.state);
  const read = readDefinition(kind, name, JSON.stringify(value), { applied, classicNames: false });
  if (!read.ok) throw new Error(read.message);
  const definition = { ...read.definition, attachment: JSON.stringify({ destination: SECRET }) };
  return append({ kind, name, expected, definition }, index);
}

function append(change: DefinitionChange, readWith: number | null = null): number {
  const actor = { kind: 'user', name: 'private-ana' } as const;
  scenario.append({
    ...define(change),
    request: `request-${scenario.log.length}`,
    readWith,
    actor,
  });
  return scenario.log.length;
}

/** `Load` fires from 1:10 until it is deleted at 6:00; the file takes over `backup`. */
beforeEach(async () => {
  scenario = scenarioWith(FILE);
  save('receivers', 'private-pager', PAGER);
  save('time_intervals', 'private-days', { time_intervals: [{ weekdays: ['sunday'] }] });
  save('monitors', 'private-probe', { http: { url: 'http://127.0.0.1:1/private' } });
  save('heartbeats', 'backup', BACKUP);
  created = save('checks', 'Load', LOAD);
  scenario.at('1:00').reading('shop.a.load', 95).at('2:00');
  snapshot = scenario.log.length;
  scenario.at('3:00');
  changed = save('checks', 'Load', { ...LOAD, above: 80 }, created);
  // Its version is outdated, so it has no effect.
  save('checks', 'Load', { ...LOAD, above: 99 }, created);
  scenario.at('4:00').reading('shop.b.load', 85).at('6:00');
  append(remove('checks', 'Load'));
  const read = readConfig(`${FILE}heartbeats: [{name: backup, interval: 1h, grace: 1m}]`, {
    file: 'a.yml',
  });
  if (read.ok) scenario.at('8:00').append({ kind: 'config', ...read.command });
  scenario.at('9:00').reading('other', 1);
  folder = await recorded(scenario, [snapshot, scenario.log.length]);
});

async function fileWith(text: string): Promise<string> {
  const file = path.join(await temporaryFolder(), 'candidate.yml');
  await writeFile(file, text);
  return file;
}

test('replay, explain and a report show who changed what', async () => {
  const { lines } = await ask(replayCommand, folder, '--what', 'definition');
  expect(lines.join('\n')).toMatch(/checks\/Load \| changed: above 90 → above 80, actor: .*ana/);
  expect(lines.join('\n')).toContain('heartbeats/backup | taken over');
  const { text } = await ask(explainCommand, folder, 'Load');
  expect(text).toContain('its check Load was changed: above 90 → above 80');
  expect(text).toContain('its check Load was deleted');
  const report = await ask(reportCommand, folder, '-o', 'md');
  expect(report.text).toContain('above 90 → above 80');
  expect(report.text).not.toContain(SECRET);
});

test('replay shows both halves of a rename', async () => {
  save('people', 'ana', PAGER);
  const ana = configOf(scenario.state).command.config.receivers.find(({ name }) => name === 'ana')!;
  scenario.append(define(put({ ...ana, name: 'ana.k' }), remove('people', 'ana')));
  const { text } = await ask(replayCommand, await recorded(scenario, []), '--what', 'definition');
  expect(text).toMatch(/people\/ana\.k .*created by renaming ana\b/);
  expect(text).toMatch(/people\/ana .*deleted by renaming it to ana\.k/);
});

test('config log and diff list the changes that took effect, without secrets', async () => {
  const log = await ask(configCommand, 'log', folder, '-o', 'json');
  const [first, second, ...more] = JSON.parse(log.text).configurations;
  expect(more).toEqual([]);
  expect(first.definitions.slice(-2)).toMatchObject([
    { index: changed, name: 'Load', changes: ['check Load: above 90 → above 80'] },
    { change: 'deleted', by: expect.stringContaining('private-ana') },
  ]);
  expect(second).toMatchObject({ number: 2, definitions: [{ change: 'taken over' }] });
  expect(configurations(scenario.state)[1]?.definitions?.[1]).toMatchObject({ index: changed });
  expect((await ask(configCommand, 'log', folder)).text).toContain('checks/Load changed: above 90');
  const diff = await ask(configCommand, 'diff', folder, String(created), String(changed + 1));
  expect(diff.text).toMatch(/^-\s+above: 90\n\+\s+above: 80$/m);
  for (const { code, text } of [
    await ask(configCommand, 'diff', folder, 'config:1', String(created)),
    await ask(configCommand, 'show', folder, String(created)),
    await ask(snapshotCommand, 'show', folder, String(snapshot), '-o', 'json'),
    await ask(snapshotCommand, 'show', folder, String(changed), '-o', 'json'),
    await ask(snapshotCommand, 'diff', folder, '2', String(snapshot), '-o', 'json'),
    await ask(snapshotCommand, 'diff', folder, '2', String(snapshot), '-o', 'wide'),
  ]) {
    expect(code).toBeLessThan(2);
    expect(text).toContain('private-pager');
    expect(text).not.toContain(SECRET);
  }
});

test('a change of routes names the route, also one that loses its matchers', async () => {
  const first = save('checks', 'Load', { ...LOAD, routes: [{ matchers: ['a="b"'] }] });
  save('checks', 'Load', { ...LOAD, routes: [{ receiver: 'spare' }] }, first);
  const { text } = await ask(configCommand, 'diff', await recorded(scenario));
  expect(text).toContain('# check Load: route 1: matchers a="b" → none');
  expect(text).toContain('# check Load: route 1: receiver nothing → spare');
});

test('a log whose beginning is gone has the definitions of its snapshot', async () => {
  const cut = await recorded(scenario, [snapshot], snapshot);
  const diff = await ask(configCommand, 'diff', cut, String(snapshot), String(changed));
  expect(diff.text).toContain('# check Load: above 90 → above 80');
});

test.for([[], ['--from', '2026-01-05T00:02:30Z', '--warm-up', '0s']])(
  'a what-if keeps the definitions under another file (%#)',
  async (range) => {
    const shifted = FILE.replace('1m}', '1m, routes: [{matchers: [a="b"], receiver: spare}]}');
    const same = await ask(whatIfCommand, folder, '--config', await fileWith(shifted), ...range);
    expect(same).toMatchObject({ code: 0 });
    const lacking = await fileWith(FILE.replace(/.*spare.*\n/, ''));
    const refused = await ask(whatIfCommand, folder, '--config', lacking, ...range);
    expect(refused).toMatchObject({ code: 2, talk: expect.stringMatching(/"spare"/) });
    for (const change of [
      ['--set', 'checks.Load.above=90'],
      ['--without', 'check:Load'],
      ['--without', 'receiver:private-pager'],
      ['--config', await fileWith(`${FILE}checks: [{name: Load, series: x, above: 1}]`)],
    ]) {
      const { code, text } = await ask(whatIfCommand, folder, ...change, ...range);
      expect({ change, code }).toEqual({ change, code: 1 });
      expect(text).toMatch(/only A.*private-pager/);
    }
  },
);

test('tune edits every version of a check, and bisect finds the name that a file takes', async () => {
  const tuned = await ask(
    tuneCommand,
    folder,
    '--check',
    'Load',
    '--above',
    '70,90,99',
    '--to',
    '2026-01-05T00:05:30Z',
  );
  expect(tuned.lines.map((line) => line.split(' | ')[1])).toEqual(['FIRINGS', '2', '2', '1', '-']);
  expect(tuned.talk).toContain('with 90 and 80');
  const files = [FILE, `${FILE}checks: [{name: Load, series: x, above: 1}]`];
  const [a = '', b = ''] = await Promise.all(files.map(fileWith));
  const found = await ask(bisectCommand, folder, a, b, '--expect', 'to=private-pager');
  expect(found.text).toContain('loses the notification');
});

test.for([[], ['--from', '2026-01-05T00:02:30Z']])('a redacted export (%#)', async (range) => {
  const out = path.join(await temporaryFolder(), 'out');
  const exported = await ask(exportCommand, folder, '--out', out, '--redact', ...range);
  expect(exported).toMatchObject({ code: 0 });
  const files = await readdir(out, { recursive: true, withFileTypes: true });
  const bytes = files
    .filter((each) => each.isFile())
    .map((each) => readFile(path.join(each.parentPath, each.name), 'latin1'));
  const state = await ask(snapshotCommand, 'show', out, String(changed), '-o', 'json');
  expect((await Promise.all(bytes)).join() + state.text).not.toMatch(/private|hunter2|Load|shop/);
  const [, name] = /checks\/(\S+) +changed/.exec((await ask(replayCommand, out)).text) ?? [];
  expect(await ask(whatIfCommand, out, '--set', `checks.${name}.for=10s`)).toMatchObject({
    code: 0,
  });
});

test('people, schedules and policies are in the history, a what-if and a redacted export', async () => {
  const rotation = { people: ['private-bea'], start: '2026-01-01T00:00', shift: '1w' };
  const rotations = [{ ...rotation, mute_time_intervals: ['private-days'] }];
  const steps = (wait: string) => [{ notify: ['private-shifts'], wait }, { notify: ['spare'] }];
  save('people', 'private-bea', { ...PAGER, email: 'private@example.test' });
  save('schedules', 'private-shifts', { rotations });
  const policy = save('escalations', 'private-policy', { steps: steps('1m') });
  const middle = save('checks', 'Load', { ...LOAD, routes: [{ escalation: 'private-policy' }] });
  scenario.at('10:00').reading('shop.a.load', 95).at('12:00');
  save('escalations', 'private-policy', { steps: steps('2m') }, policy);
  const days = get(scenario.state.definitions, 'time_intervals/private-days');
  save('time_intervals', 'private-days', { time_intervals: [{ years: ['2001'] }] }, days?.version);
  scenario.at('14:00').reading('other', 1);
  const own = await recorded(scenario, [middle, scenario.log.length]);

  const story = await ask(explainCommand, own, 'Load');
  expect(story.text).toContain('its time interval private-days was changed');
  expect(story.text).toMatch(
    /its policy private-policy was changed: step 1 now waits 2m instead of 1m/,
  );
  const shown = await ask(configCommand, 'show', own, String(middle));
  const state = await ask(snapshotCommand, 'show', own, String(middle), '-o', 'json');
  expect(shown.text).toContain('private-shifts');
  expect(shown.text + state.text).not.toContain(SECRET);
  for (const change of [
    ['--without', 'escalation:private-policy'],
    ['--without', 'receiver:private-bea'],
    ['--set', 'schedules.private-shifts.rotations.0.start=2027-01-01T00:00'],
  ]) {
    const { text } = await ask(whatIfCommand, own, ...change);
    expect([change, text]).toEqual([change, expect.stringMatching(/only A.*private-bea/)]);
  }
  for (const range of [[], ['--from', '2026-01-05T00:09:30Z']]) {
    const out = path.join(await temporaryFolder(), 'out');
    const exported = await ask(exportCommand, own, '--out', out, '--redact', ...range);
    expect(exported).toMatchObject({ code: 0 });
    const { text } = await ask(
      snapshotCommand,
      'show',
      out,
      String(scenario.log.length),
      '-o',
      'json',
    );
    expect(text).toContain('person-1');
    expect(text).not.toMatch(/private|hunter2/);
  }
});

test('the acknowledgement of a leaver ends in a what-if and in a redacted export too', async () => {
  for (const name of ['private-bea', 'private-cem']) save('people', name, PAGER);
  save('escalations', 'private-policy', { steps: [{ notify: ['spare'], wait: '1h' }] });
  save('checks', 'Load', { ...LOAD, routes: [{ escalation: 'private-policy' }] });
  scenario.at('10:00').reading('shop.a.load', 95).at('11:00');
  const alerts = [...entries(scenario.state.alerts)].map(([fingerprint]) => fingerprint);
  const terms = { author: 'private-bea', comment: '', durationMs: 3_600_000 };
  scenario.append({ kind: 'ack', alerts, ...terms, before: scenario.log.length + 1 }).at('12:00');
  append({ ...remove('people', 'private-bea'), successor: 'private-cem' });
  scenario.at('13:00').reading('other', 1);
  const own = await recorded(scenario, [scenario.log.length]);

  const same = await ask(whatIfCommand, own, '--set', 'checks.Load.for=10s');
  const out = path.join(await temporaryFolder(), 'out');
  const exported = await ask(exportCommand, own, '--out', out, '--redact');
  expect([same.code, exported.code]).toEqual([0, 0]);
  const { text } = await ask(replayCommand, out);
  expect(text).toMatch(/00:12:00.*the acknowledgement of person-\d was withdrawn/);
  const state = await ask(snapshotCommand, 'show', out, String(scenario.log.length), '-o', 'json');
  expect(text + state.text).not.toContain('private');
});

test('a recorded test has the definitions in its configuration', async () => {
  const own = await temporaryFolder();
  const file = path.join(own, 'all.yml');
  expect(await ask(testCommand, '--record', folder, file)).toMatchObject({ code: 0 });
  expect(await readFile(file, 'utf8')).toContain('private-pager');
  expect(await readFile(path.join(own, 'all-config.yml'), 'utf8')).not.toContain(SECRET);
});
