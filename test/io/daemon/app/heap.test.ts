/** The measure of the heap of this process, against a limit that is just above what it uses. */

import { getHeapStatistics } from 'node:v8';
import { expect, it, onTestFinished } from 'vitest';
import { Heap, oldGenerationLimit } from '../../../../src/io/daemon/app/process/heap.ts';
import { followMemoryLimit } from '../../../../src/io/daemon/app/process/memory-limit.ts';
import { HandClock } from '../../../support/hand-clock.ts';

const MIB = 1024 * 1024;

it('near the limit, growth and freed memory are noticed without more allocation', async () => {
  const clock = new HandClock(0);
  const heap = new Heap(clock, {
    oldGenerationBytes: getHeapStatistics().used_heap_size + 200 * MIB,
  });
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

// Measured with Node.js 26, with 512 MiB to 20 GiB of memory.
it.each([
  [268, 256],
  [324, 300],
  [536, 512],
  [798, 750],
  [1_072, 1_024],
  [1_596, 1_500],
  [4_192, 4_096],
])('a default heap of %d MiB has %d for the old generation', (heap, old) => {
  expect(oldGenerationLimit({ env: {}, execArgv: [] }, heap * MIB)).toBe(old * MIB);
});

it.each([
  ['--max-semi-space-size=2', '--max-semi-space-size=32', 4_096],
  ['--max-semi-space-size=2', '--max-semi-space-size=20', 4_096],
  ['--max-old-space-size=100', '--max_old_space_size=4000', 4_000],
])('%s in NODE_OPTIONS yields to %s on the command line', (NODE_OPTIONS, flag, old) => {
  const started = { env: { NODE_OPTIONS }, execArgv: [flag] };
  expect(oldGenerationLimit(started, 4_192 * MIB)).toBe(old * MIB);
});

it('the limit follows the memory limit of a container that is resized, up to the limit of V8', () => {
  const clock = new HandClock(0);
  const heap = new Heap(clock, { oldGenerationBytes: 1_032 * MIB, processBytes: 200 * MIB });
  onTestFinished(() => heap.stop());
  let processMib = 200;
  const modules = { clock, limitNow: () => processMib * MIB };
  onTestFinished(followMemoryLimit(200 * MIB, modules, (bytes) => heap.setProcessLimit(bytes)));
  const heapMibs = [200, 400, 100, 8_000].map((resized) => {
    processMib = resized;
    clock.advance(10_000);
    return Math.round(heap.limitBytes / MIB);
  });
  expect(heapMibs).toEqual([88, 174, 45, 1_000]);
});
