/**
 * Keeps the series of an instance at a common step when some of them lag, join or stop. `steps.ts` handles the usual
 * wait for the lines of one step. The examples assume `sum(produced) - sum(consumed)`.
 *
 * - A series *lags* if it keeps reporting, but its points arrive several steps late or in batches. The series that are
 *   ahead are held at the time of its newest point. Otherwise the check would compare different steps for ever.
 * - A *new* series is ignored until its first step is complete. Otherwise the difference would jump by the whole counter
 *   of a new host.
 * - When a series has *stopped*, all other series give up waiting for it at the same moment. The series that stopped at
 *   the same step also become stale at the same moment, although their last lines arrived apart.
 *
 * These rules relate only series on the same *grid*: series with a similar step, whose timestamps differ by whole steps.
 */

import type { InputPattern } from '../conditions/input-patterns.ts';
import { endOfPointsUntil, newestTime, POINTS_MAX, pointsAt } from '../windows/layout.ts';
import { READ_AT, type Horizon, type Samples } from '../windows/samples.ts';
import { BEFORE_BURST, POLL_MS, STEP } from './header.ts';
import { edgeBeforeHoles, endsHole } from './holes.ts';
import { lagMsMax, momentMs } from './points.ts';

/** A series is not awaited if its step is longer than the step of the waiting series by more than this factor. */
export const SAME_STEP_FACTOR = 1.5;

/** A sender may read its clock for each line, so the lines of one step can be a second apart. */
export const SECOND_MS = 1_000;

/** How long a new instance waits for second points. It is enough for a step of one minute. */
const UNKNOWN_STEP_MS = 90_000;

/**
 * The most recent positions that are searched. The search is quadratic. Series with more different timestamps, such as
 * timestamps in milliseconds, share no grid, so they do not wait for each other.
 */
const RECENT_POSITIONS_MAX = 512;

/** The series whose newest points have the same time. */
interface Position {
  /** The shortest step among these series, or 0 if no step is known. */
  step: number;
  /** The listening time of their last arrival. */
  readAt: number;
  /** The longest usual interval between two arrivals. A batch or a poll covers several steps. */
  paceMs: number;
  /** Their last arrivals brought the points after this point time. */
  beforeBurst: number;
  /** At least one of these series has given up waiting at all point times before `waitsFrom`. */
  waitsFrom: number;
  /** The earliest point time at which they may be held for a lagging series. Time lost in a restart is not lag. */
  lagLimit: number;
}

/** A series is held at the point time `time` until the listening time `endsAt`. */
interface Hold {
  readonly time: number;
  readonly endsAt: number;
}

/** Results by a point time and a step. */
type Cache<Result> = Map<number, Map<number, Result>>;

export class Stragglers {
  /** Whether a series was held at a step for which it has no point. */
  #lacksPoint = false;
  readonly #now: number;
  /** The number of the check's inputs, and how many of them can match several series. */
  readonly #inputs: number;
  readonly #wildcardInputs: number;
  /** Keyed by the time of the newest point. */
  readonly #positions = new Map<number, Position>();
  /** The time of the oldest point of any series. */
  #oldestTime = Infinity;
  /** How long a new series waits for the other lines of its first step. It is 0 until some series has shown its step. */
  #firstWaitMs = 0;
  /** Caches, so that a fleet costs one search of the positions for each of its phases, and not for each series. */
  #recent: readonly (readonly [time: number, position: Position])[] | undefined;
  readonly #peers: Cache<readonly Position[]> = new Map();
  readonly #lagHolds: Cache<Hold | null> = new Map();
  readonly #newSeriesWaits: Cache<number> = new Map();

  constructor(now: number, inputs: readonly Pick<InputPattern, 'hasWildcards'>[]) {
    this.#now = now;
    this.#inputs = inputs.length;
    this.#wildcardInputs = inputs.filter(({ hasWildcards }) => hasWildcards).length;
  }

