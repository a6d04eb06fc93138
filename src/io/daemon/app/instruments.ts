/**
 * Holds the daemon's instruments: its metrics, the measurements of its process, and the counts of input that limits
 * rejected.
 */

import type { StateLimitName } from '#base/ports/node.ts';
import type { Logger } from '#base/ports/system.ts';
import { REVISION, VERSION } from '#base/version.ts';
import { IngestCounters } from '#connectors/monitors/ingest-counters.ts';
import { CLOSING_REASONS, REFUSAL_REASONS, REFUSING_LIMITS } from '../http/limits.ts';
import type { ProcessMemory } from '../metrics/memory-gauges.ts';
import { createMetrics, type Metrics } from '../metrics/metrics.ts';
import type { OmittingLimit } from '../metrics/state-limits.ts';
import { LimitWarnings } from './limit-warnings.ts';
import type { DaemonOptions } from './options.ts';
import { keepCalmHeapSmall } from './process/calm-heap.ts';
import type { Cleanups } from './process/cleanups.ts';
import { Descriptors } from './process/descriptors.ts';
import { Heap } from './process/heap.ts';
import { anonymousBytes, cgroupMemoryLimitOr, followMemoryLimit } from './process/memory-limit.ts';
import { MEMORY_LIMIT_MIN } from './process/memory-shares.ts';
import { realClock } from './process/system-ports.ts';
import { LostInput } from './troubles/lost-input.ts';

export class Instruments {
  readonly descriptors = new Descriptors(realClock);
  readonly heap: Heap;
  readonly ingestCounters: IngestCounters;
  readonly lostInput = new LostInput(realClock);
  readonly metrics: Metrics;
  /** Call this when the node starts, after its state has been loaded. */
  readonly nodeStarts: () => void;
  readonly #limitWarnings: LimitWarnings;

  /** `integrations` lists the integration types that this build can send. */
  constructor(
    integrations: readonly string[],
    { followsCgroup = false, memoryLimitBytes = null }: DaemonOptions,
    logger: Logger,
    cleanups: Cleanups,
  ) {
    this.heap = new Heap(realClock, { processBytes: memoryLimitBytes });
    const memory = {
      limitBytes: memoryLimitBytes,
      heapLimitBytes: this.heap.limitBytes,
      usedBytes: anonymousBytes,
    };
    if (memoryLimitBytes !== null) logMemoryLimit(memory, logger);
    if (followsCgroup) {
      const modules = { clock: realClock, limitNow: cgroupMemoryLimitOr };
      const stop = followMemoryLimit(memoryLimitBytes, modules, (limitBytes) => {
        this.heap.setProcessLimit(limitBytes);
        Object.assign(memory, { limitBytes, heapLimitBytes: this.heap.limitBytes });
        logMemoryLimit(memory, logger);
      });
      cleanups.add('memory limit', stop);
    }
    this.#limitWarnings = new LimitWarnings(realClock, logger);
    this.ingestCounters = new IngestCounters({
      clock: realClock,
      logger,
      lostInput: this.lostInput,
    });
    this.metrics = createMetrics({
      version: VERSION,
      revision: REVISION,
      integrations,
      memory,
      dropReasons: [...Object.keys(this.ingestCounters.dropped), 'refused'],
      limits: REFUSING_LIMITS,
      connectionReasons: { refused: REFUSAL_REASONS, closed: CLOSING_REASONS },
    });
    cleanups.add('dropped readings', () => this.ingestCounters.logRemaining());
    cleanups.add('warnings of limits', () => this.#limitWarnings.stop());
    cleanups.add('descriptors', () => this.descriptors.stop());
    cleanups.add('heap', () => this.heap.stop());
    this.nodeStarts = () => {
      const modules = { clock: realClock, heap: this.heap };
      cleanups.add('calm heap', keepCalmHeapSmall(memoryLimitBytes, modules));
    };
  }

  /** Counts and logs input that a limit has rejected. */
  refused(limit: StateLimitName, count: number): void {
    this.metrics.refused?.(limit, count);
    this.lostInput.noteRefused(limit, count);
    this.#limitWarnings.note(limit, count);
  }

  /** Counts and logs alerts that a limit has kept out of a notification. */
  omitted(limit: OmittingLimit, count: number): void {
    this.metrics.omitted(limit, count);
    this.#limitWarnings.note(limit, count);
  }
}

function logMemoryLimit({ heapLimitBytes, limitBytes }: ProcessMemory, logger: Logger): void {
  logger.info('memory limit', { memoryLimitBytes: limitBytes, heapLimitBytes });
  if ((limitBytes ?? Infinity) >= MEMORY_LIMIT_MIN) return;
  logger.warn('memory limit is too low: the kernel may end this process', {
    hint: 'raise it to at least 100 MiB',
  });
}
