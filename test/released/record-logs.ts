/**
 * Records the logs that tests write on a `Scenario`, on an `InstantNode` or in the simulator. Vitest loads this file
 * before each test file if `TOCSIN_RECORD_LOGS` is set:
 *
 *     TOCSIN_RECORD_LOGS=COMMIT npx vitest run FILE…              writes logs/COMMIT/…, a file for each test file
 *     TOCSIN_RECORD_LOGS=COMMIT/NAME npx vitest run FILE -t TITLE  writes logs/COMMIT/NAME.msgpack.br
 *
 * COMMIT is the last release. The root hashes come from its build, and the tests see its reducer version as the newest.
 * So the test of a later fold rule fails, and its log shows what the release does without that rule. A log is left out
 * if the release cannot fold it.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, vi } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import { toLogEntry } from '../../src/io/daemon/node/consensus/entries.ts';
import { COMMANDS } from '../../src/io/replay/recording/fold.ts';
import { decodeBatch, encodeBatch } from '../../src/log/codec.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import { InstantNode } from '../support/instant-node.ts';
import { commandsAt } from '../support/old-versions.ts';
import { Scenario } from '../support/scenario.ts';
import { Checker } from '../support/simulator/checker.ts';
import { buildFromGit, type Release } from './from-git.ts';
import { loadFold, LOGS, rootsOf, statesOf, writeLogs, type PinnedLog } from './pinned-logs.ts';

/** These limits keep the files small, and quick to fold. A property test plays hundreds of scenarios. */
const LOGS_OF_A_TEST_MAX = 4;
const BYTES_MAX = 100_000;
/** A longer log is cut after this many entries. */
const ENTRIES_MAX = 400;

const TESTS = path.resolve(import.meta.dirname, '..');

const [release, name] = vi.hoisted(
  () => (process.env['TOCSIN_RECORD_LOGS'] ?? '').split('/') as [Release, string?],
);

vi.mock('../../src/projections/fold/state/reducers.ts', async (original) => {
  const { reducers } = (await import('./from-git.ts')).RELEASES[release];
  const newest = {
    REDUCERS_MAX: reducers,
    THIS_BUILD: { reducersMin: reducers, reducersMax: reducers },
  };
  return { ...(await original<object>()), ...newest };
});

// No test runs yet, so the build cannot use a test's scratch folder.
const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
const main = await buildFromGit(path.dirname(TESTS), release, () => folder).finally(() =>
  rm(folder, { recursive: true }),
);
if (main === null) throw new Error(`the history of this repository lacks the commit ${release}`);
const released = await loadFold(path.resolve(main, '../../..'));

/** The logs of the running test, by the object that writes each. */
const written = new Map<object, Uint8Array[]>();
/** The logs of the test file, by the bytes of their entries, because several tests may play the same scenario. */
const logs = new Map<string, PinnedLog>();

function logOf(writer: object): Uint8Array[] {
  if (!written.has(writer)) written.set(writer, []);
  return written.get(writer)!;
}

/* oxlint-disable typescript/unbound-method -- Each spy calls the method with its own `this`. */
const { commit } = Scenario.prototype;
const { fold } = InstantNode.prototype;
const { effect } = Checker.prototype;
/* oxlint-enable typescript/unbound-method */

const spies = [
  vi.spyOn(Scenario.prototype, 'commit').mockImplementation(function (this: Scenario, ...commands) {
    written.set(this, this.log);
    // Like a node, leave out the commands and fields that the release cannot decode.
    commit.apply(this, [...commandsAt(REDUCERS_MAX, commands)]);
  }),
  vi.spyOn(InstantNode.prototype, 'fold').mockImplementation(function (this: InstantNode, batch) {
    // This node has its reducer version from the start, but a log must switch to it.
    const { index, state } = this.view();
    const first: Command[] = index > 0 ? [] : [{ kind: 'reducers', ...state.reducers }];
    const folded = fold.call(this, batch);
    if (folded.ok && index === logOf(this).length)
      logOf(this).push(encodeBatch({ at: folded.at, commands: [...first, ...batch] }));
    return folded;
  }),
  vi.spyOn(Checker.prototype, 'effect').mockImplementation(function (this: Checker, host, done) {
    const log = logOf(this);
    for (const { index, type, data } of done.type === 'apply' ? done.entries.map(toLogEntry) : []) {
      if (index === log.length + 1) log.push(type === COMMANDS ? data : emptyEntryAfter(log));
    }
    effect.call(this, host, done);
  }),
];

/** Stands for an entry of Raft itself. Commands refer to entries by index, so the later entries must keep their places. */
function emptyEntryAfter(log: readonly Uint8Array[]): Uint8Array {
  const last = log.at(-1);
  return encodeBatch({ at: last === undefined ? 0 : decodeBatch(last).at, commands: [] });
}

afterEach(({ task }) => {
  const small = [...written.values()]
    .map((log) => log.slice(0, ENTRIES_MAX))
    .filter((log) => log.length > 0 && Buffer.concat(log).length <= BYTES_MAX);
  written.clear();
  for (const entries of small.slice(0, LOGS_OF_A_TEST_MAX)) {
    const title = task.fullTestName;
    try {
      const roots = rootsOf(statesOf(entries, 0, released), released);
      logs.set(Buffer.concat(entries).toString('base64'), { title, entries, roots });
    } catch (error) {
      console.warn(`${release} cannot fold a log of "${title}": ${String(error)}`);
    }
  }
});

afterAll(() => {
  for (const spy of spies) spy.mockRestore();
  if (logs.size === 0) return;
  const testFile = path.relative(TESTS, expect.getState().testPath ?? '');
  const file =
    name ?? testFile.replaceAll(/^projections.|\.test\.ts$/g, '').replaceAll(path.sep, '-');
  writeLogs(path.join(LOGS, release, `${file}.msgpack.br`), [...logs.values()]);
});
