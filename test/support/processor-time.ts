/**
 * Records the processor time of each test file, for the report of `scripts/test.mjs`. Vitest loads this file before each
 * test file, so its hook runs after the hooks that stop the test file's programs.
 */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { afterAll, expect } from 'vitest';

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

const report = process.env['TOCSIN_TEST_TIMES'];

afterAll(() => {
  if (report === undefined) return;
  const { user, system } = process.cpuUsage();
  const before = worker.reportedSeconds ?? { own: 0, children: 0 };
  const now = (worker.reportedSeconds = { own: (user + system) / 1e6, children: childSeconds() });
  const seconds = [now.own - before.own, now.children - before.children];
  const columns = [...seconds.map((each) => each.toFixed(1)), expect.getState().testPath];
  appendFileSync(report, `${columns.join('\t')}\n`);
});
