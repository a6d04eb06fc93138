/**
 * This build folds the committed logs of a release to the root hashes of that release, after every entry.
 *
 * If a log fails, the fold of a released reducer version has changed. Put the change under a new fold rule, as
 * docs/internals/recipes.md describes. Never record the logs again.
 */

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { COMMAND_KINDS } from '../../src/commands/command.ts';
import { decodeBatch } from '../../src/log/codec.ts';
import type { FoldRuleDefinition } from '../../src/projections/fold/state/fold-rule-definition.ts';
import { FOLD_RULES } from '../../src/projections/fold/state/fold-rules.ts';
import { entries as rowsOf } from '../../src/projections/fold/state/store/table.ts';
import { RELEASES } from './from-git.ts';
import { LOGS, pinnedFiles, readLogs, rootsOf, statesOf } from './pinned-logs.ts';

describe.each(Object.keys(RELEASES))('the logs of %s', (release) => {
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

it('every kind of command that a release has is in a log', () => {
  const newest = Math.max(...Object.values(RELEASES).map(({ reducers }) => reducers));
  const missing = new Set(COMMAND_KINDS);
  for (const { kind, since } of Object.values<FoldRuleDefinition>(FOLD_RULES)) {
    if (kind !== undefined && since > newest) missing.delete(kind);
  }
  for (const file of pinnedFiles()) {
    if (missing.size === 0) break;
    const entries = readLogs(path.join(LOGS, file)).flatMap((log) => log.entries);
    for (const { kind } of entries.flatMap((bytes) => decodeBatch(bytes).commands))
      missing.delete(kind);
  }
  expect([...missing], 'record a log with these kinds, as record-logs.ts describes').toEqual([]);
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
