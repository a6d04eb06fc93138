/** Gauges for the memory use of the process and its limits. */

import type { MetricSet } from './metric-set.ts';

export interface ProcessMemory {
  readonly limitBytes: number | null;
  readonly heapLimitBytes: number;
  readonly usedBytes: () => number;
}

export function memoryGauges(memory: ProcessMemory | undefined, metrics: MetricSet): void {
  metrics.readGauges({
    tocsin_memory_limit_bytes: [
      'Memory limit of this process, from its cgroup or --memory-limit; 0 without one.',
      () => memory?.limitBytes ?? 0,
    ],
    tocsin_memory_used_bytes: [
      'Resident memory of this process. On Linux, file-backed pages are excluded.',
      () => memory?.usedBytes() ?? 0,
    ],
    tocsin_heap_limit_bytes: [
      'Heap limit of this node. tocsin_member_heap_used_ratio is relative to this limit.',
      () => memory?.heapLimitBytes ?? 0,
    ],
  });
}
