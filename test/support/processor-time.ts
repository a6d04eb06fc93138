/**
 * Records the processor time of each test file, for the report of `scripts/test.mjs`. Vitest loads this file before each
 * test file, so its hook runs after the hooks that stop the test file's programs.
 */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect } from 'vitest';

const STAT = '/proc/self/stat';
const TICKS_PER_SECOND = 100;

/** Files can share a process, which then remembers the time that its earlier files have used. */
const worker = globalThis as { reportedSeconds?: { own: number; children: number } };

/** Returns the time of the child processes that have ended. Only Linux reports it. */
function childSeconds(): number {
  if (!existsSync(STAT)) return 0;
  const [user, system] = readFileSync(STAT, 'utf8').split(') ').at(-1)!.split(' ').slice(13, 15);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

function ownSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

const report = process.env['TOCSIN_TEST_TIMES'];

let loaded = 0;

beforeAll(() => void (loaded = ownSeconds()));

// A line has the file, and the seconds for loading it, for its tests, and for its child processes.
afterAll(() => {
  if (report === undefined) return;
  const before = worker.reportedSeconds ?? { own: 0, children: 0 };
  const now = (worker.reportedSeconds = { own: ownSeconds(), children: childSeconds() });
  const seconds = [loaded - before.own, now.own - loaded, now.children - before.children];
  const columns = [expect.getState().testPath, ...seconds.map((each) => each.toFixed(1))];
  appendFileSync(report, `${columns.join('\t')}\n`);
});
