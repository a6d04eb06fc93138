/** The measure of the heap of this process, against a limit that is just above what it uses. */

import { getHeapStatistics } from 'node:v8';
import { expect, it, onTestFinished } from 'vitest';
import { Heap } from '../../src/io/daemon/heap.ts';
import { HandClock } from '../support/hand-clock.ts';

const MIB = 1024 * 1024;

it('near the limit, growth and freed memory are noticed without more allocation', async () => {
  const clock = new HandClock(0);
  const heap = new Heap(clock, getHeapStatistics().used_heap_size + 200 * MIB);
  onTestFinished(() => heap.stop());
  const percent = (): number => {
    clock.advance(10_000);
    return heap.usedPercent();
  };
  const held = Array.from({ length: 240 }, () => Array<number>(MIB / 8).fill(0));
  await expect.poll(percent, { timeout: 60_000 }).toBe(100);
  held.length = 0;
  await expect.poll(percent, { timeout: 60_000 }).toBeLessThan(50);
});
