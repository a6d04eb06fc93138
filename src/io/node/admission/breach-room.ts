/**
 * Keeps room in the heap for the breaches of all known series (docs/adr/0044). The fold neither refuses nor defers a breach,
 * and one entry can begin all of them.
 *
 * Promise: new series get room only while all breaches would fit, with those of the names that this node has accepted and
 * not folded yet. A series that no check watches needs none. All heaps are taken to be like that of this node.
 */

import { LIMITS } from '../../../commands/limits.ts';
import {
  BreachCount,
  NO_BREACHES,
  worstBytesOf,
  type BreachBytes,
  type Counted,
  type WorstBytes,
} from '../../../projections/series/breach-bytes.ts';
import { checksOf, type Checks, type Watchers } from '../../../projections/match/checks.ts';
import { seriesTotal } from '../../../projections/series/series-ids.ts';
import type { State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import type { Clock } from '../../ports/system.ts';
import { HARMLESS_BYTES, SHORT_PERCENT } from './memory-watch.ts';
import { finishedInTurns, Turns } from '../../lib/turns.ts';

/** A series with a short name. Far from its limit the measure of a heap can be half of the truth, and this is its floor. */
const SERIES_BYTES = 100;

/**
 * To look up the checks of each new name would cost an eighth more for each. Far from the limit a sample suffices, because
 * the count after each entry is exact.
 */
const SAMPLE = { every: 13, belowPercent: 60 };
/** Twice the readings of a full entry: the work for a breach can take more than its row. */
const SERIES_AT_WORK = LIMITS.batchBytes / 12;

export interface BreachRoomModules {
  readonly clock: Clock;
  readonly state: () => State;
  readonly watchers: (checks: Checks) => Readonly<Watchers>;
  /** Of this node; null when it is not measured, and nothing is refused then. */
  readonly heapBytes: () => Promise<number | null>;
  readonly heapPercent: () => number | null;
  /** The known series leave no room for further ones. */
  readonly onFull: () => void;
}

/** The last measure of the heap, and the most that breaches have taken since then. */
interface Measure {
  readonly percent: number;
  readonly presentBytes: number;
}

export class BreachRoom {
  readonly #modules: BreachRoomModules;
  readonly #count = new BreachCount();
  readonly #turns: Turns;
  #heapBytes: number | null = null;
  #isMeasured = false;
  /** Of the last count that has ended. */
  #counted: Counted | null = null;
  #bytes = NO_BREACHES;
  /** For names that are accepted and not folded, and for those that are folded and not counted. */
  #waitingBytes = 0;
  #foldedBytes = 0;
  #measure: Measure = { percent: 0, presentBytes: 0 };

  constructor(modules: BreachRoomModules) {
    this.#modules = modules;
    this.#turns = new Turns(modules.clock);
  }

  tick(): void {
    if (!this.#isMeasured) {
      this.#isMeasured = true;
      void this.#modules.heapBytes().then((bytes) => (this.#heapBytes = bytes));
    }
    this.#readMeasure();
    const isSame = this.#counted?.breaches === this.#modules.state().breaches;
    if (!isSame || !this.#hasCountedSeries()) this.#startCount();
  }

  /** Called after entries are folded: other members accept names too, and many of them fit between two ticks. */
  applied(): void {
    if (!this.#hasCountedSeries()) this.#startCount();
  }

  /** Takes room for new series, until the result is called when they are folded or lost. Null if there is none. */
  take(names: readonly string[]): (() => void) | null {
    if (this.#heapBytes === null) return () => undefined;
    if (!this.#turns.isBusy && this.#hasCountedSeries()) this.#foldedBytes = 0;
    const taken = this.#bytes.worst + this.#waitingBytes + this.#foldedBytes;
    const bytes = this.#bytesOfNames(names, taken, this.#heapBytes);
    if (bytes > 0 && !this.#fits(taken + bytes, this.#heapBytes)) return null;
    this.#waitingBytes += bytes;
    return () => {
      this.#waitingBytes -= bytes;
      this.#foldedBytes += bytes;
    };
  }

  /** How full the heap would be with all breaches; null while that is not known. */
  worstPercent(): number | null {
    if (this.#heapBytes === null || this.#counted === null) return null;
    return this.#percentWith(this.#bytes.worst, this.#heapBytes);
  }

  /** The present figures, for a caller that can wait for them. */
  async bytes(): Promise<BreachBytes> {
    const steps = this.#bytesOf(this.#tables());
    const bytes = await finishedInTurns(this.#modules.clock, steps);
    return { ...bytes, worst: bytes.worst + this.#waitingBytes };
  }

  #bytesOfNames(names: readonly string[], takenBytes: number, heapBytes: number): number {
    const { config, facts } = this.#modules.state();
    const checks = checksOf(config, facts);
    const sample = names.filter((_, i) => i % SAMPLE.every === 0);
    const guess = Math.ceil(
      (worstBytesOf(checks, sample) * names.length) / Math.max(1, sample.length),
    );
    const isFar = this.#percentWith(takenBytes + guess, heapBytes) < SAMPLE.belowPercent;
    return isFar ? guess : worstBytesOf(checks, names);
  }

  #fits(worstBytes: number, heapBytes: number): boolean {
    return worstBytes <= HARMLESS_BYTES || this.#percentWith(worstBytes, heapBytes) < SHORT_PERCENT;
  }

  #percentWith(worstBytes: number, heapBytes: number): number {
    const { percent, presentBytes } = this.#readMeasure();
    if (worstBytes <= HARMLESS_BYTES) return percent;
    const { config, facts } = this.#modules.state();
    const measured = (percent * heapBytes) / 100 - presentBytes;
    const rest = Math.max(measured, seriesTotal(facts) * SERIES_BYTES);
    const largest = checksOf(config, facts).largestBytes;
    return (100 * (rest + neededBytes({ worst: worstBytes, largest }, heapBytes))) / heapBytes;
  }

  /** Breaches that have ended are in the measure until the next collection, and must not count twice. */
  #readMeasure(): Measure {
    const percent = this.#modules.heapPercent() ?? 0;
    const before = percent === this.#measure.percent ? this.#measure.presentBytes : 0;
    this.#measure = { percent, presentBytes: Math.max(before, this.#bytes.present) };
    return this.#measure;
  }

  #hasCountedSeries(): boolean {
    const { config, series } = this.#modules.state();
    return this.#counted?.series === series && this.#counted.config === config;
  }

  #startCount(): void {
    if (this.#heapBytes === null || this.#turns.isBusy) return;
    this.#turns.start(this.#countAll(this.#tables(), this.#heapBytes));
  }

  *#countAll(tables: Counted, heapBytes: number): Steps<void> {
    const [foldedBytes, before] = [this.#foldedBytes, this.#bytes.worst];
    this.#bytes = yield* this.#bytesOf(tables);
    this.#counted = tables;
    this.#foldedBytes -= foldedBytes;
    const { worst } = this.#bytes;
    if (worst > before && !this.#fits(worst, heapBytes)) this.#modules.onFull();
  }

  /** Not the whole state, whose old alerts would stay in memory. */
  #tables(): Counted {
    const { breaches, config, facts, series } = this.#modules.state();
    return { breaches, config, facts, series };
  }

  #bytesOf(tables: Counted): Steps<BreachBytes> {
    const checks = checksOf(tables.config, tables.facts);
    return this.#count.of(tables, checks, this.#modules.watchers(checks));
  }
}

/**
 * What breaches need below {@link SHORT_PERCENT} of a heap. An entry that begins or ends some takes as much again until
 * it is folded, and may use the rest of the heap for that.
 */
export function neededBytes({ largest, worst }: WorstBytes, heapBytes: number): number {
  const work = Math.min(worst, SERIES_AT_WORK * largest);
  return worst + Math.max(0, work - (heapBytes * (100 - SHORT_PERCENT)) / 100);
}
