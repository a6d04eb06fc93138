/**
 * Divides the memory limit of the process among the parts of a node. Each part also has a fixed limit, and uses the
 * lower of the two. Without a memory limit, every share in `MemoryShares` is infinite.
 */

import { setFlagsFromString } from 'node:v8';

const MIB = 1024 * 1024;

/** Below this limit, the program itself leaves no memory for the state. */
export const MEMORY_LIMIT_MIN = 80 * MIB;

/**
 * Below this limit, two of V8's compilers are turned off, although they save processor time. The threads and the code of
 * TurboFan take 12 MiB. The code of Sparkplug takes 4 MiB of the heap, and grows, because V8 never frees that code.
 * Under a limit of 100 MiB, Sparkplug's code would take most of the room for alerts.
 */
const ALL_COMPILERS_FROM_BYTES = 160 * MIB;

export interface MemoryShares {
  /** The limit on live data in the heap. The rest of the memory is for garbage, Node.js itself and the shares below. */
  readonly heapBytes: number;
  /**
   * The size limit of each input queue, of one request body, and of a log segment. Decoded, they take several times as
   * much.
   */
  readonly queueBytes: number;
  /** The limit on the total size of the bodies of large notifications. */
  readonly notificationBytes: number;
  /** The most notifications in progress at once. Each holds a connection and a body. */
  readonly sends: number;
  /** The heap limit of the history thread. */
  readonly historyHeapBytes: number;
  /** If the process uses more memory than this, the history thread is terminated. Packing by series stays below it. */
  readonly historyUntilBytes: number;
  /** Whether configurations are read in a thread, which takes 25 MiB. */
  readonly hasConfigThread: boolean;
}

export function memoryShares(limitBytes: number | null = null): MemoryShares {
  const limit = limitBytes ?? Infinity;
  return {
    heapBytes: Math.floor(0.43 * limit + 2 * MIB),
    queueBytes: Math.floor(limit / 64),
    notificationBytes: Math.floor(limit / 32),
    sends: Math.floor(limit / (2 * MIB)),
    historyHeapBytes: Math.floor(limit / 3),
    historyUntilBytes: Math.floor(0.85 * limit),
    hasConfigThread: limit >= 256 * MIB,
  };
}

/** Returns the limit on the memory that entries retain while they wait for the journal. */
export function journalQueueBytes(oldGenerationBytes: number, limitBytes?: number | null): number {
  return Math.min(oldGenerationBytes / 16, Math.floor((limitBytes ?? Infinity) / 8));
}

/**
 * Sets V8's flags for the memory limit. Call it before the daemon is loaded. The sizes of the heap cannot be set once a
 * process runs, but their growth can.
 *
 * The young generation keeps its size until calm-heap.ts takes over. Nearly all objects that are created during the
 * start survive, so V8 would enlarge it to 32 MiB or more, which an idle node does not need.
 */
export function tuneHeapFor(limitBytes: number | null): void {
  setFlagsFromString('--semi-space-growth-factor=1');
  if (limitBytes === null || limitBytes >= ALL_COMPILERS_FROM_BYTES) return;
  setFlagsFromString('--no-turbofan');
  setFlagsFromString('--max-optimized-bytecode-size=0');
  setFlagsFromString('--no-sparkplug');
}
