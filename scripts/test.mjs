/**
 * `npm test` installs and builds what is missing, and then runs every check and every test. Arguments are passed to
 * vitest: `npm test -- test/raft`.
 *
 * It writes no file that is under version control. Its last line is `N passed, N failed`, with `, N skipped` if
 * anything was skipped; a check counts as one test. The exit code is 0 only if nothing failed.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ensureDebianTools, PATH } from './debian-tools.mjs';
import { ensureBuilt, ensureInstalled, root, run } from './prepare.mjs';

await ensureInstalled();
await ensureBuilt();
for (const sentence of await ensureDebianTools()) console.log(sentence);
const [checks, tests] = await Promise.all([runChecks(), runTests(process.argv.slice(2))]);
const results = [tests, checks];
for (const { lines } of results) for (const line of lines) console.log(line);

const sum = (key) => results.reduce((total, result) => total + result[key], 0);
const skipped = sum('skipped') === 0 ? '' : `, ${sum('skipped')} skipped`;
console.log(`${sum('passed')} passed, ${sum('failed')} failed${skipped}`);
process.exitCode = sum('failed') === 0 ? 0 : 1;

/** Runs each `check:…` script of package.json in turn, beside the tests. */
async function runChecks() {
  const { scripts } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const result = { passed: 0, failed: 0, skipped: 0, lines: [] };
  for (const name of Object.keys(scripts).filter((each) => each.startsWith('check:'))) {
    const { code, output } = await run(['npm', 'run', '--silent', name]);
    result[code === 0 ? 'passed' : 'failed'] += 1;
    result.lines.push(code === 0 ? ` ✓ ${name}` : ` ✗ ${name}\n${output}`);
  }
  return result;
}

/** Runs vitest and counts from its JSON report; a file that did not load counts as one failure. */
async function runTests(args) {
  const folder = mkdtempSync(path.join(tmpdir(), 'tocsin-test-'));
  const file = path.join(folder, 'report.json');
  // Node.js 20 parses these authorities at every start, and tests start hundreds of processes.
  // Only the test that installs packages needs them.
  const { NODE_EXTRA_CA_CERTS: TOCSIN_TEST_REGISTRY_CA, ...inherited } = process.env;
  const env = { ...inherited, PATH, TOCSIN_TEST_BUILT: '1', TOCSIN_TEST_REGISTRY_CA };
  try {
    const { code } = await run(
      [
        process.execPath,
        'node_modules/vitest/vitest.mjs',
        'run',
        '--reporter=default',
        '--reporter=json',
        `--outputFile.json=${file}`,
        ...args,
      ],
      { stdio: 'inherit', env },
    );
    return count(readReport(file), code);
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
    lines: [...slowest(report.testResults), ...skippedTests(report.testResults)],
  };
}

function slowest(files) {
  return files
    .map(({ name, startTime, endTime }) => ({ name, ms: endTime - startTime }))
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, 10)
    .map(({ name, ms }) => ` slow: ${Math.round(ms / 1000)} s ${path.relative(root, name)}`);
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
