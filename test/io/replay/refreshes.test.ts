/**
 * One history of pushes to three members, as they wrote it, and with every push in full: each tool gives the same answer.
 */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Batch, Command } from '../../../src/commands/command.ts';
import type { PushAlerts, PushedAlert } from '../../../src/commands/input/alerts.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import { testCommand } from '../../../src/io/cli/check/test.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { stateAt } from '../../../src/io/replay/reader/state-at.ts';
import { openRecording } from '../../../src/io/replay/recording/recording.ts';
import { decodeBatch, encodeBatch } from '../../../src/log/codec.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import { EPOCH_MS } from '../../support/simulator/cluster.ts';
import { threeMembers } from '../../system/sim/cluster-by-hand.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask } from './incident.ts';

const FILE = `
global: {resolve_timeout: 12s}
route: {receiver: chat, group_by: [alertname], group_wait: 1s, group_interval: 3s}
receivers:
  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}
inhibit_rules:
  - {source_matchers: ['alertname="Alert0"'], target_matchers: ['alertname="Alert1"']}
`;
const PERIOD_MS = 4_000;
const ROUNDS = 12;
const SNAPSHOTS = [40, 90];

/** It never fires in this log. */
const ENDED: PushedAlert = {
  labels: labelsFrom([['alertname', 'Ended']]),
  annotations: [],
  startsAt: EPOCH_MS - 2_000,
  endsAt: EPOCH_MS - 1_000,
  generatorUrl: '',
};

const logs = { written: [] as Batch[], full: [] as Batch[] };

