/**
 * Changes the windows of steady series in place, which is several times as fast as copying and evaluating them.
 *
 * A series is *steady* if its last reading did nothing but replace the oldest point of its only window, and all points
 * of that window lie where no threshold is in breach. A further punctual point in that range does the same, so it needs
 * no evaluation. Every other point takes the general path, which copies the row.
 *
 * The points of an entry are *held* until the entry is complete. So an abandoned fold changes nothing, and no reader sees
 * half an entry. But a state shares its steady windows with all later states: see `Projection.keep`.
 */

import type { SteadySeries, SteadyRange } from '../../state/series-index.ts';
import type { State } from '../../state/state.ts';
import { rowAt } from '../../state/store/paged-table.ts';
import type { Track } from '../../state/tables/conditions.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import { FIRST_SECTION, newestTime, pointsAt, SUMMARIES } from '../windows/layout.ts';
import type { Point } from '../windows/point.ts';
import { needsFullWindow, takesDifferences, type Samples } from '../windows/samples.ts';
import { isCalm } from './advance.ts';
import { reachedBy } from './closing.ts';
import { INTERVAL } from './owed.ts';
import { IS_POLLED, isPunctual, shiftInPunctual, STAMP } from './points.ts';
import { traitsOf } from './traits.ts';

/**
 * The most points that one entry holds. They are written without yielding to the event loop, which takes about 30 ms with
 * the longest windows. Further points take the general path.
 */
export const HELD_POINTS_MAX = 32_768;

/** The marks of series. A mark from `HOLDING` on belongs to a steady series, and also says where its newest held point is. */
const GENERAL = 0;
const NOMINATED = 1;
const STEADY = 2;
const HOLDING = 3;

/** The offsets of the numbers of a held point. `FORMER_MARK` is the mark that the series had before this point. */
const ID = 0;
const TIME = 1;
const VALUE = 2;
const ARRIVAL = 3;
const FORMER_MARK = 4;
const HELD_LENGTH = 5;
/** Replaces the id of a held point that has gone into a copy of its row. */
const RELEASED = -1;

/** The position of the first point in samples that have one window, no gap and no summary. */
const PLAIN_POINTS_AT = FIRST_SECTION + 1 + SUMMARIES;
/** A steady value keeps this share of a threshold away from it, because an average can be rounded beyond its values. */
const ROUNDING_SHARE = 1e-9;
/** The sum of larger values could overflow, and the window would then have no value. */
const MAGNITUDE_MAX = 1e100;

/**
 * Returns the range in which further values may lie, if a point has made its series steady. Otherwise returns null.
 * `before` and `after` are the only track of the series, before and after that point.
 *
 * If all points are one interval apart, and a step is one interval long, then each punctual point has the same effect on
 * the samples. So this function checks what the general path has just done, and need not know why.
 */
export function steadyRangeAfter(
  compiled: CompiledExpressionCheck,
  before: Track,
  { instance, samples }: Track,
  { replaces, time }: Point,
): SteadyRange | null {
  const { quiet } = compiled;
  const earlier = before.samples;
  if (quiet === null || quiet.window === null || replaces) return null;
  if (instance !== before.instance || typeof instance === 'string') return null;
  if (!isCalm(instance) || instance.progress !== undefined) return null;
  if (needsFullWindow(quiet.window) || takesDifferences(quiet.window)) return null;
  if (!isPunctual(earlier, time, newestTime(earlier)) || earlier[IS_POLLED] !== 0) return null;
  const isShifted =
    samples.length === earlier.length &&
    pointsAt(samples) === PLAIN_POINTS_AT &&
    pointsAt(earlier) === PLAIN_POINTS_AT;
  if (!isShifted || !Number.isSafeInteger(time)) return null;
  const intervalMs = samples[INTERVAL] as number;
  const { hasOneSeries, usesSteps } = traitsOf(compiled);
  if (!usesSteps || !hasOneSeries || reachedBy(compiled, samples)[1] !== intervalMs) return null;
  const low = Math.max(quiet.low, -MAGNITUDE_MAX);
  const high = Math.min(quiet.high, MAGNITUDE_MAX);
  const range = {
    low: low + Math.abs(low) * ROUNDING_SHARE,
    high: high - Math.abs(high) * ROUNDING_SHARE,
  };
  let due = earlier[PLAIN_POINTS_AT] as number;
  for (let at = PLAIN_POINTS_AT; at < samples.length; at += 2) {
    due += intervalMs;
    if (samples[at] !== due || !isWithin(range, samples[at + 1] as number)) return null;
  }
  return range;
}

function isWithin({ high, low }: SteadyRange, value: number): boolean {
  return value >= low && value <= high;
}

