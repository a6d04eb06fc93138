/**
 * This build folds the committed logs of a release to the root hashes of that release, after every entry.
 *
 * If a log fails, the fold of a released reducer version has changed. Put the change under a new fold rule, as
 * docs/internals/recipes.md describes. Never record the logs again.
 */

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { entries as rowsOf } from '../../src/projections/store/table.ts';
import { RELEASES } from './from-git.ts';
import { LOGS, readLogs, rootsOf, statesOf } from './pinned-logs.ts';

/** Earlier releases have no committed logs. `fold.test.ts` builds them, and compares their fold with today's. */
const FIRST_PINNED_VERSION = 9;

const PINNED = Object.entries(RELEASES)
  .filter(([, { reducers }]) => reducers >= FIRST_PINNED_VERSION)
  .map(([release]) => release);

describe.each(PINNED)('the logs of %s', (release) => {
  it.each(readdirSync(path.join(LOGS, release)))(
    'in %s have the same root hashes, with a restart halfway',
    (file) => {
      const logs = readLogs(path.join(LOGS, release, file));
      expect(logs).not.toEqual([]);
      for (const { title, entries, roots } of logs) {
        expect({ title, ...rootsOf(statesOf(entries, entries.length >> 1)) }).toEqual({
          title,
          ...roots,
        });
      }
    },
  );
});

it('the logs of bbe85f4c have the same root hashes after a restart that reads a hand-back in a dip', () => {
  const logs = readLogs(path.join(LOGS, 'bbe85f4c/on-call-hand-backs.msgpack.br'));
  const restarts = logs.flatMap((log) => {
    const index = [...statesOf(log.entries)].findIndex(({ alerts }) =>
      [...rowsOf(alerts)].some(([, { dip }]) => dip?.handBack !== undefined),
    );
    return index === -1 ? [] : [{ ...log, restartAfter: index + 1 }];
  });
  expect(restarts.length).toBeGreaterThan(10);
  for (const { title, entries, roots, restartAfter } of restarts) {
    expect({ title, ...rootsOf(statesOf(entries, restartAfter)) }).toEqual({ title, ...roots });
  }
});