beforeAll(async () => {
  const read = readConfig(FILE, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const batches = new Map<number, Batch>();
  const { cluster, hosts } = await threeMembers(
    { seed: 1, config: read.command.config, founder: NEWEST_BUILD },
    {
      effect: (_, effect) => {
        for (const { data, index, type } of effect.type === 'apply' ? effect.entries : []) {
          // Ids of notifications contain the index, so the entries of consensus keep their places.
          const empty = { at: batches.get(index - 1)?.at ?? 0, commands: [{ kind: 'clock' }] };
          batches.set(index, type === 'command' ? decodeBatch(data) : (empty as Batch));
        }
      },
    },
  );
  const pushes = new Map<number, PushAlerts[]>();
  const random = new SeededRandom(7);
  const firing = new Map<number, PushedAlert>();
  for (let round = 0; round < ROUNDS; round++) {
    const alerts = [ENDED, ...evaluated(firing, Math.floor(cluster.wallMs()), random)];
    const command = { kind: 'alerts', source: 'Prometheus', alerts } as const;
    const answers = hosts.flatMap(({ process }) => process?.node.propose([command]) ?? []);
    for (const answer of await cluster.time.until(Promise.all(answers))) {
      if (!answer.ok) throw new Error(answer.message);
      pushes.set(answer.index, [...(pushes.get(answer.index) ?? []), command]);
    }
    await cluster.time.run(PERIOD_MS);
  }
  await cluster.time.run(20_000);
  for (const [index, { at, commands }] of batches) {
    const own = commands.map((each) => (each.kind === 'config' ? { ...each, source: FILE } : each));
    const others = own.filter(({ kind }) => kind !== 'alerts' && kind !== 'refresh');
    const attempts = others.filter(({ kind }) => kind === 'attempt');
    const first: Command[] = others.filter(({ kind }) => kind !== 'attempt');
    logs.written.push({ at, commands: own });
    logs.full.push({
      at,
      commands: pushes.has(index) ? [...first, ...(pushes.get(index) ?? []), ...attempts] : own,
    });
  }
}, 120_000);

/** What Prometheus sends: alerts begin, change and end, and the odd ones have no end while they fire. The last has no start. */
function evaluated(
  firing: Map<number, PushedAlert>,
  now: number,
  random: SeededRandom,
): readonly PushedAlert[] {
  return [0, 1, 2, 3, 4, 5].flatMap((n) => {
    const chance = random.next();
    const before = firing.get(n);
    if (before === undefined && chance < 0.5) return [];
    if (before !== undefined && chance < 0.15) {
      firing.delete(n);
      return chance < 0.05 ? [] : [{ ...before, endsAt: now - 500 }];
    }
    const alert = {
      labels: labelsFrom([
        ['alertname', `Alert${n}`],
        ['host', 'secret-host'],
      ]),
      annotations: chance > 0.85 ? ['summary', `at ${now}`] : (before?.annotations ?? []),
      startsAt: n === 5 ? 0 : (before?.startsAt ?? now),
      endsAt: n % 2 === 0 ? now + 3 * PERIOD_MS : 0,
      generatorUrl: 'http://prometheus.test/graph',
    };
    firing.set(n, alert);
    return [alert];
  });
}

async function stored(batches: readonly Batch[], cutBefore: number | null = null): Promise<string> {
  const folder = path.join(await temporaryFolder(), 'data');
  await mkdir(folder);
  const log = await record(folder, {
    batches: batches.map((batch) => encodeBatch(batch)),
    snapshotsAt: SNAPSHOTS,
    ...(cutBefore === null ? {} : { segmentBytesMax: 2_000 }),
  });
  if (cutBefore !== null) await log.prune(cutBefore);
  return folder;
}

/** The output of the tools, without the place of the directory, their duration and the hash of the log. */
async function answersOf(folder: string): Promise<Readonly<Record<string, string>>> {
  const beside = (name: string): string => path.join(folder, '..', name);
  await writeFile(beside('short.yml'), FILE.replace('12s', '2s'));
  const from = ['--from', String(SNAPSHOTS[0])];
  const asked = {
    replay: [replayCommand, folder, '--full'],
    range: [replayCommand, folder, ...from, '--alert', 'Alert1', '-o', 'jsonl'],
    explain: [explainCommand, folder, 'Alert2', '--full'],
    whyNot: [explainCommand, folder, 'Alert1', '--why-not', 'chat'],
    report: [reportCommand, folder],
    noise: [noiseCommand, folder],
    shorter: [whatIfCommand, folder, '--config', beside('short.yml')],
    longer: [whatIfCommand, folder, ...from, '--set', 'global.resolve_timeout=1m'],
    record: [testCommand, beside('test.yml'), '--record', folder, ...from],
    export: [exportCommand, folder, ...from, '--with-secrets', '--out', beside('part')],
    exported: [replayCommand, beside('part'), '--full'],
    redact: [exportCommand, folder, ...from, '--redact', '--out', beside('redacted')],
    redacted: [replayCommand, beside('redacted'), '--full'],
  } as const;
  const answers: Record<string, string> = {};
  for (const [name, [command, ...flags]] of Object.entries(asked)) {
    const { code, talk, text } = await ask(command, ...flags);
    expect(code, `${name}: ${talk}`).toBeLessThanOrEqual(command === whatIfCommand ? 1 : 0);
    answers[name] = `${code} ${text}`;
  }
  answers['test'] = await readFile(beside('test.yml'), 'utf8');
  return Object.fromEntries(
    Object.entries(answers).map(([name, text]) => [
      name,
      text.replaceAll(beside(''), '').replaceAll(/"tookMs":\d+,"roots"|\b[0-9a-f]{64}\b/g, ''),
    ]),
  );
}

test('the members wrote refreshes, and no copies', () => {
  const pushedIn = (log: readonly Batch[]): number =>
    log.flatMap(({ commands }) => commands.flatMap((c) => (c.kind === 'alerts' ? c.alerts : [])))
      .length;

  expect(logs.written.flatMap(({ commands }) => commands).map(({ kind }) => kind)).toContain(
    'refresh',
  );
  expect(pushedIn(logs.written)).toBeLessThan(pushedIn(logs.full) / 3);
});

test('every tool answers as if all pushes were in the log', { timeout: 120_000 }, async () => {
  const written = await stored(logs.written);
  const full = await stored(logs.full);
  const answers = await answersOf(written);

  for (const [name, text] of Object.entries(await answersOf(full))) {
    expect.soft(answers[name], name).toBe(text);
  }
  expect(answers['shorter']).toContain('only B');
  expect(answers['redacted']).toContain('firing');
  expect(answers['redacted']).not.toContain('secret-host');
  expect((await ask(replayCommand, written, '--against', full)).code).toBe(0);
});

test('each refresh takes effect in a redacted export', { timeout: 120_000 }, async () => {
  const pushTimesIn = async (folder: string): Promise<readonly number[]> => {
    const opened = await openRecording(folder);
    if (!opened.ok) throw new Error(opened.message);
    const last = await stateAt(opened.recording, { kind: 'index', index: logs.written.length });
    await opened.recording.close();
    if (last === null) throw new Error('the state is not known');
    return [...entries(last.state.alerts)].map(([, row]) => row.updatedAt).sort((a, b) => a - b);
  };
  const folder = await stored(logs.written);
  const out = path.join(folder, '..', 'redacted');
  await ask(exportCommand, folder, '--redact', '--out', out);

  expect(await pushTimesIn(out)).toEqual(await pushTimesIn(folder));
});

test('also where the state is not known', { timeout: 120_000 }, async () => {
  const linesOf = async (log: readonly Batch[]): Promise<readonly string[]> => {
    const { lines } = await ask(replayCommand, await stored(log, 60), '--full', '--from', '60');
    // Segments are cut by their size.
    return lines.map((line) => line.replace(/begins at entry \d+/, ''));
  };
  const lines = await linesOf(logs.written);

  expect(lines).toEqual(await linesOf(logs.full));
  expect(lines.join()).toMatch(/gap.*notify/);
});
