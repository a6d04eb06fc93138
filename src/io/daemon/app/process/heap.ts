/**
 * Measures how full the heap of this process is.
 *
 * The value is the memory in use after a full garbage collection, so uncollected garbage causes no alarm. Only the old
 * generation counts, because the process dies when that is full. A measurement takes microseconds, and is made after
 * each full collection and every few seconds.
 *
 * On its own, V8 collects only when half of the free space has been used. The value would then jump from 79 % to 89 %,
 * and stay there while input is refused. So near the limit, this module requests collections.
 *
 * If the process has a memory limit, the heap's limit is a share of it. V8 does not know that share, so this module
 * paces the collections, taking the memory of the whole process into account.
 */

import { PerformanceObserver, constants } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { HeapMoment, HeapUse } from '#base/ports/status.ts';
import type { Clock } from '#base/ports/system.ts';
import { anonymousBytes } from './memory-limit.ts';
import { memoryShares } from './memory-shares.ts';

const CHECK_EVERY_MS = 2_000;
/** How often, and for how long, `measure` checks whether its collection has finished. */
const MEASURE_MS = { every: 20, max: 5_000 };
const MIB = 1024 * 1024;
/** By default, V8 gives a semi-space this share of the old generation, up to this size. */
const SEMI_SPACE = { share: 1 / 64, mibMax: 32 };
const YOUNG_SPACES: ReadonlySet<string> = new Set(['new_space', 'new_large_object_space']);

/** Subtracted from the limit, because request bodies can take this much memory between two measurements. */
const RESERVE_BYTES = 32 * MIB;
/**
 * Below this fraction of the limit, no collection is requested, because V8 collects before the heap gets near the
 * limit.
 */
const WATCHED_FROM = 0.5;
/**
 * Above this fraction of the limit, a collection is requested after the heap has grown by `GROWTH_MAX`, or after some
 * time.
 */
const NEAR_FROM = 0.77;
const GROWTH_MAX = 0.02;
/**
 * The bounds on how old a measurement may get near the limit. The age is twice the time between the last two
 * collections, because a measurement from a busy period includes work in progress.
 */
const AGE_MS = { min: 1_000, max: 30_000 };
/**
 * Allocating a buffer of this size triggers a collection: V8 starts an incremental collection when buffers have grown
 * by 64 MiB.
 */
const TRIGGER_BYTES = 72 * MIB;

/**
 * The percentage by which a heap with up to `liveBytesMax` of live data may grow between full collections. By default
 * V8 allows a small heap as little as 30 MiB, and that includes buffers which the next scavenge would free. In a storm
 * those buffers alone use it up, so full collections would run back to back. V8 still collects halfway to its limit,
 * and when the process is idle.
 */
const GROWING = { liveBytesMax: 192 * MIB, busy: 250, calm: 25 };

/** The heap's share of the memory limit applies only if it is at most this fraction of V8's own limit. */
const SHARE_OF_V8_MAX = 0.9;
/**
 * The growth that triggers a collection when the limit is a share. It is larger, because otherwise refreshed alerts
 * alone would keep a small heap collecting, especially a full heap that accepts no new rows.
 */
const SHARE_GROWTH = { bytesMin: 2 * MIB, fullFrom: 0.85, whenFull: 0.08 };
/** The least growth allowed between collections. With less, V8 would collect constantly. */
const GROWING_PERCENT_MIN = 10;
/**
 * Once the process uses `nearFrom` of its memory limit, a collection is requested whenever it grows by another
 * `growthMax`.
 */
const PROCESS = { nearFrom: 0.75, growthMax: 0.03 };

interface HeapLimits {
  readonly oldGenerationBytes?: number;
  /** The memory limit of the process. */
  readonly processBytes?: number | null;
}

/** A performance entry of type `gc`. The Node.js type definitions omit its `detail`. */
interface GcEntry {
  readonly detail?: { readonly kind?: number };
}

export class Heap {
  readonly #clock: Clock;
  readonly #oldGenerationBytes: number;
  #limit = 0;
  /** The memory limit of the process if it determines the heap's limit, otherwise null. */
  #processLimit: number | null = null;
  /** The memory of the process after the last full collection, in bytes. */
  #processBytes = 0;
  readonly #observer: PerformanceObserver;
  /** The bytes in use in the old generation after the last full collection. */
  #live = 0;
  #collectedAtMs = 0;
  #ageMsMax = AGE_MS.min;
  #isRequested = false;
  #isCalm = false;
  #cancel: () => void = () => undefined;

  /** Starts watching the heap, until `stop` is called. */
  constructor(
    clock: Clock,
    { oldGenerationBytes = oldGenerationLimit(), processBytes = null }: HeapLimits = {},
  ) {
    this.#clock = clock;
    this.#oldGenerationBytes = oldGenerationBytes;
    this.setProcessLimit(processBytes);
    // Without this flag, V8 kills a busy process from 80 % on, which is where a node only begins to refuse input.
    setFlagsFromString('--no-detect-ineffective-gcs-near-heap-limit');
    // The same decoder creates long-lived rows and short-lived frames. After many rows, V8 would allocate all its
    // objects in the old generation, where dead frames keep their buffers until a full collection.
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
    this.#poll();
  }

  /** Derives the heap's limit from the memory limit of the process. V8's own limit cannot be changed. */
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

