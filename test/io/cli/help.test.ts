/** `tocsin --help` lists all commands without loading any of them. */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { commandList, COMMANDS, GROUPS } from '../../../src/io/cli/command-list.ts';
import { withSubcommands } from '../../../src/io/cli/shared/subcommands.ts';
import { command, PROGRAM, scratch } from '../../system/blackbox/program.ts';

/** Returns the files that a run of the program loads. V8 lists them in its coverage report. */
async function filesLoadedBy(...args: readonly string[]): Promise<readonly string[]> {
  const folder = await scratch();
  await command('env', `NODE_V8_COVERAGE=${folder}`, ...PROGRAM, ...args);
  const [report = ''] = await readdir(folder);
  const { result } = JSON.parse(await readFile(path.join(folder, report), 'utf8')) as {
    readonly result: readonly { readonly url: string }[];
  };
  return result
    .map(({ url }) => url)
    .filter((url) => url.startsWith('file:'))
    .sort();
}

it('the list of commands loads no more files than --version', { timeout: 60_000 }, async () => {
  const ofVersion = await filesLoadedBy('--version');

  for (const args of [['--help'], ['-h'], ['help'], [], ['strat'], ['help', 'strat']]) {
    expect(await filesLoadedBy(...args), `tocsin ${args.join(' ')}`).toEqual(ofVersion);
  }
  expect((await filesLoadedBy('help', 'init')).length).toBeGreaterThan(ofVersion.length);
});

it('an unknown command gets a suggestion, and help shows the flags of a named command', async () => {
  expect((await command(...PROGRAM, 'strat')).stderr).toContain('Did you mean start?');
  expect((await command(...PROGRAM, 'help', 'start')).stdout).toContain('--data-dir <dir>');
});

it('the help lists every command under the heading of its task, and gives examples', async () => {
  const { stdout } = await command(...PROGRAM, '--help');

  const sections = stdout.split(/\n ?\n/);
  for (const [name, { group }] of Object.entries(COMMANDS)) {
    const section = sections.find((text) => text.startsWith(GROUPS[group]));
    expect(section).toMatch(new RegExp(`\n  (\\S+\\|)?${name}[ |]`));
  }
  const history = sections.find((text) => text.startsWith(GROUPS.history));
  expect(history?.match(/(?<=^ {2})\S+/gm)).toEqual([
    ...'incidents explain replay what-if report review'.split(' '),
    expect.stringMatching(/message\|.*\|bisect/),
  ]);
  expect(sections.at(-1)).toMatch(/^Examples:\n {2}tocsin /);
  expect(stdout.split('\n').filter((line) => line.length > 100)).toEqual([]);
});

const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };
const LOADERS = commandList(io, io.finish);

function helpOf(loaded: Command): string {
  let text = '';
  loaded.configureOutput({ writeOut: (part) => void (text += part) }).outputHelp();
  return text;
}

it('the help of every command fits 100 columns', { timeout: 60_000 }, async () => {
  const loaded = await Promise.all(Object.values(LOADERS).map((load) => load()));

  const lines = loaded.flatMap(withSubcommands).flatMap((each) => helpOf(each).split('\n'));

  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});

it('the help of every subcommand has examples, or says where they are', async () => {
  const loaded = await Promise.all(Object.values(LOADERS).map((load) => load()));

  const without = loaded.flatMap(({ commands }) =>
    commands.filter((each) => !/^Examples?:|^For examples, see/m.test(helpOf(each))),
  );

  expect(without.map((each) => `${each.parent?.name()} ${each.name()}`)).toEqual([]);
});

it('a history tool that cannot ask a running node says so', async () => {
  const { stderr } = await command(...PROGRAM, 'bisect', '--expect', 'to=team');

  expect(stderr).toContain('this command cannot ask a running node');
});

it('every flag of start has a heading, and a script still finds it in the section Options', async () => {
  const start = (await LOADERS['start']?.()) as Command;

  const section = helpOf(start).split('\n\nOptions:\n')[1]?.split('\n\n')[0];

  expect(section).toMatch(/^ {2}--config [^]*\nForm a cluster:\n {2}--peer /);
  for (const { flags, helpGroupHeading } of start.options) {
    expect({ flags, helpGroupHeading }).toEqual({ flags, helpGroupHeading: expect.any(String) });
    expect(section).toContain(`  ${flags} `);
  }
});
