/** A recorded incident for what-ifs: its configuration has a text, like that of a node. */

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Command } from 'commander';
import { CHANNEL_TYPES } from '../../../src/commands/config/channel-traits.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import type { CommandIo } from '../../../src/io/cli/shared/command-io.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { Scenario } from '../../support/scenario.ts';
import { createSimulatedDisk } from '../../support/simulator/simulated-disk.ts';
import { Captured, record, temporaryFolder } from '../cli/recording.ts';

export const FILE = `
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 5s
  group_interval: 1m
  repeat_interval: 1h
  routes:
    - {matchers: ['team="web"'], receiver: web-pager}
receivers:
  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}
  - {name: web-pager, webhook_configs: [{url: 'http://127.0.0.1:1/web'}]}
inhibit_rules:
  - {source_matchers: ['alertname="DatacenterDown"'], target_matchers: ['alertname="InstanceDown"']}
checks:
  - {name: HighCpu, series: 'servers.*.cpu', above: 90, for: 10s, labels: {team: web}}
`;

export function configOf(source: string): Config {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command.config;
}

/** A scenario whose log has the text of its configuration, as the log of a node does. */
export function scenarioWith(source = FILE, reducers = REDUCERS_MAX): Scenario {
  const scenario = new Scenario({ config: null, reducers, integrationTypes: CHANNEL_TYPES });
  return scenario.append({
    kind: 'config',
    origin: 'tocsin.yml',
    source,
    externalUrl: null,
    config: configOf(source),
  });
}

/**
 * Two machines are busy, one of them for eight seconds only; a datacenter is down, and there is a
 * silence.
 */
export function incident(until = '12:00'): Scenario {
  const scenario = scenarioWith();
  scenario.at('1:00').readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 95 });
  scenario.at('1:12').readings({ 'servers.b.cpu': 20 });
  scenario.at('2:00').silence('s-1', ['alertname="InstanceDown"'], { until: '10:00' });
  scenario.at('2:10').push({ alertname: 'InstanceDown', host: 'x' });
  scenario.at('5:00').readings({ 'servers.a.cpu': 20 });
  return scenario.at(until);
}

/** Writes the log of a scenario. If an entry is given, leaves out what retention would delete before that entry. */
export async function recorded(
  scenario: Scenario,
  snapshotsAt: readonly number[] = [],
  cutBefore: number | null = null,
): Promise<string> {
  const folder = path.join(await temporaryFolder(), 'data');
  mkdirSync(path.join(folder, 'log'), { recursive: true });
  // A real disk would get a write for each entry.
  const logDisk = createSimulatedDisk();
  // Each tool opens every segment, so a long log gets larger segments. A cut needs small segments to be exact.
  const logBytes = scenario.log.reduce((sum, entry) => sum + entry.length, 0);
  const segmentBytesMax = cutBefore === null ? Math.max(1_000, Math.ceil(logBytes / 4)) : 1_000;
  const log = await record(folder, {
    batches: scenario.log,
    snapshotsAt,
    segmentBytesMax,
    logDisk,
  });
  if (cutBefore !== null) await log.prune(cutBefore);
  // The log writes its mark without waiting for it.
  await setImmediate();
  for (const [name, bytes] of logDisk.files()) writeFileSync(path.join(folder, 'log', name), bytes);
  return folder;
}

/** Runs a command that reads a recording, and returns its output, with short times and columns. */
export async function ask(
  commandOf: (io: CommandIo) => Command,
  ...flags: readonly string[]
): Promise<{
  readonly code: number;
  readonly lines: readonly string[];
  readonly text: string;
  readonly talk: string;
}> {
  const stdout = new Captured();
  const stderr = new Captured();
  let code = -1;
  const io = { stdout, stderr, finish: (given: number) => void (code = given) };
  const command = commandOf(io);
  await command.exitOverride().parseAsync(flags, { from: 'user' });
  // The table of a replay has its dates on lines of their own.
  const isTimeline = command.name() === 'replay' && stdout.text.startsWith('INDEX');
  const lines = stdout.lines
    .filter((line) => !isTimeline || line !== '2026-01-05 (UTC)')
    .map((line) => line.replace(/ {2,}/g, ' | ').replaceAll(/2026-01-05T00:|\.000Z/g, ''))
    .map((line) => (isTimeline ? line.replaceAll(/(?<= )00:(?=\d\d:\d\d)/g, '') : line));
  return { code, lines, text: stdout.text, talk: stderr.text };
}
