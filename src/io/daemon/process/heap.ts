/**
 * How full the heap of this process is.
 *
 * Promise: the figure is the memory in use after a full garbage collection, so uncollected garbage
 * causes no alarm. Only the old generation counts, because the process ends when that is full. A
 * measurement takes microseconds, and is made after each full collection and every few seconds.
 *
 * V8 itself collects only when half of the free space is used again: the figure would jump from 79 %
 * to 89 %, and stay there while input is refused. So near the limit collections are requested.
 *
 * Under a memory limit of the process the heap's limit is its share of that. V8 does not know the
 * share, so its collections are paced here, also by the memory of the whole process.
 */

import { PerformanceObserver, constants } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { HeapMoment, HeapUse } from '../../ports/status.ts';
import type { Clock } from '../../ports/system.ts';
import { anonymousBytes } from './memory-limit.ts';
import { memoryShares } from './memory-shares.ts';

const LOOK_EVERY_MS = 2_000;
/** How often, and for how long, a measurement looks whether its collection has ended. */
const MEASURE_MS = { every: 20, max: 5_000 };
const MIB = 1024 * 1024;
/** The default heap of machines with up to 512 MiB of memory. */
const SMALL_HEAP_MIB = 259;
const YOUNG_SPACES: ReadonlySet<string> = new Set(['new_space', 'new_large_object_space']);

/** Not part of the limit: the bodies of requests can take so much between two measurements. */
const RESERVE_BYTES = 32 * MIB;
/** Below this part of the limit, V8 collects before the heap is near the limit. */
const WATCHED_FROM = 0.5;
/** From this part on, a collection is requested after some growth, and after some time. */
const NEAR_FROM = 0.77;
const GROWTH_MAX = 0.02;
/** Twice the time between the last two collections: after a busy time the figure includes work in progress. */
const AGE_MS = { min: 1_000, max: 30_000 };
/** V8 begins an incremental collection when buffers have grown by 64 MiB. */
const TRIGGER_BYTES = 72 * MIB;

/**
 * V8 lets a small heap grow by as little as 30 MiB between full collections, and counts against that the buffers that the next
 * scavenge frees. Under load these alone are as much, so one full collection followed the other. A heap of up to `liveBytesMax`
 * may grow by `percent`. V8 still collects halfway to its limit, and when the process is idle.
 */
const GROWING = { liveBytesMax: 192 * MIB, percent: 250 };

/** A share of the memory limit counts if V8's own limit leaves this much room above it. */
const SHARE_OF_V8_MAX = 0.9;
/** Refreshed alerts alone would keep a small heap collecting, above all one that accepts no new rows. */
const SHARE_GROWTH = { bytesMin: 2 * MIB, fullFrom: 0.85, whenFull: 0.08 };
/** With less, V8 would collect without a pause. */
const GROWING_PERCENT_MIN = 10;
/** From this part of the memory limit on, each such growth of the process is followed by a collection. */
const PROCESS = { nearFrom: 0.75, growthMax: 0.03 };

interface HeapLimits {
  readonly oldGenerationBytes?: number;
  /** The memory limit of the process. */
  readonly processBytes?: number | null;
}

/** An entry of the type `gc`, whose detail the types of Node.js leave out. */
interface GcEntry {
  readonly detail?: { readonly kind?: number };
}

export class Heap {
  readonly #clock: Clock;
  readonly #oldGenerationBytes: number;
  #limit = 0;
  /** Null unless it decides the limit of the heap. */
  #processLimit: number | null = null;
  /** Bytes of the process after the last full collection. */
  #processBytes = 0;
  readonly #observer: PerformanceObserver;
  /** Bytes after the last full collection. */
  #live = 0;
  #collectedAtMs = 0;
  #ageMsMax = AGE_MS.min;
  #isRequested = false;
  #cancel: () => void = () => undefined;

