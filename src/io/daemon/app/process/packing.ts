/** Creates the thread that packs closed segments by series. Under a memory limit, it runs only if memory is free. */

import { PackingThread } from '#storage/disk/packing-thread.ts';
import { anonymousBytes } from './memory-limit.ts';
import { memoryShares } from './memory-shares.ts';

export function packingOf(options: {
  readonly programs: { readonly packing: URL };
  readonly memoryLimitBytes?: number | null | undefined;
}): PackingThread {
  const { historyUntilBytes } = memoryShares(options.memoryLimitBytes);
  return new PackingThread(options.programs.packing, () => historyUntilBytes - anonymousBytes());
}
