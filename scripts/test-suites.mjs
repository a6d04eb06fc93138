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
  senders: ['io/connectors/intakes/tools/', 'io/tools/importer/'],
  replay: ['io/replay/'],
  storage: ['raft/', 'log/', 'io/storage/snapshots/', 'io/daemon/node/', 'io/daemon/app/'],
  rest: [''],
};

export const PART_NAMES = Object.keys(PARTS);

/** The files of `npm test`, of `npm run test:all`, and of `npm run test:all -- --added`. */
export const SUITES = {
  quick: () => SUITES.all().filter(isQuick),
  all: () => testFiles().filter((file) => !file.endsWith('.long.test.ts')),
  added: () => SUITES.all().filter((file) => !isQuick(file)),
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
  const reached = new Set([file]);
  for (const each of reached) {
    const text = readFileSync(path.join(root, each), 'utf8');
    for (const [, source] of text.matchAll(/^(?:import .*|export .*|\}) from '(.+)';$/gm)) {
      const target = path.posix.join(path.posix.dirname(each), source);
      if (source === 'fast-check' || target === 'test/support/thorough.ts') return true;
      if (source.startsWith('.') && target.startsWith('test/')) reached.add(target);
    }
  }
  return false;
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
