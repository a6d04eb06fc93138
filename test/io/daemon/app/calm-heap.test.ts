/** The young generation of this process, under a load of short-lived rows. */

import { once } from 'node:events';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished } from 'vitest';
import { keepCalmHeapSmall } from '../../../../src/io/daemon/app/process/calm-heap.ts';
import { Heap } from '../../../../src/io/daemon/app/process/heap.ts';
import { HandClock } from '../../../support/hand-clock.ts';

function youngMib() {
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  return young.space_size / 2 ** 20;
}

function replaceRows(count) {
  const rows = [];
  for (let i = 0; i < count; i++) rows[i % 5_000] = { points: [i, i, i] };
}

it('grows while the process is busy, shrinks when it is calm, and stays small under a calm load', async () => {
  const clock = new HandClock(0);
  const heap = new Heap(clock);
  let workedMs = 0;
  const stop = keepCalmHeapSmall(null, { clock, heap, workedMs: () => workedMs });
  onTestFinished(() => {
    heap.stop();
    stop();
    setFlagsFromString('--semi-space-growth-factor=2');
  });
  const check = (cores, rows) => {
    replaceRows(rows);
    workedMs = cores * 2_000;
    clock.advance(2_000);
  };
  const storm = () => {
    for (let i = 0; i < 200 && youngMib() <= 16; i++) check(1, 500_000);
  };

  storm();
  expect(youngMib()).toBeGreaterThan(16);

  for (let i = 0; i < 10; i++) check(0.1, 0);
  await expect.poll(youngMib, { timeout: 60_000 }).toBeLessThanOrEqual(16);
  for (let i = 0; i < 100; i++) check(0.1, 20_000);
  expect(youngMib()).toBeLessThanOrEqual(16);

  storm();
  expect(youngMib()).toBeGreaterThan(16);
});

it('a thread that starts after the heap has shrunk gets the usual young generation', async () => {
  const heapLimitOfThread = async () => {
    const code = `require('worker_threads').parentPort.postMessage(require('v8').getHeapStatistics().heap_size_limit)`;
    const [limit] = await once(new Worker(code, { eval: true }), 'message');
    return limit;
  };
  setFlagsFromString('--max-semi-space-size=0');
  const usual = await heapLimitOfThread();
  const heap = new Heap(new HandClock(0));
  onTestFinished(() => heap.stop());
  heap.shrink();
  expect(await heapLimitOfThread()).toBe(usual);
});