  /** Watches until it is stopped. */
  constructor(
    clock: Clock,
    { oldGenerationBytes = oldGenerationLimit(), processBytes = null }: HeapLimits = {},
  ) {
    this.#clock = clock;
    this.#oldGenerationBytes = oldGenerationBytes;
    this.setProcessLimit(processBytes);
    // Otherwise V8 ends a busy process from 80 % on, where a node only begins to refuse input.
    setFlagsFromString('--no-detect-ineffective-gcs-near-heap-limit');
    // One decoder makes lasting rows and short-lived frames. After many rows V8 would put all its objects into the old
    // generation, where dead frames keep their buffers until a full collection.
    setFlagsFromString('--no-allocation-site-pretenuring');
    this.#observer = new PerformanceObserver((list) => {
      const entries = list.getEntries() as readonly GcEntry[];
      const isFull = entries.some(({ detail }) => {
        return detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
      });
      if (!isFull) return;
      this.#live = usedOfOldGeneration();
      if (this.#processLimit !== null) this.#processBytes = anonymousBytes();
      this.#setGrowing();
      const ageMs = clock.monotonicMs() - this.#collectedAtMs;
      this.#ageMsMax = Math.min(AGE_MS.max, Math.max(AGE_MS.min, 2 * ageMs));
      this.#collectedAtMs = clock.monotonicMs();
      this.#isRequested = false;
    });
    this.#observer.observe({ entryTypes: ['gc'] });
    this.#look();
  }

  /** Derives the limit of the heap from the memory limit of the process. V8's own limit cannot change. */
  setProcessLimit(processBytes: number | null): void {
    const oldGenerationBytes = this.#oldGenerationBytes;
    const { heapBytes } = memoryShares(processBytes);
    this.#processLimit = heapBytes <= SHARE_OF_V8_MAX * oldGenerationBytes ? processBytes : null;
    this.#limit =
      this.#processLimit === null
        ? oldGenerationBytes - Math.min(RESERVE_BYTES, oldGenerationBytes / 4)
        : heapBytes;
    this.#setGrowing();
  }

  /** The bytes of which {@link usedPercent} is a part. */
  get limitBytes(): number {
    return this.#limit;
  }

  /** Whether the limit is a share of the process's, so that the heap can exceed it for a while. */
  get isShare(): boolean {
    return this.#processLimit !== null;
  }

  /** Percent of the limit, from 0 to 100. Requests a collection if the figure may be outdated. */
  usedPercent(): number {
    if (!this.#isRequested && this.#isOutdated()) this.#requestCollection();
    return Math.min(100, Math.floor((100 * this.#live) / this.#limit));
  }

  /** Whether the heap may be full, which a collection in progress will show. */
  isMeasuring(): boolean {
    return this.#isRequested && usedOfOldGeneration() / this.#limit >= SHARE_GROWTH.fullFrom;
  }

  /** Far from the limit {@link usedPercent} may be half of the truth. Without a collection, garbage counts. */
  async measure(when: HeapMoment): Promise<HeapUse> {
    const isCollected = when === 'collected' && (await this.#collect());
    const used = isCollected ? this.#live : usedOfOldGeneration();
    return { usedPercent: (100 * used) / this.#limit, limitBytes: this.#limit };
  }

  /** Resolves to whether a full collection has ended in time. */
  async #collect(): Promise<boolean> {
    const before = this.#collectedAtMs;
    this.#requestCollection();
    for (let ms = 0; ms < MEASURE_MS.max; ms += MEASURE_MS.every) {
      await new Promise<void>((resolve) => this.#clock.after(MEASURE_MS.every, resolve));
      if (this.#collectedAtMs !== before) return true;
    }
    return false;
  }

  stop(): void {
    this.#observer.disconnect();
    this.#cancel();
  }

  /** With 0, V8 chooses. */
  #setGrowing(): void {
    let percent = this.#live <= GROWING.liveBytesMax ? GROWING.percent : 0;
    if (this.isShare) {
      // Halfway to the limit, as V8 does with its own.
      const halfway = Math.round(50 * (this.#limit / (this.#live || usedOfOldGeneration()) - 1));
      percent = Math.min(GROWING.percent, Math.max(GROWING_PERCENT_MIN, halfway));
    }
    setFlagsFromString(`--heap-growing-percent=${percent}`);
  }

  #isOutdated(): boolean {
    const live = this.#live / this.#limit;
    if (live < WATCHED_FROM && !this.isShare) return false;
    if (this.#hasProcessGrown()) return true;
    const isOld = this.#clock.monotonicMs() - this.#collectedAtMs >= this.#ageMsMax;
    if (live >= NEAR_FROM && isOld) return true;
    return usedOfOldGeneration() / this.#limit >= Math.max(NEAR_FROM, live) + this.#growthMax(live);
  }

  #growthMax(live: number): number {
    if (!this.isShare) return GROWTH_MAX;
    const { bytesMin, fullFrom, whenFull } = SHARE_GROWTH;
    return live >= fullFrom ? whenFull : Math.max(GROWTH_MAX, bytesMin / this.#limit);
  }

  /** Dead buffers are outside of the heap, and V8 tolerates 64 MiB of them. */
  #hasProcessGrown(): boolean {
    const limit = this.#processLimit;
    if (limit === null) return false;
    const bytes = anonymousBytes();
    this.#processBytes = Math.min(this.#processBytes, bytes);
    return (
      bytes / limit >= Math.max(PROCESS.nearFrom, this.#processBytes / limit + PROCESS.growthMax)
    );
  }

  /** `gc()` would stop the event loop for seconds. The buffer is never written, so it takes no memory. */
  #requestCollection(): void {
    this.#isRequested = true;
    Buffer.allocUnsafeSlow(TRIGGER_BYTES);
  }

  /**
   * Memory that was freed since then counts at once; newly allocated memory does not, because it
   * may be garbage.
   */
  #look(): void {
    this.#isRequested = false;
    this.#live = Math.min(this.#live, usedOfOldGeneration());
    this.#cancel = this.#clock.after(LOOK_EVERY_MS, () => this.#look());
  }
}

function usedOfOldGeneration(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !YOUNG_SPACES.has(name))
    .reduce((sum, { space_used_size: used }) => sum + used, 0);
}

/** The parts of `process` that decide the size of the heap. */
interface Started extends Pick<NodeJS.Process, 'env' | 'execArgv'> {
  readonly versions: { readonly v8: string };
}

/** In bytes. V8 reports only the limit of both generations together. */
export function oldGenerationLimit(
  { env, execArgv, versions }: Started = process,
  heapBytes = getHeapStatistics().heap_size_limit,
): number {
  const options = [env['NODE_OPTIONS'] ?? '', ...execArgv].join(' ');
  // The last option counts. It is exact, whereas the young generation differs between versions of V8.
  const given = Number(/.*--max[-_]old[-_]space[-_]size[= ](\d+)/.exec(options)?.[1]);
  if (given > 0) return given * MIB;
  const semiSpace = /.*--max[-_]semi[-_]space[-_]size[= ](\d+)/.exec(options)?.[1];
  const semiSpaceMib = Number(semiSpace) || defaultSemiSpaceMib(heapBytes / MIB, versions.v8);
  // The young generation is three semi-spaces, whose size V8 rounds up to a power of two.
  const young = 3 * MIB * 2 ** Math.ceil(Math.log2(semiSpaceMib));
  return Math.max(MIB, heapBytes - young);
}

/** A fixed part of the old generation, up to a limit; both are larger since Node.js 24. */
function defaultSemiSpaceMib(heapMib: number, v8: string): number {
  if (heapMib <= SMALL_HEAP_MIB) return 1;
  const [ratio, mibMax] = Number.parseInt(v8, 10) >= 13 ? [32, 64] : [128, 16];
  return Math.min(mibMax, heapMib / (ratio + 3));
}
