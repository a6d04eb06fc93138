/** How the tests run. */

import { availableParallelism } from 'node:os';
import path from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';
import { CostlyFirst } from './test/support/sequencer.ts';
import { thorough } from './test/support/thorough.ts';
import { WORKERS } from './test/support/workers.ts';

const below = (...folders: string[]) => folders.map((folder) => `test/${folder}/**/*.test.ts`);
const files = (...names: string[]) => names.map((name) => `test/${name}.test.ts`);

/**
 * The files of one group share processes, because to load and compile the program again takes longer than most of their
 * tests. Such a file must leave no global value changed. The groups start in the order of their names.
 */
const GROUPS = {
  // These run whole programs. They take longest, so they start first. Their long forms share no process.
  blackbox: below('system/blackbox', 'released', 'io/web'),
  // These open sockets.
  'in-process': [
    ...below('io/base/{http-client,lib}', 'io/connectors'),
    ...below('io/daemon/{http,metrics,net}', 'system/{graphite,lives,week}'),
  ],
  shared: [
    ...below('commands', 'log', 'projections', 'raft', 'system/sim'),
    ...below('io/{base/template,config,daemon/node,replay,tools/pipeline-test}'),
    ...files('io/daemon/answers/*'),
  ],
  // These load the subcommands.
  tools: below('io/{cli,daemon/app,storage,tools/importer}', 'repo/reference'),
};
/** These files get a process each, like every file outside of the groups. */
const ALONE = files(
  // These measure or tune V8's heap, which depends on all that the process has run before.
  'io/daemon/app/{calm-heap,heap,storage}',
  'io/storage/snapshots/shared-texts',
  'projections/{series/breach-memory,store/hidden-classes}',
  // Notifiers remember tokens, and the pauses that services ask for, for the whole process.
  'io/connectors/notify/{answers,aws-credentials,*-services,email,same-as-alertmanager,webhook}',
);
/** These need the files of `release`, and only `npm run test:packages` runs them. */
const PACKAGES = below('system/packages');
/** The group `shared` seldom waits, so further workers would only compile the program again. It runs last. */
const ONE_WORKER_FOR_EACH_CORE = {
  maxWorkers: availableParallelism(),
  sequence: { groupOrder: 1 },
};
const LONG = thorough([], ['test/**/*.long.test.ts']);

const SRC = path.join(import.meta.dirname, 'src/');
const DIST = path.join(import.meta.dirname, 'dist/');

/**
 * Gives tests the modules of dist, which `npm test` has built: Node itself loads them, several times as fast as
 * vitest transforms and evaluates those of src in each process. Files of the web interface are not there one by one.
 */
const built: Plugin = {
  name: 'built-modules',
  enforce: 'pre',
  resolveId(source, importer) {
    if (importer === undefined || !/^\.{1,2}\/.*\.ts$/.test(source)) return null;
    const file = path.resolve(path.dirname(importer), source);
    if (!file.startsWith(SRC) || file.startsWith(path.join(SRC, 'io/web/'))) return null;
    return path.join(DIST, `${path.relative(SRC, file).slice(0, -'.ts'.length)}.js`);
  },
};
const recordsLogs = process.env['TOCSIN_RECORD_LOGS'] !== undefined;
const isBuilt = process.env['TOCSIN_TEST_BUILT'] === '1';
const testsPackages = process.env['TOCSIN_TEST_PACKAGES'] === '1';

const projects = testsPackages
  ? [{ name: 'packages', include: PACKAGES, fileParallelism: false }]
  : [
      ...Object.entries(GROUPS).map(([name, include]) => ({
        name,
        include,
        exclude: [...ALONE, ...LONG],
        isolate: thorough(name === 'blackbox', false),
        ...(name === 'shared' && thorough({}, ONE_WORKER_FOR_EACH_CORE)),
      })),
      {
        name: 'isolated',
        include: ['test/**/*.test.ts'],
        exclude: [...Object.values(GROUPS).flat(), ...PACKAGES, ...LONG],
      },
      { name: 'isolated-alone', include: ALONE },
    ];

export default defineConfig({
  plugins: isBuilt ? [built] : [],
  test: {
    projects: projects.map((test) => ({ extends: true, test })),
    setupFiles: [
      'test/support/seed.ts',
      'test/support/processor-time.ts',
      ...(recordsLogs ? ['test/released/record-logs.ts'] : []),
    ],
    pool: 'forks',
    sequence: { sequencer: CostlyFirst },
    server: { deps: { external: [/\/dist\/(?!ui\/).*\.js$/] } },
    maxWorkers: WORKERS,
    // test/repo/tidy/purity.test.ts links ES modules inside a bare context; Node hides that behind a flag.
    execArgv: ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'],
    // Short tests start the program hundreds of times. The long run and the tests of packages start it as users do.
    env: testsPackages ? {} : thorough({}, { NODE_COMPILE_CACHE: path.join(DIST, 'code-cache') }),
    // Generous: no test measures time, so a timeout only ever means that something hangs.
    // In the long run, one property can compute for minutes.
    testTimeout: thorough(900_000, 120_000),
    // The default of one second is less than a browser may need on a busy machine.
    expect: { poll: { timeout: 60_000 } },
    hookTimeout: 60_000,
    teardownTimeout: 10_000,
  },
});
