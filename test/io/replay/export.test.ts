/** `tocsin export`: one incident as a data directory that every tool reads. */

import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand, exportTo } from '../../../src/io/cli/history/export.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replay, replayCommand } from '../../../src/io/cli/history/replay.ts';
import { report } from '../../../src/io/cli/history/report.ts';
import { verifyCommand } from '../../../src/io/cli/history/verify.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { INTEGRATIONS } from '../../../src/io/connectors/notify/registry.ts';
import { revisionsOf } from '../../../src/io/replay/reader/revisions.ts';
import type { WrittenRange } from '../../../src/io/replay/reader/written-range.ts';
import { openRecording, recordedState } from '../../../src/io/replay/recording/recording.ts';
import { PageHashes } from '../../../src/io/storage/snapshots/root.ts';
import { credentials, HASH_MARK } from '../../support/accounts.ts';
import { check, config, inhibit, interval, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { stagedIncident } from '../../support/staged-incident.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { Captured, flipByte, record, temporaryFolder } from '../cli/recording.ts';
import { ask } from './incident.ts';

const INCIDENT = stagedIncident();
const at = (clock: string) => ({ kind: 'time', at: Date.parse(`2026-01-05T${clock}Z`) }) as const;
const RANGE = { from: at('03:10:00'), to: at('03:40:00') };
const EVERYTHING = { from: null, to: null };

async function stored(sketch: { readonly segmentBytesMax?: number } = {}): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: INCIDENT.log, snapshotsAt: [30, 200, 400], ...sketch });
  return folder;
}

async function exported(
  directory: string,
  range: WrittenRange = RANGE,
  keptLabels: readonly string[] | null = null,
) {
  const out = path.join(await temporaryFolder(), 'incident');
  const stdout = new Captured();
  const stderr = new Captured();
  const code = await exportTo({ directory, range, out, keptLabels }, { stdout, stderr });
  return { out, code, talk: stderr.text };
}

async function replayed(directory: string, range: Partial<typeof RANGE> = {}) {
  const stdout = new Captured();
  const stderr = new Captured();
  const args = { ...EVERYTHING, ...range, alert: null, format: 'jsonl', color: false } as const;
  const code = await replay({ directory, ...args }, { stdout, stderr });
  return { code, events: stdout.lines.slice(0, -1), talk: stderr.text };
}

async function reported(directory: string, range: Partial<typeof RANGE> = {}): Promise<string> {
  const stdout = new Captured();
  const stderr = new Captured();
  await report({ directory, range: { ...EVERYTHING, ...range } }, { stdout, stderr });
  return stdout.text;
}

describe('tocsin export', () => {
  it('writes a range that is replayed, proven and reported as the directory of the node', async () => {
    const node = await stored();
    const { code, out } = await exported(node);
    expect(code).toBe(0);
    const whole = await replayed(node, RANGE);
    const part = await replayed(out);
    expect(part.code).toBe(0);
    expect(part.events).toEqual(whole.events);
    expect(part.talk).toContain(`note: ${out} is an export of entries `);
    expect(part.talk).toMatch(/[2-9] of [2-9] root hashes match/);
    expect(await reported(out)).toBe(await reported(node, RANGE));
  });

  it('each tool says that it is redacted', async () => {
    const { out } = await exported(await stored(), RANGE, []);
    for (const [commandOf, ...args] of [
      [explainCommand, out, 'HighCpu'],
      [noiseCommand, out],
      [configCommand, 'log', out],
      [snapshotCommand, 'ls', out],
      [verifyCommand, out],
    ] as const) {
      const stdout = new Captured();
      const stderr = new Captured();
      await commandOf({ stdout, stderr, finish: () => undefined }).parseAsync(args, {
        from: 'user',
      });
      const [note, ...others] = stderr.lines.filter((line) => line.includes('is an export'));
      expect(note).toMatch(
        /^note: .* labels, names and texts are replaced, and the hashes are computed/,
      );
      expect(others).toEqual([]);
    }
  });

  it('is one record with the node, by the hash chain', async () => {
    const node = await stored();
    const { out } = await exported(node);
    const stdout = new Captured();
    const stderr = new Captured();
    let exit = -1;
    const command = verifyCommand({ stdout, stderr, finish: (code) => (exit = code) });
    await command.exitOverride().parseAsync([node, out], { from: 'user' });
    expect(stdout.text).toContain('2 directories, one record: entries ');
    expect(exit).toBe(0);
  });

  it('writes nothing where entries are missing, and all where another member has them', async () => {
    const damaged = await stored({ segmentBytesMax: 20_000 });
    const whole = await stored();
    for (let segment = 2; segment < 5; segment++)
      await flipByte(path.join(damaged, 'log'), segment);
    const failed = await exported(damaged, EVERYTHING);
    expect(failed).toMatchObject({ code: 3 });
    expect(failed.talk).toContain('name the directories of other members');
    expect(await readdir(path.dirname(failed.out))).toEqual([]);
    const { code, talk } = await exported(`${damaged},${whole}`, EVERYTHING);
    expect(talk).toContain('healed: ');
    expect(code).toBe(0);
  });

  it('fills a new volume, and keeps its lost+found', async () => {
    const directory = await stored();
    const out = await temporaryFolder();
    await mkdir(path.join(out, 'lost+found'));
    const stdout = new Captured();
    const stderr = new Captured();
    const args = { directory, range: RANGE, out, keptLabels: null };
    expect(await exportTo(args, { stdout, stderr })).toBe(0);
    expect(await readdir(out)).toEqual(expect.arrayContaining(['export.json', 'lost+found']));
  });

  it('does not touch a folder that holds something', async () => {
    const node = await stored();
    const stdout = new Captured();
    const stderr = new Captured();
    const code = await exportTo(
      { directory: node, range: RANGE, out: node, keptLabels: null },
      { stdout, stderr },
    );
    expect(code).toBe(1);
    expect(stderr.text).toContain('is not empty');
  });
});

