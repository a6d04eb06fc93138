/** `tocsin definition apply`, `rm` and `export`, against the real server. */

import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { definitionCommand } from '../../../src/io/cli/client/definition.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { OPEN } from '../../../src/io/daemon/http/auth/web-settings.ts';
import { openHarness, type ApiHarness } from '../daemon/http/harness.ts';
import { Captured } from './recording.ts';

const BASE = 'route: {receiver: team}\nreceivers:\n  - name: team\n';

function commandOf(source: string) {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command;
}

async function open(): Promise<ApiHarness> {
  const harness = await openHarness();
  harness.node.fold([{ kind: 'config', ...commandOf(BASE) }]);
  return harness;
}

async function run(harness: ApiHarness, ...args: readonly string[]) {
  let code = -1;
  const stdout = new Captured();
  const stderr = new Captured();
  const command = definitionCommand({ stdout, stderr, finish: (exit) => void (code = exit) });
  await command.parseAsync([...args, '--url', harness.url, '--timeout', '1m'], { from: 'user' });
  return { code, out: stdout.lines, err: stderr.lines };
}

async function saved(text: string): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(path.join(folder, 'f.yml'), text);
  return path.join(folder, 'f.yml');
}

async function apply(harness: ApiHarness, source: string, ...flags: readonly string[]) {
  const file = await saved(source);
  const { err, ...rest } = await run(harness, 'apply', file, ...flags);
  return { ...rest, err: err.map((line) => line.replace(file, 'f.yml')) };
}

const SECTIONS = `  - name: web
    fallback: spare
    deliver_within: 2m
    webhook_configs: [{url: 'http://127.0.0.1:1/hook', send_resolved: no, max_alerts: 0x10}]
  - name: spare
checks:
  - &load
    name: 007
    series: 'servers.*.load'
    above: 1e3
    labels: {a: 1e3, b: 007, c: no, d: 1.10, e: true, f: '5', g: 12345678901234567890, h: ~}
  - <<: *load
    name: Levels
    above: {warning: +.5, critical: 1.50}
heartbeats:
  - {name: sync, interval: 10m, grace: 1m, key: 01234567890123456789}
mute_time_intervals:
  - {name: night, time_intervals: [{years: [2030], times: [{start_time: 01:00, end_time: 06:00}]}]}
`;
const KEYS =
  'time_intervals/night receivers/spare receivers/web checks/007 checks/Levels heartbeats/sync'.split(
    ' ',
  );

