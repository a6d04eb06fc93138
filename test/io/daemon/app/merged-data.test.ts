/** A merge sets the data aside exactly once, wherever the process ends, and keeps only the newest. */

import { mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hasPendingImports, runImports } from '../../../../src/io/daemon/app/data/imports.ts';
import { openStorage, type Storage } from '../../../../src/io/daemon/app/data/storage.ts';
import { carryOver } from '../../../../src/io/daemon/app/merge/carry-over.ts';
import { MERGES_KEPT, type Merge } from '../../../../src/io/daemon/app/merge/merged-data.ts';
import { canMerge } from '../../../../src/io/daemon/app/merge/restart.ts';
import { realClock, realRandom } from '../../../../src/io/daemon/app/process/system-ports.ts';
import { auditEvents } from '../../../../src/projections/fold/state/audit.ts';
import { InstantNode } from '../../../support/instant-node.ts';

const PARTS = ['log', 'snapshots', 'acknowledged', 'node.json'];
const quiet = () => undefined;
const logger = { debug: quiet, info: quiet, warn: quiet, error: quiet };
const { signal } = new AbortController();

async function scratch(): Promise<string> {
  const directory = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

async function opened<T>(directory: string, use: (storage: Storage) => Promise<T> | T): Promise<T> {
  const result = await openStorage(directory, { clock: realClock, random: realRandom, logger });
  if (!result.ok) throw new Error(result.message);
  try {
    return await use(result.storage);
  } finally {
    await result.storage.close();
  }
}

/** Creates a cluster in the directory, and orders its merge. */
function ordered(directory: string, at = 1_000): Promise<Merge & { readonly nodeId: string }> {
  return opened(directory, async (storage) => {
    await storage.file.change({ founds: true });
    await storage.openData('old');
    const merge = await storage.beginMerge({ from: 'old', into: 'cluster-1', reason: '', at });
    return { ...merge, nodeId: storage.file.facts.nodeId };
  });
}

test.each([0, 2, 4])('after a crash with %i parts moved, the node is new once', async (n) => {
  const directory = await scratch();
  const { folder, nodeId } = await ordered(directory);
  await mkdir(path.join(directory, 'readings'));
  await mkdir(path.join(directory, 'older-log'));
  for (const part of PARTS.slice(0, n)) {
    await rename(path.join(directory, part), path.join(folder, part));
  }

  const fresh = await opened(directory, ({ file }) => file.facts);

  expect(fresh).toMatchObject({ clusterId: null, founds: false });
  expect(fresh.nodeId).not.toBe(nodeId);
  expect(await readdir(directory)).not.toContain('readings');
  expect((await readdir(folder)).toSorted()).toEqual(
    [...PARTS, 'older-log', 'merge.json'].toSorted(),
  );
  await opened(directory, (storage) => {
    expect(storage.file.facts.nodeId).toBe(fresh.nodeId);
    expect(hasPendingImports(storage)).toBe(true);
  });
});

test('merges that follow each other are all carried over, and then only the newest are kept', async () => {
  const directory = await scratch();
  const folders: string[] = [];
  for (let i = 1; i <= MERGES_KEPT + 1; i++) folders.push((await ordered(directory, i)).folder);
  const node = new InstantNode(realClock);

  const options = { dataDirectory: directory, classicNames: false };
  const modules = { node, clock: realClock, logger, signal };
  await opened(directory, (storage) => runImports(storage, options, modules));

  expect(auditEvents(node.view().state, { before: Infinity, limit: 9 })).toHaveLength(4);
  await opened(directory, (storage) => {
    expect(storage.merges.map(({ folder }) => folder)).toEqual(folders.slice(1));
    expect(hasPendingImports(storage)).toBe(false);
  });
  expect(await readdir(path.join(directory, 'merged'))).toHaveLength(MERGES_KEPT);
});

test('lost old data is an error in the log, and the merge is audited once', async () => {
  const directory = await scratch();
  const merge = await ordered(directory);
  await opened(directory, () => rm(path.join(merge.folder, 'log'), { recursive: true }));
  const node = new InstantNode(realClock);
  const errors: string[] = [];
  const reporting = { ...logger, error: (message: string) => void errors.push(message) };

  const modules = { node, clock: realClock, logger: reporting, signal };
  await carryOver(merge, modules);
  await carryOver(merge, modules);

  expect(errors[0]).toContain('old data is unreadable');
  const events = auditEvents(node.view().state, { before: Infinity, limit: 9 });
  expect(events).toMatchObject([{ action: 'mergeCluster', subject: 'old' }]);
});

test('a shadow and production never merge', () => {
  const into = (clusterId: string) =>
    ({ kind: 'merge', clusterId, reason: 'outranked', because: '' }) as const;
  expect(canMerge({ clusterId: 'shadow-a' }, into('b'), { shadow: true })).toBe(false);
  expect(canMerge({ clusterId: 'a' }, into('shadow-b'), { shadow: false })).toBe(false);
  expect(canMerge({ clusterId: 'shadow-a' }, into('shadow-b'), { shadow: true })).toBe(true);
});
