/** The form of the program that users run. */

import { isAscii } from 'node:buffer';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const BUNDLE = path.resolve(import.meta.dirname, '../../../dist/io/bundle');

it('each module is ASCII, so that V8 keeps its text at one byte a character', () => {
  const modules = readdirSync(BUNDLE).filter((name) => name.endsWith('.js'));
  expect(modules).toContain('main.js');
  expect(modules.filter((name) => !isAscii(readFileSync(path.join(BUNDLE, name))))).toEqual([]);
});

it('a stack trace names functions, and no line is too long to be quoted with an uncaught error', () => {
  const breakOutput = 'data:text/javascript,process.stdout.write=()=>{throw new Error("broken")}';
  const args = ['--import', breakOutput, path.join(BUNDLE, 'main.js'), '--version'];
  const { stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stderr).toMatch(/at Command\.parseOptions \(.*\.js:\d+:\d+\)/);
  const lines = readdirSync(BUNDLE)
    .filter((name) => name.endsWith('.js'))
    .flatMap((name) => readFileSync(path.join(BUNDLE, name), 'utf8').split('\n'));
  expect(lines.filter((line) => line.length > 50_000).map((line) => line.slice(0, 80))).toEqual([]);
});