describe('tocsin export --redact', () => {
  it('shows the same incident with other names', async () => {
    const node = await stored();
    const { code, out, talk } = await exported(node, RANGE, ['alertname']);
    expect(talk).toContain('with the state before them');
    expect(code).toBe(0);
    const was = await replayed(node, RANGE);
    const is = await replayed(out);
    expect(is.code).toBe(0);
    expect(is.talk).toContain('labels, names and texts are replaced');
    expect(is.talk).toContain('1 of 1 root hashes match');
    const kinds = (events: readonly string[]): readonly string[] =>
      events.map((event) => {
        const { at, index, what } = JSON.parse(event) as Readonly<Record<string, unknown>>;
        return `${String(index)} ${String(at)} ${String(what)}`;
      });
    expect(kinds(is.events).toSorted()).toEqual(kinds(was.events).toSorted());
    const text = await reported(out);
    expect(text).toContain('HighCpu ×11');
    expect(text).not.toMatch(/web-07|rack12|ops-chat|\bben\b|fra\b/);
  });

  // Late in the log, the state also has failed attempts, and alerts that a silence has withheld.
  it.each([8, hostile().log.length - 3])(
    'leaves no trace of a secret, in the state at entry %i or after it',
    async (index) => {
      const node = await temporaryFolder();
      await record(node, { batches: hostile().log, snapshotsAt: [index] });
      const { code, out, talk } = await exported(
        node,
        { from: { kind: 'index', index: index + 1 }, to: null },
        [],
      );
      expect(talk).not.toContain('error');
      expect(code).toBe(0);
      const texts = await everythingIn(out);
      expect(texts.length).toBeGreaterThan(5);
      for (const text of texts) expect(text.toLowerCase()).not.toContain(SECRET);
      // The same in the directory of the node, or the search proves nothing.
      expect(
        (await everythingIn(node)).filter((text) => text.includes(SECRET)).length,
      ).toBeGreaterThan(10);
    },
  );

  it('has a configuration that is valid and routes as before', async () => {
    const node = await temporaryFolder();
    await record(node, { batches: hostile().log });
    const { out } = await exported(node, EVERYTHING, []);
    const opened = await openRecording(out);
    if (!opened.ok) throw new Error(opened.message);
    for await (const { file } of revisionsOf(opened.recording, { damages: [] })) {
      expect(readConfig(file.command.source, { file: 'x' })).toMatchObject({ ok: true });
    }
    await opened.recording.close();
    const was = await reported(node);
    const is = await reported(out);
    const figures = (text: string) => /<dl.*<\/dl>/.exec(text)?.[0];
    expect(figures(is)).toBe(figures(was));
  });
});

const SECRET = 'hunter2';