/** The steady series of one projection, and the points that the current entry holds for them. */
export class SteadyWindows implements SteadySeries {
  /** The mark of each series, by id. */
  #marks = new Int32Array(0);
  /** The range of steady values of each check, by id. */
  readonly #ranges = new Map<number, SteadyRange>();
  /** The series that become steady when the current entry is complete. */
  #nominated: number[] = [];
  #held = new Float64Array(0);
  /** The number of items of `#held` that are in use. */
  #heldLength = 0;
  /** The tracks before the current entry, and the log time of that entry. The tracks are null between entries. */
  #tracks: State['tracks'] | null = null;
  #logTime = 0;
  #isShared = false;

  /** Whether somebody keeps the windows as they are, so that the held points must go into copies. */
  get isShared(): boolean {
    return this.#isShared;
  }

  /** Ends all changes in place of the current windows. A series is steady again once its row has been copied. */
  share(): void {
    this.#isShared = true;
  }

  /** Begins an entry. */
  begin({ tracks }: State, logTime: number): void {
    const wasAbandoned = this.#tracks !== null;
    if (this.#isShared || wasAbandoned) this.#marks.fill(GENERAL);
    this.#isShared = false;
    this.#tracks = tracks;
    this.#logTime = logTime;
    this.#heldLength = 0;
    if (this.#nominated.length > 0) this.#nominated = [];
  }

  hold(id: number, time: number, value: number, arrival: number): boolean {
    const mark = this.#markOf(id);
    const at = this.#heldLength;
    if (mark < STEADY || at === HELD_POINTS_MAX * HELD_LENGTH) return false;
    const { checkId, samples } = this.#trackOf(id);
    const newest = mark === STEADY ? samples[STAMP] : this.#held[mark - HOLDING + TIME];
    if (time !== (newest as number) + (samples[INTERVAL] as number)) return false;
    if (!isWithin(this.#ranges.get(checkId) as SteadyRange, value)) return false;
    if (at === this.#held.length) {
      const larger = new Float64Array(Math.max(HELD_LENGTH, 2 * at));
      larger.set(this.#held);
      this.#held = larger;
    }
    const held = this.#held;
    held[at + ID] = id;
    held[at + TIME] = time;
    held[at + VALUE] = value;
    held[at + ARRIVAL] = arrival;
    held[at + FORMER_MARK] = mark;
    this.#heldLength += HELD_LENGTH;
    this.#marks[id] = HOLDING + at;
    return true;
  }

  nominate(id: number, checkId: number, range: SteadyRange): void {
    if (id >= this.#marks.length) {
      const larger = new Int32Array(2 * (id + 1));
      larger.set(this.#marks);
      this.#marks = larger;
    }
    this.#ranges.set(checkId, range);
    this.#marks[id] = NOMINATED;
    this.#nominated.push(id);
  }

  release(id: number): readonly Track[] | undefined {
    let mark = this.#markOf(id);
    if (mark === GENERAL) return undefined;
    this.#marks[id] = GENERAL;
    if (mark < HOLDING) return undefined;
    const positions: number[] = [];
    for (; mark >= HOLDING; mark = this.#held[mark - HOLDING + FORMER_MARK] as number)
      positions.push(mark - HOLDING);
    const { checkId, input, instance, samples: before } = this.#trackOf(id);
    const samples = before.slice();
    for (const at of positions.toReversed()) {
      this.#shiftIn(samples, at);
      this.#held[at + ID] = RELEASED;
    }
    return [{ checkId, input, samples, instance }];
  }

  /** Yields the id of the series of each held point. */
  *heldIds(): Generator<number> {
    for (let at = 0; at < this.#heldLength; at += HELD_LENGTH) {
      if (this.#held[at + ID] !== RELEASED) yield this.#held[at + ID] as number;
    }
  }

  /** Completes an entry: writes the held points into their windows, and makes the nominated series steady. */
  complete(): void {
    for (let at = 0; at < this.#heldLength; at += HELD_LENGTH) {
      const id = this.#held[at + ID] as number;
      if (id === RELEASED) continue;
      this.#shiftIn(this.#trackOf(id).samples, at);
      this.#marks[id] = STEADY;
    }
    for (const id of this.#nominated) if (this.#marks[id] === NOMINATED) this.#marks[id] = STEADY;
    this.#tracks = null;
  }

  #shiftIn(samples: Samples, at: number): void {
    const [value, arrival] = [this.#held[at + VALUE] as number, this.#held[at + ARRIVAL] as number];
    shiftInPunctual(samples as number[], value, arrival, this.#logTime);
  }

  #markOf(id: number): number {
    return id < this.#marks.length ? (this.#marks[id] as number) : GENERAL;
  }

  #trackOf(id: number): Track {
    return (rowAt(this.#tracks as State['tracks'], id) as readonly Track[])[0] as Track;
  }
}