describe('apply', () => {
  it('gives each value the meaning that it has in the configuration file', async () => {
    const harness = await open();
    const applied = await apply(harness, `receivers:\n${SECTIONS}`);
    expect(applied).toEqual({ code: 0, out: KEYS.map((key) => `${key} created`), err: [] });
    const { receivers, checks, expressionChecks, heartbeats, timeIntervals } = commandOf(
      BASE + SECTIONS,
    ).config;
    expect(harness.node.view().state.config?.command.config).toMatchObject({
      receivers: [receivers[0], receivers[2], receivers[1]],
      checks,
      expressionChecks,
      heartbeats,
      timeIntervals,
    });
  });

  it('appends nothing for the same file or its export, and one entry for one change', async () => {
    const harness = await open();
    const file = `receivers:\n${SECTIONS}`;
    await apply(harness, file);
    const { index } = harness.node.view();
    const exported = (await run(harness, 'export')).out.join('\n');
    expect(exported).toContain('<secret>');
    for (const same of [file, exported]) {
      expect((await apply(harness, same)).out).toEqual(KEYS.map((key) => `${key} unchanged`));
    }
    expect(harness.node.view().index).toBe(index);
    expect((await apply(harness, exported.replace('10m', '5m'))).out).toContain(
      'heartbeats/sync changed',
    );
    expect(harness.node.view().index).toBe(index + 1);
    const otherKey = file.replace('10m', '5m').replace('key: 0', 'key: 9');
    expect((await apply(harness, otherKey)).out).toContain('heartbeats/sync changed');
  });

  it('points at the key of each refusal, and says what is left', async () => {
    const { code, err, out } = await apply(
      await open(),
      `checks:
  - name: Text
    series: a
    above: '5'
  - {name: Fine, series: a, above: 5}
  - name: Deep
    series: a
    above: 5
    routes:
      - group_wait: 1s
      - recever: team
  - name: Dangling
    series: a
    above: 5
    routes: [{receiver: nobody}]
    for: soon
`,
    );
    expect([code, out]).toEqual([1, ['checks/Fine created']]);
    expect(err).toEqual([
      expect.stringMatching(/^f\.yml:4:5: .*above: "5" is text/),
      expect.stringMatching(/^f\.yml:11:9: .*recever: unknown key/),
      expect.stringMatching(/^f\.yml:16:5: for: /),
      expect.stringMatching(/^f\.yml:15:15: .*"nobody"/),
      'error: applied 1 of 4 definitions; apply the file again for the rest:',
      '  checks/Text refused',
      '  checks/Deep refused',
      '  checks/Dangling refused',
    ]);
  });

  it.each([
    ['route: {receiver: team}', /^f\.yml:2:1: route: only the configuration file/],
    ['chekcs: []', /^f\.yml:2:1: chekcs: unknown key.*checks/],
    ['checks: {name: a}', /^f\.yml:2:1: checks: must be a list/],
    ['checks: [{series: a}]', /^f\.yml:2:10: checks\[0\]\.name: is missing/],
    ['checks: [{name: a}, {name: a}]', /^f\.yml:2:22: name: the check "a" is repeated/],
    ['checks: [{name: ..}]', /^f\.yml:2:11: name: "\.\." cannot be/],
    ['checks: [*lost]', /^f\.yml:2:10: \*lost refers/],
    ['receivers: [{name: team}]', /^f\.yml:2:14: name: .* is owned by the configuration file/],
  ])('sends nothing of a file with %s', async (line, problem) => {
    const harness = await open();
    const refused = await apply(
      harness,
      `heartbeats: [{name: sync, interval: 1m, grace: 1m}]\n${line}\n`,
    );
    const err = [expect.stringMatching(problem), 'error: nothing was applied'];
    expect(refused).toEqual({ code: 1, out: [], err });
    expect(harness.node.view().state.definitions.size).toBe(0);
  });

  it('stops when the node is unavailable', async () => {
    const harness = await open();
    harness.node.refusal = { ok: false, code: 'not-leader', message: 'no leader' };
    const { code, err } = await apply(harness, 'receivers: [{name: a}, {name: b}]');
    expect([code, ...err.slice(-2)]).toEqual([
      4,
      '  receivers/a not confirmed',
      '  receivers/b not sent',
    ]);
  });

  it('needs only the scope define for a check, and more for a receiver', async () => {
    const harness = await open();
    const token = 'token-of-the-pipeline';
    const hash = createHash('sha256').update(token).digest('hex');
    harness.use({ ...OPEN, tokens: new Map([[hash, { name: 'ci', scopes: ['define'] }]]) });
    const source = 'receivers: [{name: web}]\nchecks: [{name: A, series: a, above: 1}]';
    const flags = ['--web-client-config', await saved(`bearer_token: ${token}`)];
    const { code, err, out } = await apply(harness, source, ...flags);
    expect([code, out]).toEqual([1, ['checks/A created']]);
    expect(err[0]).toMatch(/^f\.yml:1:13: .*admin/);
  });

  it('points at the key `team` or `name` that ownership forbids', async () => {
    const harness = await open();
    const token = 'token-of-the-pipeline';
    const ana = "{name: ana, webhook_configs: [{url: 'http://127.0.0.1:1/hook'}]}";
    expect((await apply(harness, `people: [${ana}]\nteams: [{name: pay}]`)).code).toBe(0);
    const hash = createHash('sha256').update(token).digest('hex');
    harness.use({ ...OPEN, tokens: new Map([[hash, { name: 'ci', scopes: ['define'] }]]) });
    const source = `checks:
  - {name: A, series: a, above: 1,
    team: pay}
escalations:
  - steps: [{notify: [ana]}]
    name: ana`;
    const flags = ['--web-client-config', await saved(`bearer_token: ${token}`)];

    const { code, err } = await apply(harness, source, ...flags);

    expect(code).toBe(1);
    expect(err[0]).toMatch(/^f\.yml:6:5: name: pages by hand to "ana"/);
    expect(err[1]).toMatch(/^f\.yml:3:5: team: only members of the team "pay"/);
  });

  it('takes the export of a cluster without definitions', async () => {
    const harness = await open();
    const exported = (await run(harness, 'export')).out.join('\n');
    expect(await apply(harness, exported)).toMatchObject({ code: 0, out: [] });
  });
});