  /** A calm heap grows less between full collections. See calm-heap.ts. */
  setCalm(isCalm: boolean): void {
    if (isCalm === this.#isCalm) return;
    this.#isCalm = isCalm;
    this.#setGrowing();
  }

  /** Gives unused memory back to the system. Does nothing for a large heap, whose collection would cost too much. */
  shrink(): void {
    if (this.#live > GROWING.liveBytesMax) return;
    // V8 reads this flag when a collection begins. Under load, no other collection shrinks the young generation.
    setFlagsFromString('--optimize-for-size');
    this.#requestCollection();
    setFlagsFromString('--no-optimize-for-size');
  }

  /** The heap limit in bytes. {@link usedPercent} is relative to it. */
  get limitBytes(): number {
    return this.#limit;
  }

  /** Whether the limit is a share of the process's memory limit. The heap can then exceed it for a while. */
  get isShare(): boolean {
    return this.#processLimit !== null;
  }

  /** Returns the used percentage of the limit, from 0 to 100. Requests a collection if the value may be outdated. */
  usedPercent(): number {
    if (!this.#isRequested && this.#isOutdated()) this.#requestCollection();
    return Math.min(100, Math.floor((100 * this.#live) / this.#limit));
  }

  /** Whether a collection is running to find out if the heap is full. */
  isMeasuring(): boolean {
    return this.#isRequested && usedOfOldGeneration() / this.#limit >= SHARE_GROWTH.fullFrom;
  }

  /**
   * Measures the heap afresh, because far from the limit {@link usedPercent} may be half of the true value. With `now`,
   * the result includes garbage.
   */
  async measure(when: HeapMoment): Promise<HeapUse> {
    const isCollected = when === 'collected' && (await this.#collect());
    const used = isCollected ? this.#live : usedOfOldGeneration();
    return { usedPercent: (100 * used) / this.#limit, limitBytes: this.#limit };
  }

  /** Requests a full collection. Resolves to whether it finished in time. */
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

  /** Sets how much the heap may grow before the next full collection. With 0, V8 chooses. */
  #setGrowing(): void {
    const percentMax = this.#isCalm ? GROWING.calm : GROWING.busy;
    let percent = this.#live <= GROWING.liveBytesMax ? percentMax : 0;
    if (this.isShare) {
      // Allow growth halfway to the limit, as V8 does with its own limit.
      const halfway = Math.round(50 * (this.#limit / (this.#live || usedOfOldGeneration()) - 1));
      percent = Math.min(percentMax, Math.max(GROWING_PERCENT_MIN, halfway));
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

  /**
   * Whether the process has grown enough to justify a collection. Dead buffers are outside the heap, and V8 tolerates
   * 64 MiB of them.
   */
  #hasProcessGrown(): boolean {
    const limit = this.#processLimit;
    if (limit === null) return false;
    const bytes = anonymousBytes();
    this.#processBytes = Math.min(this.#processBytes, bytes);
    return (
      bytes / limit >= Math.max(PROCESS.nearFrom, this.#processBytes / limit + PROCESS.growthMax)
    );
  }

  /**
   * Triggers an incremental collection by allocating a large buffer. The buffer is never written, so it takes no
   * memory. Calling `gc()` would block the event loop for seconds.
   */
  #requestCollection(): void {
    this.#isRequested = true;
    Buffer.allocUnsafeSlow(TRIGGER_BYTES);
  }

  /**
   * Lowers the measurement if memory was freed since the last collection. New allocations do not raise it, because they
   * may be garbage.
   */
  #poll(): void {
    this.#isRequested = false;
    this.#live = Math.min(this.#live, usedOfOldGeneration());
    this.#cancel = this.#clock.after(CHECK_EVERY_MS, () => this.#poll());
  }
}

function usedOfOldGeneration(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name: name }) => !YOUNG_SPACES.has(name))
    .reduce((sum, { space_used_size: used }) => sum + used, 0);
}

/** The fields of `process` that determine the size of the heap. */
type Started = Pick<NodeJS.Process, 'env' | 'execArgv'>;

/** Returns the last value of `--max-old-space-size` or `--max-semi-space-size`, or 0 if that option is not given. */
function givenMib(space: 'old' | 'semi', { env, execArgv }: Started): number {
  const options = [env['NODE_OPTIONS'] ?? '', ...execArgv].join(' ');
  return Number(
    new RegExp(`.*--max[-_]${space}[-_]space[-_]size[= ](\\d+)`).exec(options)?.[1] ?? 0,
  );
}

/** Returns the limit of the old generation in bytes. V8 reports only the limit of both generations together. */
export function oldGenerationLimit(
  started: Started = process,
  heapBytes = getHeapStatistics().heap_size_limit,
): number {
  // Prefer the `--max-old-space-size` option. It is exact, whereas the size of the young generation differs
  // between V8 versions.
  const given = givenMib('old', started);
  if (given > 0) return given * MIB;
  const defaultMib = Math.min(SEMI_SPACE.mibMax, heapBytes / MIB / (1 / SEMI_SPACE.share + 3));
  const semiSpaceMib = givenMib('semi', started) || defaultMib;
  // The young generation is three semi-spaces, whose size V8 rounds up to a power of two.
  const young = 3 * MIB * 2 ** Math.ceil(Math.log2(semiSpaceMib));
  return Math.max(MIB, heapBytes - young);
}
