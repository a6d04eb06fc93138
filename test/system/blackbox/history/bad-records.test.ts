/**
 * What people name by mistake, or find after a disaster, given to each command that reads a record back: it says what is
 * wrong and ends with the documented exit code, never with 0 where it has no answer.
 *
 * Everything runs without a folder for temporary files, and no directory is changed by being read.
 */

import { createHash } from 'node:crypto';
import { lstat, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { CommanderError, type Command } from 'commander';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { testCommand } from '../../../../src/io/cli/check/test.ts';
import { configCommand } from '../../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../../src/io/cli/history/export.ts';
import { messageCommand } from '../../../../src/io/cli/history/message.ts';
import { noiseCommand } from '../../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../../src/io/cli/history/report.ts';
import { verifyCommand } from '../../../../src/io/cli/history/verify.ts';
import type { CommandIo } from '../../../../src/io/cli/shared/command-io.ts';
import { withSubcommands } from '../../../../src/io/cli/shared/subcommands.ts';
import { snapshotCommand } from '../../../../src/io/cli/snapshot/snapshot.ts';
import { bisectCommand } from '../../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../../src/io/cli/what-if/what-if-command.ts';
import { nodeDigest } from '../../../../src/io/storage/disk/digest.ts';
import { openSnapshotStore } from '../../../../src/io/storage/snapshots/open.ts';
import { FORMAT_VERSION } from '../../../../src/log/segment-header.ts';
import { Captured, flipByte, Leaving, record } from '../../../io/cli/recording.ts';
import { FILE, incident } from '../../../io/replay/incident.ts';
import { scratch } from '../program.ts';

type Build = (io: CommandIo) => Command;

interface Tool {
  readonly build: Build;
  /** The arguments for a data directory; `out` is a place where nothing is. */
  readonly args: (data: string, out: string) => readonly string[];
  /** Whether it takes a range. */
  readonly hasRange?: true;
}

/** The configuration of the incident and another one, for those that compare. */
let files: { readonly a: string; readonly b: string };

const TOOLS: Readonly<Record<string, Tool>> = {
  replay: { build: replayCommand, args: (data) => [data], hasRange: true },
  'what-if': {
    build: whatIfCommand,
    args: (data) => [data, '--set', 'checks.HighCpu.for=5s'],
    hasRange: true,
  },
  explain: { build: explainCommand, args: (data) => [data, 'HighCpu'], hasRange: true },
  'why-not': {
    build: explainCommand,
    args: (data) => [data, 'HighCpu', '--why-not', 'chat'],
    hasRange: true,
  },
  report: { build: reportCommand, args: (data) => [data, '-o', 'md'], hasRange: true },
  noise: { build: noiseCommand, args: (data) => [data], hasRange: true },
  tune: {
    build: tuneCommand,
    args: (data) => [data, '--check', 'HighCpu', '--for', '5s'],
    hasRange: true,
  },
  bisect: {
    build: bisectCommand,
    args: (data) => [data, files.a, files.b, '--expect', 'to=web-pager alertname=HighCpu'],
    hasRange: true,
  },
  verify: { build: verifyCommand, args: (data) => [data] },
  export: {
    build: exportCommand,
    args: (data, out) => [data, '--with-secrets', '--out', out],
    hasRange: true,
  },
  'test --record': {
    build: testCommand,
    args: (data, out) => ['--record', data, `${out}.yml`],
    hasRange: true,
  },
  message: { build: messageCommand, args: (data) => [data, MESSAGE] },
  'config log': { build: configCommand, args: (data) => ['log', data] },
  'config show': { build: configCommand, args: (data) => ['show', data] },
  'config diff': { build: configCommand, args: (data) => ['diff', data, 'config:1', 'latest'] },
  'snapshot ls': { build: snapshotCommand, args: (data) => ['ls', data] },
  'snapshot show': { build: snapshotCommand, args: (data) => ['show', data, '9'] },
  'snapshot diff': { build: snapshotCommand, args: (data) => ['diff', data, '9', 'latest'] },
  'snapshot verify': { build: snapshotCommand, args: (data) => ['verify', data] },
};

interface Ended {
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** As `main.ts` runs it. Whoever wants a temporary file has no folder for it. */
async function run(
  { build }: Tool,
  args: readonly string[],
  stdout: Captured | Leaving = new Captured(),
): Promise<Ended> {
  const stderr = new Captured();
  let exit = -1;
  const command = build({ stdout, stderr, finish: (code) => (exit = code) });
  for (const each of withSubcommands(command)) {
    each.exitOverride().configureOutput({ writeErr: (text) => void stderr.write(text) });
  }
  vi.stubEnv('TMPDIR', '/nowhere/at/all');
  try {
    await command.parseAsync(args, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    exit = 2;
  } finally {
    vi.unstubAllEnvs();
  }
  return { exit, stdout: stdout instanceof Captured ? stdout.text : '', stderr: stderr.text };
}

const SCENARIO = incident();
const LAST = SCENARIO.log.length;
/** The id of the first alert's message, which comes before the first snapshot. */
const MESSAGE = '6.0';

interface RecordOptions {
  readonly clusterId?: string;
  readonly reducerVersion?: number;
}

/** The record of the incident in segments of a kilobyte, as a node leaves it that still runs: its log is open. */
async function recorded(options: RecordOptions = {}) {
  const folder = path.join(await scratch(), 'data');
  await mkdir(folder);
  const sketch = { batches: SCENARIO.log, snapshotsAt: [10, LAST], segmentBytesMax: 1_000 };
  return { folder, log: await record(folder, { ...sketch, ...options }) };
}

async function flipped(folder: string, name: RegExp): Promise<void> {
  const file = (await readdir(folder)).find((each) => name.test(each)) ?? '';
  const bytes = await readFile(path.join(folder, file));
  const middle = Math.floor(bytes.length / 2);
  bytes.writeUInt8(bytes.readUInt8(middle) ^ 0x10, middle);
  await writeFile(path.join(folder, file), bytes);
}

interface Input {
  readonly make: () => Promise<string>;
  /** What each tool says of it on stderr, or stdout. */
  readonly says: RegExp;
  /** The exit code of all tools but those that are named. */
  readonly exit: number;
  readonly but?: Readonly<Record<string, number>>;
}

const READS_SNAPSHOTS_ONLY = { 'snapshot ls': 0, 'snapshot verify': 0 };
const DIFFERS = { 'what-if': 1 };

const INPUTS: Readonly<Record<string, Input>> = {
  'in use by a node': {
    make: async () => {
      const { folder } = await recorded();
      const opened = await openSnapshotStore({ folder: path.join(folder, 'snapshots') });
      if (!opened.ok) throw new Error(opened.message);
      onTestFinished(() => opened.store.close());
      return folder;
    },
    says: /^/,
    exit: 0,
    but: DIFFERS,
  },
  missing: {
    make: async () => path.join(await scratch(), 'nowhere'),
    says: /^error: .*(?:there is no such directory|there is no directory .*nowhere)/m,
    exit: 1,
  },
  'a file': {
    make: () => Promise.resolve(files.a),
    says: /^error: .*a\.yml.* is a file.*tocsin start --data-dir/m,
    exit: 1,
  },
  empty: { make: scratch, says: /^error: .*there is no (?:log|snapshot store)/m, exit: 1 },
  'cut by the retention': {
    make: async () => {
      const { folder, log } = await recorded();
      await log.prune(10);
      return folder;
    },
    says: /^(?:error|unknown|note): .*known/m,
    exit: 3,
    // What was in force last is known, and what is left of the log is whole.
    but: { ...READS_SNAPSHOTS_ONLY, 'config show': 0, 'config diff': 0, verify: 0 },
  },
  'damaged in its log': {
    make: async () => {
      const { folder } = await recorded();
      await flipByte(path.join(folder, 'log'), 2);
      return folder;
    },
    says: /0000000003-0000000000000003\.log at byte \d+|entr.* missing|part of the range is|tocsin replay/,
    exit: 5,
    // These write nothing that would have a hole.
    but: { ...READS_SNAPSHOTS_ONLY, export: 3, 'test --record': 3 },
  },
  'damaged in its snapshots': {
    make: async () => {
      const { folder } = await recorded();
      await flipped(path.join(folder, 'snapshots'), /^\d+\.(?:log|ldb)$/);
      return folder;
    },
    says: /snapshots|tocsin replay|part of the range/,
    exit: 5,
    // The log alone answers these.
    but: { 'config log': 0, 'config show': 0, 'config diff': 0, export: 0, 'test --record': 0 },
  },
  'written by a newer build': {
    make: async () => {
      const { folder } = await recorded();
      const [name = ''] = (await readdir(path.join(folder, 'log'))).sort();
      const file = path.join(folder, 'log', name);
      const bytes = await readFile(file);
      bytes.writeUInt16LE(FORMAT_VERSION + 1, 8);
      bytes.writeUInt32LE(nodeDigest.crc32(bytes.subarray(0, 252)), 252);
      await writeFile(file, bytes);
      return folder;
    },
    says: /use a newer tocsin/m,
    exit: 5,
    but: READS_SNAPSHOTS_ONLY,
  },
  'of two clusters': {
    make: async () => {
      const one = await recorded();
      const other = await recorded({ clusterId: 'another' });
      return `${one.folder},${other.folder}`;
    },
    says: /^error: these are directories of different clusters \(cluster, another\): name only directories of one cluster$/m,
    exit: 1,
  },
};

/** Names, times and bytes of all that is in directories. */
async function hashOf(data: string): Promise<string> {
  const hash = createHash('sha256');
  for (const folder of data.split(',')) {
    const names = await readdir(folder, { recursive: true }).catch((): string[] => []);
    for (const name of names.toSorted()) {
      const file = path.join(folder, name);
      const found = await lstat(file);
      hash.update(`${name} ${found.mtimeMs} `);
      if (found.isFile()) hash.update(await readFile(file));
    }
  }
  return hash.digest('hex');
}

/** Runs tools one after the other; gives how each ended. */
async function runAll(
  names: readonly string[],
  data: string,
  flags: readonly string[] = [],
): Promise<Readonly<Record<string, Ended>>> {
  const place = await scratch();
  const ended: Record<string, Ended> = {};
  for (const [i, name] of names.entries()) {
    const tool = TOOLS[name];
    if (tool === undefined) throw new Error(`there is no tool ${name}`);
    ended[name] = await run(tool, [...tool.args(data, path.join(place, `out-${i}`)), ...flags]);
    const left = await readdir(place);
    expect(left.filter((file) => file.includes('unfinished'))).toEqual([]);
  }
  return ended;
}

function expectEnds(
  ended: Readonly<Record<string, Ended>>,
  { but = {}, exit, says }: Pick<Input, 'but' | 'exit' | 'says'>,
): void {
  const names = Object.keys(ended);
  expect(Object.fromEntries(names.map((name) => [name, ended[name]?.exit]))).toEqual(
    Object.fromEntries(names.map((name) => [name, but[name] ?? exit])),
  );
  for (const [name, { exit: code, stderr, stdout }] of Object.entries(ended)) {
    if (code !== 0 && exit !== 0) expect(`${name}\n${stderr}${stdout}`).toMatch(says);
  }
}

const PATIENCE = { timeout: 120_000 };

beforeAll(async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-bad-'));
  files = { a: path.join(folder, 'a.yml'), b: path.join(folder, 'b.yml') };
  await writeFile(files.a, FILE);
  await writeFile(files.b, FILE.replace('team="web"', 'team="website"'));
  return () => rm(folder, { recursive: true });
});

describe('a data directory', PATIENCE, () => {
  it.each(Object.entries(INPUTS))('that is %s', async (_, input) => {
    const data = await input.make();
    const before = await hashOf(data);
    expectEnds(await runAll(Object.keys(TOOLS), data), input);
    expect(await hashOf(data)).toBe(before);
  });
});

const RANGES: Readonly<Record<string, Omit<Input, 'make'> & { readonly flags: string }>> = {
  'is from an index to an earlier one': {
    flags: '--from 15 --to 5',
    exit: 2,
    says: /^error: --from is after --to/m,
  },
  'is from an index to an earlier time': {
    flags: '--from 15 --to 2026-01-05T00:01:00Z',
    exit: 2,
    says: /^error: --from 15, which is of .* is after --to/m,
  },
  'is in seconds since 1970': {
    flags: '--from 1767582000',
    exit: 2,
    says: /^error: .* beyond the log.*hint: .*@1767582000/m,
  },
  'is a word': { flags: '--from soon', exit: 2, says: /^error: .*"soon".*hint: /m },
  'begins at a configuration that never was': {
    flags: '--from config:7',
    exit: 2,
    says: /^error: there is no config:7.*tocsin config log/m,
  },
  'is around a silence that never was': {
    flags: '--around silence:zz',
    exit: 2,
    says: /^error: no silence zz.*tocsin silence ls/m,
  },
  'is after the end of the record': {
    flags: '--from 2030-01-01T00:00:00Z',
    exit: 3,
    says: /known|contains no log entries/,
  },
  'is before its beginning': {
    flags: '--to 2020-01-01T00:00:00Z',
    exit: 3,
    // It needs a configuration to change.
    but: { tune: 2 },
    says: /the log begins at|contains no log entries|ends before what is known|^error: /m,
  },
};

describe('a range', PATIENCE, () => {
  const names = Object.keys(TOOLS).filter((name) => TOOLS[name]?.hasRange);

  it.each(Object.entries(RANGES))('that %s', async (_, { flags, ...input }) => {
    const { folder } = await recorded();
    expectEnds(await runAll(names, folder, flags.split(' ')), input);
  });
});

it.each([
  ['replay', ['/nowhere', '--alert', '{']],
  ['replay', ['/nowhere', '--alert', '']],
  ['explain', ['/nowhere', '{']],
  ['bisect', ['/nowhere', 'a', 'b', '--expect', '{']],
])('half a matcher for %s is refused with its place: %j', async (name, args) => {
  const { exit, stderr, stdout } = await run(TOOLS[name] ?? expect.unreachable(), args);
  expect({ exit, stdout }).toEqual({ exit: 2, stdout: '' });
  expect(stderr).toMatch(/at character 1: /);
});

it('a reader that leaves ends each of them without a word about it', PATIENCE, async () => {
  const { folder } = await recorded();
  for (const [name, tool] of Object.entries(TOOLS)) {
    const out = path.join(await scratch(), 'out');
    const { stderr } = await run(tool, tool.args(folder, out), new Leaving());
    expect(`${name}\n${stderr}`).not.toMatch(/^error|EPIPE/m);
  }
});
