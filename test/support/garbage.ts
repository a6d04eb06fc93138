/** For tests of what stays in memory. */

import { setImmediate } from 'node:timers/promises';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Collects all garbage; returns the bytes of the heap that stay in use. */
export async function collectGarbage(): Promise<number> {
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return getHeapStatistics().used_heap_size;
}
