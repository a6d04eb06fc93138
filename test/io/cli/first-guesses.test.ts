/** What people type first is run if that is safe, and otherwise gets the name of the right command. */

import { writeFile } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { beforeAll, expect, it } from 'vitest';
import { commandList, COMMANDS } from '../../../src/io/cli/command-list.ts';
import { describeCommands, type DescribedCommand } from '../../../src/io/cli/completion.ts';
import {
  suggestionFor,
  withGuessReplaced,
  withSubcommand,
} from '../../../src/io/cli/first-guesses.ts';
import { command, PROGRAM, scratch } from '../../system/blackbox/program.ts';

let all: readonly DescribedCommand[] = [];

beforeAll(async () => {
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };
  all = await describeCommands(commandList(io, io.finish));
}, 120_000);

/** Returns the command line that is run for `line`, or the error with its suggestion. */
function answerTo(line: string): string {
  const args = withGuessReplaced(line.split(' '));
  const called = all.find(({ paths }) => paths[0] === `tocsin ${args[0]}`)?.command;
  const suggestion = suggestionFor(args, called !== undefined);
  return suggestion ?? (called ? withSubcommand(called, args) : args).join(' ');
}

it.each([
  ['cluster status -o json', 'status -o json'],
  ['help alert note', 'alert note --help'],
  ['member list', 'members list'],
  ['members', 'members ls'],
  ['alerts --pending', 'alert ls --pending'],
  ['silence host=db1', 'silence ls host=db1'],
  ['oncall --team web', 'oncall who --team web'],
  ['snapshot /var/lib/tocsin', 'snapshot ls /var/lib/tocsin'],
  ['check', 'check ls'],
  ['check tocsin.yml -o json', 'check config tocsin.yml -o json'],
  ['check-config tocsin.yml', 'check config tocsin.yml'],
])('%s runs %s', (line, meant) => expect(answerTo(line)).toBe(meant));

it.each([
  ['ack Down', 'alert ack'],
  ['snapshot save backup.db', 'backup'],
  ['member add n4', 'start --join'],
  ['silence rm 5c1f', 'silence expire'],
  ['diff', 'config diff or tocsin snapshot diff'],
])('%s suggests %s', (line, meant) => {
  expect(answerTo(line)).toContain(`(Did you mean tocsin ${meant}?)`);
});

it.each(['alert --help', 'alert akc Down', 'silence --url URL add Down', 'series', 'constructor'])(
  '%s is left to the parser',
  (line) => expect(answerTo(line)).toBe(line),
);

it('no guess hides a command, and the name of each subcommand leads to a command', () => {
  const lines = all.slice(1).flatMap(({ paths }) => paths.map((path) => path.slice(7)));
  const verbs = lines.flatMap((line) => line.split(' ')[1] ?? []);

  expect(lines.filter((line) => !answerTo(line).startsWith(line))).toEqual([]);
  for (const verb of verbs.filter((each) => !Object.hasOwn(COMMANDS, each))) {
    const suggested = answerTo(verb).match(/(?<=tocsin )[\w-]+ [\w-]+/g) ?? [`none for ${verb}`];
    expect(lines).toEqual(expect.arrayContaining(suggested));
  }
});

it('the program prints its version, and exits with 2 after a suggestion', async () => {
  expect((await command(...PROGRAM, 'version')).stdout).toMatch(/^\d+\.\d+\.\d+/);
  expect(await command(...PROGRAM, 'ack')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('tocsin alert ack'),
  });
}, 60_000);

it('bash completes with the script that the program prints', async () => {
  const file = `${await scratch()}/tocsin.bash`;
  await writeFile(file, (await command(...PROGRAM, 'completion', 'bash')).stdout);
  const script = `. ${file}; for line; do
    COMP_WORDS=($line); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _tocsin; echo "\${COMPREPLY[@]}"
  done`;

  const lines = ['tocsin compl', 'tocsin silence ad', 'tocsin alert ls --pen'];
  const { stdout } = await command('bash', '-c', script, 'bash', ...lines);

  expect(stdout).toBe('completion\nadd\n--pending\n');
}, 60_000);