it('a name stays text in the URL and on the terminal', async () => {
  const harness = await open();
  const name = '../a b?c#d%2F\u001b[2J';
  const file = JSON.stringify({ checks: [{ name, series: 'a', above: 1 }] });
  const outputs = [
    await apply(harness, file),
    await run(harness, 'ls', 'checks'),
    await run(harness, 'export'),
  ];
  expect(outputs[1]?.out[1]).toMatch(/^checks +\.\.\/a b\?c#d%2F\\u001b\[2J +api +3 /);
  outputs.push(await run(harness, 'rm', 'checks', name), await run(harness, 'rm', 'checks', name));
  expect(outputs.map(({ code }) => code)).toEqual([0, 0, 0, 0, 1]);
  expect(outputs.flatMap(({ err, out }) => [...out, ...err]).join()).not.toContain('\u001b');
});

it('rm refuses what is in use or in the file, and the gauge follows', async () => {
  const harness = await open();
  await apply(harness, `receivers:\n${SECTIONS}`);
  expect(await run(harness, 'rm', 'receivers', 'spare')).toMatchObject({
    code: 1,
    err: [expect.stringContaining('"web"')],
  });
  expect(await run(harness, 'rm', 'receivers', 'team')).toMatchObject({ code: 1 });
  expect(await run(harness, 'rm', 'receivers', 'web')).toEqual({
    code: 0,
    out: ['receivers/web deleted'],
    err: [],
  });
  expect((await harness.get('/metrics')).text.match(/(?<=^tocsin_definitions).*/gm)).toEqual([
    '{kind="checks"} 2',
    '{kind="heartbeats"} 1',
    '{kind="monitors"} 0',
    '{kind="receivers"} 1',
    '{kind="time_intervals"} 1',
    '{kind="people"} 0',
    '{kind="schedules"} 0',
    '{kind="escalations"} 0',
    '{kind="subscriptions"} 0',
    '{kind="intakes"} 0',
    '{kind="teams"} 0',
  ]);
});

it('applies a check, a policy, a schedule and a person in the order of their references', async () => {
  const harness = await open();
  const { code, out } = await apply(
    harness,
    `checks: [{name: Load, series: load, above: 1, routes: [{escalation: ops}]}]
escalations: [{name: ops, steps: [{notify: [primary]}]}]
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
people: [{name: ana, telegram_id: 12, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]
`,
  );
  const keys = ['people/ana', 'schedules/primary', 'escalations/ops', 'checks/Load'];
  expect({ code, out }).toEqual({ code: 0, out: keys.map((key) => `${key} created`) });
  const exported = (await run(harness, 'export')).out.join('\n');
  expect((await apply(harness, exported)).out).toEqual(keys.map((key) => `${key} unchanged`));
  expect((await run(harness, 'ls', 'people')).out[1]).toMatch(/^people +ana +api/);
  expect(await run(harness, 'rm', 'people', 'ana')).toMatchObject({ code: 1 });
  expect(await run(harness, 'rename', 'people', 'ana', 'ana.k')).toMatchObject({
    code: 0,
    out: ['people/ana renamed to ana.k'],
  });
});

it('prints the warnings of a rename', async () => {
  const harness = await open();
  await apply(harness, 'heartbeats: [{name: job, interval: 1h, grace: 1m}]');
  expect(await run(harness, 'rename', 'heartbeats', 'job', 'export')).toEqual({
    code: 0,
    out: ['heartbeats/job renamed to export'],
    err: [
      expect.stringMatching(/^warning: the heartbeat has no key, so its URL is now \/ping\/export/),
    ],
  });
});
