/**
 * Watches the memory that the members have left for the state.
 *
 * Every member has the whole state in memory, now and after each start. So free memory on the
 * leader is not enough: members report how full their heaps are, and the fullest one counts.
 *
 * Promise: new series are refused from 80 % on, while known series can still be updated; from 85 %
 * on a node refuses all input, because a process with a full heap ends, and ends again after a
 * restart. The others refuse new alerts only if they have no majority without it: a minority may
 * end, but it must not stop the alerting.
 */

import type { Logger } from '../../ports/system.ts';

/** `short`: new series are refused. `full`: new alerts and silences too. `critical`: this node refuses all input. */
export type MemoryPressure = 'ample' | 'short' | 'full' | 'critical';

/** Percent of the heap that are in use after a full garbage collection. */
export const SHORT_PERCENT = 80;
const CRITICAL_PERCENT = 85;
/** So little fits into the reserve of any heap: a route for some alerts can be added while memory is short. */
export const HARMLESS_BYTES = 2 * 1024 * 1024;
/**
 * By how much it must fall before input is accepted again, so that the level does not change with
 * each collection.
 */
const RELIEF_PERCENT = 3;
/** Less, because a flood of names ends a little over 80 %, where alerts must be accepted. */
const CRITICAL_RELIEF_PERCENT = 1;

/** How often the reports of the others are read while memory is ample: they arrive every few seconds. */
const OTHERS_TICKS = 5;

export interface MemberHeap {
  readonly name: string;
  readonly heapPercent: number;
}

export interface MemoryWatchModules {
  readonly logger: Logger;
  /** Of this node; null when it is not measured. */
  readonly own: () => number | null;
  /** Other voters, whose memory must hold the state for the cluster to work, as they reported lately. */
  readonly others: () => readonly MemberHeap[];
  /** How many voters there are, with this node. */
  readonly voters: () => number;
  /** Called when this node has more or less room than it reported last. */
  readonly onChange: () => void;
}

export class MemoryWatch {
  readonly #modules: MemoryWatchModules;
  #pressure: MemoryPressure = 'ample';
  #ticks = 0;
  /** Of the others. */
  #fullest: MemberHeap = { name: '', heapPercent: 0 };
  /** The fullest heap of another voter in the majority that has the most room. */
  #neededPercent = 0;

  constructor(modules: MemoryWatchModules) {
    this.#modules = modules;
  }

  get pressure(): MemoryPressure {
    return this.#pressure;
  }

  /** How full the fullest heap of another voter is, as it reported last. */
  othersPercent(): number {
    return fullestOf(this.#modules.others()).heapPercent;
  }

  /**
   * By how much the heaps that count may grow before new alerts are refused; null when this one is not measured.
   * `worstPercent` is this heap with all breaches. It counts up to where series are refused, so it never stops all alerts.
   */
  freePercent(worstPercent = 0): number | null {
    const own = this.#modules.own();
    if (own === null) return null;
    if (this.#pressure === 'full' || this.#pressure === 'critical') return 0;
    const kept = Math.min(worstPercent, SHORT_PERCENT);
    return CRITICAL_PERCENT - Math.max(own, this.#neededPercent, kept);
  }

  tick(): void {
    const own = this.#modules.own() ?? 0;
    const isDue = this.#ticks++ % OTHERS_TICKS === 0 || this.#pressure !== 'ample';
    if (isDue) this.#readOthers();
    const isOwn = own >= this.#fullest.heapPercent;
    const fullest = isOwn ? { name: '', heapPercent: own } : this.#fullest;
    const pressure = this.#judge(own, this.#fullest.heapPercent);
    if (pressure === this.#pressure) return;
    this.#pressure = pressure;
    this.#log(pressure, fullest);
    this.#modules.onChange();
  }

  #readOthers(): void {
    const others = this.#modules.others().toSorted((a, b) => a.heapPercent - b.heapPercent);
    const needed = others.slice(0, Math.floor(this.#modules.voters() / 2));
    this.#fullest = fullestOf(others);
    this.#neededPercent = fullestOf(needed).heapPercent;
  }

  #judge(own: number, other: number): MemoryPressure {
    const criticalFrom =
      CRITICAL_PERCENT - (this.#pressure === 'critical' ? CRITICAL_RELIEF_PERCENT : 0);
    const shortFrom = SHORT_PERCENT - (this.#pressure === 'ample' ? 0 : RELIEF_PERCENT);
    const fullFrom = CRITICAL_PERCENT - (this.#pressure === 'full' ? CRITICAL_RELIEF_PERCENT : 0);
    if (own >= criticalFrom) return 'critical';
    if (this.#neededPercent >= fullFrom) return 'full';
    return Math.max(own, other) >= shortFrom ? 'short' : 'ample';
  }

  #log(pressure: MemoryPressure, { name, heapPercent }: MemberHeap): void {
    const { logger } = this.#modules;
    const facts = {
      heapPercent,
      ...(name === '' ? {} : { member: name }),
      hint: 'raise --max-old-space-size in NODE_OPTIONS, or lower max_series and max_alerts',
    };
    if (pressure === 'ample') logger.info('memory suffices again: all input is taken');
    else if (pressure === 'short') logger.warn('memory is short: new series are refused', facts);
    else if (pressure === 'critical')
      logger.error('memory is nearly full: all input is refused', facts);
    else
      logger.error('memory of a member is nearly full: new alerts and silences are refused', facts);
  }
}

function fullestOf(others: readonly MemberHeap[]): MemberHeap {
  const none = { name: '', heapPercent: 0 };
  return others.reduce((a, b) => (b.heapPercent > a.heapPercent ? b : a), none);
}
