/**
 * How the tests run. Most files get a process of their own, because LevelDB locks its folder, clusters
 * bind ports, and a crash must take no other file with it.
 */
import path from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';
import { thorough } from './test/support/thorough.ts';
import { WORKERS } from './test/support/workers.ts';

const below = (...folders: string[]) => folders.map((folder) => `test/${folder}/**/*.test.ts`);

/** These run whole programs. They take longest, so they start first. */
const PROGRAMS = below('system/blackbox', 'released', 'io/web');
/**
 * These leave no global value changed, and share a process and its modules: to load them again takes
 * longer than most of their tests.
 */
const SHARED = [
  ...below('commands', 'io/config', 'log', 'projections', 'raft', 'io/base/template'),
  ...below(
    'io/daemon/answers',
    'io/daemon/node',
    'io/tools/pipeline-test',
    'io/replay',
    'system/sim',
  ),
];
/** These are below folders of `SHARED`, but each of their files gets a process of its own. */
const NOT_SHARED = below('io/daemon/answers/chat', 'io/daemon/answers/phone', 'projections/steps');
/** These measure V8's heap and hidden classes, which depend on all that the process has run before. */
const OF_V8 = ['series/breach-memory', 'store/hidden-classes'].map(
  (name) => `test/projections/${name}.test.ts`,
);
/** These need the files of `release`, and only `npm run test:packages` runs them. */
const PACKAGES = below('system/packages');
/**
 * These share processes too, but only with each other, because they open sockets. The notifiers are not among them: they
 * remember tokens for the whole process.
 */
const SOCKETS = below(
  'io/daemon/http',
  'io/base/http-client',
  'io/base/lib',
  'system/lives',
  'io/daemon/metrics',
  'io/connectors/monitors',
  'io/daemon/net',
  'system/week',
);
/** So do these, which all load the subcommands. */
const TOOLS = below('io/cli', 'repo/reference');
const LONG = thorough([], ['test/**/*.long.test.ts']);

/**
 * Node.js 20 spends much of a test's processor time on optimizing functions that the test hardly calls again. This flag
 * lets a function run longer before it is optimized. Later versions of Node.js do not have the flag.
 */
const OPTIMIZE_LATER = process.version.startsWith('v20.') ? ['--interrupt-budget=1500000'] : [];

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

const projects =
  process.env['TOCSIN_TEST_PACKAGES'] === '1'
    ? [{ name: 'packages', include: PACKAGES, fileParallelism: false }]
    : [
        { name: 'blackbox', include: PROGRAMS, exclude: LONG },
        { name: 'in-process', include: SOCKETS, exclude: LONG, isolate: false },
        {
          name: 'isolated',
          include: ['test/**/*.test.ts'],
          exclude: [...PROGRAMS, ...SOCKETS, ...TOOLS, ...SHARED, ...PACKAGES, ...LONG],
        },
        { name: 'memory', include: OF_V8 },
        { name: 'not-shared', include: NOT_SHARED, exclude: LONG },
        {
          name: 'shared',
          include: SHARED,
          exclude: [...NOT_SHARED, ...OF_V8, ...LONG],
          isolate: false,
        },
        { name: 'tools', include: TOOLS, exclude: LONG, isolate: false },
      ];

export default defineConfig({
  plugins: isBuilt ? [built] : [],
  test: {
    // Projects start in the order of their names.
    projects: projects.map((test) => ({ extends: true, test })),
    setupFiles: [
      'test/support/seed.ts',
      'test/support/processor-time.ts',
      ...(recordsLogs ? ['test/released/record-logs.ts'] : []),
    ],
    pool: 'forks',
    server: { deps: { external: [/\/dist\/(?!ui\/).*\.js$/] } },
    maxWorkers: WORKERS,
    // test/repo/tidy/purity.test.ts links ES modules inside a bare context; Node hides that behind a flag.
    execArgv: [
      '--experimental-vm-modules',
      '--disable-warning=ExperimentalWarning',
      ...OPTIMIZE_LATER,
    ],
    // Generous: no test measures time, so a timeout only ever means that something hangs.
    // In the long run, one property can compute for minutes.
    testTimeout: thorough(900_000, 120_000),
    // The default of one second is less than a browser may need on a busy machine.
    expect: { poll: { timeout: 60_000 } },
    hookTimeout: 60_000,
    teardownTimeout: 10_000,
  },
});
