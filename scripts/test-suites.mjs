/** Says which test files and checks each command runs. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from './prepare.mjs';

/** The files that `npm test` runs, as paths from the root of the checkout. */
export const QUICK = filesListedIn('test/quick.txt');
/** The checks that `npm test` leaves to `test:all`. Each of them parses all files to follow their imports. */
const ADDED_CHECKS = new Set(['check:arrows', 'check:dead']);
/** The files that may exceed the budget of processor time. */
export const COSTLY = filesListedIn('test/costly.txt');
/** A test that imports this module uses the recorded requests of a monitoring tool. */
const RECORDED_SENDERS = 'test/io/connectors/intakes/tools/recorded-senders.ts';

/**
 * The parts of `npm run test:long`. A file belongs to the first part with an entry that begins the file's path below
 * `test/`. Split a part that takes over 30 minutes on two cores.
 */
export const PARTS = {
  mutants: ['raft/mutants/', 'system/sim/mutants/'],
  simulator: ['system/sim/'],
  laws: ['projections/laws/'],
  conditions: ['projections/conditions/', 'projections/legacy/', 'projections/steps/'],
  fold: ['projections/'],
  releases: ['released/'],
  browser: ['io/web/'],
  operator: ['system/blackbox/operator/'],
  clusters: ['system/blackbox/cluster/', 'io/daemon/answers/chat/', 'io/daemon/answers/phone/'],
  story: ['system/blackbox/story/'],
  compatibility: ['system/blackbox/alertmanager/', 'system/graphite/'],
  // Each of these files keeps a core busy for minutes, and nears its time limit beside the files of `program`.
  security: ['system/blackbox/hostile-bodies.', 'system/blackbox/secrets.'],
  program: ['system/blackbox/'],
  intakes: ['io/connectors/intakes/tools/', 'io/tools/importer/'],
  replay: ['io/replay/'],
  storage: ['raft/', 'log/', 'io/storage/snapshots/', 'io/daemon/node/', 'io/daemon/app/'],
  rest: [''],
};

/** What each file imports. Hundreds of test files import the same helpers, which are read only once. */
const directImports = new Map();

export const PART_NAMES = Object.keys(PARTS);

/** The files of `npm test`, of `npm run test:all`, of `npm run test:all -- --added`, and of `npm run test:senders`. */
export const SUITES = {
  quick: () => SUITES.all().filter(isQuick),
  all: () => testFiles().filter((file) => !file.endsWith('.long.test.ts')),
  added: () => SUITES.all().filter((file) => !isQuick(file)),
  senders: () => testFiles().filter((file) => importsOf(file).has(RECORDED_SENDERS)),
};

/** Whether a suite runs this script of package.json. */
export function hasCheck(suite, script) {
  if (!script.startsWith('check:')) return false;
  return suite === 'all' || suite === (ADDED_CHECKS.has(script) ? 'added' : 'quick');
}

export function filesOfPart(name) {
  const partOf = (file) => PART_NAMES.find((each) => isIn(PARTS[each], file));
  return testFiles().filter((file) => partOf(file) === name && hasLongForm(file));
}

/**
 * Whether a file tests more in the long run than in `test:all`. That is so for a `*.long.test.ts`, and for a file that
 * has two sizes or generates cases, itself or through a module of `test` that it imports.
 */
export function hasLongForm(file) {
  if (file.endsWith('.long.test.ts')) return true;
  const imports = importsOf(file);
  return imports.has('fast-check') || imports.has('test/support/thorough.ts');
}

/** Returns the packages and the modules of `test` that a file imports, itself or through a module of `test`. */
function importsOf(file) {
  const reached = new Set([file]);
  for (const each of reached) {
    if (each.startsWith('test/')) for (const next of directImportsOf(each)) reached.add(next);
  }
  return reached;
}

function directImportsOf(file) {
  if (!directImports.has(file)) {
    const text = readFileSync(path.join(root, file), 'utf8');
    const lines = [...text.matchAll(/^(?:import .*|export .*|\}) from '(.+)';$/gm)];
    const resolved = ([, source]) =>
      source.startsWith('.') ? path.posix.join(path.posix.dirname(file), source) : source;
    directImports.set(file, lines.map(resolved));
  }
  return directImports.get(file);
}

/** All test files, as paths from the root of the checkout. Only `npm run test:packages` runs `test/system/packages`. */
export function testFiles() {
  return readdirSync(path.join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((name) => `test/${name.replaceAll(path.sep, '/')}`)
    .filter((file) => file.endsWith('.test.ts') && !isIn(['system/packages/'], file))
    .toSorted();
}

export function isIn(list, file) {
  return list.some((entry) => file.startsWith(`test/${entry}`));
}

function isQuick(file) {
  return QUICK.includes(file);
}

/** Each line of the list begins with a path below `test`. */
function filesListedIn(list) {
  const paths = readFileSync(path.join(root, list), 'utf8').match(/^[^#\s]+/gm) ?? [];
  return paths.map((each) => `test/${each}`);
}
