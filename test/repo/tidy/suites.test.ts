/** The lists that divide the test files into suites and parts lose no file, and name no file that is gone. */

import { expect, it } from 'vitest';
import {
  COSTLY,
  filesOfPart,
  hasLongForm,
  isIn,
  PART_NAMES,
  PARTS,
  QUICK,
  SUITES,
  testFiles,
} from '../../../scripts/test-suites.mjs';

/** An area is a folder of `test`, or a folder below one of these folders, which only group areas. */
const GROUPS = /^test\/(io\/(base|connectors|daemon|storage|tools)\/|io\/|repo\/|system\/)?/;
const areasOf = (files: readonly string[]) =>
  new Set(files.map((file) => file.replace(GROUPS, '').split('/')[0]));

it('`npm test` and what `test:all` adds have each file of `test:all` once', () => {
  expect([...SUITES.quick(), ...SUITES.added()].toSorted()).toEqual(SUITES.all());
});

it('test/quick.txt lists a file of every area', () => {
  expect(areasOf(SUITES.quick())).toEqual(areasOf(SUITES.all()));
});

it('`npm test` runs exactly the files of test/quick.txt, which exist and are listed once', () => {
  expect(SUITES.quick()).toEqual(QUICK.toSorted());
});

it('test/costly.txt lists only files of `test:all`, each once', () => {
  expect(SUITES.all().filter((file) => COSTLY.includes(file))).toEqual(COSTLY.toSorted());
});

it.for([
  ['test/system/sim/storms.long.test.ts', true, 'its name says so'],
  ['test/system/sim/on-call.test.ts', true, 'it has two sizes'],
  ['test/system/graphite/windows.test.ts', true, 'a module that it imports asks the real Graphite'],
  ['test/released/logs.test.ts', false, 'it always folds the same logs'],
] as const)('whether `test:long` runs %s is %s, because %s', ([file, isLong]) => {
  expect(hasLongForm(file)).toBe(isLong);
});

it('the parts of `test:long` have each of its files once, and no part is empty', () => {
  const parts = PART_NAMES.map(filesOfPart);
  expect(parts.flat().toSorted()).toEqual(testFiles().filter(hasLongForm));
  expect(parts).not.toContainEqual([]);
});

it('every entry of a part names a test file, or a folder of test files', () => {
  const files = testFiles();
  const entries = Object.values(PARTS).flat();
  expect(entries.filter((entry) => !files.some((file) => isIn([entry], file)))).toEqual([]);
});
