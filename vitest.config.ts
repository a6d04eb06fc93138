/**
 * How the tests run: one process for each file, because LevelDB locks its folder, clusters bind
 * ports, and a crash must take no other story with it. Tests of pure code share a process and the modules
 * in it: to load them again for each file takes longer than most of these tests.
 */
import path from 'node:path';
import { defineConfig, type Plugin } from 'vitest/config';

/** Their tests open no socket and no database, and leave no global value changed. */
const PURE = ['commands', 'config', 'log', 'projections', 'raft', 'template'].map(
  (folder) => `test/${folder}/**/*.test.ts`,
);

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
    if (!file.startsWith(SRC) || file.startsWith(path.join(SRC, 'io/ui/web/'))) return null;
    return path.join(DIST, `${path.relative(SRC, file).slice(0, -'.ts'.length)}.js`);
  },
};
const isBuilt = process.env['TOCSIN_TEST_BUILT'] === '1';

export default defineConfig({
  plugins: isBuilt ? [built] : [],
  test: {
    projects: [
      { extends: true, test: { name: 'pure', include: PURE, isolate: false } },
      { extends: true, test: { name: 'world', include: ['test/**/*.test.ts'], exclude: PURE } },
    ],
    setupFiles: ['test/support/seed.ts'],
    pool: 'forks',
    server: { deps: { external: [/\/dist\/(?!ui\/).*\.js$/] } },
    // A test of a cluster mostly waits, so that each core can take a file.
    maxWorkers: '100%',
    // test/tidy/purity.test.ts links ES modules inside a bare context; Node hides that behind a flag.
    execArgv: ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'],
    // Generous: no test measures time, so a timeout only ever means that something hangs.
    testTimeout: 120_000,
    // The default of one second is less than a browser may need on a busy machine.
    expect: { poll: { timeout: 60_000 } },
    hookTimeout: 60_000,
    teardownTimeout: 10_000,
  },
});
