/** `tocsin --help` lists all commands without loading any of them. */

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { Help } from 'commander';
import { expect, it } from 'vitest';
import { commandList, COMMANDS } from '../../src/io/cli/command-list.ts';
import { command, PROGRAM, scratch } from '../blackbox/program.ts';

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

it('the listed usage of each command is the usage of the loaded command', async () => {
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), finish: () => undefined };

  for (const [name, load] of Object.entries(commandList(io, io.finish))) {
    const listed = `${name} ${COMMANDS[name]?.usage}`.trimEnd();
    expect(listed).toBe(new Help().subcommandTerm(await load()));
  }
}, 60_000);
