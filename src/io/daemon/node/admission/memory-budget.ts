/**
 * Computes how much memory is left for the state. This is the only code that turns heap reports into bytes. It assumes
 * that all members have this node's heap limit. If the heap is not measured, nothing is refused.
 *
 * The fold never refuses or defers a breach, and a single entry can start all possible breaches. So the budget always
 * reserves memory for all of them (docs/internals/adr/0041).
 *
 * New series and reloads are accepted only if the heap would stay under 80 % with all possible breaches. That includes
 * breaches of the series that this node has accepted but not yet folded.
 *
 * The budget is no guarantee, so a heap needs headroom. Members with larger heaps, or of an earlier release, may have
 * accepted more than this node would. Pushed alerts, silences and imports can use up the reserved memory. And one entry
 * can make the same series breach and recover many times.
 */

import type { HeapMoment, Vitals } from '#base/ports/status.ts';
import type { Logger } from '#base/ports/system.ts';
import { LIMITS } from '#commands/limits.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { ROW_BYTES } from '#state/row-bytes.ts';
import type { State } from '#state/state.ts';
import { largestBytesOf, worstBytesOf, type WorstBytes } from '#views/memory/breach-bytes.ts';
import type { Growth } from '#views/memory/reload-growth.ts';
import type { BreachCounter } from './breach-counter.ts';
import {
  CRITICAL_PERCENT,
  fullestOf,
  logPressure,
  nextPressure,
  peerHeapsOf,
  SHORT_PERCENT,
  type MemberHeap,
  type MemoryPressure,
} from './memory-pressure.ts';

/**
 * Growth up to this size is always accepted, so that a route for a few alerts can be added even while memory is short.
 */
export const HARMLESS_BYTES = 2 * 1024 * 1024;
/** How often the peers' reports are read while memory is ample. They arrive only every few seconds. */
const PEERS_TICKS = 5;
/**
 * Looking up the checks of every new name would add an eighth to its cost. So while the heap is below `belowPercent`,
 * only one name in `every` is looked up. The count after each entry is still exact.
 */
const SAMPLE = { every: 13, belowPercent: 60 };
/**
 * The most series whose breaches one entry is assumed to change. It is twice the readings of a full entry, because
 * processing a breach can take more memory than its row.
 */
const SERIES_AT_WORK = LIMITS.batchBytes / 12;

export interface MemoryBudgetModules {
  readonly logger: Logger;
  readonly vitals: Pick<
    Vitals,
    'heapPercent' | 'isHeapLimitSoft' | 'isMeasuringHeap' | 'measureHeap'
  >;
  readonly state: () => State;
  readonly breaches: BreachCounter;
  /** Returns the recent heap reports of the other voters. */
  readonly peers: () => readonly MemberHeap[];
  /** Returns the number of voters, including this node. */
  readonly voters: () => number;
  readonly onPressureChange: (pressure: MemoryPressure) => void;
  /** Called when a count finds that the possible breaches of the known series exceed the budget. */
  readonly onOverdrawn: () => void;
}

/** The memory that a reload needs, and the smaller amount that is free. */
export interface Shortfall {
  readonly bytes: number;
  readonly freeBytes: number;
  readonly isForBreaches?: boolean;
}

/** How often the heap limit is read. It follows the container's memory limit, which may change. */
const LIMIT_TICKS = 50;

export class MemoryBudget {
  readonly #modules: MemoryBudgetModules;
  #ticks = 0;
  #pressure: MemoryPressure = 'ample';
  #peers = peerHeapsOf([], 0);
  #limitBytes: number | null = null;
  /** The latest report of this node's heap, and the most bytes that breaches have taken since that report. */
  #report = { percent: 0, breachBytes: 0 };
  /** The bytes reserved for series names that are accepted but not yet folded. */
  #reservedBytes = 0;
  /** The bytes reserved for series names that are folded but not yet counted. */
  #uncountedBytes = 0;

  constructor(modules: MemoryBudgetModules) {
    this.#modules = modules;
  }

