/**
 * The receiver is killed while it receives a snapshot: the previous one is intact, and no
 * incomplete one exists.
 */

import { copyFileSync, rmSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type {
  Manifest,
  SnapshotMeta,
  SnapshotStore,
} from '../../../../src/io/base/ports/snapshots.ts';
import { CHUNK_KEYS, INCOMING_KEY } from '../../../../src/io/storage/snapshots/format.ts';
import { SnapshotWriteFailed } from '../../../../src/io/storage/snapshots/store.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { pageBytes } from '../../../support/scenario-fold.ts';
import { SimulatedDatabase } from '../../../support/simulator/simulated-database.ts';
import type { Loss } from '../../../support/simulator/simulated-disk.ts';
import { snapshotIndexes } from '../../../support/simulator/stored-snapshots.ts';
import { bring, chunkOf, hashesOf, offer, openSimulated, transfer } from './machines.ts';
import {
  busyScenario,
  crashImage,
  inDatabase,
  metaOf,
  keepNewest,
  openStore,
  removeTemporaryFolders,
  temporaryFolder,
} from './store.ts';

afterEach(removeTemporaryFolders);

describe('a crash during a transfer to LevelDB', () => {
  it('at any write leaves the older snapshot, and what has come is not sent again', async () => {
    // Given a member with the older snapshot, to which the newer one comes, a write for each chunk.
    const { before, after } = twoMoments();
    const source = await storeWith(temporaryFolder(), after);
    const folder = path.join(temporaryFolder(), 'snapshots');
    await (await storeWith(folder, before)).close();
    const images: string[] = [];
    const crash = (): void => {
      images.push(crashImage(folder));
    };
    // No slice is ever over, so that pauses come after writes only, however slow the machine is.
    const pace = { monotonicMs: () => 0, pause: () => Promise.resolve(crash()) };
    const store = await openStore(folder, { pace, batchBytesMax: 1 });
    const incoming = await offer(source, after.meta.index, store);
    crash();
    const wanted = incoming.missing();
    await incoming.put(
      await Promise.all(wanted.map(async (hash) => [hash, await chunkOf(source, hash)] as const)),
    );
    const unfinished = images.length;
    await incoming.finish();
    crash();
    await store.close();
    expect(unfinished).toBeGreaterThan(wanted.length);
    // The moment between the last two writes: the snapshot is complete, its witness is the old one.
    const witnessed = crashImage(folder);
    copyFileSync(path.join(images[0] ?? '', 'NEWEST'), path.join(witnessed, 'NEWEST'));
    images.push(witnessed);

    // When the next process begins at each of these moments.
    const missing: number[] = [];
    for (const [i, image] of images.entries()) {
      const next = await openStore(image);
      const found = await next.load();
      const expected = i < unfinished ? before : after;
      expect(found).toMatchObject({ problems: [], isReceived: expected === after });
      expect(pageBytes(found.state)).toEqual(pageBytes(expected.state));

      // Then the rest is enough, and nothing of the crash stays behind.
      const again = await offer(source, after.meta.index, next);
      missing.push(again.missing().length);
      await bring(source, again);
      await again.finish();
      await keepNewest(next, 1);
      const { manifest, problems, state } = await next.load();
      await next.close();
      expect(problems).toEqual([]);
      expect(pageBytes(state)).toEqual(pageBytes(after.state));
      if (manifest !== null) await expectOnly(manifest, image);
      rmSync(image, { recursive: true });
    }
    expect(missing[0]).toBe(wanted.length);
    expect(missing.at(-1)).toBe(0);
    expect(missing).toEqual(missing.toSorted((a, b) => b - a));
    await source.close();
  });
});

describe('a crash during a transfer in the simulator', () => {
  const LOSSES: readonly (Loss | null)[] = [
    null,
    { kind: 'everything' },
    ...[1, 2, 3, 4].map((seed) => ({ kind: 'random', seed }) as const),
  ];

  it.each(LOSSES)('at any write leaves a whole snapshot; a power cut takes %j', async (loss) => {
    const { before, after } = twoMoments();
    const { index } = after.meta;
    const source = await openSimulated(new SimulatedDatabase());
    await source.save(after.state, after.meta);
    const lacking: number[] = [];
    for (let deadly = 1, isOver = false; !isOver; deadly++) {
      // Given a process that is killed at its n-th operation.
      const database = new SimulatedDatabase();
      await (await openSimulated(database)).save(before.state, before.meta);
      const dying = database.afterKill({
        fault: ({ number }) => (number === deadly ? { kind: 'power-off' } : undefined),
      });
      const transferred = transfer(source, index, await openSimulated(dying)).then(() => true);
      isOver = await Promise.race([dying.whenOff.then(() => false), transferred]);

      // Then the next one has one of the two snapshots, and lacks only what had not come.
      const left = loss === null ? dying.afterKill() : dying.afterPowerCut(loss);
      const next = await openSimulated(left);
      const found = await next.load();
      const isThere = found.manifest?.index === index;
      expect(found).toMatchObject({ problems: [], isReceived: isThere });
      const expected = isThere ? after : before;
      expect(pageBytes(found.state)).toEqual(pageBytes(expected.state));
      if (isOver) expect(isThere).toBe(true);
      const { sent, state } = await transfer(source, index, next);
      expect(pageBytes(state)).toEqual(pageBytes(after.state));
      lacking.push(sent);
      await keepNewest(next, 1);
      expect(snapshotIndexes(left)).toEqual([index]);
    }
    expect(lacking[0]).toBeGreaterThan(2);
    expect(lacking.at(-1)).toBe(0);
    if (loss === null) expect(lacking).toEqual(lacking.toSorted((a, b) => b - a));
  });
});

describe('a failed write at the end of a transfer', () => {
  it('is final, and the next process finds a whole snapshot', async () => {
    const { before, after } = twoMoments();
    const source = await storeWith(temporaryFolder(), after);
    const folder = path.join(temporaryFolder(), 'snapshots');
    const store = await storeWith(folder, before);
    const incoming = await offer(source, after.meta.index, store);
    await bring(source, incoming);

    // Given a folder that goes away before the end, as when a disk is unmounted.
    await rename(folder, `${folder}-away`);
    const failed = await incoming.finish().catch((error: unknown) => error);
    expect(failed).toBeInstanceOf(SnapshotWriteFailed);
    await rename(`${folder}-away`, folder);
    await expect(incoming.finish()).rejects.toBe(failed);
    await expect(store.save(before.state, before.meta)).rejects.toBe(failed);
    await store.close();

    const next = await openStore(folder);
    const { manifest, problems, state } = await next.load();
    expect(problems).toEqual([]);
    const found = manifest?.index === after.meta.index ? after : before;
    expect(pageBytes(state)).toEqual(pageBytes(found.state));
    await next.close();
    await source.close();
  });
});

/** A state, and the facts of its snapshot. */
interface Moment {
  readonly state: State;
  readonly meta: SnapshotMeta;
}

function twoMoments(): { readonly before: Moment; readonly after: Moment } {
  const scenario = busyScenario();
  const before = { state: scenario.state, meta: metaOf(scenario) };
  scenario.readings({ 'servers.c.cpu': 99, 'servers.d.cpu': 99 }).wait('5m');
  return { before, after: { state: scenario.state, meta: metaOf(scenario) } };
}

async function storeWith(folder: string, { state, meta }: Moment): Promise<SnapshotStore> {
  const store = await openStore(folder);
  await store.save(state, meta);
  return store;
}

/** The store holds one snapshot, its chunks, and nothing on its way. */
async function expectOnly(manifest: Manifest, folder: string): Promise<void> {
  await inDatabase(folder, async (db) => {
    const keys = await db.keys(CHUNK_KEYS).all();
    const hashes = keys.map((key) => key.slice(CHUNK_KEYS.gt.length));
    expect(hashes).toEqual(hashesOf(manifest).toSorted());
    expect(await db.keys().all()).not.toContain(INCOMING_KEY);
  });
}
