/**
 * Records the logs of the scenarios that tests play on a `Desk` into `logs/COMMIT`. Vitest loads this file before each
 * test file if `TOCSIN_RECORD_LOGS` is set. `src` must be exactly as it was released:
 *
 *     TOCSIN_RECORD_LOGS=COMMIT npx vitest run test/projections
 */

import path from 'node:path';
import { afterAll, afterEach, expect, vi } from 'vitest';
import { Desk } from '../support/scenario.ts';
import { LOGS, rootsOf, statesOf, writeLogs, type PinnedLog } from './pinned-logs.ts';

/** These limits keep the files small, and quick to fold. A property test plays hundreds of scenarios. */
const LOGS_OF_A_TEST_MAX = 4;
const ENTRIES_MAX = 400;
const BYTES_MAX = 100_000;

const TESTS = path.resolve(import.meta.dirname, '..');

const commit = vi.spyOn(Desk.prototype, 'commit');
/** By the bytes of their entries, because several tests may play the same scenario. */
const logs = new Map<string, PinnedLog>();

afterEach(({ task }) => {
  const desks = new Set(commit.mock.contexts as Desk[]);
  commit.mockClear();
  if (task.result?.state !== 'pass') return;
  const small = [...desks].filter(
    ({ log }) => log.length <= ENTRIES_MAX && Buffer.concat(log).length <= BYTES_MAX,
  );
  for (const { log: entries } of small.slice(0, LOGS_OF_A_TEST_MAX)) {
    const log = { title: task.fullTestName, entries, roots: rootsOf(statesOf(entries)) };
    logs.set(Buffer.concat(entries).toString('base64'), log);
  }
});

afterAll(() => {
  commit.mockRestore();
  if (logs.size === 0) return;
  const name = path.relative(TESTS, expect.getState().testPath ?? '').replace(/^projections./, '');
  const file = name.replace(/\.test\.ts$/, '.msgpack.br').replaceAll(path.sep, '-');
  writeLogs(path.join(LOGS, process.env['TOCSIN_RECORD_LOGS'] ?? '', file), [...logs.values()]);
});
