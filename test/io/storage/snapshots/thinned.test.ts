/**
 * The metadata of the snapshots in a store, and the disk space that it frees when some are dropped.
 */

import path from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { pageBytes } from '../../../support/scenario-fold.ts';
import { closeMachines, KINDS, transfer } from './machines.ts';
import {
  busyScenario,
  inDatabase,
  metaOf,
  openStore,
  removeTemporaryFolders,
  temporaryFolder,
} from './store.ts';

afterEach(async () => {
  await closeMachines();
  removeTemporaryFolders();
});

describe.for(KINDS)('a store %s', ([, kind]) => {
  it('adds up the readings between snapshots, also over a restart', async () => {
    const machine = await kind.machine();
    const scenario = busyScenario();
    await machine.store.save(
      scenario.state,
      { ...metaOf(scenario), index: 10 },
      { since: 0, count: 7 },
    );
    await machine.restart();
    await machine.store.save(
      scenario.state,
      { ...metaOf(scenario), index: 20 },
      { since: 10, count: 5 },
    );
    const { good } = await machine.store.list();
    expect(good.map(({ index, readings }) => [index, readings])).toEqual([
      [10, 7],
      [20, 12],
    ]);
  });

  it('has no count of readings for a snapshot without one, and continues after it', async () => {
    const leader = await kind.machine();
    const follower = await kind.machine();
    const scenario = busyScenario();
    await leader.store.save(
      scenario.state,
      { ...metaOf(scenario), index: 30 },
      { since: 0, count: 9 },
    );
    await follower.store.save(
      scenario.state,
      { ...metaOf(scenario), index: 10 },
      { since: 0, count: 3 },
    );
    await follower.store.save(scenario.state, { ...metaOf(scenario), index: 20 });
    await transfer(leader.store, 30, follower.store);
    await follower.store.save(
      scenario.state,
      { ...metaOf(scenario), index: 40 },
      { since: 30, count: 2 },
    );
    const { good } = await follower.store.list();
    expect(good.map(({ readings }) => readings)).toEqual([3, null, null, 5]);
  });

  it('knows the heads of its snapshots once it has listed them', async () => {
    const { store } = await kind.machine();
    const scenario = busyScenario();
    const save = async (index: number) =>
      (await store.save(scenario.state, { ...metaOf(scenario), index })).manifest;
    const first = await save(10);
    await save(20);
    expect(store.heads()).toBeNull();
    await store.list();
    const last = await save(30);
    await store.drop([20]);
    expect(store.heads()).toMatchObject(
      [first, last].map(({ chain, index, root }) => ({ chain, index, root })),
    );
  });

  it('drops given snapshots between others, and loads the remaining ones', async () => {
    const machine = await kind.machine();
    const scenario = busyScenario();
    for (const index of [10, 20, 30]) {
      scenario.reading(`servers.n${index}.cpu`, 99);
      await machine.store.save(scenario.state, { ...metaOf(scenario), index });
    }
    await machine.store.drop([20, 99]);
    await machine.restart();
    const { good, damaged } = await machine.store.list();
    expect(good.map(({ index }) => index)).toEqual([10, 30]);
    expect(damaged).toEqual([]);
    expect(pageBytes((await machine.store.load()).state)).toEqual(pageBytes(scenario.state));
  });
});

describe('a store in LevelDB', () => {
  it('frees the disk space of dropped snapshots', async () => {
    const store = await openStore(path.join(temporaryFolder(), 'snapshots'));
    const scenario = busyScenario();
    for (let index = 10; index <= 100; index += 10) {
      const names = Array.from({ length: 500 }, (_, i) => `servers.n${index}x${i}.cpu`);
      scenario.readings(Object.fromEntries(names.map((name) => [name, 1])));
      await store.save(scenario.state, { ...metaOf(scenario), index });
    }
    const before = await store.bytes();
    const { good } = await store.list();
    await store.drop(good.slice(0, -1).map(({ index }) => index));
    expect(await store.reclaim()).toBe(true);
    expect(await store.bytes()).toBeLessThan(before);
    expect(await store.reclaim()).toBe(false);
    expect(pageBytes((await store.load()).state)).toEqual(pageBytes(scenario.state));
    await store.close();
  });

  it('of an earlier build, which counted nothing, is listed without counts', async () => {
    const folder = path.join(temporaryFolder(), 'snapshots');
    const before = await openStore(folder);
    const scenario = busyScenario();
    await before.save(scenario.state, { ...metaOf(scenario), index: 10 }, { since: 0, count: 7 });
    await before.close();
    await inDatabase(folder, (db) => db.del('readings/0000000000000010'));
    const store = await openStore(folder);
    expect((await store.list()).good).toEqual([{ index: 10, at: scenario.now, readings: null }]);
    await store.close();
  });
});
