/** `tocsin test --record`: an incident becomes a test that passes, without secrets and without the data directory. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import type { ApplyConfig } from '../../../../src/commands/config/config.ts';
import { testCommand } from '../../../../src/io/cli/check/test.ts';
import { exportCommand } from '../../../../src/io/cli/history/export.ts';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { Scenario } from '../../../support/scenario.ts';
import { thorough } from '../../../support/thorough.ts';
import { report, trouble } from '../../../support/trouble-commands.ts';
import { Captured, record, temporaryFolder } from '../../cli/recording.ts';
import { ask, configOf, scenarioWith, recorded as stored } from '../../replay/incident.ts';

async function run(...args: readonly string[]) {
  const io = { stdout: new Captured(), stderr: new Captured(), codes: [] as number[] };
  const command = testCommand({ ...io, finish: (code) => io.codes.push(code) })
    .exitOverride()
    .configureOutput({ writeErr: (text) => void io.stderr.write(text) });
  await command.parseAsync(args, { from: 'user' }).catch(() => io.codes.push(2));
  return { code: io.codes[0], out: io.stdout.text, talk: io.stderr.text };
}

let config: ApplyConfig;

beforeAll(async () => {
  const read = await readConfigFile({ file: 'test/io/tools/pipeline-test/tocsin.yml' });
  if (!read.ok) throw new Error('the configuration is refused');
  config = { kind: 'config', ...read.command };
});

/** Twenty minutes: two servers, a datacenter, a silence that is ended, a pager that is down. */
function incident(): Scenario {
  const scenario = new Scenario({ config: null }).append(config);
  scenario.push({ alertname: 'Old', severity: 'minor' }, { from: '0:00', until: '30:00' });
  for (let step = 0; step <= 120; step++) {
    const seconds = step * 10;
    scenario.at(`${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`);
    const isBusy = step >= 36 && step < 60;
    scenario.readings({
      'servers.a.cpu': isBusy ? 95 : 20,
      'servers.b.cpu': 30,
      'servers.db.disk.root.free_percent': step >= 48 && step < 90 ? 5 : 50,
    });
    if (step === 36) scenario.answers('web-pager', 503, 503, 503);
    if (step === 42) {
      scenario.push({ alertname: 'DatacenterDown', dc: 'fra' }, { until: '12:00' });
      scenario.push({ alertname: 'InstanceDown', dc: 'fra', 'host name': 'a' }, { until: '12:00' });
    }
    if (step === 45) scenario.silence('s1', ['team=ops'], { until: '15:00' });
    if (step === 54) scenario.unsilence('s1');
  }
  return scenario;
}

const word = fc.oneof(
  fc.constantFrom('Down', 'team', 'ops', 'a b', `"'`, '{x}', '#1', '- a: b', 'null', '007', 'ä\n'),
  fc.string({ minLength: 1, maxLength: 8, unit: 'grapheme' }),
);
const series = fc.constantFrom(
  'servers.a.cpu',
  'servers.b.cpu',
  'servers.a.disk.root.free_percent',
);
let silences = 0;

/** Events that may occur at one time. */
const action = fc.oneof(
  fc
    .tuple(series, fc.constantFrom(5, 50, 95.5, -0.001))
    .map(([name, value]) => (scenario: Scenario) => {
      scenario.reading(name, value);
    }),
  fc.tuple(word, word, word).map(([alertname, label, value]) => (scenario: Scenario) => {
    scenario.push({ alertname, [label]: value });
  }),
  fc.tuple(word, word, fc.nat(300_000)).map(([name, value, forMs]) => (scenario: Scenario) => {
    scenario.append({
      kind: 'silence',
      id: '',
      freshId: `s${++silences}`,
      matchers: [{ name, op: '=', value }],
      startsAt: scenario.now,
      endsAt: scenario.now + 1_000 + forMs,
      createdBy: value,
      comment: '',
      annotations: [],
    });
  }),
  fc.constant((scenario: Scenario) => void scenario.unsilence(`s${silences}`)),
  fc.constantFrom('ops-chat', 'web-pager').map((name) => (scenario: Scenario) => {
    scenario.answers(name, 503, 'ok', 503, 503);
  }),
);

const RANGE = ['--from', '2026-01-05T00:04:00Z', '--to', '2026-01-05T00:20:00Z'];

