/**
 * Every tool with incomplete logs: it gives a sentence and an exit code, and never a wrong answer.
 */

import { readdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { configCommand } from '../../../src/io/cli/history/config.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { exportCommand } from '../../../src/io/cli/history/export.ts';
import { messageCommand } from '../../../src/io/cli/history/message.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { verifyCommand } from '../../../src/io/cli/history/verify.ts';
import type { CommandIo } from '../../../src/io/cli/shared/command-io.ts';
import { snapshotCommand } from '../../../src/io/cli/snapshot/snapshot.ts';
import { bisectCommand } from '../../../src/io/cli/what-if/bisect.ts';
import { tuneCommand } from '../../../src/io/cli/what-if/tune.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import { temporaryFolder } from '../cli/recording.ts';
import { ask, FILE, incident, recorded } from './incident.ts';

const TOOLS: Readonly<Record<string, (io: CommandIo) => Command>> = {
  bisect: bisectCommand,
  config: configCommand,
  explain: explainCommand,
  export: exportCommand,
  message: messageCommand,
  noise: noiseCommand,
  replay: replayCommand,
  report: reportCommand,
  snapshot: snapshotCommand,
  tune: tuneCommand,
  verify: verifyCommand,
  'what-if': whatIfCommand,
};

interface Stores {
  /** Where the files of the commands are. */
  readonly folder: string;
  /** By name: what the retention has cut, a log without a segment in its middle, and a whole one. */
  readonly directories: Readonly<Record<string, string>>;
}

async function stores(): Promise<Stores> {
  const folder = await temporaryFolder();
  const hole = await recorded(incident());
  const segments = (await readdir(path.join(hole, 'log'))).filter((name) => name.endsWith('.log'));
  await rm(path.join(hole, 'log', segments.sort()[1] ?? ''));
  await writeFile(path.join(folder, 'other.yml'), FILE.replace('for: 10s', 'for: 11s'));
  await writeFile(path.join(folder, 'same.yml'), FILE);
  const whole = await recorded(incident(), [9]);
  const cut = await recorded(incident(), [9], 8);
  return { folder, directories: { WHOLE: whole, CUT: cut, HOLE: hole, OUT: `${folder}/out` } };
}

/** Words in capitals are replaced by directories. */
function run(line: string, { directories, folder }: Stores) {
  const [name = '', ...args] = line
    .replaceAll(/\b[A-Z]{3,}\b/g, (word) => directories[word] ?? word)
    .replaceAll(/\w+\.yml/g, (file) => path.join(folder, file))
    .split(' ');
  const tool = TOOLS[name];
  if (tool === undefined) throw new Error(`there is no ${name}`);
  return ask(tool, ...args);
}

test('part of the range is not known', async () => {
  const codes = {
    'replay CUT': 3,
    'what-if CUT --set checks.HighCpu.for=15s': 3,
    'replay CUT --against WHOLE': 3,
    'explain CUT HighCpu': 3,
    'explain CUT HighCpu --tz Europe/Berlin -o md': 3,
    'explain CUT HighCpu --why-not chat': 3,
    'noise CUT': 3,
    'report CUT': 3,
    'report CUT -o md': 3,
    'export CUT --out OUT': 3,
    'config log CUT': 3,
    'message CUT 3.0': 3,
    'snapshot show CUT 3': 3,
    'tune CUT --check HighCpu --for 15s': 3,
    'bisect CUT same.yml other.yml --expect to=nobody': 3,
    'replay HOLE': 5,
    'explain HOLE HighCpu': 5,
    'noise HOLE': 5,
    'report HOLE': 5,
    'export HOLE --out OUT': 3,
    'config log HOLE': 5,
    'tune HOLE --check HighCpu --for 15s': 5,
    'bisect HOLE same.yml other.yml --expect to=nobody': 5,
    'verify HOLE': 5,
  };
  const all = await stores();
  const given: Record<string, number> = {};
  for (const line of Object.keys(codes)) given[line] = (await run(line, all)).code;
  expect(given).toEqual(codes);
});

test('an unknown name is an error', async () => {
  const sentences = [
    ['replay WHOLE --receiver nobody', 2, 'there is no receiver nobody (hint: there are chat'],
    ['what-if WHOLE --set checks.HighCpu.for=15s --receiver nobody', 2, 'there is no receiver'],
    ['replay WHOLE --cause reload', 0, 'the filters exclude all events'],
    ['what-if WHOLE --config none.yml', 2, 'check the path given with --config'],
    ['what-if WHOLE --without constructor:1', 2, 'names nothing to leave out'],
    ['what-if WHOLE --config other.yml@2026-01-05T01:00:00Z', 2, 'after the end of the log'],
    ['bisect WHOLE same.yml none.yml --expect to=chat', 2, 'there is no such file'],
    ['export WHOLE --out same.yml', 1, 'is a file: give a directory'],
    ['message WHOLE 1', 1, 'entry 1 does not concern a notification'],
  ] as const;
  const all = await stores();
  for (const [line, code, sentence] of sentences) {
    const { code: given, talk } = await run(line, all);
    expect(talk).toContain(sentence);
    expect([line, given]).toEqual([line, code]);
  }
});

test.for(['silense', 'constructor', 'reload:1'])('--cause %s is refused', async (cause) => {
  await expect(ask(replayCommand, 'data', '--cause', cause)).rejects.toThrow('is not a cause');
});
