/** The transfer of a snapshot from a leader on a busy machine, where each turn of the event loop takes long. */

import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type {
  IncomingSnapshot,
  SnapshotStore,
} from '../../../../../src/io/base/ports/snapshots.ts';
import { CatchUp } from '../../../../../src/io/daemon/node/storage/catch-up.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { KeepingLogger } from '../../../connectors/monitors/world.ts';

/** A read of the leader's store ends in its next turn, and each of its turns lasts one tick of the other member. */
async function transfer(chunkCount: number, chunkBytes: number) {
  const hashes = Array.from({ length: chunkCount }, (_, i) => String(i));
  const wanted = new Set(hashes);
  const reading: (() => void)[] = [];
  let reads = 0;
  let turns = 0;
  const incoming = {
    manifest: { index: 7, clusterId: 'c', chunks: hashes.map((hash) => [hash, hash]) },
    missing: () => [...wanted],
    put: async (chunks: readonly [string][]) => chunks.forEach(([hash]) => wanted.delete(hash)),
    finish: async () => INITIAL_STATE,
  } as unknown as IncomingSnapshot;
  const snapshots = {
    manifestBytes: async () => new Uint8Array(1),
    receive: async () => ({ ok: true, incoming }),
    chunk: () => {
      reads++;
      return new Promise((resolve) => reading.push(() => resolve(new Uint8Array(chunkBytes))));
    },
  } as unknown as SnapshotStore;
  const member = (name: string, other: () => CatchUp): CatchUp =>
    new CatchUp({
      clusterId: 'c',
      logger: new KeepingLogger(),
      snapshots,
      send: (_, frame) => queueMicrotask(() => other().onFrame(name, frame)),
      step: () => undefined,
      appliedIndex: () => 0,
      heapPercent: () => 0,
      onUnreadable: () => expect.unreachable(),
      onFailure: (error) => expect.unreachable(error.message),
    });
  const leader = member('leader', () => wiped);
  const wiped: CatchUp = member('wiped', () => leader);
  await leader.offer('wiped', 7);
  for (; wiped.received(7) === null; turns++) {
    await setImmediate();
    for (const end of reading.splice(0)) end();
    wiped.tick(1);
  }
  return { reads, turns };
}

it('3,000 small chunks take about a hundred turns of the leader, and repeated requests cause few further reads', async () => {
  const { reads, turns } = await transfer(3_000, 200);
  expect(turns).toBeLessThan(150);
  expect(reads).toBeLessThan(4_000);
});

it('of large chunks the leader reads few more than it sends', async () => {
  expect((await transfer(100, 300_000)).reads).toBeLessThan(150);
});
