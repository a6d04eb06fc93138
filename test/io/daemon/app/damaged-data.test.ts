/** A data directory in which one file is damaged: what a member and a single node make of it. */

import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it } from 'vitest';
import { optionsToHeal } from '../../../../src/io/daemon/app/data/healing.ts';
import { createRestoredCluster } from '../../../../src/io/daemon/app/data/restored-cluster.ts';
import { openStorage, type Storage } from '../../../../src/io/daemon/app/data/storage.ts';
import type { DaemonOptions, Remedy } from '../../../../src/io/daemon/app/options.ts';
import { storageError } from '../../../../src/io/daemon/app/process/failure.ts';
import { SYSTEM_PORTS } from '../../../../src/io/daemon/app/process/system-ports.ts';
import { pagesOf } from '../../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { DAMAGES, filesBelow } from '../../../support/file-damage.ts';
import { sampled } from '../../../support/thorough.ts';
import { scratch } from '../../../system/blackbox/program.ts';
import { KeepingLogger } from '../../connectors/monitors/world.ts';
import { busyScenario, metaOf } from '../../storage/snapshots/store.ts';

const scenario = busyScenario();
const OTHERS = [{ nodeId: 'b', address: '127.0.0.1:1' }];
const logger = new KeepingLogger();

async function using<T>(directory: string, use: (storage: Storage) => Promise<T>, remedy?: Remedy) {
  const opened = await openStorage(directory, { ...SYSTEM_PORTS, logger }, remedy);
  if (!opened.ok) throw storageError(opened);
  try {
    return await use(opened.storage);
  } finally {
    await opened.storage.close();
  }
}

/** Opens the data, and returns the index of the snapshot from which the node starts. */
async function startIndex(storage: Storage): Promise<number> {
  const opened = await storage.openData(storage.clusterId ?? '');
  if (!opened.ok) throw storageError(opened);
  return opened.data.snapshot.index;
}

/** A directory whose log begins after its only snapshot, which is in a table of LevelDB. */
async function dataDirectory(others: typeof OTHERS): Promise<string> {
  const directory = `${await scratch()}/data`;
  await createRestoredCluster(directory, metaOf(scenario), [...pagesOf(scenario.state)]);
  await using(directory, (storage) => storage.file.change({ others }));
  return directory;
}

async function fileNamed(directory: string, pattern: RegExp): Promise<string> {
  return path.join(
    directory,
    (await filesBelow(directory)).find((file) => pattern.test(file)) ?? '?',
  );
}

async function snapshotFiles(directory: string): Promise<unknown> {
  // LOG and LOG.old have only the messages of LevelDB.
  const names = (await filesBelow(`${directory}/snapshots`)).filter(
    (name) => !name.startsWith('LOG'),
  );
  return Promise.all(
    names.map(async (name) => [name, await readFile(`${directory}/snapshots/${name}`, 'hex')]),
  );
}

it('a member opens its data and can store a snapshot, whichever file is damaged', async () => {
  const intact = await dataDirectory(OTHERS);
  const files = await filesBelow(intact);
  const cases = files.flatMap((file) =>
    Object.entries(DAMAGES).map((damage) => [file, ...damage] as const),
  );
  for (const [file, how, damage] of sampled(cases, 7)) {
    const directory = `${await scratch()}/data`;
    await cp(intact, directory, { recursive: true });
    await damage(path.join(directory, file));
    const healed = using(directory, async (storage) => {
      await startIndex(storage);
      await storage.snapshots.save(scenario.state, metaOf(scenario));
      await storage.snapshots.reclaim();
      return (await storage.snapshots.load()).manifest?.index;
    });
    await expect(healed, `${file} is ${how}`).resolves.toBe(metaOf(scenario).index);
  }
}, 240_000);

it.for(sampled(Object.entries(DAMAGES), 4))(
  'a single node keeps its state when the manifest of LevelDB is %s',
  async ([, damage]) => {
    const directory = await dataDirectory([]);
    await damage(await fileNamed(directory, /^snapshots.MANIFEST/));
    const damaged = await snapshotFiles(directory);
    expect(await using(directory, startIndex)).toBe(metaOf(scenario).index);
    const aside = (await readdir(directory)).find((name) => name.startsWith('snapshots.damaged-'));
    await rm(`${directory}/snapshots`, { recursive: true });
    await rename(`${directory}/${aside}`, `${directory}/snapshots`);
    expect(await snapshotFiles(directory)).toEqual(damaged);
  },
);

