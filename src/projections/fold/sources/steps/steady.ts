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

import type { SteadySeries, SteadyRange } from '#state/series-index.ts';
import type { State } from '#state/state.ts';
import { rowAt } from '#state/store/paged-table.ts';
import type { Track } from '#state/tables/conditions.ts';
import type { CompiledExpressionCheck } from '../conditions/compiled-checks.ts';
import type { QuietRange } from '../conditions/quiet-range.ts';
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

/** The offsets of the numbers of a held point. `PREVIOUS` is the position of the series' held point before it. */
const ID = 0;
const VALUE = 1;
const ARRIVAL = 2;
const PREVIOUS = 3;
const HELD_LENGTH = 4;
/** Stands for the position of a held point that does not exist, and for the id of a point that has gone into a copy. */
const NONE = -1;

interface SteadyWindow {
  readonly samples: number[];
  readonly range: SteadyRange;
  readonly epoch: number;
  /** The number of points that the current entry holds for the series, and the position of the newest of them. */
  heldCount: number;
  newestHeld: number;
}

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
  const range = steadyRangeOf(quiet);
  let due = earlier[PLAIN_POINTS_AT] as number;
  for (let at = PLAIN_POINTS_AT; at < samples.length; at += 2) {
    due += intervalMs;
    if (samples[at] !== due || !isWithin(range, samples[at + 1] as number)) return null;
  }
  return range;
}

const ranges = new WeakMap<QuietRange, SteadyRange>();

/** Returns the same object for all series of a check. */
function steadyRangeOf(quiet: QuietRange): SteadyRange {
  const known = ranges.get(quiet);
  if (known !== undefined) return known;
  const [low, high] = [Math.max(quiet.low, -MAGNITUDE_MAX), Math.min(quiet.high, MAGNITUDE_MAX)];
  const range = {
    low: low + Math.abs(low) * ROUNDING_SHARE,
    high: high - Math.abs(high) * ROUNDING_SHARE,
  };
  ranges.set(quiet, range);
  return range;
}

function isWithin({ high, low }: SteadyRange, value: number): boolean {
  return value >= low && value <= high;
}

/** The steady series of one projection, and the points that the current entry holds for them. */
export class SteadyWindows implements SteadySeries {
  /** The window of each steady series, by id. */
  readonly #windows: (SteadyWindow | undefined)[] = [];
  #held = new Float64Array(0);
  /** The number of items of `#held` that are in use. */
  #heldLength = 0;
  /** Only the windows of this epoch are steady. So a new epoch ends the steadiness of all series at once. */
  #epoch = 0;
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
    if (this.#isShared || wasAbandoned) this.#epoch++;
    this.#isShared = false;
    this.#tracks = tracks;
    this.#logTime = logTime;
    this.#heldLength = 0;
  }

  hold(id: number, time: number, value: number, arrival: number): boolean {
    const window = this.#windowOf(id);
    const at = this.#heldLength;
    if (window?.epoch !== this.#epoch) return false;
    const { heldCount, samples } = window;
    const due = (samples[STAMP] as number) + (heldCount + 1) * (samples[INTERVAL] as number);
    if (time !== due || !isWithin(window.range, value) || at === HELD_POINTS_MAX * HELD_LENGTH)
      return false;
    if (at === this.#held.length) {
      const larger = new Float64Array(Math.max(HELD_LENGTH, 2 * at));
      larger.set(this.#held);
      this.#held = larger;
    }
    const held = this.#held;
    held[at + ID] = id;
    held[at + VALUE] = value;
    held[at + ARRIVAL] = arrival;
    held[at + PREVIOUS] = window.newestHeld;
    this.#heldLength += HELD_LENGTH;
    window.heldCount++;
    window.newestHeld = at;
    return true;
  }

  add(id: number, samples: Samples, range: SteadyRange): void {
    const windows = this.#windows;
    // V8 would turn a list with large holes into a slow dictionary.
    while (windows.length < id) windows.push(undefined);
    const epoch = this.#epoch;
    windows[id] = { samples: samples as number[], range, epoch, heldCount: 0, newestHeld: NONE };
  }

  release(id: number): readonly Track[] | undefined {
    const window = this.#windowOf(id);
    if (window === undefined) return undefined;
    this.#windows[id] = undefined;
    if (window.epoch !== this.#epoch || window.heldCount === 0) return undefined;
    const positions: number[] = [];
    for (let at = window.newestHeld; at !== NONE; at = this.#held[at + PREVIOUS] as number)
      positions.push(at);
    const samples = window.samples.slice();
    for (const at of positions.toReversed()) {
      this.#shiftIn(samples, at);
      this.#held[at + ID] = NONE;
    }
    const [track] = rowAt(this.#tracks as State['tracks'], id) as readonly [Track];
    return [{ checkId: track.checkId, input: track.input, samples, instance: track.instance }];
  }

  /** Yields the id of the series of each held point. */
  *heldIds(): Generator<number> {
    for (let at = 0; at < this.#heldLength; at += HELD_LENGTH) {
      if (this.#held[at + ID] !== NONE) yield this.#held[at + ID] as number;
    }
  }

  /** Completes an entry, and writes the held points into their windows. */
  complete(): void {
    for (let at = 0; at < this.#heldLength; at += HELD_LENGTH) {
      const id = this.#held[at + ID] as number;
      if (id === NONE) continue;
      const window = this.#windows[id] as SteadyWindow;
      this.#shiftIn(window.samples, at);
      window.heldCount = 0;
      window.newestHeld = NONE;
    }
    this.#tracks = null;
  }

  #shiftIn(samples: number[], at: number): void {
    const [value, arrival] = [this.#held[at + VALUE] as number, this.#held[at + ARRIVAL] as number];
    shiftInPunctual(samples, value, arrival, this.#logTime);
  }

  #windowOf(id: number): SteadyWindow | undefined {
    return id < this.#windows.length ? this.#windows[id] : undefined;
  }
}
