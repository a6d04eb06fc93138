/** A change of the API that would break the web interface does not compile. Each fault is planted in a copy of the source. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';

const root = path.resolve(import.meta.dirname, '../../..');
const TOKENS = 'src/io/service/api/people/accounts.ts';
const TOKENS_VIEW = 'src/io/web/views/on-call/people/tokens.tsx';
let scratch = '';

beforeAll(() => {
  scratch = mkdtempSync(path.join(tmpdir(), 'tocsin-typed-api-'));
  for (const name of ['package.json', 'tsconfig.json', 'src'])
    cpSync(path.join(root, name), path.join(scratch, name), { recursive: true });
  symlinkSync(path.join(root, 'node_modules'), path.join(scratch, 'node_modules'));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** Returns the files in which the compiler finds an error while `file` has `after` in place of `before`. */
function filesWithErrors(file, before, after) {
  const source = readFileSync(path.join(root, file), 'utf8');
  expect(source).toContain(before);
  writeFileSync(path.join(scratch, file), source.replace(before, after));
  const tsc = path.join(root, 'node_modules/typescript-7/bin/tsc');
  const words = [tsc, '--singleThreaded', '-p', 'src/io/web/tsconfig.json'];
  const { stdout } = spawnSync(process.execPath, words, { cwd: scratch, encoding: 'utf8' });
  writeFileSync(path.join(scratch, file), source);
  return [...new Set(stdout.match(/^\S+(?=\(\d+,\d+\): error)/gm))];
}

test('a new optional key breaks nothing', () => {
  const before = 'scopes: scopes.min(1),';

  expect(filesWithErrors(TOKENS, before, `${before} reason: z.string().optional(),`)).toEqual([]);
});

test.for([
  ['a renamed path', "path: '/tokens/{name}'", "path: '/keys/{name}'"],
  [
    'a list that is wrapped in an object',
    'json(z.array(tokenSchema))',
    'json(z.object({ tokens: z.array(tokenSchema) }))',
  ],
  ['a new required key', 'scopes: scopes.min(1),', 'scopes: scopes.min(1), reason: z.string(),'],
])('%s does not compile', ([, before, after]) => {
  expect(filesWithErrors(TOKENS, before, after)).toContain(TOKENS_VIEW);
});

test('a renamed parameter of the query does not compile', () => {
  const file = 'src/io/service/api/calendar-links.ts';

  expect(filesWithErrors(file, "inQuery('schedule'", "inQuery('rota'")).toEqual([
    'src/io/web/views/on-call/subscribe.tsx',
  ]);
});