  /** `waitsFrom` is the oldest point time at which `steps.ts` would still hold this series. */
  add(samples: Samples, waitsFrom: number): void {
    const time = newestTime(samples);
    const step = samples[STEP] as number;
    const readAt = samples[READ_AT] as number;
    const oldest = samples[pointsAt(samples)] as number;
    const beforeBurst = Math.max(samples[BEFORE_BURST] as number, oldest - 1);
    const burstPoints = (samples.length - endOfPointsUntil(samples, beforeBurst)) / 2;
    const paceMs = Math.max(burstPoints * step, samples[POLL_MS] as number);
    const lagLimit = edgeBeforeHoles(samples, time, lagMsMax(step));
    const position = this.#positions.get(time);
    if (position === undefined) {
      this.#positions.set(time, {
        step,
        readAt,
        paceMs,
        beforeBurst,
        waitsFrom: step && waitsFrom,
        lagLimit,
      });
    } else {
      position.step = Math.min(position.step || step, step || position.step);
      position.readAt = Math.max(position.readAt, readAt);
      position.paceMs = Math.max(position.paceMs, paceMs);
      position.beforeBurst = Math.min(position.beforeBurst, beforeBurst);
      position.lagLimit = Math.min(position.lagLimit, lagLimit);
      position.waitsFrom = Math.max(position.waitsFrom, step && waitsFrom);
    }
    this.#oldestTime = Math.min(this.#oldestTime, oldest);
    this.#firstWaitMs = Math.max(this.#firstWaitMs, momentMs(samples));
  }

  /** Returns the point time at which a series is held, or Infinity. Records the end of the wait in `horizon`. */
  heldAt(samples: Samples, horizon: Horizon): number {
    const hold = this.#holdOfNewSeries(samples) ?? this.#holdForLag(samples);
    if (hold === null) return Infinity;
    horizon.changesAt = Math.min(horizon.changesAt, hold.endsAt);
    const end = endOfPointsUntil(samples, hold.time);
    if (end === pointsAt(samples) || samples[end - 2] !== hold.time) {
      // One lost line must not stop the check of a whole fleet. But after a restart, all its series lack points.
      const isLost = end > pointsAt(samples) && this.#wildcardInputs === 0;
      this.#lacksPoint ||= isLost || endsHole(samples, samples[end] as number);
    }
    return hold.time;
  }

  /** Whether some series on the grid of `samples` has given up waiting at `time`, so that no series may wait there. */
  isGivenUp(samples: Samples, time: number): boolean {
    return this.#peersOf(samples).some(({ waitsFrom }) => time < waitsFrom);
  }

  /** Returns the positions at which a series has reported recently enough to be waited for. */
  #recentPositions(): readonly (readonly [time: number, position: Position])[] {
    if (this.#recent === undefined) {
      const recent = [...this.#positions].filter(
        ([, { readAt, step }]) => readAt + lagMsMax(step) > this.#now,
      );
      this.#recent = recent.length > RECENT_POSITIONS_MAX ? [] : recent;
    }
    return this.#recent;
  }

  /** Returns the positions with the same grid and step as a series, unless they are further away than a lag can be. */
  #peersOf(samples: Samples): readonly Position[] {
    const newest = newestTime(samples);
    const step = samples[STEP] as number;
    return cached(this.#peers, newest, step, () =>
      this.#recentPositions()
        .filter(
          ([time, other]) =>
            Math.abs(time - newest) <= lagMsMax(step) &&
            step <= SAME_STEP_FACTOR * other.step &&
            isOnGrid(time - newest, step, other),
        )
        .map(([, other]) => other),
    );
  }

  /**
   * Whether the evaluation may have combined different steps. That is the case if a series lacks its point. It is also
   * the case while no series has shown its step, but the first points have different times: one input may lag.
   */
  mixesSteps(horizon: Horizon): boolean {
    if (this.#lacksPoint) return true;
    if (this.#inputs < 2 || this.#firstWaitMs > 0) return false;
    let latest = 0;
    let firstArrival = Infinity;
    for (const [time, { readAt }] of this.#positions) {
      latest = Math.max(latest, time);
      firstArrival = Math.min(firstArrival, readAt);
    }
    const endsAt = firstArrival + UNKNOWN_STEP_MS;
    if (latest - this.#oldestTime <= SECOND_MS || endsAt <= this.#now) return false;
    horizon.changesAt = Math.min(horizon.changesAt, endsAt);
    return true;
  }

  /**
   * Returns the listening time from which a series ages. That is the last arrival among the series that stand at its
   * step, or that it is waiting for.
   */
  lastArrivalOf(samples: Samples): number {
    const own = samples[READ_AT] as number;
    const arrivalAt = (time = 0): number => this.#positions.get(time)?.readAt ?? own;
    const latest = Math.max(
      arrivalAt(newestTime(samples)),
      arrivalAt(this.#holdForLag(samples)?.time),
    );
    // A series that repeats its timestamp must not keep the other series fresh for ever.
    return Math.min(latest, own + lagMsMax(samples[STEP] as number));
  }

  /** Holds a new series before its first point, until a moment after the last arrival of any point with that time. */
  #holdOfNewSeries(samples: Samples): Hold | null {
    if (this.#wildcardInputs < 2) return null;
    const first = samples[pointsAt(samples)] as number;
    const step = samples[STEP] as number;
    const hasDroppedPoints =
      newestTime(samples) - first >= lagMsMax(step) ||
      samples.length - pointsAt(samples) >= 2 * POINTS_MAX;
    if (hasDroppedPoints || first === this.#oldestTime) return null;
    const endsAt = cached(this.#newSeriesWaits, first, 0, () => {
      let readAt = -Infinity;
      for (const [newest, other] of this.#recentPositions()) {
        const hasBrought = other.beforeBurst < first && first <= newest;
        if (hasBrought && (newest === first || isOnGrid(newest - first, 0, other)))
          readAt = Math.max(readAt, other.readAt);
      }
      return readAt + this.#firstWaitMs;
    });
    return endsAt > this.#now ? { time: first - 1, endsAt } : null;
  }

  /** Holds a series at the earliest position on its grid at which another series still reports. */
  #holdForLag(samples: Samples): Hold | null {
    if (this.#positions.size === 1) return null;
    const newest = newestTime(samples);
    const ownStep = samples[STEP] as number;
    return cached(this.#lagHolds, newest, ownStep, () => {
      let hold: Hold | null = null;
      // Use the limit of the series that is furthest ahead, so that all series reach the limit at the same moment.
      const limits = this.#peersOf(samples).map(({ lagLimit }) => lagLimit);
      const limit = Math.max(this.#positions.get(newest)?.lagLimit ?? newest, ...limits);
      for (const [time, other] of this.#recentPositions()) {
        const step = ownStep || other.step;
        if (time >= (hold?.time ?? newest) || !isOnGrid(newest - time, step, other)) continue;
        if (time < limit) continue;
        // One arrival may be lost. The series has stopped if the arrival after that is half a step overdue.
        const silenceMs = Math.ceil(2 * Math.max(other.paceMs, step) + step / 2);
        const endsAt = other.readAt + Math.min(silenceMs, lagMsMax(step));
        if (endsAt > this.#now) hold = { time, endsAt };
      }
      return hold;
    });
  }
}

function cached<Result>(
  cache: Cache<Result>,
  time: number,
  step: number,
  compute: () => Result,
): Result {
  let byStep = cache.get(time);
  if (byStep === undefined) cache.set(time, (byStep = new Map()));
  if (!byStep.has(step)) byStep.set(step, compute());
  return byStep.get(step) as Result;
}

/** Whether `other`, which stands `distanceMs` away, is on the grid of a series with this `step`; 0 is an unknown step. */
function isOnGrid(distanceMs: number, step: number, other: Position): boolean {
  const known = step || other.step;
  return known !== 0 && other.step <= SAME_STEP_FACTOR * known && distanceMs % known === 0;
}