it('a single node that has lost its only snapshot leaves the store as it is, and starts once the file is back', async () => {
  const directory = await dataDirectory([]);
  const table = await fileNamed(directory, /^snapshots.*ldb$/);
  const intact = await readFile(table);
  await writeFile(table, intact.subarray(0, 100));
  const damaged = await snapshotFiles(directory);
  await expect(using(directory, startIndex)).rejects.toMatchObject({ exit: 5 });
  expect(await snapshotFiles(directory)).toEqual(damaged);
  await writeFile(table, intact);
  expect(await using(directory, startIndex)).toBe(metaOf(scenario).index);
});

it('a rebuild that a crash has interrupted between its two renames is completed', async () => {
  const directory = await dataDirectory([]);
  await rename(`${directory}/snapshots`, `${directory}/snapshots.new`);
  expect(await using(directory, startIndex)).toBe(metaOf(scenario).index);
});

it('a node.json with a changed id yields to its copy, and two invalid files yield to the log', async () => {
  const directory = await dataDirectory(OTHERS);
  const factsOf = () => using(directory, async ({ file }) => file.facts);
  const { clusterId, nodeId } = await factsOf();
  const file = `${directory}/node.json`;
  await writeFile(file, (await readFile(file, 'utf8')).replace(nodeId, `x${nodeId.slice(1)}`));
  expect(await factsOf()).toMatchObject({ nodeId, others: OTHERS });
  for (const each of [file, `${directory}/acknowledged/node.json`]) await writeFile(each, '{"for');
  expect(await factsOf()).toMatchObject({ clusterId, nodeId });
});

const OPTIONS = { join: [], bootstrapExpect: null, standalone: false } as unknown as DaemonOptions;

async function errorWithoutVote(directory: string): Promise<unknown> {
  for (const name of ['log', 'acknowledged']) await rm(`${directory}/${name}`, { recursive: true });
  return using(directory, startIndex).catch((error: unknown) => error);
}

it('a member that has lost its vote becomes a new node that knows the other members', async () => {
  const directory = await dataDirectory(OTHERS);
  const { nodeId } = await using(directory, async ({ file }) => file.facts);
  const error = await errorWithoutVote(directory);
  expect(optionsToHeal(error, { ...OPTIONS, standalone: true }, logger)).toBeNull();
  const remedy = optionsToHeal(error, OPTIONS, logger)?.healing?.remedy;
  const facts = await using(directory, async ({ file }) => file.facts, remedy);
  expect(facts).toMatchObject({ clusterId: null, founds: false, others: OTHERS });
  expect(facts.nodeId).not.toBe(nodeId);
  expect(await fileNamed(directory, /^damaged-\d+.snapshots.*ldb$/)).toMatch(/ldb$/);
});

it('a single node that has lost its vote is refused', async () => {
  const error = await errorWithoutVote(await dataDirectory([]));
  expect(error).toMatchObject({ exit: 5 });
  expect(optionsToHeal(error, OPTIONS, logger)).toBeNull();
});

it('damage that LevelDB meets while the node runs causes a start that rebuilds the store, three times at most', async () => {
  const directory = await dataDirectory(OTHERS);
  // So many series take many blocks, of which LevelDB caches only the few that a start reads.
  const large = busyScenario().readings(
    Object.fromEntries(Array.from({ length: 3_000 }, (_, i) => [`s${i}`, i])),
  );
  await using(directory, ({ snapshots }) => snapshots.save(large.state, metaOf(large)));
  const error = await using(directory, async ({ snapshots }) => {
    for (const name of await filesBelow(directory)) {
      if (name.endsWith('.ldb'))
        await writeFile(`${directory}/${name}`, 'x'.repeat(1_000), { flag: 'r+' });
    }
    await snapshots.save(scenario.state, metaOf(scenario));
    await snapshots.reclaim();
    await snapshots.save(scenario.state, metaOf(scenario));
  }).catch((thrown: unknown) => thrown);
  const { healing } = optionsToHeal(error, OPTIONS, logger) ?? {};
  expect(healing).toEqual({ remedy: 'rebuild-snapshots', starts: 1 });
  expect(
    optionsToHeal(error, { ...OPTIONS, healing: { remedy: 'check-log', starts: 3 } }, logger),
  ).toBeNull();
  await using(
    directory,
    ({ snapshots }) => snapshots.save(scenario.state, metaOf(scenario)),
    healing?.remedy,
  );
});
