/**
 * The process crashes while it takes a snapshot: the one before it is complete, and no partial one
 * is visible.
 */

import { rename } from 'node:fs/promises';
import path from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { SnapshotStore } from '../../../../src/io/base/ports/snapshots.ts';
import { rootOf } from '../../../../src/io/storage/snapshots/root.ts';
import { openStoreIn, SnapshotWriteFailed } from '../../../../src/io/storage/snapshots/store.ts';
import { pageBytes } from '../../../support/scenario-fold.ts';
import { SimulatedDatabase } from '../../../support/simulator/simulated-database.ts';
import type { SimulatedDiskOptions } from '../../../support/simulator/simulated-disk.ts';
import {
  busyScenario,
  crashImage,
  metaOf,
  keepNewest,
  openStore,
  removeTemporaryFolders,
  temporaryFolder,
} from './store.ts';

afterEach(removeTemporaryFolders);

async function storeIn(database: SimulatedDatabase): Promise<SnapshotStore> {
  const opened = await openStoreIn(database);
  if (!opened.ok) throw new Error(opened.message);
  return opened.store;
}

describe('a crash during a save', () => {
  it('at any write leaves the snapshot before it, and the next save clears up', async () => {
    // Given a store with one snapshot.
    const folder = path.join(temporaryFolder(), 'snapshots');
    const scenario = busyScenario();
    const first = await openStore(folder);
    await first.save(scenario.state, metaOf(scenario));
    await first.close();
    const { state: old } = scenario;

    // When the next save, which writes chunk by chunk, is killed at each of its pauses in turn.
    const images: string[] = [];
    const pace = {
      // No slice is ever over, so that a slow machine makes no more pauses.
      monotonicMs: () => 0,
      pause: async () => {
        images.push(crashImage(folder));
      },
    };
    scenario.readings({ 'servers.c.cpu': 99, 'servers.d.cpu': 99 }).wait('5m');
    const second = await openStore(folder, { pace, batchBytesMax: 1 });
    await second.load();
    await second.save(scenario.state, metaOf(scenario));
    await second.close();
    expect(images.length).toBeGreaterThan(10);

    for (const image of images) {
      // Then the old snapshot is loaded, without a complaint.
      const store = await openStore(image);
      const loaded = await store.load();
      expect(loaded.problems).toEqual([]);
      expect(pageBytes(loaded.state)).toEqual(pageBytes(old));
      // And the save that was cut short can be made again; nothing of the crash stays behind.
      await store.save(scenario.state, metaOf(scenario));
      await keepNewest(store, 1);
      expect(rootOf((await store.load()).state)).toBe(rootOf(scenario.state));
      await store.close();
    }
  });

  it('of a brand-new store says that there are chunks but no snapshot', async () => {
    const folder = path.join(temporaryFolder(), 'snapshots');
    const images: string[] = [];
    // No slice is ever over: the first pause comes after the first write, however slow the machine.
    const pace = {
      monotonicMs: () => 0,
      pause: async () => {
        images.push(crashImage(folder));
      },
    };
    const scenario = busyScenario();
    const store = await openStore(folder, { pace, batchBytesMax: 1 });
    await store.save(scenario.state, metaOf(scenario));
    await store.close();

    const again = await openStore(images[0] ?? '');
    const { manifest, problems } = await again.load();
    expect(manifest).toBeNull();
    expect(problems).toEqual([expect.stringContaining('chunks but no snapshot')]);
    await again.close();
  });
});

describe('a power cut during a save of few changes', () => {
  it('at any operation leaves the snapshot before it or the new one, whole', async () => {
    // Given a database with one snapshot.
    const scenario = busyScenario();
    const database = new SimulatedDatabase();
    await (await storeIn(database)).save(scenario.state, metaOf(scenario));
    const before = rootOf(scenario.state);
    scenario.reading('servers.c.cpu', 99);
    const after = rootOf(scenario.state);

    // When the power fails at each operation of the next save in turn.
    const found: string[] = [];
    for (let number = 1; ; number++) {
      const fault: SimulatedDiskOptions['fault'] = (operation) =>
        operation.number === number ? { kind: 'power-off' } : undefined;
      const broken = database.afterKill({ fault });
      const store = await storeIn(broken);
      await store.load();
      const saved = store.save(scenario.state, metaOf(scenario)).then(() => 'saved' as const);
      const end = await Promise.race([saved, broken.whenOff]);
      for (const kind of ['everything', 'nothing'] as const) {
        const { manifest, problems } = await (await storeIn(broken.afterPowerCut({ kind }))).load();
        expect(problems).toEqual([]);
        if (end === 'saved') expect(manifest?.root).toBe(after);
        else found.push(manifest?.root ?? 'none');
      }
      if (end === 'saved') break;
    }

    // Then there is one write with all that changed, its note and one sync of the folder.
    expect(found).toEqual([before, before, before, after, before, after]);
  });
});

describe('a failed write', () => {
  it('is final: the store refuses further writes, even when the disk works again', async () => {
    // Given a store whose folder goes away under it, as when a disk is unmounted.
    const folder = path.join(temporaryFolder(), 'snapshots');
    const scenario = busyScenario();
    const store = await openStore(folder);
    await store.save(scenario.state, metaOf(scenario));
    await rename(folder, `${folder}-away`);
    scenario.reading('servers.c.cpu', 99);
    const failed = await store
      .save(scenario.state, metaOf(scenario))
      .catch((error: unknown) => error);
    expect(failed).toBeInstanceOf(SnapshotWriteFailed);
    expect(failed).toMatchObject({ code: 'snapshot-write-failed' });
    expect(String(failed)).toContain('until the node starts again: check the disk');

    // When it comes back, nothing more is written.
    await rename(`${folder}-away`, folder);
    await expect(store.save(scenario.state, metaOf(scenario))).rejects.toBe(failed);
    await store.close();
  });
});