describe('tocsin export without a flag', () => {
  const FILE = `
route:
  receiver: ops
  group_by: ['...']
  routes: [{matchers: ['instance=~"https://.*${SECRET}.*"'], receiver: chat}, {matchers: [alertname=HighCpu]}]
receivers:
  - name: ops
    webhook_configs:
      - url: http://127.0.0.1:1/${SECRET}
        http_config: {authorization: {credentials: ${SECRET}}, http_headers: {X-Key: {values: [${SECRET}]}}}
  - {name: chat, slack_configs: [{api_url: 'http://127.0.0.1:1/${SECRET}', channel: ops}]}
checks: [{name: HighCpu, series: 'servers.*.cpu', above: 90, annotations: {runbook: ${SECRET}}}]
heartbeats: [{name: backup, interval: 1d, grace: 1h, key: ${SECRET}-0123456789abcdef}]
monitors:
  - {name: shop, http: {url: 'http://ana:${SECRET}@127.0.0.1:1/'}}
`;
  const ADDRESSES = [
    `https://ana:${SECRET}@shop.example/`,
    `https://ana:${SECRET}/a@shop.example/`,
    `https://shop.example/?mail=a@${SECRET}`,
    `https://shop.example/hooks/${SECRET}${SECRET}`,
    `ana:${SECRET}@tcp(db)/shop`,
    `see shop.example/?token=${SECRET}`,
    'https://shop.example/healthz',
  ];

  async function exportedFrom(from: string) {
    const read = readConfig(FILE, { file: `/${SECRET}.yml` });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    const scenario = new Scenario({ config: null, integrationTypes: ['webhook', 'slack'] });
    scenario.append({ kind: 'config', ...read.command }).leads('n1');
    scenario.commit({ kind: 'linkKey', key: SECRET }, ...credentials('ana', 'p1'));
    scenario.answers('chat/slack[0]', { receipt: { ts: SECRET } });
    for (const instance of ADDRESSES)
      scenario.push({ alertname: 'Probe', instance, api_key: SECRET });
    scenario.at('2:00').readings({ 'servers.web1.cpu': 95, 'servers.web2.cpu': 85 });
    scenario.at('4:00').reading('servers.web1.cpu', 96);
    const node = await temporaryFolder();
    const out = path.join(await temporaryFolder(), 'out');
    await record(node, { batches: scenario.log });
    const done = await ask(exportCommand, node, '--from', from, '--out', out);
    expect(done).toMatchObject({ code: 0, talk: expect.stringContaining('--with-secrets keeps') });
    return { node, out };
  }

  it('keeps the secrets only with --with-secrets, which contradicts the other two flags', async () => {
    const { node, out } = await exportedFrom('1');
    const args = [node, '--with-secrets', '--out', `${out}-whole`];

    for (const flag of ['--no-secrets', '--redact'])
      expect(await inProcess('export', ...args, flag)).toMatchObject({ code: 2 });
    expect(await inProcess('export', ...args)).toMatchObject({ code: 0 });

    expect((await everythingIn(`${out}-whole`)).join()).toContain(SECRET);
  });

  it.each(['1', '2026-01-05T00:01:00Z'])(
    'from %s has the names, and no planted secret',
    async (from) => {
      const { node, out } = await exportedFrom(from);
      const original = (await everythingIn(node)).join();
      const text = (await everythingIn(out)).join();
      for (const mark of [SECRET, HASH_MARK]) {
        expect(original).toContain(mark);
        expect(text).not.toContain(mark);
      }
      for (const name of [
        'servers.*.cpu',
        'https://shop.example/healthz',
        'https://shop.example/hidden-',
      ])
        expect(text).toContain(name);
    },
  );

  it('answers replay, explain and what-if with the real names', async () => {
    const { node, out } = await exportedFrom('2026-01-05T00:01:00Z');
    const range = ['--from', '2026-01-05T00:01:00Z'];
    const timeline = await ask(replayCommand, out, 'servers.web1.cpu');
    expect(timeline.code).toBe(0);
    expect(timeline.talk).toContain('secrets, settings and free text are replaced');
    expect(timeline.text).toBe((await ask(replayCommand, node, 'servers.web1.cpu', ...range)).text);
    expect((await ask(explainCommand, out, 'HighCpu')).text).toMatch(
      /servers\.web1\.cpu[^]*ops was notified/,
    );

    const differencesIn = (text: string) =>
      text.match(/^\S+ +\w+ B .*HighCpu servers\.web.*/gm) ?? [];
    const lower = path.join(await temporaryFolder(), 'lower.yml');
    await writeFile(lower, FILE.replace('above: 90', 'above: 80'));
    for (const change of [
      ['--set', 'checks.HighCpu.above=80'],
      ['--set', 'route.group_wait=10s'],
      ['--config', lower],
    ]) {
      const asked = [...change, '--alert', 'HighCpu', ...range];
      const is = await ask(whatIfCommand, out, ...asked);
      const was = await ask(whatIfCommand, node, ...asked);
      expect(differencesIn(is.text)).not.toEqual([]);
      expect(differencesIn(is.text)).toEqual(differencesIn(was.text));
    }
  });
});