  get pressure(): MemoryPressure {
    return this.#pressure;
  }

  /** The heap limit of this node in bytes. Null until it is measured. */
  get limitBytes(): number | null {
    return this.#limitBytes;
  }

  tick(): void {
    const { breaches } = this.#modules;
    if (this.#ticks % LIMIT_TICKS === 0) void this.#measureLimit();
    this.#updatePressure();
    this.#readReport();
    if (!breaches.hasCurrentBreaches || !breaches.hasCurrentSeries) this.#recount();
    this.#ticks++;
  }

  /**
   * Whether pushes should wait for a garbage collection. A soft limit may be so small that pushes fill the rest of the
   * heap between two ticks, so this also updates the pressure.
   */
  awaitsCollection(): boolean {
    const { vitals } = this.#modules;
    if (vitals.isHeapLimitSoft !== true) return false;
    this.#updatePressure();
    const isAccepting = this.#pressure === 'ample' || this.#pressure === 'short';
    return isAccepting && vitals.isMeasuringHeap?.() === true;
  }

  /** Recounts after entries are folded. Other members accept new series too, possibly many between two ticks. */
  applied(): void {
    if (!this.#modules.breaches.hasCurrentSeries) this.#recount();
  }

  /**
   * Reserves memory for the possible breaches of new series. Returns the reserved bytes, or null if they do not fit.
   */
  reserve(names: readonly string[]): number | null {
    const { breaches } = this.#modules;
    const limitBytes = this.#limitBytes;
    if (limitBytes === null) return 0;
    if (!breaches.isCounting && breaches.hasCurrentSeries) this.#uncountedBytes = 0;
    const taken = breaches.last.worst + this.#reservedBytes + this.#uncountedBytes;
    const bytes = this.#estimate(names, taken, limitBytes);
    if (bytes > 0 && !this.#fits(taken + bytes, limitBytes)) return null;
    this.#reservedBytes += bytes;
    return bytes;
  }

  /** Ends a reservation when its names are folded or lost. The bytes stay set aside until the next count. */
  release(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.#uncountedBytes += bytes;
  }

  /**
   * Returns the bytes by which the heaps of a quorum may grow before new alerts are refused, or null while that is
   * unknown. Possible breaches count only up to 80 % of the heap, so they never block all alerts.
   */
  freeBytes(): number | null {
    const { breaches, vitals } = this.#modules;
    const own = vitals.heapPercent();
    const limitBytes = this.#limitBytes;
    if (own === null || limitBytes === null || !breaches.hasCounted) return null;
    const withBreaches = Math.min(
      this.#percentWith(breaches.last.worst, limitBytes),
      SHORT_PERCENT,
    );
    if (this.#pressure === 'full' || this.#pressure === 'critical') return 0;
    const usedPercent = Math.max(own, this.#peers.quorumPercent, withBreaches);
    return bytesOf(CRITICAL_PERCENT - usedPercent, limitBytes);
  }

  /**
   * Returns the memory that the fullest voter lacks for a reload, or null if the reload fits. While the reload is
   * folded, the rows that it replaces may temporarily fill the heap up to 100 %.
   */
  async shortfall(growth: Growth, when: HeapMoment): Promise<Shortfall | null> {
    const { breaches, peers, vitals } = this.#modules;
    const heap = await vitals.measureHeap?.(when);
    if (heap === undefined) return null;
    const { largest, present, worst: counted } = await breaches.current();
    const worst = counted + this.#reservedBytes;
    const usedPercent = Math.max(heap.usedPercent, fullestOf(peers()).heapPercent);
    const freeUpTo = (percent: number, keptBytes = 0): number =>
      Math.max(HARMLESS_BYTES, bytesOf(percent - usedPercent, heap.limitBytes) - keptBytes);
    const before = neededBytes({ worst, largest }, heap.limitBytes);
    const after = neededBytes(
      { worst: worst + growth.breaches.worst, largest: largest + growth.breaches.largest },
      heap.limitBytes,
    );
    const needs = [
      {
        bytes: growth.bytes + (after - before),
        freeBytes: freeUpTo(SHORT_PERCENT, before - present),
        isForBreaches: after - before > growth.bytes,
      },
      { bytes: growth.foldBytes, freeBytes: freeUpTo(100) },
    ];
    return needs.find(({ bytes, freeBytes }) => bytes > freeBytes) ?? null;
  }

  async #measureLimit(): Promise<void> {
    this.#limitBytes = (await this.#modules.vitals.measureHeap?.('now'))?.limitBytes ?? null;
  }

  #updatePressure(): void {
    const { logger, onPressureChange, peers, vitals, voters } = this.#modules;
    const own = vitals.heapPercent() ?? 0;
    if (this.#ticks % PEERS_TICKS === 0 || this.#pressure !== 'ample') {
      this.#peers = peerHeapsOf(peers(), voters());
    }
    const pressure = nextPressure(this.#pressure, own, this.#peers, vitals.isHeapLimitSoft);
    if (pressure === this.#pressure) return;
    this.#pressure = pressure;
    logPressure(logger, pressure, own, this.#peers.fullest);
    onPressureChange(pressure);
  }

  /**
   * Tracks the peak size of breaches since the last heap report. Ended breaches stay in the report until the next
   * garbage collection, and must not be counted twice.
   */
  #readReport(): void {
    const { breaches, vitals } = this.#modules;
    const percent = vitals.heapPercent() ?? 0;
    const before = percent === this.#report.percent ? this.#report.breachBytes : 0;
    this.#report = { percent, breachBytes: Math.max(before, breaches.last.present) };
  }

  #recount(): void {
    const { breaches, onOverdrawn } = this.#modules;
    const limitBytes = this.#limitBytes;
    if (limitBytes === null || breaches.isCounting) return;
    const uncountedBytes = this.#uncountedBytes;
    const before = breaches.last.worst;
    breaches.start(() => {
      this.#uncountedBytes -= uncountedBytes;
      const { worst } = breaches.last;
      if (worst > before && !this.#fits(worst, limitBytes)) onOverdrawn();
    });
  }

  #estimate(names: readonly string[], takenBytes: number, limitBytes: number): number {
    const state = this.#modules.state();
    const sample = names.filter((_, i) => i % SAMPLE.every === 0);
    const guess = Math.ceil(
      (worstBytesOf(state, sample) * names.length) / Math.max(1, sample.length),
    );
    const isFar = this.#percentWith(takenBytes + guess, limitBytes) < SAMPLE.belowPercent;
    return isFar ? guess : worstBytesOf(state, names);
  }

  #fits(worst: number, limitBytes: number): boolean {
    return worst <= HARMLESS_BYTES || this.#percentWith(worst, limitBytes) < SHORT_PERCENT;
  }

  /** Returns how full this node's heap would be, in percent, if breaches took `worst` bytes. */
  #percentWith(worst: number, limitBytes: number): number {
    this.#readReport();
    const { breachBytes, percent } = this.#report;
    if (worst <= HARMLESS_BYTES) return percent;
    const state = this.#modules.state();
    // Use the size of the series as a lower bound, because a heap far from its limit can report half of its true use.
    const floor = seriesTotal(state.facts) * ROW_BYTES.series;
    const rest = Math.max(bytesOf(percent, limitBytes) - breachBytes, floor);
    const largest = largestBytesOf(state);
    return (100 * (rest + neededBytes({ worst, largest }, limitBytes))) / limitBytes;
  }
}

/**
 * Returns the bytes that breaches need within the first {@link SHORT_PERCENT} of a heap. While an entry that starts or
 * ends breaches is folded, it temporarily needs as much memory again, and may use the rest of the heap for that.
 */
export function neededBytes({ largest, worst }: WorstBytes, limitBytes: number): number {
  const work = Math.min(worst, SERIES_AT_WORK * largest);
  return worst + Math.max(0, work - bytesOf(100 - SHORT_PERCENT, limitBytes));
}

function bytesOf(percent: number, limitBytes: number): number {
  return (percent * limitBytes) / 100;
}
