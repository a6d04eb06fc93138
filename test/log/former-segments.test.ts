/** A log that a snapshot restarts keeps its former segments, and only their committed entries count. */

import { expect, test } from 'vitest';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import type { Log } from '../../src/log/log.ts';
import { openLog } from '../../src/log/open-log.ts';
import { committedEntriesIn } from '../support/simulator/former-log.ts';
import { createSimulatedDisk, type SimulatedDisk } from '../support/simulator/simulated-disk.ts';
import { cutAt, entries, hardState, on, OWNER, show, SMALL } from './world.ts';

const SNAPSHOT = { index: 100, term: 3, chain: new Uint8Array(32).fill(7) };

async function open(disk: SimulatedDisk): Promise<Log> {
  const opened = await openLog(SMALL, { ...on(disk), keepsFormer: true });
  if (!opened.ok) throw new Error(opened.refusal.message);
  return opened.log;
}

/** A leader of term 2 has replaced entries 9 to 12, and has committed up to 10. Its entries 11 to 14 are open. */
async function written(): Promise<{ disk: SimulatedDisk; log: Log }> {
  const disk = createSimulatedDisk();
  const log = await open(disk);
  for (const from of [1, 5, 9])
    await log.append({ entries: entries(from, from + 3), hardState: hardState(1, from - 1) });
  await log.compressClosed();
  await log.append({ truncateFrom: 9, entries: entries(9, 14, 2), hardState: hardState(2, 10) });
  return { disk, log };
}

async function restart(log: Log): Promise<void> {
  await log.append({ restartAfter: SNAPSHOT, entries: [], hardState: hardState(3, 100) });
  await log.formerSegments();
}

async function kept(disk: SimulatedDisk, known: object = {}): Promise<readonly string[]> {
  const history = { clusterId: OWNER.clusterId, points: [], ...known };
  return (await committedEntriesIn(disk.files(), history, nodeDigest)).map(show);
}

async function pointAt(log: Log, index: number) {
  return { index, chain: await log.chainAt(index) };
}

test('a power cut at any step of the restart loses no committed entry, and keeps no other entry', async () => {
  const { disk: before, log: old } = await written();
  const points = [await pointAt(old, 4), await pointAt(old, 8)];
  const committed = [...entries(1, 8), ...entries(9, 10, 2)].map(show);
  let cuts = 0;
  for (let isDone = false; !isDone;) {
    const disk = createSimulatedDisk(cutAt(++cuts), before.files());
    const done = open(disk).then(restart);
    isDone = await Promise.race([done.then(() => true), disk.whenOff.then(() => false)]);
    for (const loss of [{ kind: 'everything' }, { kind: 'nothing' }] as const) {
      const after = disk.afterPowerCut(loss);
      const log = await open(after);
      if (log.firstIndex === 1) await restart(log);
      expect([log.firstIndex, await kept(after, { points })]).toEqual([101, committed]);
    }
  }
  expect(cuts).toBeGreaterThan(10);
});

test('a snapshot proves later entries committed only if it has their hash chain', async () => {
  const { disk, log } = await written();
  const own = await pointAt(log, 12);
  await restart(log);
  const lastKept = async (point: object) => (await kept(disk, { points: [point] })).at(-1);

  expect(await lastKept(own)).toBe(entries(12, 12, 2).map(show)[0]);
  expect(await lastKept({ ...SNAPSHOT, index: 12 })).toBe(entries(10, 10, 2).map(show)[0]);
});

test('nothing of another cluster is kept, and of an earlier epoch only what the hash chain proves', async () => {
  const { disk, log } = await written();
  const points = [await pointAt(log, 4)];
  await restart(log);

  expect(await kept(disk, { clusterId: 'cluster-2', points })).toEqual([]);
  expect(await kept(disk, { clusterId: `${OWNER.clusterId}~1`, points })).toEqual(
    entries(1, 4).map(show),
  );
});