/** A secret in every field that takes a text, of every integration, command and row. */
function hostile(): Scenario {
  const settings = JSON.stringify({ url: `http://${SECRET}`, [SECRET]: { token: [SECRET] } });
  const receivers = INTEGRATIONS.map(({ schema: { type } }) => ({
    name: `${type}-${SECRET}`,
    integrations: [{ type, position: 0, sendResolved: true, settings }],
  }));
  const names = receivers.map(({ name }) => name);
  const model = config({
    receivers,
    route: route({
      to: names[0] ?? '',
      by: ['alertname', 'host'],
      wait: '1s',
      routes: [
        route({
          to: `slack-${SECRET}`,
          when: [`host=~"${SECRET}-[ab]|x.*"`],
          continue: true,
          wait: '1s',
        }),
        route({
          to: `email-${SECRET}`,
          when: [`host!~"${SECRET}-a"`, 'alertname=~".+"'],
          mute: [SECRET],
        }),
      ],
    }),
    checks: [
      check({ name: SECRET, series: `servers.{${SECRET},x}-*.cpu`, annotations: { a: SECRET } }),
      check({ name: 'Tagged', series: `load;dc=${SECRET}*`, labels: { team: SECRET } }),
    ],
    inhibitRules: [inhibit(`host=~"${SECRET}.*"`, 'alertname=Calm', 'dc')],
    timeIntervals: [interval(SECRET, { times: [[0, 5]], weekdays: [[1, 5]] })],
    monitors: [{ name: SECRET, type: 'http', intervalMs: 1_000, timeoutMs: 500, settings }],
  });
  const integrationTypes = INTEGRATIONS.map(({ schema }) => schema.type);
  const scenario = new Scenario({ config: null, integrationTypes });
  const actor = { kind: 'user', name: SECRET } as const;
  const templates = [{ name: `${SECRET}.tmpl`, text: SECRET }];
  const said = {
    origin: `/${SECRET}.yml`,
    source: `# ${SECRET}`,
    externalUrl: `http://${SECRET}`,
    templates,
    actor,
  };
  scenario.append({ kind: 'config', ...said, config: model }).leads(`node-${SECRET}`);
  const times = { startsAt: scenario.now, endsAt: scenario.now + 600_000 };
  const about = { createdBy: SECRET, comment: SECRET, annotations: [SECRET, SECRET], actor };
  const matchers = [{ name: 'host', op: '=~', value: `${SECRET}-b.*` }] as const;
  for (let round = 0; round < 2; round++) {
    scenario.answers(`slack-${SECRET}/slack[0]`, 500, { receipt: { ts: SECRET } });
    for (const host of ['a', 'b', 'c']) {
      const labels = { alertname: 'Pushed', host: `${SECRET}-${host}`, dc: SECRET };
      scenario.push(
        { ...labels, round: `${SECRET}${round}` },
        { annotations: { summary: SECRET } },
      );
    }
    scenario.push({ alertname: 'Calm', host: 'x1', dc: SECRET });
    scenario.readings({
      [`servers.${SECRET}-${round}.cpu`]: 99,
      [`load;dc=${SECRET}-1`]: 95 + round,
    });
    scenario.at(`${round * 3 + 2}:00`);
    const id = `2a6e1f00-7b1c-4c55-9d0e-5a3c1f8e2b1${round}`;
    scenario.append({ kind: 'silence', id: '', freshId: id, matchers, ...times, ...about });
    scenario.append({ kind: 'admin', action: 'backup', subject: SECRET, detail: SECRET, actor });
  }
  return scenario.at('9:00');
}

/** What a directory holds, as texts: every entry, every page of every snapshot, and the files as they are. */
async function everythingIn(directory: string): Promise<readonly string[]> {
  const opened = await openRecording(directory);
  if (!opened.ok) throw new Error(opened.message);
  const { recording } = opened;
  const texts: string[] = [];
  for await (const item of recording.read({})) {
    if (item.kind === 'entry') texts.push(Buffer.from(item.entry.data).toString('latin1'));
  }
  for (const manifest of recording.manifests) {
    texts.push(JSON.stringify(await recordedState(recording, manifest, new PageHashes())));
  }
  await recording.close();
  for (const file of await readdir(directory, { recursive: true, withFileTypes: true })) {
    if (file.isFile()) texts.push(await readFile(path.join(file.parentPath, file.name), 'latin1'));
  }
  return texts;
}
