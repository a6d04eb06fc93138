/** The form of the program that users run. */

import { isAscii } from 'node:buffer';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';

const BUNDLE = path.resolve(import.meta.dirname, '../../../dist/io/bundle');

it('each module is ASCII, so that V8 keeps its text at one byte a character', () => {
  const modules = readdirSync(BUNDLE).filter((name) => name.endsWith('.js'));
  expect(modules).toContain('main.js');
  expect(modules.filter((name) => !isAscii(readFileSync(path.join(BUNDLE, name))))).toEqual([]);
});
