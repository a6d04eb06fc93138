/** Another program fills the disk between two measurements, and a snapshot is the first to notice. */

import { setImmediate } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { optionsToHeal } from '../../../../../src/io/daemon/app/data/healing.ts';
import { Housekeeping } from '../../../../../src/io/daemon/node/storage/housekeeping.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { entry, open } from '../../../../log/world.ts';
import { HandClock } from '../../../../support/hand-clock.ts';
import { SimulatedDatabase } from '../../../../support/simulator/simulated-database.ts';
import { createSimulatedDisk } from '../../../../support/simulator/simulated-disk.ts';
import { openSimulated } from '../../../storage/snapshots/machines.ts';
import { busyScenario, metaOf } from '../../../storage/snapshots/store.ts';

const { config } = metaOf(busyScenario());
const ignore = (): void => undefined;
const logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };

test('the node goes on without snapshots, and starts again only once the disk has room', async () => {
  const clock = new HandClock(0);
  const database = new SimulatedDatabase();
  const failures = [];
  const log = await open(createSimulatedDisk());
  const space = { totalBytes: 1e9, freeBytes: 5e8 };
  const view = () => ({ state: INITIAL_STATE, index: log.lastIndex, term: 1, at: 0 });
  const housekeeping = new Housekeeping(
    { snapshotEntries: 1, snapshotMs: 60_000, retentionBytes: 20e9, retentionMs: 1e9 },
    {
      clock,
      logger,
      log,
      snapshots: await openSimulated(database),
      dataDisk: {
        space: async () => ({ ...space }),
        otherOwnBytes: async () => 0,
        deleteOlderBackups: async () => undefined,
      },
      observer: { snapshotTaken: ignore },
      view,
      keptView: view,
      configAt: () => config,
      onSnapshot: ignore,
      onPrune: ignore,
      onFailure: (error) => failures.push(error),
    },
    { snapshotIndex: 0, at: 0 },
  );
  const pass = (ms: number) => (clock.advance(ms), setImmediate());
  const append = async () => {
    await log.append({ entries: [entry(log.lastIndex + 1, 1)] });
    housekeeping.applied({ index: log.lastIndex, bytes: 0, batch: null });
  };
  housekeeping.reserve.start();
  await pass(0);

  space.freeBytes = 0;
  const batch = vi.spyOn(database, 'batch').mockRejectedValue(new Error('No space left on device'));
  await append();
  await expect.poll(() => housekeeping.reserve.isFull()).toBe(true);
  await append();
  await pass(1_000);
  expect([batch.mock.calls.length, failures]).toEqual([1, []]);

  space.freeBytes = 5e8;
  await pass(1_000);
  await append();
  await expect.poll(() => failures.length).toBe(1);
  expect(optionsToHeal(failures[0], {}, logger)).toEqual({
    healing: { remedy: 'reopen-snapshots', starts: 1 },
  });
});
