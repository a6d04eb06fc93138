/** With `--url`, a history command counts only the arguments that the user has written. */

import { expect, it } from 'vitest';
import { commandList } from '../../../src/io/cli/command-list.ts';
import { excessForNode } from '../../../src/io/cli/history/optional-directory.ts';
import { Captured } from './recording.ts';

it.for([
  ['log DiskFull', /log takes no arguments, but got 1[^]*--series DiskFull.*explain DiskFull/],
  ['noise --from -1h DiskFull -ojson', /but got 1[^]*explain DiskFull/],
  ['explain a b', /explain takes at most 1 argument, but got 2/],
  ['snapshot list ./data', /but got 1[^]*leave out --url/],
  ['config diff -2h -1h 5', /at most 2 arguments, but got 3/],
  ['config diff -2h -1h', null],
  ['replay DiskFull --since 1h -o json --full', null],
  ['log --seires a', null],
] as const)('%s', async ([line, error]) => {
  const [name = '', ...args] = line.split(' ');
  const io = { stdout: new Captured(), stderr: new Captured(), finish: () => undefined };
  const tool = await commandList(io, io.finish)[name]!();
  expect(excessForNode(tool, [...args, '--url', 'URL'])).toEqual(
    error && expect.stringMatching(error),
  );
});