describe('tocsin test --record', () => {
  test('leaves out a heartbeat and a failing receiver that a reload in the range has added', async () => {
    const fileWith = (receiver: string): string => `
route: {receiver: ${receiver}, group_wait: 0s}
receivers: [{name: ${receiver}, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
`;
    const source = `${fileWith('pager')}heartbeats: [{name: backup, interval: 1h, grace: 1m}]`;
    const scenario = scenarioWith(fileWith('team')).at('5:00');
    scenario.append({
      kind: 'config',
      origin: 'tocsin.yml',
      source,
      externalUrl: null,
      config: configOf(source),
    });
    scenario
      .at('6:00')
      .ping('backup')
      .answers('pager', 503)
      .push({ alertname: 'Down' })
      .at('21:00');
    const file = path.join(await temporaryFolder(), 'reload.yml');

    const { code, talk } = await run('--record', await stored(scenario, []), ...RANGE, file);

    expect(talk).toContain(
      'pings are left out if the configuration of the test lacks their heartbeat',
    );
    expect(talk).toContain('outages and delays are left out');
    expect(code).toBe(0);
  });

  test('writes a trouble as a pushed alert, and expects its notification', async () => {
    const scenario = new Scenario({ config: null }).append(config).at('6:00');
    scenario.append(report('n1', [trouble('backup-failed')])).at('21:00');
    const file = path.join(await temporaryFolder(), 'trouble.yml');

    const { code, talk } = await run('--record', await stored(scenario, []), ...RANGE, file);

    expect(talk).toContain('the troubles of Tocsin are given as they fired');
    expect(await readFile(file, 'utf8')).toMatch(/expect:[^]*TocsinTrouble/);
    expect(code).toBe(0);
  });

  test('keeps two inputs in step if one of them always arrives late', async () => {
    const scenario = scenarioWith(`
route: {receiver: team, group_wait: 0s, group_interval: 10s}
receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
checks: [{name: Lag, series: {a: a, b: b}, value: a - b, above: 50}]
`).at('1:00');
    for (let step = 0; step < 30; step++) {
      scenario
        .wait('10s')
        .reading('a', 100 * step + (step >= 15 && step < 20 ? 500 : 0), scenario.now - 1);
      scenario.reading('b', 100 * (step - 1), scenario.now - 10_001);
    }
    const file = path.join(await temporaryFolder(), 'lag.yml');
    const data = await stored(scenario, []);

    await run(
      '--record',
      data,
      '--from',
      '2026-01-05T00:01:00Z',
      '--to',
      '2026-01-05T00:06:00Z',
      file,
    );

    const text = await readFile(file, 'utf8');
    expect(text.match(/first notification|all alerts resolved/g)).toEqual([
      'first notification',
      'all alerts resolved',
    ]);
  });

  test('writes a late point with its own time, so that it does not resolve the alert', async () => {
    const scenario = new Scenario({ config: null }).append(config).at('4:00');
    for (let step = 0; step < 30; step++) {
      scenario.wait('10s').reading('servers.a.cpu', 95, scenario.now);
      if (step === 12) scenario.reading('servers.a.cpu', 5, '3:00');
    }
    const data = await temporaryFolder();
    const folder = await temporaryFolder();
    await record(data, { batches: scenario.log, snapshotsAt: [] });
    const file = path.join(folder, 'late.yml');

    const range = ['--from', '2026-01-05T00:04:00Z', '--to', '2026-01-05T00:08:00Z'];
    expect((await run('--record', data, ...range, file)).code).toBe(0);

    const text = await readFile(file, 'utf8');
    expect(text).toContain('- {series: servers.a.cpu, at: 2m10s, time: -1m, values: "5"}');
    expect(text).toContain('first notification');
    expect(text).not.toContain('all alerts resolved');
    expect((await run(file)).code).toBe(0);
  });

  test('writes a test that passes and has the notifications of the record', async () => {
    const data = await temporaryFolder();
    await record(data, { batches: incident().log, snapshotsAt: [20] });
    const folder = await temporaryFolder();
    const file = path.join(folder, 'monday.yml');

    const recorded = await run('--record', data, ...RANGE, file);

    expect(recorded).toMatchObject({ code: 0, out: '' });
    expect(recorded.talk).toContain('8 of 8 notifications of the record are in this test');
    expect(await readdir(folder)).toEqual(['monday-config.yml', 'monday.yml']);
    const lines = (await readFile(file, 'utf8')).split('\n').map((line) => line.trim());
    expect(lines).toEqual(
      expect.arrayContaining([
        'start: 2026-01-05T00:04:00Z',
        'interval: 10s',
        'servers.a.cpu: 20x11 95x23 20x60',
        '- {at: 3m, for: 5m, labels: {alertname: InstanceDown, dc: fra, host name: a}}',
        '- {at: 3m30s, silence: team="ops", for: 7m30s, by: alice}',
        '- {at: 5m, expire: team="ops"}',
        '- {to: web-pager, at: 2m33s, reason: first notification, firing: [HighCpu]}',
        '- {to: ops-chat, by: inhibition, at: 3m2s}',
      ]),
    );
    expect(lines.join()).not.toContain('servers.b.cpu');
    expect(await run(file)).toMatchObject({ code: 0, out: 'ok    monday\n1 passed\n', talk: '' });
    const again = await run('--record', data, ...RANGE, file);
    expect(again.code).toBe(1);
    expect(again.talk).toMatch(/already exists.*hint: name another file/);
    const misplaced = await run('--record', data, ...RANGE, `${file}.d/monday.yml`);
    expect(misplaced.talk).toMatch(/\.d does not exist.*hint: create the directory/);
  });

  test('a configuration with secrets and templates is written without the secrets', async () => {
    const own = await temporaryFolder();
    const source = `
route: {receiver: team, group_wait: 1s}
templates: ['*.tmpl']
receivers:
  - name: team
    slack_configs: [{api_url: 'http://slack.example.com/T0/secret-of-slack', channel: '#a', title: '{{ template "own" . }}'}]
    webhook_configs: [{url: 'http://ann:secret-of-ann@example.com/'}]
    pagerduty_configs: [{routing_key: secret-of-pagerduty}]
`;
    await writeFile(path.join(own, 'own.tmpl'), '{{ define "own" }}all is {{ .Status }}{{ end }}');
    await writeFile(path.join(own, 'tocsin.yml'), source);
    const read = await readConfigFile({ file: path.join(own, 'tocsin.yml') });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    const scenario = new Scenario({
      config: null,
      integrationTypes: ['slack', 'webhook', 'pagerduty'],
    });
    scenario
      .append({ kind: 'config', ...read.command })
      .push({ alertname: 'Down' })
      .at('4:00');
    const data = await temporaryFolder();
    await record(data, { batches: scenario.log });
    const folder = await temporaryFolder();

    const recorded = await run('--record', data, path.join(folder, 'all.yml'));

    expect(recorded.talk).toContain('3 of 3 notifications');
    const names = await readdir(folder);
    expect(names).toEqual(['all-config-1.tmpl', 'all-config.yml', 'all.yml']);
    const texts = names.map((name) => readFile(path.join(folder, name), 'utf8'));
    expect((await Promise.all(texts)).join()).not.toMatch(/secret-of/);
    expect(await run(path.join(folder, 'all.yml'))).toMatchObject({ code: 0 });
  });

  test('of a whole log uses the first configuration, and says that there was another', async () => {
    const later = { ...config, source: `${config.source}\n# later\n` };
    const data = await temporaryFolder();
    await record(data, { batches: incident().append(later).log });
    const folder = await temporaryFolder();

    const recorded = await run('--record', data, path.join(folder, 'all.yml'));

    expect(recorded.talk).toContain('the configuration changed: the test uses the one before that');
    expect(await readFile(path.join(folder, 'all-config.yml'), 'utf8')).not.toContain('# later');
  });

  test('writes a test that passes, for any record', async () => {
    const data = await temporaryFolder();
    let count = 0;
    const tries = fc.property(fc.array(action, { minLength: 5, maxLength: 40 }), async (all) => {
      const own = path.join(data, String(++count));
      const scenario = new Scenario({ config: null }).append(config);
      for (const act of all) act(scenario.wait('7s'));
      await record(own, { batches: scenario.wait('3m').log });
      const file = path.join(own, 'it.yml');
      const { code, talk } = await run('--record', own, file);
      expect({ code, talk }).toMatchObject({ code: 0, talk: expect.stringContaining('wrote') });
    });
    await fc.assert(tries, { numRuns: thorough(12, 4) });
  });

  test('an unknown or invalid range writes nothing', async () => {
    const data = await temporaryFolder();
    const log = await record(data, { batches: incident().log, segmentBytesMax: 1 << 13 });
    await log.prune(60);
    const folder = await temporaryFolder();
    const file = path.join(folder, 'a.yml');

    const cut = await run('--record', data, '--from', '2026-01-05T00:01:00Z', file);
    expect(cut).toMatchObject({ code: 3, out: '' });
    expect(cut.talk).toMatch(
      /state at the beginning of the range is not known \(hint: begin later/,
    );
    expect(await run('--record', data, '--from', 'soon', file)).toMatchObject({ code: 2 });
    expect(await run('--record', data, file, file)).toMatchObject({ code: 2 });
    expect(await run('--from', '1', file)).toMatchObject({ code: 2 });
    expect(await run('--record', folder, file)).toMatchObject({ code: 1 });
    expect(await readdir(folder)).toEqual([]);
  });
});

test('an export is recorded from its first entry', async () => {
  const out = path.join(await temporaryFolder(), 'export');
  await ask(
    exportCommand,
    await stored(incident()),
    '--from',
    '2026-01-05T00:05:00Z',
    '--out',
    out,
  );

  const { code, talk } = await run('--record', out, `${out}.yml`);

  expect(talk).toMatch(/note: ([1-9]\d*) of \1 notifications/);
  expect(code).toBe(0);
});
