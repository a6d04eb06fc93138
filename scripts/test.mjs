/**
 * Runs a suite of tests, after it has installed and built what is missing. `test-suites.mjs` says which files each
 * suite has.
 *
 *     npm test                            the checks of format, lint and types, and the tests that `test/quick.txt` lists
 *     npm run test:all                    the checks and all tests, except the long tests
 *     npm run test:all -- --added         only the checks and tests that `npm test` leaves out
 *     npm run test:long                   the long form of each test that has one, one part after the other
 *     npm run test:long -- --part=NAME    one part; the flag can be repeated
 *     npm run test:senders                runs the real monitoring tools of the intake recipes, and records their requests
 *
 * Other arguments go to vitest. If they name paths, as in `npm test -- test/raft`, only the tests at these paths run,
 * whether or not `test/quick.txt` lists them.
 *
 * Only `test:senders` writes files that are under version control. The last line is `N passed, N failed`, with
 * `, N skipped` if anything was skipped; a check counts as one test. The exit code is 0 only if nothing failed.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import path from 'node:path';
import { ensureDebianTools, ensureSenderTools, PATH } from './debian-tools.mjs';
import { ensureBuilt, ensureInstalled, root, run } from './prepare.mjs';
import { filesOfPart, hasCheck, PART_NAMES, SUITES } from './test-suites.mjs';
import { timeReport } from './test-times.mjs';

const { suite, parts, hasPaths, vitestArgs } = readArguments(process.argv.slice(2));
const isLong = suite === 'long' || suite === 'senders';
if (isLong) process.env.TOCSIN_TEST_LONG = '1';
if (suite === 'senders') process.env.TOCSIN_TEST_SENDERS = '1';
// The quick tests seldom wait, and each further worker loads and compiles the program again.
if (suite === 'quick') process.env.VITEST_MAX_WORKERS ??= String(availableParallelism() + 1);

await ensureInstalled();
await ensureBuilt();
if (suite === 'senders') {
  const missing = await ensureSenderTools();
  for (const sentence of missing) console.error(sentence);
  // Without all programs, the run would leave incomplete recordings.
  if (missing.length > 0) process.exit(1);
} else if (suite !== 'quick' || process.env.TOCSIN_RECORD === '1') {
  // `npm test` fetches nothing from Debian. It uses the programs that are already here.
  for (const sentence of await ensureDebianTools()) console.log(sentence);
}
const results = await runSuite();
for (const { lines } of results) for (const line of lines) console.log(line);

const total = (key) => results.reduce((sum, result) => sum + result[key], 0);
const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map(total);
if (skipped > 0 && suite === 'quick') {
  console.log(' `npm run test:all` fetches the programs that the skipped tests need, on Debian');
}
console.log(summary({ passed, failed, skipped }));
process.exitCode = failed === 0 ? 0 : 1;

function readArguments(args) {
  const valuesOf = (flag) =>
    args.filter((arg) => arg.startsWith(`${flag}=`)).map((arg) => arg.slice(flag.length + 1));
  const [suite = 'quick'] = args.includes('--added') ? ['added'] : valuesOf('--suite');
  const named = valuesOf('--part');
  const isWrong = (name) => suite !== 'long' || !PART_NAMES.includes(name);
  if (named.some(isWrong) || args.includes('--part')) {
    console.error(
      `error: write npm run test:long -- --part=NAME, where NAME is one of: ${PART_NAMES.join(', ')}`,
    );
    process.exit(2);
  }
  const vitestArgs = args.filter((arg) => !/^--(suite=|part=|added$)/.test(arg));
  // The argument after `-t` is the title of a test.
  const isPath = (arg, i) => !arg.startsWith('-') && vitestArgs[i - 1] !== '-t';
  const parts = named.length > 0 ? named : PART_NAMES;
  return { suite, parts, hasPaths: vitestArgs.some(isPath), vitestArgs };
}

async function runSuite() {
  if (hasPaths) return [await runTests([])];
  if (suite === 'long') return runParts();
  return Promise.all([runTests(SUITES[suite]()), runChecks()]);
}

async function runParts() {
  const results = [];
  for (const part of parts) {
    const startedAt = Date.now();
    const result = await runTests(filesOfPart(part));
    const minutes = ((Date.now() - startedAt) / 60_000).toFixed(1);
    const line = ` part ${part}: ${summary(result)}, in ${minutes} min`;
    results.push({ ...result, lines: [...result.lines, line] });
  }
  return results;
}

function summary({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`}`;
}

/**
 * Runs the suite's `check:…` scripts of package.json beside the tests, two at a time. One at a time, they would outlast the
 * tests of `npm test`, and leave a core idle.
 */
async function runChecks() {
  const { scripts } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const waiting = Object.keys(scripts).filter((each) => hasCheck(suite, each));
  const result = { passed: 0, failed: 0, skipped: 0, lines: [] };
  const runWaiting = async () => {
    while (waiting.length > 0) {
      const name = waiting.shift();
      const { code, output } = await run(['npm', 'run', '--silent', name]);
      result[code === 0 ? 'passed' : 'failed'] += 1;
      result.lines.push(code === 0 ? ` ✓ ${name}` : ` ✗ ${name}\n${output}`);
    }
  };
  await Promise.all([runWaiting(), runWaiting()]);
  return result;
}

/** Runs these test files, and counts from vitest's JSON report. A file that did not load counts as one failure. */
async function runTests(files) {
  const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-test-'));
  const file = path.join(folder, 'report.json');
  const times = path.join(root, `node_modules/.cache/test-times-${suite}.tsv`);
  mkdirSync(path.dirname(times), { recursive: true });
  rmSync(times, { force: true });
  // Node.js parses these authorities at every start, and tests start hundreds of processes.
  // Only the test that installs packages needs them.
  const { NODE_EXTRA_CA_CERTS: TOCSIN_TEST_REGISTRY_CA, ...inherited } = process.env;
  const env = {
    ...inherited,
    PATH,
    TOCSIN_TEST_BUILT: '1',
    TOCSIN_TEST_REGISTRY_CA,
    TOCSIN_TEST_TIMES: times,
  };
  try {
    const { code } = await run(
      [
        process.execPath,
        'node_modules/vitest/vitest.mjs',
        'run',
        '--reporter=default',
        '--reporter=json',
        `--outputFile.json=${file}`,
        ...files,
        ...vitestArgs,
      ],
      { stdio: 'inherit', env },
    );
    const result = count(readReport(file), code);
    return { ...result, lines: [...timeReport(times, !isLong), ...result.lines] };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function count(report, code) {
  const unloaded = report.testResults.filter(
    (result) => result.status === 'failed' && result.assertionResults.length === 0,
  );
  const failed = report.numFailedTests + unloaded.length;
  return {
    passed: report.numPassedTests,
    // An error outside any test, or a crash before the report, fails the run without failing a test.
    failed: code !== 0 && failed === 0 ? 1 : failed,
    skipped: report.numPendingTests + report.numTodoTests,
    lines: skippedTests(report.testResults),
  };
}

function skippedTests(files) {
  return files.flatMap(({ name, assertionResults }) => {
    const { length } = assertionResults.filter(({ status }) => !/passed|failed/.test(status));
    return length === 0 ? [] : [` skipped: ${length} in ${path.relative(root, name)}`];
  });
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return {
      numPassedTests: 0,
      numFailedTests: 0,
      numPendingTests: 0,
      numTodoTests: 0,
      testResults: [],
    };
  }
}
