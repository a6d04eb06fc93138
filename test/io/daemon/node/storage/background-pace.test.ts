/** Snapshots and compression give way to commits, and still come to an end. */

import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { BackgroundPace } from '../../../../../src/io/daemon/node/storage/background-pace.ts';
import { HandClock } from '../../../../support/hand-clock.ts';

const SLICE_MS = 5;

/** The virtual time that a task of so many slices takes. */
async function tookMs(slices: number, entryEveryMs: number, isUrgent = false): Promise<number> {
  const clock = new HandClock(0);
  const pace = new BackgroundPace(clock);
  const commit = (): void => {
    pace.entryApplied();
    clock.after(entryEveryMs, commit);
  };
  commit();
  clock.advance(10_000);
  const pause = pace.begin({ pauseMs: 45, forMs: 1_000 }, () => isUrgent);
  for (let slice = 0; slice < slices; slice++) {
    clock.advance(SLICE_MS);
    const resumed = pause().then(() => true);
    while (!(await Promise.race([resumed, setImmediate(false)]))) clock.advance(SLICE_MS);
  }
  return clock.now() - 10_000;
}

it('beside a hundred entries a second, a task takes a tenth of the time', async () => {
  expect(await tookMs(10, 10)).toBe(500);
});

it('a task still pauses when an overloaded node commits only three entries a second', async () => {
  expect(await tookMs(10, 333)).toBe(500);
});

it('a long task goes on at full speed after its time of pauses', async () => {
  expect(await tookMs(120, 10)).toBe(1_000 + 100 * SLICE_MS);
});

it('a task makes no pause on a quiet node, or when something waits for it', async () => {
  expect(await tookMs(10, 1_000)).toBe(50);
  expect(await tookMs(10, 10, true)).toBe(50);
});
