/**
 * The memory that is left for the state: the one place that turns heap reports into bytes. The heap
 * limit of this node is assumed for all members. Without a measured heap, nothing is refused.
 *
 * The fold neither refuses nor defers a breach, and one entry can begin all of them. So the budget
 * always sets aside the bytes of all possible breaches (docs/adr/0044).
 *
 * Promise: new series and reloads fit only while the heap would stay under 80 % with all breaches,
 * including those of the names that this node has accepted and not yet folded.
 */

import { LIMITS } from '../../../commands/limits.ts';
import type { Growth } from '../../../projections/config/reload-growth.ts';
import { ROW_BYTES } from '../../../projections/row-bytes.ts';
import {
  largestBytesOf,
  worstBytesOf,
  type WorstBytes,
} from '../../../projections/series/breach-bytes.ts';
import { seriesTotal } from '../../../projections/series/series-ids.ts';
import type { State } from '../../../projections/state.ts';
import type { HeapMoment, Vitals } from '../../ports/status.ts';
import type { Logger } from '../../ports/system.ts';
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

/** Fits into any heap, so that a route for a few alerts can be added while memory is short. */
export const HARMLESS_BYTES = 2 * 1024 * 1024;
/** How often the reports of the peers are read while memory is ample: they arrive every few seconds. */
const PEERS_TICKS = 5;
/**
 * Looking up the checks of each new name would add an eighth to its cost. Far from the limit a sample
 * suffices, because the count after each entry is exact.
 */
const SAMPLE = { every: 13, belowPercent: 60 };
/** Twice the readings of a full entry: the work for a breach can take more than its row. */
const SERIES_AT_WORK = LIMITS.batchBytes / 12;

export interface MemoryBudgetModules {
  readonly logger: Logger;
  readonly vitals: Pick<
    Vitals,
    'heapPercent' | 'isHeapLimitSoft' | 'isMeasuringHeap' | 'measureHeap'
  >;
  readonly state: () => State;
  readonly breaches: BreachCounter;
  /** The recent reports of the other voters. */
  readonly peers: () => readonly MemberHeap[];
  /** The number of voters, including this node. */
  readonly voters: () => number;
  readonly onPressureChange: (pressure: MemoryPressure) => void;
  /** Called when a count finds that the breaches of the known series exceed the budget. */
  readonly onOverdrawn: () => void;
}

/** Memory that a reload needs and does not get. */
export interface Shortfall {
  readonly bytes: number;
  readonly freeBytes: number;
  readonly isForBreaches?: boolean;
}

/** How often the limit of the heap is read: it follows the memory limit of a container, which may change. */
const LIMIT_TICKS = 50;

export class MemoryBudget {
  readonly #modules: MemoryBudgetModules;
  #ticks = 0;
  #pressure: MemoryPressure = 'ample';
  #peers = peerHeapsOf([], 0);
  #limitBytes: number | null = null;
  /** The last report of this heap, and the most that breaches have taken since then. */
  #report = { percent: 0, breachBytes: 0 };
  /** Bytes for names that are accepted and not yet folded. */
  #reservedBytes = 0;
  /** Bytes for names that are folded and not yet counted. */
  #uncountedBytes = 0;

  constructor(modules: MemoryBudgetModules) {
    this.#modules = modules;
  }

  get pressure(): MemoryPressure {
    return this.#pressure;
  }

  /** The limit of the heap; null until it is measured. */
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
   * Whether pushes should wait for a collection. A soft limit may be so small that they fill the
   * rest of the heap between two ticks, so this also updates the pressure.
   */
  awaitsCollection(): boolean {
    const { vitals } = this.#modules;
    if (vitals.isHeapLimitSoft !== true) return false;
    this.#updatePressure();
    const isAccepting = this.#pressure === 'ample' || this.#pressure === 'short';
    return isAccepting && vitals.isMeasuringHeap?.() === true;
  }

  /** Called after entries are folded: other members accept names too, many of them between two ticks. */
  applied(): void {
    if (!this.#modules.breaches.hasCurrentSeries) this.#recount();
  }

  /** Reserves the bytes for the breaches of new series and returns them; null if they do not fit. */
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

  /** Ends a reservation when its names are folded or lost. The next count frees the bytes of lost ones. */
  release(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.#uncountedBytes += bytes;
  }

  /**
   * The bytes by which the heaps of a quorum may grow before new alerts are refused; null while that is
   * unknown. Possible breaches count only up to 80 %, so they never stop all alerts.
   */
  freeBytes(): number | null {
    const { breaches, vitals } = this.#modules;
    const [own, limitBytes] = [vitals.heapPercent(), this.#limitBytes];
    if (own === null || limitBytes === null || !breaches.hasCounted) return null;
    const withBreaches = Math.min(
      this.#percentWith(breaches.last.worst, limitBytes),
      SHORT_PERCENT,
    );
    if (this.#pressure === 'full' || this.#pressure === 'critical') return 0;
    const usedPercent = Math.max(own, this.#peers.quorumPercent, withBreaches);
    return bytesOf(CRITICAL_PERCENT - usedPercent, limitBytes);
  }

  /** What the fullest voter lacks for a reload; null if it fits. Replaced rows may fill the whole heap during the fold. */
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

  /** Breaches that have ended stay in the report until the next collection, and must not count twice. */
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
    const [uncountedBytes, before] = [this.#uncountedBytes, breaches.last.worst];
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

  /** How full this heap would be if breaches took `worst` bytes. */
  #percentWith(worst: number, limitBytes: number): number {
    this.#readReport();
    const { breachBytes, percent } = this.#report;
    if (worst <= HARMLESS_BYTES) return percent;
    const state = this.#modules.state();
    // Far from its limit, a heap can report half of its true use.
    const floor = seriesTotal(state.facts) * ROW_BYTES.series;
    const rest = Math.max(bytesOf(percent, limitBytes) - breachBytes, floor);
    const largest = largestBytesOf(state);
    return (100 * (rest + neededBytes({ worst, largest }, limitBytes))) / limitBytes;
  }
}

/**
 * The bytes that breaches need below {@link SHORT_PERCENT} of a heap. An entry that begins or ends
 * breaches takes as much again until it is folded, and may use the rest of the heap for that.
 */
export function neededBytes({ largest, worst }: WorstBytes, limitBytes: number): number {
  const work = Math.min(worst, SERIES_AT_WORK * largest);
  return worst + Math.max(0, work - bytesOf(100 - SHORT_PERCENT, limitBytes));
}

function bytesOf(percent: number, limitBytes: number): number {
  return (percent * limitBytes) / 100;
}
